"""The nightly copy as the data grow: seconds of each stage, against PostgreSQL's own tools by hand, memory, and what it
would be with the hospital's 40 GB."""

import math
import subprocess
import threading
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from statistics import median
from typing import Any
from unittest.mock import Mock

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import Say
from lab.provision import replicas
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.record import RunRecord
from lab.rehearsal.systems.emergency.server import EmergencyServer
from lab.replica.docker.preflight import measure_free_resources, require_room_for_data
from lab.replica.docker.servers import COPIES
from lab.replica.faults.processes import (
    PROC,
    get_container_init_pid,
    get_pid_namespace,
    list_pids_in_namespace,
    read_process_command_line,
)
from lab.replica.images.engines.registry import get_engine
from tests.bench.figures import markdown_table, two_digits
from tests.bench.filling import fill

GB = 1_000_000_000
SCHEMA = "HIS"
PROGRAMS = ("lab.services.emergency", "expdp", "impdp", "dumpcheck", "datapump")
BY_HAND = "/opt/oracle/admin/dpdump/by-hand"
JOBS = 2  # as many as the night's own (roles dump_source and emergency_server)
TIMEOUT_S = 3 * 3600.0
LEAST_RATIO = 0.8
FLAT = 1.2  # times the memory of the smallest size, for the largest
OVER_BUDGET = f"over budget: the ratio to plain must be at least {LEAST_RATIO}, and that of the memory at most {FLAT}"
ROUNDS, QUICK = 3, 60.0  # a night that takes no more than so many seconds is measured so often
PLAIN, ENCRYPTED, PASSWORD = "plain", "encrypted", "by-hand"
ROOM = 4.0  # bytes of the array for each byte of data: tables, their index, the log, and what a failed load left
# The plan's budgets for 40 GB, hours; a gigabit link carries about 117 MB/s of payload.
PLANNED_GB, GIGABIT = 40, 117e6
BUDGET_HOURS = {"export": 1.0, "import": 4.0, "all": 6.0}
Values = dict[str, Any]


@dataclass
class Memory:
    """A context manager that samples the resident memory of the nightly copy's programs.

    peak_mib: the most that they had together.
    """

    lab: SiteReplica
    hosts: Sequence[str]
    peak_mib: float = 0.0
    _stop: threading.Event = field(default_factory=threading.Event)
    _thread: threading.Thread | None = None

    def __enter__(self) -> Memory:
        namespaces = [get_pid_namespace(get_container_init_pid(self.lab, host)) for host in self.hosts]
        self._thread = threading.Thread(target=self._look, args=(namespaces,), daemon=True)
        self._thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        assert self._thread is not None
        self._thread.join(10)

    def _look(self, namespaces: list[int]) -> None:
        while not self._stop.wait(0.5):
            kib = sum(
                _own_kib(pid) for space in namespaces for pid in list_pids_in_namespace(space) if _is_the_nights(pid)
            )
            self.peak_mib = max(self.peak_mib, round(kib / 1024, 1))


def _is_the_nights(pid: int) -> bool:
    words = read_process_command_line(pid)
    return any(name in words for name in PROGRAMS)


def _own_kib(pid: int) -> int:
    """Return a process's memory, counting shared pages proportionally."""
    try:
        lines = (PROC / str(pid) / "smaps_rollup").read_text().splitlines()
    except OSError:
        return 0
    return next((int(line.split()[1]) for line in lines if line.startswith("Pss:")), 0)


def measure(lab: SiteReplica, gigabytes: Sequence[float], say: Say) -> Values:
    """Time a nightly copy at each database size, smallest first.

    The array grows if the data need it. The lab's data are put back afterwards. Raises LabError.
    """
    wanted = sorted(set(gigabytes))
    large = lab
    if wanted[-1] * GB * ROOM > lab.topology.lun_size_bytes:
        large = SiteReplica(replace(lab.settings, data_gib=math.ceil(wanted[-1])))
        require_room_for_data(measure_free_resources(lab.client), large.settings.data_gib)
    try:
        replicas.up(large, say, new_data=True)
        sizes = [_one_size(large, size, say) for size in wanted]
    except oracledb.Error as error:
        raise StepFailed("The data could not be created", where=str(error)) from None
    finally:
        replicas.down(lab)
        replicas.up(lab, say)
    return {"sizes": sizes, "projection": project(sizes), **judged(sizes)}


def judged(sizes: Sequence[Values]) -> Values:
    """Compare the figures with the budget.

    memory_ratio: of the largest size to the smallest; within_budget: whether every size keeps up with the tools by
    hand, which encrypt nothing, and the memory stays flat.
    """
    keeps_up = all(size_figures["ratio"].get(PLAIN, LEAST_RATIO) >= LEAST_RATIO for size_figures in sizes)
    memory = round(sizes[-1]["memory_mib"] / max(sizes[0]["memory_mib"], 1.0), 2)
    flat = memory <= FLAT
    return {"memory_ratio": memory, "within_budget": flat and keeps_up}


def project(sizes: Sequence[Values]) -> Values:
    """Hours of each stage with the plan's 40 GB: by the bytes a second of the largest size; the copy at gigabit, with
    as many bytes of dump for each byte of data."""
    last = sizes[-1]
    factor = PLANNED_GB * GB / last["bytes"]
    hours = {stage: round(last["seconds"][stage] * factor / 3600, 2) for stage in ("export", "import", "verify")}
    hours["copy"] = round(last["dump_bytes"] * factor / GIGABIT / 3600, 2)
    hours["all"] = round(sum(hours.values()), 2)
    return {"hours": hours, "from_gb": round(last["bytes"] / GB, 2), "budget_hours": BUDGET_HOURS}


def lines(figures: Values) -> list[str]:
    """Format the results as lines of text."""
    report_lines = []
    for size_figures in figures["sizes"]:
        stages = ", ".join(f"{name} {two_digits(size_figures['seconds'][name])}" for name in size_figures["seconds"])
        against = "".join(
            f"; by hand {kind} {rate:.1f} MB/s, ratio {two_digits(size_figures['ratio'][kind])}"
            for kind, rate in size_figures["by_hand_mb_per_s"].items()
        )
        size = (
            f"{size_figures['bytes'] / GB:.2f} GB (dump {size_figures['dump_bytes'] / GB:.2f} GB), "
            f"median of {size_figures['rounds']}"
        )
        report_lines.append(
            f"{size}, s: {stages}; export and import {size_figures['mb_per_s']:.1f} MB/s{against}; "
            f"memory {size_figures['memory_mib']:.0f} MiB"
        )
        urgent = ", ".join(f"{name} {two_digits(seconds)}" for name, seconds in size_figures["urgent_s"].items())
        whole = sum(size_figures["seconds"].values())
        report_lines.append(
            f"{size_figures['bytes'] / GB:.2f} GB, s: whole copy with verification {whole:.1f}, {urgent}"
        )
    projection = figures["projection"]
    hours = ", ".join(f"{name} {value:.2f}" for name, value in projection["hours"].items())
    return [
        *report_lines,
        f"ratio of the memory for the largest and the smallest size: {figures['memory_ratio']:.2f}",
        f"{PLANNED_GB} GB, at the rate of {projection['from_gb']:g} GB here and a gigabit link, hours: {hours} "
        f"(plan: export {BUDGET_HOURS['export']:g}, import {BUDGET_HOURS['import']:g}, all {BUDGET_HOURS['all']:g})",
    ]


def format_section(figures: Values) -> str:
    """Return a Markdown table with a column for each size, followed by the budget and the projection."""
    columns = [_format_column(size_figures) for size_figures in figures["sizes"]]
    titles, *rows = ([name, *(column[name] for column in columns)] for name in columns[0])
    projection = figures["projection"]
    hours = ", ".join(f"{name} {value:.2f}" for name, value in projection["hours"].items())
    allowed = ", ".join(f"{name} {value:g}" for name, value in BUDGET_HOURS.items())
    return (
        f"{markdown_table(titles, rows)}\n\n"
        f"The budget is {'met' if figures['within_budget'] else '**not met**'}. "
        f"The largest size needs {figures['memory_ratio']:.2f} times the memory of the smallest.\n"
        f"At its rate and with a gigabit link, {PLANNED_GB} GB would take these hours: {hours}.\n"
        f"The plan allows: {allowed}."
    )


def _format_column(size_figures: Values) -> dict[str, str]:
    """Return the cells of one size, by the titles of their rows."""
    seconds = size_figures["seconds"]
    return {
        "database": f"{size_figures['bytes'] / GB:.2f} GB",
        "dump, GB": f"{size_figures['dump_bytes'] / GB:.2f}",
        "runs": str(size_figures["rounds"]),
        **{f"{stage}, s": two_digits(value) for stage, value in seconds.items()},
        "all stages, s": f"{sum(seconds.values()):.1f}",
        "export and import, MB/s": f"{size_figures['mb_per_s']:.1f}",
        **{
            f"by hand, {kind}, MB/s (ratio)": f"{rate:.1f} ({two_digits(size_figures['ratio'][kind])})"
            for kind, rate in size_figures["by_hand_mb_per_s"].items()
        },
        "memory, MiB": f"{size_figures['memory_mib']:.0f}",
        **{f"{name}, s": two_digits(value) for name, value in size_figures["urgent_s"].items()},
    }


def _one_size(lab: SiteReplica, gigabytes: float, say: Say) -> Values:
    with connect_as_schema_owner(lab) as connection:
        say(f"filling the main database with {gigabytes:g} GB")
        size = fill(connection, int(gigabytes * GB))
    rounds = [_round(lab, gigabytes, say)]
    while len(rounds) < ROUNDS and sum(rounds[0]["seconds"].values()) <= QUICK:
        rounds.append(_round(lab, gigabytes, say))
    return of_rounds(size, rounds)


def _round(lab: SiteReplica, gigabytes: float, say: Say) -> Values:
    """Time a nightly copy, then the same copy with the engine's own tools."""
    server = EmergencyServer(lab, RunRecord(Mock(), say), TIMEOUT_S)  # its timeline is discarded
    active = lab.find_active_node()
    if active is None:
        raise StepFailed("No node has the database open", todo="Run `lab reset`")
    with Memory(lab, (active, server.name)) as memory:
        night = server.run_nightly_copy(f"{gigabytes:g} GB")
    if night["failed"]:
        raise StepFailed(f"The nightly copy of {gigabytes:g} GB failed", where=night["failed"])
    urgent = _time_status_and_declaration(server)
    by_hand = {kind: _by_hand(lab, active, server.name, kind == ENCRYPTED, say) for kind in (PLAIN, ENCRYPTED)}
    return {
        "seconds": night["seconds"],
        "urgent_s": urgent,
        "dump_bytes": server.status()["current"]["size"],
        "by_hand_s": {kind: seconds for kind, seconds in by_hand.items() if seconds},
        "memory_mib": memory.peak_mib,
    }


def _time_status_and_declaration(server: EmergencyServer) -> dict[str, float]:
    """Return the median seconds of the copy's check in `lab status`, and of a declaration."""
    status = []
    declaration = []
    for _ in range(ROUNDS):
        status.append(_seconds(lambda: server.command("status", "--verify")))
        declaration.append(_seconds(lambda: server.command("declare", "--by", "bench", "--main-is-up")))
        server.replica.exec(server.name, ["rm", f"{COPIES}/opening.json"])
    return {"status": median(status), "declaration": median(declaration)}


def of_rounds(size: int, rounds: Sequence[Values]) -> Values:
    """Summarize the rounds of one size (in bytes): medians, paired ratios and peak memory."""
    seconds = {stage: round(median(round_["seconds"][stage] for round_ in rounds), 3) for stage in rounds[0]["seconds"]}
    hand, ratio = {}, {}
    for kind in rounds[0]["by_hand_s"]:
        taken = [_through(round_["by_hand_s"][kind], "dump", "restore") for round_ in rounds]
        hand[kind] = round(size / 1e6 / median(taken), 1)
        nights = (_through(round_["seconds"], "export", "import") for round_ in rounds)
        ratio[kind] = round(median(by_hand / night for by_hand, night in zip(taken, nights, strict=True)), 2)
    return {
        "bytes": size,
        "rounds": len(rounds),
        "dump_bytes": rounds[-1]["dump_bytes"],
        "seconds": seconds,
        "urgent_s": {name: median(round_["urgent_s"][name] for round_ in rounds) for name in rounds[0]["urgent_s"]},
        "mb_per_s": round(size / 1e6 / median(_through(round_["seconds"], "export", "import") for round_ in rounds), 1),
        "by_hand_s": [round_["by_hand_s"] for round_ in rounds],
        "by_hand_mb_per_s": hand,
        "ratio": ratio,
        "memory_mib": max(round_["memory_mib"] for round_ in rounds),
    }


def _through(seconds: dict[str, float], *stages: str) -> float:
    return sum(seconds[stage] for stage in stages)


def _by_hand(lab: SiteReplica, source: str, target: str, encrypted: bool, say: Say) -> dict[str, float]:
    """Seconds of the engine's own tools for the same schema, with the same parallelism; none where it has none. Each
    leaves what it has done durable. encrypted: what lies on either server is, as the night's dump is."""
    verbs = get_engine(lab.settings.engine).command_by_database_action
    if not {"rawdump", "rawrestore"} <= verbs.keys():
        return {}
    say(f"the same by hand, without Data Pump{', encrypted' * encrypted}")
    words = [BY_HAND, str(JOBS), SCHEMA, *["encrypted"] * encrypted]
    acts: dict[str, Callable[[], object]] = {
        "dump": lambda: lab.exec(source, [verbs["rawdump"], *words], timeout=TIMEOUT_S, stdin=f"{PASSWORD}\n"),
        "copy": lambda: _carry(lab, source, target),
        "restore": lambda: lab.exec(target, [verbs["rawrestore"], *words], timeout=TIMEOUT_S, stdin=f"{PASSWORD}\n"),
    }
    try:
        return {name: _seconds(act) for name, act in acts.items()}
    finally:
        lab.exec(target, [verbs["rawrestore"], "drop", SCHEMA], timeout=600, check=False)
        for host in (source, target):
            lab.exec(host, ["rm", "-rf", BY_HAND], timeout=60, check=False)


def _seconds(act: Callable[[], object]) -> float:
    begin = time.monotonic()
    act()
    return round(time.monotonic() - begin, 2)


def _carry(lab: SiteReplica, source: str, target: str) -> None:
    names = [lab.topology.host(host).container for host in (source, target)]
    pack = ["docker", "exec", names[0], "tar", "-C", BY_HAND, "-cf", "-", "."]
    unpack = ["docker", "exec", "-i", names[1], "sh", "-c", f"mkdir -p {BY_HAND} && tar -C {BY_HAND} -xf -"]
    with subprocess.Popen(pack, stdout=subprocess.PIPE) as sending:
        received = subprocess.run(unpack, stdin=sending.stdout, capture_output=True, text=True)
    if sending.returncode or received.returncode:
        raise StepFailed("The dump made by hand did not arrive", where=received.stderr.strip()[-200:])
