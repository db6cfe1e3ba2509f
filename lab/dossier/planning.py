"""Forms 00 to 05: the cover, and what an exercise is planned by (GB/T 38645-2020, tables A.1 to A.6)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import groupby
from math import inf
from typing import get_args

from lab.dossier.afternoon import told
from lab.dossier.details import Group
from lab.dossier.due import by_procedure, next_date
from lab.dossier.exercise import Exercise
from lab.dossier.figures import phases
from lab.dossier.form import Block, Form, FormTable, Heading, fields, heading, overview, signatures, table
from lab.dossier.scene import Scene, fault_text, outcome_of
from lab.dossier.words import (
    LINES,
    NONE,
    cells,
    cited,
    dated,
    day,
    listed,
    question,
    seconds,
    servers,
    without_ids,
    words,
)
from lab.drills.grading import PASS
from lab.plan.catalogue import read_catalogue
from lab.plan.clause import Hand, Kind
from lab.plan.engine_note import NOTES
from lab.seal.runs import LIMITS_OF_A_SEAL
from lab.text import COLON, SEMICOLON
from lab.verdict import Outcome


def cover(exercise: Exercise) -> Iterator[Block]:
    """What was done, with what result, and what that is worth."""
    details, others = exercise.details, exercise.left_out
    hashes = listed(scene.evidence.run.get("plan_hash", "") for scene in exercise.scenes)
    red = sum(outcome_of(run) is not Outcome.PASS for run in others)
    where = (details.hospital, exercise.title, exercise.period, words("replica"), exercise.performers, exercise.engines)
    missing = words("missing", len(exercise.missing)) if exercise.missing else ""
    result = listed([exercise.result, missing, words("left_out", len(others), red) if others else ""], LINES)
    yield fields("cover.fields", *where, details.plan_version, hashes, result, exercise.signer, exercise.digest)
    yield LIMITS_OF_A_SEAL
    yield signatures("cover.signers")
    titles = [Form(f"{number:02}", ()).title for number in range(1, 13)]
    yield fields("contents", LINES.join(titles), words("attachments"))
    yield words("made", dated(exercise.made))
    yield words("editions")


def yearly_plan(exercise: Exercise) -> Iterator[Block]:
    """Table A.1: every procedure, by the day on which its proof runs out."""
    plan, rows = read_catalogue(), []
    for number, (name, proofs) in enumerate(by_procedure(exercise.proofs).items(), 1):
        due = sum(bool(one.why) for one in proofs)
        when = words("year.now", due) if due else words("year.by", day(next_date(proofs, exercise.made.date())))
        roles = listed(plan.roles[one.clause.who] for one in proofs if one.clause.who != "automatic")
        purpose = words("year.purpose", proofs[0].clause.section, len(proofs))
        rows.append((number, plan.title(name), purpose, words("year.kind"), when, roles, words("year.course")))
    yield words("year.note", day(exercise.made))
    yield table("year.columns", (6, 14, 13, 11, 15, 18, 14, 9), rows, blank=1)
    yield signatures("plan.signers")


def programme(exercise: Exercise) -> Iterator[Block]:
    """Table A.2."""
    yield from overview(exercise)
    yield heading("teams")
    members = {group: listed(one.name for one in exercise.people if one.group == group) for group in get_args(Group)}
    yield table("teams.columns", (24, 42, 34), [(*cells(f"group.{group}"), names) for group, names in members.items()])
    yield heading("programme.content")
    scenes = LINES.join(scene.heading for scene in exercise.scenes)
    back = [one.title + COLON + without_ids(one.back_out) for one in exercise.procedures if one.back_out]
    rules = (words("programme.course"), "", words("programme.rules"), words("programme.abort"))
    yield fields("programme.fields", "", "", scenes, *rules, LINES.join([words("programme.back"), *back]))
    yield signatures("plan.signers")


def support(exercise: Exercise) -> Iterator[Block]:
    """Table A.3."""
    details, runs = exercise.details, [scene.evidence.run for scene in exercise.scenes]
    yield fields("support.head", exercise.title, words("replica"), "", "", details.department)
    machines = listed(
        words("machine", *sizes) for run in runs if len(sizes := run.get("machine", "").split()[::2]) == 2
    )
    commits = listed(
        run.get("git", {}).get("commit", "")[:10] + (words("modified") if run.get("git", {}).get("changed") else "")
        for run in runs
    )
    tools = words("support.tools", commits or NONE, exercise.engines)
    checked = words("support.checked", sum(healthy(scene, "before") for scene in exercise.scenes), len(runs))
    people = listed(one.name for one in exercise.people if one.group in ("support", "technical"))
    yield fields("support.fields", people, "", details.place, machines, "", tools, words("support.safety"), checked)
    yield from dict.fromkeys(NOTES[run["engine"]] for run in runs if run["engine"] in NOTES)
    yield signatures("plan.signers")


def scheme(exercise: Exercise) -> Iterator[Block]:
    """Table A.4, with the limits that each run stored before its first fault."""
    yield fields("scheme.head", "", "", exercise.title, words("scheme.method"))
    yield from evaluators(exercise)
    yield heading("scheme.limits")
    rows = [
        (one.number, one.title, seconds(one.limit), 0, listed(_further_limits(one), SEMICOLON) or NONE)
        for one in exercise.scenes
    ]
    yield table("scheme.columns", (8, 42, 12, 10, 28), rows)
    asked = defaultdict(list)
    for scene in exercise.scenes:
        for finding in scene.verdict.findings:
            asked[question(finding.checker)].append(str(scene.number))
    yield heading("scheme.criteria")
    where = {text: words("all") if len(some) == len(exercise.scenes) else listed(some) for text, some in asked.items()}
    yield table("criteria.columns", (8, 66, 26), [(number, *row) for number, row in enumerate(where.items(), 1)])


def script(exercise: Exercise) -> Iterator[Block]:
    """Table A.6: the steps of each run."""
    yield from overview(exercise)
    yield words("script.note")
    for scene in exercise.scenes:
        yield Heading(scene.heading)
        yield table("script.columns", (14, 8, 13, 22, 31, 12), _script(scene))


def evaluators(exercise: Exercise) -> tuple[Heading, FormTable]:
    """The evaluation team, with room for more."""
    named = [(one.name, one.department) for one in exercise.people if one.group == "evaluation"]
    return heading("evaluators"), table("evaluators.columns", (24, 30, 20, 26), named, blank=max(1, 2 - len(named)))


def healthy(scene: Scene, when: str) -> bool:
    """Whether every look at the replica `before` or `after` found it well."""
    return {mark.detail.get("healthy") for mark in scene.evidence.marks("steady") if mark.name == when} == {True}


def _further_limits(scene: Scene) -> Iterator[str]:
    if scene.stopped and not scene.record:
        yield words("figure.stopped") + " " + seconds(scene.evidence.limits.planned_stop_s)
    yield from (words(f"phase.{one.phase}") + " " + seconds(one.wanted) for one in phases(scene) if one.wanted)
    if scene.drill:
        yield words("scheme.drill", f"{scene.drill.par:g}", PASS)
    elif (plan := scene.evidence.run.get("plan_limits")) and scene.evidence.limits.rto_s != plan["rto_s"]:
        yield words("scheme.other", seconds(scene.evidence.run["plan_limits"]["rto_s"]))


def _script(scene: Scene) -> Iterator[Sequence[str]]:
    """In the order in which it happened; steps without a recorded moment come last."""
    clauses, zero = read_catalogue().clauses, min((mark.time for mark in scene.faults), default=0.0)
    began, lab = {mark.clause: mark.time for mark in reversed(scene.steps)}, words("software")
    automatic = [name for name in scene.clauses if name in clauses and clauses[name].kind is Kind.AUTOMATIC]
    rows = [(mark.time, True, [NONE, lab, fault_text(mark), *cells("script.inject")]) for mark in scene.faults]
    if scene.drill:
        ticket = [NONE, scene.record["who"], scene.drill.ticket, words("script.solve"), words("script.passes", PASS)]
        rows.append((inf, False, ticket))
    for mark in scene.afternoon.of("declared") if scene.afternoon else ():
        rows.append((mark.time, True, [NONE, words("seat.command"), told(mark), NONE, words("script.in_turn")]))
    for name in dict.fromkeys([*automatic, *scene.owed]):
        rows.append((began.get(name, zero if name in automatic else inf), name in began, _step(scene, name)))
    for time, recorded, (clause, *rest) in sorted(rows, key=lambda row: row[0]):
        yield clause, seconds(round(time - zero)) if recorded else NONE, *rest
    yield NONE, NONE, lab, words("script.compare"), NONE, words("script.back", seconds(scene.limit))


def _step(scene: Scene, name: str) -> list[str]:
    clause = read_catalogue().clauses.get(name)
    expected = "restorable" if name == scene.evidence.owed.backup else "in_turn" if name in scene.owed else "unaided"
    commands = LINES.join(_commands(clause.hand if clause else ()))
    return [cited(name), scene.who(name), scene.text(name), commands or NONE, words(f"script.{expected}")]


def _commands(hands: Sequence[Hand]) -> Iterator[str]:
    for hosts, some in groupby(hands, lambda hand: hand.at):
        yield from [servers(hosts) + COLON] if hosts else []
        yield from (hand.run or words(f"power.{hand.power}") for hand in some)
