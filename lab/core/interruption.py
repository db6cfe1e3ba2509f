"""Clean handling of Ctrl-C, SIGTERM and a closed terminal in threads, libraries and child processes."""

from __future__ import annotations

import errno
import os
import signal
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, redirect_stderr, redirect_stdout, suppress
from pathlib import Path
from typing import Any, TextIO

_cancelled = threading.Event()


@contextmanager
def cancel_other_threads() -> Iterator[None]:
    """Tell all other threads to stop waiting and to abort their Ansible playbooks.

    The request stays active until the `with` block ends. The main thread uses it after Ctrl-C.
    """
    _cancelled.set()
    try:
        yield
    finally:
        _cancelled.clear()


def sleep_unless_cancelled(seconds: float) -> bool:
    """Sleep for `seconds`, and return whether `cancel_other_threads` ended the sleep early.

    The main thread always sleeps for the full time.
    """
    if threading.current_thread() is threading.main_thread():
        time.sleep(seconds)
        return False
    return _cancelled.wait(seconds)


@contextmanager
def defer_keyboard_interrupt() -> Iterator[Callable[[], bool]]:
    """Delay KeyboardInterrupt until the block ends, and yield a function that tells whether Ctrl-C was pressed.

    This is for libraries with a cancel callback, such as ansible-runner, which would otherwise keep the signal handler.
    Outside the main thread, the function returns True during `cancel_other_threads`.
    """
    interrupted = threading.Event()
    if threading.current_thread() is not threading.main_thread():
        yield _cancelled.is_set
        return
    previous_handler = signal.signal(signal.SIGINT, lambda *_: interrupted.set())
    try:
        yield interrupted.is_set
    finally:
        signal.signal(signal.SIGINT, previous_handler)
    if interrupted.is_set():
        raise KeyboardInterrupt


def handle_termination_as_ctrl_c() -> None:
    """Handle SIGTERM and SIGHUP like Ctrl-C, even if SIGINT is ignored (as in a background job).

    Neither cuts short the clean-up after an earlier interruption: a closing terminal or a pipeline may send several.
    Under `nohup`, SIGHUP stays ignored. Call from the main thread.
    """

    def interrupt(*_: object) -> None:
        handler = signal.getsignal(signal.SIGINT)
        if not _is_interruption(sys.exception()):
            (handler if callable(handler) else signal.default_int_handler)(signal.SIGINT, None)

    def hang_up(*_: object) -> None:
        signal.signal(signal.SIGHUP, signal.SIG_IGN)  # also for the programs that the clean-up starts
        interrupt()

    signal.signal(signal.SIGTERM, interrupt)
    if hasattr(signal, "SIGHUP") and signal.getsignal(signal.SIGHUP) is not signal.SIG_IGN:
        signal.signal(signal.SIGHUP, hang_up)


def _is_interruption(error: BaseException | None) -> bool:
    return error is not None and (isinstance(error, KeyboardInterrupt) or _is_interruption(error.__context__))


@contextmanager
def interrupt_when_output_is_gone() -> Iterator[None]:
    """Treat a write to a closed terminal or pipe as SIGTERM, and discard that stream's further output.

    An error from the write could come anywhere, also in the middle of healing a fault.
    """
    with redirect_stdout(_WatchedStream(sys.stdout)), redirect_stderr(_WatchedStream(sys.stderr)):
        yield


class _WatchedStream:
    def __init__(self, stream: TextIO) -> None:
        self._stream = stream
        self._is_terminal = stream.isatty()

    def __getattr__(self, name: str) -> Any:
        return getattr(self._stream, name)

    def isatty(self) -> bool:
        return self._is_terminal  # a closed one denies it, and the progress line would then never write again

    def write(self, text: str) -> int:
        with self._watching():
            self._stream.write(text)
        return len(text)

    def flush(self) -> None:
        with self._watching():
            self._stream.flush()

    @contextmanager
    def _watching(self) -> Iterator[None]:
        try:
            yield
        except OSError as error:
            if error.errno not in (errno.EPIPE, errno.ECONNRESET, errno.EIO):
                raise
            discard_output(self._stream)
            os.kill(os.getpid(), signal.SIGTERM)


def discard_output(stream: TextIO) -> None:
    """Send all that is written to a stream from now on, and what it has not yet flushed, to the null device."""
    with open(os.devnull, "wb") as null:
        os.dup2(null.fileno(), stream.fileno())


def env_entry_marking_lab_processes(state_folder: Path) -> str:
    """Return an environment variable, as `NAME=value`, by which the processes of one lab can be found.

    The value is the path of the lab's state directory, `state_folder`.
    """
    return f"LAB_WORK_OF={state_folder.resolve()}"


def kill_processes_with_env(text: str) -> None:
    """Kill every other process whose environment variables contain `text`, if permissions allow it.

    This is needed because ansible-playbook can keep running after a run is cancelled.
    """
    for path in Path("/proc").glob("[0-9]*"):
        with suppress(OSError):
            if int(path.name) != os.getpid() and text.encode() in (path / "environ").read_bytes():
                os.kill(int(path.name), signal.SIGKILL)
