"""Splitting an SQL script into statements, as SQL*Plus does, and finding its names, strings and comments."""

from __future__ import annotations

import re
from collections.abc import Iterator

NAME = r'(?:"[^"]+"|[\w$#]+)'
STORED_CODE = re.compile(
    r"(CREATE\s+(OR\s+REPLACE\s+)?((NON)?EDITIONABLE\s+)?(FUNCTION|PROCEDURE|TRIGGER|PACKAGE|TYPE)|DECLARE|BEGIN)\b",
    re.IGNORECASE,
)
ACTION = r"(?:@|(?:CREATE|ALTER|DROP|TRUNCATE|RENAME|INSERT|UPDATE|DELETE|MERGE|BEGIN|DECLARE|CALL|EXEC|EXECUTE)\b)"
# Between statements: blanks, a byte order mark, comments, and the commands that only concern SQL*Plus's own screen.
BETWEEN = re.compile(
    r"([\s\ufeff]+|--[^\n]*|/\*.*?\*/|(REM(ARK)?|PRO(MPT)?|PAUSE)\b[^\n]*"
    r"|(SPO(OL)?|SHOW?|WHENEVER|COL(UMN)?|CLEAR|SET(?!\s+(TRANSACTION|ROLE|CONSTRAINTS?)\b))\b"
    rf"(?!((?!--)[^\n])*;[ \t]*{ACTION})[^\n]*"  # a statement on the same line must not vanish with the command
    r"|(EXIT|QUIT)\b[^\n;]*(?P<after_exit>.*))*",
    re.IGNORECASE | re.DOTALL,
)
EXECUTE = re.compile(r"EXEC(?:UTE)?[ \t]+([^\n]*?)[ \t\r;]*$", re.IGNORECASE | re.MULTILINE)
# SQL*Plus's commands that matter, and that no database takes. Each is yielded as a statement, so that it is refused.
COMMAND = re.compile(r"(@|(START|CONN(ECT)?|(UN)?DEF(INE)?|ACC(EPT)?|VAR(IABLE)?|HOST)\b)[^\n]*", re.IGNORECASE)
SLASH = re.compile(r"^[ \t]*/[ \t\r]*$", re.MULTILINE)
# The lab's one pattern for these. Put it first among the alternatives of a search, which then passes over them.
# What is not closed takes the rest of the text, as on Oracle. Else each of thousands would search to the end.
COMMENT_OR_STRING = (
    r"(?is:(?P<comment>--[^\n]*|/\*.*?\*/)|\bn?q'(?:\[.*?]|\{.*?}|\(.*?\)|<.*?>|(?P<quote>\S).*?(?P=quote))'|'[^']*'"
    r"|(?P<unclosed>(?:/\*|\bn?q'\S).*))"
)
TOKEN_START = r"""(?=[-/'";nNqQ]|^)"""  # spares a search from trying each alternative at each character
REMARK = re.compile(rf'{TOKEN_START}(?:{COMMENT_OR_STRING}|(?P<name>"[^"]*"))')
TOKEN = re.compile(rf'{TOKEN_START}(?:{COMMENT_OR_STRING}|"[^"]*"|(?P<end>;|{SLASH.pattern}))', re.MULTILINE)


def normalize_name(name: str) -> str:
    """Return an SQL identifier as the data dictionary stores it."""
    return name.strip('"') if name.startswith('"') else name.upper()


def remove_comments(sql: str) -> str:
    """Replace each comment with a blank."""
    return REMARK.sub(lambda token: " " if token["comment"] else token[0], sql)


def remove_comments_and_strings(sql: str) -> str:
    """Replace each comment and each string with a blank. Quoted names stay."""
    return REMARK.sub(lambda token: token["name"] or " ", sql)


def split_statements(text: str) -> Iterator[str]:
    """Split an SQL script into statements, and remove their terminators.

    An SQL statement ends with a semicolon, or with a line that contains only `/`. PL/SQL ends only with
    a `/` line. Comments before a statement are removed. A semicolon in a comment or a string does not
    end a statement. `&` is an ordinary character, as after SET DEFINE OFF.
    """
    position = 0
    while (between := BETWEEN.match(text, position)) and between.end() < len(text):
        statement, position = _read_next_statement(text, between.end())
        if statement.strip():
            yield statement.strip()


def _read_next_statement(text: str, begin: int) -> tuple[str, int]:
    """Return the statement that starts at `begin`, and the position after its terminator."""
    if text[begin] == "/" and not text.startswith("/*", begin):
        return "", begin + 1
    if call := EXECUTE.match(text, begin):
        return f"BEGIN {call[1]}; END;", call.end()
    if command := COMMAND.match(text, begin):
        return command[0], command.end()
    ends = (token for token in TOKEN.finditer(text, begin) if token["end"])
    end = SLASH.search(text, begin) if STORED_CODE.match(text, begin) else next(ends, None)
    return (text[begin : end.start()], end.end()) if end else (text[begin:], len(text))
