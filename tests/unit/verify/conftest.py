"""The fixtures of the tests that run all steps."""

from pathlib import Path

import pytest

from tests.unit.verify.fake_replica import KEEPALIVE, FakeReplica


@pytest.fixture
def replica(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> FakeReplica:
    return FakeReplica(monkeypatch, tmp_path)


@pytest.fixture
def sound(replica: FakeReplica) -> FakeReplica:
    """The change sets one value on the passive node, and its rollback removes that."""
    replica.on_apply = lambda: replica.servers["dbserver-b"].update({KEEPALIVE: "60"})
    replica.on_rollback = lambda: replica.servers["dbserver-b"].clear()
    return replica
