"""The reboot of each server that a change has touched: does the server start, and is the change still there?

Nothing here starts a unit or repairs a server, because that would hide what the reboot is meant to find.
"""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from itertools import zip_longest
from pathlib import Path

from lab.core.errors import LabError, TimedOut
from lab.core.problems import Code, Problem
from lab.core.text import COMMA, Say, _
from lab.core.topology import Topology
from lab.core.wait import wait_until
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import STEADY_SECONDS, clear_cluster_failures, wait_for_steady_state
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.changes import find_files_differing_from_image
from lab.replica.docker.facts import RUNNING_SETTINGS, run_script_and_parse_settings
from lab.replica.images.engines.registry import get_engine
from lab.results.state_diff import NOTE, UP
from lab.services.bmc import firmware
from lab.verify.replica.trial_replica import run_in_parallel

ServerState = dict[str, str]  # files, units and running settings, by name
BOOT_STATE = Path(__file__).with_name("boot_state.sh")
BOOT_ID, UNIT = "boot id", "unit "
LATE_START_S = 15  # for a unit or a setting to appear after systemd has finished the boot
REBOOTING = _("rebooting {}")
# Prints a line if a unit's conditions exclude a container, as those of time services and of auditd do.
FAILED_CONDITIONS = """systemctl cat -- "$1" | grep -E '^Condition(Capability|Virtualization)=[^|]' |
  xargs -r systemd-analyze condition 2>&1 | grep 'Conditions failed'"""
NOT_STARTED = _("{} does not start after a reboot of {}")


class ServerStateTracker:
    """The state of a replica's servers before a change and after it. Create it before the change.

    Attributes:
        rebooted: The servers that it has rebooted, in order.
        awaiting_boot: The servers with a unit that starts or stops only at the next boot.
    """

    def __init__(self, replica: SiteReplica) -> None:
        self.replica, self.rebooted, self.awaiting_boot = replica, list[str](), set[str]()
        self._waiting_units: set[tuple[str, str]] = set()
        self._original = self._changed = self._read_all_servers()

    def is_awaiting_boot(self, problem: Problem) -> bool:
        """Tell whether a health problem is only a new unit that is enabled but not started, or the reverse."""
        is_new = UNIT + problem.subject not in self._original.get(problem.host, ())
        if problem.code in (Code.UNIT_STOPPED, Code.UNIT_DISABLED) and is_new and problem.host not in self.rebooted:
            self.awaiting_boot.add(problem.host)
            self._waiting_units.add((problem.host, problem.subject))
            return True
        return False

    def describe_skipped_units(self) -> Iterator[str]:
        """Describe each new unit that no reboot would start, because its server is a container."""
        message = _("{} cannot be tried on {}: systemd does not start it in a container. Use a virtual machine")
        for host, unit in sorted(self._waiting_units):
            if self.replica.exec(host, ["sh", "-c", FAILED_CONDITIONS, "sh", unit], check=False).stdout:
                yield message.format(unit, host)

    def forget_change(self) -> None:
        """Expect the original state at the next reboots, because the change is being rolled back."""
        self._changed, self.rebooted, self.awaiting_boot = self._original, [], set()

    def read_differences(self) -> set[tuple[str, str]]:
        """Read the servers again, and return (server, name) for each file, unit or setting that has changed."""
        self._changed = self._read_all_servers()
        return {
            (host, name)
            for host, state in self._changed.items()
            for name, value in state.items() ^ self._original[host].items()
            if name != BOOT_ID and value != UP
        }

    def describe_servers_left_down(self, *, check_units: bool) -> Iterator[str]:
        """Describe each server that the change left off.

        With `check_units`, also describe the units that are missing on a server that the change rebooted.
        """
        for host, original in self._original.items():
            state = self.replica.container(host).attrs["State"]
            if not (state["Running"] or firmware.is_rebooting(state)):
                yield _("{} is powered off").format(host)
            elif check_units:
                with suppress(LabError):  # the caller reports the change's own error
                    if self._read_boot_id(host) != original[BOOT_ID]:
                        yield from self._wait_for_state(host, partial(describe_units_not_started, host, original))

    def reboot_in_rounds(self, hosts: set[str], say: Say) -> tuple[str, list[str]]:
        """Reboot these servers, redundant ones in turn, until a round has problems. Return its name and those."""
        for together in plan_reboot_rounds(self.replica.topology, hosts, self.replica.find_active_node()):
            say(step := REBOOTING.format(COMMA.join(together)))
            self.rebooted += together
            if problems := self.reboot_and_find_problems(together):
                return step, problems
        return "", []

    def reboot_and_find_problems(self, hosts: Sequence[str]) -> list[str]:
        """Reboot these servers together, wait until the replica is healthy, and describe what went wrong."""
        results = run_in_parallel(*(partial(self._reboot_and_check_units, host) for host in hosts))
        if problems := [problem for result in results for problem in result]:
            return problems
        classes = {self.replica.topology.host(host).server_class for host in hosts}
        if "bmc" in classes:  # the cluster may have checked a fence device meanwhile
            clear_cluster_failures(self.replica)
        # The array drops a disk that was away, and `power_on` rebuilds it.
        return wait_for_steady_state(
            self.replica, self._timeout_s, power_on="disk" in classes, ignore=self.is_awaiting_boot
        ) or [
            problem
            for host in hosts
            for problem in self._wait_for_state(
                host, partial(describe_lost_changes, host, self._original[host], self._changed[host])
            )
        ]

    @property
    def _timeout_s(self) -> float:
        return max(STEADY_SECONDS, get_engine(self.replica.settings.engine).default_timeouts["start"])

    def _reboot_and_check_units(self, host: str) -> list[str]:
        try:
            boot_id = self._read_boot_id(host)
            self.replica.exec(host, ["systemctl", "reboot"], check=False)
            wait_until(
                lambda: self._read_boot_id(host) != boot_id, self._timeout_s, _("{} to boot").format(host), interval=0.5
            )
            wait_booted(self.replica.topology.host(host).container, self._timeout_s)
        except LabError as error:
            return [error.format_one_line()]
        return self._wait_for_state(host, partial(describe_units_not_started, host, self._changed[host]))

    def _wait_for_state(self, host: str, describe_problems: Callable[[ServerState], list[str]]) -> list[str]:
        """Read a server until `describe_problems` finds none, and return those that remain after LATE_START_S."""
        with suppress(TimedOut):
            wait_until(lambda: not describe_problems(self._read_server(host)), LATE_START_S, host, interval=1)
            return []
        try:
            return describe_problems(self._read_server(host))
        except LabError as error:
            return [error.format_one_line()]

    def _read_boot_id(self, host: str) -> str:
        return self.replica.exec(host, ["cat", firmware.BOOT_ID]).stdout.strip()

    def _read_all_servers(self) -> dict[str, ServerState]:
        hosts = [host.name for host in self.replica.topology.hosts_without_cold_spares]
        with ThreadPoolExecutor(4) as pool:
            return dict(zip(hosts, pool.map(self._read_server, hosts), strict=True))

    def _read_server(self, host: str) -> ServerState:
        script = f"({RUNNING_SETTINGS.read_text()})\n{BOOT_STATE.read_text()}"
        settings = run_script_and_parse_settings(self.replica.topology.host(host), script)
        return settings | find_files_differing_from_image(self.replica.container(host))


def plan_reboot_rounds(topology: Topology, hosts: set[str], active_node: str | None) -> list[list[str]]:
    """Divide servers into rounds. The servers of one round can reboot together without stopping the service.

    A round has at most one application server, and one server that the database depends on. The active node comes
    last, so the database moves only once. The BMCs have a round of their own, because fencing needs them.
    """
    ordered = sorted(hosts, key=lambda host: (host == active_node, host))
    bmcs, appservers = ([h for h in ordered if topology.host(h).server_class == kind] for kind in ("bmc", "appserver"))
    others = [host for host in ordered if host not in bmcs + appservers]
    return [[host for host in names if host] for names in (*zip_longest(others, appservers), bmcs) if names]


def describe_units_not_started(host: str, before_reboot: ServerState, now: ServerState) -> list[str]:
    """Describe each unit that was active before a server's reboot and is not now, or that fails only since then."""
    return [
        NOT_STARTED.format(name.removeprefix(UNIT), host)
        for name in sorted({*before_reboot, *now})
        if name.startswith(UNIT) and before_reboot.get(name) != now.get(name)
        if before_reboot.get(name) == "active" or now.get(name) in ("failed", "activating")
    ]


def describe_lost_changes(host: str, original: ServerState, changed: ServerState, now: ServerState) -> list[str]:
    """Describe each file, unit or setting that a change altered, and that has its original value again."""
    message = _("the change of {} does not survive a reboot of {}")
    return [
        message.format(name.replace("/", ".") if name.startswith("sysctl ") else name, host)
        for name in sorted({*original, *changed}, key=lambda name: (not name.startswith(UNIT), name))
        if original.get(name) == now.get(name) != changed.get(name)
        if not name.startswith(NOTE) and not {original.get(name), changed.get(name)} & {UP, "failed", "activating"}
    ]
