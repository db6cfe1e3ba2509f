"""`make test-setups`: the default suite in each set-up that we recommend, through the commands that a user types.

Each set-up is one test, so `tests/tiers.py` omits those that have passed.
"""

import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import docker
import pytest

from lab.core.settings import PROJECT, make_state_folder, state_root_folder
from lab.results.store import list_runs_in_folder
from lab.results.verdict import Outcome
from tests import dba_site, own_servers_site
from tests.oracle_double import EDITIONS, build_double
from tests.replica.test_login_application import write_site
from tests.tiers import VERSION

LAB = [sys.executable, "-m", "lab.cli"]


@dataclass(frozen=True)
class Setup:
    """A way to run the default suite.

    Attributes:
        command: What runs the suite.
        prepare: Takes the set-up's folder, and returns further environment variables.
        afterwards: Further commands that must end with 0 when the suite has passed. They run in that folder.
    """

    command: list[str]
    prepare: Callable[[Path], dict[str, str]] = lambda folder: {}
    afterwards: tuple[list[str], ...] = ()


def make_site_with_standby(folder: Path) -> dict[str, str]:
    """Write a site whose own application has two programs on each server."""
    site = folder / "clinic"
    write_site(site)
    with (site / "site.yml").open("a", encoding="utf-8") as file:
        file.write("standby: true\n")
    return {"LAB_SITE": str(site)}


def build_xe_double(_folder: Path) -> dict[str, str]:
    return {"LAB_ORACLE_IMAGE": build_double(docker.from_env(), **EDITIONS["oracle-xe"])}


SETUPS = {
    "rac-timing": Setup([*LAB, "rehearse", "--timing", "rac", "--lang", "zh"]),
    "two-programs": Setup([*LAB, "rehearse"], make_site_with_standby),
    "dba-site": Setup(
        [*LAB, "rehearse"],
        lambda folder: {"LAB_SITE": str(dba_site.write_site(folder / "county"))},
        (
            [*LAB, "drill", "selftest", "back-from-lunch", "half-way", "flooded", "not-before-tomorrow"],
            [*LAB, "verify", "county/changes/column.yml"],
        ),
    ),
    "own-servers": Setup(
        [*LAB, "rehearse"],
        lambda folder: {"LAB_SITE": str(own_servers_site.write_site(folder / "city", with_application=True))},
    ),
    "xe-double": Setup(["make", "--no-print-directory", "-C", str(PROJECT), "rehearse-oracle"], build_xe_double),
}


def list_open_tests(planned: list[dict[str, str]], runs: Path) -> list[str]:
    """Return the tests of `lab rehearse --list --json` whose newest run in `runs` is missing or did not pass."""
    has_passed = {}
    for stored in list_runs_in_folder(runs):
        run = stored.run
        key = (run.procedure, run.trigger.removesuffix(f" [timing={run.timing}]"), run.target)
        has_passed[key] = stored.verdict is not None and stored.verdict.verdict is Outcome.PASS
    return [row["test"] for row in planned if not has_passed.get((row["procedure"], row["trigger"], row["target"]))]


@pytest.mark.thorough
@pytest.mark.catalogue
@pytest.mark.timeout(4 * 3600)
@pytest.mark.parametrize("name", SETUPS)
def test_the_default_suite_passes(name: str) -> None:
    setup = SETUPS[name]
    folder = state_root_folder() / "test-runs" / "setups" / VERSION / name
    runs = folder / "runs"
    shutil.rmtree(folder, ignore_errors=True)  # an earlier run must not stand in for a missing one
    make_state_folder(folder)
    environment = os.environ | {"LAB_NAME": name, "LAB_RUNS": str(runs), "LAB_SITE": "", "PYTEST_ADDOPTS": ""}
    environment |= setup.prepare(folder)
    planned = json.loads(subprocess.check_output([*LAB, "rehearse", "--list", "--json"], env=environment))
    assert planned
    print(f"{name}: {len(planned)} rehearsals to run, in {runs}", flush=True)
    try:
        subprocess.check_call(setup.command, env=environment)
        for command in setup.afterwards:
            subprocess.check_call(command, env=environment, cwd=folder)
    finally:
        subprocess.call([*LAB, "down"], env=environment)
    assert list_open_tests(planned, runs) == []
