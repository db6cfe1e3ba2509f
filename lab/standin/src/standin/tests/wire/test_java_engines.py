"""Quartz and Flowable, each started twice, and a driver that is too old. Maven fetches them."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from . import test_java_and_go

pytestmark = [pytest.mark.thorough, pytest.mark.timeout(900)]
FOLDER = Path(__file__).with_name("java_engines")
account = test_java_and_go.account


@pytest.fixture(scope="module")
def jars(tmp_path_factory: pytest.TempPathFactory) -> list[str]:
    """Compile the program and return its class path, which has both drivers."""
    classes = tmp_path_factory.mktemp("engines")
    path = test_java_and_go.class_path(classes, FOLDER)
    subprocess.run(["javac", "--release", "25", "-cp", path, "-d", classes, FOLDER / "Engines.java"], check=True)
    return [str(classes), *path.split(":")]


def output(jars: list[str], driver: str, *arguments: str) -> str:
    """Run the program with one of the drivers and return what it prints."""
    path = ":".join(jar for jar in jars if "ojdbc" not in jar or driver in jar)
    command = ["java", "-XX:TieredStopAtLevel=1", "-cp", path, "Engines", *arguments]
    return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=True).stdout


@pytest.mark.parametrize("engine", ["quartz", "flowable"])
def test_the_second_start_reads_what_the_first_stored(jars: list[str], account: list[str], engine: str) -> None:
    printed = output(jars, "ojdbc11", engine, *account)
    assert printed.splitlines()[-1] == "note " * 2000, printed


def test_ojdbc6_gets_ora_28040(jars: list[str], account: list[str], caplog: pytest.LogCaptureFixture) -> None:
    printed = output(jars, "ojdbc6", "quartz", *account)
    assert "ORA-28040" in printed, printed
    assert "the driver is too old" in caplog.text
