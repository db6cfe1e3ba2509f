"""How a rehearsal's outage has developed from run to run."""

from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput, RunDataIncomplete
from lab.core.text import _
from lab.results.analysis.phases import MILESTONES, list_first_recovery
from lab.results.measurement import is_measurement
from lab.results.metadata import GitState
from lab.results.run_data import load_run_data
from lab.results.store import StoredRun

MAX_RUNS = 20  # the newest runs of each rehearsal
FIGURES = ("outage_s", "outage_group", "outage_limit_s", "planned_s", "planned_longest_s", "planned_limit_s")
WIDTH, HEIGHT, LEFT, TOP = 1120.0, 150.0, 60.0, 14.0


@dataclass(frozen=True)
class RunResultForTrend:
    """The result and measured times of one run, for comparison with other runs of the same rehearsal.

    `moments` maps the name of each recovery event to the seconds since the first fault.
    """

    started: str
    commit: str
    machine: str
    verdict: str
    outage_s: float | None
    path: Path
    moments: dict[str, float] = field(default_factory=dict)
    planned_s: float | None = None
    planned_longest_s: float | None = None
    simulated: bool = False
    outage_group: str | None = None
    outage_limit_s: float | None = None
    planned_limit_s: float | None = None

    def as_dict(self) -> dict[str, Any]:
        """Return the run's measurements as a dictionary that can be written as JSON."""
        return {**asdict(self), "path": str(self.path)}


RehearsalKey = tuple[str, str, str, str]  # procedure, trigger, target, engine


def trends_by_rehearsal(
    runs: Sequence[StoredRun], *, with_milestones: bool = True
) -> dict[RehearsalKey, list[RunResultForTrend]]:
    """Group the runs by rehearsal, and return the result and outage time of each recent run.

    Runs stay in the given order. If `with_milestones` is true, also read the times of recovery events,
    such as the failover, which is slower.
    """
    stored: dict[RehearsalKey, list[StoredRun]] = defaultdict(list)
    for run in runs:
        if run.verdict:
            stored[key_for_grouping_runs(run)].append(run)
    return {
        name: build_trend_points_for_newest_runs(group, with_milestones=with_milestones)
        for name, group in sorted(stored.items())
    }


def build_trend_points_for_newest_runs(
    runs: Sequence[StoredRun], *, with_milestones: bool = False
) -> list[RunResultForTrend]:
    """Return one data point, with the verdict and the outage time, for each of the newest runs.

    If `with_milestones` is true, also read the times of the recovery events, which is slower.
    """
    return [_build_trend_point(run, with_milestones) for run in runs[-MAX_RUNS:]]


def key_for_grouping_runs(run: StoredRun) -> RehearsalKey:
    """Return the tuple (procedure, trigger, target, engine) that identifies what a run rehearsed.

    Runs with the same tuple repeat the same test, so their results can be compared.
    """
    return run.run.procedure, run.run.trigger, run.run.target, run.run.engine


def name_of_rehearsal(run: StoredRun) -> str:
    """Return the name of a run's rehearsal, such as `3.1-one-node: power-loss, active`."""
    procedure, trigger, target, _engine = key_for_grouping_runs(run)
    return f"{procedure}: {trigger}, {target}".removesuffix(", ")


def compare_outage_with_previous_run(points: Sequence[RunResultForTrend]) -> str:
    """Return text that says how much longer or shorter the outage was than in the previous run.

    Return an empty string unless both the newest run and an earlier run have a measured outage time.
    """
    measured = [point for point in points if point.outage_s is not None]
    if len(measured) < 2 or measured[-1] is not points[-1]:
        return ""
    last, now = measured[-2:]
    difference = (now.outage_s or 0) - (last.outage_s or 0)
    comparison = (
        _("{:.1f} s {} than").format(abs(difference), _("longer") if difference > 0 else _("shorter"))
        if abs(difference) >= 0.05
        else _("as long as")
    )
    return _("{} in the last run, of {} (commit {})").format(
        comparison, last.started[:16].replace("T", " "), last.commit or _("unknown")
    )


@dataclass(frozen=True)
class TrendChart:
    """A chart of a rehearsal's outages. `dots` are (x, y, CSS class, title); `ticks` are (y, label)."""

    dots: tuple[tuple[float, float, str, str], ...]
    ticks: tuple[tuple[float, str], ...]
    width: float = WIDTH
    height: float = HEIGHT
    left: float = LEFT


def build_outage_trend_chart(points: Sequence[RunResultForTrend]) -> TrendChart | None:
    """Build a chart with one dot for the outage time of each run.

    Return None if fewer than two runs have a measured outage time.
    """
    measured = [(point, point.outage_s) for point in points if point.outage_s is not None]
    if len(measured) < 2:
        return None
    longest = max(outage for _, outage in measured) or 1.0
    height, step = HEIGHT - 2 * TOP, (WIDTH - LEFT - 2 * TOP) / (len(measured) - 1)
    dots = tuple(
        (
            round(LEFT + TOP + number * step, 1),
            round(TOP + height * (1 - outage / longest), 1),
            point.verdict,
            _("{}, commit {}: {:.2f} s").format(
                point.started[:16].replace("T", " "), point.commit or _("unknown"), outage
            ),
        )
        for number, (point, outage) in enumerate(measured)
    )
    return TrendChart(dots, tuple((TOP + height * (1 - share), f"{longest * share:.1f} s") for share in (0, 0.5, 1)))


def _build_trend_point(run: StoredRun, with_milestones: bool) -> RunResultForTrend:
    git = run.run.git or GitState()
    verdict = run.verdict
    figures: dict[str, Any] = {name: verdict and verdict.figures.get(name) for name in FIGURES}
    return RunResultForTrend(
        started=run.run.started,
        commit=git.commit[:8] + ("+" if git.changed else ""),
        machine=run.run.machine,
        verdict=str(verdict.verdict) if verdict else "",
        **figures,
        simulated=bool(verdict and verdict.figures.get("simulated")),
        path=run.path,
        moments=_read_milestone_times(run) if with_milestones and not is_measurement(run.run) else {},
    )


def _read_milestone_times(run: StoredRun) -> dict[str, float]:
    """Return the verdict's milestones. For a verdict that has none, find them in the ledger, which is much slower."""
    milestones = run.verdict.figures.get(MILESTONES) if run.verdict else None
    with suppress(RunDataIncomplete, BadInput, TypeError, ValueError):
        return dict(
            list_first_recovery(load_run_data(run.path, with_tables=False)) if milestones is None else milestones
        )
    return {}
