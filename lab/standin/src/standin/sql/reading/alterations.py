"""ALTER TABLE: text to tree."""

from __future__ import annotations

from collections.abc import Callable

from standin.sql.definitions import Action, Altered, Change, Dropped, Modified, Renamed, Switched
from standin.sql.names import is_name
from standin.sql.reading.physical import skip_physical
from standin.sql.reading.queries import QueryReader
from standin.sql.reading.tables import read_column, read_element, read_states
from standin.sql.refusal import refuse
from standin.sql.tokens import TokenKind

# what changes where and how rows are kept, and no result
_WITHOUT_EFFECT = (
    *("MOVE", "SHRINK SPACE COMPACT", "SHRINK SPACE CASCADE", "SHRINK SPACE", "DEALLOCATE UNUSED", "ALLOCATE EXTENT"),
    *("ENABLE ROW MOVEMENT", "DISABLE ROW MOVEMENT", "ENABLE TABLE LOCK", "DISABLE TABLE LOCK", "DROP UNUSED COLUMNS"),
)
_OF_TABLE = ("READ ONLY", "READ WRITE", "ENABLE ALL TRIGGERS", "DISABLE ALL TRIGGERS")
_NEXT = {"ADD", "MODIFY", "DROP", "RENAME", "SET", "ENABLE", "DISABLE"}


def read_alterations(reader: QueryReader, head: Action) -> Altered:
    """{change}"""
    changes: list[Change] = []
    while reader.token.kind is not TokenKind.END and not reader.at_op(";"):
        if not reader.one_of(_WITHOUT_EFFECT) and not skip_physical(reader):
            changes += _changes(reader)
    return Altered(head.verb, head.kind, head.path, tuple(changes), start=head.start)


def _changes(reader: QueryReader) -> tuple[Change, ...]:
    start = reader.token.start
    if state := reader.one_of(_OF_TABLE):
        return (state,)
    if reader.accept("ADD"):
        return _one_or_more(reader, lambda: read_element(reader))
    if reader.accept("MODIFY", "CONSTRAINT"):
        return (_switched(reader, "", start),)
    if reader.accept("MODIFY"):
        return _one_or_more(reader, lambda: _modified(reader))
    if reader.accept("SET", "UNUSED"):
        reader.accept("COLUMN")
        return (_dropped(reader, start),)
    if reader.accept("RENAME"):
        kind = reader.one_of(("COLUMN", "CONSTRAINT"))
        old = reader.word() if kind else ""
        reader.expect("TO")
        return (Renamed(kind, old, reader.word(), start=start),)
    if action := reader.one_of(("DROP", "ENABLE", "DISABLE")):
        if action == "DROP" and (reader.accept("COLUMN") or reader.at_op("(")):
            return (_dropped(reader, start),)
        return (_switched(reader, action, start),)
    refuse(f"ALTER TABLE … {reader.token.value}", start)


def _one_or_more(reader: QueryReader, read: Callable[[], Change]) -> tuple[Change, ...]:
    """item or (item, …)"""
    return reader.enclosed(lambda: reader.listed(read)) if reader.at_op("(") else (read(),)


def _modified(reader: QueryReader) -> Modified:
    column = read_column(reader)
    if is_name(reader.token) and not reader.at_any(_NEXT):
        refuse(f"MODIFY … {reader.token.value}", reader.token.start)
    if column.identity or column.virtual:
        refuse("MODIFY … GENERATED", column.start)
    return Modified(column, start=column.start)


def _dropped(reader: QueryReader, start: int) -> Dropped:
    """column or (column, …) [CASCADE CONSTRAINTS]"""
    columns = reader.words() if reader.at_op("(") else (reader.word(),)
    cascade = reader.accept("CASCADE", "CONSTRAINTS")
    reader.accept("INVALIDATE")
    return Dropped(columns, cascade, start=start)


def _switched(reader: QueryReader, action: str, start: int) -> Switched:
    """[VALIDATE | NOVALIDATE] {CONSTRAINT name | PRIMARY KEY | UNIQUE (column, …)} {state} [CASCADE] [… INDEX]

    Without an action the name is next, and its states say what happens."""
    states = reader.all_of(("VALIDATE", "NOVALIDATE"))
    known = reader.one_of(("CONSTRAINT", "PRIMARY KEY", "UNIQUE")) if action else "CONSTRAINT"
    if not known:
        refuse(f"ALTER TABLE … {action} {reader.token.value}", reader.token.start)
    name = reader.word() if known == "CONSTRAINT" else ""
    columns = reader.words() if known == "UNIQUE" else ()
    states = (action, *states, *read_states(reader))
    cascade = reader.accept("CASCADE")
    reader.one_of(("KEEP INDEX", "DROP INDEX"))
    if "DISABLE" in states and "VALIDATE" in states:
        refuse("DISABLE VALIDATE", start)
    if states == ("",):
        refuse(f"MODIFY CONSTRAINT … {reader.token.value}", reader.token.start)
    action = action or ("DISABLE" if "DISABLE" in states else "ENABLE")
    return Switched(action, name, columns, cascade, "NOVALIDATE" not in states, start=start)
