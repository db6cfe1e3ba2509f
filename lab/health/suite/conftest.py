"""Gives pytest the same cases that `lab ready` runs."""

from contextlib import ExitStack
from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.health.runner import list_checks_for_server
from lab.health.server import HealthCheckTarget
from lab.health.targets import connect_production_servers

SERVERS = pytest.StashKey[list[HealthCheckTarget]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    """Add the `--inventory` option."""
    parser.addoption("--inventory", type=Path, help="description of the real servers")


def pytest_configure(config: pytest.Config) -> None:
    """Set up SSH access to the production servers."""
    connections = ExitStack()
    config.add_cleanup(connections.close)
    try:
        config.stash[SERVERS] = connections.enter_context(connect_production_servers(config.getoption("inventory")))
    except BadInput as error:
        raise pytest.UsageError(error.format_one_line()) from None


@pytest.fixture
def servers(pytestconfig: pytest.Config) -> list[HealthCheckTarget]:
    """Provide the described servers."""
    return pytestconfig.stash[SERVERS]


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    """Generate one test per health check case."""
    if "case" in metafunc.fixturenames:
        cases = [case for server in metafunc.config.stash[SERVERS] for case in list_checks_for_server(server)]
        metafunc.parametrize("case", cases, ids=str)
