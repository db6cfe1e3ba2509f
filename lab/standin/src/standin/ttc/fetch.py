"""FETCH (5): more rows of an open cursor."""

from __future__ import annotations

from typing import NamedTuple

from ..tns.primitives import Reader


class FetchRequest(NamedTuple):
    """wanted: rows."""

    cursor: int
    wanted: int


def parse_fetch(reader: Reader) -> FetchRequest:
    """The whole request."""
    return FetchRequest(reader.count(), reader.count())
