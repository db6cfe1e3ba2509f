"""Ctrl-C while a library's loop runs: the library is asked to stop properly, and KeyboardInterrupt is raised
afterwards."""

from __future__ import annotations

import os
import signal
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

_breaking_off = threading.Event()


@contextmanager
def others_broken_off() -> Iterator[None]:
    """Inside this context, the work of other threads is interrupted: their playbooks end, and their waits raise. For
    the main thread, while it waits for them after Ctrl-C."""
    _breaking_off.set()
    try:
        yield
    finally:
        _breaking_off.clear()


def broken_off(seconds: float) -> bool:
    """Sleep for so many seconds, or until this thread's work is interrupted; returns whether it was. The main thread's
    never is."""
    if threading.current_thread() is threading.main_thread():
        time.sleep(seconds)
        return False
    return _breaking_off.wait(seconds)


@contextmanager
def interruptible() -> Iterator[Callable[[], bool]]:
    """Inside, Ctrl-C only makes the given question answer yes; after it, KeyboardInterrupt is raised for it.

    For libraries that take a "shall I stop?" callback and would otherwise keep the signal for good, as ansible-runner
    does.
    Outside the main thread, where no signal arrives, the answer is yes while others are broken off.
    """
    asked = threading.Event()
    if threading.current_thread() is not threading.main_thread():
        yield _breaking_off.is_set
        return
    before = signal.signal(signal.SIGINT, lambda *_: asked.set())
    try:
        yield asked.is_set
    finally:
        signal.signal(signal.SIGINT, before)
    if asked.is_set():
        raise KeyboardInterrupt


def end_like_ctrl_c() -> None:
    """From now on SIGTERM, by which a CI server or `timeout` ends a command, does what Ctrl-C does; also where that is
    ignored, as in a shell's background. For the main thread."""

    def end(*_: object) -> None:
        now = signal.getsignal(signal.SIGINT)
        (now if callable(now) else signal.default_int_handler)(signal.SIGINT, None)

    signal.signal(signal.SIGTERM, end)


def work_of(state: Path) -> str:
    """An environment variable, whole, that marks every process which works on the lab with this state directory."""
    return f"LAB_WORK_OF={state.resolve()}"


def kill_processes_with_env(text: str) -> None:
    """Kill every process of ours whose environment holds this text; ansible-playbook may outlive a cancelled run."""
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if int(path.name) != os.getpid() and text.encode() in (path / "environ").read_bytes():
                os.kill(int(path.name), signal.SIGKILL)
