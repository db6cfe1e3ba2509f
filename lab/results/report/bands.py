"""The bands at the top of the timeline chart: when each group of clients had service, and when it had none."""

from collections.abc import Iterator
from dataclasses import dataclass

from lab.core.terms import translate_status_word
from lab.core.text import labelled
from lab.results.analysis.availability import AvailabilityState, ClientGroupAvailability, TimeInterval
from lab.results.checkers.outage import SECONDS_TEXT
from lab.results.report.span import RIGHT, WIDTH, ChartTimeAxis

BAND_HEIGHT = 34
LABEL_WIDTH = 76
MIN_WIDTH = 1.5  # so that a short outage shows in a long run


@dataclass(frozen=True)
class BandSegment:
    """A period in one state. `kind` is its CSS class, and `title` its tooltip."""

    x: float
    width: float
    kind: str
    title: str


@dataclass(frozen=True)
class OutageLabel:
    """The length of an outage. `x` is the middle of the text, which is inside the outage if it fits."""

    x: float
    text: str
    is_inside: bool


@dataclass(frozen=True)
class ServiceBand:
    """The service of one group of clients over time."""

    name: str
    y: float
    segments: list[BandSegment]
    labels: list[OutageLabel]
    height: int = BAND_HEIGHT


def build_service_band(group: ClientGroupAvailability, axis: ChartTimeAxis, top_y: float) -> ServiceBand:
    """Build a group's band from the periods that the verdict is based on."""
    segments = []
    for state in AvailabilityState:  # outages come last, so nothing covers them
        for period in _list_visible_periods(group, state, axis):
            x = axis.x_position(period.start)
            width = max(round(axis.x_position(period.end) - x, 1), MIN_WIDTH)
            title = labelled(translate_status_word(state), SECONDS_TEXT.format(period.seconds))
            segments.append(BandSegment(x, width, state.name.lower(), title))
    return ServiceBand(translate_status_word(group.name), top_y, segments, list(_label_outages(group, axis)))


def _label_outages(group: ClientGroupAvailability, axis: ChartTimeAxis) -> Iterator[OutageLabel]:
    """Label the longest visible outage, and every other one that has room for its label."""
    outages = _list_visible_periods(group, AvailabilityState.OUTAGE, axis)
    longest = max(outages, key=lambda period: period.seconds, default=None)
    for outage in outages:
        start_x = axis.x_position(outage.start)
        end_x = axis.x_position(outage.end)
        text = SECONDS_TEXT.format(outage.seconds)
        if end_x - start_x >= LABEL_WIDTH:
            yield OutageLabel((start_x + end_x) / 2, text, is_inside=True)
        elif outage is longest:
            fits_after = end_x + LABEL_WIDTH <= WIDTH - RIGHT
            x = end_x + LABEL_WIDTH / 2 if fits_after else start_x - LABEL_WIDTH / 2
            yield OutageLabel(x, text, is_inside=False)


def _list_visible_periods(
    group: ClientGroupAvailability, state: AvailabilityState, axis: ChartTimeAxis
) -> list[TimeInterval]:
    return [period for period in group.periods[state] if period.end > axis.start and period.start < axis.end]
