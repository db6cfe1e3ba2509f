"""One test for each call of a health check, and one for all of them."""

import pytest

from lab.core.problems import Severity, format_problem_lines
from lab.health.readiness import RecoveryReadinessReport
from lab.health.runner import RunnableHealthCheck
from lab.health.server import HealthCheckTarget


def test_health(case: RunnableHealthCheck) -> None:
    """Run one health check. Fail if it finds an error or a warning, and skip if it could not be performed."""
    problems = case.run().problems
    assert not format_problem_lines(problem for problem in problems if problem.severity is not Severity.NOT_CHECKED)
    if problems:
        pytest.skip(problems[0].text)


def test_enough_was_checked(servers: list[HealthCheckTarget]) -> None:
    """Fail if no procedure could be checked, or if a right or an answer is missing. Skipped tests look green."""
    assert not RecoveryReadinessReport.check_servers(servers).why_unknown
