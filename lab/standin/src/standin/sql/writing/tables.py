"""Tables with their columns and constraints: tree to PostgreSQL."""

from __future__ import annotations

import zlib
from dataclasses import replace
from typing import TYPE_CHECKING

from standin.sql.definitions import ColumnDefinition, Constraint, CreateTable, Sequence
from standin.sql.names import copy_name, fold, literal, owned, quote
from standin.sql.refusal import refuse
from standin.sql.tree import Call, Chain, Node, Path, Word
from standin.sql.writing.dictionary import call, dotted, quoted
from standin.sql.writing.literals import is_null
from standin.sql.writing.objects import sequence
from standin.sql.writing.scope import Scope
from standin.sql.writing.types import type_parts

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_DEFERRED = ("DEFERRABLE", "INITIALLY DEFERRED", "INITIALLY IMMEDIATE")


def table(w: Writer, node: CreateTable) -> list[str]:
    """What is DISABLEd or gives a column its type is added behind the table, as is everything where a query gives the
    columns."""
    columns = [element for element in node.elements if isinstance(element, ColumnDefinition)]
    rules = [element for element in node.elements if isinstance(element, Constraint)]
    if node.query is not None:
        names = f" ({quoted(column.name for column in columns)})" if columns else ""
        query = w.query_text(node.query)
        made = [f"CREATE TABLE {dotted(node.path)}{names} AS {query}"]
        made.append(call("copy_length_units", dotted(node.path), query))
        made.append(call("refuse_long", dotted(node.path)))
        said = [replace(column, required=column.required or None) for column in columns]  # NULL is what they are
        made += [text for column in said for text in modified(w, node.path, column)]
    else:
        rules = [*(rule for column in columns for rule in column.constraints), *rules]
        inside = [_column(w, node.path, column) for column in columns]
        typing = [rule for column in columns for rule in _typing(column)]
        later = [rule for rule in rules if "DISABLE" in rule.states or rule in typing]
        inside += [_constraint(w, rule) for rule in rules if rule not in later]
        noted, rules = _required_by_key(node.path, columns, rules), later
        create = f"CREATE TABLE {dotted(node.path)} ({', '.join(inside)})"
        made = [*_with_marks(w, node.path, columns, create), *noted]
    made += [text for rule in rules for text in added_rule(w, node.path, rule)]
    return [*made, *_as_temporary(w, node)] if node.temporary else made


def _as_temporary(w: Writer, node: CreateTable) -> list[str]:
    """Make the table a pattern. The rows of AS SELECT move to this session's copy, if they outlast the commit."""
    pattern, copy, kept = dotted(node.path), copy_name(*owned(node.path, w.schema)), node.temporary == "PRESERVE"
    made = [call("make_temporary", pattern, kept)]
    if node.query is not None and kept:
        made += [call("copy_temporary", pattern, copy, kept), f"INSERT INTO pg_temp.{quote(copy)} TABLE {pattern}"]
    return made if node.query is None else [*made, f"DELETE FROM {pattern}"]


def _required_by_key(path: Path, columns: list[ColumnDefinition], rules: list[Constraint]) -> list[str]:
    """Notes the columns that take NULL again when the primary key is dropped."""
    keys = [rule for rule in rules if rule.rule == "PRIMARY KEY" and "DISABLE" not in rule.states]
    free = [one.name for one in columns if not (one.required or one.on_null or one.identity)]
    names = [fold(name) for key in keys for name in key.columns if name in free]
    return [call("note_key_columns", dotted(path), names)] if names else []


def added_column(w: Writer, path: Path, node: ColumnDefinition) -> list[str]:
    """ALTER TABLE … ADD column"""
    made = _with_marks(w, path, [node], f"ALTER TABLE {dotted(path)} ADD COLUMN {_column(w, path, node)}")
    unfilled = node.required and not (node.default or node.identity or node.virtual)
    empty = [call("require_empty", dotted(path))] if unfilled else []
    return [*empty, *made, *(text for rule in node.constraints for text in added_rule(w, path, rule))]


def _column(w: Writer, path: Path, node: ColumnDefinition) -> str:
    """As it stands in CREATE TABLE, without its constraints."""
    parts = [quote(fold(node.name)), w.type_text(node.type) if node.type else "varchar"]
    if node.default is not None:
        parts.append(f"DEFAULT {_default(w, node.default, node.written)}")
    if node.identity is not None:
        parts.append(f"DEFAULT nextval({literal(dotted(_numbers(w, path)))})::numeric")
    if node.virtual is not None:
        parts.append(f"GENERATED ALWAYS AS ({_value(w, node.virtual)}) STORED")
    if node.required or node.on_null or node.identity:
        parts.append("NOT NULL")
    return " ".join([*parts, *_in_bytes(node)])


def _default(w: Writer, node: Node, written: str) -> str:
    """What is worked out keeps its text for USER_TAB_COLUMNS; PostgreSQL's own text of a literal is Oracle's."""
    text, computed = _value(w, node), isinstance(node, Word | Call | Chain) and not is_null(node)
    return f"sys.as_written({literal(written)}, {text})" if computed else text


def _value(w: Writer, node: Node) -> str:
    """An expression that has nothing to do with what was written before."""
    w.scope = Scope(in_definition=True)
    return w.text(node)


def _numbers(w: Writer, path: Path) -> Path:
    """The sequence of a table's identity."""
    return (*path[:-1], f"ISEQ$$_{zlib.crc32(f'{w.schema}.{dotted(path)}'.encode())}")


def _with_marks(w: Writer, path: Path, columns: list[ColumnDefinition], create: str) -> list[str]:
    """The statement that makes columns, with what their identities and other properties need before and after it."""
    name, before, after = dotted(path), list[str](), list[str]()
    for column in columns:
        for rule in _typing(column):
            key = fold(rule.target_columns[0]) if rule.target_columns else None
            after.append(call("take_type", name, fold(column.name), dotted(rule.target), key))
        if column.on_null:
            after.append(call("default_on_null", name, fold(column.name)))
        if column.identity is not None:
            numbers = Sequence("CREATE", "SEQUENCE", _numbers(w, path), column.identity.options)
            before += sequence(w, numbers)
            after.append(f"ALTER SEQUENCE {dotted(numbers.path)} OWNED BY {dotted((*path, column.name))}")
            after += [call("identity_always", name, fold(column.name))] if column.identity.always else []
        after += _shown(path, column)
    return [*before, create, *after]


def _typing(column: ColumnDefinition) -> list[Constraint]:
    """The reference from which a column has its type, if it has none of its own."""
    return [] if column.type else [rule for rule in column.constraints if rule.target]


def _shown(path: Path, node: ColumnDefinition) -> list[str]:
    """INVISIBLE is a mark among the column's settings."""
    if node.visible is None:
        return []
    change = f"ALTER TABLE {dotted(path)} ALTER COLUMN {quote(fold(node.name))} SET STATISTICS"
    return [f"{change} -1"] if node.visible else [f"{change} 101", call("require_visible", dotted(path))]


def _in_bytes(node: ColumnDefinition) -> list[str]:
    """Return the constraint that limits the column's bytes, if it needs one. PostgreSQL's type counts characters."""
    if node.type is None or not node.type.in_bytes or not (sizes := type_parts(node.type)[1:]):
        return []
    column = quote(fold(node.name))
    fits_in_utf8 = f"octet_length({column}) <= {sizes[0]}"  # this is quicker, and no character set needs more
    return [f"CONSTRAINT {_bytes_rule(node)} CHECK ({fits_in_utf8} OR sys.bytes$({column}::text) <= {sizes[0]})"]


def _bytes_rule(node: ColumnDefinition) -> str:
    return quote(f"bytes${fold(node.name)}"[:63])


def modified(w: Writer, path: Path, node: ColumnDefinition) -> list[str]:
    """ALTER TABLE … MODIFY column"""
    name, column = dotted(path), fold(node.name)
    change, out = f"ALTER TABLE {name} ALTER COLUMN {quote(column)}", list[str]()
    if node.type is not None:
        kind, *sizes = (w.type_text(node.type),) if node.type.created else type_parts(node.type)
        size, scale = (*map(int, sizes), 0)[:2] if sizes else (None, None)
        out += [call("refuse_lob_change", name, column, kind)]
        out += [f"ALTER TABLE {name} DROP CONSTRAINT IF EXISTS {_bytes_rule(node)}"]
        out += [call("modify_type", name, column, kind, size, scale, w.type_text(node.type))]
        out += [call("limit_bytes", name, column)] if _in_bytes(node) else []
    if node.default is not None:
        out.append(f"{change} SET DEFAULT {_default(w, node.default, node.written)}")
    if node.on_null:
        out += [f"{change} SET NOT NULL", call("default_on_null", name, column)]
    if node.required is not None:
        out.append(call("require_other_state", name, column, node.required))
        out.append(f"{change} {'SET' if node.required else 'DROP'} NOT NULL")
    out += _shown(path, node)
    return [*out, *(text for rule in node.constraints for text in added_rule(w, path, rule))]


# ---- constraints
def _constraint(w: Writer, node: Constraint) -> str:
    """As it stands among the columns."""
    rule = f"{node.rule} ({quoted(node.columns)})"
    if node.condition is not None:
        rule = f"CHECK ({_value(w, node.condition)})"
    if node.target:
        rule += f" REFERENCES {dotted(node.target)}"
        rule += f" ({quoted(node.target_columns)})" if node.target_columns else ""
        rule += f" ON DELETE {node.deletion}" if node.deletion else ""
    return " ".join([f"CONSTRAINT {quote(fold(node.name))} {rule}", *(s for s in node.states if s in _DEFERRED)])


def added_rule(w: Writer, path: Path, node: Constraint) -> list[str]:
    """ALTER TABLE … ADD constraint"""
    table, is_key = dotted(path), node.rule in ("PRIMARY KEY", "UNIQUE")
    add = f"ALTER TABLE {table} ADD {_constraint(w, node)}"
    if "DISABLE" in node.states:
        return [add, call("disable_constraint", table, fold(node.name), False)]
    if "NOVALIDATE" in node.states:
        if is_key:
            refuse("NOVALIDATE of a key", node.start)
        return [f"{add} NOT VALID"]
    if is_key and not set(node.states) & {*_DEFERRED}:
        return [call("add_key", table, fold(node.name), node.rule, map(fold, node.columns))]
    return [add]
