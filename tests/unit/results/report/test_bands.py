"""The bands of the timeline chart."""

import pytest

from lab.results.analysis.availability import AvailabilityState, ClientGroupAvailability, TimeInterval
from lab.results.checkers.judge import compute_run_verdict
from lab.results.report.bands import LABEL_WIDTH, build_service_band
from lab.results.report.page import render_report_html
from lab.results.report.span import LEFT, WIDTH, ChartTimeAxis
from tests.unit.results.checkers.sound_run import sound_run


def test_the_chart_shows_the_outage_of_the_verdict() -> None:
    verdict = compute_run_verdict(sound_run())
    assert f">{verdict.figures['outage_s']:.2f} s</text>" in render_report_html(sound_run(), verdict)


@pytest.mark.parametrize(("start", "end"), [(0, 3600), (0, 106), (96, 116), (102, 104)])
def test_the_longest_outage_has_its_whole_length_within_the_chart(start: float, end: float) -> None:
    periods = {state: [] for state in AvailabilityState}
    periods[AvailabilityState.OUTAGE] = [TimeInterval(5, 5.3), TimeInterval(100, 106)]
    group = ClientGroupAvailability("outpatient", periods, True, 0, TimeInterval(0, 0))
    (label,) = build_service_band(group, ChartTimeAxis(start, end), 0).labels
    assert label.text == "6.00 s"
    assert LEFT + LABEL_WIDTH / 2 <= label.x <= WIDTH - LABEL_WIDTH / 2
