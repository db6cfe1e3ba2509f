"""A hand-written run as a rehearsal stores it."""

from __future__ import annotations

from dataclasses import replace

from lab.results import store
from lab.results.checkers.judge import judge
from lab.results.history import HistoryWriter
from lab.results.run_data import Evidence
from tests.unit.results.checkers.sound_run import sound_run


def write(evidence: Evidence) -> store.RunFolder:
    """Write an unjudged run under LAB_RUNS and return its folder."""
    folder = store.new_run(**{name: value for name, value in evidence.run.items() if name in KEPT})
    folder.update(started=evidence.run["started"])
    ledger = HistoryWriter(folder.history)
    for record in evidence.history:
        ledger.append(record)
    ledger.close()
    for mark in evidence.timeline:
        folder.mark(mark)
    for sample in evidence.samples:
        folder.sample(sample)
    folder.final(evidence.final or {})
    if evidence.state:
        folder.write("state.json", evidence.state)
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
