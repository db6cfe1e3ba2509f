"""The overview of a suite: `runs/index.html`, a single HTML file with one row for each rehearsal."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import quote

from lab.core.errors import BadInput, LabError
from lab.core.settings import runs_root_folder
from lab.core.text import _, labelled
from lab.plan.catalogue import EmergencyPlan, read_emergency_plan
from lab.plan.engine_note import NO_DATA_GUARD, NO_RAC, describe_engine_limitations
from lab.rehearsal.suites.coverage import ClauseProver
from lab.results.analysis.availability import ClientGroupAvailability, compute_availability
from lab.results.database_clients import describe_database_clients
from lab.results.departures import PlanComparison, compare_run_with_plan, merge_findings
from lab.results.details import FaultDetail
from lab.results.metadata import RunMetadata
from lab.results.report.page import make_jinja_environment, translate_report
from lab.results.report.span import ChartTimeAxis
from lab.results.report.table import (
    LEGEND,
    footnotes_for_simulated_times,
    format_outage_times,
    list_notes,
    name_worst_affected_group,
)
from lab.results.report.trend import (
    TrendChart,
    build_outage_trend_chart,
    build_trend_points_for_newest_runs,
    compare_outage_with_previous_run,
    key_for_grouping_runs,
    name_of_rehearsal,
)
from lab.results.run_data import load_run_data
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.results.store import (
    FINISHED,
    StoredRun,
    describe_unreadable_run,
    list_unverified_runs,
    read_stored_run,
    start_order,
    write_suite_file,
)
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Outcome, worst_outcome

TREND_RUNS = 8  # the dots of one row's trend
# Besides the rehearsal and the engine, these values of run.json are the same in all runs of one trend.
SHOWN_FIRST = ("seal", "assertions", "completed")  # these findings usually explain all the others
DAMAGED_RUN_ERRORS = (LabError, OSError, ValueError, LookupError, TypeError, AttributeError)

RehearsalRun = tuple[str, Path | None]  # the name of a rehearsal, and the folder of its run, if it has one
# The runs of each rehearsal on each engine, oldest first. Their verdicts and seals have not been read.
RunsByRehearsal = Mapping[tuple[str, ...], Sequence[StoredRun]]


@dataclass
class OverviewRow:
    """What the overview shows of one rehearsal.

    Attributes:
        run: The stored run, or None if the rehearsal has none.
        notes: The reasons for a failure, and any warnings.
        groups: The periods of service and outage of each group of clients. They are drawn as the timeline.
        proved_clauses: The ids of the plan clauses that the run performed and checked.
        comparison: Text that compares the outage with that of the previous comparable run.
        plan_comparison: Where the run left the plan; None if its data were not read.
    """

    name: str
    run: StoredRun | None = None
    outcome: Outcome = Outcome.UNKNOWN
    notes: list[str] = field(default_factory=list)
    figures: Mapping[str, Any] = field(default_factory=dict)
    groups: Sequence[ClientGroupAvailability] = ()
    faults: Sequence[TimelineEntry[FaultDetail]] = ()
    duration_s: float = 0.0
    proved_clauses: Sequence[str] = ()
    trend: TrendChart | None = None
    comparison: str = ""
    plan_comparison: PlanComparison | None = None

    @property
    def title(self) -> str:
        """The title of the rehearsal's procedure."""
        return read_emergency_plan().title(self.name.partition(": ")[0])

    @property
    def what_broke(self) -> str:
        """The faults in words, or "" if the run does not say."""
        return self.run.verdict.summary.get("broke", "") if self.figures and self.run and self.run.verdict else ""

    @property
    def over_limit(self) -> list[str]:
        """A sentence for each limit that the run would have missed by the plan as written."""
        times = self.plan_comparison.times if self.plan_comparison else ()
        return [time.sentence for time in times if time.is_over_limit]

    @property
    def drawn_states(self) -> set[str]:
        """The states of service that the timeline shows."""
        return {state for group in self.groups for state, periods in group.periods.items() if periods}

    @property
    def time_axis(self) -> ChartTimeAxis:
        """The time range of the timeline: all faults, and the time in which the service was measured."""
        periods = [period for group in self.groups for periods in group.periods.values() for period in periods]
        times = [*(time for period in periods for time in period), *(fault.time for fault in self.faults)]
        return ChartTimeAxis(min(times, default=0.0), max(times, default=0.0))

    @property
    def report_link(self) -> str:
        """The URL of the run's report, relative to `runs/`. It is empty if that folder has no such report."""
        with suppress(ValueError, OSError):
            if self.run:
                report = (self.run.path / "report.html").resolve(strict=True)
                return quote(str(report.relative_to(runs_root_folder().resolve())))
        return ""


class Overview(NamedTuple):
    """A written overview. `over_limit` has a sentence for each limit that the plan as written would miss."""

    path: Path
    outcome: Outcome
    over_limit: list[str]


def write_overview(
    rehearsals: Sequence[RehearsalRun], errors: Sequence[str] = (), title: str = _("Results of the rehearsals")
) -> Overview:
    """Write `runs/index.html` in the reader's language, and return its path and the overall verdict.

    The verdict is "pass" only if all `rehearsals` have passed and there are no `errors`. The newest runs of
    other rehearsals are listed separately, and do not count. Raises BadInput if the file cannot be written.
    """
    plan, stored = read_emergency_plan(), _group_stored_runs()
    rows = [_build_row_with_charts(name, path, plan, stored) for name, path in rehearsals]
    runs = [row.run for row in rows if row.run]
    shown = {run.path for run in runs}
    other_runs = [group[-1] for group in stored.values() if shown.isdisjoint(run.path for run in group)]
    others = [_build_row(name_of_rehearsal(run), run.path) for run in other_runs]
    outcome = worst_outcome([*(row.outcome for row in rows), Outcome.UNKNOWN if errors or not rows else Outcome.PASS])
    comparisons = [row.plan_comparison for row in rows if row.plan_comparison]
    for row in (*rows, *others):
        _translate_linked_report(row)
    template = make_jinja_environment().get_template("overview.html.j2")
    page = template.render(
        title=title,
        outcome=outcome,
        errors=errors,
        rows=rows,
        others=sorted(others, key=lambda row: row.name),
        drawn=set().union(*(row.drawn_states for row in rows)),
        plan=plan,
        comparisons=comparisons,
        plan_findings=merge_findings(comparisons),
        proved={clause: row for row in reversed(rows) for clause in row.proved_clauses},
        format_outage_times=format_outage_times,
        name_group=name_worst_affected_group,
        footnotes=[LEGEND, *footnotes_for_simulated_times(row.figures for row in (*rows, *others))],
        in_other_shards={name for run in runs for name in run.run.wanted} - {row.name for row in rows},
        **_describe_conditions([run for run in runs if run.verdict and not run.seal.changes]),
    )
    try:
        path = write_suite_file("index.html", page)
    except OSError as error:
        todo = _("Make the folder writable, then run `lab report --index`")
        raise BadInput(_("The overview cannot be written"), where=str(error), todo=todo) from None
    return Overview(path, outcome, [labelled(row.name, text) for row in rows for text in row.over_limit])


def write_newest_overview() -> Overview:
    """Write `runs/index.html` from the newest stored run of each rehearsal, and return its path and verdict.

    A rehearsal of the last suite that has no run is shown as not rehearsed. Raises BadInput if no run is stored.
    """
    newest = sorted((runs[-1] for runs in _group_stored_runs().values()), key=start_order)
    if not newest:
        raise BadInput(_("No stored run"), where=str(runs_root_folder()), todo=_("Rehearse first"))
    rehearsals: list[RehearsalRun] = [(name_of_rehearsal(run), run.path) for run in newest]
    wanted = _read_and_verify_run(newest[-1].path).run.wanted
    rehearsals += [(name, None) for name in wanted if name not in dict(rehearsals)]
    return write_overview(rehearsals, title=_("The newest run of each rehearsal"))


def _translate_linked_report(row: OverviewRow) -> None:
    """Bring a row's report into the overview's language. One that cannot be written again stays as it is."""
    if row.run and row.report_link:
        with suppress(*DAMAGED_RUN_ERRORS):
            translate_report(row.run.path)


def _group_stored_runs() -> RunsByRehearsal:
    """Group the stored runs by rehearsal. Only run.json is read, because verifying every seal would be slow."""
    groups = defaultdict[tuple[str, ...], list[StoredRun]](list)
    for run in list_unverified_runs(runs_root_folder()):
        if not run.path.name.startswith("."):  # a copy that is still being made
            groups[key_for_grouping_runs(run)].append(run)
    return groups


def _read_and_verify_run(path: Path) -> StoredRun:
    """Read a run and verify its seal. A run that cannot be read is returned without a verdict."""
    with suppress(*DAMAGED_RUN_ERRORS):
        if run := read_stored_run(path):
            return run
    return StoredRun(path, describe_unreadable_run(path), None)


def _build_row(name: str, path: Path) -> OverviewRow:
    """Build a row with a run's verdict, figures and failure reasons."""
    run = _read_and_verify_run(path)
    if run.seal.changes:
        return OverviewRow(name, run, Outcome.FAIL, [run.seal.status_line()])
    with suppress(*DAMAGED_RUN_ERRORS):
        if (verdict := run.verdict) and run.finished_or_unfinished == FINISHED:
            format_outage_times(verdict.figures)  # raises if the figures are not numbers
            findings = tuple(sorted(verdict.findings, key=lambda finding: finding.checker not in SHOWN_FIRST))
            notes = list_notes(replace(verdict, findings=findings))
            return OverviewRow(name, run, verdict.verdict, notes, verdict.figures)
    return OverviewRow(name, run, notes=[_("The run is unfinished or damaged: {}").format(path)])


def _build_row_with_charts(name: str, path: Path | None, plan: EmergencyPlan, stored: RunsByRehearsal) -> OverviewRow:
    """Build a rehearsal's row with its timeline, trend and proved clauses, as far as its data can be read."""
    if not path:
        return OverviewRow(name, notes=[_("Not rehearsed, or interrupted before its end")])
    row = _build_row(name, path)
    if not (row.run and row.run.verdict and row.figures):
        return row
    with suppress(*DAMAGED_RUN_ERRORS):
        points = build_trend_points_for_newest_runs([*_read_comparable_earlier_runs(row.run, stored), row.run])
        row.comparison = compare_outage_with_previous_run(points)
        row.trend = build_outage_trend_chart(points) if row.comparison else None
    with suppress(*DAMAGED_RUN_ERRORS):
        run_data = load_run_data(row.run.path)
        row.faults, row.duration_s = run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE), run_data.end
        row.plan_comparison = compare_run_with_plan(run_data, row.run.verdict)
        row.proved_clauses = list(dict(ClauseProver(plan).find_proved_clauses(row.run, run_data)))
        row.groups = compute_availability(run_data) if row.figures.get("outage_s") is not None else ()
    return row


def _read_comparable_earlier_runs(current: StoredRun, stored: RunsByRehearsal) -> list[StoredRun]:
    comparable = [
        run
        for run in stored.get(key_for_grouping_runs(current), ())
        if start_order(run) < start_order(current)
        and _get_trend_conditions(run.run) == _get_trend_conditions(current.run)
    ]
    return [_read_and_verify_run(run.path) for run in comparable[1 - TREND_RUNS :]]


def _get_trend_conditions(run: RunMetadata) -> tuple[str, ...]:
    return run.state, run.hospital, run.machine, run.purpose


def _describe_conditions(runs: Sequence[StoredRun]) -> dict[str, Any]:
    """Return the template's values that say where and when the runs were made, and what they do not prove."""
    facts = {
        "hospital": sorted({run.run.hospital for run in runs if run.run.hospital}),
        "started": sorted({run.run.started for run in runs if run.run.started}),
        "engine": sorted({run.run.engine for run in runs if run.run.engine}),
    }
    limitations: list[str] = [*map(describe_engine_limitations, facts["engine"]), NO_RAC]
    limitations += describe_database_clients(run.run for run in runs)
    limitations += [NO_DATA_GUARD] if any(run.run.standby for run in runs) else []
    seals = dict.fromkeys(run.seal.status_line() for run in runs)
    return {"facts": facts, "limitations": limitations, "seals": [*seals, SEAL_DISCLAIMER] if seals else []}
