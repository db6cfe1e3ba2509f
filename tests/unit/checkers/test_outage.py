"""How an outage is measured."""

from __future__ import annotations

from dataclasses import replace

import pytest

from lab.checkers.attempts import Attempt, attempts
from lab.checkers.outage import check, longest_outage
from lab.checkers.windows import Window
from lab.evidence import Mark
from lab.history import Phase, Record
from lab.verdict import Outcome
from tests.unit.checkers.story import sound_run

WINDOW = Window(Mark(10.0, "fault"), 10.0, 30.0)


def tries(good: list[float], bad: list[float]) -> list[Attempt]:
    attempts = [Attempt("s", "register", f"g{t}", t - 0.02, t, Phase.OK, "") for t in good]
    attempts += [Attempt("s", "register", f"b{t}", t, t + 2, Phase.INFO, "timeout") for t in bad]
    return sorted(attempts, key=lambda attempt: attempt.ended)


def every(start: float, end: float, step: float = 0.25) -> list[float]:
    return [start + step * i for i in range(int((end - start) / step) + 1)]


@pytest.mark.parametrize(
    ("good", "bad", "expected"),
    [
        (every(0, 30), [], 0.25),
        (every(0, 9.75) + every(14, 30), every(10, 13), 4.25),
        (every(0, 9.75) + [11.0] + every(14, 30), every(10, 13), 4.25),
        (every(0, 10.5) + every(15, 30), every(10.75, 14), 5.0),
        (every(0, 9.75) + every(12, 15) + every(20, 30), every(10, 11.5) + every(15.2, 19), 6.0),
        (every(0, 9.75), every(10, 29), None),
        (every(12, 30), [], None),
        (every(0, 9.75) + every(11, 20), every(20.2, 29), 10.0),
    ],
    ids=[
        "no effect",
        "one clean outage",
        "a lone answer in the middle is no service",
        "the fault takes effect late",
        "the second outage is the longer one",
        "never back",
        "nothing before the fault",
        "back, then gone for good",
    ],
)
def test_the_longest_outage(good: list[float], bad: list[float], expected: float | None) -> None:
    outage = longest_outage(tries(good, bad), WINDOW, 1.0)
    if expected is None:
        assert outage is None
    else:
        assert outage == pytest.approx(expected, abs=1.01)
        assert outage is not None and outage >= expected - 1.01


@pytest.mark.parametrize(("asked", "verdict"), [(False, Outcome.PASS), (True, Outcome.FAIL)])
def test_until_the_next_fault_comes_silence_is_an_outage_only_where_somebody_asked(
    asked: bool, verdict: Outcome
) -> None:
    run = sound_run()
    patients = {record.key for record in run.history if 51 < record.time < 54}
    quiet = [record for record in run.history if record.key not in patients]
    in_vain = Record(52.5, Phase.INVOKE, "desk-register", "register", "in vain", 1, "appserver-1")
    faults = [replace(run.faults[0], time=time, until=time) for time in (52.0, 53.4)]
    history = sorted([*quiet, *([in_vain] if asked else [])], key=lambda record: record.time)
    finding = check(replace(run, history=tuple(history), timeline=(*run.timeline, *faults)))
    assert finding.verdict is verdict, finding
    unseen = replace(run, history=tuple(record for record in quiet if record.time > 54))
    assert check(replace(unseen, timeline=(*run.timeline, *faults))).figures["fault 2, appserver-1"] is None
    assert asked or 2 < finding.figures["fault 3, appserver-1"] < 5, "the silence counts at the next fault, whole"


def test_a_refusal_by_a_rule_is_no_failure_and_an_unanswered_attempt_is() -> None:
    sent = Record(1.0, Phase.INVOKE, "d", "dispense", "k", 1, "s")
    refused = Record(1.1, Phase.FAIL, "d", "dispense", "k", 1, "s", error="409 out of stock")
    assert [a.bad for a in attempts([sent, refused])] == [False]
    assert [a.bad for a in attempts([sent])] == [True]


def test_a_lull_before_the_fault_is_no_part_of_the_outage_after_it() -> None:
    run = sound_run()
    fault = run.faults[0].time
    early = {record.key for record in run.history if fault - 2 < record.time < fault}
    quiet = replace(run, history=tuple(record for record in run.history if record.key not in early))
    busy, lulled = check(run).figures, check(quiet).figures
    assert lulled["outage_s"] > busy["outage_s"] + 1
    assert lulled["after_fault_s"] == busy["after_fault_s"] <= busy["outage_s"]
