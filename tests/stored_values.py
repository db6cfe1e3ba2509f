"""Builders for the parts of a run from values as they are stored, so that tests also pin the format.

Each raises RunDataIncomplete for an invalid value. Otherwise a test could get "unknown" for the wrong reason.
"""

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from lab.results.metadata import parse_metadata
from lab.results.records import Record
from lab.results.run_data import RunData
from lab.results.run_state import RunState
from lab.results.store import RunFolderWriter
from lab.results.timeline import DETAIL_TYPES, TimelineEntry


def make_entry(
    time: float,
    kind: str,
    name: str = "",
    clause: str = "",
    until: float | None = None,
    detail: Mapping[str, Any] | None = None,
) -> TimelineEntry:
    """Create a timeline entry whose detail has the type of its kind."""
    return TimelineEntry(time, kind, name, clause, until, DETAIL_TYPES.get(kind, Record).from_json(detail or {}))


def with_detail(entry: TimelineEntry, /, **values: Any) -> TimelineEntry:
    """Add or replace values in an entry's detail."""
    return replace(entry, detail=entry.detail.from_json(entry.detail.to_json() | values))


def with_metadata(run_data: RunData, /, **values: Any) -> RunData:
    """Add or replace values of run.json."""
    return replace(run_data, run=parse_metadata(run_data.run.to_json() | values))


def store_metadata(folder: RunFolderWriter, /, **values: Any) -> None:
    """Add or replace values in a folder's run.json."""
    folder.update_run_json(lambda run: parse_metadata(run.to_json() | values))


def make_state(**values: Any) -> RunState:
    """Create a state that is empty but for these values of state.json."""
    empty = {"run": "", "time": 0, "unix": 0, "tables": {}}
    return RunState.from_json(empty | values)
