"""Parameter lists that PostgreSQL has not. After one default it wants defaults for all parameters, so calls are checked
here; and it takes 100 at most, so the last IN parameters of a longer list travel together as texts."""

from __future__ import annotations

from collections.abc import Sequence
from itertools import dropwhile
from typing import TYPE_CHECKING

from standin.interface import OraError
from standin.sql import tree
from standin.sql.names import fold, literal, quote, unfold
from standin.sql.shapes import RECORD, ParameterShape, Shape
from standin.sql.tree import Node

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer, Writers

MORE = "more$"  # the parameter for the surplus: a JSON object
_MOST = 98  # besides that one and a function's result


class Wrapped(Node):
    """A value between two pieces of PostgreSQL's text."""

    before: str
    value: Node | None = None
    after: str = ""


def surplus(parameters: Sequence[ParameterShape]) -> list[ParameterShape]:
    """Those for which PostgreSQL has no room."""
    return [item for item in parameters if item.mode == "IN"][_MOST - len(parameters) :] if parameters[_MOST:] else []


def late(parameters: Sequence[ParameterShape]) -> list[ParameterShape]:
    """Those without a default after one with."""
    return [item for item in dropwhile(lambda item: not item.default, parameters) if not item.default]


def must_be_known(parameters: Sequence[ParameterShape]) -> bool:
    """Whether a call cannot be written without them."""
    return bool(late(parameters) or surplus(parameters)) or any(map(_takes_timestamp, parameters))


def _takes_timestamp(parameter: ParameterShape) -> bool:
    return parameter.mode == "IN" and parameter.pg.startswith(("timestamp", "sys.timestamp"))


def _converted(parameters: Sequence[ParameterShape], place: int, node: Node) -> Node:
    """Oracle converts among its kinds of timestamps in a call; PostgreSQL only in an assignment."""
    if isinstance(node, tree.Named):
        named = [item for item in parameters if item.name == fold(node.name)]
        return tree.Named(node.name, _converted(named, 0, node.value))
    is_wanted = place < len(parameters) and _takes_timestamp(parameters[place])
    return Wrapped("CAST(", node, f" AS {parameters[place].pg})") if is_wanted else node


def whole(w: Writer, node: Node) -> Node:
    """A loop's record as a row that PostgreSQL converts to a declared type; anything else as it is."""
    if isinstance(node, tree.Named):
        return tree.Named(node.name, whole(w, node.value))
    if not isinstance(node, tree.Name) or not (fields := w.loop_fields.get(node.path)) or w.shape(node) != RECORD:
        return node
    return Wrapped(f"ROW({', '.join(f'{w.text(node)}.{quote(field)}' for field in fields)})")


def arranged(w: Writer, routine: str, call: tree.Call | tree.Name) -> tuple[Node, ...]:
    """The arguments of a call as PostgreSQL's routine takes them. Raises PLS-00306."""
    parameters = w.signatures.get(routine, w.catalog.signatures.get(routine, ()))
    arguments = tuple(_converted(parameters, place, item) for place, item in enumerate(call.arguments))
    if not (late(parameters) or surplus(parameters)):
        return arguments
    given = dict(
        (fold(item.name), item.value) if isinstance(item, tree.Named) else (parameter.name, item)
        for parameter, item in zip(parameters, arguments, strict=False)
    )
    if len(given) < len(call.arguments) or any(not item.default and item.name not in given for item in parameters):
        text = f"PLS-00306: wrong number or types of arguments in call to '{call.path[-1]}'"
        raise OraError(6550, f"line 1, column 1:\n{text}", call.start)
    packed = [_packed(w, item, given.pop(item.name)) for item in surplus(parameters) if item.name in given]
    if packed:
        given[MORE] = Wrapped(f"jsonb_object(ARRAY[{', '.join(packed)}])")
    return tuple(tree.Named(unfold(name), value) for name, value in given.items())


def unsized(parameter: ParameterShape) -> Shape:
    """The type of a surplus parameter, which has no length."""
    return Shape("bpchar" if Shape(parameter.pg).plain == "char" else parameter.pg)


def _packed(w: Writer, parameter: ParameterShape, value: Node) -> str:
    shape = unsized(parameter)
    return f"{literal(parameter.name)}, ({w.text(value)}){'' if shape.is_anchor else f'::{shape.pg}'}::text"


WRITERS: Writers = {Wrapped: lambda w, node: node.before + (w.text(node.value) if node.value else "") + node.after}
