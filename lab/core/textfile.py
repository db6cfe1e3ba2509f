"""The reader of users' text files: YAML, inventories, tnsnames.ora, passwords and secrets. SQL has its own."""

from __future__ import annotations

import codecs
import io
import json
import math
from dataclasses import dataclass
from pathlib import Path

from charset_normalizer import from_bytes

from lab.core.errors import BadInput
from lab.core.text import _

MAX_MEGABYTES = 4
MAX_BYTES = MAX_MEGABYTES * 2**20
GBK = "gb18030"  # it includes GBK


@dataclass(frozen=True, repr=False)
class TextFile:
    """The content of a file. It may be a secret.

    Attributes:
        text: Without a byte order mark, and with a line feed at the end of each line.
        is_gbk: The file is in a legacy encoding, which the caller should name.
    """

    text: str
    is_gbk: bool


def read_user_file(path: Path, *, allow_gbk: bool = False, where: str = "") -> TextFile:
    """Read a file in UTF-8 or UTF-16, or with `allow_gbk` also in GB 18030. Valid UTF-8 is always read as UTF-8.

    Args:
        where: The name of the file in messages, if it is not `path`.

    Raises:
        BadInput: The file cannot be read, is too large, or has another encoding.
    """
    where = where or str(path)
    try:
        with path.open("rb") as file:
            content = file.read(MAX_BYTES + 1)
    except OSError as error:
        raise BadInput(_("The file cannot be read"), where=f"{where}: {error.strerror}") from None
    if len(content) > MAX_BYTES:
        raise BadInput(_("The file is larger than {} MB").format(MAX_MEGABYTES), where=where)
    encodings = ["utf_8", "utf_16", GBK] if allow_gbk else ["utf_8", "utf_16"]
    # No threshold: a good password looks like noise. For the same reason, our order decides and not the library's.
    matches = from_bytes(content.removeprefix(codecs.BOM_UTF8), cp_isolation=encodings, threshold=math.inf)
    match = min(matches, key=lambda match: encodings.index(match.encoding), default=None)
    if match is None or "\0" in str(match):  # UTF-16 without a byte order mark can be valid UTF-8
        raise describe_other_encoding(where)
    return TextFile(io.StringIO(str(match), newline=None).read(), match.encoding == GBK)


def read_password_file(path: Path, *, may_be_empty: bool = False) -> str:
    """Return the only line of a file. Raises BadInput, because a wrong password can lock a real account."""
    password = read_user_file(path).text.strip("\n")
    if not (password or may_be_empty) or "\n" in password:
        todo = _("Write the password as its only line, in UTF-8")
        raise BadInput(_("The password file cannot be used"), where=str(path), todo=todo)
    return password


def decode_for_search(content: bytes) -> str:
    """Return any file, even a program, as text in which to look for names. Only Unicode and ASCII are right in it."""
    return content.decode(json.detect_encoding(content), errors="replace")


def describe_other_encoding(where: str) -> BadInput:
    """Return the error for a file whose encoding could only be guessed."""
    return BadInput(_("The file's encoding is not UTF-8"), where=where, todo=_("Save it as UTF-8"))
