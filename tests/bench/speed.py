"""`lab bench commands`: the time and the memory of each command, as a user calls it."""

import json
import os
import random
import re
import shutil
import signal
import socket
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path

import httpx

from lab.core.errors import LabError
from lab.core.settings import PROJECT, state_root_folder
from lab.core.text import Say
from lab.core.wait import deliberate_sleep
from lab.provision.hospital import SiteReplica
from lab.results.seal.memory import SETTLED_NS
from lab.results.seal.signature import signing_key_path
from lab.site.lab_name import load_saved_lab_settings
from tests.bench import speed_inputs

LARGER = 10
MAX_GROWTH = 12
# A child's peak memory begins at its parent's, so the parent must be small.
MEASURE = """import os, sys, time
begin = time.monotonic()
quiet = [(os.POSIX_SPAWN_OPEN, 2, os.devnull, os.O_WRONLY, 0)]
child = os.posix_spawn(sys.argv[1], sys.argv[1:], os.environ, file_actions=quiet)
print(child, file=sys.stderr, flush=True)
_pid, status, usage = os.wait4(child, 0)
print([time.monotonic() - begin, usage.ru_utime + usage.ru_stime, usage.ru_maxrss, status], file=sys.stderr)"""
IMPORT_BENCH = "tests/integration/sample/cashier/bench_import.py"


@dataclass(frozen=True)
class Input:
    """A kind of input, its usual size, and the variable that gives it to a command."""

    unit: str
    usual: int
    variable: str
    write: Callable[[Path, int, random.Random], object]


RUNS = Input("runs", 250, "LAB_RUNS", speed_inputs.write_runs)
FILES = Input("tables, a file each", 800, "LAB_SITE", speed_inputs.write_file_per_table)
SCRIPT = Input("tables, 5 % left out", 800, "LAB_SITE", speed_inputs.write_one_script)
SALES = Input("sales", 50, "BENCH_SALES", lambda path, count, _chance: path.write_text(str(count)))
REPLICA_COMMANDS = ("lab status", "lab ready --replica", "lab faults --present")
# These need this checkout's replica or tests, or read the same runs as a paired command.
UNPAIRED = (*REPLICA_COMMANDS, "cashier import", "lab plan coverage --runs --json", "lab prune --keep-days 3000")
CASES: Sequence[tuple[str, Input | None]] = (
    ("lab plan coverage --runs", RUNS),
    ("lab plan coverage --runs --json", RUNS),
    ("lab report 3.1-one-node", RUNS),
    ("lab report --check", RUNS),
    ("lab report --list", RUNS),
    ("lab report --trend", RUNS),
    ("lab report --index", RUNS),
    ("lab due", RUNS),
    ("lab prune --keep-days 3000", RUNS),
    ("lab serve, /trends", RUNS),
    ("lab site check", FILES),
    ("lab site check", SCRIPT),
    ("lab rehearse --list", FILES),
    ("cashier import", SALES),
    ("lab --help", None),
    ("lab plan list", None),
    ("lab plan coverage", None),
    ("lab plan runbook 3.1-one-node", None),
    ("lab drill list", None),
    ("lab faults", None),
    ("lab rehearse --list", None),
    ("pytest --collect-only -q tests/rehearsals", None),
    *((command, None) for command in REPLICA_COMMANDS),
)


@dataclass(frozen=True)
class Cost:
    """What one call took, and its exit status and output."""

    seconds: float
    cpu_s: float
    memory_mb: float
    answer: tuple[int, str]


@dataclass(frozen=True)
class Row:
    """A command's costs. `first` is its first call on the largest input, before anything is remembered."""

    command: str
    input: Input | None
    usual: Cost
    large: Cost
    first: Cost
    other: Cost | None

    @property
    def flaws(self) -> list[str]:
        """Say what grows faster than the input, and whether an answer is missing or differs."""
        flaws = []
        for name in ("cpu_s", "memory_mb"):
            if getattr(self.large, name) > MAX_GROWTH * getattr(self.usual, name):
                flaws.append(f"{name} grows too fast")
        answers = {cost.answer for cost in (self.first, self.large, self.other) if cost}
        if self.input in (RUNS, FILES, SCRIPT) and len(answers) > 1:
            flaws.append("the answers differ")
        if any(status and not output for status, output in (*answers, self.usual.answer)):
            flaws.append("it ended with an error")
        return flaws


def time_commands(folder: Path, seed: int, only: str, against: Path | None, say: Say) -> Iterator[Row]:
    """Yield a row for each command. A time is that of the second call; the other checkout gets the largest input."""
    is_up = _is_replica_up()
    for checkout in filter(None, (PROJECT, against)):  # as after a user's first command
        subprocess.run([checkout / ".venv/bin/python", "-m", "compileall", "-q", checkout / "lab"], check=True)
    for command, given in CASES:
        if only not in command or (command in REPLICA_COMMANDS and not is_up):
            continue
        say(command)
        variables = {"LAB_SITE": "", "LAB_SIGNING_KEY": str(signing_key_path())} if signing_key_path().exists() else {}
        state = state_root_folder() if command in REPLICA_COMMANDS else folder / "state"
        variables |= {"LAB_STATE": str(state), "LAB_LANG": "en", "PYTHONDONTWRITEBYTECODE": ""}
        costs = []
        for factor in (1, LARGER) if given else (1,):
            if given:
                variables[given.variable] = str(_ensure_input(folder, given, given.usual * factor, seed))
            shutil.rmtree(folder / "state", ignore_errors=True)
            first = _call(command, PROJECT, variables)
            costs.append(_call(command, PROJECT, variables))
        is_paired = against and command not in UNPAIRED
        other = _call(command, against.resolve(), variables) if is_paired else None
        row = Row(command, given, costs[0], costs[-1], first, other)
        say(format_table([row]).splitlines()[-1])
        yield row


def format_table(rows: Sequence[Row]) -> str:
    """Return the rows in Markdown. Times are in seconds, and the memory is in MB."""
    names = ["command", "usual input", "time", "CPU", "memory", "ten times: time", "CPU", "memory", "first call"]
    is_paired = any(row.other for row in rows)
    lines = [names + ["other checkout", "ratio"] * is_paired]
    lines.append(["---"] * len(lines[0]))
    for row in rows:
        cells = [f"`{row.command}`", f"{row.input.usual} {row.input.unit}" if row.input else "", *_format(row.usual)]
        cells += [*_format(row.large), f"{row.first.seconds:.1f}"] if row.input else [""] * 4
        if is_paired:
            other = row.other
            cells += [f"{other.seconds:.1f}", f"{row.large.seconds / other.seconds:.2f}"] if other else ["", ""]
        cells[0] += "".join(f" **({flaw})**" for flaw in row.flaws)
        lines.append(cells)
    return "\n".join("| " + " | ".join(cells) + " |" for cells in lines)


def _format(cost: Cost) -> list[str]:
    return [f"{cost.seconds:.1f}", f"{cost.cpu_s:.1f}", f"{cost.memory_mb:.0f}"]


def _is_replica_up() -> bool:
    try:
        return not SiteReplica(load_saved_lab_settings()).status(ask_servers=False).is_switched_off
    except LabError:
        return False


def _ensure_input(folder: Path, given: Input, count: int, seed: int) -> Path:
    path = folder / f"{given.write.__name__.strip('<>')}-{count}".replace("_", "-")
    if not path.exists():
        given.write(path, count, random.Random(seed))
        deliberate_sleep(SETTLED_NS / 1e9)  # as old as a stored run is
    return path


def _call(command: str, checkout: Path, variables: dict[str, str]) -> Cost:
    """Run a command of a checkout. The console's time includes its start, and the import's memory its test."""
    words = command.partition(",")[0].split()
    if command == "cashier import":
        words = ["pytest", "-q", "-s", IMPORT_BENCH]
    elif "serve" in words:
        with socket.create_server(("127.0.0.1", 0)) as free:
            words += ["--port", str(free.getsockname()[1])]
    words[0] = str(checkout / ".venv/bin" / words[0])
    options = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE, "text": True}
    measured = [sys.executable, "-IS", "-c", MEASURE, *words]
    with subprocess.Popen(measured, cwd=checkout, env=os.environ | variables, **options) as process:
        child = int(process.stderr.readline())
        output = _read_console_page(process, child, command.split()[-1]) if "serve" in words else process.stdout.read()
        seconds, cpu_s, memory_kb, status = json.loads(process.stderr.read())
    if command == "cashier import":
        seconds, cpu_s = json.loads(re.search(r"^\[.*\]$", output, re.MULTILINE)[0])
    return Cost(seconds, cpu_s, memory_kb / 1024, (status, output.replace(str(checkout), "").replace(str(PROJECT), "")))


def _read_console_page(process: subprocess.Popen[str], console_pid: int, page: str) -> str:
    """Wait for the console's address, request a page, and end the console. Return the page's status."""
    try:
        address = next(filter(None, (re.search(r"(http\S+)/\?(token=\S+)", line) for line in process.stdout)))
        with httpx.Client(transport=httpx.HTTPTransport(retries=8), follow_redirects=True, timeout=300) as browser:
            browser.get(f"{address[1]}/?{address[2]}", follow_redirects=False)  # it sets the cookie
            return str(browser.get(address[1] + page).raise_for_status().status_code)
    finally:
        os.kill(console_pid, signal.SIGKILL)
