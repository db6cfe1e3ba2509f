"""Which changes get the fallback systems, and what one run with a change and its control decide."""

from dataclasses import replace
from pathlib import Path

import pytest

from lab.rehearsal.run.scenario import Scenario
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE
from lab.verify.answer.decision import GO, NO_GO, UNDECIDED
from lab.verify.answer.wording import list_reasons
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.change.sql import SqlScript
from lab.verify.comparison.measurement import FailureKind, Measurement
from lab.verify.selection.impact import describe_missing_fallbacks, plan_rehearsals
from lab.verify.selection.programme import RehearsalPlan
from tests.unit.verify.test_comparison import decide

SQL = PlannedProductionChange(sql=SqlScript(Path("a.sql")))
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
        ([LATE, LATE, PASSED], UNDECIDED, "too long"),
        ([TIMED_OUT, PASSED], GO, "passed only when repeated"),
        ([TIMED_OUT, TIMED_OUT], UNDECIDED, "overloaded"),
    ],
)
def test_exactly_these_runs_give_the_answer(runs: list, decision: str, reason: str) -> None:
    plan = RehearsalPlan([], fallbacks=[Scenario("3.2.1-emergency-server", "power-loss")])
    remaining = iter(runs)
    report = decide(remaining, plan=plan)
    assert (report.decision.answer, list(remaining)) == (decision, [])
    assert reason in list_reasons(report)[0]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("change", "procedures", "expected"),
    [
        (SQL, [], (2, 1)),
        (SQL, ["3.3.1-desktop"], (1, 0)),
        (PlannedProductionChange(release=Path()), [], (2, 3)),
        (PlannedProductionChange(variables={"dbservers": {}}), [], (0, 3)),
        (PlannedProductionChange(variables={"dbservers": {}}, site_parts=("schema",)), [], (2, 1)),
    ],
)
def test_rehearsals_follow_what_a_change_can_break(change, procedures: list, expected: tuple) -> None:
    plan = plan_rehearsals(change, procedures)
    assert (len(plan.fallbacks), len(plan.scenarios)) == expected


def test_what_a_site_does_not_offer_is_named() -> None:
    assert "merge.sql" in " ".join(describe_missing_fallbacks(SQL, read_site(EXAMPLE)))
