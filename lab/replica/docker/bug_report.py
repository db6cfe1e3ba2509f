"""An archive of a lab's logs for a bug report, without the lab's secrets."""

from __future__ import annotations

import io
import json
import platform
import zipfile
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from pathlib import Path

from lab.core.errors import LabError
from lab.core.ownership import make_folder, read_file, replace_file
from lab.core.privacy import list_secret_values, mask_secrets
from lab.core.settings import runs_root_folder
from lab.core.topology import Topology
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.secrets import read_secrets

# Files are chosen by name: the secrets, ledgers and table contents in the same folders stay out.
STATE_FILES = ("doctor.json", "control.json", "logs/*.log")
SUITE_FILES = ("summary.txt", "pytest.log", "junit.xml")
RUN_FILES = ("*/2*/run.json", "*/2*/verdict.json", "*/2*/timeline.json", "*/2*/logs/*")
SERVER_LOGS = "journalctl --no-pager --lines=2000; tail -n 2000 /var/log/pacemaker/pacemaker.log; {}"


def write_bug_report(path: Path, topology: Topology, db_log_command: str) -> None:
    """Write the lab's logs to a zip file for a bug report, with passwords and keys masked.

    Args:
        path: The zip file to create. Only its owner may read it.
        topology: The lab's servers. For a stopped server, an error message replaces the log.
        db_log_command: The shell command that prints the database's log on a server.

    Raises:
        BadInput: The lab's secrets cannot be read, so they could not be masked.
    """
    logs = _without_secrets(topology, _collect_logs(topology, db_log_command))
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in logs.items():
            archive.writestr(name, text)
    make_folder(path.parent)
    replace_file(path, content.getvalue(), 0o600, hand_over=True)


def keep_server_logs(topology: Topology, db_log_command: str) -> None:
    """Copy all servers' logs, with the alert logs, to one file among the lab's logs. A reset would delete them."""
    logs = _without_secrets(topology, _read_server_logs(topology, db_log_command))
    path = topology.settings.state / "logs" / f"before-reset-{datetime.now():%Y%m%d-%H%M%S}.log"
    path.parent.mkdir(exist_ok=True)
    path.touch(mode=0o600)
    path.write_text("".join(f"===== {name}\n{text}\n" for name, text in logs.items()), encoding="utf-8")


def _without_secrets(topology: Topology, logs: Iterator[tuple[str, str]]) -> dict[str, str]:
    secrets = read_secrets(topology.settings.secrets) if topology.settings.secrets.exists() else {}
    known = list_secret_values(secrets)
    return {name: mask_secrets(text, known) for name, text in logs}


def _collect_logs(topology: Topology, db_log_command: str) -> Iterator[tuple[str, str]]:
    yield "machine.txt", f"{platform.platform()}\nPython {platform.python_version()}\n{topology.settings.engine}\n"
    for folder, root, patterns in (
        ("lab", topology.settings.state, STATE_FILES),
        ("runs", runs_root_folder(), SUITE_FILES + RUN_FILES),
    ):
        for path in (path for pattern in patterns for path in root.glob(pattern) if path.is_file()):
            yield f"{folder}/{path.relative_to(root)}", _read_log(path)
    for path in runs_root_folder().glob("*/2*/state.json"):
        with suppress(OSError, ValueError, LookupError, TypeError):  # a damaged run
            servers = json.loads(_read_log(path))["servers"]  # the rest has the tables' rows
            yield f"runs/{path.relative_to(runs_root_folder())}", json.dumps({"servers": servers}, indent=1)
    yield from _read_server_logs(topology, db_log_command)


def _read_log(path: Path) -> str:
    try:
        return read_file(path).decode(errors="replace")
    except (LabError, OSError) as error:
        return f"not read: {error}"


def _read_server_logs(topology: Topology, db_log_command: str) -> Iterator[tuple[str, str]]:
    for host in topology.hosts_without_cold_spares:
        try:
            result = run_in_container(host.container, ["sh", "-c", SERVER_LOGS.format(db_log_command)], check=False)
            yield f"servers/{host.name}.log", result.stdout or result.stderr
        except (LabError, OSError) as error:
            yield f"servers/{host.name}.log", f"not read: {error}"
