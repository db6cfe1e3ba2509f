"""A replica in memory, on which all steps of `lab verify` run without Docker. Its runs always pass."""

import json
import sys
from collections import Counter
from contextlib import contextmanager, nullcontext, suppress
from copy import deepcopy
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import make_settings
from lab.core.topology import read_topology
from lab.rehearsal.run.scenario import Scenario
from lab.schema.scripts.left_out import SchemaLoad
from lab.site.loader import read_site
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.text_report import format_report_for_terminal
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.comparison.measurement import Measurement
from lab.verify.replica import reboots
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.snapshots.leftovers import ReplicaSnapshot
from lab.verify.verification import verify_change

SERVERS = ("dbserver-a", "dbserver-b", "appserver-1")
KEEPALIVE = "sysctl net/ipv4/tcp_keepalive_time"
PLAN = RehearsalPlan([Scenario("3.1-one-node", fault) for fault in ("power-loss", "freeze")])


def fail(error: Exception):
    raise error


def replace_everywhere(monkeypatch: pytest.MonkeyPatch, **doubles: object) -> None:
    """Replace each name in every module of `lab.verify` that has it."""
    modules = [module for name, module in sys.modules.items() if name.startswith("lab.verify.")]
    for name, double in doubles.items():
        owners = [module for module in modules if name in vars(module)]
        assert owners, f"no module has {name}"
        for module in owners:
            monkeypatch.setattr(module, name, double)


class FakeReplica:
    """Set `on_apply`, `on_rollback`, `on_reboot` and `on_rehearsal` to functions that alter the public attributes."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, folder: Path) -> None:
        self.folder, self.settings, self.site = folder, make_settings("fake"), read_site(None)
        self.topology = read_topology(self.settings)
        self.session, self.database = MagicMock(), MagicMock(read_schema_load=SchemaLoad)
        self.may_start_unhealthy = False
        self.on_apply = self.on_rollback = self.on_reboot = self.on_rehearsal = lambda *_: None
        self.events: list[str] = []
        self.build()
        monkeypatch.setenv("LAB_RUNS", str(folder / "runs"))
        monkeypatch.setattr(reboots.ServerStateTracker, "_read_all_servers", lambda _: self._read_all())
        monkeypatch.setattr(reboots.ServerStateTracker, "_read_server", lambda _, host: self._read_all()[host])
        for name in ("prepare_change", "prepare_machine", "offer_packages_of_change", "wait_booted"):
            replace_everywhere(monkeypatch, **{name: MagicMock()})
        replace_everywhere(
            monkeypatch,
            LATE_START_S=0,
            temporary_replica=self._build_temporarily,
            lab_lock=nullcontext,
            measure=lambda run: run(),
            measure_time_without_redundancy=lambda *_: nullcontext(),
            simulate_staff=lambda *_: nullcontext({}),
            is_machine_busy=lambda _name: False,
            wait_for_steady_state=lambda *_, **__: [],
            connect_as_schema_owner=MagicMock(),
            open_session=MagicMock(),
            find_unmet_need=lambda *_: "",
            find_empty_tables=lambda *_: set(self.empty_tables),
            read_control_result=lambda _replica: None,
            query_foreign_keys=lambda _replica: set(self.foreign_keys),
            read_schema=lambda _replica: dict(self.schema),
            read_starts=lambda _replica: {host: {"systemd": str(self.boots[host])} for host in SERVERS},
            snapshot_replica=lambda *_: ReplicaSnapshot(deepcopy(self.servers), dict(self.schema)),
            apply_change=lambda *_: self._do("apply", self.on_apply),
            roll_back=lambda *_: self._do("roll back", self.on_rollback),
            install_emergency_release=MagicMock(),
        )

    def verify(self, plan: RehearsalPlan = PLAN, **fields: object) -> ChangeVerificationReport:
        """Verify a change that has a playbook, unless `fields` say otherwise."""
        (playbook := self.folder / "play.yml").write_text("- {hosts: all, tasks: []}")
        change = replace(PlannedProductionChange("a change", playbook=playbook), **fields)
        return verify_change(change, plan, self.settings, print)

    def answer(self, **fields: object) -> str:
        return "\n".join(format_report_for_terminal(self.verify(**fields)))

    def build(self) -> None:
        self.servers = {part: {} for part in (*SERVERS, "cluster", "database")}
        self.schema, self.foreign_keys, self.empty_tables = {}, set(), set()
        self.reads, self.journal, self.records_reads = Counter(), {}, True  # reads by (server, path)
        self.powered_off, self.boots = set(), Counter()
        self.on_build()

    def on_build(self) -> None:
        """Give a new replica its state. Replace it to begin with other than empty servers."""

    def run_body(self, body, scenario: Scenario) -> Measurement:
        hospital = MagicMock(replica=self, disturbance=nullcontext)
        with suppress(StepFailed):  # the step has the error itself
            body(hospital)
        return Measurement(outage_s=0.1)

    def serve_without_fault(self, scenario: Scenario) -> Measurement:
        self.events.append("serve")
        return Measurement(outage_s=0.1)

    def rehearse(self, rehearsal: Scenario, active_node: str = "") -> Measurement:
        self.events.append(rehearsal.trigger)
        self.on_rehearsal(rehearsal)
        return Measurement(outage_s=5)

    def find_active_node(self) -> str:
        return SERVERS[0]

    def container(self, host: str) -> SimpleNamespace:
        return SimpleNamespace(attrs={"State": {"Running": host not in self.powered_off}})

    def exec(self, host: str, argv: list[str], stdin: str = "", **_options: object) -> SimpleNamespace:
        if argv[0] == "python3":
            marks = {path: str(self.reads[host, path]) for path in json.loads(stdin)}
            return SimpleNamespace(stdout=json.dumps({"marks": marks, "is_recorded": self.records_reads}))
        if "job_runs.sh" in argv:
            return SimpleNamespace(stdout=self.journal.get(host, ""))
        if argv[0] == "cat" and argv[1] in self.servers[host]:
            return SimpleNamespace(stdout=self.servers[host][argv[1]].split(maxsplit=2)[2])  # after mode and owner
        if argv == ["systemctl", "reboot"]:
            self.boots[host] += 1
            self.events.append(f"reboot {host}")
            self.on_reboot(host)
        return SimpleNamespace(stdout=str(self.boots[host]) if argv[0] == "cat" else "")

    @contextmanager
    def _build_temporarily(self, *_arguments: object, **_options: object):
        self.events.append("build")
        self.build()
        yield self

    def _do(self, event: str, action) -> list:
        self.events.append(event)
        findings = action()
        return findings if isinstance(findings, list) else []

    def _read_all(self) -> dict[str, dict[str, str]]:
        return {host: {**self.servers[host], reboots.BOOT_ID: str(self.boots[host])} for host in SERVERS}
