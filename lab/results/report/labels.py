"""Labels of the chart's events, placed so that no two overlap."""

import unicodedata
from dataclasses import dataclass

from lab.core.terms import translate_status_word
from lab.core.text import Language, _, local
from lab.results.details import FaultDetail, NodeFailoverDetail, SiteFailoverDetail
from lab.results.measurement import MARK, PAUSE
from lab.results.report.span import RIGHT, WIDTH, ChartTimeAxis
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry

CHARACTER_WIDTH = 6.3
EVENT_NAMES = {
    "fault": _("fault"),
    "loss": _("fault"),
    "change": _("fault"),
    "detected": _("detected"),
    "fenced": _("fenced"),
    "takeover": _("failover"),
    Kind.SITE_FAILOVER: _("failover to site"),
    "heal": _("healed"),
    PAUSE: _("not measured"),
}


@dataclass(frozen=True)
class LabelledVerticalLine:
    """A vertical line in the chart, with text above it.

    `row` 0 is nearest to the drawing. `anchor` is SVG's text-anchor. `until` is where the shading of a planned stop
    ends, or else equal to `x`.
    """

    x: float
    until: float
    row: int
    kind: str
    text: str
    anchor: str


def position_chart_event_labels(
    run_data: RunData, axis: ChartTimeAxis, origin_time: float
) -> tuple[tuple[LabelledVerticalLine, ...], int]:
    """Position the chart's event labels, such as "fault", in rows so that the labels do not overlap.

    Return the labels and the number of rows. Only events in the time range `axis` are included. Each
    label shows the seconds since the time `origin_time`.
    """
    events = [
        mark
        for mark in run_data.timeline
        if mark.kind in (*EVENT_NAMES, MARK, "planned_stop") and axis.contains(mark.time)
    ]
    ends: list[float] = []
    placed = []
    for mark in sorted(events, key=lambda entry: entry.time):
        text = _format_label_text(mark, origin_time)
        width, x = max(_estimate_text_width(local(text, language)) for language in Language), axis.x_position(mark.time)
        anchor = "end" if x + width > WIDTH - RIGHT else "start"
        start_x = x - width if anchor == "end" else x
        row = next((i for i, end in enumerate(ends) if end + 10 <= start_x), len(ends))
        ends[row : row + 1] = [start_x + width]
        placed.append(LabelledVerticalLine(x, axis.x_position(mark.end), row, mark.kind, text, anchor))
    return tuple(placed), max(len(ends), 1)


def _format_label_text(entry: TimelineEntry, origin_time: float) -> str:
    when = f"{entry.time - origin_time:+.1f} s"
    if entry.kind == MARK:
        return f"{entry.name} {when}"
    if entry.kind == "planned_stop":
        return _("planned stop {}").format(when)
    named = ""
    if isinstance(entry.detail, FaultDetail):
        if entry.detail.host == "":  # the test's own action, such as a switchover
            return translate_status_word(entry.name) + f" {when}"
        named = entry.detail.fault
    elif isinstance(entry.detail, NodeFailoverDetail | SiteFailoverDetail):
        named = entry.detail.to
    return EVENT_NAMES[entry.kind] + f" {named} {when}".replace("  ", " ")


def _estimate_text_width(text: str) -> float:
    return sum(CHARACTER_WIDTH * (2 if unicodedata.east_asian_width(letter) in "WF" else 1) for letter in text)
