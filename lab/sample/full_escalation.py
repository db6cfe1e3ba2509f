"""The whole escalation in one rehearsal, level 3 to 2 to 1 and back.

A part of the disk array fails, its repair fails and the data are gone for good (3.1.1, L); the outpatients go on with
the emergency server (3.2.1) until the backbone network is lost too, and then with the cashiers' PCs and paper (3.3.1).
The network comes back, then the main database, restored from the backup of step 3.1.1-C; both days are merged into it.
"""

from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from datetime import datetime
from threading import Event, Thread

import httpx

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE
from lab.core.text import _
from lab.core.wait import wait_until
from lab.rehearsal.run.clients import MIN_OUTAGE_S
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.runbook import Step, Steps
from lab.rehearsal.run.targets import FaultAndTarget, Target
from lab.rehearsal.systems import disk_array
from lab.rehearsal.systems.emergency.day import DECLARER
from lab.rehearsal.systems.offline import ANNOUNCER
from lab.replica.docker.array import HEALTHY, array_status, read_controller_status
from lab.replica.faults import disks_lost
from lab.replica.playbook import run_playbook
from lab.results.details import HostDetail, PhaseDetail
from lab.results.timeline import NO_DETAIL, Kind, select_entries
from lab.sample.desktop_day import CashierPcSimulation
from lab.sample.emergency_day import PATIENT_COUNT, OutpatientSimulation

RESTORE = ANSIBLE / "restore.yml"
LOST, CUT = FaultAndTarget("disks-lost", Target.ARRAY), FaultAndTarget("cut-lan", Target.EVERYTHING)
TO_EMERGENCY, TO_DESKTOP, FROM_DESKTOP, TO_MAIN = "3 to 2", "2 to 1", "1 to 2", "2 to 3"
ARRAY_SECONDS = 60.0
DAY_SECONDS = 3_600.0  # for everything that the people on paper wait for


@contextmanager
def day_of_full_escalation(context: RunContext) -> Iterator[Steps]:
    """Prepare both fallbacks, and yield the steps of 3.1.1 that differ from an ordinary repair."""
    with OutpatientSimulation(context) as emergency:
        desktop = CashierPcSimulation(context, patients_to_skip=PATIENT_COUNT)
        desktop.set_up_before_outage()
        with closing(FullEscalation(context, emergency, desktop)) as day:
            yield {
                "3.1.1-B": day.close_for_the_night,
                "3.1.1-H": day.find_the_disks_blank,
                "3.1.1-L": day.go_down_to_paper_and_back,
            }


@dataclass
class FullEscalation:
    """The staff's actions on all three levels, each phase recorded. `on_paper` is the result of 3.3.1's thread."""

    context: RunContext
    emergency: OutpatientSimulation
    desktop: CashierPcSimulation
    on_paper: Future[None] = field(default_factory=Future)
    _network_back: Event = field(default_factory=Event)
    _main_back: Event = field(default_factory=Event)
    _over: bool = False
    _backup_on: str = ""
    _since: dict[str, float] = field(default_factory=dict)

    def close(self) -> None:
        """Stop waiting for the main system."""
        self._over = True
        self._main_back.set()

    # ---- level 3: the repair of the array fails

    def close_for_the_night(self) -> str:
        """Stop the clients before the backup, which would miss any later operation."""
        self._backup_on = self.context.sampler.active_node or ""
        self.context.clients.process.close()
        self.context.record.add_timeline_entry(Kind.CLIENTS_STOPPED, self.context.record.now(), NO_DETAIL)
        return "tonight; every client is stopped before the backup begins"

    def find_the_disks_blank(self) -> str:
        """Perform step H: start the array, which then loses the data of both disks."""
        topology = self.context.replica.topology
        disk_array.start_array(self.context.replica)
        disks = [host.name for host in topology.group("disks")]
        self._since["lost"] = self.context.faults.inject(*LOST, disks, kind="loss")
        wait_until(
            lambda: not read_controller_status(topology).disks,
            ARRAY_SECONDS,
            _("the array to report its disks as lost"),
        )
        return "both disks are blank: the array reports its data as lost"

    # ---- level 2: the emergency server

    def go_down_to_paper_and_back(self) -> str:
        """Perform step L: run 3.2.1, then wait for the end of 3.3.1."""
        lost = "; ".join(array_status(self.context.replica.topology).concerns)
        self._phase(TO_EMERGENCY, "detect", self._since["lost"], evidence=lost)
        steps = self.emergency.staff_actions_by_clause()
        reply = self.emergency.run_procedure(
            {
                "3.2.1-F": lambda: self._decided(TO_EMERGENCY, DECLARER, steps["3.2.1-F"]),
                "3.2.1-J": lambda: self._first_registration(steps["3.2.1-J"]),
                "3.2.1-M": lambda: self._work(steps["3.2.1-M"]),
                "repair": lambda: self._restore_database(steps["repair"]),
                "3.2.1-Q": lambda: self._settle(steps["3.2.1-Q"]),
            }
        )
        self.on_paper.result(DAY_SECONDS)
        return f"{reply}; then the cashiers' PCs and the paper records were merged"

    def _first_registration(self, register: Step) -> str:
        opening = self.emergency.server.status()["opening"]
        declared, opened = (self._run_time(opening[name]) for name in ("declared", "opened"))
        decided = self._since[f"{TO_EMERGENCY} decided"]
        declaration = {"who": opening["who"], "evidence": f"the copy of {opening['moment']}"}
        self._phase(TO_EMERGENCY, "declare", min(decided, declared), until=declared, **declaration)
        self._phase(TO_EMERGENCY, "switch", declared, until=opened)
        reply = register()
        self._phase(TO_EMERGENCY, "verify", opened, evidence=reply)
        self._since["emergency verified"] = self.context.record.now()
        return reply

    def _work(self, work: Step) -> str:
        """Perform step M, cut the backbone network, and work offline until it is back."""
        reply = work()
        self._phase(TO_EMERGENCY, "announce", self._since["emergency verified"], who=DECLARER)
        self._lose_the_backbone()
        Thread(target=self._run_offline_procedure, daemon=True, name="on-paper").start()
        wait_until(
            lambda: self._network_back.is_set() or self.on_paper.done(), DAY_SECONDS, _("the network to be back")
        )
        if not self._network_back.is_set():
            self.on_paper.result()
            raise StepFailed(_("The work on paper ended before the network was back"))
        return f"{reply}; then the network was lost, and the patients were served with PCs and paper"

    def _lose_the_backbone(self) -> None:
        manned = self.context.replica.topology.hosts_without_cold_spares
        names = [host.name for host in manned if host.server_class in ("appserver", "emergency")]
        since = self.context.faults.inject(*CUT, names, kind="loss")
        self.context.clients.wait_for_outage()
        self._phase(TO_DESKTOP, "detect", since, evidence=f"no client has had an answer for {MIN_OUTAGE_S:g} s")

    # ---- level 1: the cashiers' PCs and paper, in a thread of their own

    def _run_offline_procedure(self) -> None:
        steps = self.desktop.staff_actions_by_clause()
        timed: dict[str, Step] = {
            "3.3.1-not-soon": lambda: self._decided(TO_DESKTOP, ANNOUNCER, steps["3.3.1-not-soon"]),
            "3.3.1-A": lambda: self._approve(steps["3.3.1-A"]),
            "3.3.1-B": lambda: self._timed(TO_DESKTOP, "announce", steps["3.3.1-B"]),
            "3.3.1-E": lambda: self._timed(TO_DESKTOP, "verify", steps["3.3.1-E"]),
            "repair": self._repair_network,
        }
        try:
            self.desktop.run_procedure(timed)
            self.on_paper.set_result(None)
        except BaseException as error:
            self.on_paper.set_exception(error)

    def _approve(self, approve: Step) -> str:
        decided = self._since[f"{TO_DESKTOP} decided"]
        self._phase(TO_DESKTOP, "declare", decided, who=ANNOUNCER, evidence="the decision, told to every department")
        return self._timed(TO_DESKTOP, "switch", approve)

    def _repair_network(self) -> str:
        """Repair the network, resume work on the emergency server, and wait for the main system."""
        record = self.context.record
        begin = record.now()
        self.context.faults.heal(CUT.fault)
        self._phase(FROM_DESKTOP, "return", begin)
        self._timed(FROM_DESKTOP, "verify", self._emergency_answers)
        announced = record.now()
        self.context.clients.wait_for_service(self.emergency.server.name, for_clients=self.emergency.clients)
        self.desktop.paper.end_paper_work()
        self._phase(FROM_DESKTOP, "announce", announced, who=ANNOUNCER)
        self._network_back.set()
        if not self._main_back.wait(DAY_SECONDS) or self._over:
            raise StepFailed(_("The main system did not come back"))
        return "the network was repaired, and later the main system came back"

    def _emergency_answers(self) -> str:
        try:
            httpx.get(f"{self.emergency.server.url}/health", timeout=10, trust_env=False).raise_for_status()
        except httpx.HTTPError as error:
            raise StepFailed(_("The emergency server does not answer"), where=str(error)) from None
        return "the emergency system answers"

    # ---- and back: the main database from the backup

    def _restore_database(self, repair: Step) -> str:
        replica, record = self.context.replica, self.context.record
        self._since["returning"] = record.now()
        disks_lost.initialise_array(replica)
        wait_until(
            lambda: read_controller_status(replica.topology).health == HEALTHY,
            ARRAY_SECONDS,
            _("the new array to be healthy"),
        )
        begin, log = record.now(), f"{record.folder.path.name}-restore"
        steps = select_entries(record.folder.timeline, Kind.STEP)
        dumps = [step.detail.backup.dumpfile for step in steps if step.detail.backup]
        variables = {"restore_on": self._backup_on, "db_restore_dumpfile": dumps[-1]}
        run_playbook(replica.settings, RESTORE, variables, log_name=log)
        detail = HostDetail(host=self._backup_on)
        record.add_timeline_entry(Kind.RESTORE, begin, detail, name="restore", until=record.now())
        disks_lost.delete_backups_of_wiped_disks(replica)
        return f"{repair()}; it was restored from the backup of {self._backup_on}"

    def _settle(self, settle: Step) -> str:
        """Perform step Q, then start the main system's clients again."""
        self._phase(TO_MAIN, "return", self._since["returning"])
        reply = self._timed(TO_MAIN, "verify", settle)
        begin = self.context.record.now()
        self.context.clients.start()
        self.context.clients.wait_for_service()
        self._phase(TO_MAIN, "announce", begin, who=DECLARER)
        self._main_back.set()
        return reply

    # ---- the timeline

    def _decided(self, change: str, who: str, decide: Step) -> str:
        reply = self._timed(change, "decide", decide, who=who)
        self._since[f"{change} decided"] = self.context.record.now()
        return reply

    def _timed(self, change: str, name: str, work: Step, who: str = "") -> str:
        begin = self.context.record.now()
        reply = work()
        self._phase(change, name, begin, who=who, evidence=reply)
        return reply

    def _phase(
        self, change: str, name: str, begin: float, *, until: float | None = None, who: str = "", evidence: str = ""
    ) -> None:
        end = self.context.record.now() if until is None else until
        detail = PhaseDetail(change=change, who=who, evidence=evidence)
        self.context.record.add_timeline_entry(Kind.PHASE, begin, detail, name=name, until=end)

    def _run_time(self, iso: str) -> float:
        return self.context.record.from_unix_time(datetime.fromisoformat(iso).timestamp())
