"""What `lab bench verify` says of comparisons whose answers are known."""

from lab.verify.comparison import DurationComparison
from tests.bench.comparisons import Trust, lines

USUAL, LONGER = (6.0, 6.1, 6.2, 6.3, 6.4), (7.2, 7.4, 7.3, 7.6, 7.7)
SAME, SLOWER = (DurationComparison(USUAL[:2], other, USUAL[2:]) for other in (USUAL[::-1], LONGER))


def test_a_reliable_method_detects_only_the_slower_failover() -> None:
    assert Trust((SAME, SAME), SLOWER).sound
    assert lines(Trust((SAME, SAME), SLOWER)) == [
        "2 comparisons of equal builds: 0 false alarms (2 same)",
        "7.4 s instead of 6.2 s: slower, 5 runs",
    ]


def test_false_alarms_misses_or_indecision_are_unreliable() -> None:
    assert not any(
        Trust((alike,), slower).sound
        for alike, slower in ((SLOWER, SLOWER), (SAME, SAME), (DurationComparison([], []), SLOWER))
    )
