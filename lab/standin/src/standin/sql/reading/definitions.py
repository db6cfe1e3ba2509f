"""Definitions: text to tree."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from standin.interface import OraError
from standin.sql.definitions import PROGRAMS, Action, Definition, is_program
from standin.sql.depth import bounded
from standin.sql.names import is_name, word_set
from standin.sql.reading import accounts, objects
from standin.sql.reading.alterations import read_alterations
from standin.sql.reading.physical import skip_physical
from standin.sql.reading.queries import QueryReader
from standin.sql.reading.tables import read_table
from standin.sql.refusal import refuse
from standin.sql.tree import Path

_COMPILED = ("COMPILE", "PACKAGE", "SPECIFICATION", "BODY", "DEBUG", "REUSE SETTINGS")
_SIZES, _CONTENTS = ("", "BIGFILE ", "SMALLFILE "), ("", "TEMPORARY ", "UNDO ")
_TABLESPACES = [f"{size}{contents}TABLESPACE" for size in _SIZES for contents in _CONTENTS]
# verb -> kind -> what may be said behind the name, or what reads it
_KINDS: dict[str, dict[str, Callable[[QueryReader, Action], Definition] | tuple[str, ...]]] = {
    "ALTER": {
        **dict.fromkeys(("FUNCTION", "PACKAGE", "PROCEDURE", "SYNONYM", "TYPE", "VIEW"), _COMPILED),
        "DATABASE CHARACTER SET INTERNAL_USE": (),
        "DATABASE CHARACTER SET": (),
        "INDEX": ("RENAME TO", "REBUILD", "COALESCE", "SHRINK SPACE", "COMPILE"),
        "MATERIALIZED VIEW": ("COMPILE", "REFRESH COMPLETE", "REFRESH FORCE", "REFRESH", "ON DEMAND"),
        "PROFILE": accounts.read_profile,
        "SEQUENCE": objects.read_sequence,
        "TABLE": read_alterations,
        "TRIGGER": ("COMPILE", "ENABLE", "DISABLE"),
        "USER": accounts.read_user,
    },
    "ANALYZE": {"TABLE": ("VALIDATE STRUCTURE", "CASCADE", "COMPUTE STATISTICS", "ESTIMATE STATISTICS")},
    "COMMENT": {"ON COLUMN": ("IS",), "ON TABLE": ("IS",)},
    "CREATE": {
        **dict.fromkeys(PROGRAMS, ()),
        **dict.fromkeys(("INDEX", "UNIQUE INDEX", "BITMAP INDEX"), objects.read_index),
        **dict.fromkeys(("TABLE", "GLOBAL TEMPORARY TABLE"), read_table),
        **dict.fromkeys(("SYNONYM", "PUBLIC SYNONYM"), ("FOR",)),
        **dict.fromkeys(_TABLESPACES, accounts.read_tablespace),
        "DIRECTORY": ("AS",),
        "MATERIALIZED VIEW": objects.read_materialized,
        "PROFILE": accounts.read_profile,
        "ROLE": ("NOT IDENTIFIED",),
        "SEQUENCE": objects.read_sequence,
        "TYPE": objects.read_created_type,
        "USER": accounts.read_user,
        "VIEW": objects.read_view,
    },
    "DROP": {
        **dict.fromkeys(("DIRECTORY", "FUNCTION", "INDEX", "MATERIALIZED VIEW", "PACKAGE BODY", "PACKAGE"), ()),
        **dict.fromkeys(("PROCEDURE", "ROLE", "SEQUENCE", "TRIGGER"), ()),
        "TYPE BODY": lambda reader, head: refuse("DROP TYPE BODY", head.start),
        **dict.fromkeys(("PUBLIC SYNONYM", "SYNONYM", "TYPE"), ("FORCE",)),
        **dict.fromkeys(("PROFILE", "USER"), ("CASCADE",)),
        **dict.fromkeys(("TABLE", "VIEW"), ("CASCADE CONSTRAINTS", "PURGE")),
        "TABLESPACE": ("INCLUDING CONTENTS", "AND DATAFILES", "CASCADE CONSTRAINTS"),
    },
    "GRANT": {"": accounts.read_grant},
    "PURGE": {"INDEX": (), "TABLE": (), "TABLESPACE": (), "": ()},
    "RENAME": {"": ("TO",)},
    "REVOKE": {"": accounts.read_grant},
    "TRUNCATE": {"TABLE": ("DROP STORAGE", "DROP ALL STORAGE", "REUSE STORAGE", "CASCADE")},
}
# What Oracle has besides, or the first word of it: refused by name. Anything else is a slip of the pen.
_OTHERS = word_set(
    """ANALYTIC AND ATTRIBUTE AUDIT BIGFILE BITMAP BLOCKCHAIN CLUSTER CONTEXT CONTROLFILE DATABASE DIMENSION
    DIRECTORY DISKGROUP DUPLICATED EDITION EDITIONING FLASHBACK FUNCTION GLOBAL HIERARCHY IMMUTABLE INDEX
    INDEXTYPE INMEMORY JAVA LIBRARY LOCKDOWN LOGICAL MATERIALIZED MINING MULTIVALUE OPERATOR OUTLINE PACKAGE
    PFILE PLUGGABLE PRIVATE PROCEDURE PROFILE PUBLIC RESOURCE RESTORE ROLE ROLLBACK SCHEMA SEQUENCE SESSION
    SHARDED SHARED SMALLFILE SPFILE SYNONYM SYSTEM TABLE TABLESPACE TEMPORARY TRIGGER TYPE UNDO UNIQUE USER
    VIEW"""
)
_INVALID = {
    "ALTER": (940, "invalid ALTER command"),
    "CREATE": (901, "invalid CREATE command"),
    "DROP": (950, "invalid DROP option"),
}
_SEMICOLON = {  # where one at the end is not ORA-00933
    ("ALTER", "TABLE"): (1735, "invalid ALTER TABLE option"),
    ("CREATE", "INDEX"): (2158, "invalid CREATE INDEX option"),
    ("CREATE", "TABLE"): (922, "missing or invalid option"),
}
_BEFORE = ("OR REPLACE", "EDITIONABLE", "NONEDITIONABLE", "NO FORCE", "FORCE")
_REPLACED = {"DIRECTORY", "PUBLIC SYNONYM", "SYNONYM", "TYPE", "VIEW", *PROGRAMS}


@bounded
def read_definition(sql: str) -> Definition:
    """One statement of DDL; of a stored program no more than the head."""
    reader = QueryReader(sql)
    first = reader.next()
    said, kinds = reader.all_of(_BEFORE) if first.value == "CREATE" else (), _KINDS.get(first.value, {})
    kind = reader.one_of(kinds)
    if kind not in kinds and first.value in _INVALID and reader.token.value not in _OTHERS:
        raise reader.error(*_INVALID[first.value])
    if kind not in kinds:
        refuse(f"{first.value} {reader.token.value}".rstrip(), first.start)
    if said and kind not in _REPLACED or "FORCE" in said and kind != "VIEW":
        raise reader.error(922, "missing or invalid option")
    rest = kinds[kind]
    if rest is read_table:
        reader.refuse_reserved(903, "invalid table name")
    path = () if rest is accounts.read_grant else reader.path()
    head = Action(first.value, kind, path, said, start=first.start)
    if rest is read_table and reader.at_word("NOT"):  # IF NOT EXISTS came with release 23
        raise reader.error(922, "missing or invalid option")
    if is_program(head):
        return head
    node = rest(reader, head) if callable(rest) else _action(reader, head, rest)
    if (head.verb, kind) == ("CREATE", "TYPE"):  # which PL/SQL compiles
        reader.accept_op(";")
    if reader.at_op(";") and (head.verb, node.kind) in _SEMICOLON:
        raise reader.error(*_SEMICOLON[head.verb, node.kind])
    reader.finish()
    if reader.binds:
        raise OraError(1027, "bind variables not allowed for data definition operations")
    return node


def _action(reader: QueryReader, head: Action, known: tuple[str, ...]) -> Action:
    options, argument = reader.all_of(known), Path()
    last = options[-1] if options else ""
    if known and known[0] in ("AS", "FOR", "IS", "TO") and not last:
        reader.expect(known[0])
    if last in ("AS", "IS"):
        argument = (reader.string(),)
    elif last in ("FOR", "RENAME TO", "TO"):
        argument = reader.path()
    nothing = not skip_physical(reader) and not options and bool(known) and head.verb == "ALTER"
    if nothing or (is_name(reader.token) and head.verb in ("ALTER", "ANALYZE", "CREATE")):
        refuse(f"{head.verb} {head.kind} … {reader.token.value}", reader.token.start)
    if reader.at_op("@"):
        refuse("database links", reader.token.start)
    return replace(head, options=head.options + options, argument=argument)
