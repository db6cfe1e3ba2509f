"""The parts of a report that differ for a run of `lab measure`."""

from collections.abc import Iterator

from lab.core.text import _, local
from lab.results.analysis.attempts import ClientRequestAttempt
from lab.results.measurement import KINDS, Measurement
from lab.results.report.chart import Chart, build_chart
from lab.results.report.span import ChartTimeAxis
from lab.results.run_data import RunData

MARGIN_S = 10.0


def build_measurement_charts(run_data: RunData) -> Iterator[Chart]:
    """Yield a chart of the longest outage, if there is one, and a chart of the whole run."""
    data = Measurement(run_data)
    names = {(target, kind): f"{target} {local(KINDS[kind])}" for target, kind in data.gaps}
    attempts = [
        ClientRequestAttempt(names[r.server, r.operation], r.operation, r.key, r.request["sent"], r.time, r.phase, "")
        for r in data.attempts
    ]
    lost = {record.key for record in data.lost}
    outages = [(outage.start, outage.end) for outage in data.outages]
    if longest := max(data.outages, key=lambda outage: outage.end - outage.start, default=None):
        axis = ChartTimeAxis(max(longest.start - MARGIN_S, 0), min(longest.end + MARGIN_S, data.end))
        near = [attempt for attempt in attempts if axis.contains(attempt.ended)]
        yield build_chart(run_data, near, axis, "outage", _("Around the longest outage"), lost, outages=outages)
    axis = ChartTimeAxis(0.0, max(data.end, 1.0))
    yield build_chart(run_data, attempts, axis, "whole", _("The whole run"), lost, outages=outages)
