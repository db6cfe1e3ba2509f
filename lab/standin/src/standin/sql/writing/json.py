"""SQL/JSON: tree to PostgreSQL."""

from __future__ import annotations

from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.names import fold, literal, quote
from standin.sql.refusal import refuse
from standin.sql.tree import Handling, Node
from standin.sql.writing.aggregates import order_by
from standin.sql.writing.literals import is_null

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

_DOCUMENT = tree.Type(("VARCHAR2",), ("4000",))


def _path(path: str) -> str:
    return f"{literal(path)}::jsonpath"


def _type(kind: tree.Type | None) -> tree.Type:
    return _DOCUMENT if kind is None or (kind.words[0] in ("VARCHAR2", "VARCHAR") and not kind.sizes) else kind


def _read(w: Writer, node: tree.JsonRead) -> str:
    value = w.text(node.document)
    if node.function == "JSON_SERIALIZE":
        return f"CAST(sys.json_text(sys.json_doc({value})) AS {w.type_text(_type(node.type))})"
    document = f"sys.json_doc({value}), ({value}) IS NOT NULL"
    if node.function == "JSON_EXISTS":
        pairs = ", ".join(f"{literal(name)}, {w.text(item)}" for name, item in node.passing)
        on_error = _said(node.handling.error or "FALSE")
        return f"sys.json_found({document}, {_path(node.path)}, jsonb_build_object({pairs}), {on_error})"
    kind = _type(node.type)
    if node.function == "JSON_VALUE":
        return _scalar(w, document, node.path, kind, node.handling, node.start)
    text = _part(document, node.path, node.wrapper, node.handling)
    return text if kind.words[0] in ("VARCHAR2", "VARCHAR") else f"CAST({text} AS {w.type_text(kind)})"


def _said(word: str) -> str:
    """What our functions call what is given ON ERROR or ON EMPTY."""
    return literal("default" if word == "EMPTY" else word.lower()) if word else "NULL"


def _part(document: str, path: str, wrapper: str, handling: Handling) -> str:
    on_error, on_empty = _said(handling.error or "NULL"), _said(handling.empty)
    return f"sys.json_part({document}, {_path(path)}, '{wrapper}', {on_error}, {on_empty})"


def _scalar(w: Writer, document: str, path: str, kind: tree.Type, handling: Handling, start: int) -> str:
    """The value at a path, as a type."""

    def given(value: Node | None) -> str:
        return "NULL" if value is None else f"({w.text(value)})::text"

    on_error = _said(handling.error or "NULL")
    rest = f"{on_error}, {given(handling.error_value)}, {_said(handling.empty)}, {given(handling.empty_value)}"
    text, target = f"sys.json_scalar({document}, {_path(path)}, {rest})", w.type_text(kind)
    if target.startswith("numeric"):
        return f"CAST(sys.json_as_number({text}, {on_error}) AS {target})"
    if kind.words in (("DATE",), ("TIMESTAMP",)):
        return f"CAST(sys.json_as_moment({text}, {on_error}) AS {target})"
    if kind.words[0] in ("VARCHAR2", "VARCHAR"):
        return f"sys.json_as_text({text}, {kind.sizes[0]}, {on_error})"
    if kind.words[0] in ("STRING", "CLOB"):
        return f"CAST({text} AS {target})"
    refuse("JSON_VALUE … RETURNING this type", start)


# ---- making JSON
def _made(w: Writer, node: tree.JsonMade) -> str:
    rows = "" if node.rows is None else f" FILTER (WHERE {w.text(node.rows)})"
    absent, items = str(node.absent).lower(), [_item(w, item) for item in node.items]
    keys = [f"({w.text(item.key)})::text" for item in node.items if item.key is not None]
    order = f" {order_by(w, node.order)}" if node.order else ""
    match node.function:
        case "JSON_OBJECT":
            return f"sys.json_object_text({_texts(keys)}, {_texts(items)}, {absent})"
        case "JSON_ARRAY":
            return f"sys.json_array_text({_texts(items)}, {absent})"
        case "JSON_OBJECTAGG":
            return f"sys.json_object_text(array_agg({keys[0]}){rows}, array_agg({items[0]}){rows}, {absent})"
    return f"sys.json_array_text(array_agg({items[0]}{order}){rows}, {absent})"


def _texts(items: list[str]) -> str:
    return f"ARRAY[{', '.join(items)}]::text[]"


def _item(w: Writer, item: tree.JsonItem) -> str:
    value = item.value
    made = isinstance(value, tree.JsonMade) or (isinstance(value, tree.JsonRead) and value.function == "JSON_QUERY")
    if item.formatted or made:
        return f"({w.text(value)})::text"
    return "NULL" if is_null(value) else f"sys.json_written({w.text(value)})"


# ---- JSON_TABLE
def json_rows(w: Writer, node: tree.JsonTable) -> str:
    """A subquery."""
    source = f"jsonb_path_query(sys.json_doc({w.text(node.document)}), {_path(node.rows.path)}, '{{}}', true)"
    items: list[str] = []
    joined = _columns(w, node.rows, 1, items)
    return f"(SELECT {', '.join(items)} FROM {source} WITH ORDINALITY AS {_level(1)}{joined})"


def _level(depth: int) -> str:
    return f'"json${depth}" ("item", "place")'


def _columns(w: Writer, rows: tree.JsonRows, depth: int, items: list[str]) -> str:
    """Adds the columns of one level to the items; what nested rows are joined."""
    row, joined = f'"json${depth}"', ""
    for column in rows.columns:
        if isinstance(column, tree.JsonColumn):
            items.append(f"{_column(w, column, row)} AS {quote(fold(column.name))}")
            continue
        if joined:
            refuse("several NESTED PATH of one level", column.start)
        source = f"jsonb_path_query({row}.\"item\", {_path(column.path)}, '{{}}', true) WITH ORDINALITY"
        joined = f" LEFT JOIN LATERAL {source} AS {_level(depth + 1)} ON true" + _columns(w, column, depth + 1, items)
    return joined


def _column(w: Writer, node: tree.JsonColumn, row: str) -> str:
    document = f'{row}."item", {row}."item" IS NOT NULL'
    match node.kind:
        case "ORDINALITY":
            return f'{row}."place"::numeric'
        case "EXISTS":
            test = f"sys.json_found({document}, {_path(node.path)}, '{{}}', 'false')"
            return f"CASE WHEN {test} THEN 1 ELSE 0 END::numeric"
        case "QUERY":
            return _part(document, node.path, node.wrapper, node.handling)
    return _scalar(w, document, node.path, _type(node.type), node.handling, node.start)


WRITERS: Writers = {tree.JsonRead: _read, tree.JsonMade: _made}
