"""A stored run as one value: everything that the checkers and the report may look at, and nothing else."""

import hashlib
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any, overload

from lab.core.errors import RunDataIncomplete
from lab.core.ownership import read_file
from lab.core.text import _, restored
from lab.plan.limits import Limits, limits_from_dict
from lab.results.details import FaultDetail, StepDetail
from lab.results.history import (
    PROBE,
    READ,
    LedgerRecord,
    filter_write_request_records,
    read_declared_record_count,
    read_ledger,
)
from lab.results.metadata import RequiredSteps, RunMetadata, list_invalid_keys, parse_metadata, parse_valid_metadata
from lab.results.records import Record
from lab.results.run_state import RunState
from lab.results.timeline import EntryKind, Kind, TimelineEntry, parse_entry, select_entries

Row = Mapping[str, Any]
SCHEMA_WITH_STATES = 3  # run.json's `schema` since which a run has state.json and digests
SCHEMA_WITH_COMPARISONS = 4  # and since which it compares every copy of the data with its source
SCHEMA_WITH_NEW_PRIMARY = 5  # and since which it reads the services and sequences of a new primary
FILES = ("history.jsonl", "timeline.json", "samples.jsonl", "cpu.json", "final.json", "state.json")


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


@dataclass(frozen=True, kw_only=True)
class CpuSample(Record):
    """The state of the machine's processors from `start` to `end`, in seconds since the run began.

    Attributes:
        pressure: The share of the time (0 to 1) in which some process waited for a processor; None if unknown.
        busy: How many processors worked, on average.
        slowness: The processor time of a fixed loop, as a multiple of its time on the reference machine.
        servers: How many processors each server used. A server that was nearly idle is omitted.
        outside: How many were used by others than the servers and the lab's own programs.
            None if the servers were not measured, and in runs of version 2.3.
        checking: Whether the lab's own checks were running.
    """

    start: float
    end: float
    pressure: float | None = None
    busy: float = 0.0
    slowness: float | None = None
    servers: Mapping[str, float] = field(default_factory=dict)
    outside: float | None = None
    checking: bool = False


@dataclass(frozen=True, kw_only=True)
class CpuHistory(Record):
    """The content of cpu.json."""

    samples: Sequence[CpuSample]


@dataclass(frozen=True)
class RunData:
    """All stored data of one run.

    Attributes:
        run: The content of run.json.
        history: The clients' write requests and their results, from the request log (ledger).
        probes: The ledger records of the availability probe.
        reads: The ledger records of read requests.
        final: The rows of each table at the end of the run, or None if the tables were not read.
        written: How many records the ledger should contain, or None if that was not recorded.
        state: The state of the data and the servers before and after the run.
        altered: The names of the files and run.json values that no longer match their stored hashes or types.
        cpu: The samples of the machine's processors. Runs of version 2.2 and earlier have none.
    """

    run: RunMetadata
    limits: Limits
    history: tuple[LedgerRecord, ...] = ()
    timeline: tuple[TimelineEntry, ...] = ()
    samples: tuple[NodeStateSample, ...] = ()
    final: Mapping[str, tuple[Row, ...]] | None = None
    written: int | None = None
    state: RunState | None = None
    altered: tuple[str, ...] = ()
    probes: tuple[LedgerRecord, ...] = ()
    reads: tuple[LedgerRecord, ...] = ()
    cpu: tuple[CpuSample, ...] = ()

    @property
    def states_before_and_after(self) -> RunState:
        """The replica's state before and after the run. Raises RunDataIncomplete if it is missing."""
        if self.state is None:
            raise RunDataIncomplete(_("The run has no record of the state before and after"))
        return self.state

    @property
    def required_steps(self) -> RequiredSteps:
        """The steps that the run had to perform."""
        return self.run.required_steps

    @overload
    def timeline_entries[Detail: Record](self, *kinds: EntryKind[Detail]) -> list[TimelineEntry[Detail]]: ...

    @overload
    def timeline_entries(self, *kinds: str) -> list[TimelineEntry]: ...

    def timeline_entries(self, *kinds: str) -> list[TimelineEntry[Any]]:
        """Return the timeline's entries of these kinds, in order of time.

        Name the kinds as members of `Kind` to read their details. An invalid detail then raises RunDataIncomplete.
        """
        typed_kinds = [kind if isinstance(kind, EntryKind) else EntryKind(kind, Record) for kind in kinds]
        return sorted(select_entries(self.timeline, *typed_kinds), key=lambda mark: mark.time)

    @property
    def performed_steps(self) -> list[TimelineEntry[StepDetail]]:
        """The runbook steps that were not skipped, in order of time. Failed steps are included."""
        return [step for step in self.timeline_entries(Kind.STEP) if step.detail.status != "skipped"]

    @cached_property
    def faults(self) -> list[TimelineEntry[FaultDetail]]:
        """The timeline events of all injected faults, in order of time.

        Raises RunDataIncomplete if no fault was injected.
        """
        faults = self.timeline_entries(Kind.FAULT)
        if not faults:
            raise RunDataIncomplete(_("The timeline has no fault"))
        return faults

    @property
    def cpu_pressure(self) -> float | None:
        """The share of the workload's time (0 to 1) in which some process waited for a CPU; None if not measured."""
        return next((mark.detail.cpu_pressure for mark in self.timeline_entries(Kind.WORKLOAD)), None)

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


def load_run_outline(directory: Path, run: RunMetadata) -> RunData:
    """Load only the limits and the timeline of a run whose seal was verified. Raises RunDataIncomplete."""
    if run.owed is None:  # the steps may stand among the limits
        run = parse_valid_metadata(_with_steps_apart_from_limits(run.to_json()))
    limits = limits_from_dict(run.limits or {}, str(directory / "run.json"))
    return RunData(run, limits, timeline=_read_timeline(directory / "timeline.json", {}))


def load_run_data(directory: Path, *, with_tables: bool = True) -> RunData:
    """Load all recorded data of a run from its folder. `with_tables` includes the final reads and the state.

    Raises RunDataIncomplete if a file is damaged, or if run.json or the request log is missing. The other files
    are optional.
    """
    run_json = _read_json_file(directory / "run.json")
    if not isinstance(run_json, dict):
        raise RunDataIncomplete(_("Not a stored run"), where=str(directory), todo=_("Name a folder below runs/"))
    where = str(directory / "run.json")
    chinese = parse_valid_metadata(run_json).zh
    values = _with_steps_apart_from_limits(restored(run_json, chinese))
    # A run is valid when it is signed. So an invalid value in a signed run counts as altered, and fails the run.
    run = parse_valid_metadata(values) if "signer" in run_json else parse_metadata(values, where)
    altered = {*_find_hash_mismatches(directory, run, run_json), *list_invalid_keys(run_json)}
    final = _read_json_file(directory / "final.json") if with_tables else None
    state = _read_json_file(directory / "state.json") if with_tables else None
    cpu = _read_json_file(directory / "cpu.json")
    ledger = read_ledger(directory / "history.jsonl")
    return RunData(
        run=run,
        limits=limits_from_dict(run.limits or {}, where),
        history=tuple(filter_write_request_records(ledger)),
        probes=tuple(record for record in ledger if record.operation == PROBE),
        reads=tuple(record for record in ledger if record.operation == READ),
        timeline=_read_timeline(directory / "timeline.json", chinese),
        samples=_read_node_samples(directory / "samples.jsonl"),
        final=None if final is None else {table: tuple(rows) for table, rows in final.items()},
        written=read_declared_record_count(directory / "history.jsonl"),
        state=None if state is None else RunState.from_json(state, str(directory / "state.json")),
        altered=tuple(sorted(altered)),
        cpu=() if cpu is None else tuple(CpuHistory.from_json(cpu, str(directory / "cpu.json")).samples),
    )


def hash_run_data(directory: Path, run_json: Mapping[str, Any]) -> dict[str, str]:
    """Hash each data file and each value of run.json.

    The digests reveal edits and mixed-up runs. They are not a signature: a forger can compute them again.
    """
    parts = {name: json.dumps(value, default=str).encode() for name, value in run_json.items() if name != "digests"}
    parts |= {name: read_file(directory / name) for name in FILES if (directory / name).exists()}
    return {name: hashlib.sha256(content).hexdigest()[:16] for name, content in parts.items()}


def _with_steps_apart_from_limits(values: Mapping[str, Any]) -> Mapping[str, Any]:
    """Move the required steps to `owed`. Schemas 1 and 2 kept them among the limits."""
    if values.get("schema") not in range(1, SCHEMA_WITH_STATES):
        return values
    moved = dict(values)
    for key in ("plan_limits", "limits"):
        if isinstance(values.get(key), Mapping):
            moved[key] = limits = dict(values[key])
            steps = {name: limits.pop(name) for name in ("procedure", "inside", "backup") if name in limits}
            if steps and key == "limits":
                moved.setdefault("owed", steps)
    return moved


def _find_hash_mismatches(directory: Path, run: RunMetadata, run_json: Mapping[str, Any]) -> tuple[str, ...]:
    """Name what differs from its digest. The digests are those of the values as they were stored, `run_json`."""
    if run.digests is None:
        return ("run.json",) if "finished" in run_json and run.schema >= SCHEMA_WITH_STATES else ()
    return tuple(sorted({name for name, _ in run.digests.items() ^ hash_run_data(directory, run_json).items()}))


def _read_json_file(path: Path) -> Any:
    try:
        return json.loads(read_file(path).decode())
    except FileNotFoundError:
        return None
    except (OSError, ValueError) as error:
        raise RunDataIncomplete(
            _("A file of the run cannot be read"), where=f"{path}: {error}", todo=_("Rehearse again")
        ) from None


def _read_timeline(path: Path, translations: Mapping[str, str]) -> tuple[TimelineEntry, ...]:
    try:
        return tuple(parse_entry(entry) for entry in restored(_read_json_file(path), translations) or [])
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
    lines = read_file(path).decode().splitlines()
    samples = []
    for number, line in enumerate(lines, 1):
        try:
            entry = json.loads(line)
            samples.append(NodeStateSample(float(entry["time"]), tuple(entry["open"]), entry.get("lock_refused")))
        except (ValueError, KeyError, TypeError) as error:
            if number < len(lines):
                raise RunDataIncomplete(_("The samples are damaged"), where=f"{path}:{number}: {error}") from None
    return tuple(samples)
