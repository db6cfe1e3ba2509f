"""A run whose records could not be written is "unknown" with that cause, and blames no part of the hospital."""

import resource
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

import pytest

from lab.rehearsal.runner import _store_write_error
from lab.results.checkers.judge import compute_run_verdict
from lab.results.report.page import write_report
from lab.results.run_data import NodeStateSample, load_run_data
from lab.results.store import RunFolderWriter
from lab.results.verdict import Outcome
from tests.stored_values import make_entry
from tests.unit.results.checkers.sound_run import sound_run
from tests.unit.results.checkers.stored_run import write

WRITES = {
    "samples.jsonl": lambda folder: folder.append_node_sample(NodeStateSample(99.0, ("dbserver-a",))),
    "timeline.json": lambda folder: folder.add_to_timeline(make_entry(99.0, "note", "a long text " * 9)),
    "final.json": lambda folder: folder.write_final_rows({"table": [{"text": "x" * 10**6}]}),
}


def write_to_full_disk(folder: RunFolderWriter, name: str, action: Callable[[RunFolderWriter], None]) -> None:
    """Let the write fail after a few bytes, and ignore its error, as a sampling thread does."""
    before = resource.getrlimit(resource.RLIMIT_FSIZE)
    resource.setrlimit(resource.RLIMIT_FSIZE, ((folder.path / name).stat().st_size + 5, before[1]))
    try:
        with suppress(OSError):
            action(folder)
    finally:
        resource.setrlimit(resource.RLIMIT_FSIZE, before)


@pytest.mark.parametrize("name", WRITES)
def test_one_failed_write_makes_the_verdict_unknown(name: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    folder = write(sound_run())
    write_to_full_disk(folder, name, WRITES[name])
    for time in (100.0, 101.0):  # there is room again
        folder.append_node_sample(NodeStateSample(time, ("dbserver-a",)))
    _store_write_error(folder)
    verdict = compute_run_verdict(load_run_data(folder.path))
    (finding,) = verdict.findings
    assert verdict.verdict is finding.verdict is Outcome.UNKNOWN
    assert "could not write its ledger or other records: [Errno 27]" in finding.summary
    assert (verdict.figures["outage_s"], verdict.figures["lost"], verdict.summary) == (None, None, {})
    assert not list(folder.path.glob(".*.part"))
    folder.save_verdict_and_sign(verdict)
    assert "could not write its ledger" in write_report(folder.path).read_text()
