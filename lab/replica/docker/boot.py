"""Waiting for systemd to finish a server's boot."""

from collections.abc import Iterable
from concurrent.futures import ThreadPoolExecutor

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.docker.execution import run_in_container

BOOT = ShellScript(__file__, "boot.sh")
START = ("systemctl", "start", "--no-block", "default.target")
MAX_PARALLEL = 4


def wait_booted(container: str, timeout_s: float = 60, *, after_boot: Iterable[str] = ()) -> None:
    """Wait until systemd has finished booting in a container, even if some services have failed.

    If a command is given in `after_boot`, run it in the container after the boot.
    Raises TimedOut after `timeout_s` seconds.
    """
    command = BOOT.argv("wait_for_boot", *after_boot)

    def booted() -> bool:
        return run_in_container(container, command, check=False, timeout=timeout_s).status == 0

    def pending() -> str:
        result = run_in_container(container, BOOT.argv("list_pending_units"), check=False, timeout=10)
        return result.stdout or result.stderr

    wait_until(booted, timeout_s, _("{} to boot").format(container), interval=0.1, context=pending)


def wait_for_boot_and_start_services(containers: Iterable[str], database_seconds: float) -> None:
    """Wait for the containers to boot, and start any enabled services that are stopped.

    `database_seconds` is the extra time allowed for opening a database. Raises TimedOut.
    """
    deadline = 60 + database_seconds
    with ThreadPoolExecutor(MAX_PARALLEL) as pool:
        list(pool.map(lambda container: wait_booted(container, deadline, after_boot=START), containers))
