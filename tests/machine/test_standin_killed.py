"""Kill -9 at any moment under load, of a container and of what runs in it: every acknowledged commit is there."""

from collections.abc import Iterator

import docker
import pytest

from lab.replica.images.base import ensure_base_image
from lab.replica.images.standin import build_standin_image
from standin.tests.wire.killing.containers import victims_of
from standin.tests.wire.killing.rounds import run
from standin.tests.wire.standin_container import StandinContainer, start

pytestmark = pytest.mark.machine


@pytest.fixture
def container() -> Iterator[StandinContainer]:
    client = docker.from_env()
    image = build_standin_image(client, ensure_base_image(client, print))
    volume = client.volumes.create(labels={"lab.test": "killing"})
    container = start(image, volume.name)
    try:
        container.ready()
        container.learn_address()
        yield container
    finally:
        container.container.remove(force=True)
        volume.remove(force=True)


def test_a_killed_container_and_what_runs_in_it_lose_no_acknowledged_commit(container: StandinContainer) -> None:
    victims = victims_of(container)
    figures = run(container.connect_at_once, list(victims.values()), rounds=len(victims), longest_load=0.5)
    assert figures.bad == []
    assert figures.kills == dict.fromkeys(victims, 1)
    # No client waited for a checkpoint, which takes a second and more on the disk array.
    assert "archive recovery complete" in container.run("cat", "/var/log/standin/postgres.log").stdout
