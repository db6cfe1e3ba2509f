"""Measurements of this machine's processors: their speed, their capacity, and who uses or waits for them."""

import os
import re
import threading
import time
import zlib
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

from lab.core.wait import deliberate_sleep
from lab.replica.docker.engine import make_local_client
from lab.replica.docker.labels import HOST, KIND, NAME
from lab.results.checkers.overload import share_lost_to_outside_load
from lab.results.run_data import CpuSample

CPU = Path("/proc/pressure/cpu")
# A container's group with cgroup v2 and with the hybrid layout, for each of Docker's two cgroup drivers.
CGROUPS = ("system.slice/docker-{}.scope", "docker/{}", "unified/system.slice/docker-{}.scope", "unified/docker/{}")
OWN_PROGRAM = b"\0-m\0lab."  # in the command line of a child process
SAMPLE_PERIOD_S = 1.0
BUSY_CPU_PRESSURE = 0.7  # of a machine on which no rehearsal runs
NEARLY_IDLE_CORES = 0.05
# The fixed loop compresses this text. Unlike a loop in Python, that does not depend on how Python was built,
# and does not stop other threads.
LOOP_INPUT = " ".join(str(number**3) for number in range(4_000)).encode()
REFERENCE_LOOP_S = 0.0027  # see docs/measurements.md
CAPACITY_THREADS = 4  # a replica needs no more processors
CAPACITY_TRIALS = 8
CAPACITY_TRIAL_S = 0.1


class CpuWaitTimeMeter:
    """A measurement of CPU contention that starts when it is created."""

    def __init__(self, source: Path = CPU) -> None:
        self._source = source
        self._begin, self._waited = time.monotonic(), self._read_total_stall_seconds()

    @property
    def cpu_wait_fraction(self) -> float | None:
        """The fraction of time (0 to 1) in which some process waited for a CPU, since this object was created.

        The value is None if the kernel does not provide /proc/pressure/cpu.
        """
        now, seconds = self._read_total_stall_seconds(), time.monotonic() - self._begin
        if now is None or self._waited is None or seconds <= 0:
            return None
        return round(min((now - self._waited) / seconds, 1.0), 2)

    def _read_total_stall_seconds(self) -> float | None:
        """Read the total CPU stall time since boot, in seconds."""
        try:
            total = re.search(r"^some .*\btotal=(\d+)", self._source.read_text(), re.MULTILINE)
        except OSError:
            return None
        return int(total[1]) / 1e6 if total else None


def measure_slowness() -> float:
    """Return the fixed loop's processor time, as a multiple of the reference. Waits for a processor do not count."""
    begin = time.thread_time()
    zlib.compress(LOOP_INPUT)
    return (time.thread_time() - begin) / REFERENCE_LOOP_S


@dataclass(frozen=True)
class CapacityTrial:
    """How many fixed loops all processors finished in `seconds`, and how much processor time that took."""

    loops: int
    cpu_s: float
    seconds: float


def measure_capacity() -> float:
    """Return how many processors of the reference speed this machine can spare. This takes about a second.

    The trial that got most processors counts, so other work lowers the result only if it lasts.
    The speed is the mean of all trials: that of a virtual machine changes from moment to moment.
    """
    trials = [_try_capacity() for _trial in range(CAPACITY_TRIALS)]
    speed = sum(trial.loops for trial in trials) * REFERENCE_LOOP_S / sum(trial.cpu_s for trial in trials)
    return speed * max(trial.cpu_s / trial.seconds for trial in trials)


def _try_capacity() -> CapacityTrial:
    def count_loops(deadline: float) -> tuple[int, float]:
        loops, cpu_begin = 0, time.thread_time()
        while time.monotonic() < deadline:
            zlib.compress(LOOP_INPUT)
            loops += 1
        return loops, time.thread_time() - cpu_begin

    threads = min(CAPACITY_THREADS, len(os.sched_getaffinity(0)))
    begin = time.monotonic()
    with ThreadPoolExecutor(threads) as pool:
        loops, cpu_s = zip(*pool.map(count_loops, [begin + CAPACITY_TRIAL_S] * threads), strict=True)
    return CapacityTrial(sum(loops), sum(cpu_s), time.monotonic() - begin)


@dataclass(frozen=True)
class ProcessorSampler:
    """A sampler of the machine's processors, and of one lab's share in them.

    Attributes:
        container_ids: The container of each server, by host name.
        now: The run's clock, in seconds.
        is_checking: Tells whether the lab's own checks are running.
    """

    container_ids: Mapping[str, str]
    now: Callable[[], float] = time.monotonic
    is_checking: Callable[[], bool] = lambda: False

    @contextmanager
    def sampling(self) -> Iterator[list[CpuSample]]:
        """Yield a list that gets a sample every second, until the block ends."""
        samples: list[CpuSample] = []
        stop = threading.Event()

        def sample_until_stopped() -> None:
            while not stop.is_set():
                samples.append(self.take_sample(lambda: stop.wait(SAMPLE_PERIOD_S)))

        thread = threading.Thread(target=sample_until_stopped, daemon=True, name="sampler of the processors")
        thread.start()
        try:
            yield samples
        finally:
            stop.set()
            thread.join()

    def take_sample(self, wait: Callable[[], object]) -> CpuSample:
        """Measure until `wait` returns."""
        start = self.now()
        pressure = CpuWaitTimeMeter()
        idle_before = _read_idle_seconds()
        own_before = _read_own_seconds()
        used_before = self._read_seconds_of_servers()
        slowness = measure_slowness()
        wait()
        seconds = self.now() - start
        busy = max(0.0, (os.cpu_count() or 1) - (_read_idle_seconds() - idle_before) / seconds)
        own = sum(max(0.0, total - own_before.get(pid, 0.0)) for pid, total in _read_own_seconds().items()) / seconds
        used = self._read_seconds_of_servers()
        servers = {host: max(0.0, used[host] - used_before[host]) / seconds for host in used}
        outside = max(0.0, busy - own - sum(servers.values()))
        return CpuSample(
            start=round(start, 2),
            end=round(start + seconds, 2),
            pressure=pressure.cpu_wait_fraction,
            busy=round(busy, 2),
            slowness=round(slowness, 2),
            servers={host: round(cores, 2) for host, cores in servers.items() if cores >= NEARLY_IDLE_CORES},
            outside=round(outside, 2) if any(used.values()) else None,
            checking=self.is_checking(),
        )

    def _read_seconds_of_servers(self) -> dict[str, float]:
        return {host: _read_container_cpu_seconds(container) for host, container in self.container_ids.items()}


def _read_own_seconds() -> dict[str, float]:
    """Return the CPU time of this process and of its programs, such as the clients and Ansible, by process id."""
    children = defaultdict[int, list[str]](list)
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with suppress(OSError, IndexError), open(f"/proc/{pid}/stat", "rb", buffering=0) as file:  # it may have ended
            parent = int(file.read().rpartition(b")")[2].split()[1])
            children[parent].append(pid)
    seconds = {"self": time.process_time()}
    for pid in children[os.getpid()]:
        with suppress(OSError):
            if OWN_PROGRAM in Path("/proc", pid, "cmdline").read_bytes():
                seconds[pid] = sum(
                    _read_process_cpu_seconds(Path("/proc", each)) for each in (pid, *children[int(pid)])
                )
    return seconds


def find_server_containers(lab_name: str) -> dict[str, str]:
    """Return the id of each container of a lab's servers, by host name."""
    labels = [f"{NAME}={lab_name}", f"{KIND}=server"]
    with closing(make_local_client(timeout_s=60)) as client:
        servers = client.api.containers(all=True, filters={"label": labels})
    return {server["Labels"][HOST]: server["Id"] for server in servers}


def _read_idle_seconds() -> float:
    """Return the seconds since boot in which a processor was idle or waited for a disk; see proc_stat(5)."""
    with open("/proc/stat") as file:
        return sum(map(int, file.readline().split()[4:6])) / os.sysconf("SC_CLK_TCK")


def _read_container_cpu_seconds(container_id: str) -> float:
    """Return a container's processor time since its start; 0 if it is off, or the kernel has no cgroup v2."""
    for group in CGROUPS:
        with suppress(OSError), open(f"/sys/fs/cgroup/{group.format(container_id)}/cpu.stat", "rb") as file:
            return int(file.readline().removeprefix(b"usage_usec")) / 1e6
    return 0.0


def is_machine_busy(lab_name: str) -> bool:
    """Measure for three seconds, and tell whether work from outside this lab leaves too little for a rehearsal."""
    sample = ProcessorSampler(find_server_containers(lab_name)).take_sample(lambda: deliberate_sleep(3))
    is_from_outside = sample.outside is None or share_lost_to_outside_load(sample) > 1 / 2
    return is_from_outside and (sample.pressure or 0) >= BUSY_CPU_PRESSURE


def read_cpu_seconds_of_containers(ids: list[str]) -> float:
    """Return the CPU time of these containers' processes and their ended children; 0 if /proc does not show them.

    Docker's own statistics are empty on some machines.
    """
    seconds = 0.0
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # it has ended
            if any(map((process / "cgroup").read_text().__contains__, ids)):
                seconds += _read_process_cpu_seconds(process)
    return seconds


def _read_process_cpu_seconds(process: Path) -> float:
    """Return the CPU time of a process and its ended children, from proc_pid_stat(5); 0 if it has ended."""
    with suppress(OSError):
        ticks = (process / "stat").read_bytes().rpartition(b")")[2].split()[11:15]
        return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")
    return 0.0
