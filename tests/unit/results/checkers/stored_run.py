"""A hand-written run as a rehearsal stores it."""

from __future__ import annotations

from dataclasses import replace

from lab.results import store
from lab.results.checkers.judge import judge
from lab.results.history import HistoryWriter
from lab.results.run_data import RunData
from tests.unit.results.checkers.sound_run import sound_run


def write(run_data: RunData) -> store.RunFolder:
    """Write an unjudged run under LAB_RUNS and return its folder."""
    folder = store.new_run(**{name: value for name, value in run_data.run.items() if name in KEPT})
    folder.update(started=run_data.run["started"])
    ledger = HistoryWriter(folder.history)
    for record in run_data.history:
        ledger.append(record)
    ledger.close()
    for mark in run_data.timeline:
        folder.mark(mark)
    for sample in run_data.samples:
        folder.sample(sample)
    folder.final(run_data.final or {})
    if run_data.state:
        folder.write("state.json", run_data.state)
    return folder


KEPT = (
    "schema",
    "procedure",
    "trigger",
    "target",
    "engine",
    "limits",
    "owed",
    "parameters",
    "site",
    "purpose",
    "exercise",
)


def rehearsed(started: str, outage: float, commit: str = "67ba61a4b0") -> store.RunFolder:
    """Store a finished passing run with this start time and longest outage in seconds."""
    folder = write(sound_run())
    folder.update(started=started, git={"commit": commit, "changed": False}, machine="2 processors, 24 GiB")
    verdict = judge(sound_run())
    folder.finish(replace(verdict, figures={**verdict.figures, "outage_s": outage}))
    return folder
