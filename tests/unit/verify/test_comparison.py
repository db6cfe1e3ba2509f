"""Three series reveal a small difference, and take neither noise nor the machine's drift for one."""

from math import inf

import pytest

from lab.verify.comparison import DurationComparison, estimate_shift


@pytest.mark.parametrize(
    ("before", "after", "again", "answer"),
    [
        ((5, 5.3), (5.1, 4.8, 5.4), (5.2,), "same"),
        ((5, 5), (5.2, 5.3, 5.1, 5.2), (5, 5), "same"),  # always longer, but not by anything that matters
        ((5, 5.3), (6, 6.8, 5.9, 7.5), (5.1, 4.9), "slower"),
        ((5, 5.3), (6, 6.8, 5.9, 7.5), (5.1,), "cannot tell"),  # chance does that once in 35 times
        ((6.22, 5.75), (6.6, 6.75, 6.56, 6.79, 7.03, 6.61), (5.88,), "cannot tell"),  # measured, with a harmless change
        ((6.22, 5.75), (6.6, 6.75, 6.56, 6.79, 7.03, 6.61), (5.88, 5.9, 6.0), "slower"),
        ((5, 5, 5, 5), (9, 9, 9, 9), (), "cannot tell"),
        ((5,) * 9, (7,) * 9, (7,), "cannot tell"),  # the machine has become slower
        ((7, 7, 7, 7), (7, 7, 7, 7), (5,), "cannot tell"),  # it was slow before, which may hide the change
        ((7, 7.3), (5, 5.8, 4.9, 5.5), (7.1, 6.9), "faster"),
        ((5.5, 7.3), (8.3, 8.7, 8.2, 8.1), (8.6, 8.2, 8.5, 8.0), "same"),  # one quick run is no drift
        # Measured, with a failover that was delayed by 1.05 s. The last run met a busy machine.
        ((5.773, 4.982), (6.811, 7.33, 6.34, 6.132, 6.682, 5.956), (6.143, 5.753, 8.37), "cannot tell"),
        ((5, 6.4), (5.9, 5.9, 5.9), (), "cannot tell"),  # only the slow run makes the others look equal
        ((5, 5.1), (5.1, 5, 5.2), (9,), "same"),  # they are equal without it
        ((5,), (5.1, 5, 5.2), (), "cannot tell"),
        ((5, 5), (3, 9, 3, 9), (5, 5), "cannot tell"),
        ((5, 5), (5, 5), (5, 5), "cannot tell"),
    ],
)
def test_the_conclusion(before, after, again, answer: str) -> None:
    assert DurationComparison(before, after, again).conclusion == answer


@pytest.mark.parametrize(("m", "n", "critical_u"), [(3, 4, None), (4, 4, 0), (5, 5, 2), (6, 8, 8), (10, 10, 23)])
def test_the_bounds_agree_with_the_published_table_for_five_percent(m: int, n: int, critical_u: int | None) -> None:
    lower = estimate_shift([-old for old in range(m)], [m * new for new in range(n)])[1]  # the differences: 0, 1, 2, …
    assert lower == (-inf if critical_u is None else critical_u)
