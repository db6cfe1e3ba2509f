"""Every command runs once as a program. tests/unit/cli/test_cli.py fails if one is missing here."""

import json
import os
import signal
import subprocess
import sys
import zipfile
from collections.abc import Callable
from pathlib import Path

import httpx
import pytest

from lab.core.wait import wait_until
from lab.provision.hospital import SiteReplica
from tests.bench.nightly import LEAST_RATIO
from tests.unit.results.checkers.recorded import unpack

pytestmark = [pytest.mark.lab, pytest.mark.timeout(3600)]
Run = Callable[[str], None]
# One shell command in each line. The exit status must be 0, or the number after `#`.
PAPERS = """
lab plan list
lab plan show 3.1-one-A
lab plan runbook 3.1-one-node
lab plan paper pharmacy --hours 1 --out packs
lab site new clinic --yes
lab site check clinic
lab evidence init forms
"""
REHEARSAL = """
lab doctor
lab up
lab rehearse 3.1.2-appservers --trigger disk-full
lab report
lab plan coverage
lab due # 1
lab prune --keep-days 30
lab evidence write --out dossier
lab evidence verify dossier
lab ready --replica # 1
"""
FAULTS = """
lab faults list
lab faults inject programs-stopped appserver-1
lab faults inject cut-lan appserver-2
lab status # 1
lab faults heal cut-lan appserver-2
lab faults heal --all
lab stop
lab stop
lab up
lab converge common disks --idempotence
lab reset
lab status
"""
DRILL = """
lab drill list
lab drill start back-from-lunch --who wang
lab drill
lab drill check # 1
lab drill hint
lab drill look --instructor
lab drill power appserver-2 on
lab drill call appserver-2 power-supply
lab drill done # 1
lab drill tell appserver-2 appserver-1
lab shell -n appserver-2 systemctl start ce@00 ce@01 haproxy
lab drill stop # 1
lab drill review
lab drill answer a a
lab drill register
lab drill selftest back-from-lunch
"""
EXERCISE = """
lab exercise new exercise --defaults
lab exercise print exercise
lab exercise open exercise
lab exercise
lab exercise close # 1
"""
BUNDLE = """
lab down
lab bundle create lab.pyz
lab bundle list lab.pyz
lab bundle check lab.pyz
rm lab.pyz
"""
STORED_RUN = "lab rehearse 3.1-one-node --trigger kill-database\n"
BENCHMARKS = {
    "stored runs": STORED_RUN + "lab bench rehearsals\nlab bench mutants\nlab bench commands --only due",
    "takeover": "lab bench takeover --trigger freeze --runs 1",
    "emergency": "lab bench emergency --runs 1",
    "pools": "lab bench pools --only crash",
    "incidents": "lab bench incidents --pairs 1",
    "alarms": "lab bench alarms --minutes 0.2 --busy 0",
    "soak": "lab bench soak --faults 1 --seed 1",
}


@pytest.fixture
def run(steady_lab: SiteReplica, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Run:
    """Provide a function that runs each line of a script in an empty folder, and then reports all that went wrong."""
    monkeypatch.setenv("LAB_NAME", steady_lab.settings.name)
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)

    def run_script(script: str) -> None:
        wrong = []
        for line in script.strip().splitlines():
            result = subprocess.run(line, shell=True, cwd=tmp_path, input="", capture_output=True, text=True)
            print(f"$ {line}\n{result.stdout}{result.stderr}")
            errors = [text for text in result.stderr.splitlines() if text.startswith(("lab: ", "Error:", "Traceback"))]
            if errors or result.returncode != int(line.partition("#")[2] or 0):
                wrong.append((line, result.returncode, *errors))
        assert wrong == []

    return run_script


def test_the_bug_report_has_the_databases_log_and_no_password(
    run: Run, steady_lab: SiteReplica, tmp_path: Path
) -> None:
    run("lab doctor --bug-report")
    with zipfile.ZipFile(next(tmp_path.glob("runs/bug-report-*.zip"))) as archive:
        assert b"postgres.log <==" in archive.read(f"servers/{steady_lab.find_active_node()}.log")
        assert steady_lab.secrets["oracle_password"].encode() not in b"".join(map(archive.read, archive.namelist()))


@pytest.mark.thorough
@pytest.mark.usefixtures("run")
def test_the_console_serves_until_ctrl_c() -> None:
    command = "env --default-signal=INT lab serve --port 0"  # a background job inherits an ignored SIGINT
    with subprocess.Popen(command.split(), stdout=subprocess.PIPE, text=True) as server:
        try:
            address = server.stdout.readline().split()[-1]
            wait_until(lambda: httpx.get(address, follow_redirects=True).raise_for_status(), 60, "the console")
        finally:
            server.send_signal(signal.SIGINT)
    assert server.returncode == 130


@pytest.mark.thorough
@pytest.mark.parametrize(
    "script", [PAPERS, REHEARSAL, DRILL, EXERCISE, FAULTS], ids=["papers", "rehearsal", "drill", "exercise", "faults"]
)
def test_each_command_exits_as_documented(run: Run, script: str) -> None:
    run(script)


@pytest.mark.thorough
@pytest.mark.usefixtures("lab")
def test_a_bundle_is_written_and_read(run: Run) -> None:
    run(BUNDLE)


@pytest.mark.table
@pytest.mark.thorough
@pytest.mark.catalogue
@pytest.mark.usefixtures("lab")
@pytest.mark.parametrize("name", BENCHMARKS)
def test_a_benchmark_runs(run: Run, name: str) -> None:
    run(BENCHMARKS[name])


@pytest.mark.thorough
@pytest.mark.catalogue
@pytest.mark.usefixtures("lab", "run")
def test_the_nightly_benchmark_gives_every_figure_and_exits_with_its_verdict() -> None:
    """Its budget is an aim, which `lab bench nightly` reports. So small a copy misses it."""
    result = subprocess.run("lab bench nightly --gigabytes 0.05 --json", shell=True, stdout=subprocess.PIPE)
    figures = json.loads(result.stdout)
    (size,) = figures["sizes"]
    assert size["bytes"] >= 50_000_000
    assert size["memory_mib"] > 0
    assert all(size["seconds"][stage] > 0 for stage in ("export", "copy", "import", "verify"))
    assert size["ratio"].keys() == {"plain", "encrypted"}
    assert size["urgent_s"].keys() == {"status", "declaration"}
    assert result.returncode == (0 if size["ratio"]["plain"] >= LEAST_RATIO else 1)


@pytest.mark.thorough
def test_random_changes_of_a_recorded_run_are_noticed(run: Run, tmp_path: Path) -> None:
    """In a new run, the same seed would draw other changes each time, and some changes are harmless."""
    unpack("takeover", tmp_path / "recorded")
    run("lab bench changes recorded --count 3")
