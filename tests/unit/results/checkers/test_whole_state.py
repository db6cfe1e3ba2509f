"""Wrong states and forgeries in recorded runs each fail for the right reason."""

import json
import shutil
from collections.abc import Callable
from dataclasses import replace
from datetime import datetime, timedelta
from pathlib import Path
from typing import Any

import pytest

from lab.results.checkers.judge import compute_run_verdict, run_checker
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.run_data import FILES, Row, RunData, load_run_data
from lab.results.verdict import Outcome
from tests.mutants.generated import random_changes
from tests.mutants.mutations import acknowledged_state_row, changed_data, data, with_data, with_records, with_state
from tests.sample_site import CHECKERS
from tests.stored_values import make_entry
from tests.unit.results.checkers.recorded import recorded, unpack

pytestmark = pytest.mark.slow
Spoil = Callable[[RunData], RunData]
FAIL, UNKNOWN = Outcome.FAIL, Outcome.UNKNOWN


def column(table: str, name: str, change: Callable[[Any], Any], *sides: str) -> Spoil:
    def spoil(run: RunData) -> RunData:
        for side in sides or ("after",):
            run = with_data(run, table, ({**row, name: change(row[name])} for row in data(run, table, side)), side)
        return run

    return spoil


def fact(server: str, part_of_its_name: str, value: str | None) -> Spoil:
    def spoil(run: RunData) -> RunData:
        name = min(name for name in run.states_before_and_after.servers.after[server] if part_of_its_name in name)
        return with_state(run, ("servers", "after", server, name), value)

    return spoil


def in_utc(moment: str) -> str:
    return str(datetime.fromisoformat(moment) - timedelta(hours=8))


def earlier_business_gone(run: RunData) -> RunData:
    return with_data(
        run,
        "triages",
        [{**acknowledged_state_row(run, "triages"), "id": 0, "registration_id": 0, "op_key": "old"}],
        "before",
    )


def handed_out_unpaid(run: RunData) -> RunData:
    key = acknowledged_state_row(run, "dispensings")["op_key"].replace("dispense", "charge")
    return with_records(
        run, (replace(record, time=record.time + 4) if record.key == key else record for record in run.history)
    )


def few_come_through(run: RunData) -> RunData:
    """Every tenth patient reaches a desk."""
    return with_records(
        run,
        (
            replace(record, key=record.key.replace(f"-{record.operation}", f"0-{record.operation}"))
            for record in run.history
        ),
    )


def no_state(run: RunData) -> RunData:
    return replace(run, state=None)


def old_spare(run: RunData) -> RunData:
    for when in ("before", "after"):
        run = with_state(run, ("servers", when, "appserver-3", "release"), "old")
    move = make_entry(9.0, "address_change", detail={"desks_of": "appserver-1", "to": "appserver-3"})
    return replace(run, timeline=(*run.timeline, move))


def answers(
    change: Callable[[LedgerRecord], LedgerRecord], which: Callable[[LedgerRecord], bool] = lambda record: True
) -> Spoil:
    """Change the matching responses after the fault."""

    def spoil(run: RunData) -> RunData:
        fault = run.faults[0].time
        records = (
            change(r) if r.phase is ClientRequestState.OK and r.time > fault and which(r) else r for r in run.history
        )
        return replace(with_records(run, records), limits=replace(run.limits, added_latency_s=1.0))

    return spoil


def later(answer: LedgerRecord) -> LedgerRecord:
    return replace(answer, time=answer.time + 2)


def timed_out(answer: LedgerRecord) -> LedgerRecord:
    return replace(answer, phase=ClientRequestState.INFO, response=None, error="timeout")


def forbidden(answer: LedgerRecord) -> LedgerRecord:
    return replace(answer, phase=ClientRequestState.FAIL, response=None, error="403")


# checker, what it says, words of its reason, how the run is spoilt
STATE_CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("right-data", FAIL, "name Li instead of", column("patients", "name", lambda _: "Li")),
    ("right-data", FAIL, "triage old is missing", earlier_business_gone),
    ("right-data", FAIL, "created_at", column("invoices", "created_at", in_utc)),
    ("right-data", FAIL, "unit_price 999.00 instead of", column("charges", "unit_price", lambda _: "999.00")),
    ("right-data", FAIL, "dispensing line", column("dispensing_lines", "drug_id", lambda drug: drug + 1)),
    ("right-data", FAIL, "was WRITTEN, not CHARGED", handed_out_unpaid),
    (
        "right-data",
        FAIL,
        "the client was told total",
        column("price_list", "price", lambda _: "0.07", "before", "after"),
    ),
    (
        "right-data",
        FAIL,
        "the client was told insurance_share",
        column("insurance_rules", "paid_rate", lambda _: "0.99", "before", "after"),
    ),
    ("right-data", FAIL, "next_no", column("invoice_rolls", "next_no", lambda number: number - 1)),
    ("right-data", FAIL, "levels of its movements", column("stock_movements", "on_hand_after", lambda n: n + 1)),
    ("right-data", FAIL, "final reads", lambda run: replace(run, final=recorded("desktop").final)),
    ("right-data", UNKNOWN, "no record", no_state),
    ("patients-served", FAIL, "patients completed their visit", few_come_through),
    ("patients-served", FAIL, "refused with 403", answers(forbidden, lambda record: record.operation == "register")),
    ("patients-served", UNKNOWN, "empty", lambda run: replace(run, history=())),
    ("speed-restored", FAIL, "answers after", answers(later)),
    ("speed-restored", FAIL, "answers register after", answers(later, lambda record: record.operation == "register")),
    ("speed-restored", FAIL, "of the last 30 answers", answers(later, lambda record: "CE00" in str(record.response))),
    ("speed-restored", FAIL, "not answer dispense", answers(timed_out, lambda record: record.operation == "dispense")),
    ("speed-restored", UNKNOWN, "no fault", lambda run: replace(run, timeline=())),
    ("as-before", FAIL, "is gone", fact("dbserver-a", "/etc/array/", "deleted")),
    ("as-before", FAIL, "array: path by", fact("array", "path", None)),
    ("as-before", FAIL, "ring 1 is down", fact("dbserver-b", "ring 1", None)),
    ("as-before", FAIL, "wants/ce@01.service is gone", fact("appserver-1", "wants/ce@01", "deleted")),
    ("as-before", FAIL, "time zone was +0800, is +0000", fact("dbserver-a", "time zone", "+0000")),
    ("as-before", FAIL, "cluster: op ", fact("cluster", "op ", "enabled=false")),
    ("as-before", FAIL, "appserver-3 runs release old", old_spare),
    ("as-before", UNKNOWN, "did not report", lambda run: with_state(run, ("servers", "after"), {})),
    ("own-evidence", FAIL, "2 workloads", lambda run: replace(run, timeline=run.timeline * 2)),
    (
        "own-evidence",
        FAIL,
        "the ledger ends",
        lambda run: with_records(run, (replace(r, time=r.time / 5) for r in run.history)),
    ),
    ("own-evidence", FAIL, "follow each other", lambda run: replace(run, samples=run.samples * 2)),
    ("own-evidence", FAIL, "other servers", lambda run: replace(run, samples=(replace(run.samples[0], open=("x",)),))),
    ("whole-ledger", UNKNOWN, "does not fit", lambda run: replace(run, history=(*run.history[:-1], run.history[0]))),
    (
        "own-evidence",
        UNKNOWN,
        "wall clock",
        lambda run: with_state(run, ("unix",), run.states_before_and_after.unix + 42),
    ),
]


@pytest.mark.parametrize("name", ["takeover", "desktop"])
def test_a_recorded_run_passes(name: str) -> None:
    assert [finding for finding in compute_run_verdict(recorded(name)).findings if finding.prevents_pass] == []


@pytest.mark.parametrize(("checker", "says", "why", "spoil"), STATE_CASES, ids=[f"{c[0]}: {c[2]}" for c in STATE_CASES])
def test_the_checker_says_why(checker: str, says: Outcome, why: str, spoil: Spoil) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(recorded()))
    assert finding.verdict is says, finding
    assert why in " ".join((finding.summary, *finding.details)), finding


def test_a_client_that_gave_up_during_the_outage_is_not_unanswered_at_the_end() -> None:
    run = recorded()
    asked = LedgerRecord(run.faults[0].time + 0.1, ClientRequestState.INVOKE, "a desk", "rare", "key", 1, "appserver-1")
    tries = [replace(asked, attempt=n, time=asked.time + n / 10) for n in (1, 2, 3)]
    in_vain = with_records(run, (*run.history, *tries, *map(timed_out, tries)))
    assert CHECKERS["speed-restored"](in_vain).verdict is Outcome.PASS


def test_the_affected_patient_record_is_reported() -> None:
    run = recorded()
    visit = acknowledged_state_row(run, "registrations")
    name = next(row["name"] for row in data(run, "patients") if row["id"] == visit["patient_id"])
    (detail,) = CHECKERS["right-data"](changed_data(run, "registrations", visit, patient_id=0)).details
    assert detail == f"registration {visit['id']} of {name}: patient_id 0 instead of {visit['patient_id']}"


def test_a_paper_form_is_charged_once() -> None:
    run = recorded("desktop")
    first, second, *_ = (record for record in run.history if record.request.get("prescription_kind") == "request")
    again = replace(second, request={**second.request, "prescription_no": first.request["prescription_no"]})
    finding = CHECKERS["right-data"](
        with_records(run, (again if record is second else record for record in run.history))
    )
    assert finding.details[0].endswith(f"{first.key} had already done it")


@pytest.mark.parametrize("name", FILES)
def test_a_file_of_another_run_is_reported(name: str, tmp_path: Path) -> None:
    other = unpack("desktop", tmp_path / "other")
    (other / "cpu.json").write_text('{"samples": []}')  # the recording is older than this file
    shutil.copy(other / name, unpack("takeover", tmp_path))
    assert CHECKERS["own-evidence"](load_run_data(tmp_path)).details[0] == f"{name} was changed after the run"


@pytest.mark.parametrize(
    "forged", [{"limits": {"rto_s": 1000}}, {"purpose": "drill"}, {"schema": 2}, {"digests": {}}], ids=str
)
def test_no_value_can_be_written_into_a_finished_run(forged: Row, tmp_path: Path) -> None:
    path = unpack("takeover", tmp_path) / "run.json"
    path.write_text(json.dumps({**json.loads(path.read_bytes()), **forged}))
    finding = compute_run_verdict(load_run_data(tmp_path)).finding_of_checker("own-evidence")
    assert finding
    assert finding.verdict is FAIL


def test_the_same_seed_makes_the_same_changes() -> None:
    assert list(random_changes(recorded(), 2, 1)) == list(random_changes(recorded(), 2, 1))


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        ("", "table t\ntable t: chain c\ntable t: chain c: drop\n", "added `table t: chain c: drop`"),
        ("table t\n", "", "removed `table t`"),
        ("log\ndport 22 drop\n", "log\ndport  23 drop\n", "removed `dport 22 drop`; added `dport 23 drop`"),
        ("log\naccept\ndrop\n", "drop\nlog\naccept\n", "removed `drop`; added `drop`"),
    ],
)
def test_a_changed_firewall_rule_is_shown(before: str, after: str, expected: str) -> None:
    run = with_state(recorded(), ("servers", "before", "appserver-1", "firewall rules"), before)
    run = with_state(run, ("servers", "after", "appserver-1", "firewall rules"), after)
    finding = CHECKERS["as-before"](run)
    assert finding.verdict is FAIL
    assert finding.details[0] == f"appserver-1: firewall rules: {expected}"
