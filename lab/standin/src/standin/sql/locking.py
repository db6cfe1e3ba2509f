"""Which statements lock or find rows in a special way."""

from __future__ import annotations

from standin.sql import tree
from standin.sql.cursor import TokenCursor
from standin.sql.definitions import Altered, Change, ColumnDefinition, Constraint, Definition, Modified
from standin.sql.tokens import TokenKind, tokenize

_MODES = {
    "ROW SHARE": "ROW SHARE",
    "SHARE UPDATE": "ROW SHARE",
    "ROW EXCLUSIVE": "ROW EXCLUSIVE",
    "SHARE": "SHARE",
    "SHARE ROW EXCLUSIVE": "SHARE ROW EXCLUSIVE",
    "EXCLUSIVE": "EXCLUSIVE",
}


def is_nonblocking(sql: str, node: Definition) -> bool:
    """Return whether Oracle lets this DDL wait for open transactions, instead of raising ORA-00054.

    The source is the "List of Nonblocking DDLs" in Oracle 19c's SQL Language Reference.
    """
    if isinstance(node, Altered) and all(map(_is_nonblocking_change, node.changes)):
        return True
    may_be_online = node.kind == "INDEX" or isinstance(node, Altered)
    return may_be_online and any(token.kind is TokenKind.WORD and token.value == "ONLINE" for token in tokenize(sql))


def _is_nonblocking_change(change: Change) -> bool:
    match change:
        case ColumnDefinition():
            return all(rule.rule == "NOT NULL" or "NOVALIDATE" in rule.states for rule in change.constraints)
        case Constraint():
            return "NOVALIDATE" in change.states
        case Modified(column=column):
            return column == ColumnDefinition(column.name, visible=column.visible)
    return False


def is_rowid(node: tree.Node) -> bool:
    """Return whether an expression is the pseudocolumn ROWID."""
    return isinstance(node, tree.Name) and node.path[-1] == "ROWID"


def read_lock(cursor: TokenCursor) -> tuple[tuple[tree.Path, ...], str, str]:
    """Read TABLE a, b IN … MODE [NOWAIT | WAIT n]. Return the tables, PostgreSQL's mode with any NOWAIT, and n."""
    cursor.expect("TABLE")
    tables = cursor.listed(cursor.path)
    cursor.expect("IN")
    words = []
    while not cursor.at_word("MODE"):
        words.append(cursor.next().value)
    mode = _MODES.get(" ".join(words))
    if mode is None:
        raise cursor.error(1737, "valid modes: [ROW] SHARE, [[SHARE] ROW] EXCLUSIVE, SHARE UPDATE")
    cursor.expect("MODE")
    nowait = " NOWAIT" if cursor.accept("NOWAIT") else ""
    return tables, f"{mode} MODE{nowait}", cursor.number() if cursor.accept("WAIT") else ""
