"""Measurements of this machine's processors: their speed, their capacity, and who uses or waits for them."""

from __future__ import annotations

import os
import re
import threading
import time
import zlib
from collections.abc import Callable, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path

from lab.core.wait import deliberate_sleep
from lab.results.run_data import CpuSample

CPU = Path("/proc/pressure/cpu")
# A container's group with cgroup v2 and with the hybrid layout, for each of Docker's two cgroup drivers.
CGROUPS = ("system.slice/docker-{}.scope", "docker/{}", "unified/system.slice/docker-{}.scope", "unified/docker/{}")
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


def measure_capacity() -> float:
    """Return how many processors of the reference speed this machine can spare. This takes about a second.

    The best trial counts, so other work lowers the result only if it lasts.
    """

    def count_loops(deadline: float) -> int:
        loops = 0
        while time.monotonic() < deadline:
            zlib.compress(LOOP_INPUT)
            loops += 1
        return loops

    threads = min(CAPACITY_THREADS, len(os.sched_getaffinity(0)))
    best = 0.0
    with ThreadPoolExecutor(threads) as pool:
        for _trial in range(CAPACITY_TRIALS):
            begin = time.monotonic()
            loops = sum(pool.map(count_loops, [begin + CAPACITY_TRIAL_S] * threads))
            best = max(best, loops * REFERENCE_LOOP_S / (time.monotonic() - begin))
    return best


@contextmanager
def sample_processors(now: Callable[[], float], container_ids: Mapping[str, str]) -> Iterator[list[CpuSample]]:
    """Yield a list that gets a sample of the processors every second, until the block ends.

    Args:
        now: The run's clock, in seconds.
        container_ids: The container of each server, by host name.
    """
    samples: list[CpuSample] = []
    stop = threading.Event()

    def sample_until_stopped() -> None:
        while not stop.is_set():
            samples.append(_take_sample(now, container_ids, stop))

    thread = threading.Thread(target=sample_until_stopped, daemon=True, name="sampler of the processors")
    thread.start()
    try:
        yield samples
    finally:
        stop.set()
        thread.join()


def _take_sample(now: Callable[[], float], container_ids: Mapping[str, str], stop: threading.Event) -> CpuSample:
    start = now()
    pressure = CpuWaitTimeMeter()
    idle_before = _read_idle_seconds()
    used_before = {host: _read_container_cpu_seconds(container) for host, container in container_ids.items()}
    slowness = measure_slowness()
    stop.wait(SAMPLE_PERIOD_S)
    end = now()
    idle = (_read_idle_seconds() - idle_before) / (end - start)
    servers = {}
    for host, container in container_ids.items():
        cores = (_read_container_cpu_seconds(container) - used_before[host]) / (end - start)
        if cores >= NEARLY_IDLE_CORES:
            servers[host] = round(cores, 2)
    return CpuSample(
        start=round(start, 2),
        end=round(end, 2),
        pressure=pressure.cpu_wait_fraction,
        busy=round(max(0.0, (os.cpu_count() or 1) - idle), 2),
        slowness=round(slowness, 2),
        servers=servers,
    )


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


def is_machine_busy() -> bool:
    """Measure the CPU pressure for three seconds, and tell whether other work leaves too little for a rehearsal."""
    meter = CpuWaitTimeMeter()
    deliberate_sleep(3)
    return (meter.cpu_wait_fraction or 0) >= BUSY_CPU_PRESSURE


def read_cpu_seconds_of_containers(ids: list[str]) -> float:
    """Return the CPU time of these containers' processes and their ended children; 0 if /proc does not show them.

    Docker's own statistics are empty on some machines. The fields are those of proc_pid_stat(5).
    """
    ticks = 0
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):  # it has ended
            if any(map((process / "cgroup").read_text().__contains__, ids)):
                ticks += sum(map(int, (process / "stat").read_bytes().rpartition(b")")[2].split()[11:15]))
    return ticks / os.sysconf("SC_CLK_TCK")
