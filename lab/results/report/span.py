"""A time span of a run, drawn on a horizontal axis."""

from dataclasses import dataclass

WIDTH = 1120
LEFT = 128
RIGHT = 16
TICKS = (0.5, 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1800, 3600)


@dataclass(frozen=True)
class ChartTimeAxis:
    """The time range that a chart's horizontal axis shows, in seconds since the run began."""

    start: float
    end: float

    @property
    def seconds(self) -> float:
        """The number of seconds that the axis covers, which is at least 0.001."""
        return max(self.end - self.start, 0.001)

    def x_position(self, time: float) -> float:
        """Convert a time to an x coordinate in the chart.

        A time outside the axis is placed at the nearest end of the axis.
        """
        share = (min(max(time, self.start), self.end) - self.start) / self.seconds
        return round(LEFT + share * (WIDTH - LEFT - RIGHT), 1)

    def contains(self, time: float) -> bool:
        """Return whether `time` lies between the start and the end of the chart's axis."""
        return self.start <= time <= self.end

    def axis_ticks(self, origin_time: float) -> list[tuple[float, str]]:
        """Return the axis ticks as (x, label), at round numbers of seconds from `origin_time`."""
        step = next((step for step in TICKS if self.seconds / step <= 14), TICKS[-1])
        first = -(-(self.start - origin_time) // step)
        count = int((self.end - origin_time - first * step) // step) + 1
        return [
            (self.x_position(origin_time + (first + i) * step), f"{(first + i) * step:g}") for i in range(max(count, 0))
        ]

    @property
    def seconds_per_bar(self) -> float:
        """The number of seconds that one bar of the chart represents, from 0.25 to 60.

        A longer axis uses more seconds per bar, so that the bars are wide enough to see.
        """
        return next((width for width in (0.25, 0.5, 1, 2, 5, 10, 30) if self.seconds / width <= 420), 60)
