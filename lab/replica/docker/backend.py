"""A testinfra backend for the lab's servers."""

import logging
from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import Any

from testinfra.backend import base

from lab.core.errors import TimedOut
from lab.core.shell import describe_command
from lab.replica.docker.execution import CompletedCommand, ContainerShell, run_in_container

logger = logging.getLogger(__name__)
TIMEOUT_S = 30.0
TIMED_OUT, KILLED, NOT_STARTED = 124, 137, 255
# Docker exits with 1 for a stopped container, which testinfra would take for the command's own "no".
STARTED = "+"
SHELL = ("/bin/sh", "-c", f'printf {STARTED}; eval "$(cat)"')  # from standard input, or `pgrep -f` finds its own text


class LabBackend(base.BaseBackend):  # type: ignore[misc]
    """A testinfra backend that runs commands in the container of a lab server."""

    NAME = "lab"

    def __init__(self, name: str, *args: Any, **options: Any) -> None:
        self.name, self.user = self.parse_containerspec(name)
        self._container: str = self.name
        self._shell: ContainerShell | None = None
        super().__init__(self.name, *args, **options)

    @contextmanager
    def reusing_one_shell(self) -> Iterator[None]:
        """Run the block's commands in one `ContainerShell`, as root. They must change nothing on the server."""
        try:
            with closing(ContainerShell(self._container)) as self._shell:
                yield
        finally:
            self._shell = None

    def run(self, command: str, *args: str, **options: Any) -> base.CommandResult:
        """Run a shell command. Its exit status is 124 after a time-out, and 255 if the server is off or frozen."""
        text = self.get_command(command, *args)
        logger.debug("%s: %s", self.name, describe_command(text))
        try:
            result = (self._shell and self._shell.run(text, TIMEOUT_S)) or self._run_in_new_shell(text)
        except TimedOut as error:
            result = CompletedCommand(TIMED_OUT, "", str(error))
        return self.result(result.status, self.encode(text), result.stdout.encode(), result.stderr.encode())

    def _run_in_new_shell(self, script: str) -> CompletedCommand:
        result = run_in_container(self._container, SHELL, stdin=script, timeout=TIMEOUT_S, check=False, user=self.user)
        status = result.status if result.stdout.startswith(STARTED) else NOT_STARTED
        return CompletedCommand(
            TIMED_OUT if result.status == KILLED else status, result.stdout.removeprefix(STARTED), result.stderr
        )
