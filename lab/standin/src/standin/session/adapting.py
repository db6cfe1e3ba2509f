"""Columns as clients of this release can take them: JSON is a CLOB that is said to hold JSON."""

from __future__ import annotations

from dataclasses import replace

from ..interface import Column
from ..ttc.constants import OracleType

Columns = tuple[Column, ...]


def adapted(columns: Columns) -> Columns:
    """The same tuple when nothing is to be changed."""
    if not any(column.oracle_type == OracleType.JSON for column in columns):
        return columns
    return tuple(_as_clob(column) if column.oracle_type == OracleType.JSON else column for column in columns)


def _as_clob(column: Column) -> Column:
    return replace(column, oracle_type=OracleType.CLOB, is_json=True)
