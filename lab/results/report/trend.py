"""How a rehearsal's outage has developed from run to run."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.report.phases import phases
from lab.results.run_data import load_evidence
from lab.results.store import StoredRun

SHOWN = 20  # the newest runs of each rehearsal
WIDTH, HEIGHT, LEFT, TOP = 1120.0, 150.0, 60.0, 14.0


@dataclass(frozen=True)
class TrendPoint:
    """One run. outage_s, planned_s, simulated: the verdict's figures. moments: seconds after the first fault."""

    started: str
    commit: str
    machine: str
    verdict: str
    outage_s: float | None
    path: Path
    moments: dict[str, float] = field(default_factory=dict)
    planned_s: float | None = None
    simulated: bool = False

    def as_dict(self) -> dict[str, Any]:
        """Plain values, for --json."""
        return {**asdict(self), "path": str(self.path)}


Rehearsal = tuple[str, str, str, str]  # procedure, trigger, target, engine


def trends(runs: Sequence[StoredRun], *, moments: bool = True) -> dict[Rehearsal, list[TrendPoint]]:
    """The newest runs of each rehearsal, oldest first. moments: as for `points_of`."""
    stored: dict[Rehearsal, list[StoredRun]] = defaultdict(list)
    for run in runs:
        if run.verdict:
            stored[rehearsal_of(run)].append(run)
    return {name: points_of(own, moments=moments) for name, own in sorted(stored.items())}


def points_of(runs: Sequence[StoredRun], *, moments: bool = False) -> list[TrendPoint]:
    """The newest of these runs. moments: whether to look up where the time went, too, which takes longer."""
    return [_point(run, moments) for run in runs[-SHOWN:]]


def rehearsal_of(run: StoredRun) -> Rehearsal:
    """Whatever has to be equal for two runs to be comparable."""
    procedure, trigger, target, engine = (str(run.run.get(n, "")) for n in ("procedure", "trigger", "target", "engine"))
    return procedure, trigger, target, engine


def compared_with_the_last(points: Sequence[TrendPoint]) -> str:
    """The last point with the one before: `0.4 s longer than in the last run, of 2026-12-18 04:10 (commit 67ba61a4)`;
    empty where there is nothing to compare."""
    known = [point for point in points if point.outage_s is not None]
    if len(known) < 2 or known[-1] is not points[-1]:
        return ""
    last, now = known[-2:]
    more = (now.outage_s or 0) - (last.outage_s or 0)
    word = (
        Text("{:.1f} s {} than", "{1} {0:.1f} 秒").format(
            abs(more), Text("longer", "长") if more > 0 else Text("shorter", "短")
        )
        if abs(more) >= 0.05
        else Text("as long as", "持平")
    )
    return Text("{} in the last run, of {} (commit {})", "与上次（{1}，提交 {2}）相比{0}").format(
        word, last.started[:16].replace("T", " "), last.commit or Text("unknown", "未知")
    )


@dataclass(frozen=True)
class Picture:
    """The outages of a rehearsal's runs from left to right. dots: x, y, class, words; ticks: y, words."""

    dots: tuple[tuple[float, float, str, str], ...]
    ticks: tuple[tuple[float, str], ...]
    width: float = WIDTH
    height: float = HEIGHT
    left: float = LEFT


def picture(points: Sequence[TrendPoint]) -> Picture | None:
    """None where fewer than two runs have an outage."""
    known = [(point, point.outage_s) for point in points if point.outage_s is not None]
    if len(known) < 2:
        return None
    most = max(outage for _, outage in known) or 1.0
    room, step = HEIGHT - 2 * TOP, (WIDTH - LEFT - 2 * TOP) / (len(known) - 1)
    dots = tuple(
        (
            round(LEFT + TOP + number * step, 1),
            round(TOP + room * (1 - outage / most), 1),
            point.verdict,
            Text("{}, commit {}: {:.2f} s", "{}，提交 {}：{:.2f} 秒").format(
                point.started[:16].replace("T", " "), point.commit or Text("unknown", "未知"), outage
            ),
        )
        for number, (point, outage) in enumerate(known)
    )
    return Picture(dots, tuple((TOP + room * (1 - share), f"{most * share:.1f} s") for share in (0, 0.5, 1)))


def _point(run: StoredRun, moments: bool) -> TrendPoint:
    git, verdict = run.run.get("git") or {}, run.verdict
    return TrendPoint(
        started=str(run.run.get("started", "")),
        commit=str(git.get("commit", ""))[:8] + ("+" if git.get("changed") else ""),
        machine=str(run.run.get("machine", "")),
        verdict=str(verdict.verdict) if verdict else "",
        outage_s=verdict.figures.get("outage_s") if verdict else None,
        planned_s=verdict.figures.get("planned_s") if verdict else None,
        simulated=bool(verdict and verdict.figures.get("simulated")),
        path=run.path,
        moments=_moments(run.path) if moments else {},
    )


def _moments(path: Path) -> dict[str, float]:
    with suppress(CannotJudge):
        return {phase.name: round(phase.since, 2) for phase in phases(load_evidence(path)) if phase.fault == 1}
    return {}
