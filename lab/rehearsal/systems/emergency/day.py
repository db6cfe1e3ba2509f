"""Plan 3.2.1, F to R: activate the emergency system, work on it, and merge its data into the main database."""

from collections.abc import Callable, Mapping
from contextlib import ExitStack
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any, Self

from lab.core.errors import BadInput, LabError, StepFailed
from lab.core.text import _
from lab.core.wait import wait_until
from lab.provision.database import read_keys_of_stored_requests
from lab.rehearsal.readings.snapshots import get_snapshots
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.health import wait_for_database
from lab.rehearsal.run.people import NO_DEPARTMENTS
from lab.rehearsal.run.record import Rows
from lab.rehearsal.run.runbook import Step, Steps
from lab.rehearsal.systems.copies.audit import get_copy_audit
from lab.rehearsal.systems.copies.nightly import (
    ActivatedCopySummary,
    connect_to_emergency_schema,
    emergency_connect_string,
    read_copy_summary,
)
from lab.rehearsal.systems.emergency.merge import MergeAudit
from lab.rehearsal.systems.emergency.server import EmergencyServer, get_emergency_server
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.checkers.data.operations import MAIN_BEFORE_MERGE, NOT_MERGED, list_rows_created_on_main_system
from lab.results.checkers.procedure import EMERGENCY_DECISION
from lab.results.details import DecisionDetail
from lab.results.history import read_ledger
from lab.results.timeline import Kind
from lab.workload.config import ResumeClientsMessage, WorkloadConfig
from lab.workload.process import WorkloadProcess

PROCEDURE = "3.2.1-emergency-server"
INCLUDED_PROCEDURES = {PROCEDURE: "3.2.1-nightly-copy"}  # its rehearsal begins with a copy
DECLARER = "Zhao of the information centre"
BATCH = "rehearsal"
DEPARTMENT_STEPS = tuple(f"3.2.1-{letter}" for letter in "JKLNOQ")
RESPONSE_TIMEOUT_S = 15.0  # how long the clients wait for the emergency server
SYNC_TIMEOUT_S = 5  # seconds for a pair that has nothing to synchronise with


@dataclass
class EmergencyServerPeriod:
    """The part of a rehearsal in which clients use the emergency server instead of the main database.

    Use it as a context manager, and enter it before the fault is injected.

    Attributes:
        rows: Records about the emergency server's activation and the data merge, for the checkers.
        main_rows: The business rows of the main database after its repair, and before the emergency
            server's data is merged into it.
        clients: The emergency server's clients, or None before they start. They are stopped on exit.
    """

    context: RunContext
    rows: list[dict[str, Any]] = field(default_factory=list)
    main_rows: list[dict[str, Any]] = field(default_factory=list)
    clients: WorkloadProcess | None = None
    _before_opening: ActivatedCopySummary | None = None
    _begun_readings: list[Callable[[], None]] = field(default_factory=list)  # finished when no one waits for that
    _script_audit: MergeAudit | None = None
    _held_clients: ExitStack = field(default_factory=ExitStack)
    _second_merge: dict[str, Any] = field(default_factory=dict)

    @property
    def server(self) -> EmergencyServer:
        """The emergency server."""
        return get_emergency_server(self.context)

    def __enter__(self) -> Self:
        context = self.context
        context.cleanups.callback(self._undo_emergency_activation)
        context.runbook.set_variables(declared_by=DECLARER, merge_batch=BATCH, synchronise_patience=str(SYNC_TIMEOUT_S))
        self.server.deactivate_without_merging_data()
        if failed := self.server.run_nightly_copy(_("the last one"))["failed"]:
            raise StepFailed(_("Last night's copy failed"), where=failed)
        if context.replica.site.merge and context.scenario.purpose not in WITH_PEOPLE:
            self._script_audit = MergeAudit(context)
            self._script_audit.begin_reading("night", self.server.status()["current"]["schema"])()
        context.clients.wait_for_service()  # business that the copy does not have
        self._prepare_before_fault()
        context.reads += [self._collect_checker_data, self._check_merged_rows]
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.stop_clients()
        if kind is not KeyboardInterrupt:
            self._held_clients.close()
            self._finish_readings()  # a damaged copy may be why the clients never started

    def run_procedure(self, replaced_steps: Mapping[str, Step] = {}) -> str:
        """Run procedure 3.2.1: switch to the emergency server, then merge its data into the main database.

        `replaced_steps` maps clause ids to functions that replace the default actions of the simulated staff.
        """
        self.context.runbook.run(PROCEDURE, {**self.staff_actions_by_clause(), **replaced_steps})
        return _("the emergency server served until its day was merged into the main database")

    def staff_actions_by_clause(self) -> Steps:
        """Map the id of each manual step of the emergency server's procedure to a function that simulates it."""
        return {
            **dict.fromkeys(DEPARTMENT_STEPS, lambda: NO_DEPARTMENTS),
            "3.2.1-F": self._record_activation_decision,
            "3.2.1-I": self._check_opened_copy,
            "3.2.1-M": self._run_emergency_workload,
            "repair": self._repair_main_system,
            "3.2.1-P": self._check_merge_script,
        }

    def open_desks(self) -> None:
        """Send the desks to the emergency server in a drill. Raises LabError unless the trainee has opened it."""
        site, server = self.context.replica.site, self.server
        if site.application or site.has_http_operations:
            what = _("the clients to get a response from {}").format(server.url)
            wait_until(server.is_application_working, RESPONSE_TIMEOUT_S, what)
        elif not (server.status()["opening"] or {}).get("opened"):
            raise BadInput(_("The clients have tried {}: its database is not open for them").format(server.name))
        if self.clients is None:
            self._begin_work()

    def _begin_work(self) -> None:
        self._start_clients()

    def stop_clients(self) -> None:
        """Stop the emergency system's clients; a second call does nothing."""
        if self.clients is not None:
            self.clients.close()

    def _prepare_before_fault(self) -> None:
        """Do nothing; a subclass can override this hook, which runs before the fault is injected."""

    def _collect_checker_data(self) -> Rows:
        """Return the data that is needed to check the emergency server's activation and data merge.

        If the emergency server's rows were already merged into the main database, repeat the merge first.
        Its result is included, because a repeated merge must add no rows.
        """
        opening = self.server.status()["opening"]
        if opening and opening["merged"]:
            self._repeat_merge()
        return {"emergency": self.rows, MAIN_BEFORE_MERGE: self.main_rows}

    def _check_merged_rows(self) -> Rows:
        opening = self.server.status()["opening"]
        if opening and opening["merged"]:
            get_copy_audit(self.context).check_merged_rows(opening["schema"])
        return {}

    def _undo_emergency_activation(self) -> None:
        try:
            self.server.deactivate_without_merging_data()
        except LabError as error:  # the next rehearsal tries again
            self.context.record.say(error.format_one_line())

    # ---- the lettered steps

    def _record_activation_decision(self) -> str:
        self._before_opening = read_copy_summary(self.context.replica, self.server.status()["current"]["schema"])
        record = self.context.record
        status = self.server.status()
        silence = round(self.context.clients.seconds_since_last_success(), 1)
        detail = DecisionDetail(who=DECLARER, silent_s=silence, copy_age_s=status["age_s"], concerns=status["concerns"])
        record.add_timeline_entry(Kind.DECISION, record.now(), detail, name=EMERGENCY_DECISION)
        return _("no client has had an answer for {} s; the copy is {:.0f} s old").format(silence, status["age_s"])

    def _record_database_after_activation(self) -> None:
        """Record the state of the emergency server's database after activation, before clients use it."""
        assert self._before_opening is not None
        schema = self.server.status()["opening"]["schema"]
        opened = read_copy_summary(self.context.replica, schema)
        audit = get_copy_audit(self.context)
        self._begun_readings.append(audit.begin_check_of_activation(schema, self.context.cleanups))
        if self._script_audit:
            self._begun_readings.append(self._script_audit.begin_reading("opened", schema))
        raised = opened.sequence_advances_since(self._before_opening)
        counts = {"business": opened.business, "sequences": len(self._before_opening.sequences)}
        self.rows.append({"record": "opened copy", **counts, "raised": raised})

    def _check_opened_copy(self) -> str:
        """Read the opened copy now, because a site's application may write to it as soon as it starts."""
        self._record_database_after_activation()
        return _("the copy is ready for the application")

    def _run_emergency_workload(self) -> str:
        """Start simulated clients that do their usual work on the emergency server's copy of the database."""
        if not any(row["record"] == "opened copy" for row in self.rows):
            self._record_database_after_activation()
        self._start_clients()
        return _("the clients work with the copy")

    def _start_clients(self) -> None:
        """Start simulated clients that use the emergency server, and wait until their operations succeed."""
        scenario, record, replica = self.context.scenario, self.context.record, self.context.replica
        schema = str(self.server.status()["opening"]["schema"])
        module, options = replica.database.emergency_workload_config(
            self.server.name, emergency_connect_string(replica), schema, replica.secrets["copy_password"]
        )
        config = WorkloadConfig(
            epoch=record.epoch,
            history=str(record.folder.ledger_path),
            run=self.context.record.new_key_prefix(),
            seed=scenario.seed + 1,
            pace=scenario.pace,
            probed=self.context.clients.process.config.probed,
            **options,
        )
        log = record.folder.log_folder / "emergency-desks.log"
        clients = WorkloadProcess(config, log, module=module, on_write_error=record.folder.note_write_error)
        self.clients = clients.__enter__()
        self.context.clients.wait_for_service(self.server.name, for_clients=self.clients)
        self._finish_readings()

    def _finish_readings(self) -> None:
        while self._begun_readings:
            self._begun_readings.pop(0)()

    def _repair_main_system(self) -> str:
        self.context.record.say(_("repairing the main system, and waiting for its database"))
        if self._script_audit:  # as the plan says, no one works there until the merge, so every change is the merge's
            (clients := self.context.clients.process).pause(is_over=False)
            config = clients.config
            resume = ResumeClientsMessage(config.history, config.epoch, config.run, config.seed)
            self._held_clients.callback(clients.resume, resume)
        self.context.faults.heal()
        for host in self.context.replica.topology.group("dbservers"):
            self.context.replica.container(host.name).start()
        wait_for_database(self.context.replica)
        self.stop_clients()
        self.main_rows = list_rows_created_on_main_system(get_snapshots(self.context).read_current_rows())
        if self._script_audit:
            self._script_audit.begin_reading("before")()
        return _("the database servers are repaired and the database answers")

    def _check_merge_script(self) -> str:
        """Note what the site's script has done, and what a second run does. Then the held clients go on."""
        with self._held_clients:
            if audit := self._script_audit:
                audit.begin_reading("after")()
                self._second_merge = self._merge_again()
                schema = self.server.status()["opening"]["schema"]
                self._begun_readings += [audit.begin_reading("closed", schema), audit.begin_reading("again")]
        return _("the main system may open")

    def _merge_again(self) -> dict[str, Any]:
        return self.server.command("merge", "--batch", f"{BATCH}-again", allowed=(0, 1))

    def _repeat_merge(self) -> None:
        """Merge the emergency server's data into the main database again, and record the result.

        The second merge must add no rows. The details of the emergency server's activation are also recorded.
        """
        result = self._second_merge or self._merge_again()
        if self._script_audit:
            result |= self._script_audit.compare()
        opening = self.server.status()["opening"]
        replica = self.context.replica
        if not replica.site.has_script("merge"):
            with connect_to_emergency_schema(replica, opening["schema"]) as copy:
                kept = read_keys_of_stored_requests(copy, replica.site)
            sent = {record.key for record in read_ledger(self.context.record.folder.ledger_path)}
            # The column's other values may be real data.
            self.rows.append({"record": NOT_MERGED, "keys": [key for key in kept if key in sent]})
        self.rows += [{"record": "opening", **opening}, {"record": "merged again", **result}]
