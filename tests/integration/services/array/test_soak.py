"""Faults in random order under writes, each healed: nothing acknowledged is lost and both copies are equal."""

import asyncio
import random
from pathlib import Path

import pytest

from tests.integration.services.array.boxes import Array, Server, server
from tests.integration.services.array.test_redundancy import Traffic

ANY = random.SystemRandom().randrange(1_000_000)
LONG = pytest.param(ANY, 50, id="any", marks=[pytest.mark.thorough, pytest.mark.timeout(3600)])


async def controller_off(array: Array, name: str, db_server: Server) -> None:
    async with Traffic(db_server):
        array.kill(name)
        await asyncio.sleep(1)
        array.start(name)


async def controller_frozen(array: Array, name: str, db_server: Server) -> None:
    async with Traffic(db_server):
        array.freeze(name)
        await asyncio.sleep(1.5)
        array.thaw(name)
        await asyncio.sleep(0.5)


async def disk_replaced(array: Array, name: str, db_server: Server) -> None:
    async with Traffic(db_server):
        array.kill(name)
    for old in (array.folder / name).iterdir():
        old.unlink()
    array.start(name)
    async with Traffic(db_server):
        await array.ask("replace", slot=int(name[-1]) - 1)


async def power_cycle(array: Array, _: str, db_server: Server) -> None:
    async with Traffic(db_server):
        for name in ("controller-1", "controller-2", "disk-1", "disk-2"):
            array.kill(name)
        array.start()


@pytest.mark.thorough
@pytest.mark.parametrize(("seed", "faults"), [(3, 4), LONG])
def test_random_faults_one_after_the_other_lose_nothing(tmp_path: Path, seed: int, faults: int) -> None:
    chance, array = random.Random(seed), Array(tmp_path)
    print(f"seed: {seed}")

    async def story() -> None:
        async with server(array) as db_server:
            for _ in range(faults):
                fault, kind = chance.choice(
                    [
                        (controller_off, "controller"),
                        (controller_frozen, "controller"),
                        (disk_replaced, "disk"),
                        (power_cycle, "all"),
                    ]
                )
                name = f"{kind}-{chance.choice((1, 2))}"
                print(fault.__name__, name)
                await fault(array, name, db_server)
                await array.healthy()
                assert await db_server.lost() == [], f"{fault.__name__} {name}"
            assert (await array.ask("scrub"))["corrected"] == 0

    array.start()
    try:
        asyncio.run(story())
        assert array.platters("disk-1") == array.platters("disk-2")
    finally:
        array.stop()
