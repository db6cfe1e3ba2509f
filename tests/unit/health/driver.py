"""A connection of python-oracledb, as far as the health checks use it."""

from collections.abc import Callable
from types import SimpleNamespace


def make_connection(answer: Callable[[str], list]) -> SimpleNamespace:
    def execute(query: str, _binds: list) -> SimpleNamespace:
        rows = answer(query)
        return SimpleNamespace(fetchall=lambda: rows)

    return SimpleNamespace(version="19.3", cursor=lambda: SimpleNamespace(execute=execute), close=lambda: None)
