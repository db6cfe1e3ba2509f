"""A stored run as one value: everything that the checkers and the report may look at, and nothing else."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any, NamedTuple

from lab.core.errors import RunDataIncomplete
from lab.core.text import _, restored
from lab.plan.limits import Limits, limits_from_dict
from lab.results.history import (
    PROBE,
    READ,
    LedgerRecord,
    filter_write_request_records,
    read_declared_record_count,
    read_ledger,
)

OVERLOAD_CPU_PRESSURE = 0.8
Row = Mapping[str, Any]
SCHEMA_WITH_STATES = 3  # run.json's `schema` since which a run has state.json and digests
SCHEMA_WITH_COMPARISONS = 4  # and since which it compares every copy of the data with its source
SCHEMA_WITH_NEW_PRIMARY = 5  # and since which it reads the services and sequences of a new primary
FILES = ("history.jsonl", "timeline.json", "samples.jsonl", "final.json", "state.json")


@dataclass(frozen=True)
class TimelineEntry:
    """One recorded event of a run, such as an injected fault or a runbook step.

    `time` is the start and `until` is the end, in seconds since the run began. docs/reference/contracts.md lists
    the possible values of `kind`.
    """

    time: float
    kind: str
    name: str = ""
    clause: str = ""
    until: float | None = None
    detail: Mapping[str, Any] = field(default_factory=dict)

    @property
    def end(self) -> float:
        """The end time of the event, or its start time if no end was recorded."""
        return self.time if self.until is None else self.until


@dataclass(frozen=True)
class NodeStateSample:
    """One observation of the database nodes.

    Attributes:
        open: The hosts that run database processes.
        lock_refused: Whether the storage refused the other node; None if that was not tried.
    """

    time: float
    open: tuple[str, ...]
    lock_refused: bool | None = None


class RequiredSteps(NamedTuple):
    """The runbook steps that a run must perform, as clause ids in the order of the emergency plan.

    Attributes:
        procedure: The steps of the procedure that is rehearsed.
        inside: The steps of further procedures that are needed when the first procedure fails.
        backup: The step that must show that a backup can be restored. Empty if there is no such step.
    """

    procedure: Sequence[str] = ()
    inside: Sequence[str] = ()
    backup: str = ""


@dataclass(frozen=True)
class RunData:
    """All stored data of one run.

    Attributes:
        history: The clients' write requests and their results, from the request log (ledger).
        probes: The ledger records of the availability probe.
        reads: The ledger records of read requests.
        final: The rows of each table at the end of the run, or None if the tables were not read.
        written: How many records the ledger should contain, or None if that was not recorded.
        state: The state of the data and the servers before and after the run.
        altered: The names of the files and run.json values that no longer match their stored hashes.
    """

    run: Mapping[str, Any]
    limits: Limits
    history: tuple[LedgerRecord, ...] = ()
    timeline: tuple[TimelineEntry, ...] = ()
    samples: tuple[NodeStateSample, ...] = ()
    final: Mapping[str, tuple[Row, ...]] | None = None
    written: int | None = None
    state: Mapping[str, Any] | None = None
    altered: tuple[str, ...] = ()
    probes: tuple[LedgerRecord, ...] = ()
    reads: tuple[LedgerRecord, ...] = ()

    @property
    def states_before_and_after(self) -> Mapping[str, Any]:
        """The replica's state before and after the run. Raises RunDataIncomplete if it is missing."""
        if self.state is None:
            raise RunDataIncomplete(_("The run has no record of the state before and after"))
        return self.state

    @property
    def required_steps(self) -> RequiredSteps:
        """The steps that the run had to perform."""
        return RequiredSteps(**self.run.get("owed", {}))

    def timeline_entries(self, *kinds: str) -> list[TimelineEntry]:
        """Return the timeline's entries of these kinds, in order of time."""
        return sorted((mark for mark in self.timeline if mark.kind in kinds), key=lambda mark: mark.time)

    @property
    def performed_steps(self) -> list[TimelineEntry]:
        """The runbook steps that were not skipped, in order of time. Failed steps are included."""
        return [step for step in self.timeline_entries("step") if step.detail.get("status") != "skipped"]

    @cached_property
    def faults(self) -> list[TimelineEntry]:
        """The timeline events of all injected faults, in order of time.

        Raises RunDataIncomplete if no fault was injected.
        """
        faults = self.timeline_entries("fault")
        if not faults:
            raise RunDataIncomplete(_("The timeline has no fault"))
        return faults

    @property
    def cpu_pressure(self) -> float | None:
        """The share of the workload's time (0 to 1) in which some process waited for a CPU; None if not measured."""
        return next((mark.detail.get("cpu_pressure") for mark in self.timeline_entries("workload")), None)

    @property
    def was_overloaded(self) -> bool:
        """Whether the machine had too little CPU time for the run's times to be reliable."""
        return (self.cpu_pressure or 0) >= OVERLOAD_CPU_PRESSURE

    def final_rows(self, table: str) -> tuple[Row, ...]:
        """Return the rows that a database table contained at the end of the run.

        Raises RunDataIncomplete if the run did not save the rows of that table.
        """
        if self.final is None:
            raise RunDataIncomplete(_("The run has no final reads"))
        if table not in self.final:
            raise RunDataIncomplete(_("The final reads lack table {}").format(table))
        return self.final[table]

    @cached_property
    def end(self) -> float:
        """The last moment anything was recorded, seconds since the run began."""
        times = [mark.end for mark in self.timeline] + [record.time for record in self.history[-1:]]
        return max(times + [sample.time for sample in self.samples[-1:]], default=0.0)


def load_run_data(directory: Path) -> RunData:
    """Load all recorded data of a run from its folder.

    Raises RunDataIncomplete if a file is damaged, or if run.json or the request log is missing. The other files
    are optional.
    """
    run = _read_json_file(directory / "run.json")
    if not isinstance(run, dict):
        raise RunDataIncomplete(_("Not a stored run"), where=str(directory), todo=_("Name a folder below runs/"))
    final, chinese = _read_json_file(directory / "final.json"), run.get("zh") or {}
    ledger = read_ledger(directory / "history.jsonl")
    return RunData(
        run=restored(run, chinese),
        limits=limits_from_dict(run.get("limits") or {}, str(directory / "run.json")),
        history=tuple(filter_write_request_records(ledger)),
        probes=tuple(record for record in ledger if record.operation == PROBE),
        reads=tuple(record for record in ledger if record.operation == READ),
        timeline=_read_timeline(directory / "timeline.json", chinese),
        samples=_read_node_samples(directory / "samples.jsonl"),
        final=None if final is None else {table: tuple(rows) for table, rows in final.items()},
        written=read_declared_record_count(directory / "history.jsonl"),
        state=_read_json_file(directory / "state.json"),
        altered=_find_hash_mismatches(directory, run),
    )


def hash_run_data(directory: Path, run_json: Mapping[str, Any]) -> dict[str, str]:
    """Hash each data file and each value of run.json.

    The digests reveal edits and mixed-up runs. They are not a signature: a forger can compute them again.
    """
    parts = {name: json.dumps(value, default=str).encode() for name, value in run_json.items() if name != "digests"}
    parts |= {name: (directory / name).read_bytes() for name in FILES if (directory / name).exists()}
    return {name: hashlib.sha256(content).hexdigest()[:16] for name, content in parts.items()}


def _find_hash_mismatches(directory: Path, run_json: Mapping[str, Any]) -> tuple[str, ...]:
    if "digests" not in run_json:
        return ("run.json",) if "finished" in run_json and run_json.get("schema", 0) >= SCHEMA_WITH_STATES else ()
    return tuple(sorted({name for name, _ in run_json["digests"].items() ^ hash_run_data(directory, run_json).items()}))


def _read_json_file(path: Path) -> Any:
    try:
        return json.loads(path.read_text(encoding="utf-8"))
    except FileNotFoundError:
        return None
    except (OSError, ValueError) as error:
        raise RunDataIncomplete(
            _("A file of the run cannot be read"), where=f"{path}: {error}", todo=_("Rehearse again")
        ) from None


def _read_timeline(path: Path, translations: Mapping[str, str]) -> tuple[TimelineEntry, ...]:
    try:
        return tuple(TimelineEntry(**entry) for entry in restored(_read_json_file(path), translations) or [])
    except TypeError as error:
        raise RunDataIncomplete(
            _("The timeline is damaged"), where=f"{path}: {error}", todo=_("Rehearse again")
        ) from None


def _read_node_samples(path: Path) -> tuple[NodeStateSample, ...]:
    """Read the file that records which nodes had the database open at each time of polling.

    An incomplete last line is ignored. Return an empty tuple if the file does not exist.
    """
    if not path.exists():
        return ()
    lines = path.read_text(encoding="utf-8").splitlines()
    samples = []
    for number, line in enumerate(lines, 1):
        try:
            entry = json.loads(line)
            samples.append(NodeStateSample(float(entry["time"]), tuple(entry["open"]), entry.get("lock_refused")))
        except (ValueError, KeyError, TypeError) as error:
            if number < len(lines):
                raise RunDataIncomplete(_("The samples are damaged"), where=f"{path}:{number}: {error}") from None
    return tuple(samples)
