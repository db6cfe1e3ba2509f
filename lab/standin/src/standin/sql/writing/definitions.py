"""Definitions: tree to the statements that PostgreSQL runs for them."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from standin.sql import definitions as nodes
from standin.sql.writing import accounts, objects, views
from standin.sql.writing.actions import action
from standin.sql.writing.alterations import altered
from standin.sql.writing.tables import table

if TYPE_CHECKING:
    from standin.sql.writing.writer import Writer

_WRITERS: dict[type[nodes.Definition], Callable[[Writer, Any], list[str]]] = {
    nodes.Action: action,
    nodes.Altered: altered,
    nodes.CreatedType: objects.created_type,
    nodes.Grant: accounts.grant,
    nodes.Index: objects.index,
    nodes.Profile: accounts.profile,
    nodes.Sequence: objects.sequence,
    nodes.CreateTable: table,
    nodes.Tablespace: accounts.tablespace,
    nodes.User: lambda w, node: [],  # the session makes and changes users
    nodes.View: views.view,
}


def statements(w: Writer, node: nodes.Definition) -> list[str]:
    return _WRITERS[type(node)](w, node)
