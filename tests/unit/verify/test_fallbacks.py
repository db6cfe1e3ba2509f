"""Which changes get the fallback systems, and what one run with a change and its control decide."""

from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.settings import LabSettings
from lab.rehearsal.scenario import Scenario
from lab.replica.site.loader import read_site
from lab.replica.site.scaffold import EXAMPLE
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.decision import GO, NO_GO, UNDECIDED, BeforeAfterRehearsalPlan, ChangeVerificationReport
from lab.verify.impact import describe_missing_fallbacks, plan_rehearsals
from lab.verify.measurement import FailureKind, Measurement
from tests.unit.verify.test_latency import measured

SQL = PlannedProductionChange(sql=Path("a.sql"))
PASSED = Measurement(outage_s=20)
REJECTED = Measurement(failures={"completed": (FailureKind.TIME, "ORA-02292: child")}, failed_step="3.2.1-G")
TIMED_OUT = Measurement(failures={"completed": (FailureKind.TIME, "Waited 60 s")}, overloaded=True)
LATE = replace(PASSED, failures={"outage": (FailureKind.TIME, "too long")})
LOST = replace(PASSED, failures={"emergency-merged": (FailureKind.DATA, "3 missing")}, overloaded=True)


@pytest.mark.parametrize(
    ("runs", "decision", "reason"),
    [
        ([PASSED], GO, "no problems"),
        ([replace(PASSED, overloaded=True)], GO, "no problems"),
        ([REJECTED, PASSED], NO_GO, "step 3.2.1-G fails: ORA-02292"),
        ([replace(REJECTED, overloaded=True), LATE], NO_GO, "ORA-02292"),
        ([REJECTED, REJECTED], UNDECIDED, "happens without the change"),
        ([REJECTED, TIMED_OUT, TIMED_OUT], UNDECIDED, "Waited 60 s"),
        ([LOST, PASSED], NO_GO, "3 missing"),
        ([replace(TIMED_OUT, overloaded=False)] * 2 + [PASSED], NO_GO, "Waited 60 s"),
        ([LATE], UNDECIDED, "too long"),
        ([TIMED_OUT, PASSED], GO, "did not pass 1 of 2"),
        ([TIMED_OUT, TIMED_OUT], UNDECIDED, "overloaded"),
    ],
)
def test_exactly_these_runs_give_the_answer(tmp_path: Path, runs: list, decision: str, reason: str) -> None:
    plan = BeforeAfterRehearsalPlan([], 6, fallbacks=[Scenario("3.2.1-emergency-server", "power-loss")])
    report = ChangeVerificationReport(PlannedProductionChange(), LabSettings(), plan, tmp_path)
    report.latency = measured(tmp_path)
    assert report.decision == UNDECIDED
    (step,) = report.fallbacks
    remaining = list(runs)
    for series in step.series:
        while step.needs_run(series, 6):
            report.add_run(step, series, remaining.pop(0))
    assert (report.decision, remaining) == (decision, [])
    assert reason in report.reasons[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "procedures", "expected"),
    [
        (SQL, [], (2, 1, False)),
        (SQL, ["3.3.1-desktop"], (1, 0, False)),
        (PlannedProductionChange(release=Path()), [], (2, 3, True)),
        (PlannedProductionChange(variables={"dbservers": {}}), [], (0, 3, True)),
        (PlannedProductionChange(variables={"dbservers": {}}, site_parts=("schema",)), [], (2, 1, False)),
    ],
)
def test_rehearsals_follow_what_a_change_can_break(change, procedures: list, expected: tuple) -> None:
    plan = plan_rehearsals(change, 6, procedures)
    assert (len(plan.fallbacks), len(plan.scenarios), plan.is_first_timed) == expected


def test_what_a_site_does_not_offer_is_named() -> None:
    assert "merge.sql" in " ".join(describe_missing_fallbacks(SQL, read_site(EXAMPLE)))
