"""A drill's session, commands and console without a replica: the servers are only their states."""

import json
from collections.abc import Callable, Collection
from dataclasses import asdict
from pathlib import Path
from types import SimpleNamespace

import pytest

from lab.core.problems import Code
from lab.core.settings import LabSettings, runs_root_folder
from lab.core.topology import read_topology
from lab.rehearsal.run.people import ManualStepResponder
from lab.rehearsal.run.targets import resolve_target
from lab.replica.docker.array import ArrayDisk, ArrayStatus
from lab.replica.docker.status import EmergencyServerStatus, HostStatus, LabStatus
from lab.results.history import ClientRequestState, LedgerRecord
from lab.training.console.view import CachedLabStatusView
from lab.training.drills.drill import get_drill_by_name
from lab.training.drills.session import DrillSession
from lab.training.drills.state import DrillState
from lab.training.drills.steps import build_host_aliases
from tests.sample_site import SAMPLE

Begin = Callable[..., DrillSession]
AREAS = {"appserver-1": "outpatient", "appserver-2": "inpatient"}
DISKS = tuple(ArrayDisk(slot, "", "in sync", None, None, "") for slot in (0, 1))
ARRAY = ArrayStatus("healthy", {"array-controller-1": "owner", "array-controller-2": "standby"}, DISKS)


@pytest.fixture(autouse=True)
def _no_servers_to_check(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lab.health.runner.make_replica_health_check_targets", lambda *_: [])


class FakeLab:
    """A fake lab that is also its own run context and faults. The database is on dbserver-a, and never moves."""

    sampler = SimpleNamespace(active_node="dbserver-a")

    def __init__(self) -> None:
        self.replica, self.settings, self.site = self, LabSettings(), SAMPLE
        self.topology, self.active, self.off = read_topology(self.settings), [], {"appserver-3"}
        process = SimpleNamespace(used=AREAS, config=SimpleNamespace(client_group=AREAS.get))
        self.clients = SimpleNamespace(process=process, wait_for_service=self.exec, mark_served=self.exec)
        self.faults = self

    def container(self, host):
        return SimpleNamespace(status="exited" if host in self.off else "running", start=lambda: self.off.remove(host))

    def status(self, **_):
        hosts = [
            HostStatus(name, self.container(name).status, cold=host.is_cold_spare)
            for name, host in self.topology.hosts.items()
        ]
        active = None if "dbserver-a" in self.off else "dbserver-a"
        serving = [name for name in AREAS if active and name not in self.off]
        causes = [Code.PORT_TAKEN("python3", host=host) for fault, host in self.active if fault == "port-taken"]
        return LabStatus("hospital", "standin", ARRAY, hosts, active, serving, tuple(AREAS), causes)

    def emergency_status(self):
        return EmergencyServerStatus(3600, (), in_use=False)

    def resolve(self, target):
        return resolve_target(self.topology, target, "dbserver-a")

    def inject_or_undo(self, fault, target, hosts):
        self.active += [(fault, host) for host in hosts]
        self.off |= set(hosts if fault == "power-loss" else ())

    def heal(self, fault, host):
        self.active.remove((fault, host))

    def exec(self, *_, **__):
        """Ignore the command."""

    reload_standby_setting = exec


@pytest.fixture
def fake(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> FakeLab:
    for name, value in {"STATE": tmp_path / "state", "RUNS": tmp_path / "runs", "NAME": "hospital"}.items():
        monkeypatch.setenv(f"LAB_{name}", str(value))
    return FakeLab()


@pytest.fixture
def view(fake: FakeLab, monkeypatch: pytest.MonkeyPatch) -> CachedLabStatusView:
    monkeypatch.setattr("lab.training.console.view.find_nodes_running_database", lambda _: {"dbserver-a"} - fake.off)
    monkeypatch.setattr("lab.health.runner.read_emergency_server_status", lambda *_, verify: fake.emergency_status())
    monkeypatch.setattr("lab.results.report.follower.STALE_AFTER_S", 3600)
    return CachedLabStatusView(fake)


@pytest.fixture
def begin(fake: FakeLab, monkeypatch: pytest.MonkeyPatch):
    """Begins a drill, whose session answers in a thread."""
    drill_state, sessions = DrillState.for_lab(fake.settings), []
    monkeypatch.setattr(
        DrillState,
        "is_process_active",
        lambda drill_state: drill_state.read_drill_json().keys() & {"drill", "result"} == {"drill"},
    )
    monkeypatch.setattr("lab.training.drills.engineer.TRAVEL_S", 0)

    def begun(name: str, *, announced: bool = True, lang: str = "en") -> DrillSession:
        sessions.append(session := DrillSession(fake, get_drill_by_name(name), drill_state))
        session.inject_initial_faults(fake)
        drill_state.update_drill_json(
            drill=name, who="王芳" if lang == "zh" else "Wang Fang", lang=lang, zone="+0800", announced=announced
        )
        drill_state.update_drill_json(began=session.work.began, names=build_host_aliases(session.trouble, fake))
        return session

    with ManualStepResponder(drill_state.requests_folder, lambda asked: sessions[-1].handle_request(asked)):
        yield begun


def ledger_of(down: Collection[str]) -> Path:
    """Return a running drill's folder, in which the desks of these servers have had no answer for 40 seconds."""
    run = runs_root_folder() / "drills" / "3.1-one-node" / "20260101T000000Z"
    run.mkdir(parents=True, exist_ok=True)
    parameters = {"pace": {"visits_per_second": 1}, "groups": {"appserver-1": "outpatient", "appserver-2": "inpatient"}}
    (run / "run.json").write_text(json.dumps({"state": "running", "lab": "hospital", "parameters": parameters}))
    records = [
        LedgerRecord(
            at,
            ClientRequestState.INVOKE if server in down and at >= 50 else ClientRequestState.OK,
            f"{server} desk 1",
            "charge",
            server,
            1,
            server,
        )
        for at in range(91)
        for server in AREAS
        for _ in range(2 + at * at % 7)
    ]
    (run / "history.jsonl").write_text("".join(json.dumps(asdict(record)) + "\n" for record in records))
    return run
