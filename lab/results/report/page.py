"""The report of one run: a single HTML file that needs no network."""

import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import islice
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined

from lab.core.errors import RunDataIncomplete
from lab.core.ownership import read_file, replace_file
from lab.core.terms import translate_status_word
from lab.core.text import _, labelled, local, reader_language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.engine_note import NO_DATA_GUARD, NO_RAC, TIMING_NOTES, describe_engine_limitations
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.analysis.availability import ClientGroupAvailability, compute_availability
from lab.results.analysis.phases import RecoveryMilestone, list_recovery_milestones
from lab.results.checkers.checker import DRILL, get_run_purpose, has_second_site
from lab.results.checkers.judge import find_checker, group_findings_by_category
from lab.results.checkers.outage import SECONDS_TEXT
from lab.results.database_clients import describe_database_clients
from lab.results.departures import FINDINGS_NOTE, compare_run_with_plan, summarise_comparisons
from lab.results.measurement import PAUSE, TITLE, describe_scope, is_measurement
from lab.results.report.chart import Chart, build_chart
from lab.results.report.losses import build_lost_operation_rows
from lab.results.report.real_system import build_measurement_charts
from lab.results.report.span import ChartTimeAxis
from lab.results.report.steps import build_runbook_step_report_rows
from lab.results.report.table import footnotes_for_simulated_times
from lab.results.report.trend import (
    MAX_RUNS,
    TrendChart,
    build_outage_trend_chart,
    build_trend_points_for_newest_runs,
    compare_outage_with_previous_run,
    key_for_grouping_runs,
)
from lab.results.run_data import RunData, load_run_data
from lab.results.store import (
    read_stored_runs,
    read_unverified_run,
    read_verdict_checking_signature,
    start_order,
)
from lab.results.summary import HEADINGS, describe_rate, list_group_outages, summarise_run
from lab.results.timeline import Kind
from lab.results.verdict import Outcome, Verdict

TEMPLATES = Path(__file__).parent
SIGNS = {Outcome.PASS: "\u2713", Outcome.FAIL: "\u2715", Outcome.UNKNOWN: "?", Outcome.NOT_CHECKED: "\u2013"}
MARGIN_S, MIN_CLOSE_UP_S = 4.0, 12.0


@dataclass(frozen=True)
class HeadlineMetric:
    """A key number shown at the top of the report, such as the longest outage."""

    value: str
    name: str
    note: str = ""


def write_report(directory: Path, run_data: RunData | None = None) -> Path:
    """Write a stored run's `report.html` and return its path. Raises RunDataIncomplete if it has no verdict."""
    path = directory / "report.html"
    replace_file(path, render_stored_report(directory, run_data))
    return path


def render_stored_report(directory: Path, run_data: RunData | None = None) -> str:
    """Return a stored run's report, and write nothing. Raises RunDataIncomplete if the run has no verdict."""
    verdict = read_verdict_checking_signature(directory)
    if verdict is None:
        raise RunDataIncomplete(
            _("The run has no verdict", context="report"),
            where=str(directory),
            todo=_("Run `lab report --check` on it first"),
        )
    return render_report_html(run_data or load_run_data(directory), verdict, trend=_build_run_trend(directory))


def translate_report(directory: Path) -> None:
    """Write a stored run's report again, unless it is in the reader's language. Raises OSError, LabError."""
    if f'<html lang="{reader_language()}">' not in read_file(directory / "report.html").decode():
        write_report(directory)


@dataclass(frozen=True)
class OutageTrendAcrossRuns:
    """The part of a report that compares this run's outage time with earlier runs.

    Attributes:
        compared: A sentence that compares the outage times of the last two runs.
        picture: A chart of the outage times.
    """

    compared: str = ""
    picture: TrendChart | None = None


def _build_run_trend(directory: Path) -> OutageTrendAcrossRuns:
    """Build a sentence and a chart that compare a run's outage time with earlier runs of its rehearsal."""
    current = read_unverified_run(directory)
    if current is None:
        return OutageTrendAcrossRuns()
    # A folder is named after its start, so only the newest ones need to be opened.
    earlier = sorted((name for name in os.listdir(directory.parent) if name <= directory.name), reverse=True)
    runs = filter(None, (read_unverified_run(directory.parent / name) for name in earlier))
    alike = (run for run in runs if key_for_grouping_runs(run) == key_for_grouping_runs(current))
    comparable = (run.path for run in alike if start_order(run) <= start_order(current))
    points = build_trend_points_for_newest_runs(sorted(read_stored_runs(islice(comparable, MAX_RUNS)), key=start_order))
    return OutageTrendAcrossRuns(compare_outage_with_previous_run(points), build_outage_trend_chart(points))


def render_report_html(run_data: RunData, verdict: Verdict, trend: OutageTrendAcrossRuns | None = None) -> str:
    """Render the report as HTML in the reader's language. All data from the run is escaped."""
    if is_measurement(run_data.run):
        return _render_measurement(run_data, verdict, trend or OutageTrendAcrossRuns())
    plan = read_emergency_plan()
    procedure = plan.procedures.get(verdict.procedure)
    milestones = list_recovery_milestones(run_data) if run_data.timeline_entries(Kind.FAULT) else []
    groups = compute_availability(run_data) if verdict.finding_of_checker("outage") else []
    summary = verdict.summary or summarise_run(run_data, verdict.findings)
    charts = _build_charts(run_data, milestones, groups)
    machine = list(_build_machine_metrics(run_data, verdict))
    is_unknown = verdict.verdict is Outcome.UNKNOWN  # the machine is then the first suspect
    return (
        make_jinja_environment()
        .get_template("page.html.j2")
        .render(
            css=(TEMPLATES / "page.css").read_text(encoding="utf-8"),
            run_data=run_data,
            verdict=verdict,
            is_sound_drill=get_run_purpose(run_data) == DRILL and verdict.verdict is Outcome.PASS,
            find_checker=find_checker,
            headings=group_findings_by_category(verdict),
            title=procedure.title if procedure else None,
            leading_figures=machine if is_unknown else [],
            figures=[*_build_headline_metrics(run_data, verdict), *([] if is_unknown else machine)],
            groups=groups,
            footnotes=footnotes_for_simulated_times([verdict.figures]),
            charts=charts,
            legend=_build_legend(charts, has_standby=has_second_site(run_data)),
            phases=milestones,
            comparison=compare_run_with_plan(run_data, verdict),
            summary={HEADINGS[key]: text for key, text in summary.items()},
            steps=build_runbook_step_report_rows(run_data, plan),
            note=describe_engine_limitations(verdict.engine),
            client_notes=describe_database_clients([run_data.run]),
            pair_notes=(NO_RAC, TIMING_NOTES[run_data.run.timing_profile]),
            standby_note=NO_DATA_GUARD if has_second_site(run_data) else "",
            losses=build_lost_operation_rows(run_data),
            history=trend or OutageTrendAcrossRuns(),
        )
    )


def _render_measurement(run_data: RunData, verdict: Verdict, trend: OutageTrendAcrossRuns) -> str:
    outage_s, lost, rto_s = verdict.figures["outage_s"], verdict.figures["lost"], verdict.limits.get("rto_s")
    charts = list(build_measurement_charts(run_data))
    outage = "-" if outage_s is None else f"{outage_s:.1f}" + _(" s")
    figures = [
        HeadlineMetric(outage, _("longest outage (RTO)"), _("limit {} s").format(rto_s) if rto_s else ""),
        HeadlineMetric(_("not checked") if lost is None else str(lost), _("acknowledged operations lost (RPO)")),
        HeadlineMetric(f"{verdict.figures['operations'] or 0:,}", _("operations acknowledged")),
    ]
    return (
        make_jinja_environment()
        .get_template("real_system.html.j2")
        .render(
            dict.fromkeys(("groups", "losses", "phases", "steps", "pair_notes", "standby_note"), ()),
            css=(TEMPLATES / "page.css").read_text(encoding="utf-8"),
            run_data=run_data,
            verdict=verdict,
            title=TITLE,
            summary={},
            leading_figures=figures,
            figures=(),
            footnotes=run_data.run.as_measurement().describe_targets(),
            charts=charts,
            legend=_build_legend(charts),
            note=describe_scope(run_data.run),
            client_notes=(),
            comparison=None,
            history=trend,
        )
    )


def make_jinja_environment() -> Environment:
    """Return the environment of the report templates, which escapes all values and uses the reader's language."""
    environment = Environment(
        loader=FileSystemLoader(TEMPLATES),
        autoescape=True,
        finalize=local,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )
    environment.globals["sign"] = lambda outcome: SIGNS[Outcome(outcome)]
    environment.globals.update(_=_, term=translate_status_word, language=reader_language())
    environment.globals.update(summarise_comparisons=summarise_comparisons, findings_note=FINDINGS_NOTE)
    return environment


def _build_headline_metrics(run_data: RunData, verdict: Verdict) -> list[HeadlineMetric]:
    figures, limits = verdict.figures, verdict.limits
    lost = figures.get("lost")
    may_lose = limits.get("rpo_s") and run_data.timeline_entries(Kind.SITE_FAILOVER)
    lost_limit = _("limit: the last {:g} s").format(limits["rpo_s"]) if may_lose else _("limit 0")
    return [
        *_build_outage_metrics(run_data, verdict),
        HeadlineMetric("-" if lost is None else str(lost), _("acknowledged operations lost (RPO)"), lost_limit),
        *_build_standby_metrics(run_data, verdict),
    ]


def _build_outage_metrics(run_data: RunData, verdict: Verdict) -> Iterator[HeadlineMetric]:
    """Yield the times without service, each with its group of clients and its limit."""

    def build(seconds: float | None, name: str, limit_s: float | None, simulated: bool) -> HeadlineMetric:
        value = "-" if seconds is None else ("*" if simulated else "") + SECONDS_TEXT.format(seconds)
        return HeadlineMetric(value, name, _("limit {} s").format(f"{limit_s:g}") if limit_s else "")

    figures, outage = verdict.figures, _("longest outage (RTO)")
    if figures.get("planned_s") is None:  # the groups were not measured
        yield build(figures.get("outage_s"), outage, figures.get("outage_limit_s"), False)
        return
    groups = list_group_outages(run_data)
    for group in groups:
        if group.fallback_s is not None:
            name = labelled(group.name, _("until work went on, on a fallback"))
            yield build(group.fallback_s, name, run_data.limits.rto_s, True)
        if group.outage_s not in (0, group.fallback_s or 0):
            yield build(group.outage_s, labelled(group.name, outage), group.limit_s, figures["simulated"])
    if (group := max(groups, key=lambda group: group.planned_s)).planned_s:
        name = labelled(group.name, _("longest planned stop"))
        yield build(group.planned_s, name, run_data.limits.planned_stop_s, True)


def _build_standby_metrics(run_data: RunData, verdict: Verdict) -> Iterator[HeadlineMetric]:
    if amount := sum(row.amount or 0 for row in build_lost_operation_rows(run_data)):
        yield HeadlineMetric(
            f"{amount:,.2f}", _("yuan in the lost payments and refunds"), _("before any was entered again")
        )
    for checker, figure, name in (
        ("outage", "site_failover_s", _("from the decision to service, failover")),
        ("outage", "site_switchover_s", _("from the decision to service, switchover")),
        ("one-primary", "longest_lag_s", _("standby's longest lag")),
    ):
        if (seconds := _format_checker_metric(verdict, checker, figure)) != "-":
            yield HeadlineMetric(("*" if checker == "outage" else "") + seconds + _(" s"), name, _("no limit"))


def _build_machine_metrics(run_data: RunData, verdict: Verdict) -> Iterator[HeadlineMetric]:
    """Yield the CPU pressure with the clients' rate, and the processors' slowness, as far as they were measured."""
    pressure = verdict.figures.get("cpu_pressure")
    rate = describe_rate(run_data.run)
    if pressure is not None or rate:
        yield HeadlineMetric("-" if pressure is None else f"{pressure:.0%}", _("CPU pressure"), rate)
    if slowness := verdict.figures.get("cpu_slowness"):
        yield HeadlineMetric(f"{slowness:.1f}", _("slowness of the processors"), _("1 on the reference machine"))


def _format_checker_metric(verdict: Verdict, checker: str, metric_name: str) -> str:
    finding = verdict.finding_of_checker(checker)
    value: Any = finding.figures.get(metric_name) if finding else None
    return "-" if value is None else str(value)


def _build_legend(charts: Sequence[Chart], *, has_standby: bool = False) -> list[tuple[str, str]]:
    """Return the CSS class and the meaning of each colour that the charts have."""
    drawn: set[str] = set()
    for chart in charts:
        drawn.update(f"band {segment.kind}" for band in chart.bands for segment in band.segments)
        drawn.update(kind for panel in chart.panels for kind in ("ok", "bad", "lost") if getattr(panel, kind))
        drawn.update(block.kind for block in chart.blocks)
        drawn.update(mark.kind for mark in chart.marks)
    is_open = _("an instance runs on the node; the site accepts writes") if has_standby else _("database open")
    entries = {
        "band served": ("served", translate_status_word("served")),
        "band outage": ("bad", translate_status_word("outage")),
        "band fallback": ("fallback", translate_status_word("fallback")),
        "band planned": ("stopped", _("no service in a planned stop")),
        "ok": ("ok", _("successful requests (upwards)")),
        "bad": ("bad", _("failed requests (downwards)")),
        "lost": ("lost", _("acknowledged, then lost in the failover")),
        "open": ("open", is_open),
        "double": ("double", _("open on two nodes")),
        "step": ("step", _("step of the procedure")),
        "step bad": ("bad", _("failed step")),
        "planned_stop": ("planned", _("planned stop")),
        PAUSE: ("planned", _("not measured")),
    }
    return [entry for kind, entry in entries.items() if kind in drawn]


def _build_charts(
    run_data: RunData, milestones: Sequence[RecoveryMilestone], groups: Sequence[ClientGroupAvailability]
) -> list[Chart]:
    """Build the chart of the whole run, then one from each fault to the recovery from it."""
    tries = attempts_from_ledger(run_data.history)
    axis = ChartTimeAxis(0.0, max(run_data.end, 1.0))
    charts = [build_chart(run_data, tries, axis, "whole", _("The whole run"), groups=groups)]
    for number, fault in enumerate(run_data.timeline_entries(Kind.FAULT), 1):
        seconds = max([MIN_CLOSE_UP_S, *(event.since for event in milestones if event.fault == number)])
        axis = ChartTimeAxis(max(fault.time - MARGIN_S, 0), fault.time + seconds + MARGIN_S)
        if fault.detail.host != "":
            title = _("Around fault {}").format(number)
            charts.append(build_chart(run_data, tries, axis, f"fault-{number}", title, groups=groups))
    return charts
