"""Tables, their columns and constraints: text to tree."""

from __future__ import annotations

from typing import Any

from standin.sql.definitions import Action, ColumnDefinition, Constraint, CreateTable, Identity
from standin.sql.names import is_name, word_set
from standin.sql.reading.objects import sequence_options
from standin.sql.reading.physical import skip_physical
from standin.sql.reading.queries import QueryReader
from standin.sql.reading.types import any_type
from standin.sql.refusal import refuse

_OF_TABLE = word_set("CHECK CONSTRAINT FOREIGN PRIMARY UNIQUE")
_OF_COLUMN = word_set("CHECK CONSTRAINT NOT PRIMARY REFERENCES UNIQUE")
_RULES = ("PRIMARY KEY", "UNIQUE", "CHECK", "FOREIGN KEY", "NOT NULL")
_STATES = (
    *("DISABLE", "ENABLE", "NOVALIDATE", "VALIDATE", "RELY", "NORELY", "DEFERRABLE", "NOT DEFERRABLE"),
    *("INITIALLY IMMEDIATE", "INITIALLY DEFERRED", "USING INDEX"),
)
_NEXT = "ADD AS DEFAULT DROP GENERATED INVISIBLE MODIFY NULL VISIBLE"
_BEHIND_A_NAME = _OF_COLUMN | word_set(" ".join([_NEXT, *_STATES]))


def read_table(reader: QueryReader, head: Action) -> CreateTable:
    """[(column or constraint, …)] [ON COMMIT {PRESERVE | DELETE} ROWS] [AS query]"""
    kept = ""
    elements = reader.enclosed(lambda: reader.listed(lambda: read_element(reader))) if reader.at_op("(") else ()
    skip_physical(reader)
    if head.kind != "TABLE":
        kept = "PRESERVE" if reader.accept("ON", "COMMIT", "PRESERVE", "ROWS") else "DELETE"
        reader.accept("ON", "COMMIT", "DELETE", "ROWS")
        skip_physical(reader)
    if reader.at_any({"PARTITION", "CLUSTER"}) or reader.at_word("ORGANIZATION", "EXTERNAL"):
        refuse(f"{reader.token.value} of a table", reader.token.start)
    if not elements and not reader.at_word("AS"):
        reader.expect_op("(")
    query = reader.query() if reader.accept("AS") else None
    return CreateTable(head.verb, "TABLE", head.path, elements, query, kept, start=head.start)


def read_element(reader: QueryReader) -> ColumnDefinition | Constraint:
    """A column or a constraint of a table."""
    if reader.at_any(_OF_TABLE) and reader.ahead() != ",":
        return read_constraint(reader)
    return read_column(reader)


def read_column(reader: QueryReader) -> ColumnDefinition:
    """name [type] {property}"""
    reader.refuse_reserved(904, ": invalid identifier")
    bare = reader.tokens[reader.at - 1].value in ("ADD", "MODIFY")
    start, name = reader.token.start, reader.word()
    kind = any_type(reader) if _at_own_name(reader) else None
    constraints: list[Constraint] = []
    said: dict[str, Any] = {}
    while True:
        if reader.at_word("DEFAULT") and (constraints or "required" in said):
            raise reader.error(*((30649, "missing DIRECTORY keyword") if bare else (907, "missing right parenthesis")))
        if reader.accept("DEFAULT"):
            said |= {"on_null": _on_null(reader), **_default(reader)}
        elif reader.at_any({"GENERATED", "AS"}):
            said |= _generated(reader)
        elif word := reader.one_of(("NULL", "VISIBLE", "INVISIBLE")):
            said |= {"required": False} if word == "NULL" else {"visible": word == "VISIBLE"}
        elif not reader.at_any(_OF_COLUMN):
            return ColumnDefinition(name, kind, constraints=tuple(constraints), start=start, **said)
        elif (constraint := read_constraint(reader, name)).rule == "NOT NULL":
            said["required"] = "DISABLE" not in constraint.states
        else:
            constraints.append(constraint)


def _default(reader: QueryReader) -> dict[str, Any]:
    """The value behind DEFAULT, as a tree and as it is written."""
    first = reader.token.start
    value = reader.value()
    return {"default": value, "written": reader.sql[first : reader.tokens[reader.at - 1].end]}


def _on_null(reader: QueryReader) -> bool:
    """[ON NULL [FOR INSERT ONLY]] behind DEFAULT"""
    on_null = reader.accept("ON", "NULL")
    if on_null and reader.accept("FOR", "INSERT") and not reader.accept("ONLY") and reader.at_word("AND"):
        refuse("DEFAULT ON NULL FOR … UPDATE", reader.token.start)
    return on_null


def _generated(reader: QueryReader) -> dict[str, Any]:
    """[GENERATED [ALWAYS | BY DEFAULT [ON NULL]]] AS {IDENTITY [(options)] | (expression) [VIRTUAL]}"""
    start = reader.token.start
    reader.accept("GENERATED")
    always = not reader.accept("BY", "DEFAULT")
    on_null = not always and reader.accept("ON", "NULL")
    reader.accept("ALWAYS")
    reader.expect("AS")
    if reader.accept("IDENTITY"):
        options = reader.enclosed(lambda: sequence_options(reader)) if reader.at_op("(") else ()
        return {"identity": Identity(always, options, start=start), "on_null": on_null}
    virtual = reader.enclosed(reader.condition)
    reader.accept("VIRTUAL")
    return {"virtual": virtual}


def read_constraint(reader: QueryReader, column: str = "") -> Constraint:
    """[CONSTRAINT name] rule {state}. column: whose constraint it is, if it is not the table's."""
    start = reader.token.start
    name = reader.word() if reader.accept("CONSTRAINT") else ""
    rule = reader.one_of(_RULES)
    if not rule and reader.accept("NOT"):
        raise reader.error(908, "missing NULL keyword")
    rule = rule or "FOREIGN KEY"
    columns = (column,) if column else () if rule == "CHECK" else reader.words()
    said: dict[str, Any] = {}
    if rule == "CHECK":
        said = {"condition": reader.enclosed(reader.condition)}
    elif rule == "FOREIGN KEY":
        said = _reference(reader)
    return Constraint(rule, columns, name, **said, states=read_states(reader), start=start)


def _reference(reader: QueryReader) -> dict[str, Any]:
    """REFERENCES table [(column, …)] [ON DELETE {CASCADE | SET NULL}]"""
    reader.expect("REFERENCES")
    target = reader.path()
    columns = reader.words() if reader.at_op("(") else ()
    deletion = reader.one_of(("CASCADE", "SET NULL")) if reader.accept("ON", "DELETE") else ""
    return {"target": target, "target_columns": columns, "deletion": deletion}


def read_states(reader: QueryReader) -> tuple[str, ...]:
    """What is said of a constraint behind its rule. An index that is named has its columns and is used in any case."""
    states: list[str] = []
    while state := reader.one_of(_STATES):
        states.append(state)
        if state == "USING INDEX" and not skip_physical(reader) and _at_own_name(reader):
            reader.path()
    return tuple(states)


def _at_own_name(reader: QueryReader) -> bool:
    """Whether something else than a word of these clauses is next."""
    return is_name(reader.token) and not reader.at_any(_BEHIND_A_NAME)
