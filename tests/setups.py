"""`make test-setups`: the default suite in each set-up that we recommend, through the commands that a user types.

A call goes on where the last one stopped: a rehearsal that has passed is not repeated, even after a new commit.
When all have passed, the next call begins anew, and so does a new version. Name set-ups as arguments to run only those.
With `--resume`, which `make test-all` gives, a complete pass still counts where `tests/tiers.py` would count it.
"""

import json
import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import docker

from lab.core.settings import PROJECT, make_state_folder, state_root_folder
from lab.results.store import list_runs_in_folder
from lab.results.verdict import Outcome
from tests import dba_site
from tests.oracle_double import EDITIONS, build_double
from tests.replica.test_login_application import write_site
from tests.tiers import VERSION, identify_code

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
    shutil.rmtree(site, ignore_errors=True)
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


def run_setup(name: str, folder: Path) -> bool:
    """Run what has not yet passed in a set-up, remove its replica, and return whether all has passed now."""
    setup = SETUPS[name]
    runs = folder / "runs"
    make_state_folder(folder)
    environment = os.environ | {"LAB_NAME": name, "LAB_RUNS": str(runs), "LAB_SITE": ""} | setup.prepare(folder)
    planned = json.loads(subprocess.check_output([*LAB, "rehearse", "--list", "--json"], env=environment))
    # If only something around the rehearsals has failed, such as `lab doctor`, the command still needs one of them.
    tests = list_open_tests(planned, runs) or [planned[0]["test"]]
    print(f"{name}: {len(tests)} of {len(planned)} rehearsals to run, in {runs}", flush=True)
    deselect = [f"--deselect={row['test']}" for row in planned if row["test"] not in tests]
    try:
        status = subprocess.call(setup.command, env=environment | {"PYTEST_ADDOPTS": shlex.join(deselect)})
        for command in setup.afterwards:
            status = status or subprocess.call(command, env=environment, cwd=folder)
    finally:
        subprocess.call([*LAB, "down"], env=environment)
    return status == 0 and not list_open_tests(planned, runs)


def main(names: list[str], *, resume: bool = False) -> int:
    """Run these set-ups, or all. Return 0 if they have passed, 1 if not, and 2 for an unknown name."""
    if unknown := set(names) - SETUPS.keys():
        print(f"setups: There is no set-up {min(unknown)!r}. Use {', '.join(SETUPS)}", file=sys.stderr)
        return 2
    root = state_root_folder() / "test-runs" / "setups" / VERSION
    passed = {name: root / name / "passed" for name in SETUPS}
    if all(path.exists() for path in passed.values()):
        is_same_code = all(path.read_text() == identify_code(PROJECT) for path in passed.values())
        if not (resume and (is_same_code or os.environ.get("KEEP_PASSES"))):
            print(f"All set-ups passed last time. Deleting those runs in {root}, and beginning anew")
            shutil.rmtree(root)
    chosen = names or list(SETUPS)
    for name in chosen:
        if not passed[name].exists() and run_setup(name, root / name):
            passed[name].write_text(identify_code(PROJECT))
    for name, path in passed.items():
        print(f"{name}: passed, finished on {path.read_text()}" if path.exists() else f"{name}: has not passed")
    return 0 if all(passed[name].exists() for name in chosen) else 1


if __name__ == "__main__":
    sys.exit(main([word for word in sys.argv[1:] if word != "--resume"], resume="--resume" in sys.argv))
