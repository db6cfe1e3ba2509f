"""The checkers of the clients' lookups, on a recorded run."""

from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import pytest

from lab.results.checkers.judge import compute_run_verdict, run_checker
from lab.results.history import READ, ClientRequestState, LedgerRecord
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData, load_run_data
from lab.results.verdict import Outcome
from lab.training.dossier.pseudonyms import (
    PersonalDataPseudonymiser,
    _copy_request_log_pseudonymised,
    _copy_run_files_pseudonymised,
)
from tests.mutants.mutations import data, with_answers
from tests.sample_site import CHECKERS
from tests.unit.results.checkers.recorded import recorded, unpack

Spoil = Callable[[RunData], RunData]
BOTH = ("right-answers", "reads-answered")


def answered(view: str, **content: object) -> Spoil:
    return lambda run: with_answers(run, view, lambda read: replace(read, response=content))


def failing(error: str, times: int, outage: bool = False) -> Spoil:
    def spoil(run: RunData) -> RunData:
        time = run.faults[0].end if outage else -10.0
        sent = LedgerRecord(
            time, ClientRequestState.INVOKE, "desk", READ, "key", 1, "appserver-1", {"view": "record", "path": "/"}
        )
        pair = sent, replace(sent, phase=ClientRequestState.FAIL, request={}, error=error)
        return replace(run, reads=(*run.reads, *(replace(record, attempt=n) for n in range(times) for record in pair)))

    return spoil


def in_doubt(run: RunData) -> RunData:
    return replace(run, history=tuple(record for record in run.history if record.phase is ClientRequestState.INVOKE))


def shifted(seconds: float) -> Spoil:
    return lambda run: replace(run, reads=tuple(replace(read, time=read.time + seconds) for read in run.reads))


# checker, its result, words of its reason, how the run is changed
READ_CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("right-answers", Outcome.FAIL, "wrong format", answered("record", json={"visits": [7]})),
    ("right-answers", Outcome.FAIL, "wrong format", answered("worklist", type="text/html")),
    ("right-answers", Outcome.FAIL, "is missing", answered("search", json=[{}])),
    ("right-answers", Outcome.FAIL, "not html", answered("/desks/ward", json={})),
    ("right-answers", Outcome.FAIL, "is empty", answered("/pages/desk.js", type="text/javascript", bytes=0)),
    ("right-answers", Outcome.FAIL, "instead of DISPENSED", shifted(500)),
    ("right-answers", Outcome.FAIL, "must not be shown", shifted(-500)),
    ("right-answers", Outcome.PASS, " 0 wrong", in_doubt),
    ("right-answers", Outcome.UNKNOWN, "no record", lambda run: replace(run, state=None)),
    ("right-answers", Outcome.NOT_CHECKED, "change", lambda run: replace(run, run=RunMetadata(purpose="change"))),
    ("reads-answered", Outcome.FAIL, "500", failing("500", 1)),
    ("reads-answered", Outcome.FAIL, "timeout", failing("timeout", 3)),
    ("reads-answered", Outcome.FAIL, "404", failing("404", 1, outage=True)),
    ("reads-answered", Outcome.PASS, " 0 failed", failing("503", 2)),
    ("reads-answered", Outcome.PASS, " 0 failed", failing("503", 9, outage=True)),
    ("reads-answered", Outcome.UNKNOWN, "no record", lambda run: replace(run, run=RunMetadata(reads=True), reads=())),
    (
        "reads-answered",
        Outcome.NOT_CHECKED,
        "no record",
        lambda run: replace(run, run=RunMetadata(site="clinic"), reads=()),
    ),
]


@pytest.mark.parametrize(("checker", "result", "why", "spoil"), READ_CASES)
def test_the_checker_gives_the_reason(checker: str, result: Outcome, why: str, spoil: Spoil) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(recorded("reads")))
    assert finding.verdict is result, finding
    assert why in " ".join((finding.summary, *finding.details)), finding


def test_a_recorded_run_passes_with_lookups_across_its_fault() -> None:
    findings = compute_run_verdict(recorded("reads"), checkers=BOTH).findings
    assert [finding.verdict for finding in findings] == [Outcome.PASS] * 2
    assert findings[0].figures["across_faults"]


def test_a_pseudonymised_copy_passes_and_names_no_patient(tmp_path: Path) -> None:
    source, copy, names = (
        unpack("reads", tmp_path / "source"),
        unpack("reads", tmp_path / "copy"),
        PersonalDataPseudonymiser(),
    )
    (ledger := copy / "history.jsonl").unlink()
    _copy_request_log_pseudonymised(source / ledger.name, ledger, names, real_data=False)
    _copy_run_files_pseudonymised(source, copy, names, real_data=False)
    assert CHECKERS["right-answers"](load_run_data(copy)).verdict is Outcome.PASS
    text = ledger.read_text(encoding="utf-8")
    assert not [row["name"] for row in data(recorded("reads"), "patients") if row["name"] in text]
