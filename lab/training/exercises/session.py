"""A running exercise: a drill that the instructor starts and the participants end."""

import os
import shutil
import threading
import time
from collections.abc import Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from typing import Any

from lab.core.privacy import mask_secrets
from lab.core.settings import DEFAULT_NAME
from lab.core.text import Say, Text, _
from lab.core.wait import wait_until
from lab.plan.areas import HospitalArea
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.run.clients import app_server_url
from lab.rehearsal.run.people import ManualStepResponder
from lab.rehearsal.run.targets import FaultAndTarget, Target
from lab.rehearsal.runner import RunResult, rehearse
from lab.rehearsal.systems.emergency.server import get_emergency_server
from lab.rehearsal.systems.offline import OfflineWorkSimulation
from lab.replica.docker.lock import lab_lock
from lab.results.analysis.exercise_timeline import TO_PAPER
from lab.results.details import CommandDetail, PhaseDetail
from lab.results.report.follower import LiveClientRequestStats
from lab.results.store import ensure_private_runs_folder
from lab.results.timeline import Kind, TimelineEntry
from lab.training.dossier.exercise_results import load_timeline
from lab.training.dossier.selection import find_previous_exercise
from lab.training.drills import steps
from lab.training.drills.engineer import SimulatedEngineer
from lab.training.drills.fallback import prepare_fallback_system
from lab.training.drills.launcher import server_utc_offset
from lab.training.drills.selftest import perform_trainee_action
from lab.training.drills.session import DrillSession
from lab.training.drills.state import DrillState, to_bilingual_json
from lab.training.exercises.coordinator import ExerciseCoordinator
from lab.training.exercises.folder import ExerciseFolder
from lab.training.exercises.gateway import ExerciseWebGateway
from lab.training.exercises.players import SimulatedParticipants
from lab.training.exercises.relay import ParticipantRequestProxy
from lab.training.exercises.server import run_in_background_event_loop, serve_exercise_pages, show_result
from lab.training.exercises.state import ExerciseStage, ExerciseState, SystemInUse
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import ExercisesPlugin, load_department_app_interfaces
from lab.workload.ledger import ClientRequestLogWriter

TIMEOUT_S = 12 * 3600.0  # seconds after which a forgotten exercise closes by itself
BACKBONE_FAULT = FaultAndTarget("cut-lan", Target.EVERYTHING)
REFUSED_REQUESTS = ("hint", "done", "stop")  # of a drill's commands
COMMANDS = {  # the events of a drill that the staff cause, as they have typed them
    "typed": "{what}",
    "power-on": "lab drill power {where} on",
    "power-off": "lab drill power {where} off",
    "engineer": "lab drill call {where} {what}",
    "told": "lab drill tell {where} {what}",
}


@dataclass(kw_only=True)
class ExerciseSession(DrillSession):
    """A running exercise: a drill in which staff of the hospital's departments also take part.

    Attributes:
        drill_state: The state store that the IT department's `lab drill` commands use.
        own: The state store that the `lab exercise` commands use.
        trial: If true, the participants are simulated and no web pages are served.
    """

    folder: ExerciseFolder
    own: DrillState
    trial: bool = False
    timeout: float = TIMEOUT_S
    exercise: ExerciseState = field(init=False)
    _stored: int = 0
    _gateway: ExerciseWebGateway | None = None
    _switching: threading.Lock = field(default_factory=threading.Lock)

    def run_exercise_and_sign_records(self, say: Say) -> RunResult:
        """Run the whole exercise, store and digitally sign its records, and return the result."""
        programme = self.folder.programme
        scenario = replace(programme.build_scenario(self.replica.site), runs=ensure_private_runs_folder() / "drills")
        with lab_lock(self.replica.settings):  # without it, the folder may be that of a drill
            shutil.rmtree(self.drill_state.folder, ignore_errors=True)
            self.drill_state.update_drill_json(
                drill=self.drill.id, who=programme.centre, lang=programme.language, announced=False
            )
            self.drill_state.update_drill_json(zone=server_utc_offset(self.replica), names={}, pid=os.getpid())
            try:
                result = rehearse(Hospital(self.replica), scenario, self._run_session, say)
            finally:
                shutil.rmtree(self.drill_state.folder, ignore_errors=True)
        if self._gateway:
            show_result(self._gateway, self.folder, result)
        return result

    def _run_session(self, hospital: Hospital) -> None:
        self.context = context = hospital.context
        setting = self.folder.programme.build_run_json_entry(self.replica.site, trial=self.trial)
        context.record.folder.update_run_json(lambda run: replace(run, exercise=setting))
        self.exercise = ExerciseState(self.folder.programme, setting, context.record.now)
        self.engineer = SimulatedEngineer(context, self.drill, self.drill_state, self.over)
        with prepare_fallback_system(self.drill.procedure, context) as self.fallback:
            try:
                with (
                    ManualStepResponder(self.drill_state.requests_folder, self.handle_request),
                    self._serve_pages_or_simulate_participants(self._create_coordinator()) as self._gateway,
                ):
                    self.work.began = time.time()
                    self.drill_state.update_drill_json(began=self.work.began)
                    self.own.update_drill_json(began=self.work.began, run=str(context.record.folder.path))
                    context.record.say(_("the desks are open"))
                    self._monitor_until_drill_ends(context.sampler.active_node)
            finally:
                self.own.update_drill_json(ended=time.time())
                self._store_final_timeline()
            if self.exercise.step is not ExerciseStage.BACK:
                self._restore_main_system()
        context.clients.mark_served()

    def _create_coordinator(self) -> ExerciseCoordinator:
        context, site, name = self.context, self.replica.site, self.replica.settings.name
        places, run = load_department_app_interfaces(site), context.record.folder.run
        first, url = next(iter(places.values())), app_server_url(context.replica, Target.OUTPATIENT)
        lists = wait_until(lambda: first.fetch_reference_data(url), 60, _("the desks' lists"), interval=1)
        relay = ParticipantRequestProxy(
            ClientRequestLogWriter(str(context.record.folder.ledger_path), context.record.epoch),
            context.record.new_key_prefix(),
            self._server_name_and_url,
            site.load_plugin(ExercisesPlugin).paths,
        )
        coordinator = ExerciseCoordinator(
            self.exercise, relay, site.paper_forms_by_role, self._request_switch_to_emergency_server, self.over.set
        )
        coordinator.last, coordinator.lab = (
            load_timeline(find_previous_exercise(run)),
            f" --lab {name}" * (name != DEFAULT_NAME),
        )
        coordinator.zone = datetime.strptime(self.drill_state.read_drill_json()["zone"], "%z").tzinfo or UTC
        coordinator.create_participant_service_desks(places, lists)
        return coordinator

    def _serve_pages_or_simulate_participants(
        self, coordinator: ExerciseCoordinator
    ) -> AbstractContextManager[ExerciseWebGateway | None]:
        return (
            run_in_background_event_loop(
                coordinator, SimulatedParticipants(coordinator, self._perform_drill_solution_actions).simulate_exercise
            )
            if self.trial
            else serve_exercise_pages(coordinator, self.folder)
        )

    def _server_name_and_url(self, system: SystemInUse, area: HospitalArea) -> tuple[str, str]:
        """Return the name and URL of the server that a hospital area, such as outpatients, should use.

        It is the emergency server if `system` is EMERGENCY, or else the area's current application server.
        """
        clients = self.context.clients.process
        home = next(name for name in clients.used if clients.config.client_group(name) == area)
        name = get_emergency_server(self.context).name if system is SystemInUse.EMERGENCY else clients.used[home]
        return name, app_server_url(self.context.replica, name)

    # ---- every few seconds

    def track_client_outages(self, client_stats: LiveClientRequestStats) -> None:
        """Update the clients' outage times, and advance the exercise. It is called every few seconds.

        Inject the next fault if its time has come. Restore the main system if the end of the emergency was
        declared. Save the new timeline events.
        """
        super().track_client_outages(client_stats)
        exercise = self.exercise
        if exercise.due is not None and exercise.due <= exercise.now() and not self.over.is_set():
            self._inject_next_fault()
        if exercise.step is ExerciseStage.RETURNING:
            self._store_new_timeline_events()
            self._restore_main_system()
            exercise.record_system_switch(SystemInUse.MAIN)
        self._store_new_timeline_events()

    def _inject_next_fault(self) -> None:
        exercise, context = self.exercise, self.context
        exercise.record_outage_start()
        if exercise.change == TO_PAPER:
            reached = [
                host.name
                for host in self.replica.topology.hosts_without_cold_spares
                if host.server_class in ("appserver", "emergency")
            ]
            context.faults.inject(*BACKBONE_FAULT, reached, kind="loss")
        else:
            self.inject_initial_faults(context)
            self.drill_state.update_drill_json(names=steps.build_host_aliases(self.trouble, self.replica))
        exercise.start_watching_for_recovery()

    def _restore_main_system(self) -> None:
        """Repair the main system automatically, and wait until it serves the clients again.

        If the emergency server was used, also merge its data into the main database.
        """
        context = self.context
        context.record.say(_("restoring the main system"))
        with self._switching:
            if self.fallback and self.exercise.system is not SystemInUse.MAIN:
                context.faults.heal(BACKBONE_FAULT.fault)
                server = get_emergency_server(context)
                wait_until(server.is_application_working, 60, _("the emergency server to answer"))
                self.fallback.restore_main_system()
            elif self.trouble:
                if self._collect_recovery_status()["solved"]:
                    setting = replace(self.exercise.setting, repaired_by_staff=True)
                    context.record.folder.update_run_json(lambda run: replace(run, exercise=setting))
                self._remove_faults_and_start_servers()
                OfflineWorkSimulation(context).repair_main_system()
            self.fallback = None
        context.clients.wait_for_service(settle_s=0)

    def _store_new_timeline_events(self) -> None:
        if new := self.exercise.marks[self._stored :]:
            self._stored += len(new)
            self.context.record.add_timeline_entries(*new)

    def _store_final_timeline(self) -> None:
        """Add the unsaved events, the response phases and the typed shell commands to the run's timeline."""
        self._store_new_timeline_events()
        afternoon, record = self.exercise.timeline, self.context.record
        for change in self.context.scenario.limits.level_changes:
            detail = PhaseDetail(change=change, who="", evidence="")
            if declarations := afternoon.marks_of_change(Kind.DECLARED, change):
                detail = replace(detail, who=declarations[0].detail.who, evidence=declarations[0].detail.said)
            record.add_timeline_entries(
                *(TimelineEntry(at, Kind.PHASE, name, "", end, detail) for name, at, end in afternoon.phases(change))
            )
        events = (event for event in self.drill_state.events() if event.kind in COMMANDS)
        emergency = [host.name for host in self.replica.topology.group("emergency")]  # that call is the switch itself
        for number, entry in enumerate(event for event in events if event.what not in emergency):
            command = mask_secrets(COMMANDS[entry.kind].format(where=entry.where, what=entry.what))
            typed = CommandDetail(host=entry.where if entry.kind == "typed" else "lab", said=command)
            record.add_timeline_entry(Kind.TYPED, record.from_unix_time(entry.at), typed, name=str(number))

    # ---- for the information department

    def handle_request(self, request: Mapping[str, Any]) -> str:
        """Carry out a request from a `lab drill` command, and return the answer as JSON.

        The commands `hint`, `done` and `stop` get an error, because they are not allowed during an exercise.
        """
        return (
            to_bilingual_json({"error": format_message("refused.drill")})
            if request["what"] in REFUSED_REQUESTS
            else super().handle_request(request)
        )

    def _request_switch_to_emergency_server(self) -> None:
        self.drill_state.send_request("tell", whom=Target.OUTPATIENT, message=get_emergency_server(self.context).name)

    def _handle_tell_command(self, whom: str, message: str) -> Text:
        if message != get_emergency_server(self.context).name:
            return super()._handle_tell_command(whom, message)
        with self._switching:
            self.exercise.require_emergency_switch_declared()
            reply = super()._handle_tell_command(whom, message)
            self.exercise.record_system_switch(SystemInUse.EMERGENCY)
        return reply

    def _perform_drill_solution_actions(self) -> None:
        """Wait until the fault is injected, then perform the recovery actions listed in the drill's file."""
        names = wait_until(
            lambda: self.drill_state.read_drill_json()["names"], 120, _("the fault to show", context="exercises")
        )
        for act in self.drill.solution:
            perform_trainee_action(self.replica, self.drill_state, act, names)
