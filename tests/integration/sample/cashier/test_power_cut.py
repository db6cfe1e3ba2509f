"""Nothing acknowledged is lost, and no number is given twice, whenever the program is killed."""

from pathlib import Path

import pytest

from lab.sample.program import CashierProgram
from tests.integration.sample.cashier.killing import Tally, kill_rounds, look_after, originals
from tests.integration.sample.cashier.program import sell
from tests.unit.sample.cashier.world import LI, PASSWORD, World, sale


@pytest.fixture
def world(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> World:
    monkeypatch.setattr("lab.sample.cashier.keyring.SCRYPT_COST", 2**10)
    return World(tmp_path)


@pytest.mark.parametrize("rounds", [4, pytest.param(40, marks=pytest.mark.thorough)])
def test_kills_while_charging_lose_nothing(world: World, rounds: int) -> None:
    tally = kill_rounds(world, rounds, seed=7)
    assert tally.problems == []
    assert tally.rounds == rounds
    assert tally.acknowledged
    assert max(originals(world).values(), default=1) == 1  # a slow machine may not get to print any


@pytest.mark.thorough
def test_a_killed_program_comes_back_with_its_sales(world: World) -> None:
    world.ready().close()
    with CashierProgram(world.directory) as first:
        first.page.post("/api/logon", json={"user": "li", "password": PASSWORD}).raise_for_status()
        made = sell(first.page, 1, 1005)["record"]
        first.kill()
    with CashierProgram(world.directory) as second:
        state = second.page.post("/api/logon", json={"user": "li", "password": PASSWORD}).json()
        assert state["shift"]["next_no"] == 1006
        again = sell(second.page, 1, 1005)["record"]
        assert again == {**made, "replayed": True}


def test_the_check_after_a_kill_detects_a_lost_sale(world: World) -> None:
    desk = world.ready(5001)
    desk.get_services_or_raise_if_locked().sales_service.charge(LI, sale(1, 5001))
    desk.close()
    tally = Tally(acknowledged={"key-00000001": 5001, "key-00000002": 5002})
    look_after(world, tally, ["asking key-00000002\n"])
    assert tally.problems == ["key-00000002 was acknowledged and is lost"]
