"""The checkers and the report on a recorded failover to the other site. tests/mutants has more defects."""

from dataclasses import replace
from pathlib import Path

import pytest

from lab.plan.limits import Limits
from lab.rehearsal.run.scenario import Scenario
from lab.results.analysis.availability import AvailabilityState, compute_availability
from lab.results.checkers.judge import compute_run_verdict, run_checker
from lab.results.failovers import (
    LAG_SAMPLES,
    SITE_SAMPLES,
    idempotency_key_for_reentry,
    list_operations_lost_in_failovers,
)
from lab.results.history import ClientRequestState, LedgerRecord, first_success_per_operation
from lab.results.report.page import render_report_html
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from lab.results.verdict import Outcome
from tests.mutants.mutant import Plant
from tests.mutants.mutations import changed_mark, with_marks, with_records, with_rows, with_state
from tests.mutants.stored import standby as mutants
from tests.replica.recount import recount
from tests.sample_site import CHECKERS
from tests.unit.results.checkers.recorded import recorded, unpack

RECORDING = "site-failover"
PASS, FAIL, UNKNOWN = Outcome.PASS, Outcome.FAIL, Outcome.UNKNOWN


def with_listed_key(run: RunData, kind: str, field: str, key: str) -> RunData:
    (mark,) = run.timeline_entries(kind)
    return changed_mark(run, mark, **{field: [*getattr(mark.detail, field), key]})


def lose_the_first_operation(run: RunData) -> RunData:
    run = with_listed_key(run, Kind.SITE_FAILOVER, "lost", first_success_per_operation(run.history)[0].key)
    return replace(run, limits=replace(run.limits, rpo_s=3600))


def skip_one_reentry(run: RunData) -> RunData:
    key = idempotency_key_for_reentry(list_operations_lost_in_failovers(run)[-1].key)
    return with_records(run, (record for record in run.history if record.key != key))


def commit_on_old_primary(run: RunData, told: ClientRequestState) -> RunData:
    sent = LedgerRecord(run.faults[0].time, ClientRequestState.INVOKE, "desk", "charge", "unanswered", 1, "appserver-1")
    run = with_records(run, (*run.history, sent, replace(sent, phase=told)))
    return with_listed_key(run, Kind.OLD_PRIMARY, "extra", sent.key)


def never_see_the_standby_open(run: RunData) -> RunData:
    blind = {"writable": [], "closed": ["main", "dr"]}
    samples = ({**row, **blind} if "dr" in row["writable"] else row for row in run.final_rows(SITE_SAMPLES))
    return with_rows(run, SITE_SAMPLES, samples)


def sample_another_site(run: RunData) -> RunData:
    return with_rows(run, SITE_SAMPLES, ({**row, "closed": ["elsewhere"]} for row in run.final_rows(SITE_SAMPLES)))


def without_prices(run: RunData) -> RunData:
    """Remove the prices, which state.json lacks if every row that refers to them is lost."""
    return with_state(run, ("tables", "price_list"), {"before": [], "after": [], "unchanged": 0})


CASES: list[tuple[str, Outcome, str, Plant]] = [
    ("lost-operations", FAIL, "the default limit", lambda run: replace(run, limits=Limits())),
    ("lost-operations", FAIL, "no failover", lambda run: with_marks(run, Kind.SITE_FAILOVER, lambda mark: None)),
    ("lost-operations", FAIL, "not the last ones", lose_the_first_operation),
    ("right-data", FAIL, "listed as lost, but stored", lose_the_first_operation),
    ("failover-losses", UNKNOWN, "no failover", lambda run: with_marks(run, Kind.SITE_FAILOVER, lambda mark: None)),
    ("failover-losses", FAIL, "not entered again", skip_one_reentry),
    (
        "failover-losses",
        FAIL,
        "only on the standby",
        lambda run: with_listed_key(run, Kind.OLD_PRIMARY, "missing", "key"),
    ),
    ("failover-losses", PASS, "unknown outcome", lambda run: commit_on_old_primary(run, ClientRequestState.INFO)),
    (
        "failover-losses",
        FAIL,
        "refused, but committed",
        lambda run: commit_on_old_primary(run, ClientRequestState.FAIL),
    ),
    ("right-answers", FAIL, "lost prescriptions", without_prices),
    ("new-primary", FAIL, "never redirected", lambda run: with_marks(run, "address_change", lambda mark: None)),
    ("new-primary", FAIL, "a refused logon", mutants.service_refuses_logons.plant),
    ("new-primary", FAIL, "a counter too low", mutants.counter_set_too_low.plant),
    ("new-primary", UNKNOWN, "no steps", lambda run: with_marks(run, "step", lambda mark: None)),
    ("numbers-unique", FAIL, "a card number twice", mutants.sequences_not_raised.plant),
    ("numbers-unique", UNKNOWN, "no answers", lambda run: with_records(run, ())),
    ("one-primary", FAIL, "two primaries", mutants.two_primaries.plant),
    ("one-primary", UNKNOWN, "no samples", lambda run: with_rows(run, SITE_SAMPLES, ())),
    ("one-primary", UNKNOWN, "blind for one site", never_see_the_standby_open),
    ("own-evidence", FAIL, "another site", sample_another_site),
    ("own-evidence", FAIL, "sites twice", lambda run: with_rows(run, SITE_SAMPLES, run.final_rows(SITE_SAMPLES) * 2)),
    ("own-evidence", FAIL, "lags reversed", lambda run: with_rows(run, LAG_SAMPLES, run.final_rows(LAG_SAMPLES)[::-1])),
]


@pytest.mark.parametrize(("checker", "expected", "why", "spoil"), CASES, ids=[f"{c[0]}: {c[2]}" for c in CASES])
def test_a_modified_failover_gets_the_expected_finding(checker: str, expected: Outcome, why: str, spoil: Plant) -> None:
    finding = run_checker(checker, CHECKERS[checker], spoil(recorded(RECORDING)))
    assert finding.verdict is expected, finding.summary
    assert "crashed" not in finding.summary


def test_a_failover_passes_and_its_report_names_each_lost_operation() -> None:
    run = recorded(RECORDING)
    verdict, lost = compute_run_verdict(run), list_operations_lost_in_failovers(run)
    assert [finding for finding in verdict.findings if finding.prevents_pass] == []
    assert verdict.figures["lost"] == len(lost) > 0
    page = render_report_html(run, verdict)
    amounts = [f">{(answer.response or {})['total']}<" for answer in lost if answer.operation == "charge"]
    parts = ['<path class="lag"', '<path class="lost"', "not Data Guard", "decision to service, failover"]
    assert [text for text in (*parts, *amounts, *(f">{answer.key}<" for answer in lost)) if text not in page] == []


def test_entering_lost_operations_hides_no_outage(tmp_path: Path) -> None:
    run = recorded(RECORDING)
    assert not any(group.periods[AvailabilityState.FALLBACK] for group in compute_availability(run))
    figures = CHECKERS["outage"](run).figures
    assert recount(unpack(RECORDING, tmp_path)) == pytest.approx((figures["outage_s"], figures["planned_s"]), abs=0.3)
    assert 0 < figures["site_failover_s"] < figures["outage_s"]


def test_lifting_the_time_limits_allows_no_loss() -> None:
    assert Scenario("3.1-one-node", "power-loss").without_time_limits().limits.rpo_s == 0


def test_a_second_site_that_was_not_compared_is_unknown() -> None:
    run = mutants.with_reading(recorded(RECORDING), Kind.NEW_PRIMARY, "dr", services={})
    assert CHECKERS["copy-contents"].applies(run)
    assert run_checker("copy-contents", CHECKERS["copy-contents"], run).verdict is UNKNOWN


@pytest.mark.parametrize(
    ("raised", "accepted", "expected"),
    [
        ({"LIS.SHORT": 0}, [], UNKNOWN),
        ({"LIS.SHORT": 0}, ["new-primary"], Outcome.NOT_CHECKED),
        ({"LIS.SHORT": 200_000}, [], PASS),
        ({"LIS.SHORT": 0, "LIS.FORGOTTEN": 0}, ["new-primary"], Outcome.FAIL),
    ],
)
def test_a_sequence_left_to_a_dba_passes_only_if_it_rose(
    raised: dict[str, int], accepted: list[str], expected: Outcome
) -> None:
    run = mutants.with_reading(recorded(RECORDING), Kind.RAISED_SEQUENCES, raised=raised, by_hand=["LIS.SHORT"])
    run = replace(run, run=replace(run.run, accept_unchecked=accepted))
    finding = compute_run_verdict(run, checkers=["new-primary"]).finding_of_checker("new-primary")
    assert finding
    assert finding.verdict is expected


@pytest.mark.parametrize(
    "site, counters, is_named", [("clinic", [], True), ("clinic", [{"new": 5}], False), ("", [], False)]
)
def test_the_row_names_the_step_of_a_site_without_its_script_for_counters(site, counters, is_named) -> None:
    run = with_rows(recorded(RECORDING), "counters", counters)
    verdict = compute_run_verdict(replace(run, run=replace(run.run, site=site)), checkers=["new-primary"])
    line = "step dr-failover-E was not rehearsed: the site has no standby/counters.sql"
    assert (verdict.verdict, verdict.describe_unchecked()) == (PASS, [line] * is_named)


def test_declared_sequences_and_modified_servers_are_caveats() -> None:
    run = mutants.with_reading(
        recorded(RECORDING), Kind.RAISED_SEQUENCES, raised={"LIS.SHORT": 0}, by_hand=["LIS.SHORT"]
    )
    run = with_state(run, ("servers", "modified"), {"dbserver-a": ["/etc/fstab"]})
    verdict = compute_run_verdict(run, checkers=["new-primary"])
    assert verdict.verdict is UNKNOWN
    assert "LIS.SHORT" in str(verdict.caveats)
    assert "dbserver-a differed from its image" in str(verdict.caveats)


def test_a_step_that_was_only_confirmed_is_not_counted_as_performed() -> None:
    def confirm_only(mark):
        detail = replace(mark.detail, reply_code="not-performed") if mark.clause == "dr-failover-E" else mark.detail
        return replace(mark, detail=detail)

    run = with_marks(recorded(RECORDING), "step", confirm_only)
    summary = run_checker("steps-in-order", CHECKERS["steps-in-order"], run).summary
    played, _of, wanted, *_rest = summary.split()
    assert (int(wanted) - int(played), summary.endswith("only confirmed: dr-failover-E")) == (1, True)
