"""From the bytes of an SQL file to its text and its statements, as Oracle's tools and editors write them."""

import re
from collections.abc import Iterable, Iterator
from functools import partial
from itertools import pairwise
from pathlib import Path

from lab.core.textfile import decode_for_search, decode_text, read_bytes
from lab.core.yamlfile import find_site_encoding
from lab.schema.scripts import changesets
from lab.services.dbclient.script import COMMENT_OR_STRING, REMARK, STORED_CODE, split_statements

FLAGS = re.IGNORECASE | re.DOTALL
DML = re.compile(r"\s*(INSERT|UPDATE|DELETE|MERGE)\b", re.IGNORECASE)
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
VIEW = re.compile(r"CREATE\s+(\w+\s+){0,5}VIEW\b", FLAGS)


def read_sql_text(path: Path, *, has_header: bool = False) -> str:
    """Read an SQL file of any size, and decode it with `decode_sql`. Raises BadInput."""
    return decode_sql(path, read_bytes(path), has_header=has_header)


def decode_sql(path: Path, content: bytes, *, has_header: bool = False) -> str:
    """Decode a script as any file of its site. With `has_header`, its first comment holds values. Raises BadInput."""
    select = partial(_list_read_parts, has_header=has_header)
    return decode_text(content, str(path), partial(find_site_encoding, path), select)


def _list_read_parts(text: str, *, has_header: bool) -> Iterator[str]:
    """Yield all that the lab reads or the database stores. Tools write their headings in the PC's encoding."""
    if has_header:
        yield find_header(text).lstrip("\n")
    is_changelog = changesets.HEADING.search(text)
    if is_changelog:
        yield from changesets.INSTRUCTION.findall(text)
    for script in changesets.CHANGESET.split(text) if is_changelog else [text]:
        for sql in split_export(script):
            if sql.isascii() or STORED_CODE.match(sql) or VIEW.match(sql):
                yield sql.removeprefix("BEGIN ").removesuffix("; END;")  # an EXEC has been rewritten
            else:
                comments = [token.span() for token in REMARK.finditer(sql) if token["comment"]]
                yield from (sql[before[1] : after[0]] for before, after in pairwise([(0, 0), *comments, (len(sql), 0)]))


def read_first_statement(path: Path) -> str:
    """Return the first statement of a file that need not be SQL, with only its ASCII reliable. Raises BadInput."""
    return next(split_statements(decode_for_search(read_bytes(path)).replace("\r", "\n")), "")


def find_header(text: str) -> str:
    """Return the inside of the first `/* … */` above a script's statements, or "". Its lines keep their numbers."""
    header = HEADER.match(text)
    return "\n" * text.count("\n", 0, header.start(1)) + header[1] if header else ""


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
