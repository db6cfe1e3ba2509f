"""The types of state.json: the tables and the servers, before and after a run."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, TypeVar

from lab.results.records import Record, invalid_value_error
from lab.results.state_diff import Facts


@dataclass(frozen=True, kw_only=True)
class TableRows(Record):
    """How a table of the sample hospital has changed.

    Attributes:
        before: The rows that the run changed, and those that they depend on, as they were at the start.
        after: The same rows, and the new ones, at the end.
        checksum: The checksum of the other rows, for invoices and refunds.
        unchanged: The number of the other rows.
    """

    before: Sequence[Mapping[str, Any]]
    after: Sequence[Mapping[str, Any]]
    checksum: str | None = None
    unchanged: int


@dataclass(frozen=True, kw_only=True)
class TableCounts(Record):
    """How a table of a site has changed. Its rows are not stored.

    Attributes:
        rows: The number of rows at the start.
        gone: How many of them were changed or deleted.
        new: How many rows were changed or added.
        explain: Which of `gone` and `new` the site's operations can cause.
        altered: Whether its columns have changed, so that its rows were only counted.
    """

    rows: int
    gone: int
    new: int
    explain: Sequence[str]
    altered: bool = False


Table = TypeVar("Table", TableRows, TableCounts)


@dataclass(frozen=True, kw_only=True)
class ServerStates(Record):
    """How the servers' files and settings have changed.

    Attributes:
        parts: The servers, and `database`, that had to report their state.
        before: For each part, its release and the facts that differ, with their values at the start.
        after: The same at the end.
        compared: The number of facts that were compared; None in older runs.
        modified: For each server, the files that differed from its image at the start.
    """

    parts: Sequence[str] = ()
    before: Facts
    after: Facts
    compared: int | None = None
    modified: Mapping[str, Sequence[str]] | None = None


@dataclass(frozen=True, kw_only=True)
class RunState(Record):
    """The content of state.json.

    Attributes:
        run: The same as `parameters.run` in run.json.
        time: The time of the last reading, in seconds since the run began.
        unix: The same moment as Unix time.
        zone: The seconds that the database's clock was ahead of UTC before the run.
        tables: The changes of each table, by its name; see `tables_as`.
        servers: The changes of the servers.
    """

    run: str
    time: float
    unix: float
    zone: float | None = None
    tables: Mapping[str, TableRows | TableCounts]
    servers: ServerStates | None = None

    def tables_as(self, table_type: type[Table]) -> dict[str, Table]:
        """Return all tables, in the sample's form or in a site's. Raises RunDataIncomplete if one has the other."""
        tables = {}
        for name, table in self.tables.items():
            if not isinstance(table, table_type):
                raise invalid_value_error(f"state.json: tables: {name}")
            tables[name] = table
        return tables
