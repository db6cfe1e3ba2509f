"""A SQL*Plus script cut into statements: `;` ends SQL, a line `/` ends PL/SQL, and some lines are commands."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

_PLSQL = re.compile(
    r"\s*(begin|declare|create\s+(or\s+replace\s+)?((non)?editionable\s+)?(function|procedure|package|trigger|type)\b)",
    re.IGNORECASE,
)
_QUOTED = re.compile(r"'(?:[^']|'')*'|\"[^\"]*\"|--[^\n]*|/\*.*?\*/", re.DOTALL)
_OF_SQL = ("transaction", "role", "constraint", "constraints")  # SET …
# Each command with the shortest form that is understood; those of the second line are not here and refused by name.
COMMANDS = {
    "accept": 3, "clear": 2, "column": 3, "connect": 4, "define": 3, "describe": 4, "disconnect": 4, "execute": 4,
    "exit": 4, "host": 2, "list": 1, "pause": 3, "print": 3, "prompt": 3, "quit": 4, "remark": 3, "run": 1, "set": 3,
    "show": 3, "spool": 3, "timing": 4, "undefine": 5, "variable": 3, "whenever": 8,
    "append": 1, "archive": 7, "attribute": 9, "break": 3, "btitle": 3, "change": 1, "compute": 4, "copy": 4, "del": 3,
    "edit": 2, "get": 3, "help": 4, "input": 1, "password": 5, "recover": 7, "repfooter": 4, "repheader": 4, "save": 3,
    "shutdown": 8, "start": 3, "startup": 7, "store": 5, "ttitle": 3, "xquery": 6,
}  # fmt: skip


@dataclass(frozen=True)
class Piece:
    """One statement, or with `command` the whole name of a SQL*Plus command. line: 1-based line of its beginning."""

    text: str
    line: int
    command: str = ""


@dataclass
class ScriptReader:
    """held: the lines of a statement that has not ended yet."""

    held: list[str] = field(default_factory=list)

    def pieces(self, lines: Iterable[str]) -> Iterator[Piece]:
        """The statements and commands of a script, in order."""
        start = 1
        for number, raw in enumerate(lines, 1):
            line = raw.rstrip("\r\n")
            if not self.held:
                if not line.strip() or line.lstrip().startswith("--"):
                    continue
                if line.strip() == "/":
                    yield Piece("", number, "run")
                    continue
                if command := command_of(line):
                    yield Piece(line.strip().rstrip(";"), number, command)
                    continue
                start = number
            if line.strip() in ("/", "."):
                held, self.held = "\n".join(self.held), []
                if line.strip() == "/":
                    yield Piece(held, start)
                continue
            self.held.append(line)
            if (text := _finished("\n".join(self.held))) is not None:
                self.held = []
                yield Piece(text, start)
        if "".join(self.held).strip():
            held, self.held = "\n".join(self.held), []
            yield Piece(held, start)


def command_of(line: str) -> str:
    """The whole name of the command that a line is; empty for SQL."""
    words = line.split()
    first = words[0].lower().rstrip(";")
    if first[:1] in ("@", "!"):
        return "start" if first[0] == "@" else "host"
    if first == "set" and len(words) > 1 and words[1].lower() in _OF_SQL:
        return ""
    return next((name for name, least in COMMANDS.items() if len(first) >= least and name.startswith(first)), "")


def _finished(text: str) -> str | None:
    """The statement without its `;` when it ends here, else None."""
    bare = _QUOTED.sub(lambda match: "" if match.group().startswith(("--", "/*")) else "q", text)
    if _PLSQL.match(bare) or "'" in bare or '"' in bare or "/*" in bare or not bare.rstrip().endswith(";"):
        return None
    return text[: text.rindex(";")]
