"""The replica that the tests share: brought up once, taken down at the end.

LAB_TEST_NAME names the lab to use; the default is one of this checkout's own, so that what another checkout left on the
machine does not interfere. One that is up already is used as it is, and stays up.
"""

import os
import zlib
from collections.abc import Generator, Iterator
from pathlib import Path
from tempfile import TemporaryDirectory
from threading import Event

import pytest

from lab.core.settings import PROJECT, load_lab_settings, make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.faults.catalogue import load_fault_definitions
from tests.without_cashier_pcs import pytest_runtest_call, pytest_runtest_setup  # noqa: F401

NAME = os.environ.get("LAB_TEST_NAME") or f"tests-{zlib.crc32(str(PROJECT).encode()):08x}"
os.environ["LANGUAGE"] = "en"  # the tests expect English, whatever the locale
os.environ["no_proxy"] = f"{os.environ.get('no_proxy', '')},127.0.0.1,localhost"  # noqa: SIM112


@pytest.hookimpl(tryfirst=True)
def pytest_configure(config: pytest.Config) -> None:
    """Set the defaults of plugins that only developers have installed."""
    # The profile `ci` tries the same examples every time; `python -m standin.tests.wire.fuzzing` looks for new ones.
    for name, value in {"hypothesis_profile": "ci", "timeout": 300, "timeout_method": "signal"}.items():
        if config.getoption(name, None) is None:
            setattr(config.option, name, value)


@pytest.fixture(scope="session", autouse=True)
def faults_are_imported() -> None:
    """Import the faults' modules before any test: one that is imported during a monkeypatch keeps the patched name."""
    load_fault_definitions()


def say(text: str) -> None:
    print(text, flush=True)


@pytest.fixture(scope="session")
def replica() -> Iterator[SiteReplica]:
    """Provide a running replica, healthy when it is handed over."""
    known = SiteReplica(load_lab_settings(NAME))
    was_up = known.status().has_containers
    if not was_up:
        known = SiteReplica(make_settings(NAME, size="tiny"))
    replicas.up(known, say, new_data=True)
    yield known
    if not was_up:
        replicas.down(known)


@pytest.fixture(scope="session")
def needs_reset() -> Event:
    """Provide the flag that a test has changed the shared replica for good."""
    return Event()


@pytest.hookimpl(wrapper=True)
def pytest_collection_modifyitems(items: list[pytest.Function]) -> Generator[None]:
    """Run the users of the shared replica last: it stays up to the end, and must not run beside another one."""
    yield
    items.sort(key=lambda item: "replica" in item.fixturenames)


@pytest.fixture
def socket_folder() -> Iterator[Path]:
    """Provide a folder for Unix sockets. Their paths have at most 107 bytes, which a long $TMPDIR would exceed."""
    with TemporaryDirectory(dir="/tmp") as folder:
        yield Path(folder)
