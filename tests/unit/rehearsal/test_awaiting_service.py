"""Service is awaited only from the servers that desks use."""

from collections import Counter
from types import SimpleNamespace
from typing import Any
from unittest.mock import Mock

import pytest

from lab.core.errors import TimedOut
from lab.rehearsal.run.clients import Clients
from lab.rehearsal.run.scenario import Scenario

ONE, OTHER = "appserver-1", "appserver-2"


def awaited(used: dict[str, int], *servers: str) -> None:
    """Wait for service. used: application server -> acknowledged charges of the desks that use it."""
    counts = Counter({(server, "charge"): number for server, number in used.items()})
    process: Any = SimpleNamespace(
        count_acknowledged=lambda since: counts,
        expected_operations=lambda wanted: {pair for pair in counts if pair[0] in wanted},
    )
    clients = Clients(
        Mock(settings=Mock(site=None)), Scenario("", "", recovery_timeout_s=0.1), Mock(now=lambda: 0.0), Mock()
    )
    clients.process = process
    clients.wait_for_service(*servers, settle_s=0.0)


def test_service_is_awaited_only_on_servers_in_use() -> None:
    awaited({ONE: 2, OTHER: 4}, ONE, OTHER)


@pytest.mark.parametrize(
    ("used", "lacking"),
    [({ONE: 3, OTHER: 1}, f"charge at {OTHER}"), ({ONE: 3}, f"any client at {OTHER}"), ({}, f"any client at {ONE}")],
)
def test_too_few_responses_or_no_clients_mean_no_service(used: dict[str, int], lacking: str) -> None:
    with pytest.raises(TimedOut, match=lacking):
        awaited(used, ONE, OTHER)
