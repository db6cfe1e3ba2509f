"""Showing what a long command is doing: one moving line on a terminal, plain lines elsewhere."""

from __future__ import annotations

import logging
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from queue import Empty, SimpleQueue

import click

from lab.core.text import Language, Say, _, local

logger = logging.getLogger(__name__)
LONGEST_SILENCE_S = 12


@contextmanager
def progress(*, quiet: bool = False, language: Language | None = None) -> Iterator[Say]:
    """Yield a function that prints progress messages to standard error, or prints nothing if `quiet`.

    On a terminal, each message replaces the previous message, but warnings and notes stay visible.
    """
    if logging.getLogger("lab").handlers:  # `lab -v`
        yield lambda text: logger.info("%s", local(text, language))
    elif quiet:
        yield lambda text: None
    elif sys.stderr.isatty():
        from rich.console import Console  # slow to import

        with Console(stderr=True).status("…") as status:
            yield lambda text: (status.console.out if _stays_visible(text) else status.update)(local(text, language))
    else:
        say = _make_plain_progress_printer()
        yield lambda text: say(local(text, language))


def _stays_visible(text: str) -> bool:
    return text.startswith("warning:") or "\nnote:" in text


def _make_plain_progress_printer() -> Say:
    begin, last = time.monotonic(), [""]

    def say(text: str) -> None:
        if text != last[0]:
            click.echo(f"[{time.monotonic() - begin:6.1f} s] {text}", err=True)
            last[0] = text

    return say


@contextmanager
def progress_without_silence(*, quiet: bool = False) -> Iterator[Say]:
    """Yield the function of `progress`. During a long wait, the last message is repeated with its age."""
    messages: SimpleQueue[str | None] = SimpleQueue()

    def show_messages(say: Say) -> None:
        last, since = "…", time.monotonic()
        while True:
            try:
                if (text := messages.get(timeout=LONGEST_SILENCE_S)) is None:
                    return
                say(text)
                last, since = last if _stays_visible(text) else text, time.monotonic()
            except Empty:
                say(_("{} (for {:.0f} s now)").format(last, time.monotonic() - since))

    with progress(quiet=quiet) as say, ThreadPoolExecutor(1) as pool:
        pool.submit(show_messages, say)
        try:
            yield messages.put
        finally:
            messages.put(None)
