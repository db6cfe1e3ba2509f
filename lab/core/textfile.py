"""The one reader of users' text files: SQL, YAML, inventories, tnsnames.ora, passwords and secrets.

A byte order mark decides. Without one, a file is UTF-8 or else in the one encoding that its site declares.
Some bytes are valid in both: 状态 in GBK is a Hebrew sign and an accent in UTF-8. Such a file is read only if it is
ordinary text in just one of the two.
"""

from __future__ import annotations

import codecs
import json
import re
from collections.abc import Callable, Iterable
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _

MAX_MEGABYTES = 4
MAX_BYTES = MAX_MEGABYTES * 2**20
UTF8 = "utf-8"
GBK = "gb18030"  # it includes GBK
DOUBLE_BYTE = ("big5", "shift_jis", "euc", "cp9")  # how the names of the other East Asian codecs begin
BYTE_ORDER_MARKS = {codecs.BOM_UTF8: UTF8, codecs.BOM_UTF16_LE: "utf-16", codecs.BOM_UTF16_BE: "utf-16"}
STRAY_BYTE = re.compile("[\udc80-\udcff]")
NOT_ASCII = re.compile(r"[^\0-\x7f]")
# The rest describes text that was decoded as UTF-8. Only a character of two bytes is easily one of GBK too.
LONG_CHARACTER = "[\u0800-\ud7ff\ue000-\uffff\U0001f000-\U0001ffff]"  # Chinese, for example
ACCENTS = "(?<=[a-z])[à-ž\u0300-\u0328]++|(?<![à-ž])[à-ž]++(?=[a-z])|(?<=[A-Z])[éü]"
ACCENTS_AND_SIGNS = re.compile(f"{ACCENTS}|[°±²µμ]|[©£§](?=[ 0-9A-Z])|(?<=[a-z0-9])[³®]")
UTF8_WORD = re.compile(rf"(?<![^\0-\x7f])(?:{LONG_CHARACTER}{{2,}}+|{ACCENTS})(?![^\0-\x7f])")
ALPHABETS = "\0-\x7f\xa0-žƠơƯưǍ-ǜȘ-ț\u0300-\u030c\u0327\u0328Ά-ώЀ-џҐґ\u05d0-\u05ea\u060c-\u06d5"  # Latin to Arabic
# No word begins with Ů, a cedilla or an ogonek. Their bytes are 女, 抬 and 台 in GBK.
NO_ALPHABET = re.compile(f"[^{ALPHABETS}]|(?<![A-Za-z])[Ů\u0327\u0328]")


def read_user_file(
    path: Path,
    find_encoding: Callable[[], str] = lambda: UTF8,
    select: Callable[[str], Iterable[str]] = lambda text: [text],
) -> str:
    """Read a small file, and decode it with `decode_text`, which explains the arguments. Raises BadInput."""
    if len(content := read_bytes(path, MAX_BYTES + 1)) > MAX_BYTES:
        raise BadInput(_("The file is larger than {} MB").format(MAX_MEGABYTES), where=str(path))
    text = decode_text(content, str(path), find_encoding, select)
    if line := _find_line(re.compile("\0"), [text], text):  # only the data of an export may have this character
        raise _describe_stray_byte(line, UTF8, str(path))
    return text


def read_bytes(path: Path, size: int = -1) -> bytes:
    """Return a file's content, or its first `size` bytes. Raises BadInput."""
    try:
        with path.open("rb") as file:
            return file.read(size)
    except OSError as error:
        raise BadInput(_("The file cannot be read"), where=f"{path}: {error.strerror}") from None


def decode_text(
    content: bytes, where: str, find_encoding: Callable[[], str], select: Callable[[str], Iterable[str]]
) -> str:
    """Return a file's text without a byte order mark, and with a line feed at the end of each line.

    Args:
        find_encoding: Returns the codec that is declared for the file, or "". It is called only if that matters.
        select: Lists the parts of a text that the lab reads. A stray byte elsewhere becomes U+FFFD.

    Raises:
        BadInput: A part that the lab reads is in another encoding, or is ambiguous.
    """
    marked = next((codec for mark, codec in BYTE_ORDER_MARKS.items() if content.startswith(mark)), "")
    text = _decode(content, marked or UTF8, where)
    is_utf8 = text.isascii() or (re.search(LONG_CHARACTER, text) and not STRAY_BYTE.search(text))
    declared = UTF8 if marked or is_utf8 else find_encoding()
    if declared != UTF8:
        parts = [part for part in select(text) if not part.isascii()]
        codec = _choose_codec("\n".join(parts) or text, declared)
        if not codec and (line := _find_line(NOT_ASCII, parts, text)):
            raise _describe_ambiguity(line, declared, where)
        text = _decode(content, codec or UTF8, where)
    if STRAY_BYTE.search(text) and (line := _find_line(STRAY_BYTE, select(text), text)):
        raise _describe_stray_byte(line, declared, where)
    return STRAY_BYTE.sub("\N{REPLACEMENT CHARACTER}", text)


def _decode(content: bytes, codec: str, where: str) -> str:
    try:
        text = content.decode(codec, "surrogateescape")
    except UnicodeDecodeError as error:  # UTF-16 has no stray bytes: all that follows one is shifted
        raise _describe_stray_byte(content.count(b"\n", 0, error.start) + 1, UTF8, where) from None
    if "\0" in text[:2]:  # UTF-32, or UTF-16 without a byte order mark
        raise _describe_stray_byte(1, UTF8, where)
    return text.lstrip("\ufeff").replace("\r\n", "\n").replace("\r", "\n")


def _choose_codec(text: str, declared: str) -> str:
    """Return the codec of a text that was decoded as UTF-8, or "" if it is ambiguous."""
    # The everyday characters of the encoding that can be mistaken for UTF-8. One with single bytes cannot.
    rival = "gb2312" if declared in ("", GBK) else declared if declared.startswith(DOUBLE_BYTE) else "ascii"
    if STRAY_BYTE.search(text):
        is_mixed = not all(_is_valid(word, rival) for word in UTF8_WORD.findall(text))
        return UTF8 if is_mixed or not declared else declared
    if rival == "ascii" or re.search(LONG_CHARACTER, text) or ACCENTS_AND_SIGNS.sub("", text).isascii():
        return UTF8
    if NO_ALPHABET.search(text):
        return declared if _is_valid(text, rival) else ""
    return "" if _is_valid(text, rival) else UTF8


def _is_valid(text: str, codec: str) -> bool:
    """Tell whether the bytes that a text has in UTF-8 are valid in another encoding."""
    return "\N{REPLACEMENT CHARACTER}" not in text.encode().decode(codec, "replace")


def _find_line(pattern: re.Pattern[str], parts: Iterable[str], text: str) -> int:
    """Return the number of the line of `text` in which one of its `parts` has the pattern, or 0."""
    match = next(filter(None, map(pattern.search, parts)), None)
    return text.count("\n", 0, text.find(match.string) + match.start()) + 1 if match else 0


def _describe_stray_byte(line: int, declared: str, where: str) -> BadInput:
    what, todo = _("The file's encoding is not UTF-8 in line {}").format(line), _("Save it as UTF-8")
    if not declared:
        todo = _("Save it as UTF-8, or add its encoding to your site's site.yml, such as `encoding: GBK`")
    elif declared != UTF8:
        what = _("The file is neither all UTF-8 nor all {}: see line {}").format(_name_encoding(declared), line)
    return BadInput(what, where=where, todo=todo)


def _describe_ambiguity(line: int, declared: str, where: str) -> BadInput:
    what = _("Line {} is one text in UTF-8 and another in {}").format(line, _name_encoding(declared or GBK))
    todo = _("Save the file as UTF-8 with a BOM")
    if not declared:
        todo = _("{}, or add `encoding: GBK` or `encoding: UTF-8` to your site's site.yml").format(todo)
    return BadInput(what, where=where, todo=todo)


def _name_encoding(codec: str) -> str:
    return "GBK" if codec == GBK else codec


def skim_user_file(path: Path) -> str:
    """Read a file in which the lab only looks for a setting or a name. No stray byte stops it. Raises BadInput."""
    return read_user_file(path, lambda: GBK, select=lambda _text: [])


def read_password_file(path: Path, *, may_be_empty: bool = False) -> str:
    """Return the only line of a file. Raises BadInput, because a wrong password can lock a real account."""
    password = read_user_file(path).strip("\n")
    if not (password or may_be_empty) or "\n" in password:
        todo = _("Write the password as its only line, in UTF-8")
        raise BadInput(_("The password file cannot be used"), where=str(path), todo=todo)
    return password


def decode_for_search(content: bytes) -> str:
    """Return any file, even a program, as text in which to look for names. Only Unicode and ASCII are right in it."""
    return content.decode(json.detect_encoding(content), errors="replace")
