"""Where a script's words come from and its answers go to: a terminal, standard input, a spool file."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import suppress
from getpass import getpass
from pathlib import Path
from typing import TextIO

from standin.tools.sqlplus.reading import ScriptReader
from standin.tools.sqlplus.settings import SetOptions


class Terminal:
    """silent: no prompts. Everything printed goes to the spool file, too."""

    def __init__(self, settings: SetOptions, *, silent: bool) -> None:
        self.settings, self._silent = settings, silent
        self._terminal = sys.stdin.isatty()
        self._spool: TextIO | None = None
        self.depth = 0  # of scripts that call one another
        if self._terminal:
            with suppress(ImportError):
                import readline  # noqa: F401  # the arrow keys work

    def say(self, text: str) -> None:
        """Print, unless a script runs with TERMOUT off."""
        if self.settings.on["termout"] or not self.depth:
            print(text, flush=self._terminal)
        if self._spool:
            print(text, file=self._spool)

    def ask(self, prompt: str, *, hidden: bool = False) -> str | None:
        """A line that the user types; None at the end of the input."""
        try:
            if self._terminal:
                return getpass(prompt) if hidden else input(prompt)
            if not self._silent and prompt:
                print(prompt, end="")
            line = sys.stdin.readline()
            return line.rstrip("\r\n") if line else None
        except EOFError:
            return None

    def typed(self, reader: ScriptReader) -> Iterator[str]:
        """Line after line from the terminal, with its prompts, or from standard input."""
        while True:
            number = len(reader.held) + 1
            prompt = f"{number:3}  " if reader.held else self.settings.sqlprompt
            line = self.ask(prompt if self._terminal and not self._silent else "")
            if line is None:
                return
            yield line

    def spool(self, text: str) -> None:
        """`OFF`, or a file name, which may be followed by APPEND. Raises OSError."""
        if self._spool:
            self._spool.close()
            self._spool = None
        name, _, how = text.partition(" ")
        if name and name.lower() not in ("off", "out"):
            path = Path(name.strip("'\""))
            path = path if path.suffix else path.with_suffix(".lst")
            self._spool = path.open("a" if how.strip().lower().startswith("app") else "w", encoding="utf-8")
