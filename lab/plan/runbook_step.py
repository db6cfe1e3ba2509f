"""The commands and instructions of one step of a runbook, as blocks of Markdown in both languages."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import groupby

from lab.core.text import COMMA, NEWLINE, SEMICOLON, Text
from lab.plan import runbook_words as words
from lab.plan.clause import STANDBY_SECTION, Clause, Instruction, ManualCommand
from lab.plan.commands import CommandFormatter, CommandLine, describe_power_action
from lab.plan.guarantees import find_guarantee
from lab.plan.markdown import escape_name, escape_paragraphs
from lab.plan.servers import select_servers


@dataclass(frozen=True)
class RunbookStep:
    """One step, for the page `replica` or `servers`. An action that has no command or no server is still printed."""

    clause: Clause
    page: str
    servers: Sequence[CommandFormatter]

    def format_blocks(self) -> Iterator[str]:
        """Yield the paragraphs and code blocks that follow the step's heading."""
        pages = {"", self.page}
        if any(server.has_pacemaker for server in self.servers):
            pages.add("pacemaker")
        commands: list[ManualCommand] = []
        for entry in self.clause.hand:
            if entry.page not in pages:
                continue
            if isinstance(entry, ManualCommand):
                commands.append(entry)
            else:
                yield from self._format_commands(commands)
                commands = []
                if entry.destructive:
                    yield words.DESTROYS
                yield self._format_instruction(entry)
        yield from self._format_commands(commands)

    def _format_instruction(self, instruction: Instruction) -> Text:
        names: list[str] = []
        for pattern in instruction.at:
            names += [server.name_for_clients for server in select_servers(pattern, self.servers)] or [pattern]
        servers = COMMA.join(names)
        text = instruction.text
        text = Text(text.en.replace("{servers}", servers.en), text.zh.replace("{servers}", servers.zh))
        if instruction.kind == "check":
            text = words.OTHERWISE.format(text, instruction.otherwise or words.READ_BACK_OUT)
        if instruction.kind in words.INSTRUCTIONS:
            text = words.INSTRUCTIONS[instruction.kind].format(text)
        text = escape_paragraphs(text)
        if self.clause.has_own_hand or self.clause.section == STANDBY_SECTION:  # whose headings have the mark
            return text
        return text + " " + words.ADDED

    def _format_commands(self, commands: Sequence[ManualCommand]) -> Iterator[str]:
        """Yield a code block for each run of commands with the same condition, after warnings and condition."""
        previous_heading = ""
        previous_warnings: list[Text] = []
        for (condition, warnings), neighbours in groupby(commands, lambda item: (item.only, self._list_warnings(item))):
            lines_by_heading: dict[str, list[str]] = {}
            for command in neighbours:
                for host, line in self._list_lines(command):
                    heading = words.CONDITIONS[condition].format(host=escape_name(host)) if condition else ""
                    lines_by_heading.setdefault(heading, []).append(self._add_comment(line, command))
            if lines_by_heading and warnings != previous_warnings:
                yield from warnings
                previous_warnings = warnings
            for heading, lines in lines_by_heading.items():
                if heading or previous_heading:
                    yield heading or words.IN_EVERY_CASE
                previous_heading = heading
                yield format_code_block(lines)

    def _list_warnings(self, command: ManualCommand) -> list[Text]:
        """List the paragraphs that staff must read before they type a command."""
        warnings = []
        if self.page == "servers" and (guarantee := find_guarantee(command.run)):
            warnings.append(words.INSTRUCTIONS["guarantee"].format(guarantee))
        if command.cuts_power:
            warnings.append(words.CUTS_POWER)
        elif command.destructive:
            warnings.append(words.DESTROYS)
        return warnings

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
                action = describe_power_action(command) if command.power else words.NO_COMMAND.format(command.run)
                yield pattern, CommandLine("", (words.NO_SERVER.format(pattern, action),))

    def _add_comment(self, line: CommandLine, command: ManualCommand) -> str:
        remarks = list(line.remarks)
        if self.clause.has_own_hand or command.page == "servers":
            remarks.append(words.NOT_REHEARSED)
        if command.expect == "any" and (command.power or command.destructive):
            remarks.append(words.MAY_FAIL)
        elif command.expect in words.EXPECTED:
            remarks.append(words.EXPECTED[command.expect])
        if command.added:
            remarks.append(words.ADDED)
        if not remarks:
            return line.text
        return f"{line.text}  # ".lstrip() + SEMICOLON.join(dict.fromkeys(remarks))


def format_code_block(lines: Iterable[str]) -> Text:
    """Return shell commands as a block of Markdown."""
    return NEWLINE.join(["```sh", *lines, "```"])
