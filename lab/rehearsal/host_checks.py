"""The user's host checks: testinfra files, run before the first fault and after the last repair."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

from lab.core.errors import BadInput
from lab.core.privacy import masked
from lab.core.text import Text, labelled
from lab.replica.provision import Lab

PATIENCE = 600  # seconds for all of them
COLLECTED = (0, 1)  # pytest's exit statuses where tests ran


def failed_checks(lab: Lab, files: Path) -> list[str]:
    """A line for each check that fails; on every server, unless a file says on which (`testinfra_hosts`). files: a
    file, or a folder of `test_*.py`. Raises BadInput where there is no check, or they cannot run."""
    hosts = ",".join(f"ansible://{host.name}" for host in lab.topology.manned)
    with tempfile.TemporaryDirectory(prefix="lab-checks-") as folder:
        result = Path(folder) / "result.xml"
        pytest = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-c", os.devnull]
        places = [
            f"--rootdir={folder}",
            f"--ansible-inventory={lab.settings.inventory}",
            f"--hosts={hosts}",
            f"--junitxml={result}",
        ]
        # testinfra calls Ansible's programs by name, whether this environment is activated or not.
        own = {**os.environ, "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ.get('PATH', os.defpath)}"}
        command = [*pytest, *places, str(files)]
        try:
            done = subprocess.run(command, env=own, capture_output=True, text=True, timeout=PATIENCE)
        except subprocess.TimeoutExpired:
            return [Text("{} did not end within {} s", "{} 未能在 {} 秒内结束").format(files, PATIENCE)]
        if done.returncode not in COLLECTED:
            said = (
                done.stdout.strip().splitlines() or done.stderr.strip().splitlines() or [Text("no output", "没有输出")]
            )
            why = next((line for line in said if line.startswith("ERROR")), said[-1])
            raise BadInput(
                Text("Your checks cannot run", "贵院的检查无法运行"),
                where=labelled(files, why),
                todo=Text("Try them with pytest (docs/rehearse.md)", "请先用 pytest 试运行（docs/rehearse.md）"),
            )
        return [
            f"{case.get('name')}: {masked(' '.join((problem.get('message') or '').split()))[:200]}"
            for case in ElementTree.parse(result).iter("testcase")
            for problem in (*case.iter("failure"), *case.iter("error"))
        ]
