"""Definitions as Oracle's SQL again, so that a test can see whether reading lost anything."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from standin.sql import definitions as nodes
from standin.sql.definitions import Definition
from standin.sql.tree import Node, Path
from standin.tests.sql.oracle_text import dotted, enclosed, literal, query, quoted, when
from standin.tests.sql.oracle_text import written as expression

_BEFORE = {"OR REPLACE", "EDITIONABLE", "NONEDITIONABLE", "NO FORCE", "FORCE"}


def written(node: Definition) -> str:
    """One statement; of a stored program its head."""
    return _WRITERS[type(node)](node)


def _head(node: Definition, said: tuple[str, ...] = (), kind: str = "") -> str:
    before = " ".join(word for word in said if word in _BEFORE) if node.verb == "CREATE" else ""
    return f"{node.verb} {before} {kind or node.kind} {dotted(node.path)} "


def _action(node: nodes.Action) -> str:
    behind = [word for word in node.options if node.verb != "CREATE" or word not in _BEFORE]
    is_text = node.kind in ("DIRECTORY", "ON COLUMN", "ON TABLE")
    argument = literal(node.argument[0]) if is_text and node.argument else dotted(node.argument)
    return f"{_head(node, node.options)}{' '.join(behind)} {argument}"


# ---- tables
def _constraint(node: nodes.Constraint, of_column: bool = False) -> str:
    columns = "" if of_column or node.rule == "CHECK" else enclosed(node.columns)
    rule = "" if of_column and node.target else node.rule
    target = f" REFERENCES {dotted(node.target)} {_columns(node.target_columns)}" if node.target else ""
    deletion = f" ON DELETE {node.deletion}" if node.deletion else ""
    name = f"CONSTRAINT {quoted(node.name)} " if node.name else ""
    return f"{name}{rule} {columns}{when('(', node.condition, ')')}{target}{deletion} {' '.join(node.states)}"


def _columns(names: Path) -> str:
    return enclosed(names) if names else ""


def _column(node: nodes.ColumnDefinition) -> str:
    parts = [quoted(node.name), when("", node.type)]
    parts.append(when(f"DEFAULT {'ON NULL ' * node.on_null}", node.default))
    if node.identity is not None:
        kind = "ALWAYS" if node.identity.always else f"BY DEFAULT {'ON NULL' * node.on_null}"
        parts.append(f"GENERATED {kind} AS IDENTITY ({_options(node.identity.options)})")
    parts.append(when("GENERATED ALWAYS AS (", node.virtual, ")"))
    parts += ["NOT NULL" if node.required else "NULL"] if node.required is not None else []
    parts += ["VISIBLE" if node.visible else "INVISIBLE"] if node.visible is not None else []
    return " ".join([*parts, *(_constraint(constraint, True) for constraint in node.constraints)])


def _element(node: Node) -> str:
    return _column(node) if isinstance(node, nodes.ColumnDefinition) else _constraint(node)


def _table(node: nodes.CreateTable) -> str:
    elements = f"({', '.join(map(_element, node.elements))})" if node.elements else ""
    kept = f" ON COMMIT {node.temporary} ROWS" if node.temporary else ""
    filled = f" AS {query(node.query)}" if node.query else ""
    return f"{_head(node, (), 'GLOBAL TEMPORARY TABLE' if node.temporary else 'TABLE')}{elements}{kept}{filled}"


def _change(node: nodes.Change) -> str:
    match node:
        case nodes.ColumnDefinition() | nodes.Constraint():
            return f"ADD ({_element(node)})"
        case nodes.Modified(column):
            return f"MODIFY ({_column(column)})"
        case nodes.Dropped(columns, cascade):
            return f"DROP {enclosed(columns)}{' CASCADE CONSTRAINTS' * cascade}"
        case nodes.Renamed(kind, old, new):
            return f"RENAME {kind} {quoted(old) if kind else ''} TO {quoted(new)}"
        case nodes.Switched(action, name, columns, cascade, validated):
            rule = f"CONSTRAINT {quoted(name)}" if name else f"UNIQUE {enclosed(columns)}" if columns else "PRIMARY KEY"
            return f"{action} {'NOVALIDATE ' * (not validated)}{rule}{' CASCADE' * cascade}"
    return node


# ---- others
def _options(options: nodes.Options) -> str:
    return " ".join(word if number is None else f"{word} {number}" for word, number in options)


def _index(node: nodes.Index) -> str:
    return f"{_head(node, (), 'UNIQUE ' * node.unique + 'INDEX')}ON {dotted(node.table)} ({_keys(node)})"


def _keys(node: nodes.Index) -> str:
    return ", ".join(map(expression, node.keys))


def _view(node: nodes.View) -> str:
    behind = " ".join(option for option in node.options if option not in _BEFORE)
    restriction = f" WITH {node.restriction}" if node.restriction else ""
    return f"{_head(node, node.options)}{_columns(node.columns)} {behind} AS {query(node.query)}{restriction}"


def _type(node: nodes.CreatedType) -> str:
    kind = f"VARRAY ({node.limit})" if node.limit is not None else "TABLE"
    methods = ["MEMBER FUNCTION f RETURN NUMBER"] * node.has_methods  # they are no part of this tree
    attributes = ", ".join([*(f"{quoted(name)} {expression(kind)}" for name, kind in node.attributes), *methods])
    what = f"OBJECT ({attributes})" if node.element is None else f"{kind} OF {expression(node.element)}"
    return f"{_head(node, node.options)}AS {what}"


def _tablespace(node: nodes.Tablespace) -> str:
    kind = "TABLESPACE" if node.contents == "PERMANENT" else f"{node.contents} TABLESPACE"
    return f"{_head(node, (), kind)}DATAFILE {literal(node.file)}{' AUTOEXTEND ON' * node.extends}"


def _user(node: nodes.User) -> str:
    said = {
        "IDENTIFIED BY": node.password and quoted(node.password),
        "REPLACE": node.old_password and quoted(node.old_password),
        "ACCOUNT": None if node.locked is None else "LOCK" if node.locked else "UNLOCK",
        "PASSWORD": "EXPIRE" if node.expired else None,
        "DEFAULT TABLESPACE": node.default_tablespace and quoted(node.default_tablespace),
        "TEMPORARY TABLESPACE": node.temporary_tablespace and quoted(node.temporary_tablespace),
        "PROFILE": node.profile and quoted(node.profile),
    }
    if node.proxy:
        said[f"{'GRANT' if node.proxy[1] else 'REVOKE'} CONNECT THROUGH"] = quoted(node.proxy[0])
    quotas = [f"QUOTA {'UNLIMITED' if size < 0 else size} ON {quoted(space)}" for space, size in node.quotas]
    return _head(node) + " ".join([*(f"{word} {value}" for word, value in said.items() if value), *quotas])


def _grant(node: nodes.Grant) -> str:
    privileges = ", ".join(f"{name} {_columns(columns)}" for name, columns in node.privileges)
    place = f" ON {node.kind} {dotted(node.path)}" if node.path else ""
    option = f" WITH {'GRANT' if node.path else 'ADMIN'} OPTION" * node.option
    direction = "TO" if node.verb == "GRANT" else "FROM"
    return f"{node.verb} {privileges}{place} {direction} {', '.join(map(quoted, node.grantees))}{option}"


_WRITERS: dict[type[Definition], Callable[[Any], str]] = {
    nodes.Action: _action,
    nodes.Altered: lambda node: _head(node) + " ".join(map(_change, node.changes)),
    nodes.CreatedType: _type,
    nodes.Grant: _grant,
    nodes.Index: _index,
    nodes.Profile: lambda node: f"{_head(node)}LIMIT {' '.join(map(' '.join, node.limits))}",
    nodes.Sequence: lambda node: _head(node) + _options(node.options),
    nodes.CreateTable: _table,
    nodes.Tablespace: _tablespace,
    nodes.User: _user,
    nodes.View: _view,
}
