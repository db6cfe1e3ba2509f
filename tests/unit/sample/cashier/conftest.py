from pathlib import Path

import pytest

from tests.unit.sample.cashier.world import World


@pytest.fixture(autouse=True)
def quick_passwords(monkeypatch: pytest.MonkeyPatch) -> None:
    """Skip password stretching, which normally takes 0.1 s."""
    monkeypatch.setattr("lab.sample.cashier.keyring.SCRYPT_COST", 2**10)


@pytest.fixture
def world(tmp_path: Path) -> World:
    return World(tmp_path)
