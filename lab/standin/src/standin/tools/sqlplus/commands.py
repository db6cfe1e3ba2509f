"""The commands of SQL*Plus, and its statements."""

from __future__ import annotations

import re
import shlex
import subprocess
from collections.abc import Iterable, Sequence
from pathlib import Path

from standin.interface import Column, Database, ExecuteResult, OraError, Session, StatementKind
from standin.tools.logon import log_on
from standin.tools.sqlplus.console import Terminal
from standin.tools.sqlplus.describing import described
from standin.tools.sqlplus.ending import FAILURE, SUCCESS, Ended, ended
from standin.tools.sqlplus.layout import ColumnLayout, Format, longest, table
from standin.tools.sqlplus.outcomes import message
from standin.tools.sqlplus.reading import Piece, ScriptReader
from standin.tools.sqlplus.session import KINDS, LONGEST, Asking, BindVariable, fetched
from standin.tools.sqlplus.showing import shown
from standin.tools.sqlplus.variables import NoValue, Variables
from standin.ttc.constants import OracleType

CONTAINER = re.compile(r"\s*alter\s+session\s+set\s+container\s*=", re.IGNORECASE)
DATES = "SELECT value FROM nls_session_parameters WHERE parameter = 'NLS_DATE_FORMAT'"
DEEPEST = 20  # scripts that call one another


def words_of(text: str) -> list[str]:
    """Parted by blanks outside of quotation marks; one that is left open is a letter like others."""
    try:
        return shlex.split(text)
    except ValueError:
        return text.split()


class Interpreter:
    """Runs scripts, in one session after the other. session: None after /nolog."""

    def __init__(self, database: Database, session: Session | None, console: Terminal) -> None:
        self._database, self.console, self.settings = database, console, console.settings
        self.asking = Asking(session) if session else None
        self.bound: dict[str, BindVariable] = self.asking.bound if self.asking else {}
        self.variables = Variables(console.ask)
        self.columns: dict[str, Format] = {}
        self._on_error = {"sqlerror": "continue", "oserror": "continue"}
        self._last = ""
        self._folder = Path()

    async def run(self, lines: Iterable[str] | None = None) -> int:
        """All of it, by default what is typed; the exit status."""
        reader = ScriptReader()
        try:
            await self._pieces(reader, self.console.typed(reader) if lines is None else lines)
        except Ended as end:
            await self._leave(commit=end.commit)
            return end.status
        await self._leave(commit=True)
        return SUCCESS

    async def _pieces(self, reader: ScriptReader, lines: Iterable[str]) -> None:
        for piece in reader.pieces(lines):
            if self.settings.on["echo"] and self.console.depth:
                self.console.say(f"{self.settings.sqlprompt}{piece.text}")
            try:
                text = self.variables.put_in(piece.text, self.settings.define, self.settings.escape)
            except NoValue:
                self.console.say("SP2-0546: User requested Interrupt or EOF detected.")
                continue
            if piece.command:
                await self._command(piece, text)
            else:
                await self.statement(text, piece.line)

    async def _leave(self, *, commit: bool) -> None:
        asking, self.asking = self.asking, None
        if asking:
            await (asking.session.commit() if commit else asking.session.rollback())
            await asking.session.close()

    # ---- statements

    async def statement(self, sql: str, line: int = 1) -> None:
        """Execute, and print what comes of it. Raises Ended after WHENEVER SQLERROR EXIT."""
        self._last = sql
        if CONTAINER.match(sql):
            return self._feedback("Session altered.")  # there is one container, and this session is in it
        if self.asking is None:
            return self._wrong("SP2-0640: Not connected")
        try:
            kind, outcome = await self.asking.execute(sql)
            await self._print(sql, kind, outcome)
            if self.settings.on["serveroutput"]:
                for text in await self.asking.output():
                    self.console.say(text)
            if self.settings.on["autocommit"]:
                await self.asking.session.commit()
        except KeyError as missing:
            self._wrong(f'SP2-0552: Bind variable "{missing.args[0]}" not declared.')
        except OraError as error:
            at = sql.count("\n", 0, error.offset)
            self._wrong(f"ERROR at line {line + at if self.console.depth else at + 1}:\n{error.text}", error.code)
        return None

    async def _print(self, sql: str, kind: StatementKind, outcome: ExecuteResult) -> None:
        results = [outcome.rows] if outcome.rows is not None else []
        for result in (*results, *outcome.implicit):
            await self.print_rows(result.columns, await fetched(ExecuteResult(rows=result)))
        if not results:
            self._feedback(message(kind, sql, outcome))

    async def print_rows(self, columns: Sequence[Column], rows: Sequence[Sequence[object]]) -> None:
        """A result, and how many rows it has."""
        assert self.asking is not None
        dates = (
            await self.asking.text(DATES) if any(column.oracle_type == OracleType.DATE for column in columns) else ""
        )
        shapes = [
            ColumnLayout(
                one,
                self.columns.get(one.name.upper(), Format()),
                self.settings,
                dates,
                longest(row[at] for row in rows),
            )
            for at, one in enumerate(columns)
        ]
        for shape, value in zip(shapes, rows[-1] if rows else (), strict=False):
            if shape.format.new_value:
                self.variables.defined[shape.format.new_value.upper()] = shape.text(value)  # type: ignore[arg-type]
        seen = [index for index, shape in enumerate(shapes) if not shape.format.hidden]
        shown_rows = [[row[index] for index in seen] for row in rows]
        for text in table([shapes[index] for index in seen], shown_rows, self.settings):  # type: ignore[arg-type]
            self.console.say(text)
        if not rows:
            self._feedback("no rows selected")
        elif 0 <= self.settings.feedback <= len(rows):
            self.console.say(f"\n{len(rows)} row{'' if len(rows) == 1 else 's'} selected.\n")

    def _feedback(self, text: str) -> None:
        if self.settings.feedback >= 0 and text:
            self.console.say(f"\n{text}\n")

    def _wrong(self, text: str, code: int = FAILURE, kind: str = "sqlerror") -> None:
        self.console.say(text)
        how = self._on_error[kind]
        if how.startswith("exit"):
            raise ended(how, code, self.variables.defined, self.bound)

    # ---- commands

    async def _command(self, piece: Piece, text: str) -> None:
        first = text.split()[0] if text.strip() else ""
        rest = text[len(first) :].strip() if text[:1] not in ("@", "!") else text[1:].strip()
        own = getattr(self, f"_do_{piece.command}", None)
        if own is None:
            self.console.say(f"SP2-0734: {piece.command.upper()} is not known here; the rest of the line is ignored.")
        else:
            await own(rest)

    async def _do_remark(self, rest: str) -> None:
        """Nothing."""

    async def _do_timing(self, rest: str) -> None:
        """Nothing is timed."""

    async def _do_prompt(self, rest: str) -> None:
        self.console.say(rest)

    async def _do_pause(self, rest: str) -> None:
        self.console.ask(rest)

    async def _do_set(self, rest: str) -> None:
        if problem := self.settings.change(rest):
            self.console.say(problem)
        if self.asking and "serverout" in rest.lower():
            await self.asking.execute(
                f"BEGIN DBMS_OUTPUT.{'ENABLE(NULL)' if self.settings.on['serveroutput'] else 'DISABLE'}; END;"
            )

    async def _do_show(self, rest: str) -> None:
        self.console.say(self.settings.shown(rest) or await shown(self, rest))

    async def _do_define(self, rest: str) -> None:
        if answer := self.variables.define(rest):
            self.console.say(answer)

    async def _do_undefine(self, rest: str) -> None:
        for name in rest.split():
            self.variables.defined.pop(name.upper(), None)

    async def _do_accept(self, rest: str) -> None:
        """`name [NUMBER|CHAR|DATE] [FORMAT f] [DEFAULT d] [PROMPT text|NOPROMPT] [HIDE]`."""
        words = words_of(rest)
        if not words:
            return self.console.say("SP2-0137: ACCEPT needs the name of a variable")
        name, options = words[0], [word.lower() for word in words]
        after = {key: words[options.index(key) + 1] for key in ("default", "prompt") if key in options[:-1]}
        typed = self.console.ask(after.get("prompt", ""), hidden="hide" in options)
        self.variables.defined[name.upper()] = typed or after.get("default", "")
        return None

    async def _do_variable(self, rest: str) -> None:
        match = re.fullmatch(r"(\w+)\s+(\w+)\s*(?:\((\d+)(?:\s+(?:char|byte))?\))?", rest, re.IGNORECASE)
        if match is None or match[2].lower() not in KINDS:
            return self.console.say(f"SP2-0553: {rest} is no variable: VARIABLE name NUMBER | VARCHAR2(n) | …")
        self.bound[match[1].upper()] = BindVariable(KINDS[match[2].lower()], int(match[3] or LONGEST))
        return None

    async def _do_print(self, rest: str) -> None:
        for name in rest.replace(":", " ").split() or list(self.bound):
            variable = self.bound.get(name.upper())
            if variable is None:
                self.console.say(f'SP2-0552: Bind variable "{name.upper()}" not declared.')
            elif variable.value is not None and not isinstance(variable.value, bytes | list):
                await self.print_rows(variable.value.columns, await fetched(ExecuteResult(rows=variable.value)))
            else:
                column = Column(name.upper(), variable.kind, size=min(variable.size, self.settings.values["linesize"]))
                shape = ColumnLayout(column, Format(), self.settings, "")
                for line in table([shape], [[variable.value]], self.settings):
                    self.console.say(line)

    async def _do_execute(self, rest: str) -> None:
        await self.statement(f"BEGIN {rest.rstrip(';')}; END;")

    async def _do_run(self, rest: str) -> None:
        if self._last:
            await self.statement(self._last)
        else:
            self.console.say("SP2-0103: Nothing in SQL buffer to run.")

    async def _do_list(self, rest: str) -> None:
        for number, line in enumerate(self._last.split("\n"), 1):
            self.console.say(f"{number:3}  {line}")

    async def _do_clear(self, rest: str) -> None:
        if rest.lower().startswith("col"):
            self.columns.clear()

    async def _do_column(self, rest: str) -> None:
        """`name [FORMAT f] [HEADING text] [NOPRINT] [NEW_VALUE variable] [CLEAR]`."""
        name, *words = words_of(rest) or [""]
        own = self.columns.setdefault(name.upper(), Format())
        while words:
            option = words.pop(0).lower()
            if option[:3] == "for" and words:
                form = words.pop(0)
                own.width, own.number = (int(form[1:]), "") if form[1:].isdigit() and form[0] in "aA" else (0, form)
            elif option[:3] == "hea" and words:
                own.heading = words.pop(0)
            elif option[:5] == "new_v" and words:
                own.new_value = words.pop(0)
            elif option[:4] in ("nopr", "prin"):
                own.hidden = option[:4] == "nopr"
            elif option[:3] == "cle":
                self.columns.pop(name.upper(), None)
            elif option[:3] not in ("wra", "wor", "tru", "on", "off", "jus", "lef", "rig", "cen"):
                return self.console.say(f'SP2-0158: unknown COLUMN option "{option}"')
        return None

    async def _do_describe(self, rest: str) -> None:
        if self.asking is None:
            return self._wrong("SP2-0640: Not connected")
        try:
            for line in await described(self.asking.session, rest.rstrip(";")):
                self.console.say(line)
        except OraError as error:
            self.console.say(f"ERROR:\n{error.text}")
        return None

    async def _do_connect(self, rest: str) -> None:
        try:
            await self._leave(commit=True)
            session = await log_on(self._database, rest)
        except OraError as error:
            self.console.say("Warning: You are no longer connected to ORACLE.")
            return self._wrong(f"ERROR:\n{error.text}", error.code)
        self.asking = Asking(session, self.bound)
        return self.console.say("Connected.")

    async def _do_disconnect(self, rest: str) -> None:
        await self._leave(commit=True)

    async def _do_host(self, rest: str) -> None:
        done = subprocess.run(rest, shell=True, check=False)  # noqa: S602  # that is what HOST is for
        if done.returncode:
            self._wrong(f"SP2-0000: the command ended with {done.returncode}", done.returncode, "oserror")

    async def _do_spool(self, rest: str) -> None:
        try:
            self.console.spool(rest)
        except OSError as error:
            self._wrong(f"SP2-0606: Cannot create SPOOL file: {error}", kind="oserror")

    async def _do_whenever(self, rest: str) -> None:
        kind, _, how = rest.lower().partition(" ")
        if kind not in self._on_error or not how.strip().startswith(("exit", "continue")):
            return self.console.say("SP2-0738: WHENEVER SQLERROR|OSERROR EXIT|CONTINUE …")
        self._on_error[kind] = how.strip()
        return None

    async def _do_exit(self, rest: str) -> None:
        raise ended(f"exit {rest}", SUCCESS, self.variables.defined, self.bound)

    _do_quit = _do_exit

    # ---- scripts

    async def _do_start(self, rest: str) -> None:
        """`@file`, `@@file` beside the script that calls it, or START; with arguments, which are &1, &2, …"""
        beside = rest.startswith("@")
        name, *arguments = words_of(rest.lstrip("@")) or [""]
        path = (self._folder if beside else Path()) / name
        path = path if path.suffix or path.exists() else path.with_suffix(".sql")
        if self.console.depth >= DEEPEST:
            return self._wrong(f"SP2-0309: scripts may call one another {DEEPEST} deep", kind="oserror")
        try:
            lines = path.read_text(encoding="utf-8").splitlines()
        except (OSError, UnicodeDecodeError):
            return self._wrong(f'SP2-0310: unable to open file "{path}"', kind="oserror")
        self.variables.defined.update({str(at): value for at, value in enumerate(arguments, 1)})
        folder, self._folder = self._folder, path.parent
        self.console.depth += 1
        try:
            await self._pieces(ScriptReader(), lines)
        finally:
            self.console.depth -= 1
            self._folder = folder
        return None
