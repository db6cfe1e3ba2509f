"""CPU contention, from the kernel's pressure stall information (PSI)."""

from __future__ import annotations

import os
import re
import threading
import time
from contextlib import suppress
from pathlib import Path
from typing import Self

from lab.core.wait import deliberate_sleep

CPU = Path("/proc/pressure/cpu")
SAMPLE_PERIOD_S = 0.25
BUSY_CPU_PRESSURE = 0.7  # of a machine on which no rehearsal runs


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


class CpuPressureHistory:
    """A context manager that samples the CPU pressure, so that any part of its block can be examined afterwards."""

    def __init__(self) -> None:
        self._samples: list[tuple[float, float, float]] = []  # from, until, pressure
        self._stop, self._thread = threading.Event(), threading.Thread(target=self._sample)

    def __enter__(self) -> Self:
        self._thread.start()
        return self

    def __exit__(self, *error: object) -> None:
        self._stop.set()
        self._thread.join()

    def mean_between(self, begin: float, end: float) -> float | None:
        """Return the CPU pressure (0 to 1) between two Unix times, or None if it was not measured."""
        parts = [(until - since, share) for since, until, share in self._samples if since < end and until > begin]
        total_s = sum(seconds for seconds, _share in parts)
        return round(sum(seconds * share for seconds, share in parts) / total_s, 2) if parts else None

    def _sample(self) -> None:
        while not self._stop.is_set():
            since, meter = time.time(), CpuWaitTimeMeter()
            self._stop.wait(SAMPLE_PERIOD_S)
            if (share := meter.cpu_wait_fraction) is not None:
                self._samples.append((since, time.time(), share))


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
