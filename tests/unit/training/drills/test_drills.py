"""Every drill's file is valid, and the score follows from the trainee's actions."""

import re
from pathlib import Path
from typing import Any

import pytest

from lab.core.errors import BadInput
from lab.plan.catalogue import read_emergency_plan
from lab.plan.oracle_notes import read_oracle_notes
from lab.rehearsal.run.targets import Target
from lab.rehearsal.runner import RunResult
from lab.results.verdict import Finding, Outcome, Verdict
from lab.training.drills.debrief import build_debriefing_text, feedback_for_quiz_answers, quiz_questions
from lab.training.drills.drill import (
    SCENARIOS,
    Drill,
    GradedRunbookStep,
    get_drill_by_name,
    load_drills_from_folder,
    read_drills,
)
from lab.training.drills.score import DrillScoreInputs, score_drill_attempt
from lab.training.drills.session import build_drill_scenario
from lab.training.drills.state import DrillTimelineEvent
from lab.training.drills.steps import find_steps_done_out_of_order, find_times_step_was_performed
from lab.training.drills.words import format_drill_start_message
from tests.sample_site import SAMPLE

DRILLS = read_drills()
EACH = pytest.mark.parametrize("drill", DRILLS, ids=[drill.id for drill in DRILLS])
FACTS = {"began": 0, "zone": "+0800", "announced": True, "names": dict.fromkeys(("struck", "struck2", "other"), "db")}


def marked(drill: Drill, *kinds: str, outcome: Outcome = Outcome.PASS, **work: Any) -> dict[str, Any]:
    """Build a register entry from events of the given kinds."""
    findings = (Finding("lost-operations", outcome, "3 operations are missing"),)
    done = RunResult(Path(), Verdict(drill.procedure, "", "", "standin", outcome, findings, {"lost": 0}, {}), Path())
    events = [DrillTimelineEvent(1, kind, "") for kind in kinds]
    return {
        **FACTS,
        "drill": drill.id,
        **score_drill_attempt(drill, DrillScoreInputs(**{"solved": True, "ended": 60, **work}), events, done),
    }


@EACH
def test_a_ticket_hides_the_fault_and_lists_the_criteria(drill: Drill) -> None:
    told = format_drill_start_message(drill, FACTS)
    assert not [injection.fault for injection in drill.faults_with_targets if injection.fault in told]
    assert all(part in told for part in ("08:00", *drill.without.values(), *(step.clause for step in drill.steps)))
    assert not [kind for kind in drill.without for act in drill.solution if getattr(act, kind)]
    assert build_drill_scenario(drill, SAMPLE).limits.rto_s > 3600


@EACH
def test_giving_up_is_explained_too_and_in_chinese(drill: Drill) -> None:
    told = build_debriefing_text(drill, marked(drill, solved=False))
    assert re.search("不合格.*原因.*现象.*原理.*预案.*应告知科室.*参考处置：\n  .*自测", told.zh, re.DOTALL)
    prose = re.sub(
        "`.*?`", "", " ".join(text.zh for text in (told, format_drill_start_message(drill, FACTS), *drill.hints))
    )
    assert not re.findall(r"[a-z]+ [a-z]+ [a-z]+|病人", prose)
    assert "{" not in told


def lacks_note_on_oracle(drill: Drill) -> bool:
    """Tell whether this is a database drill whose debriefing has no "On RAC / Data Guard"."""
    other_servers = {Target.OUTPATIENT, Target.INPATIENT, Target.SPARE, Target.APPSERVERS, Target.EMERGENCY}
    is_database_drill = (
        any(target not in other_servers for _, target in drill.faults_with_targets)
        or any(drill.procedure in note.runbooks for note in read_oracle_notes().values())
        or (drill.lesson is not None and drill.lesson.principle == "scan")
    )
    paragraph = "On RAC / Data Guard.*not run here.*How it shows.*How to repair.*What is different.*Oracle's manuals"
    return is_database_drill and not re.search(paragraph, build_debriefing_text(drill, marked(drill)), re.DOTALL)


def test_every_database_drill_has_a_note_on_oracle() -> None:
    lacking = [drill.id for drill in DRILLS if lacks_note_on_oracle(drill)]
    assert not lacking, "add `on_oracle: [NAME]`, with a name from lab/plan/oracle_notes.yml"


@pytest.mark.parametrize(
    "change",
    [
        {"trouble": "kill-database"},
        {"trouble": "freeze on appserver-1 then archive-gap on standby"},
        {"procedure": "dr-failover"},
        {"lesson": get_drill_by_name("ping-works").lesson},
    ],
)
def test_a_new_database_drill_without_a_note_is_found(change: dict[str, Any]) -> None:
    drill = get_drill_by_name("closed-door")
    assert lacks_note_on_oracle(drill.model_copy(update=change))
    assert not lacks_note_on_oracle(drill)


def test_all_unannounced_drills_begin_alike() -> None:
    assert len({format_drill_start_message(drill, {**FACTS, "announced": False}) for drill in DRILLS}) == 1


def test_the_course_begins_guided_and_gets_harder() -> None:
    assert [drill.course for drill in DRILLS[:17]] == [*range(1, 17), None]
    assert DRILLS[0].guide
    assert [drill.difficulty for drill in DRILLS[:16]] == [1] * 5 + [2] * 6 + [3] * 5


def test_the_course_has_scan_a_switchover_and_a_failover() -> None:
    course = [drill for drill in DRILLS if drill.course]
    assert any("scan-and-services" in drill.on_oracle for drill in course)
    assert [drill.procedure for drill in course[-2:]] == ["dr-switchover", "dr-failover"]


def test_every_procedure_has_a_drill_that_asks_for_its_steps() -> None:
    assert {drill.procedure for drill in DRILLS if drill.steps} == set(read_emergency_plan().procedures)


@pytest.mark.parametrize(
    ("old", "new", "expected_text"),
    [
        ("{clause: 3.1-one-A", "{clause: 3.1-both-A", "Unknown step"),
        ("struck power-supply", "struck", "mainboard"),
        (", done: backed-up", "", "a step needs"),
        ("principle: ", "principle: no", "Unknown principle"),
        ("[node-down]", "[node-gone]", "Unknown note"),
        ("par: 6", "par: 0", "par"),
    ],
)
def test_a_wrong_file_is_refused(tmp_path: Path, old: str, new: str, expected_text: str) -> None:
    (tmp_path / "own.yml").write_text((SCENARIOS / "gone-quiet.yml").read_text().replace(old, new))
    with pytest.raises(BadInput, match=expected_text):
        list(load_drills_from_folder(tmp_path, read_emergency_plan()))


@EACH
def test_a_long_standstill_does_not_pass(drill: Drill) -> None:
    seconds = 4 * drill.allowed_outage_s if drill.standstill else 17 * 60 + 60 * (drill.par > 10)
    assert marked(drill)["points"] == 100
    assert not marked(drill, ended=seconds, standstill=seconds)["passed"]


@pytest.mark.parametrize(
    ("kinds", "work", "points"),
    [
        (["hint"], {"skipped_steps": ["3.1-one-A"]}, 80),
        ([], {"ended": 11 * 60, "misordered_steps": ["3.1-one-A"]}, 80),
        ([], {"standstill": 450}, 75),
        (["wasted"] * 2, {}, 60),
        (["wasted"] * 3, {}, 50),
        (["rescued"], {}, 50),
        (["looked", "healed"], {}, 100),
    ],
)
def test_mistakes_reduce_the_score(kinds: list[str], work: dict[str, Any], points: int) -> None:
    drill = get_drill_by_name("gone-quiet")
    assert f"Score: {points}/100" in build_debriefing_text(drill, marked(drill, *kinds, **work))


@pytest.mark.parametrize("outcome", [Outcome.FAIL, Outcome.UNKNOWN])
def test_losing_data_or_the_proof_fails(outcome: Outcome) -> None:
    result = marked(DRILLS[0], outcome=outcome)
    assert result["points"] == 0
    assert "3 operations are missing" in build_debriefing_text(DRILLS[0], result)


@pytest.mark.parametrize(("data", "is_void"), [(Outcome.PASS, False), (Outcome.UNKNOWN, True)])
def test_an_overloaded_machine_fails_no_trainee(data: Outcome, is_void: bool) -> None:
    outcomes = {"overload": Outcome.UNKNOWN, "workload-ran": Outcome.FAIL, "lost-operations": data}
    findings = tuple(Finding(checker, outcome, "") for checker, outcome in outcomes.items())
    verdict = Verdict("", "", "", "standin", Outcome.UNKNOWN, findings, {}, {}, starved=True)
    result = score_drill_attempt(DRILLS[0], DrillScoreInputs(solved=True), [], RunResult(Path(), verdict, Path()))
    assert (result["void"], result["passed"]) == (is_void, not is_void)


def test_one_step_out_of_turn_costs_once() -> None:
    assert find_steps_done_out_of_order({"A": [90], "B": [10], "C": [20], "D": [30]}) == ["A"]
    assert find_steps_done_out_of_order({"A": [10], "B": [9]}) == [], "done together"
    assert find_steps_done_out_of_order({"start": [10, 30], "repair": [20], "restart": [10, 30]}) == []


def test_a_step_counts_if_it_was_done_to_every_server_during_the_drill() -> None:
    step, events = (
        GradedRunbookStep(clause="E", at="a b", done="repaired"),
        [DrillTimelineEvent(10, "repaired", "a"), DrillTimelineEvent(20, "repaired", "b")],
    )
    assert find_times_step_was_performed(None, step, "ab", events, 5) == [10, 20]
    assert find_times_step_was_performed(None, step, "ab", events, 15) is None


def test_one_answer_to_each_question_is_right() -> None:
    asked = quiz_questions(get_drill_by_name("blue-screen"))
    assert (
        sum("Right" in line for letters in ("aa", "BB", "cc") for line in feedback_for_quiz_answers(asked, letters))
        == 2
    )
    for letters in ("a", "az"):
        with pytest.raises(BadInput):
            list(feedback_for_quiz_answers(asked, letters))
