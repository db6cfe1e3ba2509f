"""Every second of a run is served, on a fallback, a planned stop or an outage, for each group of clients."""

from dataclasses import replace
from functools import partial

import pytest

from lab.plan.limits import Limits
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.analysis.availability import AvailabilityState, compute_availability
from lab.results.analysis.phases import list_recovery_milestones
from lab.results.checkers.judge import compute_run_verdict
from lab.results.checkers.outage import check_no_failures, check_outage_within_limits
from lab.results.history import PROBE, ClientRequestState, LedgerRecord, filter_write_request_records
from lab.results.metadata import RunMetadata, parse_metadata
from lab.results.report.table import list_notes
from lab.results.run_data import RunData
from lab.results.timeline import TimelineEntry
from lab.results.verdict import Outcome
from tests.stored_values import make_entry

OUT, WARDS, EMERGENCY = "appserver-1", "appserver-2", "emergency-server"
about = partial(pytest.approx, abs=0.15)


def requests(
    home: str, start: float, end: float, *, server: str = "", ok: bool = True, probe: bool = False
) -> list[LedgerRecord]:
    """Return a business request every second, or the probe's requests; each takes 10 ms."""
    operation = PROBE if probe else "admit" if home == WARDS else "register"
    records = []
    for time in range(round(start * 100), round(end * 100), 8 if probe else 100 if ok else 20):
        sent = LedgerRecord(
            time / 100,
            ClientRequestState.INVOKE,
            f"{home} desk",
            operation,
            f"{home}{operation}{time}",
            1,
            server or home,
        )
        records += [
            sent,
            replace(sent, time=sent.time + 0.01, phase=ClientRequestState.OK if ok else ClientRequestState.FAIL),
        ]
    return records


def served(home: str, start: float = 0, end: float = 60, server: str = "") -> list[LedgerRecord]:
    return requests(home, start, end, server=server) + requests(home, start, end, server=server, probe=True)


def down(home: str, start: float, end: float, then: str = "") -> list[LedgerRecord]:
    return served(home, 0, start) + requests(home, start, end, ok=False) + served(home, end, 60, then)


def run(records: list[LedgerRecord], *marks: TimelineEntry, **limits: float) -> RunData:
    ledger = sorted(records, key=lambda record: record.time)
    run_data = RunData(
        parse_metadata({"parameters": {"groups": {OUT: "outpatient", WARDS: "inpatient"}}}),
        Limits(**limits),
        tuple(filter_write_request_records(ledger)),
        (make_entry(0, "workload", until=60), make_entry(10, "fault"), *marks),
        probes=tuple(record for record in ledger if record.operation == PROBE),
    )
    assert [
        sum(map(group.total_seconds_in, AvailabilityState)) for group in compute_availability(run_data)
    ] == pytest.approx([60, 60])
    return run_data


def test_a_fault_without_effect_shows_no_outage() -> None:
    assert check_outage_within_limits(run(served(OUT) + served(WARDS))).figures["outage_s"] == 0


def test_a_stall_between_two_patients_is_seen_by_the_probe() -> None:
    records = [record for record in served(OUT) if not 10.2 < record.time < 10.45]
    assert check_outage_within_limits(run(records + served(WARDS))).figures["outage_s"] == pytest.approx(0.25, abs=0.05)


@pytest.mark.parametrize("server", [WARDS, "appserver-3"])
def test_the_outage_follows_clients_to_another_server(server: str) -> None:
    finding = check_outage_within_limits(run(down(OUT, 10, 15.6, then=server) + served(WARDS), servers=(WARDS,)))
    assert finding.figures["outage_s"] == about(5.6)


def test_a_probe_that_succeeds_while_the_business_fails_is_not_service() -> None:
    finding = check_outage_within_limits(run(down(OUT, 10, 25) + requests(OUT, 10, 25, probe=True) + served(WARDS)))
    assert finding.figures["outage_s"] == about(15)
    assert finding.verdict is Outcome.FAIL


def test_a_lone_answer_does_not_end_an_outage() -> None:
    records = down(OUT, 10, 18) + requests(OUT, 14.05, 14.1) + served(WARDS)
    assert check_outage_within_limits(run(records)).figures["outage_s"] == about(8)


@pytest.mark.parametrize("wards", [[], served(WARDS, 0, 55), down(WARDS, 55, 60)], ids=["absent", "silent", "failing"])
def test_a_group_that_is_not_served_at_the_end_fails_without_a_figure(wards: list[LedgerRecord]) -> None:
    finding = check_outage_within_limits(run(served(OUT) + wards))
    assert finding.verdict is Outcome.FAIL
    assert finding.figures["outage_s"] is None


@pytest.mark.parametrize(
    ("since", "mark", "outage", "planned"),
    [
        (20, make_entry(30, "step", until=31, detail={"status": "ok"}), 0, 28),
        (20, make_entry(40, "loss"), 28, 0),
        (20, make_entry(30, "step", until=31, detail={"status": "failed"}), 28, 0),
        (12, make_entry(30, "step", until=31, detail={"status": "ok"}), 36, 0),
    ],
    ids=["as planned", "a loss in it", "a failed step in it", "the outage was under way"],
)
def test_a_planned_stop_is_an_outage_if_something_has_failed(since, mark, outage, planned) -> None:
    figures = check_outage_within_limits(
        run(down(OUT, since, 48) + served(WARDS), make_entry(19.5, "planned_stop", until=49), mark)
    ).figures
    assert (figures["outage_s"], figures["planned_s"]) == about((outage, planned))
    assert figures["simulated"] == (outage > 0 and mark.kind == "step")


def test_wards_have_their_own_limit_while_outpatients_use_the_fallbacks() -> None:
    emergency = served(EMERGENCY, 18, 25) + requests(EMERGENCY, 25, 40, ok=False) + served(EMERGENCY, 40, 47)
    records = down(OUT, 10, 50) + down(WARDS, 10, 50) + emergency + requests("cashier-pc-1", 30, 31)
    outpatients, wards = compute_availability(run(records))
    assert [period.seconds for period in outpatients.periods[AvailabilityState.OUTAGE]] == about([8, 5, 3])
    assert outpatients.total_seconds_in(AvailabilityState.FALLBACK) == about(24)
    assert wards.longest_outage.seconds == about(40)
    verdicts = [
        check_outage_within_limits(run(records, **limits)).verdict for limits in ({}, {"wait_s": 39}, {"rto_s": 7})
    ]
    assert verdicts == [Outcome.PASS, Outcome.FAIL, Outcome.FAIL]


def test_the_reports_milestone_is_the_end_of_the_outage_and_not_the_last_failure() -> None:
    (milestone,) = list_recovery_milestones(
        run(down(OUT, 10, 15) + requests(OUT, 50.5, 50.6, ok=False) + served(WARDS))
    )
    assert milestone.since == about(5)


def test_a_refusal_by_a_rule_is_no_failure_and_an_unanswered_attempt_is() -> None:
    sent = LedgerRecord(1.0, ClientRequestState.INVOKE, "d", "dispense", "k", 1, "s")
    refused = LedgerRecord(1.1, ClientRequestState.FAIL, "d", "dispense", "k", 1, "s", error="409 out of stock")
    assert [a.is_service_failure for a in attempts_from_ledger([sent, refused])] == [False]
    assert [a.is_service_failure for a in attempts_from_ledger([sent])] == [True]


def test_single_answers_between_hangs_are_not_service() -> None:
    trickle = [record for second in (19, 28, 37) for record in requests(OUT, second, second + 1)]
    finding = check_outage_within_limits(run(served(OUT, 0, 10) + trickle + served(OUT, 46) + served(WARDS)))
    assert finding.figures["outage_s"] == about(36)


def test_one_client_that_hangs_beside_working_ones_fails_the_run() -> None:
    sent, answered = requests(OUT, 10.5, 11)
    assert (
        check_outage_within_limits(run([*served(OUT), *served(WARDS), sent, replace(answered, time=30)])).verdict
        is Outcome.FAIL
    )


def test_a_cashiers_pc_that_fails_is_no_fallback() -> None:
    pc = requests("pc", 12, 13) + requests("pc", 14, 50, ok=False)
    outpatients, _ = compute_availability(run(down(OUT, 10, 50) + pc + served(WARDS)))
    assert outpatients.total_seconds_in(AvailabilityState.FALLBACK) == about(2)


def test_two_stops_in_a_row_are_both_planned() -> None:
    stops = make_entry(20, "planned_stop", until=30), make_entry(31, "planned_stop", until=45)
    figures = check_outage_within_limits(run(down(OUT, 20, 45) + served(WARDS), *stops)).figures
    assert (figures["outage_s"], figures["planned_s"]) == about((1, 24))


@pytest.mark.parametrize("limits, outcome", [({}, Outcome.NOT_CHECKED), ({"failed_attempts": 0}, Outcome.PASS)])
def test_attempts_that_fail_after_a_planned_stop_began_are_reported(limits, outcome) -> None:
    entries = make_entry(20, "planned_stop", until=50), make_entry(30, "loss")
    finding = check_no_failures(run(down(OUT, 30, 32.4) + served(WARDS), *entries, **limits))
    assert finding.summary.startswith("12 attempts failed")
    assert finding.verdict is outcome


@pytest.mark.parametrize("healed_at, is_said", [(16, True), (30, False)])
def test_an_outage_that_ends_with_the_tests_repair_says_so(healed_at: float, is_said: bool) -> None:
    run_data = run(down(OUT, 10, 18) + served(WARDS), make_entry(healed_at, "heal"))
    notes = " ".join(list_notes(compute_run_verdict(run_data, checkers=["outage"])))
    assert ("the test removed the fault" in notes) == is_said


@pytest.mark.parametrize("server, fallback", [(EMERGENCY, "emergency"), ("paper", "offline")])
def test_wards_that_must_wait_get_no_credit_for_a_fallback_with_the_same_operations(server, fallback) -> None:
    records = down(OUT, 10, 50) + down(WARDS, 10, 50) + served(server, 18, 50)
    run_data = run([replace(r, operation="register") if r.operation == "admit" else r for r in records])
    outpatients, wards = compute_availability(replace(run_data, run=RunMetadata(must_wait={fallback: [WARDS]})))
    assert (outpatients.longest_outage.seconds, wards.longest_outage.seconds) == about((8, 40))
