"""A table without rows takes any ALTER. So what rows could refuse was not tried there, however the change made it."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from math import inf
from typing import NamedTuple

import oracledb

from lab.core.text import COMMA, Text, _
from lab.schema.scripts.references import OBJECT
from lab.services.dbclient.script import COMMENT_OR_STRING, NAME, normalize_name, remove_comments
from lab.verify.change.migrations import CHANGESET
from lab.verify.findings import Finding

TABLES = "SELECT object_name, object_id FROM user_objects WHERE object_type = 'TABLE' AND temporary = 'N'"
COLUMNS = """SELECT table_name, column_name, column_id, data_type, nullable, data_default,
                    DECODE(char_used, 'C', 4 * char_length, data_length), char_length, data_precision, data_scale
             FROM user_tab_columns"""
CONSTRAINTS = """SELECT table_name, constraint_name, constraint_type, r_constraint_name, validated, search_condition
                 FROM user_constraints"""
KEY_COLUMNS = "SELECT constraint_name, column_name FROM user_cons_columns ORDER BY position"
INDEXES = """SELECT table_name, index_name, uniqueness, status, visibility, funcidx_status
             FROM user_indexes WHERE index_type <> 'LOB'"""
INDEX_COLUMNS = "SELECT index_name, column_position, column_name FROM user_ind_columns"
INDEX_EXPRESSIONS = "SELECT index_name, column_position, column_expression FROM user_ind_expressions"
WORD = re.compile(rf"{COMMENT_OR_STRING}|(?P<name>{NAME})|\S")
END_OF_STATEMENT = re.compile(r";|^\s*/\s*$", re.MULTILINE)
PROGRAM = re.compile(
    r"\bCREATE\s+(?:OR\s+REPLACE\s+)?(?:\w+ABLE\s+)?(?:PROCEDURE|FUNCTION|PACKAGE(?:\s+BODY)?|TRIGGER)\b"
    rf"\s*(?:IF\s+NOT\s+EXISTS\s+)?(?:{OBJECT})?(.*?)(?:^\s*/\s*$|\Z)",
    re.IGNORECASE | re.DOTALL | re.MULTILINE,
)
# A name where a call can stand, with its account or package.
CALL = re.compile(
    rf"(?:^|:=|\b(?:BEGIN|CALL|EXEC|EXECUTE|THEN|ELSE|LOOP)\b)(?=\s*({NAME}(?:\.{NAME})*))", re.IGNORECASE
)
# These leave no trace on a table without rows. {0} is the table and {1} the column, in SQL or in a changelog.
FILLS = r'(UPDATE|INTO)\s+(\S+\.)?"?{0}.*\bSET\b.*{1}|(<update\s|\bupdate"?:)(?=.*{0}).*{1}'
SETS_DEFAULT_LATER = r'TABLE\s+(\S+\.)?"?{0}.*\bMODIFY\b.*{1}(\([^)]*\)|[^,])*\bDEFAULT\b|addDefaultValue(?=.*{0}).*{1}'
CONDITION = "SELECT search_condition FROM user_constraints WHERE constraint_name = :1"
# The stand-in's dictionary spells IN and LIKE as PostgreSQL does. A condition that cannot be run counts as untried.
RESPELLINGS = {
    r"(?<=\()(?:\(ARRAY\[(.*?)\]\)|ARRAY\[(.*?)\])": r"\1\2",
    r"!~~": "NOT ~~",
    r"~~ like_escape\(('(?:[^']|'')*'), ''\)": r"LIKE \1",
}
NO_ROWS = _("{} has no rows here, so it takes an ALTER that rows could refuse ({}); get some with `rows:` in site.yml")
Index = tuple[tuple[str, ...], ...]  # the words of each column or expression


class Column(NamedTuple):
    """A column. `room` is what it can hold: bytes, characters, and digits before and after the point."""

    position: int
    type: str
    is_nullable: bool
    default: str
    room: tuple[float, ...]


class Rule(NamedTuple):
    """A constraint or a unique index that all rows must meet.

    Attributes:
        kind: C for a check, R for a foreign key, and U for all that is unique.
        words: Its columns, or the words of its condition or expressions.
        parent: The id of the table to which a foreign key refers.
    """

    kind: str
    words: tuple[str, ...]
    parent: int | None = None


@dataclass
class Table:
    """What a table demands of its rows.

    Attributes:
        id: A number that outlasts a renaming.
        rules: The name of each rule.
        indexes: The indexes that a query can use, by name.
    """

    id: int
    columns: dict[str, Column] = field(default_factory=dict)
    rules: dict[Rule, str] = field(default_factory=dict)
    indexes: dict[str, Index] = field(default_factory=dict)


def read_tables(connection: oracledb.Connection) -> dict[str, Table]:
    """Read the columns, rules and indexes of the schema's permanent tables. Raises oracledb.Error."""
    with connection.cursor() as cursor:
        cursor.arraysize = 2_000
        tables = {name: Table(number) for name, number in cursor.execute(TABLES)}
        for table, name, position, kind, nullable, default, size, characters, digits, scale in cursor.execute(COLUMNS):
            if table in tables:
                room = (size, characters or 0, (digits or inf) - (scale or 0), inf if scale is None else scale)
                value = "" if (default or "NULL").strip().upper() == "NULL" else default
                column = Column(position, re.sub(r"\(\d+\)", "", kind), nullable == "Y", value, room)
                tables[table].columns[name] = column
        for table, name, rule in _read_rules(cursor, tables):
            if table in tables:
                tables[table].rules.setdefault(rule, name)
        _add_indexes(cursor, tables)
    return tables


def _read_rules(cursor: oracledb.Cursor, tables: Mapping[str, Table]) -> Iterator[tuple[str, str, Rule]]:
    keys = defaultdict[str, tuple[str, ...]](tuple)
    for name, column in cursor.execute(KEY_COLUMNS):
        keys[name] += (column,)
    constraints = cursor.execute(CONSTRAINTS).fetchall()
    table_ids = {name: tables[table].id for table, name, *_rest in constraints if table in tables}
    for table, name, kind, parent, validated, condition in constraints:
        if validated == "VALIDATED":
            words = _split_into_words(condition) if condition else keys[name]
            yield table, name, Rule(kind.replace("P", "U"), words, table_ids.get(parent))


def _add_indexes(cursor: oracledb.Cursor, tables: Mapping[str, Table]) -> None:
    indexes = defaultdict[str, dict[int, tuple[str, ...]]](dict)
    for name, position, column in cursor.execute(INDEX_COLUMNS):
        indexes[name][position] = (column,)
    for name, position, expression in cursor.execute(INDEX_EXPRESSIONS):
        indexes[name][position] = _split_into_words(expression)
    for table, name, uniqueness, *states in cursor.execute(INDEXES):
        index = tuple(words for _position, words in sorted(indexes[name].items()))
        if table in tables and uniqueness == "UNIQUE":
            tables[table].rules.setdefault(Rule("U", sum(index, ())), name)
        if table in tables and {"UNUSABLE", "INVISIBLE", "DISABLED"}.isdisjoint(states):
            tables[table].indexes[name] = index


def _split_into_words(sql: str) -> tuple[str, ...]:
    return tuple(normalize_name(word[0]) if word["name"] else word[0] for word in WORD.finditer(sql))


def find_untried_alters(
    connection: oracledb.Connection, empty: Mapping[str, Table], scripts: Iterable[str], message: Text = NO_ROWS
) -> Iterator[Finding]:
    """Yield a finding for each table that was `empty` before the change, and that demands more of its rows now.

    `scripts` are the texts of the change. `message` takes the table and its stricter parts. Raises oracledb.Error.
    """
    after = read_tables(connection)
    names = {table.id: name for name, table in after.items()}
    statements = _list_run_statements(scripts)
    for name, old in sorted(empty.items()):
        now = name if name in after else names.get(old.id)
        if now and (stricter := list(_list_stricter_parts(connection, (name, now), old, after[now], statements))):
            yield Finding.needs_acceptance(message.format(name, COMMA.join(stricter)), name)


def _list_run_statements(scripts: Iterable[str]) -> list[str]:
    """Split scripts into statements. Those of a program that they create count only if they also call it."""
    statements: list[str] = []
    programs = defaultdict[str, list[str]](list)
    for part in (remove_comments(part) for text in scripts for part in CHANGESET.split(text)):
        statements += END_OF_STATEMENT.split(PROGRAM.sub(";", part))
        for name, body in PROGRAM.findall(part):
            programs[normalize_name(name)] += body.split(";")
    for sql in statements:  # the list grows
        for name in re.findall(NAME, " ".join(CALL.findall(sql))):
            statements += programs.pop(normalize_name(name), ())
    return statements


def _list_stricter_parts(
    connection: oracledb.Connection, names: tuple[str, str], old: Table, new: Table, statements: Sequence[str]
) -> Iterator[str]:
    """Name the columns and rules that rows could refuse. `names` are the table's, before and after the change."""

    def has_statement(template: str, column: str) -> bool:
        pattern = template.format(rf"\b({'|'.join(map(re.escape, names))})\b", rf"\b{re.escape(column)}\b")
        return any(re.search(pattern, sql, re.IGNORECASE | re.DOTALL) for sql in statements)

    old_names = match_columns(old, new)
    values = {}  # what old rows get in each new column; empty for NULL
    for name, column in new.columns.items():
        if name in old_names:
            is_stricter = _is_stricter(column, old.columns[old_names[name]])
        else:
            values[name] = "" if has_statement(SETS_DEFAULT_LATER, name) else column.default
            is_stricter = has_statement(FILLS, name) or not (column.is_nullable or values[name])
        if is_stricter:
            yield f"COLUMN {name}"
    for rule, name in new.rules.items():
        columns = {word: new.columns[word] for word in rule.words if word in new.columns}
        if rule.words[1:] == ("IS", "NOT", "NULL") and not any(column.is_nullable for column in columns.values()):
            continue  # the column's own NOT NULL
        if columns.keys() & old_names.keys():
            is_met = _follows_from(rule._replace(words=tuple(old_names.get(word, word) for word in rule.words)), old)
        elif rule.kind == "C":
            is_met = _passes_check(connection, names[1], name, {column: values[column] for column in columns})
        else:  # all rows get the same value, which can be a duplicate or lack its parent
            is_met = not (any(map(values.get, columns)) or {"NVL", "COALESCE"} & set(rule.words))
        if not is_met:
            yield name


def _passes_check(connection: oracledb.Connection, table: str, check: str, values: Mapping[str, str]) -> bool:
    """Ask the database whether a check allows these values. The outer join gives them their columns' types."""
    row = ", ".join(
        f'NVL(t."{name}", {value}\n) "{name}"' if value else f't."{name}"' for name, value in values.items()
    )
    with connection.cursor() as cursor, suppress(oracledb.DatabaseError):
        ((condition,),) = cursor.execute(CONDITION, [check])
        for pattern, oracle_text in RESPELLINGS.items():
            condition = re.sub(pattern, oracle_text, condition)
        query = f'SELECT 1 FROM (SELECT {row} FROM dual LEFT JOIN "{table}" t ON 1 = 0) WHERE NOT ({condition}\n)'
        return not cursor.execute(query).fetchall()
    return False


def match_columns(old: Table, new: Table) -> dict[str, str]:
    """Return the former name of each column that is not new. A renamed column has kept its place and its type."""
    gone = {(column.position, column.type): name for name, column in old.columns.items() if name not in new.columns}
    names = {}
    for name, column in new.columns.items():
        if former := name if name in old.columns else gone.get((column.position, column.type)):
            names[name] = former
    return names


def _is_stricter(new: Column, old: Column) -> bool:
    is_narrower = any(now < earlier for now, earlier in zip(new.room, old.room, strict=True))
    return is_narrower or new.type != old.type or (old.is_nullable and not new.is_nullable)


def _follows_from(rule: Rule, old: Table) -> bool:
    """Tell whether the table had this rule, or was unique in a part of its columns."""
    is_plain_key = rule.kind == "U" and "(" not in rule.words
    keys = (set(known.words) for known in old.rules if known.kind == "U")
    return rule in old.rules or (is_plain_key and any(key <= set(rule.words) for key in keys))
