"""The reader of tnsnames.ora files, in the encodings that hospitals' machines write."""

from __future__ import annotations

import codecs
import os
from collections.abc import Callable
from pathlib import Path

from lab.core.connect_string import parse_tnsnames
from lab.core.errors import BadInput
from lab.core.text import _, labelled

TNSNAMES = "tnsnames.ora"


def read_tnsnames(
    path: Path, locate: Callable[[str], str] = str, including: tuple[Path, ...] = ()
) -> dict[str, str | BadInput]:
    """Return the entries by upper-case alias; none if the file is missing. A malformed entry's value is its error.

    Args:
        locate: Converts the value of an IFILE to a path, which may be relative to the file's folder.
        including: The files whose IFILE lines led to this one.

    Raises:
        BadInput: A file cannot be read, or an IFILE is missing or includes itself.
    """
    if not os.path.isfile(path) or any(map(path.samefile, including)):
        if not including:
            return {}
        raise BadInput(
            _("{}: IFILE {} is missing or includes itself").format(including[-1].name, path.name),
            todo=_("Put it into {}, under a name of its own").format(path.parent),
        )
    try:
        text = _decode(path.read_bytes())
    except OSError as error:
        raise BadInput(_("The file cannot be read"), where=f"{path.name}: {error.strerror}") from None
    entries: dict[str, str | BadInput] = {}
    for alias, value in parse_tnsnames("\n".join(text.splitlines())):
        if isinstance(value, BadInput):
            entries[alias] = BadInput(labelled(path.name, value.what), todo=value.todo)
        elif alias == "IFILE":
            entries |= read_tnsnames(path.parent / locate(value.strip("\"'")), locate, (*including, path))
        else:
            entries[alias] = value
    return entries


def _decode(content: bytes) -> str:
    is_utf16 = content.startswith(codecs.BOM_UTF16_LE)  # as Windows PowerShell writes it
    try:
        return content.decode("utf-16" if is_utf16 else "utf-8-sig")
    except UnicodeDecodeError:
        return content.removeprefix(codecs.BOM_UTF8).decode("gb18030", "replace")  # it includes GBK
