"""Make all processors of this machine slower, for a limited time.

Timer interrupts take a share of each processor. Unlike busy programs or a quota, they make no process wait, and count
as its own time, as on slow hardware. They belong to open files, so they end with this process, even after kill -9.
"""

import ctypes
import fcntl
import os
import struct
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from itertools import cycle, product

from lab.core.errors import MachineNotReady
from lab.core.text import Say
from lab.replica.docker.pressure import measure_slowness

# From perf_event_open(2).
SYSTEM_CALLS = {"x86_64": 298, "aarch64": 241}
PERF_TYPE_SOFTWARE = 1
PERF_COUNT_SW_CPU_CLOCK = 0
PERF_ATTR_SIZE_VER0 = 64
PERF_FLAG_FD_CLOEXEC = 8
PERF_EVENT_IOC_PERIOD = 0x40082404
MIN_RATE_HZ = 100
MAX_RATE_HZ = 100_000  # the kernel allows no more
# A fast machine needs two timers on each processor. With equal rates, they could share their interrupts.
RATE_FACTORS = (1.0, 0.83)
MAX_STEP_HZ = 1_500
FIRST_STEPS = 400
STEP_EVERY_S = 0.5
MAX_SECONDS = 3 * 3600


@contextmanager
def slow_processors(slowness: float | None, say: Say) -> Iterator[None]:
    """Keep the fixed loop at `slowness` times its reference time or more; None changes nothing.

    The rate of interrupts follows the machine's own speed, which drifts on shared hardware. This lasts for the block,
    but at most three hours. Raises MachineNotReady if the machine does not allow it.
    """
    with ExitStack() as stack:
        if slowness:
            timers = []
            for processor, _factor in product(os.sched_getaffinity(0), RATE_FACTORS):
                timers.append(_open_timer(processor))
                stack.callback(os.close, timers[-1])
            rate_hz = MIN_RATE_HZ
            for _step in range(FIRST_STEPS):
                rate_hz = _adjust_rate(timers, rate_hz, slowness)
            if rate_hz == MAX_RATE_HZ:
                raise MachineNotReady("This machine cannot be made so slow", todo="Use a smaller --slowness")
            say(f"slowness {slowness:g}, with {rate_hz * sum(RATE_FACTORS):.0f} interrupts a second")
            stop = threading.Event()
            stack.enter_context(ThreadPoolExecutor(1)).submit(_follow_drift, timers, rate_hz, slowness, stop)
            stack.callback(stop.set)
        yield


def _follow_drift(timers: list[int], rate_hz: int, slowness: float, stop: threading.Event) -> None:
    deadline = time.monotonic() + MAX_SECONDS
    while not stop.wait(STEP_EVERY_S) and time.monotonic() < deadline:
        rate_hz = _adjust_rate(timers, rate_hz, slowness)
    _set_rate(timers, MIN_RATE_HZ)


def _open_timer(processor: int) -> int:
    fields = (PERF_TYPE_SOFTWARE, PERF_ATTR_SIZE_VER0, PERF_COUNT_SW_CPU_CLOCK, 10**9)
    attributes = struct.pack("IIQQ", *fields).ljust(PERF_ATTR_SIZE_VER0, b"\0")
    call = SYSTEM_CALLS.get(os.uname().machine, -1)
    timer = int(ctypes.CDLL(None, use_errno=True).syscall(call, attributes, -1, processor, -1, PERF_FLAG_FD_CLOEXEC))
    if timer < 0:
        reason = os.strerror(ctypes.get_errno())
        raise MachineNotReady("The kernel refuses perf_event_open", where=reason, todo="Leave out --slowness")
    return timer


def _adjust_rate(timers: list[int], rate_hz: int, slowness: float) -> int:
    """Set and return a better rate. The step is small, because too high a rate leaves no time for any program."""
    rate_hz += round(MAX_STEP_HZ * max(-1, 1 - measure_slowness() / slowness))
    rate_hz = min(MAX_RATE_HZ, max(MIN_RATE_HZ, rate_hz))
    _set_rate(timers, rate_hz)
    return rate_hz


def _set_rate(timers: list[int], rate_hz: int) -> None:
    for timer, factor in zip(timers, cycle(RATE_FACTORS)):
        fcntl.ioctl(timer, PERF_EVENT_IOC_PERIOD, struct.pack("Q", round(10**9 / (rate_hz * factor))))
