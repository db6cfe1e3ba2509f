"""From the bytes of an SQL file to its text and its statements, as Oracle's tools and editors write them."""

import codecs
import io
import re
from collections.abc import Iterable
from contextlib import suppress
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

from lab.core.errors import BadInput
from lab.core.text import _
from lab.services.dbclient.script import COMMENT_OR_STRING, STORED_CODE, remove_comments, split_statements

FLAGS = re.IGNORECASE | re.DOTALL
DML = re.compile(r"\s*(INSERT|UPDATE|DELETE|MERGE)\b", re.IGNORECASE)
MAX_DAMAGED_SHARE = 0.05
HEADER = re.compile(r"(?:[\s\ufeff]|--[^\n]*\n)*/\*(.*?)\*/", FLAGS)
# PL/SQL cannot contain DDL, so DDL after a semicolon shows that a `/` line is missing.
DDL_AFTER_PROGRAM = re.compile(
    rf'{COMMENT_OR_STRING}|"[^"]*"|(?P<end>;)(?=(?:\s|--[^\n]*|/\*.*?\*/)*+(?:CREATE|ALTER|DROP|GRANT|COMMENT\s+ON)\s)',
    FLAGS,
)
# SQL Developer can export without terminators. Its headings, and DDL at the start of a line, then end a statement.
HEADING = "\n--  DDL for "
STATEMENT_START = re.compile(
    rf'(?P<start>\n(?=-{{56}}\n--  \w[\w ]* for | *(?:CREATE|ALTER|COMMENT ON) ))|{COMMENT_OR_STRING}|"[^"]*"',
    re.DOTALL,
)
UTF16_MARKS = ("\udcff\udcfe", "\udcfe\udcff")
UNDECODED_BYTE = re.compile("[\udc80-\udcff]")
THREE_BYTE_CHARACTER = re.compile(r"[\u2000-\ud7ff\uff00-\uffef]")  # in UTF-8: Chinese, its punctuation, and symbols
UNIT_SIGN = re.compile("[°±²³µμ×÷]")
NOT_LATIN = re.compile(r"[^\x00-\u017f]")
ACCENTED_LETTERS = re.compile(
    rb"(?<=[A-Za-z])[\x80-\xff]{1,2}(?![\x80-\xff])|(?<![\x80-\xff])[\x80-\xff](?=[A-Za-z]{2})"
)


class SqlText(NamedTuple):
    """The text of an SQL file, and the encoding in which it was read if that may be wrong."""

    text: str
    guessed_encoding: str


def read_sql_text(path: Path, character_set: str, *, has_header: bool = False) -> SqlText:
    """Read an SQL file, and decode it with `decode_sql`. Raises BadInput."""
    return decode_sql(path.name, _read_bytes(path), character_set, has_header=has_header)


def decode_sql(name: str, content: bytes, character_set: str = "", *, has_header: bool = False) -> SqlText:
    """Decode a script in UTF-8, UTF-16 or the site's character set, or else in a guessed encoding. Raises BadInput.

    Args:
        name: The file's name, for messages.
        has_header: The first comment holds values, as in an operation. Other comments need not be readable.
    """
    encoding, is_guess = _choose_encoding(name, content, character_set, has_header)
    text = _decode(content, encoding)
    if "\0" in text[:2]:  # UTF-32, or UTF-16 without a byte order mark
        raise BadInput(_("The file's encoding is not UTF-8"), where=name, todo=_("Save it as UTF-8"))
    return SqlText(text, encoding if is_guess else "")


def read_first_statement(path: Path) -> str:
    """Return the first statement of a file that need not be SQL, with only its ASCII reliable. Raises BadInput."""
    return next(split_statements(_decode(_read_bytes(path))), "")


def find_header(text: str) -> str:
    """Return the inside of the first `/* … */` above a script's statements, or "". Its lines keep their numbers."""
    header = HEADER.match(text)
    return "\n" * text.count("\n", 0, header.start(1)) + header[1] if header else ""


def _read_bytes(path: Path) -> bytes:
    try:
        return path.read_bytes()
    except OSError as error:
        raise BadInput(str(error)) from None


def _decode(content: bytes, encoding: str = "UTF-8", errors: str = "replace") -> str:
    codec = {"UTF-8": "utf-8-sig", "GBK": "gb18030"}.get(encoding, encoding)
    return io.StringIO(content.decode(codec, errors), newline=None).read()


def _choose_encoding(name: str, content: bytes, character_set: str, has_header: bool) -> tuple[str, bool]:
    """Return a script's encoding, and whether that is a guess. Raises BadInput."""
    text = _decode(content, errors="surrogateescape")
    if text.startswith(UTF16_MARKS):
        return "UTF-16", False
    if UNDECODED_BYTE.search(text):  # tools write their headings in the PC's encoding, also above statements in UTF-8
        text = "\n".join([find_header(text) if has_header else "", *split_export(text)])
    if text.isascii():
        return "UTF-8", False
    may_be_gbk = character_set == "ZHS16GBK" and _can_decode(content, "gb18030")
    if UNDECODED_BYTE.search(text):
        encoding = "GBK" if may_be_gbk else _guess_encoding(content)
        if _has_utf8_and_gbk(text) or (encoding, character_set) == ("Windows-1252", "ZHS16GBK"):
            raise BadInput(_("{} is neither all UTF-8 nor all GBK").format(name), todo=_("Save it as UTF-8 with a BOM"))
        return encoding, not may_be_gbk
    if content.startswith(codecs.BOM_UTF8):
        return "UTF-8", False
    if THREE_BYTE_CHARACTER.search(text):
        return "UTF-8", may_be_gbk and _can_decode(content, "gb2312")
    if UNIT_SIGN.sub("", text).isascii():
        return "UTF-8", may_be_gbk
    # Some words in GBK are valid UTF-8 too, but are then not Chinese.
    return ("GBK", True) if may_be_gbk else ("UTF-8", bool(NOT_LATIN.search(text)) and _can_decode(content, "gb2312"))


def _guess_encoding(content: bytes) -> str:
    """Return the encoding in which nearly all characters are valid. Tools cut long texts in the middle of one."""
    for encoding, usual_part in (("UTF-8", "UTF-8"), ("GBK", "GB2312")):  # Western text is often valid in all of GBK
        characters = re.findall(r"[^\x00-\x7f]", _decode(content, usual_part))
        if characters.count("\N{REPLACEMENT CHARACTER}") <= MAX_DAMAGED_SHARE * len(characters):
            return encoding
    accented = sum(map(len, ACCENTED_LETTERS.findall(content)))
    is_chinese = 2 * accented < sum(byte > 127 for byte in content) and _can_decode(content, "gb18030")
    return "GBK" if is_chinese else "Windows-1252"  # a name may have a character that GB2312 lacks


def _has_utf8_and_gbk(text: str) -> bool:
    """Tell whether one line is clearly UTF-8 and another GBK. Read as GBK, such a file often gives no error."""
    has_utf8 = has_gbk = False
    for line in remove_comments(text).split("\n"):
        is_common_gbk = _can_decode(line.encode(errors="surrogateescape"), "gb2312")
        if UNDECODED_BYTE.search(line):
            has_gbk |= is_common_gbk and not THREE_BYTE_CHARACTER.search(line)
        else:
            has_utf8 |= not is_common_gbk and len(THREE_BYTE_CHARACTER.findall(line)) > 1
    return has_utf8 and has_gbk


def _can_decode(content: bytes, encoding: str) -> bool:
    with suppress(UnicodeDecodeError):
        return bool(content.decode(encoding))
    return False


def split_export(text: str) -> list[str]:
    """Split a script into statements, also where a tool has left out their terminators."""
    text = text.lstrip("?").rstrip("\x1a\n")  # a damaged byte order mark, and DOS's end mark
    if HEADING in text:
        text = STATEMENT_START.sub(lambda token: "\n/\n" if token["start"] else token[0], text)
    return [part for sql in split_statements(text) for part in _split_at_missing_slashes(sql)]


def _split_at_missing_slashes(sql: str) -> Iterable[str]:
    if not STORED_CODE.match(sql):
        return [sql]
    ends = [token.end() for token in DDL_AFTER_PROGRAM.finditer(sql) if token["end"]]
    return (part for begin, end in pairwise([0, *ends, len(sql)]) for part in split_statements(sql[begin:end]))
