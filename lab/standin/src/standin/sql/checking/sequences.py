"""Where NEXTVAL and CURRVAL may stand (SQL Language Reference, "Where to Use Sequence Values")."""

from __future__ import annotations

from standin.interface import OraError
from standin.sql import tree


def check_sequences(node: tree.Query, nested: bool = False) -> None:
    """Only in the list of an outermost query that neither sorts, groups nor combines its rows."""
    body, allowed = node.body, set[int]()
    if isinstance(body, tree.Query) and not (nested or node.order):
        return
    if isinstance(body, tree.Select) and not (nested or node.order or body.distinct or body.groups):
        allowed = {id(part) for item in body.items for part in tree.walk(item)}
    for part in tree.walk(node, into_queries=True):
        is_number = isinstance(part, tree.Name) and len(part.path) > 1 and part.path[-1] in ("NEXTVAL", "CURRVAL")
        if is_number and id(part) not in allowed:
            raise misplaced(part)


def misplaced(node: tree.Node) -> OraError:
    return OraError(2287, "sequence number not allowed here", node.start)
