"""The reader of tnsnames.ora files, and of the files that they include."""

from __future__ import annotations

import os
import re
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from lab.core.connect_string import parse_tnsnames
from lab.core.errors import BadInput
from lab.core.text import _, labelled
from lab.core.textfile import GBK, read_user_file

TNSNAMES = "tnsnames.ora"
COMMENT = re.compile("#.*")


@dataclass
class TnsNames:
    """What a tnsnames.ora and its IFILEs contain.

    Attributes:
        entries: By upper-case alias. A malformed entry's value is its error.
        files: Each file that was read.
    """

    entries: dict[str, str | BadInput] = field(default_factory=dict)
    files: set[Path] = field(default_factory=set)


def read_tnsnames(path: Path, locate: Callable[[str], str] = str, including: tuple[Path, ...] = ()) -> TnsNames:
    """Read a tnsnames.ora. The result is empty if the file is missing.

    Args:
        locate: Converts the value of an IFILE to a path, which may be relative to the file's folder.
        including: The files whose IFILE lines led to this one.

    Raises:
        BadInput: A file cannot be read, or an IFILE is missing or includes itself.
    """
    if not os.path.isfile(path) or any(map(path.samefile, including)):
        if not including:
            return TnsNames()
        raise BadInput(
            _("{}: IFILE {} is missing or includes itself").format(including[-1].name, path.name),
            todo=_("Put it into {}, under a name of its own").format(path.parent),
        )
    try:
        text = read_user_file(path, lambda: GBK, select=COMMENT.split)
    except BadInput as error:
        raise BadInput(labelled(path.name, error.what), where=error.where, todo=error.todo) from None
    names = TnsNames(files={path})
    for alias, value in parse_tnsnames(text):
        if isinstance(value, BadInput):
            names.entries[alias] = BadInput(labelled(path.name, value.what), todo=value.todo)
        elif alias == "IFILE":
            included = read_tnsnames(path.parent / locate(value.strip("\"'")), locate, (*including, path))
            names.entries |= included.entries
            names.files |= included.files
        else:
            names.entries[alias] = value
    return names
