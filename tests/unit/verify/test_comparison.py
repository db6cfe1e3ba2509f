"""The rule: which runs it asks for, and what they decide. Each case lists exactly the runs that are made."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from itertools import count
from pathlib import Path
from random import Random
from types import SimpleNamespace
from unittest.mock import patch

import pytest

from lab.core.errors import TimedOut
from lab.core.settings import make_settings
from lab.rehearsal.run.scenario import Scenario
from lab.results.analysis.phases import EVENT_NAMES
from lab.verify.answer.decision import GO, NO_GO
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.text_report import format_report_for_terminal
from lab.verify.answer.wording import list_advice, list_reasons
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.comparison.measurement import FailureKind, Measurement
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.steps import series as steps
from lab.verify.steps.trial import Step, Trial

POWER, FREEZE = (Scenario("3.1-one-node", fault) for fault in ("power-loss", "freeze"))
PLAN = RehearsalPlan([POWER, FREEZE])
SERVED = Measurement(outage_s=0.1)
FAILURES = {
    "lost": {"lost-operations": (FailureKind.DATA, "13 lost")},
    "unhealthy": {"steady-state": (FailureKind.STATE, "a ring is down")},
    "aborted": {"completed": (FailureKind.TIME, "Waited 60 s")},
    "never": {"completed": (FailureKind.TIME, "Waited 60 s"), "outage": (FailureKind.TIME, "never served")},
    "crashed": {"completed": (FailureKind.UNKNOWN, "KeyError")},
    "waited": {"added-latency": (FailureKind.TIME, "99 % waited")},
}


def make_run(text: str) -> Measurement:
    """Return the run that `OUTAGE[/FENCED]` or a key of FAILURES describes. After a `*`, the machine was overloaded."""
    outage, _, fenced = text.removesuffix("*").partition("/")
    outage_s = None if outage == "never" else 5.0 if outage in FAILURES else float(outage)
    failures = FAILURES.get(outage, {})
    if outage_s and outage_s > 10:
        failures = {"outage": (FailureKind.TIME, "outage: too long")}
    phases = {EVENT_NAMES["fenced"]: float(fenced)} if fenced else {}
    is_overloaded = text.endswith("*")
    return Measurement("nowhere", failures, outage_s, 10, 0.9 if is_overloaded else 0.5, is_overloaded, phases_s=phases)


def decide(
    runs: Iterator[Measurement],
    served: Iterator[Measurement] | None = None,
    plan: RehearsalPlan = PLAN,
    folder: Path = Path(),
) -> ChangeVerificationReport:
    """Verify a change whose rehearsals give these runs in turn. `served` gives those without a fault."""
    report = ChangeVerificationReport(PlannedProductionChange("加一列 <b>"), make_settings("verified"), plan, folder)
    replica = SimpleNamespace(
        rehearse=lambda *_: next(runs), serve_without_fault=lambda _: next(served) if served else SERVED
    )

    def measure_all(_trial: Trial) -> Iterator:
        for series in ("before", "after", "control"):
            if series != "control" or report.needs_control:
                yield from steps.measure_steps(report, replica, series, report.runs.measured_steps, print)

    with patch.object(steps, "measure", lambda run: run()):
        Trial(report, print).run([Step("measuring", measure_all)])
    return report


def parse(text: str) -> Iterator[Measurement]:
    return map(make_run, text.replace("|", " ").split())


# Before | the first rehearsal | the second one | the control.
@pytest.mark.parametrize(
    ("runs", "first_line"),
    [
        ("5/3 | 6.4/3.4 | 9.9", "GO  no problems found"),
        ("5/3 | 7/3 5/3 | 5", "GO  no problems found"),
        ("5/3 | 5/3.6 5/3.1 | 5", "GO  no problems found"),
        ("5/3 | 5/3.6 5/3.5", "NO-GO  the failed node is fenced later: after 3.5 s instead of 3.0 s [3.1-one-node: p"),
        ("5/3 | 15/13 15/13", "NO-GO  the outage is too long: 5.0 s before, 15.0 s after, limit 10 s"),
        ("5/3 | 5/3.6 7/3 | | 5/3", "CANNOT TELL  the outage is longer"),
        ("5 | 7 7 | | 5.5", "NO-GO  the outage is longer: 5.0 s before, 7.0 s after"),
        ("5 | 7 9 | | 5.6", "CANNOT TELL  the outage is longer: 5.0 s before, 8.0 s after; the control without"),
        ("5 | 5 | 12 12 | 9", "NO-GO  the outage is too long: 9.0 s before, 12.0 s after, limit 10 s [3.1-one-node: f"),
        ("5 | 5 | 10.1 10.1 | 9.9", "CANNOT TELL  the outage is too long"),
        ("12 | 12.2 12.2 | | 12", "CANNOT TELL  the outage is too long: 12.0 s before, 12.2 s after, limit 10 s; this"),
        ("12 | 12 12 | | 9", "CANNOT TELL  the outage is too long"),
        ("never | never never | | 5", "CANNOT TELL  Waited 60 s; this happens without the change"),
        ("12 | 22 22 | | 12", "NO-GO  the outage is too long"),
        ("5 | 15 5 | 5", "CANNOT TELL  the replica with the change did not pass 1 of 2 runs"),
        ("5 | 5 | 15 5", "CANNOT TELL  the replica with the change did not pass 1 of 2 runs"),
        ("9 | 10.1 9 | 5", "GO  a run passed only when repeated"),
        ("5 | 5 | waited waited | 5", "NO-GO  99 % waited"),
        ("5 | 5 | waited 5", "CANNOT TELL  the replica with the change did not pass"),
        ("5 | never never | | 5", "NO-GO  Waited 60 s"),
        ("5 | never never | | never", "CANNOT TELL  Waited 60 s; this happens without the change"),
        # Failures that are not about time need a control only if they have no baseline.
        ("5 | unhealthy", "NO-GO  a ring is down"),
        ("5 | 7 lost", "NO-GO  13 lost"),
        ("5 | 5 | lost | 5", "NO-GO  13 lost [3.1-one-node: freeze]"),
        ("5 | 5 | lost | lost", "CANNOT TELL  13 lost; this happens without the change"),
        ("5 | 5 | unhealthy | aborted", "CANNOT TELL  a ring is down; the replica without the change: Waited"),
        ("lost | lost", "CANNOT TELL  13 lost; this happens without the change"),
        ("aborted | lost", "NO-GO  13 lost"),
        ("aborted | 5 | 5", "CANNOT TELL  Waited 60 s; so the replica without the change was not measured"),
        ("5 | crashed", "CANNOT TELL  KeyError; so the replica with the change was not measured"),
        ("12 | 5 | 5", "GO  it may repair a failure"),
        ("never | 5 | 5", "GO  it may repair a failure"),
        # An overloaded run decides nothing, except about data. A limit that it kept counts as kept.
        ("5 | 5* | 9*", "GO  no problems found"),
        ("8* 5 | 5 | 5", "GO  no problems found"),
        ("5* 5* | 5 | 5", "CANNOT TELL  the machine was overloaded"),
        ("5/3 | 9/7* 9/7* | 5", "CANNOT TELL  the machine was overloaded"),
        ("5/3 | 9/7* 9/7 9/7* | 5", "CANNOT TELL  the machine was overloaded"),
        ("5/3 | 9/7* 9/7 9/7", "NO-GO  the failed node is fenced later"),
        ("5 | 15* 15* | 15 15 | 5", "NO-GO  the outage is too long"),
        ("5 | 15* 5 | 5", "GO  a run passed only when repeated"),
        ("5 | 8 8 | | 5* 5*", "CANNOT TELL  the outage is longer"),
        ("5 | unhealthy* 5 | 5", "CANNOT TELL  the machine was overloaded"),
        ("5* 5* | lost*", "NO-GO  13 lost"),
    ],
)
def test_exactly_these_runs_give_the_answer(runs: str, first_line: str) -> None:
    remaining = parse(runs)
    assert next(format_report_for_terminal(decide(remaining))).startswith(first_line)
    assert list(remaining) == []


@pytest.mark.parametrize(("excess_s", "decision"), [(0.1, "CANNOT TELL"), (3, "NO-GO")])
def test_another_limit_must_be_missed_clearly_too(excess_s: float, decision: str) -> None:
    late = replace(make_run("waited"), excess_s={"added-latency": excess_s})
    assert decide(iter([make_run("5"), late, late, make_run("5")])).decision.answer == decision


@pytest.mark.parametrize(("fenced_s", "decision"), [(3, GO), (37, NO_GO)])
def test_a_long_start_widens_the_margin_and_a_long_time_out_does_not(fenced_s: float, decision: str) -> None:
    runs = (replace(make_run(f"5/{fenced_s}"), outage_s=seconds) for seconds in (40, 44, 44, 40))
    assert decide(runs).decision.answer == decision


def test_all_runs_of_a_rehearsal_begin_on_the_same_node() -> None:
    runs = (replace(run, active_node=node) for run, node in zip(parse("5 | 8 8 | | 5"), "abbb", strict=True))
    asked = []

    def rehearse(_rehearsal: Scenario, active_node: str) -> Measurement:
        asked.append(active_node)
        return next(runs)

    report = ChangeVerificationReport(PlannedProductionChange(), make_settings("verified"), PLAN, Path())
    with patch.object(steps, "measure", lambda run: run()):
        for series in ("before", "after", "control"):
            list(steps.measure_steps(report, SimpleNamespace(rehearse=rehearse), series, report.runs.compared, print))
    assert asked == ["", "a", "a", "a"]


def test_a_run_that_cannot_be_made_leaves_an_answer() -> None:
    def runs() -> Iterator[Measurement]:
        yield from parse("5 | 8")
        raise TimedOut("the database did not move")

    assert list_reasons(decide(runs()))[0].startswith("the database did not move")


def test_a_run_that_was_late_only_once_is_named() -> None:
    assert "one run was late" in list_advice(decide(parse("5/3 | 9.9/8 5/3 | 5")))[0]


def test_the_answer_says_how_small_a_delay_it_can_see() -> None:
    answer = "\n".join(format_report_for_terminal(decide(parse("5/3 | 5/3 | 5"))))
    assert "power-loss: the smallest delay that this test can detect is 1.5 s, or 0.5 s until fencing" in answer
    assert "only held to its limits" in answer


@pytest.mark.thorough
@pytest.mark.parametrize(("added_s", "wrong", "right"), [(0, NO_GO, GO), (1, GO, NO_GO)])
def test_the_noise_of_a_slow_machine_rarely_gives_a_wrong_answer(added_s: float, wrong: str, right: str) -> None:
    chance = Random(1)

    def draw() -> Iterator[Measurement]:
        for number in count():
            fenced_s = chance.gauss(3.4, 0.11) + (added_s if number else 0)
            yield make_run(f"{fenced_s + chance.gauss(3.5, 0.75)}/{fenced_s}")

    answers = Counter(decide(draw()).decision.answer for _ in range(400))
    assert answers[wrong] <= 4, answers
    assert answers[right] >= 380, answers
