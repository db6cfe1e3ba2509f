"""The time left of a suite."""

import pytest

from lab.rehearsal.suites.reporter import estimate_seconds_left

USUAL = {"a": 25, "b": 400, "c": 100, "d": 700}


@pytest.mark.parametrize(
    ("taken", "current_s", "left_s"),
    [
        ({}, 0, 1225),
        ({"a": 12}, 0, 1200),  # one quick rehearsal
        ({"a": 50, "b": 800}, 0, 1600),  # a slow machine
        ({"a": 25}, 300, 900),
        ({"a": 25}, 5000, 800),
        (USUAL, 3, 0),
    ],
)
def test_the_record_is_scaled_by_this_run(taken: dict[str, float], current_s: float, left_s: float) -> None:
    assert estimate_seconds_left(USUAL, taken, current_s) == pytest.approx(left_s, rel=0.15)
