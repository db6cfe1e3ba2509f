"""The control experiment: export, import and restart without a fault or a client, and compare the replica."""

import json
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import partial
from itertools import pairwise

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import LabError, StepFailed
from lab.core.ownership import replace_file
from lab.core.privacy import mask_data_in_error
from lab.core.text import COMMA, Say, _, labelled, restored, translations
from lab.core.wait import wait_until
from lab.provision.connections import connect_as_system
from lab.provision.dump import DATA_PUMP_DIR
from lab.provision.hospital import SiteReplica
from lab.rehearsal.readings.snapshots import (
    list_compared_parts,
    read_servers_and_dictionary,
    without_changes_by_application,
)
from lab.rehearsal.run.health import STEADY_SECONDS, wait_for_steady_state
from lab.replica.docker.servers import list_volume_names_for_server_type
from lab.replica.docker.volume import find_image_that_initialised_disks
from lab.replica.faults import registry
from lab.results.control import TITLE, ControlResult, can_be_noise, control_result_from_dict
from lab.results.state_diff import Facts, diff_replica_snapshots
from lab.services.emergency.accounts import drop_account
from lab.services.emergency.datapump import (
    COMPLETED_STATUSES,
    NEW_OIDS,
    SCN_QUERY,
    SYSDBA,
    find_error_cause,
    find_losses,
)

SCHEMA, DUMP = "LAB_CONTROL", "lab-control.dmp"
MOVE = "switchover"  # as a recorded fault, it is healed even after a kill
RESTART_TIMEOUT_S, DATA_PUMP_TIMEOUT_S = 300.0, 1800.0
SQLPLUS = ("sqlplus", "-s", "/", "as", "sysdba")
USERS = "SELECT username, oracle_maintained FROM all_users"


def read_control_result(replica: SiteReplica) -> ControlResult | None:
    """Return this replica's stored result, which is empty before the experiment. None: its engine needs none."""
    if not CAPABILITIES[replica.settings.engine].needs_control_experiment:
        return None
    try:
        values = json.loads(replica.settings.control_file.read_text(encoding="utf-8"))
    except OSError, ValueError:
        return ControlResult()
    is_current = values.get("image") == _find_initial_database_image(replica)
    return control_result_from_dict(restored(values, values.get("zh", {})) if is_current else {})


def ensure_control_experiment(replica: SiteReplica, say: Say) -> None:
    """Perform the experiment, print its result and store it, unless the replica has a result or needs none.

    A step that fails becomes one of the result's problems. The caller holds the lab's lock, and runs no clients.
    """
    if read_control_result(replica) == ControlResult():
        result = ControlExperiment(replica, say).run()
        values = result.to_json()
        replace_file(replica.settings.control_file, json.dumps({**values, "zh": translations(values)}, indent=1))
        for line in result.describe():
            say(line)


def _find_initial_database_image(replica: SiteReplica) -> str:
    disks = list_volume_names_for_server_type(replica.topology, "disk")
    return find_image_that_initialised_disks(replica.client, replica.settings, disks) or ""


@dataclass
class ControlExperiment:
    """One run of the experiment on a running replica."""

    replica: SiteReplica
    say: Say
    _snapshots: list[Facts] = field(default_factory=list)
    _noise: set[str] = field(default_factory=set)
    _seconds: dict[str, float] = field(default_factory=dict)
    _problems: list[str] = field(default_factory=list)

    def run(self) -> ControlResult:
        """Try every step, with a snapshot after each, because a later step may undo a change."""
        for title, step in (
            (_("reading the first state"), self._prepare),
            (_("exporting and importing the schema"), self._export_and_import),
            (_("restarting the database on the other node"), self._restart_on_other_node),
            (_("moving the database back"), self._move_back),
        ):
            self.say(labelled(TITLE, title))
            with self._record_failure(title):
                step()
            with self._record_failure(_("comparing the states")):
                self._take_snapshot()
        with self._record_failure(_("comparing the states")):
            self._find_noise()
        problems = list(dict.fromkeys(self._problems))
        return ControlResult(sorted(self._noise), self._seconds, problems, _find_initial_database_image(self.replica))

    @contextmanager
    def _record_failure(self, title: str) -> Iterator[None]:
        try:
            yield
        except Exception as error:  # even a defect of the experiment must not prevent the rehearsals
            reason = error.format_one_line() if isinstance(error, LabError) else f"{type(error).__name__}: {error}"
            self._problems.append(labelled(title, mask_data_in_error(reason)))

    @contextmanager
    def _record_longest_time(self, step: str) -> Iterator[None]:
        begin = time.monotonic()
        yield
        self._seconds[step] = max(round(time.monotonic() - begin, 1), self._seconds.get(step, 0.0))

    def _wait_for_active_node(self) -> str:
        what = _("one node to have the service address")
        return str(wait_until(self.replica.find_active_node, STEADY_SECONDS, what, interval=0.5))

    def _prepare(self) -> None:
        """Remove what a killed command has left."""
        registry.heal_all(self.replica, find_unrecorded=False)
        registry.start_stopped_servers(self.replica)
        self._remove_dump_and_schema()

    def _take_snapshot(self) -> None:
        wait_for_steady_state(self.replica, power_on=True, quick=True)  # the rehearsals report an unhealthy replica
        expected = self._snapshots[-1] if self._snapshots else {}
        self._snapshots.append(read_servers_and_dictionary(self.replica, expected))
        if unread := sorted(set(list_compared_parts(self.replica)) - self._snapshots[-1].keys()):
            raise StepFailed(_("These parts did not report their state: {}").format(", ".join(unread)))

    def _export_and_import(self) -> None:
        owner = self.replica.database.account[0]
        try:
            self._run_data_pump("export", "expdp", f"schemas={owner}", self._read_scn_argument())
            self._run_data_pump("import", "impdp", f"remap_schema={owner}:{SCHEMA}", NEW_OIDS)
        finally:
            with self._record_failure(SCHEMA):
                self._remove_dump_and_schema()

    def _read_scn_argument(self) -> str:
        script = f"{SCN_QUERY};\nEXIT\n"
        answer = self.replica.exec(self._wait_for_active_node(), SQLPLUS, stdin=script)
        if argument := re.search(r"flashback_scn=\d+", answer.stdout):
            return argument[0]
        raise StepFailed(_("The current SCN cannot be read"), where=find_error_cause(answer.stdout))

    def _run_data_pump(self, step: str, program: str, *arguments: str) -> None:
        node = self._wait_for_active_node()
        command = [program, SYSDBA, "directory=DATA_PUMP_DIR", f"dumpfile={DUMP}", "nologfile=y", *arguments]
        with self._record_longest_time(step):
            job = self.replica.exec(node, command, timeout=DATA_PUMP_TIMEOUT_S, check=False)
            if job.status not in COMPLETED_STATUSES or find_losses(job.stdout + job.stderr):
                text = _("`{}` exited with status {} on {}").format(program, job.status, node)
                raise StepFailed(text, where=find_error_cause(job.stdout + job.stderr))

    def _remove_dump_and_schema(self) -> None:
        """Delete both copies of the hospital's data."""
        node = self._wait_for_active_node()
        for host in self.replica.topology.group("dbservers"):
            self.replica.exec(host.name, ["rm", "-f", f"{DATA_PUMP_DIR}/{DUMP}"], check=False)
        drop_account(SCHEMA, partial(self._execute_as_sysdba, node))

    def _execute_as_sysdba(self, node: str, statement: str) -> None:
        script = f"{statement};\nEXIT\n"
        answer = self.replica.exec(node, SQLPLUS, stdin=script, timeout=DATA_PUMP_TIMEOUT_S)
        if error := find_error_cause(answer.stdout):
            raise StepFailed(error, where=SCHEMA)

    def _restart_on_other_node(self) -> None:
        replica, old = self.replica, self._wait_for_active_node()
        try:
            with self._record_longest_time("restart"):
                registry.inject(replica, MOVE, old)
                what = _("the database to leave {}").format(old)
                wait_until(lambda: replica.find_active_node() not in (None, old), RESTART_TIMEOUT_S, what, interval=0.5)
        finally:
            registry.heal(replica, MOVE, old)

    def _move_back(self) -> None:
        if "restart" in self._seconds:  # otherwise it has not moved
            self._restart_on_other_node()

    def _find_noise(self) -> None:
        users: dict[str, bool] = {}
        with self._record_failure(USERS), connect_as_system(self.replica) as connection:
            users = {name: maintained == "Y" for name, maintained in connection.cursor().execute(USERS)}
        pairs = (without_changes_by_application(self.replica, *pair) for pair in pairwise(self._snapshots))
        changes = [change for pair in pairs for change in diff_replica_snapshots(*pair) if not change.harmless]
        self._noise = {change.name for change in changes if can_be_noise(change.name, users, *self._snapshots)}
        if others := sorted({f"{change.name} ({change.part})" for change in changes if change.name not in self._noise}):
            self._problems.append(
                _("these changed without a fault, and cannot be noise: {}").format(COMMA.join(others))
            )
