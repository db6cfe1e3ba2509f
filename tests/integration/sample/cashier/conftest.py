"""The hospital that the cashiers' PCs hand over to, one for all tests; each test has PCs of its own."""

from collections.abc import Iterator
from itertools import count
from pathlib import Path

import pytest

from tests.integration.sample.cashier.day import BeginDay, Day, day_of
from tests.integration.sample.his.hospital import Hospital, hospital_of_its_own

PCS = count(101)  # a rehearsal's own begin with 1


@pytest.fixture(scope="session")
def hospital(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hospital]:
    with hospital_of_its_own(tmp_path_factory.mktemp("hospital") / "password") as hospital:
        yield hospital


@pytest.fixture
def begin_day(hospital: Hospital, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> BeginDay:
    """Begin a day at one more PC (`day_of`)."""
    monkeypatch.setattr("lab.sample.cashier.keyring.SCRYPT_COST", 2**10)

    def begin(first_no: int = 0, cashier_no: int = 0, pc: int = 0) -> Day:
        fresh = next(PCS)
        (tmp_path / str(fresh)).mkdir()
        return day_of(hospital, tmp_path / str(fresh), pc or fresh, first_no, cashier_no)

    return begin


@pytest.fixture
def day(begin_day: BeginDay) -> Day:
    return begin_day()
