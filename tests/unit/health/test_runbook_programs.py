"""The steady state looks for each program of the replica's runbooks."""

import re

from lab.health.checks.runbooks import _split_shell_commands
from lab.plan.catalogue import read_emergency_plan


def test_only_names_of_programs_are_looked_for() -> None:
    for clause in read_emergency_plan().clauses.values():
        for command in clause.list_commands("replica"):
            for program, *_arguments in _split_shell_commands(command):
                assert re.fullmatch(r"[\w/.-]+", program), command.run
