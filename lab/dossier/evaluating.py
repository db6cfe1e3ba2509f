"""Forms 09 to 12: marks, conclusion, corrective actions and revisions (GB/T 38645-2020, tables A.9 and A.10)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise
from typing import Any

from lab.checkers.afternoon import Afternoon
from lab.dossier import afternoon
from lab.dossier.choosing import started
from lab.dossier.details import CorrectiveAction
from lab.dossier.exercise import Exercise
from lab.dossier.figures import phases
from lab.dossier.form import Block, fields, heading, overview, signatures, table
from lab.dossier.planning import evaluators, healthy
from lab.dossier.scene import Scene, drill_record, outcome_of, plan_of
from lab.dossier.words import LINES, NONE, cells, cited, dated, day, listed, seconds, words
from lab.plan.catalogue import read_catalogue
from lab.text import COLON, Text
from lab.verdict import Outcome

MARKS = {True: "3", False: "1", None: ""}  # of 1 poor, 3 adequate, 5 excellent; excellence is for people to award
Measured = tuple[str, bool | None]


def evaluation(exercise: Exercise) -> Iterator[Block]:
    """Table A.9. A mark is proposed only where a figure was measured against a target."""
    yield from overview(exercise)
    yield from evaluators(exercise)
    yield heading("evaluation")
    measured = (
        {number: (NONE, None) for number in range(1, 10)} | dict(_measured(exercise)) | dict(_of_people(exercise))
    )
    rows = [(number, *cells(f"item.{number}"), figure, MARKS[met]) for number, (figure, met) in measured.items()]
    yield table("evaluation.columns", (6, 16, 24, 25, 10, 8, 11), rows)
    yield words("evaluation.note")
    yield signatures("evaluation.signers")


def summary(exercise: Exercise) -> Iterator[Block]:
    """Table A.10."""
    yield from overview(exercise)
    yield heading("summary.figures")
    yield table("summary.columns", (6, 31, 9, 10, 9, 10, 10, 15), [_figures(exercise, one) for one in exercise.scenes])
    yield words("summary.note")
    for scene in exercise.scenes:
        if scene.afternoon:
            stored = {row["op_key"] for row in (scene.evidence.final or {}).get("operations", ())}
            yield from afternoon.results(scene.afternoon, afternoon.afternoon_of(exercise.last_time(scene)), stored)
            yield from afternoon.feedback(scene.afternoon)
    yield heading("summary.conclusion")
    team = listed(one.name for one in exercise.people if one.group == "evaluation")
    count = sum(len(scene.findings) for scene in exercise.scenes)
    problems = words("summary.problems", count) if count else words("actions.none")
    yield fields("summary.fields", "", "", team, exercise.result, LINES.join(_went_well(exercise)), problems)
    yield signatures("cover.signers")


def actions(exercise: Exercise) -> Iterator[Block]:
    """Each finding, and the later run that proves it mended."""
    rows = [row for scene in exercise.scenes for row in _actions(exercise, scene)]
    yield words("actions.note" if rows else "actions.none")
    yield table("actions.columns", (12, 27, 13, 14, 9, 11, 14), rows, blank=4)
    for scene in exercise.scenes:
        last = exercise.last_time(scene)
        if last and outcome_of(last) is not Outcome.PASS and scene.outcome is Outcome.PASS:
            yield words("actions.earlier", scene.number, dated(exercise.began(last)))
    yield signatures("plan.signers")


def revision(exercise: Exercise) -> Iterator[Block]:
    """How the plan's text changed: from the version rehearsed before to this exercise's, and on to today's."""
    first, today = exercise.scenes[0].stored, read_catalogue()
    older = (
        run
        for run in reversed(exercise.stored)
        if started(run) < started(first) and run.run.get("plan_hash") != first.run.get("plan_hash")
    )
    runs = [*filter(None, [next(exercise.sealed(older), None)]), *(scene.stored for scene in exercise.scenes)]
    versions = [*((exercise.began(run), plan_of(run.path)) for run in runs), (exercise.made, today.wording())]
    rows = [
        (cited(name), _worded(old.get(name)), _worded(new.get(name)), day(since))
        for (_, old), (since, new) in pairwise(one for one in versions if one[1])
        for name in old | new
        if old.get(name) != new.get(name)
    ]
    yield fields("revision.head", exercise.details.plan_version, first.run.get("plan_hash", ""), today.hash)
    yield words("revision.note" if rows else "revision.none")
    yield table("revision.columns", (13, 28, 28, 16, 15), rows, blank=4)
    yield signatures("cover.signers")


def _measured(exercise: Exercise) -> Iterator[tuple[int, Measured]]:
    scenes = exercise.scenes
    if owed := [(scene, clause) for scene in scenes if not scene.record for clause in scene.owed]:
        done = sum(
            any(m.clause == clause and m.detail.get("status") == "ok" for m in one.steps) for one, clause in owed
        )
        yield 1, (words("measured.steps", done, len(owed)), done == len(owed))
    if noticed := [
        one for scene in scenes for one in phases(scene) if one.phase == "detect" and one.reached is not None
    ]:
        in_time = [(one.reached or 0) <= one.wanted for one in noticed if one.wanted]
        yield (
            2,
            (
                words("measured.noticed", seconds(max(one.reached or 0 for one in noticed))),
                all(in_time) if in_time else None,
            ),
        )
    well = sum(healthy(scene, "before") and healthy(scene, "after") for scene in scenes)
    yield 7, (words("measured.healthy", well, len(scenes)), well == len(scenes))
    passed, lost = sum(one.outcome is Outcome.PASS for one in scenes), [one.verdict.figures["lost"] for one in scenes]
    yield 8, (words("measured.passed", passed, len(scenes), NONE if None in lost else sum(lost)), passed == len(scenes))
    yield 9, (words("measured.minutes", f"{sum(one.evidence.end for one in scenes) / 60:.1f}"), None)


def _of_people(exercise: Exercise) -> Iterator[tuple[int, Measured]]:
    """Only a drill or an exercise with staff says anything about people."""
    for staff in exercise.afternoons:
        yield from _of_staff(staff)
    if records := [scene.record for scene in exercise.drills]:
        solved, hints = (sum(one[name] for one in records) for name in ("solved", "hints"))
        yield 3, (words("measured.solved", solved, len(records), hints), solved == len(records))
        marks = LINES.join(words("record.mark", one["who"], one["points"], one["hints"]) for one in records)
        yield 5, (marks, all(one["passed"] for one in records))


def _of_staff(one: Afternoon) -> Iterator[tuple[int, Measured]]:
    spans = [span for change in one.changes for span in one.phases(change) if span.name == "declare"]
    if took := [span.end - span.begin for span in spans if span.end is not None]:
        yield 4, (words("measured.declared", len(took), seconds(round(max(took)))), None)
    if kept := [mark.detail["kept"] for mark in one.ticks()]:
        yield 5, (words("measured.ticks", sum(kept), len(kept)), all(kept))
    if injects := one.of("inject"):
        yield 6, (words("measured.injects", len(one.of("handled")), len(injects)), None)


def _figures(exercise: Exercise, scene: Scene) -> Sequence[object]:
    figures, before = scene.verdict.figures, NONE
    if (last := exercise.last_time(scene)) and last.verdict:
        outage = drill_record(last.path).get("standstill_s", last.verdict.figures.get("outage_s"))
        before = LINES.join(
            [f"{exercise.began(last):%Y-%m-%d}", words(f"outcome.{outcome_of(last)}") + " " + seconds(outage)]
        )
    lost = f"{NONE if figures['lost'] is None else figures['lost']} / {figures['operations']}"
    times = map(seconds, (scene.outage, scene.limit, scene.stopped and round(scene.stopped)))
    return scene.number, scene.title, words(f"outcome.{scene.outcome}"), *times, lost, before


def _went_well(exercise: Exercise) -> Iterator[str]:
    scenes = exercise.scenes
    if in_time := sum(one.outage is not None and one.outage <= (one.limit or 0) for one in scenes):
        yield words("well.in_time", in_time, len(scenes))
    if all(one.verdict.figures["lost"] == 0 for one in scenes):
        yield words("well.kept", sum(one.verdict.figures["operations"] for one in scenes))
    checks = [finding.verdict for one in scenes for finding in one.verdict.findings]
    yield words("well.checks", checks.count(Outcome.PASS), len(checks))


def _actions(exercise: Exercise, scene: Scene) -> Iterator[Sequence[str]]:
    later = exercise.mended_by(scene) if scene.findings else None
    proof = words("actions.mended", dated(exercise.began(later))) if later else words("actions.open")
    for count, (finding, clauses) in enumerate(scene.findings, 1):
        number = f"{scene.at(0):%Y%m%d-%H%M%S}-{count}"
        action = exercise.details.actions.get(number, CorrectiveAction())
        yield (
            number.replace("-", "-\n", 1),
            words("scene", scene.number, finding),
            clauses,
            action.action,
            action.who,
            str(action.until),
            proof,
        )


def _worded(clause: Mapping[str, Any] | None) -> str:
    if clause is None:
        return NONE
    return COLON.join([read_catalogue().roles.get(clause["who"], clause["who"]), Text(clause["en"], clause["zh"])])
