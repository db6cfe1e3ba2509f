"""The load balancer that has the clients' address fails, and the other one takes that over."""

import pytest

from lab import Hospital, case, rehearses


@rehearses(rto=10)
@pytest.mark.parametrize(
    "fault, target", [case("power-loss", "client-address"), case("stop:haproxy", "client-address")]
)
def test_the_other_balancer_takes_over(hospital: Hospital, fault: str, target: str) -> None:
    """Let the active balancer fail, and stay down while the clients are served again."""
    hospital.inject(fault, target)
    hospital.hold_fault(5)
