"""A server's boot is awaited for as long as what starts with it may take."""

from typing import Any

import pytest

from lab.replica.docker import boot
from lab.replica.docker.execution import CompletedCommand
from lab.replica.images.engines.registry import get_engine


def test_boot_timeout_covers_database_creation(monkeypatch: pytest.MonkeyPatch) -> None:
    """Oracle's first start takes more than a minute."""
    patience: list[float] = []

    def run(*_: object, timeout: float, **__: Any) -> CompletedCommand:
        patience.append(timeout)
        return CompletedCommand(0, "", "")

    monkeypatch.setattr(boot, "run_in_container", run)
    boot.wait_for_boot_and_start_services(["emergency-server"], get_engine("oracle-xe").default_timeouts["start"])
    assert patience[0] >= 600
