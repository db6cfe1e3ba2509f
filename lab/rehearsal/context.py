"""The stage of one rehearsal: what its phases share, and the phases themselves.

A story uses them through `hospital.py`. What comes before and after every story is in `lifecycle.py`.
"""

from __future__ import annotations

import tempfile
import uuid
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from lab.core.errors import LabError, StepFailed
from lab.core.terms import term
from lab.core.text import COMMA, SEMICOLON, Text
from lab.core.wait import pace, wait_until
from lab.plan.catalogue import read_catalogue
from lab.plan.clause import SimulatedAction
from lab.plan.commands import tags_without_struck
from lab.plan.procedure import Procedure
from lab.rehearsal.copies.audit import CopyAudit
from lab.rehearsal.copies.backup import BackupAudit
from lab.rehearsal.emergency.server import EmergencyServer
from lab.rehearsal.final_reads import Rows
from lab.rehearsal.host_checks import failed_checks
from lab.rehearsal.ledger import PeoplesLedger
from lab.rehearsal.people import People
from lab.rehearsal.record import RunRecord
from lab.rehearsal.sampler import Sampler
from lab.rehearsal.scenario import Scenario
from lab.rehearsal.states import States
from lab.rehearsal.steady_state import SETTLING_SECONDS, STEADY_SECONDS, forget_failures, wait_steady
from lab.rehearsal.steps import StepWatch
from lab.rehearsal.targets import Target, hosts_of
from lab.rehearsal.workload_session import WorkloadSession
from lab.replica.faults import registry
from lab.replica.playbook import run_playbook
from lab.replica.provision import Lab
from lab.replica.workload.config import Notice, Orders
from lab.replica.workload.process import Desks
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.history import HistoryWriter

SILENCE_SECONDS = 5.0  # without any answer, before anybody decides anything
SERVED = 2  # times for each operation at each server, which makes answers enough for a 99th percentile
RARE_SECONDS = 30.0  # until a few patients have come for the rarest thing

Step = Callable[[], str]
Steps = Mapping[str, Step]


@dataclass
class Stage:
    """One scenario on one lab. hours: when its desks are open. variables: of the procedures' playbooks. struck:
    (fault, host) of everything that is not repaired yet. reads: what the judge is given of the end, read one after
    the other. afterwards: what is left to do when every fault is healed, however the rehearsal ends. asked: clause ->
    what people were asked to do for it, in the playbook's words. desks: those at work, once they are open. endings:
    what completes a story that came to its end. struck_at: when the last fault began. disturbed: something has happened
    since every desk was last seen served."""

    lab: Lab
    scenario: Scenario
    record: RunRecord
    hours: WorkloadSession = field(default_factory=WorkloadSession)
    variables: dict[str, str] = field(default_factory=dict)
    struck: list[tuple[str, str]] = field(default_factory=list)
    reads: list[Callable[[], Rows]] = field(default_factory=list)
    afterwards: ExitStack = field(default_factory=ExitStack)
    asked: dict[str, str] = field(default_factory=dict)
    endings: list[Callable[[], None]] = field(default_factory=list)
    struck_at: float = 0.0
    disturbed: bool = False
    _calm_until: float = 0.0
    sampler: Sampler = field(init=False)
    desks: Desks = field(init=False)

    def __post_init__(self) -> None:
        self.sampler = Sampler(self.lab, self.record.now, self.record.sample)
        self.states = States(self.lab, self.record)
        self.reads.append(self.states.end)

    @property
    def emergency(self) -> EmergencyServer:
        """The emergency server, whose nights go by the clock, rehearsal or not."""
        return EmergencyServer(self.lab, self.record, audit=self.copies)

    @cached_property
    def copies(self) -> CopyAudit:
        """Return what compares each second copy of the data with its source."""
        return CopyAudit(self.lab, self.record)

    @cached_property
    def ledger(self) -> PeoplesLedger:
        """Where people write down what they do beside the desks."""
        history = HistoryWriter(self.record.folder.history)
        self.afterwards.callback(history.close)
        return PeoplesLedger(history, self.record.now)

    def further_keys(self) -> str:
        """What the keys of people beside the desks begin with: this run's name, and something new."""
        return f"{self.record.folder.run['parameters']['run']}-{uuid.uuid4().hex[:4]}"

    def url_of(self, server: str) -> str:
        """Where an application server's desks find it."""
        return f"http://{self.lab.topology.host(server).addresses['lan']}"

    # ---- steady

    def steady(self, when: str) -> None:
        """Switch on what is off and wait until all is well. when: before, between or after the faults. Raises
        StepFailed where it is not, and has to be."""
        if when == "before" and self.hours.settled:
            self.hours.settled = False
            self._note_steady(when, [])
            self.states.begin(self.hours.states)
            return
        self.record.say(Text("steady state {}", "正在检查稳态（{}）").format(term(when)))
        healed = registry.heal_all(self.lab) if when == "before" else []
        started = registry.switch_on(self.lab)
        forget_failures(self.lab)
        if when == "before":
            with suppress(LabError):  # it may still be starting
                self.emergency.forget_failures()
        deadline = self.scenario.steady if when == "after" else STEADY_SECONDS
        reasons = wait_steady(self.lab, deadline, SETTLING_SECONDS if healed or started else 0.0, power=True)
        if when != "between" and (checks := self.scenario.checks or self.lab.hospital.site.checks):
            self.record.say(Text("your own checks {}", "正在运行贵院的检查（{}）").format(term(when)))
            reasons += failed_checks(self.lab, checks)
        self._note_steady(when, reasons)
        self.hours.settled = when == "after" and not reasons
        if when == "before" and reasons:
            raise StepFailed(
                Text("The replica does not reach its steady state", "副本未能达到稳态"),
                where=SEMICOLON.join(reasons[:3]),
            )
        if when == "before":
            self.states.begin()
        self.hours.states = self.states

    def _note_steady(self, when: str, reasons: list[str]) -> None:
        active = self.lab.active()
        self.record.mark(
            "steady", self.record.now(), name=when, when=when, healthy=not reasons, active=active, reasons=reasons
        )

    # ---- the desks

    def open_desks(self) -> bool:
        """Those of the scenario; desks that are still open from the rehearsal before go on where they are the same, and
        the answer is yes."""
        folder, run = self.record.folder, uuid.uuid4().hex[:8]
        module, own = self.lab.hospital.clients(self.scenario.desks_of)
        orders = Orders(
            epoch=self.record.epoch,
            history=str(folder.history),
            run=run,
            seed=self.scenario.seed,
            pace=self.scenario.pace,
            probed=self.scenario.purpose not in WITH_PEOPLE,
            **own,
        )
        folder.update(parameters={"run": run, "pace": vars(self.scenario.pace), "groups": dict(orders.areas)})
        folder.update(reads=orders.probed and not orders.own)
        wanted = Desks(orders, folder.logs / "desks.log", module=self.hours.module or module)
        self.desks = self.hours.open(wanted)
        return self.desks is not wanted

    def await_service(
        self,
        *servers: str,
        desks: Desks | None = None,
        settle: float | None = None,
        patience: float | None = None,
        meanwhile: bool = False,
    ) -> None:
        """Each of these servers has desks, every usual operation of theirs is acknowledged there, and then so many
        seconds more (settle). Left out: the servers in use, the main system's desks, the scenario's `settle` and, for
        the patience, its `recovery`. meanwhile: those seconds pass while the caller looks around. Raises TimedOut."""
        since, working = self.record.now(), desks or self.desks
        wanted, least = set(servers or working.used.values()), min(SERVED, self.scenario.served)

        def lacking() -> list[str]:
            counts, expected = working.acknowledged(since), working.expected(wanted)
            unused = wanted - {server for server, _ in expected}
            few = [
                Text("{} at {}", "{1} 上的 {0}").format(name, server)
                for server, name in expected
                if counts[server, name] < least
            ]
            return sorted([*few, *(Text(f"any desk at {server}", f"{server} 的任一窗口") for server in unused)])

        wait_until(
            lambda: not lacking(),
            self.scenario.recovery if patience is None else patience,
            Text("every desk to be served on every server", "各服务器的所有窗口都办成业务"),
            interval=0.3,
            context=lambda: Text("still not: {}", "尚缺：{}").format(COMMA.join(lacking())),
        )
        self._calm_until = self.record.now() + (self.scenario.settle if settle is None else settle)
        if not meanwhile:
            self.disturb()
        self.disturbed = False

    def disturb(self) -> None:
        """Call this before whatever may touch the service: it lets the calm after the last recovery run out."""
        pace(self._calm_until - self.record.now())
        self.disturbed = True

    def await_every_kind(self) -> None:
        """Each of the hospital's kinds of operation was acknowledged often enough to judge the run; the rare ones,
        such as a refund, may need some seconds more. The verdict says where it was not."""
        kinds = self.lab.hospital.site.kinds

        def enough() -> bool:
            done: Counter[str] = Counter()
            for (_, kind), count in self.desks.acknowledged().items():
                done[kind] += count
            return all(done[kind] >= self.scenario.served for kind in kinds)

        with suppress(LabError):
            wait_until(enough, RARE_SECONDS, Text("every kind of operation", "各类业务都办成"), interval=0.3)

    def silence(self) -> float:
        """Seconds since anybody's operation was acknowledged anywhere."""
        return self.record.now() - self.desks.last_acknowledged()

    def await_silence(self) -> None:
        """Wait until the outage is long enough to call for a decision. Raises TimedOut."""
        wait_until(
            lambda: self.silence() >= SILENCE_SECONDS,
            60,
            Text("the desks to fall silent", "各窗口得不到应答"),
            interval=0.5,
        )

    def tell(self, desks_of: str, server: str) -> str:
        """Have the desks of an application server use another one, or their own again."""
        self.disturb()
        begin = self.record.now()
        self.desks.tell(Notice(desks_of, server, self.url_of(server)))
        self.record.mark("address_change", begin, name=f"{desks_of} to {server}", desks_of=desks_of, to=server)
        return Text("the desks of {} now use {}", "{} 的窗口已改连 {}").format(desks_of, server)

    # ---- strike and repair

    def strike(self, fault: str, target: str, hosts: Sequence[str] = (), *, kind: str = "fault") -> float:
        """Inject the fault into its target, or these hosts, until it shows; returns when that began. kind: `fault` if
        the service must come back from it in time, `loss` for a further loss during an outage, or `change`."""
        self.disturb()
        targets = hosts or self.hosts_of(target)
        detail = {"fault": fault, "host": ", ".join(targets), "role": str(target)}
        self.record.say(Text("{} on {}", "{1} 上的 {0}").format(fault, detail["host"]))
        self.scenario.cue()
        self.struck_at, proof = self.record.now(), {}
        registry.begin(self.lab, fault, targets)
        for host in targets:
            self.struck.append((registry.fault_named(fault, self.lab.settings.site).name, host))
            proof[host] = registry.inject(self.lab, fault, host, desks_open=True)
        self.record.mark(kind, self.struck_at, name=fault, until=self.record.now(), proof=proof, **detail)
        return self.struck_at

    def hosts_of(self, target: str) -> list[str]:
        """Whom a fault of this target strikes now. Raises TimedOut where a node of the pair is meant and no single one
        has the database open."""
        asked = target in (Target.ACTIVE, Target.PASSIVE)
        active = (
            wait_until(
                lambda: self.sampler.active, 30, Text("one node to have the database open", "某个节点打开数据库")
            )
            if asked
            else None
        )
        return hosts_of(self.lab.topology, target, active or "")

    def repair(self, *only: str, host: str = "") -> str:
        """What "repair the failed server" means on the replica: the cause is gone; its power stays as it is. only,
        host: just these faults, or this server's."""
        chosen = [(name, at) for name, at in self.struck if (not only or name in only) and host in ("", at)]
        for fault in dict.fromkeys(name for name, _ in chosen):
            self.scenario.cue()  # a server that boots would slow down the other replica's takeover
            pace(self._calm_until - self.record.now())
            begin, hosts = self.record.now(), [at for name, at in chosen if name == fault]
            for at in hosts:
                registry.heal(self.lab, fault, at)
                self.struck.remove((fault, at))
            self.record.mark("heal", begin, name=fault, until=self.record.now(), fault=fault, host=", ".join(hosts))
        return "repaired"

    def repair_and_start(self) -> None:
        """Repair, and switch on what is off."""
        self.repair()
        registry.switch_on(self.lab)

    # ---- the procedure

    def play(self, procedure: str, steps: Steps | None = None, tags: Sequence[str] = ()) -> None:
        """Run a procedure's playbook. steps: clause -> what the people do who are asked for it, and what they say then,
        where the plan does not say it itself. tags: of the plays, if not those of all steps that the plan has. Raises
        StepFailed, or the AssertionError of a step."""
        played = read_catalogue().procedure(procedure)
        does: dict[SimulatedAction, Step] = {
            SimulatedAction.REPAIR: self.repair,
            SimulatedAction.CONFIRM: lambda: "done",
        }
        known = {clause.id: does[clause.person] for clause in played.clauses if clause.person} | dict(steps or {})
        folder = self.record.folder.path
        desk = Path(tempfile.mkdtemp(prefix=f"desk-{played.id}-", dir=folder))

        def work(asked: dict[str, Any]) -> str:
            clause = str(asked["clause"])
            self.asked[clause] = str(asked["what"])
            if clause not in known:
                raise StepFailed(
                    Text("No simulated person performs this step", "本次演练中没有模拟人员执行此步骤"),
                    where=clause,
                    todo=Text("Give it a `person` in the plan", "请在预案中为它写明 `person`"),
                )
            return known[clause]()

        on_backup = self._audit_backup(played)
        self.disturb()
        places = {"human_step_desk": str(desk), "evidence_directory": str(folder)}
        variables = {"failed_server": self._failed_server(), **places, **self.variables}
        with People(desk, work) as people, closing(StepWatch(self.record, played, people, on_backup)) as watch:
            wanted, name = tags or tags_without_struck(played), f"{folder.name}-{played.id}"
            run_playbook(self.lab, played.playbook, variables, watch, tags=wanted, log_name=name)
        self.disturbed = True

    def _audit_backup(self, procedure: Procedure) -> Callable[[str], None] | None:
        """Prepare the comparison of a procedure's backup, and return what to call once it is taken."""
        takes_backup = any("proved-backup" in checkers for checkers in procedure.checks.values())
        if not takes_backup or not (before := self.copies.read_main()):
            return None
        backup = BackupAudit(self.copies, self.variables, before)
        self.reads.append(backup.compare)
        return backup.taken

    def _failed_server(self) -> str:
        """The server that people find failed: where the struck one kept the database, the other one was fenced."""
        struck, active = self.struck[0][1] if self.struck else "", self.sampler.active
        others = [host.name for host in self.lab.topology.group("dbservers") if host.name != active]
        return others[0] if struck and struck == active else struck
