"""Unnamed constraints get the names that Oracle would give them."""

from __future__ import annotations

import time
import zlib
from dataclasses import replace

from standin.sql import tree
from standin.sql.definitions import Altered, Constraint, Definition
from standin.sql.tree import Node


def named(node: Definition, schema: str) -> Definition:
    """SYS_C and eight digits, which depend on what is said and where, and on when it is added: the same rule may be
    there already."""
    known = f"{schema} {node} {time.monotonic_ns() if isinstance(node, Altered) else ''}"

    def name(inner: Node) -> Node:
        if not isinstance(inner, Constraint) or inner.name:
            return inner
        return replace(inner, name=f"SYS_C{zlib.crc32(f'{known} {inner.start}'.encode()) % 10**8:08d}")

    changed = tree.changed(node, name)
    assert isinstance(changed, Definition)
    return changed
