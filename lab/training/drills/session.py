"""A running drill: faults are injected under load, and stay until the trainee repairs them.

It is a rehearsal that waits for a person instead of a runbook, so the same ledger and checkers judge it.
"""

import threading
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from math import inf
from typing import Any

from lab.core.errors import BadInput, LabError, TimedOut
from lab.core.text import Say, Text, _
from lab.core.wait import wait_until
from lab.health.check import FAILOVER, REINSTATE
from lab.health.runner import run_replica_health_checks
from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import Limits
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.health import clear_cluster_failures
from lab.rehearsal.run.people import ManualStepResponder
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import rehearse
from lab.replica.docker.containers import SWITCHED_OFF
from lab.replica.docker.pressure import CpuWaitTimeMeter
from lab.replica.faults import registry
from lab.results.checkers.checker import DRILL
from lab.results.checkers.overload import OVERLOAD_CPU_PRESSURE
from lab.results.report.follower import ClientGroupStats, LiveClientRequestStats
from lab.results.run_data import load_run_data
from lab.site.site import Site
from lab.training.drills import steps, words
from lab.training.drills.course import explain_missing, goes_through_appservers
from lab.training.drills.drill import Drill, require_known_name
from lab.training.drills.engineer import ARRAY, SimulatedEngineer
from lab.training.drills.fallback import FallbackSystem, prepare_fallback_system
from lab.training.drills.score import DrillScoreInputs, score_drill_attempt
from lab.training.drills.second_site import SecondSiteFallbackSystem, return_database_and_clients_to_main_site
from lab.training.drills.shells import log_shell_history
from lab.training.drills.spare_parts import PARTS
from lab.training.drills.state import DrillState, to_bilingual_json
from lab.training.drills.status_lights import status_light_of
from lab.training.drills.stops import Stop, find_cause, observe_application

TIMEOUT_S = 4 * 3600.0  # seconds until an abandoned drill ends
FAULT_VISIBLE_S = 15.0  # seconds until every client notices the fault
POLL_INTERVAL_S = 2.0  # seconds between polls of the ledger and the shell histories


def build_drill_scenario(drill: Drill, site: Site) -> Scenario:
    """Build the `Scenario` (the run settings) for a drill, without limits on the recovery time.

    Raise BadInput if the drill cannot run with this hospital's configuration.
    """
    if missing := explain_missing(drill, site):
        raise BadInput(missing, where=drill.id)
    planned = Limits(rpo_s=read_emergency_plan().limits(drill.procedure, ()).rpo_s)
    limits = site.limits_with_site_overrides(planned, drill.procedure)
    through_appservers = site.client_homes if goes_through_appservers(drill, site) else ()
    limits = replace(limits, servers=through_appservers or limits.servers)
    relaxed = Scenario(
        drill.procedure,
        drill.id,
        drill.faults_with_targets[0].target,
        limits,
        purpose=DRILL,
        standby=drill.needs_second_site,
        through_appservers=through_appservers,
    ).without_time_limits()
    return replace(relaxed, limits=replace(relaxed.limits, sample_gap_s=30.0))


@dataclass
class DrillSession:
    """A running drill, which answers the trainee's and the instructor's requests.

    Attributes:
        fallback: The system that replaces the failed main system, if the drill uses one.
        areas_without_service: The hospital areas, such as outpatients, whose clients have no service now.
        trouble: The faults injected at the start of the drill, as (fault, host) pairs.
        injected_while_off: The faults whose server was off before them, as (fault, host) pairs.
        handed_over_s: The second of the run at which the trainee got the ticket. Earlier outages are the fault's.
    """

    replica: SiteReplica
    drill: Drill
    drill_state: DrillState
    work: DrillScoreInputs = field(default_factory=DrillScoreInputs)
    fallback: FallbackSystem | None = None
    areas_without_service: set[str] = field(default_factory=set)
    trouble: list[tuple[str, str]] = field(default_factory=list)
    injected_while_off: set[tuple[str, str]] = field(default_factory=set)
    over: threading.Event = field(default_factory=threading.Event)
    timeout: float = TIMEOUT_S
    handed_over_s: float = inf
    context: RunContext = field(init=False)
    engineer: SimulatedEngineer = field(init=False)

    def run(self, say: Say) -> dict[str, Any]:
        """Run the drill and return its scored result. Raise LabError if the faults could not be injected."""
        scenario = build_drill_scenario(self.drill, self.replica.site)
        rehearsed = rehearse(Hospital(self.replica), scenario, self._run_session, say)
        if rehearsed.error and not self.work.began:
            raise rehearsed.error
        events = self.drill_state.events()
        if self.work.stops:
            run_data = load_run_data(rehearsed.path)
            for stop in self.work.stops.values():
                stop.cause = find_cause(stop, self.drill.allowed_stop_kinds, events, run_data)
        return score_drill_attempt(self.drill, self.work, events, rehearsed)

    def _run_session(self, hospital: Hospital) -> None:
        with prepare_fallback_system(self.drill.procedure, hospital.context) as self.fallback:
            active = hospital.context.sampler.active_node
            self.inject_initial_faults(hospital.context)
            if self.drill.procedure == FAILOVER:
                self.fallback = SecondSiteFallbackSystem(hospital.standby, lambda: self.areas_without_service)
            elif self.drill.procedure == REINSTATE:  # the trainee comes after simulated staff have failed over
                hospital.standby.fail_over()
                self.work.began = self.work.ended = time.time()
            self._wait_until_clients_meet_fault()
            with ManualStepResponder(self.drill_state.requests_folder, self.handle_request):
                self.drill_state.update_drill_json(
                    began=self.work.began, names=steps.build_host_aliases(self.trouble, self.replica)
                )
                self._monitor_until_drill_ends(active)
            if self.fallback and self.work.solved:
                self.fallback.restore_main_system()
        if not self.work.solved:
            self._remove_faults_and_start_servers()
        if self.replica.settings.standby:
            return_database_and_clients_to_main_site(self.context)
        self.context.clients.mark_served()  # the trainee has seen the desks served, or has given up

    def inject_initial_faults(self, context: RunContext) -> None:
        """Inject the faults that the drill defines, and record the start time of the trainee's attempt."""
        self.context, self.engineer = context, SimulatedEngineer(context, self.drill, self.drill_state, self.over)
        for number, injection in enumerate(self.drill.faults_with_targets):
            if number:
                context.clients.wait_for_service(settle_s=0)
            self.trouble += self._inject_fault(*injection)
        self.engineer.faults_without_damage = self.trouble if self.drill.repair == "not-needed" else []
        self.work.began = self.work.ended = time.time()

    def _wait_until_clients_meet_fault(self) -> None:
        """Wait until each group has sent a request since the fault, so that the fault's own outage has begun."""
        record = self.context.record
        ledger = LiveClientRequestStats(record.folder.path)
        injected_s = record.now()

        def have_all_tried() -> bool:
            groups = self._read_client_groups(ledger).values()
            return all(group.unanswered_since is not None or group.answered_at > injected_s for group in groups)

        with suppress(TimedOut):  # a group may have no patient for that long
            wait_until(have_all_tried, FAULT_VISIBLE_S, _("the fault to show"), interval=0.2)
        self.handed_over_s = record.now()

    def _read_client_groups(self, ledger: LiveClientRequestStats) -> dict[str, ClientGroupStats]:
        """Return the statistics of the main system's clients, by their usual application server."""
        return {
            home: group
            for home, group in ledger.refresh_from_ledger().items()
            if home in self.context.clients.process.used
        }

    def _monitor_until_drill_ends(self, active_node: str | None) -> None:
        """Poll and log events until the drill ends. `active_node` is the active node before the fault."""
        ledger, ended = LiveClientRequestStats(self.context.record.folder.path), False
        while not ended:
            idle, pressure = self.areas_without_service, CpuWaitTimeMeter()
            ended = self.over.wait(POLL_INTERVAL_S) or time.time() > self.work.began + self.timeout
            if (now := self.context.sampler.active_node) not in (None, active_node):
                self.drill_state.log_event("opened", active_node := str(now))
            self.track_client_outages(ledger)
            if self.areas_without_service - idle and self._is_cpu_overload_suspected(pressure):
                self.drill_state.log_event("busy")
            log_shell_history(self.replica, self.drill_state, self.work.began)
            self.engineer.keep_broken_cables_unplugged()
            self.engineer.rebuild_mirror_if_disks_repaired()
        self.over.set()
        self.drill_state.update_drill_json(ended=self.work.ended)
        wait_until(lambda: not self.engineer.visits, 120, _("the engineer to leave"))

    def _is_cpu_overload_suspected(self, cpu_meter: CpuWaitTimeMeter) -> bool:
        """Return whether CPU overload on the lab's machine is the likely cause of a new outage.

        That is the case if the CPU is overloaded and no fault was injected in the last 30 seconds.
        """
        return (
            cpu_meter.cpu_wait_fraction or 0
        ) >= OVERLOAD_CPU_PRESSURE and self.context.record.now() > self.context.faults.injected_at + 2 * FAULT_VISIBLE_S

    def track_client_outages(self, client_stats: LiveClientRequestStats) -> None:
        """Update the outage and waiting times, and log each hospital area that loses or regains service.

        The first outage of an announced drill is not logged, because the incident report describes it.
        """
        self.work.ended = time.time()
        groups = self._read_client_groups(client_stats)
        is_announced = self.drill_state.read_drill_json()["announced"]
        idle = set[str]()
        in_the_ticket = set[str]()
        for home, group in groups.items():
            if group.current_outage_s:
                area = self.context.clients.process.config.client_group(home)
                idle.add(area)
                if is_announced and group.now - group.current_outage_s <= self.handed_over_s:
                    in_the_ticket.add(area)
        for area in sorted((idle ^ self.areas_without_service) - in_the_ticket):
            self.drill_state.log_event("idle" if area in idle else "served", area)
        self.areas_without_service = idle
        for home, group in client_stats.refresh_from_ledger().items():
            if home in self.replica.topology.hosts:  # also the emergency server, once its desks have opened
                self._track_stops(home, group)
        self.work.standstill = max((group.total_outage_s for group in groups.values()), default=0.0)
        self.work.waited_s = sum(group.waited_s for group in groups.values())

    def _track_stops(self, home: str, group: ClientGroupStats) -> None:
        """Record the stops of a client group that have begun since the trainee got the ticket."""
        clients = self.context.clients.process
        for start, end in group.pauses:
            if start > self.handed_over_s:
                at = time.time() - self.context.record.now() + start
                stop = self.work.stops.setdefault(
                    (home, start), Stop(clients.config.client_group(home), start, end, at)
                )
                stop.end = end
                if start == group.unanswered_since and home in clients.used:
                    observe_application(self.replica, stop, clients.used[home], list(clients.used.values()))

    def _remove_faults_and_start_servers(self) -> None:
        """Heal all faults and start all servers after an unsolved drill."""
        with suppress(LabError):  # the steady state says what is left
            self.context.faults.heal(power_on=True)
            registry.wait_for_boot(self.replica)
            registry.heal_all(self.replica)

    def handle_request(self, request: Mapping[str, Any]) -> str:
        """Carry out a request from a `lab drill` command, such as a request for a hint.

        Return a JSON string with the answer or the error message, in English and Chinese.
        """
        requests: dict[str, Callable[..., Any]] = {
            "check": self._collect_recovery_status,
            "hint": self._give_hint,
            "call": self._call_engineer,
            "power": self._switch_power,
            "tell": self._handle_tell_command,
            "done": self._finish_if_solved,
            "stop": self.over.set,
            "add": partial(self._inject_fault, event_kind="added"),
            "heal": self._remove_faults_for_instructor,
        }
        try:
            if why := self.drill.without.get(request["what"]):
                raise BadInput(why)
            return to_bilingual_json({"answer": requests[request["what"]](**request["detail"])})
        except LabError as error:
            return to_bilingual_json({"error": error.format_one_line()})

    # ---- for the trainee

    def _collect_recovery_status(self) -> dict[str, Any]:
        """Check whether the trainee has restored the service, and return the result as a dict.

        `solved` says whether the drill is solved. `desks` lists the hospital areas without service. `lamps`
        lists the servers' status lights. `missing` lists the unmet requirements of the fallback system.
        """
        status, hosts = run_replica_health_checks(self.replica, measure=False), self.replica.topology.hosts.values()
        stale = self.drill.procedure == "3.2.1-nightly-copy" and self._has_unrepaired_fault()
        lights = [
            status_light_of(
                host,
                status,
                self.engineer.parts_needed_by_fault(host.name).values(),
                alarmed=stale and host.server_class == "emergency",
            )
            for host in hosts
        ]
        state = {"desks": sorted(self.areas_without_service), "missing": [], "lamps": lights, "active": status.active}
        if self.fallback:
            lacking = self.fallback.find_unmet_requirements()
            return {**state, **lacking, "elsewhere": True, "solved": not any(lacking.values())}
        healthy = not status.errors and not self.areas_without_service and all(lamp["well"] for lamp in lights)
        return {**state, "visits": list(self.engineer.visits), "solved": healthy and not self._has_unrepaired_fault()}

    def _has_unrepaired_fault(self) -> bool:
        site = self.replica.settings.site
        return any(
            registry.get_fault_by_name(fault, site).describe_if_present(self.replica, host)
            for fault, host in self.context.faults.active
        )

    def _give_hint(self, text: str = "") -> str | None:
        """Return a hint for the trainee, and record it in the drill's event log.

        The hint is `text` if given, or else the drill's next unused hint. Return None if no hint is left.
        """
        given = [event.what for event in self.drill_state.events() if event.kind == "hint"]
        hint = text or next((hint for hint in self.drill.hints if hint not in given), None)
        if hint:
            self.drill_state.log_event("hint", "", hint)
        return hint

    def _call_engineer(self, host: str, part: str) -> Text:
        require_known_name(host, list(self.replica.topology.hosts), _("server"))
        require_known_name(part, list(PARTS), _("part"))
        if self.fallback and self.replica.topology.host(host).server_class != "emergency":
            return words.NO_SPARE_PART.format(host=host)
        return words.ENGINEER_COMING.format(
            host=host, part=PARTS[part].name, seconds=self.engineer.schedule_repair_visit(host, part)
        )

    def _switch_power(self, hosts: list[str], on: bool) -> Text:
        for host in hosts:
            require_known_name(host, [*self.replica.topology.hosts, ARRAY], _("server"))
        return words.LINES.join(self.engineer.switch_power(host, on=on) for host in hosts)

    def _handle_tell_command(self, whom: str, message: str) -> Text:
        reply = self.fallback.handle_tell_command(whom, message) if self.fallback else None
        if isinstance(reply, dict):
            return (words.APPROVED if reply["approved"] else words.SCREEN).format(**reply)
        if not reply:
            hosts = self.replica.topology.hosts.values()
            appservers = [host.name for host in hosts if host.server_class == "appserver"]
            if not (homes := [name for name in appservers if name in self.context.clients.process.used]):
                raise BadInput(_("No call is needed: your clients use the service address"))
            require_known_name(whom, homes, _("application server"))
            require_known_name(message, appservers, _("application server"))
            self.context.clients.redirect(whom, message)
        self.drill_state.log_event("told", whom, message)
        return words.EVENTS["told"].format(where=whom, what=message)

    def _finish_if_solved(self) -> dict[str, Any]:
        """Check and return the recovery status, and end the drill if it is solved.

        Before ending the drill, record which runbook steps were skipped or done in the wrong order.
        """
        state, names, events = (
            self._collect_recovery_status(),
            steps.build_host_aliases(self.trouble, self.replica),
            self.drill_state.events(),
        )
        if state["solved"]:
            step_times = {
                step.clause: steps.find_times_step_was_performed(
                    self.replica, step, steps.resolve_host_names(step.at, names, self.replica), events, self.work.began
                )
                for step in self.drill.required_steps
            }
            self.work.skipped_steps = [clause for clause, times in step_times.items() if times is None]
            self.work.misordered_steps = steps.find_steps_done_out_of_order(
                {clause: times for clause, times in step_times.items() if times}
            )
            self.work.solved = True
            self.over.set()
        return state

    # ---- for the instructor

    def _inject_fault(self, fault: str, target: str, event_kind: str = "fault") -> list[tuple[str, str]]:
        definition, hosts = (
            registry.get_fault_by_name(fault, self.replica.settings.site),
            self.context.faults.resolve(target),
        )
        for host in hosts:
            require_known_name(host, definition.applicable_hosts(self.replica.topology), _("target"), where=fault)
        began = time.time()
        while_off = {(fault, host) for host in hosts if self.replica.container(host).status in SWITCHED_OFF}
        self.injected_while_off |= while_off.difference(self.context.faults.active)
        self.context.faults.inject_or_undo(fault, target, hosts)  # the trainee need not repair a failed injection
        for host in hosts:
            self.drill_state.log_event(event_kind, host, fault, began)
        return [(fault, host) for host in hosts]

    def _remove_faults_for_instructor(self, fault: str = "", host: str = "") -> list[tuple[str, str]]:
        """Remove the given fault, or by default all faults that the instructor added during the drill.

        Their servers are switched on, unless they were off before. Return the removed faults as (fault, host) pairs.
        """
        present = dict.fromkeys(self.context.faults.active)
        chosen = [pair for pair in present if (pair == (fault, host) if fault else pair not in self.trouble)]
        if self.fallback and set(chosen) & set(self.trouble):
            raise BadInput(words.NO_SPARE_PART.format(host=host))
        for name, at in chosen:
            self.context.faults.heal(name, host=at)
            if (name, at) not in self.injected_while_off:
                self.engineer.switch_on(at)
                if registry.get_fault_by_name(name, self.replica.settings.site).survives_reboot:
                    registry.wait_for_boot(self.replica, at)  # which heals it, if the server was off
            self.injected_while_off.discard((name, at))
            self.drill_state.log_event("rescued" if (name, at) in self.trouble else "healed", at, name)
        if chosen:
            clear_cluster_failures(self.replica)
        return chosen
