"""Checks of the runbooks' commands. None of these commands is run."""

import re
import shlex
from collections.abc import Iterator
from itertools import takewhile
from pathlib import PurePosixPath

from lab.core.problems import Code
from lab.core.shell import ShellScript
from lab.health.check import Check, Problems, run_part
from lab.health.server import HealthCheckTarget
from lab.plan.clause import ManualCommand
from lab.plan.procedure import Procedure

FIND = ShellScript(__file__, "find_program.sh")
OPERATORS = ("&&", "||", ";", "|")


@Check(name="programs")
def check_runbook_commands_can_run(server: HealthCheckTarget, procedure: Procedure) -> Problems:
    """Check that the commands in the procedure's runbook could run on this server, without running them.

    Each program and systemd unit must exist, and the OS account must be allowed to run the program.
    """
    for manual in server.list_runbook_commands(procedure):
        for words in _split_shell_commands(manual):
            yield from run_part(_find_reasons_command_cannot_run(server, manual.user, words))


def _split_shell_commands(manual: ManualCommand) -> Iterator[list[str]]:
    """Split a runbook's shell command at `&&`, `||`, `;` and `|`, and yield the words of each part.

    Leading variable assignments and the commands `cd`, `.`, `source` and `export` are omitted.
    """
    line = shlex.shlex(manual.run, posix=True, punctuation_chars=True)
    line.whitespace_split = True
    while words := list(takewhile(lambda word: word not in OPERATORS, line)):
        while words and re.match(r"\w+=|\($", words[0]):  # also the start of `name=$(program)`
            del words[0]
        if words and words[0] not in ("cd", ".", "source", "export"):
            yield words


def _find_reasons_command_cannot_run(server: HealthCheckTarget, account: str, argv: list[str]) -> Problems:
    program, *arguments = argv
    lines = server.run(FIND.command(program, ":".join(server.described.path))).stdout.splitlines()
    if not lines:
        yield Code.PROGRAM_MISSING(program)
    elif not _has_execute_permission(server, account, PurePosixPath(lines[0])):
        yield Code.PROGRAM_FORBIDDEN(lines[0], account)
    elif program == "sudo":
        if server.run("sudo -l -U %s" + " %s" * len(arguments), account, *arguments, root=True).rc:
            yield Code.PROGRAM_FORBIDDEN(shlex.join(argv), account)
        elif arguments and not arguments[0].startswith("-"):
            yield from _find_reasons_command_cannot_run(server, "root", arguments)
    elif argv[:-1] == ["sh", "-c"]:
        for words in _split_shell_commands(ManualCommand((), argv[-1])):
            yield from run_part(_find_reasons_command_cannot_run(server, account, words))
    elif program == "systemctl":
        for unit in [word for word in arguments if not word.startswith("-")][1:]:
            state = server.read_command_output("systemctl show -p LoadState %s", unit).partition("=")[2]
            if state != "loaded":
                yield Code.UNIT_NOT_LOADED(unit, state)


def _has_execute_permission(server: HealthCheckTarget, account: str, program: PurePosixPath) -> bool:
    """Tell whether an account may execute a program, by file and directory modes; ACLs are ignored."""
    groups, paths = server.run("id -G %s", account).stdout.split(), [str(program), *map(str, program.parents)]
    for line in server.read_command_output("stat -c %s" + " %s" * len(paths), "%a %g %U", *paths).splitlines():
        mode, group, owner = line.split(maxsplit=2)
        bit = 0o111 if account == "root" else 0o100 if owner == account else 0o010 if group in groups else 0o001
        if not int(mode, 8) & bit:
            return False
    return True
