"""The user's host checks: testinfra files, run before the first fault and after the last repair."""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
from pathlib import Path
from xml.etree import ElementTree

from lab.core.errors import BadInput
from lab.core.privacy import mask_id_numbers_phones_emails
from lab.core.text import _, labelled
from lab.replica.site.hospital import SiteReplica

TIMEOUT_S = 600  # seconds for all of them
COLLECTED = (0, 1)  # pytest's exit statuses where tests ran


def run_testinfra_checks(replica: SiteReplica, files: Path) -> list[str]:
    """Run a testinfra file or folder, and return a line for each failed check.

    Checks run on all servers unless a file sets `testinfra_hosts`. Raises BadInput if there is no check, or they cannot
    run.
    """
    hosts = ",".join(f"ansible://{host.name}" for host in replica.topology.hosts_without_cold_spares)
    with tempfile.TemporaryDirectory(prefix="lab-checks-") as folder:
        result = Path(folder) / "result.xml"
        pytest = [sys.executable, "-m", "pytest", "-q", "-p", "no:cacheprovider", "-c", os.devnull]
        options = [
            f"--rootdir={folder}",
            f"--ansible-inventory={replica.settings.inventory}",
            f"--hosts={hosts}",
            f"--junitxml={result}",
        ]
        # testinfra calls Ansible's programs by name, whether this environment is activated or not.
        environment = {
            **os.environ,
            "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ.get('PATH', os.defpath)}",
        }
        command = [*pytest, *options, str(files)]
        try:
            process = subprocess.run(command, env=environment, capture_output=True, text=True, timeout=TIMEOUT_S)
        except subprocess.TimeoutExpired:
            return [_("{} did not end within {} s").format(files, TIMEOUT_S)]
        if process.returncode not in COLLECTED:
            output = process.stdout.strip().splitlines() or process.stderr.strip().splitlines() or [_("no output")]
            reason = next((line for line in output if line.startswith("ERROR")), output[-1])
            raise BadInput(
                _("Your checks cannot run"),
                where=labelled(files, reason),
                todo=_("Try them with pytest (docs/how-to/rehearse.md)"),
            )
        return [
            f"{case.get('name')}: "
            f"{mask_id_numbers_phones_emails(' '.join((problem.get('message') or '').split()))[:200]}"
            for case in ElementTree.parse(result).iter("testcase")
            for problem in (*case.iter("failure"), *case.iter("error"))
        ]
