"""Distinguishing a slow disk from a slow machine."""

from pytest import approx

from lab.services.array.meter import MAX_LAG_PER_ROUND_S, SAMPLES, SlowDiskLagTracker
from lab.services.array.settings import ArrayTimeouts


def test_latency_within_the_limit_is_not_late() -> None:
    lateness = SlowDiskLagTracker()
    for begin in range(SAMPLES):
        lateness.record_lag(begin, begin + 0.9, allowed_s=1.0)
    assert lateness.total_lag_s == 0


def test_requests_one_after_the_other_are_added_up() -> None:
    lateness = SlowDiskLagTracker()
    for begin in (0.0, 0.3, 0.6):
        lateness.record_lag(begin, begin + 0.3, allowed_s=0.2)
    assert lateness.total_lag_s == approx(0.3)


def test_the_third_slow_request_marks_the_disk_slow() -> None:
    lateness = SlowDiskLagTracker()
    for begin, worn in ((0, False), (30, False), (60, True)):
        lateness.record_lag(begin, begin + 30, allowed_s=0.01)
        assert (lateness.total_lag_s > ArrayTimeouts().worn) is worn


def test_requests_that_were_under_way_together_count_once() -> None:
    lateness = SlowDiskLagTracker()
    for number in range(10):
        lateness.record_lag(number / 100, 2.0, allowed_s=0.0)
    assert lateness.total_lag_s == approx(MAX_LAG_PER_ROUND_S)
    lateness.record_lag(2.0, 2.1, allowed_s=0.0)
    assert lateness.total_lag_s == approx(MAX_LAG_PER_ROUND_S + 0.1)


def test_a_hiccup_that_begins_in_the_middle_of_a_round_counts_once() -> None:
    lateness = SlowDiskLagTracker()
    lateness.record_lag(0.0, 0.002, allowed_s=0.01)
    for number in range(1, 10):
        lateness.record_lag(number / 1000, 2.0, allowed_s=0.01)
    assert lateness.total_lag_s == approx(MAX_LAG_PER_ROUND_S)


def test_the_slowest_concurrent_request_counts() -> None:
    lateness = SlowDiskLagTracker()
    lateness.record_lag(0.0, 0.1, allowed_s=0.1)
    lateness.record_lag(0.05, 0.25, allowed_s=0.1)
    lateness.record_lag(0.05, 0.16, allowed_s=0.1)
    assert lateness.total_lag_s == approx(0.1)


def test_a_slow_disk_is_detected_as_fast_under_concurrency() -> None:
    lateness = SlowDiskLagTracker()
    for number in range(14):  # ten a second are sent, each is answered 0.4 s later
        lateness.record_lag(number / 10, number / 10 + 0.4, allowed_s=0.02)
    assert lateness.total_lag_s > ArrayTimeouts().worn


def test_old_delays_expire() -> None:
    lateness = SlowDiskLagTracker()
    lateness.record_response_time(5.0)
    lateness.record_lag(0.0, 5.0, allowed_s=0.0)
    for begin in range(10, 10 + SAMPLES):
        lateness.record_response_time(0.01)
        lateness.record_lag(begin, begin + 0.01, allowed_s=0.02)
    assert lateness.total_lag_s == 0
    assert lateness.longest_response_s == 0.01
