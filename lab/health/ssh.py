"""Reaching a real server: one SSH connection, a known host key, and a time limit for every command."""

import logging
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from testinfra.backend.base import CommandResult
from testinfra.backend.ssh import SshBackend
from testinfra.host import Host

from lab.core.shell import describe_command
from lab.core.text import _
from lab.plan.production import ProductionServerSettings

logger = logging.getLogger(__name__)
OPTIONS = "-o BatchMode=yes -o StrictHostKeyChecking=yes -o ForwardAgent=no -o ServerAliveInterval=5"
SECONDS, TIMED_OUT = 20, 124
LIMITED = f'env LC_ALL=C PATH="$PATH:/usr/sbin:/sbin" timeout -k 2 {SECONDS} sh -c %s'


class _SshBackend(SshBackend):  # type: ignore[misc]
    def run(self, command: str, *args: str, **options: Any) -> CommandResult:
        command_line = self.get_command(command, *args)
        logger.debug("%s: %s", self.hostname, describe_command(command_line))
        try:
            result = self.run_ssh(self.quote(LIMITED, command_line))
        except RuntimeError as error:  # testinfra's word for ssh's own failure
            raise ConnectionError(error.args[0].stderr.strip().rpartition("\n")[2]) from None
        if result.rc == TIMED_OUT:
            raise TimeoutError(_("`{}` did not finish in {} s").format(describe_command(command_line), SECONDS))
        return result

    def decode(self, data: bytes) -> str:
        """Decode a command's output. It may quote a log or a file's name in any encoding."""
        return data.decode(errors="replace")

    def encode(self, data: str) -> bytes:
        """Encode a command. A file's name in it keeps the bytes that it has on the server."""
        return data.encode(errors="surrogateescape")


@contextmanager
def connect_over_ssh(server: ProductionServerSettings) -> Iterator[Host]:
    """Yield a testinfra object that runs commands on the server over SSH.

    The SSH connection opens at the first command, and is closed when the `with` block ends.
    """
    with tempfile.TemporaryDirectory(prefix="lab-ready-") as folder:
        backend = _SshBackend(
            f"[{server.ansible_host}]" if ":" in server.ansible_host else server.ansible_host,
            ssh_identity_file=str(server.ansible_ssh_private_key_file or ""),
            controlpath=f"{folder}/ssh",
            ssh_extra_args=f"{OPTIONS} {server.ansible_ssh_common_args}",
        )
        backend.host.user, backend.host.port = server.ansible_user, str(server.ansible_port or "")
        try:
            yield Host(backend)
        finally:
            backend.run_local("ssh -S %s -O exit %s", f"{folder}/ssh", server.ansible_host)
