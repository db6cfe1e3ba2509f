"""What is written out in a statement, and the types that it gives to what stands beside it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from standin.sql import tree
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer


def is_null(node: Node) -> bool:
    """NULL or '', which is the same."""
    return (
        isinstance(node, tree.Word) and node.word == "NULL" or isinstance(node, tree.StringLiteral) and not node.value
    )


def is_text(node: Node) -> bool:
    return isinstance(node, tree.StringLiteral) and bool(node.value)


def is_number(node: Node) -> bool:
    """A number, which may have a sign."""
    if isinstance(node, tree.Unary) and node.operator == "-":
        return is_number(node.value)
    return isinstance(node, tree.Number) and node.text[-1] not in "fFdD"


def typed(w: Writer, node: Node) -> str:
    """A literal is a text, never what others make of it: where all must have the same type, '5' beside a number is
    ORA-00932."""
    return f"{w.text(node)}::varchar" if is_text(node) else w.text(node)


def alike(w: Writer, nodes: Sequence[Node]) -> list[str]:
    """Results as the type of the first; after NULL they are texts."""
    texts = list(map(w.text, nodes))
    if all(map(is_text, nodes)) or all(map(is_number, nodes)):
        return texts
    sample = _sample(w, nodes[0])
    return [
        texts[0],
        *(t if is_null(n) else f"sys.alike({sample}, {t})" for n, t in zip(nodes[1:], texts[1:], strict=True)),
    ]


def _sample(w: Writer, node: Node) -> str:
    """A NULL of the type that an expression has; it is not worked out for that."""
    while isinstance(node, tree.Call) and node.path == ("DECODE",) and len(node.arguments) > 2:
        node = node.arguments[2]
    if is_null(node) or is_text(node):
        return "NULL::varchar"
    return "NULL::numeric" if is_number(node) else f"CASE WHEN false THEN {w.text(node)} END"
