"""Results can be opened by the user who called sudo, and by no other."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

CALLER, OTHER = 12001, 12002
WRITE_RUN = """
import datetime, os, sys
from lab.results.store import create_dated_folder, ensure_private_runs_folder
run = create_dated_folder(ensure_private_runs_folder(), datetime.datetime.now())
(run / "report.html").write_text("pass")
os.symlink(sys.argv[1], run / "symbolic")
os.link(sys.argv[1], run / "hard")
"""


@pytest.mark.skipif(os.geteuid() != 0, reason="needs root")
@pytest.mark.parametrize("runs", ["runs", "."], ids=["its own folder", "a shared folder"])
def test_only_the_caller_reads_a_report_and_gets_nothing_else(runs: str) -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        folder.chmod(0o755)
        foreign = [folder / "linked", folder / "unrelated"]
        for path in foreign:
            path.touch(0o600)
        environment = os.environ | {"SUDO_UID": str(CALLER), "SUDO_GID": "100", "LAB_RUNS": str(folder / runs)}
        subprocess.run([sys.executable, "-c", WRITE_RUN, foreign[0]], env=environment, umask=0o077, check=True)
        (report,) = folder.rglob("report.html")
        assert subprocess.call(["cat", report], user=CALLER, group=100) == 0
        assert subprocess.call(["cat", report], user=OTHER, group=100) != 0
        assert {path.stat().st_uid for path in (folder, *foreign)} == {0}
