"""The database of one site: the steps that change its role, and the loop that keeps it in that role.

Each step stores the new role before it touches the database, and can be repeated. A crash therefore leaves at most
one site that an ordinary start opens.
"""

from __future__ import annotations

import json
import os
import socket
import subprocess
import tempfile
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor, as_completed
from contextlib import ExitStack, suppress
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

from lab.core.atomic import write_atomically
from lab.services.standby.link import COMMAND_TIMEOUT_S, CONNECT_TIMEOUT_S, call_site
from lab.services.standby.state import (
    ABANDONED,
    DR,
    OTHER_SITE,
    WITNESS,
    BrokerError,
    BrokerSettings,
    Role,
    SiteState,
)

EPOCH_TIMEOUT_S = 1.5  # what a silent standby or witness adds to the start of the primary
WITNESS_POLL_S = EPOCH_TIMEOUT_S + 0.3  # between two questions of a primary whose standby is silent
STATUS_TIMEOUT_S = 8.0
STEPS = (
    "prepare",
    "release",
    "copy",
    "edit",
    "close",
    "catch_up",
    "cancel",
    "abandon",
    "activate",
    "follow",
    "disable",
    "unrestrict",
)
PROBES = ("read_evidence", "commit_mark", "find_obstacles", "reaches_other_listener", "try_witness")  # without `lock`
VERBS_WITHOUT_START = ("status", "ship", "evidence", "mark", "verify", "watch")
PRINT_START_PROBLEMS = 'found=$(lab-engine ready --codes) || [ -n "$found" ] && echo "$found"'  # fails if that crashes
NO_FIREWALL = "add table inet standby\ndelete table inet standby\n"
FIREWALL = """table inet standby {{
  chain input {{
    type filter hook input priority 0
    iif != lo ip saddr != {{ {} }} tcp dport {} reject with tcp reset
  }}
}}
"""


def run_program(*argv: str, timeout_s: float = COMMAND_TIMEOUT_S, stdin: str = "", **environment: str) -> str:
    """Run a program and return its output. Raises BrokerError with its last error line."""
    # Files, because an instance that the program starts would keep a pipe open.
    with (
        tempfile.TemporaryFile("w+", errors="replace") as output,
        tempfile.TemporaryFile("w+", errors="replace") as errors,
    ):
        status = subprocess.run(
            ["timeout", "--kill-after=1", str(timeout_s), *argv],
            input=stdin.encode(),
            stdout=output,
            stderr=errors,
            env=os.environ | environment,
        ).returncode
        output.seek(0)
        errors.seek(0)
        if status:
            raise BrokerError(errors.read().strip().rpartition("\n")[2] or f"{' '.join(argv)}: exit status {status}")
        return output.read().strip()


class BrokerManagedDatabase:
    """The database on this server. The caller holds `lock` for each of STEPS; they raise BrokerError.

    While the flag file `held` exists, the broker runs the instance, and the cluster's monitor leaves it alone.
    While the flag file `stopped` exists, the cluster is moving the storage away, and the broker starts nothing.
    """

    def __init__(self, settings: BrokerSettings) -> None:
        self.settings, self.lock = settings, threading.Lock()
        self.last_error = ""
        self._file, self._held = Path(settings.state_file), Path(settings.run_folder, "held")
        self._mounted_with: SiteState | None = None
        self._firewall_for: SiteState | None = None

    @property
    def state(self) -> SiteState:
        """The local database's role and standby settings, as stored on disk.

        Until a standby is created, the main site is the primary and the disaster-recovery site is empty.
        """
        try:
            return SiteState(**json.loads(self._file.read_text()))
        except FileNotFoundError:
            return SiteState(Role.EMPTY if self.settings.site == DR else Role.PRIMARY)

    def read_status(self) -> dict[str, Any]:
        """Return the stored state with `host`, `open`, `error`, `max_lag_s`, and a standby's `gap` and `lag_s`.

        The primary commits a probe each second, so the lag is the age of the last applied commit. None: not known.
        """
        state, lag_s, gap, error, is_open = self.state, None, False, self.last_error, False
        try:
            if state.role == Role.STANDBY:
                engine = json.loads(self._run_dbstandby_script("status", timeout_s=STATUS_TIMEOUT_S))
                lag_s = engine["applied_at"] and round(max(0, time.time() - engine["applied_at"]), 2)
                gap = engine["gap"]
            elif state.role == Role.PRIMARY:
                run_program("lab-engine", "status")
                is_open = not self._held.exists()
        except BrokerError as failure:
            error = error or str(failure)
        facts = {"host": os.uname().nodename, "open": is_open, "error": error, "max_lag_s": self.settings.max_lag_s}
        return asdict(state) | facts | {"lag_s": lag_s, "gap": gap}

    def read_evidence(self) -> Any:
        """Return the database's `identity`, its `position` in the redo, and its `marks` (None if only mounted)."""
        return json.loads(self._run_dbstandby_script("evidence", timeout_s=STATUS_TIMEOUT_S))

    def commit_mark(self, number: int) -> None:
        """Commit a number on the primary, outside the application's tables, for `read_evidence` on the standby."""
        self._run_dbstandby_script("mark", str(int(number)), timeout_s=STATUS_TIMEOUT_S)

    def find_obstacles(self) -> list[list[str]]:
        """Return a [code, subject] for each reason why this standby could not serve; see examination.OBSTACLES."""
        port, damaged = self.settings.database_port, self._run_dbstandby_script("verify", timeout_s=30).split()
        obstacles = [["data-corrupt", ", ".join(damaged[:3] + ["..."] * (len(damaged) > 3))]] if damaged else []
        ready = run_program("sh", "-c", PRINT_START_PROBLEMS, timeout_s=STATUS_TIMEOUT_S)
        obstacles += [line.split(maxsplit=1) for line in ready.splitlines()]
        with self.lock, ExitStack() as stack:
            self._require_role(Role.STANDBY)
            try:
                if not self.state.read_only:  # without a listener, a firewall that rejects would look normal
                    stack.enter_context(socket.create_server((self.settings.listen, port)))
            except OSError:
                return [*obstacles, ["port-taken", "another program"]]
            other = OTHER_SITE[self.settings.site]
            if not call_site(self.settings, other, "reaches_other_listener", timeout_s=STATUS_TIMEOUT_S):
                obstacles.append(["port-blocked", str(port)])
        return obstacles

    def reaches_other_listener(self) -> bool:
        """Return whether the other site accepts a connection to the database's port."""
        host = self.settings.addresses[OTHER_SITE[self.settings.site]].partition(":")[0]
        with suppress(OSError), socket.create_connection((host, self.settings.database_port), CONNECT_TIMEOUT_S):
            return True
        return False

    def try_witness(self) -> str:
        """Return why this site could not record a failover with the witness, or "" if it could."""
        try:
            call_site(self.settings, WITNESS, "store_epochs", timeout_s=STATUS_TIMEOUT_S)
        except BrokerError as error:
            return str(error)
        return ""

    def require_still_primary(self) -> None:
        """Raise BrokerError unless the local database is still the primary, and so may be opened.

        If the other site has become the primary meanwhile, also mark the local database as disabled.
        """
        if self.state.role == Role.PRIMARY and self._has_newer_primary(self.state):
            self._save_state(role=Role.DISABLED, restricted=True)
        self._update_firewall()
        if (role := self.state.role) != Role.PRIMARY:
            raise BrokerError(f"This database is not opened, because its role is {role}. See `lab-standby status`")

    def keep_in_stored_role(self) -> None:
        """Keep the local database running as its stored role requires. This is called once a second.

        Disable a primary that the other site has replaced, restart a failed one, or keep a standby applying redo.
        """
        before = self.state
        if not before.configuration:
            return
        superseded = before.role == Role.PRIMARY and self._has_newer_primary(before)
        with self.lock:
            if self.state != before:
                return
            if superseded:
                self.disable()
            elif self.settings.site == DR or self._held.exists():  # otherwise the cluster runs it, or has stopped it
                self._start_instance_for_role()

    def update_alert_log(self) -> None:
        """Let the engine log a change of redo transport, or that a failover has replaced it. This needs no `lock`."""
        state = self.state
        if state.configuration and state.role in (Role.PRIMARY, Role.STANDBY, Role.DISABLED):
            self._run_dbstandby_script("watch", state.role, timeout_s=STATUS_TIMEOUT_S)

    def prepare(self) -> None:
        """Make the primary database keep its redo logs for a standby. This may restart the database."""
        self._require_role(Role.PRIMARY)
        if not self.state.configuration:  # its epoch supersedes what the witness remembers of an earlier database
            self._save_state(configuration=uuid.uuid4().hex, epoch=time.time_ns() // 1_000_000)
        self._held.touch()
        self._run_dbstandby_script("prepare")
        self._start_instance_for_role()

    def release(self) -> None:
        """Make the primary forget its standby, and stop keeping redo for it. This may restart the database."""
        self.unrestrict()
        if self.state.configuration:  # otherwise it was never prepared
            self._held.touch()
            self._run_dbstandby_script("release")
            self._start_instance_for_role()
        self._file.unlink(missing_ok=True)

    def copy(self, configuration_id: str, epoch: int) -> None:
        """Replace this site's database with a full copy of the primary's, and mount it as the standby."""
        self._require_role(*(role for role in Role if role != Role.PRIMARY))
        before = self.state
        self._save_state(**asdict(SiteState(Role.EMPTY, configuration_id, epoch, delay_s=self.settings.delay_s)))
        run_program("lab-engine", "kill")
        try:
            self._mounted_with = None
            self._run_dbstandby_script("copy")
        except BrokerError:
            # the old copy is still good for a failover
            if before.role == Role.STANDBY == self._run_dbstandby_script("role"):
                self._save_state(**asdict(before))
            raise
        self._save_state(role=Role.STANDBY)
        self._start_instance_for_role()

    def edit(self, properties: dict[str, Any]) -> None:
        """Change the standby settings `transport`, `apply`, `delay_s` or `read_only`; see `SiteState`.

        If the database rejects the change, the old values stay.
        """
        self._require_role(Role.STANDBY, Role.DISABLED)
        before = self.state
        self._save_state(**properties)
        try:
            self._apply_non_primary_state()
        except BrokerError:
            self._save_state(**asdict(before))
            raise

    def close(self) -> str:
        """Shut the primary down cleanly for a switchover, and return the position of its last redo."""
        self._require_role(Role.PRIMARY, Role.CLOSED)
        self._save_state(role=Role.CLOSED)
        if not self.state.end_of_redo:
            self._save_state(end_of_redo=self._run_dbstandby_script("close"))
        return self.state.end_of_redo

    def catch_up(self, end_of_redo: str) -> None:
        """Apply all redo of the closed primary, or fail. The database remains a standby."""
        self._require_role(Role.STANDBY)
        self._apply_non_primary_state()
        self._run_dbstandby_script("catch-up", end_of_redo)

    def cancel(self, epoch: int) -> None:
        """Cancel an unfinished switchover, so that it can no longer make this standby the primary.

        Store a higher `epoch` (the number of the last role change) than that switchover expects.
        """
        self._require_role(Role.STANDBY)
        self._save_state(epoch=epoch)

    def abandon(self) -> None:
        """Give up a switchover that has failed to open this site, and end its instance. It needs a new copy.

        No client has written to it: in the role ACTIVATING, the firewall admits no other machine.
        """
        if self.state.activation != ABANDONED:
            self._require_role(Role.ACTIVATING)
            self._save_state(role=Role.EMPTY, activation=ABANDONED)
        run_program("lab-engine", "kill")

    def activate(self, expected_epoch: int, epoch: int, activate_arguments: str) -> None:
        """Open the local database as the new primary, and store `epoch` as the number of this role change.

        Raises BrokerError if the stored number is not `expected_epoch`: another command has then changed the roles.
        """
        if self.state.activation != ABANDONED or not activate_arguments.startswith("failover"):  # that copy is complete
            self._require_role(Role.STANDBY, Role.CLOSED, Role.ACTIVATING, Role.DISABLED)
        if self.state.epoch != expected_epoch:
            raise BrokerError("Another command has changed the roles. See `lab-standby status`")
        restricted = activate_arguments.startswith("failover")  # until the sequences and invoice numbers are reset
        self._save_state(
            role=Role.ACTIVATING, epoch=epoch, activation=activate_arguments, end_of_redo="", restricted=restricted
        )
        self._update_firewall()
        if self._has_newer_primary(self.state, WITNESS):  # this also leaves the new epoch with the witness
            self.disable()
            raise BrokerError("The other site has become the primary since. Reinstate this one")
        if restricted:  # an old primary that still runs asks the witness within this time, and closes
            time.sleep(WITNESS_POLL_S)
        self._run_dbstandby_script("activate", *activate_arguments.split())
        self._save_state(role=Role.PRIMARY, transport=True, apply=True, read_only=False)
        self._start_instance_for_role()

    def follow(self, epoch: int) -> None:
        """Turn the closed old primary into the standby of the new one, without a copy."""
        self._require_role(Role.CLOSED)
        self._run_dbstandby_script("demote")
        self._save_state(role=Role.STANDBY, epoch=epoch, end_of_redo="", delay_s=self.settings.delay_s)
        self._start_instance_for_role()

    def disable(self) -> None:
        """Kill the database instance, and keep it from opening until it is rebuilt as a standby. Keep its files."""
        try:
            self._save_state(role=Role.DISABLED, restricted=True, read_only=False)
        finally:
            run_program("lab-engine", "kill")

    def unrestrict(self) -> None:
        """Let all clients connect to the primary."""
        self._require_role(Role.PRIMARY)
        self._save_state(restricted=False)
        self._update_firewall()

    def _start_instance_for_role(self) -> None:
        """Open a primary database, or mount a standby and fetch its redo, according to the stored role."""
        state = self.state
        self._refuse_if_cluster_stopped_db()
        if state.role == Role.PRIMARY:
            if state != self._firewall_for:
                self._update_firewall()
            try:
                run_program("lab-engine", "start")  # only a probe, if it is open
            finally:
                if self.state.role == Role.PRIMARY:  # if it has not opened, the cluster tries the other node
                    self._held.unlink(missing_ok=True)
            return
        try:
            if state.role in (Role.STANDBY, Role.DISABLED):
                if state != self._mounted_with or (state.role == Role.DISABLED and state.read_only):
                    self._apply_non_primary_state()
                if state.role == Role.STANDBY:
                    self._run_dbstandby_script("ship")
        except BrokerError:
            self._mounted_with = None
            raise

    def _apply_non_primary_state(self) -> None:
        self._update_firewall()
        if self.state.role == Role.STANDBY:
            self._run_dbstandby_script("mount")
        elif self.state.read_only:
            self._run_dbstandby_script("inspect")
        else:
            run_program("lab-engine", "kill")
        self._mounted_with = self.state

    def _run_dbstandby_script(self, *arguments: str, timeout_s: float = COMMAND_TIMEOUT_S) -> str:
        self._refuse_if_cluster_stopped_db()
        state = self.state
        names = ("transport", "apply", "delay_s", "read_only")
        environment = {f"STANDBY_{name.upper()}": str(int(getattr(state, name))) for name in names}
        owner = () if arguments[0] in VERBS_WITHOUT_START else ("lab-storage", "run")
        return run_program(*owner, self.settings.engine_command, *arguments, timeout_s=timeout_s, **environment)

    def _has_newer_primary(self, state: SiteState, *sites_to_ask: str) -> bool:
        """Return whether a later switchover or failover has replaced this database as the primary.

        By default, send the number of our last role change (epoch) to the other site and to the witness (a third
        server), and ask whether they know a higher one. A server that does not answer is ignored.
        """

        def knows_higher_epoch(site: str) -> bool:
            with suppress(BrokerError):
                request = ("exchange_epoch", state.configuration, state.epoch, self.settings.site)
                return int(call_site(self.settings, site, *request, timeout_s=EPOCH_TIMEOUT_S)) > state.epoch
            return False

        pool = ThreadPoolExecutor()
        answers = [
            pool.submit(knows_higher_epoch, site) for site in sites_to_ask or (OTHER_SITE[self.settings.site], WITNESS)
        ]
        pool.shutdown(wait=False)  # a silent site must not delay the other's answer
        return any(answer.result() for answer in as_completed(answers))

    def _update_firewall(self) -> None:
        state = self.state
        is_sealed = state.role == Role.ACTIVATING or state.activation == ABANDONED
        admitted = "127.0.0.1" if is_sealed else ", ".join(self.settings.administrators)
        rules = FIREWALL.format(admitted, self.settings.database_port) if is_sealed or state.restricted else ""
        run_program("nft", "-f", "-", stdin=NO_FIREWALL + rules)
        self._firewall_for = state

    def _require_role(self, *roles: Role) -> None:
        if self.state.role not in roles:
            raise BrokerError(f"Its role is {self.state.role}, not {' or '.join(roles)}. See `lab-standby status`")

    def _refuse_if_cluster_stopped_db(self) -> None:
        if Path(self.settings.run_folder, "stopped").exists():
            raise BrokerError("The cluster has stopped the database on this node. Try again when it has started")

    def _save_state(self, **changes: Any) -> None:
        self._refuse_if_cluster_stopped_db()
        state = replace(self.state, **changes)
        if state.role != Role.PRIMARY:
            self._held.touch()
        write_atomically(self._file, json.dumps(asdict(state)), only_writer=True)
