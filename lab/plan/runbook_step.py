"""The commands and instructions of one step of a runbook, as blocks of Markdown in both languages."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from lab.core.text import COMMA, NEWLINE, SEMICOLON, Text
from lab.plan import runbook_words as words
from lab.plan.clause import STANDBY_SECTION, Clause, Instruction, ManualCommand
from lab.plan.commands import CommandFormatter, CommandLine
from lab.plan.servers import select_servers


@dataclass(frozen=True)
class RunbookStep:
    """One step, for the page `replica` or `servers`. An action that has no command or no server is still printed."""

    clause: Clause
    page: str
    servers: Sequence[CommandFormatter]

    def format_blocks(self) -> Iterator[str]:
        """Yield the paragraphs and code blocks that follow the step's heading."""
        commands: list[ManualCommand] = []
        for entry in self.clause.hand:
            if entry.page not in ("", self.page):
                continue
            if isinstance(entry, ManualCommand):
                commands.append(entry)
            else:
                yield from self._format_commands(commands)
                commands = []
                yield self._format_instruction(entry)
        yield from self._format_commands(commands)

    def _format_instruction(self, instruction: Instruction) -> Text:
        names: list[str] = []
        for pattern in instruction.at:
            names += [server.name_for_clients for server in select_servers(pattern, self.servers)] or [pattern]
        servers = COMMA.join(names)
        text = instruction.text
        text = Text(text.en.replace("{servers}", servers.en), text.zh.replace("{servers}", servers.zh))
        if instruction.kind in words.INSTRUCTIONS:
            text = words.INSTRUCTIONS[instruction.kind].format(text)
        if self.clause.has_own_hand or self.clause.section == STANDBY_SECTION:  # whose headings have the mark
            return text
        return text + " " + words.ADDED

    def _format_commands(self, commands: Sequence[ManualCommand]) -> Iterator[str]:
        """Yield a code block for each run of commands with the same condition, after that condition."""
        previous_heading = ""
        for condition, neighbours in groupby(commands, lambda command: command.only):
            lines_by_heading: dict[str, list[str]] = {}
            for command in neighbours:
                for host, line in self._list_lines(command):
                    heading = words.CONDITIONS[condition].format(host=host) if condition else ""
                    lines_by_heading.setdefault(heading, []).append(self._add_comment(line, command))
            for heading, lines in lines_by_heading.items():
                if heading or previous_heading:
                    yield heading or words.IN_EVERY_CASE
                previous_heading = heading
                yield format_code_block(lines)

    def _list_lines(self, command: ManualCommand) -> Iterator[tuple[str, CommandLine]]:
        """Yield the name and the line of each server on which a command is typed."""
        if not command.at:
            yield "", CommandLine(command.run, (words.WHERE[command.where],))
        for pattern in command.at:
            servers = select_servers(pattern, self.servers)
            for server in servers:
                if server.needs(command):
                    yield server.name, server.command_line(command)
            if not servers:
                action = words.POWER[command.power] if command.power else words.NO_COMMAND.format(command.run)
                yield pattern, CommandLine("", (words.NO_SERVER.format(pattern, action),))

    def _add_comment(self, line: CommandLine, command: ManualCommand) -> str:
        remarks = list(line.remarks)
        if self.clause.has_own_hand or command.page == "servers":
            remarks.append(words.NOT_REHEARSED)
        if command.expect in words.EXPECTED:
            remarks.append(words.EXPECTED[command.expect])
        if command.added:
            remarks.append(words.ADDED)
        if not remarks:
            return line.text
        first, newline, here_document = line.text.partition("\n")
        return f"{first}  # ".lstrip() + SEMICOLON.join(dict.fromkeys(remarks)) + newline + here_document


def format_code_block(lines: Iterable[str]) -> Text:
    """Return shell commands as a block of Markdown."""
    return NEWLINE.join(["```sh", *lines, "```"])
