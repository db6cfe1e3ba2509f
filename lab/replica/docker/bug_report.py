"""An archive of a lab's logs for a bug report, without the lab's secrets and without patients' data."""

import io
import json
import platform
import re
import zipfile
from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime
from pathlib import Path

from lab.core.errors import LabError
from lab.core.ownership import make_folder, read_file, replace_file
from lab.core.privacy import (
    DATABASE_ERROR,
    LOG_ENTRY,
    READABLE_KEY,
    list_secret_values,
    mask_log,
    mask_secrets,
    mask_stored_values,
)
from lab.core.settings import runs_root_folder
from lab.core.topology import Topology
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.secrets import read_secrets
from lab.results.metadata import parse_metadata
from lab.results.store import SCHEMA_WITH_MASKS

# Files are chosen by name: the secrets, ledgers and table contents in the same folders stay out.
STATE_FILES = ("doctor.json", "control.json", "logs/*.log")
SUITE_FILES = ("summary.txt", "pytest.log", "junit.xml")
RUN_FILES = ("run.json", "verdict.json", "timeline.json", "logs/*")
SERVER_LOGS = "journalctl --no-pager --output=with-unit --lines=2000; tail -n 2000 /var/log/pacemaker/pacemaker.log; {}"
# A journal's entry from the application, by its unit or, in the short format, its name; a request in HAProxy's log.
APPLICATION_ENTRY = re.compile(r"(?:\S+ ){4,5}(?:ce@\S+|ce0\d(?:\[\d+\])?:|haproxy\S* .* \"[A-Z]+ )")
# What Ansible says about a task, before the task's own output.
ANSIBLE_LINE = re.compile(
    r"(?:PLAY|TASK|RUNNING HANDLER) .*|\S+ +: ok=\d.*|(?:ok|changed|skipping|failed|fatal): \[.*?\](?:: [A-Z]+!)?"
)


def write_bug_report(path: Path, topology: Topology, db_log_command: str) -> None:
    """Write the lab's logs to a zip file for a bug report, with passwords, keys and patients' data masked.

    Names cannot be masked. So for a site, its application's log and the output of Ansible's tasks are left out,
    and so are its runs from before the lab masked them.

    Args:
        path: The zip file to create. Only its owner may read it.
        topology: The lab's servers. For a stopped server, an error message replaces the log.
        db_log_command: The shell command that prints the database's log on a server.

    Raises:
        BadInput: The lab's secrets cannot be read, so they could not be masked.
    """
    logs = _mask_logs(topology, _collect_logs(topology, db_log_command))
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in logs.items():
            archive.writestr(name, text)
    make_folder(path.parent)
    replace_file(path, content.getvalue(), 0o600, hand_over=True)


def keep_server_logs(topology: Topology, db_log_command: str) -> None:
    """Copy all servers' logs, with the alert logs, to one file among the lab's logs. A reset would delete them."""
    logs = _mask_logs(topology, _read_server_logs(topology, db_log_command))
    path = topology.settings.state / "logs" / f"before-reset-{datetime.now():%Y%m%d-%H%M%S}.log"
    path.parent.mkdir(exist_ok=True)
    path.touch(mode=0o600)
    path.write_text("".join(f"===== {name}\n{text}\n" for name, text in logs.items()), encoding="utf-8")


def _mask_logs(topology: Topology, logs: Iterator[tuple[str, str]]) -> dict[str, str]:
    secrets = read_secrets(topology.settings.secrets) if topology.settings.secrets.exists() else {}
    known = list_secret_values(secrets)
    return {name: _mask_file(name, text, known) for name, text in logs}


def _mask_file(name: str, text: str, secrets: list[str]) -> str:
    if name.endswith(".json"):
        with suppress(ValueError, RecursionError):  # a damaged file is masked like a log
            values = mask_stored_values(json.loads(text), is_free_text=True)
            return mask_secrets(json.dumps(values, ensure_ascii=False, indent=1), secrets)
    return mask_log(text, secrets)


def _without_output_of_site(log: str) -> str:
    """Remove the output of the tasks from Ansible's log, except error codes, or the application's from a journal."""
    if not re.search(r"^PLAY \[", log, re.MULTILINE):
        return "\n".join(entry for entry in LOG_ENTRY.findall(log) if not APPLICATION_ENTRY.match(entry))
    lines = []
    for line in re.sub(r"\x1b\[[\d;]*m", "", log).splitlines():
        start = ANSIBLE_LINE.match(line)
        lines.append(" ".join([start[0] if start else "", *dict.fromkeys(DATABASE_ERROR.findall(line))]))
    return "\n".join(filter(None, lines))


def _collect_logs(topology: Topology, db_log_command: str) -> Iterator[tuple[str, str]]:
    yield "machine.txt", f"{platform.platform()}\nPython {platform.python_version()}\n{topology.settings.engine}\n"
    real_data, state, root = topology.settings.may_hold_real_data, topology.settings.state, runs_root_folder()
    for name, text in _read_files(state, STATE_FILES):
        yield f"lab/{name}", _without_output_of_site(text) if real_data and name.endswith(".log") else text
    runs = sorted(filter(Path.is_dir, root.glob("*/2*")), key=lambda run: run.name)
    if not (runs and _may_show_real_data(runs[-1])):  # these files are about the newest runs
        yield from ((f"runs/{name}", text) for name, text in _read_files(root, SUITE_FILES))
    for run in (run for run in runs if not _may_show_real_data(run)):
        folder = f"runs/{run.relative_to(root)}"
        yield from ((f"{folder}/{name}", text) for name, text in _read_files(run, RUN_FILES))
        with suppress(ValueError, LookupError, TypeError):  # a damaged or unfinished run
            servers = json.loads(_read_log(run / "state.json"))["servers"]  # the rest has the tables' rows
            yield f"{folder}/state.json", json.dumps({"servers": servers})
    yield from _read_server_logs(topology, db_log_command)


def _may_show_real_data(run: Path) -> bool:
    """Return whether the run may show real data. So may one whose run.json cannot be read."""
    try:
        stored = parse_metadata(json.loads(_read_log(run / "run.json")))
    except ValueError, AttributeError, LabError:
        return True
    with suppress(ValueError, LookupError, TypeError):  # an unfinished run has no rows
        return stored.may_hold_real_data and (stored.schema < SCHEMA_WITH_MASKS or _has_readable_keys(run))
    return False


def _has_readable_keys(run: Path) -> bool:
    """Tell whether a check's row has its keys in clear, as release 3.0.0 stored them."""
    return any(READABLE_KEY.search(row["first"]) for row in json.loads(_read_log(run / "final.json"))["questions"])


def _read_files(folder: Path, patterns: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    for pattern in patterns:
        for path in filter(Path.is_file, folder.glob(pattern)):
            yield str(path.relative_to(folder)), _read_log(path)


def _read_log(path: Path) -> str:
    try:
        return read_file(path).decode(errors="replace")
    except (LabError, OSError) as error:
        return f"not read: {error}"


def _read_server_logs(topology: Topology, db_log_command: str) -> Iterator[tuple[str, str]]:
    for host in topology.hosts_without_cold_spares:
        try:
            result = run_in_container(host.container, ["sh", "-c", SERVER_LOGS.format(db_log_command)], check=False)
            log = result.stdout or result.stderr
            log = _without_output_of_site(log) if topology.settings.may_hold_real_data else log
            yield f"servers/{host.name}.log", log
        except (LabError, OSError) as error:
            yield f"servers/{host.name}.log", f"not read: {error}"
