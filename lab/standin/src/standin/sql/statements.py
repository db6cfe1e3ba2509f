"""Classifying a statement and finding its placeholders exactly as the client does (fact sheet, pitfall 7)."""

from __future__ import annotations

from functools import lru_cache

from standin.interface import BindName, OraError, Parsed, StatementKind
from standin.sql.names import word_set
from standin.sql.reserved import RESERVED
from standin.sql.tokens import Token, TokenKind, tokenize

_DML = frozenset({"INSERT", "UPDATE", "DELETE", "MERGE"})
_DDL = word_set("CREATE ALTER DROP GRANT REVOKE ANALYZE AUDIT NOAUDIT COMMENT TRUNCATE RENAME PURGE FLASHBACK")
_PLSQL = frozenset({"DECLARE", "BEGIN", "CALL"})
_CONTROL = frozenset({"COMMIT", "ROLLBACK", "SAVEPOINT", "SET", "LOCK", "EXPLAIN"})


@lru_cache(maxsize=4096)
def parse_statement(sql: str) -> Parsed:
    """What the wire must know of a statement. Raises OraError 900 when it is none."""
    tokens = tokenize(sql)
    kind = _kind(tokens)
    if kind is StatementKind.DDL:
        return Parsed(sql, kind, ())
    binds = _binds(tokens, kind)
    return Parsed(sql, kind, tuple(binds))


def _kind(tokens: list[Token]) -> StatementKind:
    index = 0
    while tokens[index].kind is TokenKind.OP and tokens[index].value == "(":
        index += 1
    first = tokens[index]
    while first.kind is TokenKind.OP and first.value == "<<":
        index += 3
        first = tokens[min(index, len(tokens) - 1)]
    word = first.value if first.kind is TokenKind.WORD else ""
    if word in ("SELECT", "WITH"):
        return StatementKind.QUERY
    if word in _DML:
        return StatementKind.DML
    if word in _PLSQL:
        return StatementKind.PLSQL
    if word == "ALTER" and tokens[index + 1].value in ("SESSION", "SYSTEM"):
        return StatementKind.CONTROL
    if word in _DDL:
        return StatementKind.DDL
    if word in _CONTROL:
        return StatementKind.CONTROL
    raise OraError(900, "invalid SQL statement", first.start)


def _binds(tokens: list[Token], kind: StatementKind) -> list[BindName]:
    binds: list[BindName] = []
    returning = into = False
    seen: set[str] = set()
    previous = TokenKind.OP
    for token in tokens:
        if token.kind is TokenKind.WORD and kind is StatementKind.DML:
            returning = returning or token.value == "RETURNING"
            into = into or (returning and token.value == "INTO")
        if token.kind is TokenKind.BIND and previous is not TokenKind.STRING:
            if token.value in RESERVED:
                raise OraError(1745, "invalid host/bind variable name", token.start)
            if kind is not StatementKind.PLSQL:
                binds.append(BindName(token.value, into))
            elif token.value not in seen:
                seen.add(token.value)
                binds.append(BindName(token.value))
        previous = token.kind
    return binds
