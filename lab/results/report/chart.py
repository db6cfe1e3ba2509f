"""The timeline chart: each group's service, the requests of each server, the active database node, and events."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from lab.core.terms import translate_status_word
from lab.core.text import _
from lab.results.analysis.attempts import ClientRequestAttempt
from lab.results.analysis.availability import AvailabilityState, ClientGroupAvailability
from lab.results.details import StepDetail
from lab.results.failovers import LAG_SAMPLES, SITE_SAMPLES, list_operations_lost_in_failovers
from lab.results.report.bands import BAND_HEIGHT, ServiceBand, build_service_band
from lab.results.report.labels import LabelledVerticalLine, position_chart_event_labels
from lab.results.report.span import LEFT, RIGHT, WIDTH, ChartTimeAxis
from lab.results.run_data import NodeStateSample, RunData
from lab.results.timeline import Kind, TimelineEntry

PANEL, STRIP, LANE, GAP, ROW = 84, 20, 22, 14, 17
LAG_HEIGHT = 48
BAND_ROW = BAND_HEIGHT + 10
Attempts = Sequence[ClientRequestAttempt]
STALE_S, LAG_STALE_S = 1.0, 4.0


@dataclass(frozen=True)
class ServerBarChart:
    """A bar chart of one server's successful and failed requests over time.

    Attributes:
        ok: The SVG path that draws the bars of successful requests.
        bad: The SVG path that draws the bars of failed requests.
        lost: The SVG path that covers the part of `ok` that a failover to the other site lost.
        peak: The label that shows the highest number of successful requests per second.
    """

    server: str
    y: float
    baseline: float
    ok: str
    bad: str
    lost: str
    peak: str


@dataclass(frozen=True)
class StandbyLagChart:
    """A line chart of the standby's lag. `line` is an SVG path, and `peak` is the label of the highest value."""

    baseline: float
    line: str
    peak: str


@dataclass(frozen=True)
class ChartBar:
    """A horizontal bar in the report's timeline chart.

    The bar shows when a runbook step ran, or when a node had the database open. `kind` is its CSS class.
    """

    x: float
    y: float
    width: float
    height: float
    kind: str
    text: str
    title: str


@dataclass(frozen=True)
class Chart:
    """The shapes, labels and SVG coordinates that are needed to draw a run's timeline chart.

    `focus` is the x coordinate that a screen too narrow for the whole chart shows first.
    """

    id: str
    title: str
    description: str
    width: int
    height: float
    left: int
    right: int
    top: float
    bottom: float
    bar_words: str
    bands: tuple[ServiceBand, ...]
    panels: tuple[ServerBarChart, ...]
    lag: StandbyLagChart | None
    names: tuple[tuple[float, str], ...]
    blocks: tuple[ChartBar, ...]
    marks: tuple[LabelledVerticalLine, ...]
    ticks: tuple[tuple[float, str], ...]
    focus: float


def build_chart(
    run_data: RunData,
    attempts: Attempts,
    axis: ChartTimeAxis,
    chart_id: str,
    title: str,
    lost: Iterable[str] = (),
    groups: Sequence[ClientGroupAvailability] = (),
    outages: Iterable[tuple[float, float]] = (),
) -> Chart:
    """Build a timeline chart of the client requests, the active database node and the runbook steps.

    `attempts` holds the requests, and `axis` is the time range to show. `chart_id` is the chart's id, which must
    be unique in the HTML page. `lost` has the keys of lost requests that no failover in the timeline lists.
    Each of `groups` gets a band above the requests. A run without groups gives the start and end of its `outages`.
    """
    faults = run_data.timeline_entries(Kind.FAULT)
    zero = min([mark.time for mark in faults], default=0.0)
    marks, rows = position_chart_event_labels(run_data, axis, zero)
    top = rows * ROW + 8.0
    lost_keys = {answer.key for answer in list_operations_lost_in_failovers(run_data)}.union(lost)
    bands = tuple(build_service_band(group, axis, top + number * BAND_ROW) for number, group in enumerate(groups))
    panels, y = _build_server_charts(attempts, lost_keys, axis, top + len(bands) * BAND_ROW)
    lag, y = _build_standby_lag_chart(run_data, axis, y)
    strips, strip_names, y = _build_database_open_bars(run_data.samples, axis, y)
    sites, site_names, y = _build_database_open_bars(_list_writable_site_samples(run_data), axis, y)
    steps, step_names, y = _build_step_bars(run_data, axis, y)
    servers = ", ".join(panel.server for panel in panels)
    origin = _("seconds from the event at 0; ") if faults else _("seconds from the start; ")
    periods = [(period.start, period.end) for group in groups for period in group.periods[AvailabilityState.OUTAGE]]
    return Chart(
        id=chart_id,
        title=title,
        description=_("Successful and failed requests of {}; database open; steps; {} events.").format(
            servers, len(marks)
        ),
        width=WIDTH,
        height=y + 30,
        left=LEFT,
        right=WIDTH - RIGHT,
        top=top,
        bottom=y,
        bar_words=origin + _("one bar is {:g} s").format(axis.seconds_per_bar),
        bands=bands,
        panels=panels,
        lag=lag,
        names=(*strip_names, *site_names, *step_names),
        blocks=(*strips, *sites, *steps),
        marks=marks,
        ticks=tuple(axis.axis_ticks(zero)),
        focus=_find_focus(axis, [*periods, *outages], [fault.time for fault in faults]),
    )


def _find_focus(axis: ChartTimeAxis, outages: Sequence[tuple[float, float]], fault_times: Sequence[float]) -> float:
    """Return the x coordinate of the longest outage's middle, or else of the first fault, or else 0."""
    spans = [(axis.x_position(start), axis.x_position(end)) for start, end in outages]
    visible = [(left, right) for left, right in spans if right > left]
    if visible:
        return sum(max(visible, key=lambda span: span[1] - span[0])) / 2
    return min((axis.x_position(time) for time in fault_times if axis.contains(time)), default=0.0)


def _build_server_charts(
    attempts: Attempts, lost_keys: set[str], axis: ChartTimeAxis, top_y: float
) -> tuple[tuple[ServerBarChart, ...], float]:
    servers = sorted({attempt.server for attempt in attempts})
    counts = {server: _count_attempts_per_bar(attempts, server, axis) for server in servers}
    most_ok = max((n for ok, _ in counts.values() for n in ok.values()), default=1)
    most_bad = max((n for _, bad in counts.values() for n in bad.values()), default=0)
    scale = (PANEL - GAP) / max(most_ok + most_bad, 1)
    panels = []
    for number, server in enumerate(servers):
        ok, bad = counts[server]
        lost = _count_attempts_per_bar([attempt for attempt in attempts if attempt.key in lost_keys], server, axis)[0]
        y = top_y + number * PANEL
        baseline = round(y + most_ok * scale, 1)
        peak = _("peak {:g}/s").format(max(ok.values(), default=0) / axis.seconds_per_bar)
        panels.append(
            ServerBarChart(
                server,
                y,
                baseline,
                _build_bars_svg_path(ok, axis, baseline, -scale),
                _build_bars_svg_path(bad, axis, baseline, scale),
                _build_bars_svg_path(lost, axis, baseline, -scale),
                peak,
            )
        )
    return tuple(panels), top_y + len(servers) * PANEL


def _count_attempts_per_bar(attempts: Attempts, server: str, axis: ChartTimeAxis) -> tuple[Counter[int], Counter[int]]:
    """Count one server's requests in each time slot (bar) of the chart.

    Return two counters by bar index: successful requests and failed requests. A request is counted at
    the time of its result, or at the time of sending if it has no result.
    """
    ok, bad = Counter[int](), Counter[int]()
    for attempt in attempts:
        time = attempt.ended if attempt.ended != float("inf") else attempt.invoked
        if attempt.server == server and axis.contains(time):
            (bad if attempt.is_service_failure else ok)[int((time - axis.start) / axis.seconds_per_bar)] += 1
    return ok, bad


def _build_bars_svg_path(counts: Counter[int], axis: ChartTimeAxis, baseline_y: float, scale: float) -> str:
    parts = []
    for number, count in sorted(counts.items()):
        x = axis.x_position(axis.start + number * axis.seconds_per_bar)
        width = max(axis.x_position(axis.start + (number + 1) * axis.seconds_per_bar) - x - 0.6, 0.6)
        parts.append(f"M{x:.1f} {baseline_y}h{width:.1f}v{count * scale:.1f}h-{width:.1f}z")
    return "".join(parts)


def _build_standby_lag_chart(
    run_data: RunData, axis: ChartTimeAxis, top_y: float
) -> tuple[StandbyLagChart | None, float]:
    """Build a line chart of how many seconds the standby database was behind the primary.

    Return the chart (None if the lag was not measured) and the y coordinate below it. The line has a gap where the lag
    is unknown.
    """
    samples = [row for row in (run_data.final or {}).get(LAG_SAMPLES, ()) if axis.contains(row["time"])]
    if not samples:
        return None, top_y
    peak, baseline, previous, line = max(row["lag_s"] for row in samples), top_y + LAG_HEIGHT, float("-inf"), ""
    for row in samples:
        point = f"{axis.x_position(row['time'])} {baseline - LAG_HEIGHT * row['lag_s'] / max(peak, 1):.1f}"
        line += f"L{point}" if row["time"] - previous <= LAG_STALE_S else f"M{point}h0"
        previous = row["time"]
    return StandbyLagChart(baseline, line, _("peak {:.1f} s").format(peak)), baseline + GAP


def _list_writable_site_samples(run_data: RunData) -> list[NodeStateSample]:
    """List which sites accepted writes at each time of polling, omitting polls that lack an answer.

    The items are `NodeStateSample` objects, so that the chart can draw sites in the same way as database nodes.
    """
    return [
        NodeStateSample(row["time"], tuple(_("primary: {}").format(site) for site in row["writable"]))
        for row in (run_data.final or {}).get(SITE_SAMPLES, ())
        if row["writable"] or len(row["closed"]) > 1
    ]


def _build_database_open_bars(
    samples: Sequence[NodeStateSample], axis: ChartTimeAxis, top_y: float
) -> tuple[list[ChartBar], list[tuple[float, str]], float]:
    hosts = sorted({host for sample in samples for host in sample.open})
    blocks, names = [], []
    for number, host in enumerate(hosts):
        top = top_y + number * STRIP
        names.append((top + 11, host))
        for start, end, double in _find_database_open_periods(samples, host):
            if end < axis.start or start > axis.end:
                continue
            x, width = axis.x_position(start), max(axis.x_position(end) - axis.x_position(start), 1.5)
            title = _("{} had the database open{}, {:.2f} to {:.2f} s").format(
                host, _(" WITH ANOTHER") if double else "", start, end
            )
            blocks.append(ChartBar(x, top + 2, round(width, 1), STRIP - 6, "double" if double else "open", "", title))
    return blocks, names, top_y + len(hosts) * STRIP + (GAP if hosts else 0)


def _find_database_open_periods(samples: Sequence[NodeStateSample], host: str) -> list[tuple[float, float, bool]]:
    """Return (start, end, also open elsewhere) for each period in which a host had the database open.

    A gap of more than STALE_S seconds between samples ends a period.
    """
    periods: list[tuple[float, float, bool]] = []
    last = float("-inf")
    for sample in sorted(samples, key=lambda sample: sample.time):
        double = len(set(sample.open)) > 1
        if host in sample.open:
            if periods and periods[-1][1] == last and periods[-1][2] == double and sample.time - last <= STALE_S:
                periods[-1] = (periods[-1][0], sample.time, double)
            else:
                periods.append((sample.time, sample.time, double))
        last = sample.time
    return periods


def _build_step_bars(
    run_data: RunData, axis: ChartTimeAxis, top_y: float
) -> tuple[list[ChartBar], list[tuple[float, str]], float]:
    steps = [mark for mark in run_data.performed_steps if mark.end >= axis.start and mark.time <= axis.end]
    if not steps:
        return [], [], top_y
    blocks = [_build_step_bar(mark, axis, top_y) for mark in steps]
    return blocks, [(top_y + 13, _("steps"))], top_y + LANE + GAP


def _build_step_bar(entry: TimelineEntry[StepDetail], axis: ChartTimeAxis, top_y: float) -> ChartBar:
    x = axis.x_position(entry.time)
    width = round(max(axis.x_position(entry.end) - x, 3.0), 1)
    letter = entry.clause.rsplit("-", 1)[-1]
    status = entry.detail.status or "unknown"
    kind = "step" if status == "ok" else "step bad"
    title = _("{} {}: {}, {:.2f} to {:.2f} s").format(
        entry.clause, entry.name, translate_status_word(status), entry.time, entry.end
    )
    return ChartBar(x, top_y, width, LANE - 4, kind, letter if width >= 12 else "", title)
