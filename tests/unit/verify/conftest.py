"""The fixture of the tests that run all steps."""

from pathlib import Path

import pytest

from tests.unit.verify.fake_replica import FakeReplica


@pytest.fixture
def replica(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> FakeReplica:
    return FakeReplica(monkeypatch, tmp_path)
