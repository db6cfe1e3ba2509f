"""Users, profiles, tablespaces and privileges: text to tree. The reader is behind the name."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any

from standin.interface import OraError
from standin.sql.definitions import Action, Grant, Profile, Tablespace, User
from standin.sql.names import is_name
from standin.sql.reading.queries import QueryReader
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind
from standin.sql.tree import Path

_SIZE = re.compile(r"(\d+)\s*([KMGT]?)\b", re.IGNORECASE)
_UNITS = {"": 1, "K": 1024, "M": 1024**2, "G": 1024**3, "T": 1024**4}
_WHOM = ("FROM", "TO")


def read_user(reader: QueryReader, head: Action) -> User:
    """{clause}"""
    quotas: list[tuple[str, int]] = []
    clauses: dict[str, Any] = {}
    while reader.token.kind is TokenKind.WORD:
        if reader.accept("DEFAULT", "ROLE", "ALL"):  # as it is
            continue
        if reader.accept("QUOTA"):
            size = _size(reader)
            reader.expect("ON")
            quotas.append((reader.word(), size))
            continue
        clause = reader.one_of(_CLAUSES)
        if not clause:
            refuse(f"{reader.token.value} of a user", reader.token.start)
        field, read = _CLAUSES[clause]
        clauses[field] = read(reader)
    return User(head.verb, head.kind, head.path, quotas=tuple(quotas), start=head.start, **clauses)


def _password(reader: QueryReader) -> str:
    """In upper and lower case as it is written."""
    if not is_name(reader.token):
        raise reader.error(988, "missing or invalid password(s)")
    token = reader.next()
    return token.value if token.kind is TokenKind.QUOTED else reader.sql[token.start : token.end]


_CLAUSES: dict[str, tuple[str, Callable[[QueryReader], object]]] = {
    "IDENTIFIED BY": ("password", _password),
    "REPLACE": ("old_password", _password),
    "ACCOUNT LOCK": ("locked", lambda reader: True),
    "ACCOUNT UNLOCK": ("locked", lambda reader: False),
    "PASSWORD EXPIRE": ("expired", lambda reader: True),
    "DEFAULT TABLESPACE": ("default_tablespace", QueryReader.word),
    "TEMPORARY TABLESPACE": ("temporary_tablespace", QueryReader.word),
    "PROFILE": ("profile", QueryReader.word),
    "GRANT CONNECT THROUGH": ("proxy", lambda reader: (reader.word(), True)),
    "REVOKE CONNECT THROUGH": ("proxy", lambda reader: (reader.word(), False)),
}


def _size(reader: QueryReader) -> int:
    """10, 10M or 1G in bytes; -1 for UNLIMITED."""
    if reader.accept("UNLIMITED"):
        return -1
    match = _SIZE.match(reader.sql, reader.token.start)
    if match is None:
        raise reader.error(2180, "invalid option for CREATE TABLESPACE")
    while reader.token.kind is not TokenKind.END and reader.token.start < match.end():
        reader.next()
    return int(match[1]) * _UNITS[match[2].upper()]


def read_profile(reader: QueryReader, head: Action) -> Profile:
    """LIMIT {resource value}"""
    limits: list[tuple[str, str]] = []
    reader.expect("LIMIT")
    while reader.token.kind is TokenKind.WORD:
        limits.append((reader.word(), _limit(reader)))
        reader.accept("LIMIT")
    return Profile(head.verb, head.kind, head.path, tuple(limits), start=head.start)


def _limit(reader: QueryReader) -> str:
    """A number or a fraction (1/24), UNLIMITED, DEFAULT or a name."""
    value = reader.next()
    if not reader.accept_op("/"):
        return value.value
    parts = reader.integer()
    if parts < 1 or not value.value.isdecimal():
        raise OraError(2377, "invalid profile limit", value.start)
    return f"{int(value.value) / parts:.10f}"


def read_tablespace(reader: QueryReader, head: Action) -> Tablespace:
    """{option}: where Oracle would put the bytes; every tablespace lies where PostgreSQL's data lie."""
    contents = next((word for word in ("TEMPORARY", "UNDO") if word in head.kind), "PERMANENT")
    file, extends = f"{head.path[0].lower()}01.dbf", False
    while reader.token.kind is not TokenKind.END and not reader.at_op(";"):
        token = reader.next()
        if token.value in ("DATAFILE", "TEMPFILE") and reader.token.kind is TokenKind.STRING:
            file = reader.next().value
        elif token.value == "AUTOEXTEND":
            extends = reader.accept("ON")
    return Tablespace(head.verb, "TABLESPACE", head.path, contents, file, extends, start=head.start)


# ---- GRANT and REVOKE
def read_grant(reader: QueryReader, head: Action) -> Grant:
    """privilege, … [ON object] {TO | FROM} grantee, … [option]"""
    given = head.verb == "GRANT"
    privileges = reader.listed(lambda: _privilege(reader))
    kind, path = "", Path()
    if reader.accept("ON"):
        kind, path = _place(reader)
    reader.expect("TO" if given else "FROM")
    grantees = reader.listed(reader.word)
    if reader.at_word("WITH", "HIERARCHY") or reader.at_word("WITH", "DELEGATE"):
        refuse(f"WITH {reader.peek().value} OPTION", reader.token.start)
    allowed = (f"WITH {'GRANT' if path else 'ADMIN'} OPTION",) if given else ("CASCADE CONSTRAINTS", "FORCE")
    option = bool(reader.one_of(allowed))
    return Grant(head.verb, kind, path, privileges, grantees, option, start=head.start)


def _privilege(reader: QueryReader) -> tuple[str, Path]:
    """One, or a role, with the columns to which it is limited."""
    start, words, quoted = reader.token.start, list[str](), False
    while is_name(reader.token) and not reader.at_any({"ON", *_WHOM}):
        quoted = quoted or reader.token.kind is TokenKind.QUOTED
        words.append(reader.word())
    if not words or (quoted and len(words) > 1):
        raise reader.error(990, "missing or invalid privilege")
    if words[0] == "INHERIT" or words[-2:] == ["LINK", "PRIVILEGES"]:
        refuse(" ".join(words), start)
    if reader.at_op("(") and words[0] not in ("INSERT", "UPDATE", "REFERENCES"):
        raise reader.error(969, "missing ON keyword")
    return " ".join(words), reader.words() if reader.at_op("(") else ()


def _place(reader: QueryReader) -> tuple[str, Path]:
    """[DIRECTORY] name"""
    if reader.accept("DIRECTORY"):
        return "DIRECTORY", (reader.word(),)
    following = reader.peek()
    if reader.at_any({"USER", "EDITION", "JAVA", "MINING"}) and is_name(following) and following.value not in _WHOM:
        refuse(f"a privilege on {reader.token.value}", reader.token.start)
    return "", reader.path()
