"""figures.csv: recovery time (RTO) wanted and reached by phase, and the loss (RPO) in operations, money and age."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from decimal import Decimal
from typing import NamedTuple

from lab.core.plugins import load_plugin
from lab.core.text import Text
from lab.plan.engine_note import SIMULATED
from lab.results.checkers.availability import planned_stops
from lab.results.checkers.data.operations import own_tables
from lab.results.checkers.plugin import CheckersPlugin
from lab.results.checkers.procedure import ESCALATION_PHASES, phases_of
from lab.results.history import acknowledged
from lab.training.dossier.run_summary import Scene
from lab.training.dossier.words import cells, name_of, words


class Timed(NamedTuple):
    """A recovery phase's limit (`wanted`) and duration (`reached`) in seconds, or None, and its level change."""

    phase: str
    wanted: float | None
    reached: float | None
    change: str = ""


def phases(scene: Scene) -> Iterator[Timed]:
    """Yield the timed phases of each level change, or else those after the run's first fault."""
    limits = scene.evidence.limits
    took = {(m.detail.get("change"), m.name): m.end - m.time for m in scene.evidence.marks("phase") if m.until}
    for change in limits.level_changes:
        yield from (
            Timed(phase, getattr(limits, f"{phase}_s"), took.get((change, phase)), change)
            for phase in phases_of(change)
        )
    if not limits.level_changes:
        reached = dict(_after_the_fault(scene))
        yield from (Timed(phase, None, reached.get(phase)) for phase in (*ESCALATION_PHASES, "return"))


def change_of_level(change: str) -> Text:
    """Format a level change such as `3 to 2` for display."""
    return Text("level {} to {}", "由 {} 级转为 {} 级").format(*change.split(" to "))


def lost_money(scene: Scene) -> Decimal | None:
    """Sum the yuan of the lost operations. None where it is unknown: the lab cannot tell a site's money."""
    evidence, lost = scene.evidence, scene.verdict.figures["lost"]
    if not lost or evidence.run.get("site"):
        return Decimal(0) if lost == 0 else None
    kept = {kind: {row["op_key"] for row in evidence.rows(name)} for kind, name in own_tables(evidence).items()}
    answers = [
        record.response or {} for record in acknowledged(evidence.history) if record.key not in kept[record.operation]
    ]
    return sum(map(load_plugin(CheckersPlugin).money, answers), Decimal(0))


def figure_rows(scenes: Sequence[Scene]) -> Iterator[Sequence[object]]:
    """Yield the header and rows of figures.csv."""
    yield cells(
        Text(
            "run|scenario|engine|figure|wanted (at most)|reached|unit|met",
            "场次|场景|数据库引擎|指标|目标值（上限）|实测值|单位|是否达标",
        )
    )
    for scene in scenes:
        run = (scene.number, scene.title, name_of("engine", scene.verdict.engine))
        for name, wanted, reached, unit in _figures(scene):
            met = "" if wanted is None or reached is None else words("met" if reached <= wanted else "unmet")
            yield *run, name, wanted, reached and round(reached, 2), words(f"unit.{unit}"), met


def _figures(scene: Scene) -> Iterator[tuple[str, float | None, float | Decimal | None, str]]:
    name = Text("RTO: longest outage", "RTO：最长中断")
    yield (
        Text("{} ({})", "{}（{}）").format(name, SIMULATED) if scene.verdict.figures.get("simulated") else name,
        scene.limit,
        scene.outage,
        "s",
    )
    for timing in phases(scene):
        name = Text("RTO: {}", "RTO：{}").format(words(f"phase.{timing.phase}"))
        yield (
            Text("{} ({})", "{}（{}）").format(name, change_of_level(timing.change)) if timing.change else name,
            timing.wanted,
            timing.reached,
            "s",
        )
    if scene.stopped:  # the limit is for each stop, and the figure is their sum
        limit = scene.evidence.limits.planned_stop_s * len(planned_stops(scene.evidence))
        yield (
            Text("{} ({})", "{}（{}）").format(Text("stop during the procedure", "处置停机"), SIMULATED),
            limit,
            scene.stopped,
            "s",
        )
    yield Text("RPO: operations lost", "RPO：丢失业务"), 0, scene.verdict.figures["lost"], "operations"
    yield Text("RPO: money lost", "RPO：丢失金额"), 0, lost_money(scene), "yuan"
    ages = [mark.detail["copy_age_s"] for mark in scene.evidence.marks("decision") if mark.detail.get("copy_age_s")]
    yield Text("RPO: age of the emergency copy", "RPO：应急数据滞后时间"), None, max(ages, default=None), "s"


def _after_the_fault(scene: Scene) -> Iterator[tuple[str, float]]:
    """Yield (phase, seconds) after the first fault. A phase ends at its first mark before the next fault."""
    evidence = scene.evidence
    since, until, *_ = [*(mark.time for mark in scene.faults), evidence.end, evidence.end]
    for phase, kinds in {
        "detect": ("detected",),
        "decide": ("decision",),
        "switch": ("takeover", "address_change"),
    }.items():
        if signs := [mark for mark in evidence.timeline if mark.kind in kinds and since <= mark.time <= until]:
            yield phase, signs[0].time - since
            since = signs[0].time
    if signs and (served := [record.time for record in acknowledged(evidence.history) if record.time > since]):
        yield "verify", min(served) - since
    if scene.steps and evidence.marks("takeover") and since < scene.steps[0].time:  # they bring the failed node back
        yield "return", max(mark.end for mark in scene.steps) - scene.steps[0].time
