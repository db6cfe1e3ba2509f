"""Showing what a long command is doing: one moving line on a terminal, plain lines elsewhere."""

import logging
import os
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager

import click

from lab.core.interruption import interrupt_when_output_is_gone
from lab.core.text import Say, _, local

logger = logging.getLogger(__name__)
LONGEST_SILENCE_S = 12


@contextmanager
def progress(activity: str = _("please wait"), *, quiet: bool = False) -> Iterator[Say]:
    """Yield a function that shows progress messages on standard error, even if the block redirects that stream.

    Args:
        activity: What the command does before its first message. A log gets it only if the wait is long.
        quiet: Show nothing, except with `lab -v`.
    """
    is_verbose = bool(logging.getLogger("lab").handlers)
    if quiet and not is_verbose:
        yield lambda text: None
        return
    if is_verbose:
        display = _show_log_lines(activity, lambda text: logger.info("%s", text))
    elif sys.stdout.isatty() and sys.stderr.isatty() and os.environ.get("TERM") not in ("dumb", "unknown"):
        display = _show_moving_line(activity)
    else:
        display = _show_log_lines(activity)
    with interrupt_when_output_is_gone(), display as say:
        yield say


@contextmanager
def _show_moving_line(activity: str) -> Iterator[Say]:
    """Show a clock and the latest message. Warnings, and lines written to `sys.stdout`, stay above them."""
    from rich.console import Console  # slow to import
    from rich.progress import Progress, SpinnerColumn, TextColumn, TimeElapsedColumn
    from rich.table import Column

    console = Console(file=sys.stderr, highlight=False)
    message = TextColumn("{task.description}", markup=False, table_column=Column(overflow="fold"))
    line = Progress(
        SpinnerColumn(), TimeElapsedColumn(), message, console=console, transient=True, refresh_per_second=2
    )
    task = line.add_task(local(activity), total=None)

    def say(text: str) -> None:
        if _stays_visible(text):
            console.out(local(text))
        else:
            line.update(task, description=local(text))

    with line:
        yield say


@contextmanager
def _show_log_lines(activity: str, log: Say | None = None) -> Iterator[Say]:
    """Write each new message to `log` or standard error. During a long wait, repeat the last one with its age."""
    write = log or _make_plain_progress_printer()
    since = time.monotonic()
    finished = threading.Event()

    def say(text: str) -> None:
        nonlocal activity, since
        if text != activity:
            write(local(text))
            since = time.monotonic()
        if not _stays_visible(text):
            activity = text

    def repeat() -> None:
        while not finished.wait(LONGEST_SILENCE_S):
            if (age_s := time.monotonic() - since) >= LONGEST_SILENCE_S:
                write(local(_("{} (for {:.0f} s now)").format(activity, age_s)))

    repeater = threading.Thread(target=repeat, daemon=True)
    repeater.start()
    try:
        yield say
    finally:
        finished.set()
        repeater.join()


def _stays_visible(text: str) -> bool:
    return text.startswith("warning:") or "\nnote:" in text


def _make_plain_progress_printer() -> Say:
    begin = time.monotonic()
    stream = sys.stderr
    return lambda text: click.echo(f"[{time.monotonic() - begin:6.1f} s] {text}", file=stream)
