"""Whatever happens in a rehearsal, everything is healed and read, and nothing is left behind."""

from __future__ import annotations

from collections import Counter
from contextlib import ExitStack, nullcontext
from pathlib import Path
from types import SimpleNamespace
from typing import Any
from unittest.mock import MagicMock, Mock

import pytest

from lab.core.errors import StepFailed, TimedOut
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.rehearsal.lifecycle import _wait_for_end_of_backlog, _wait_for_latency_baseline, run_all_rehearsal_phases
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.session import SimulatedClientsManager
from lab.rehearsal.run.targets import Target, resolve_target_to_host_names
from lab.replica.faults import registry
from lab.replica.workload.process import ClientsCrashed
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.metadata import RunMetadata

READ = ["repaired", "steady after", "rest", "read"]
NOTHING_LEFT = ["healed", "afterwards"]


@pytest.fixture
def done(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Record the phases that ran, in order."""
    phases: list[str] = []
    monkeypatch.setattr(registry, "heal_all", lambda lab: phases.append("healed"))
    monkeypatch.setattr(registry, "start_stopped_servers", lambda lab: None)
    monkeypatch.setattr(registry, "describe_detected_faults", lambda lab: [])
    monkeypatch.setattr("lab.rehearsal.lifecycle.read_versions_and_timeouts_by_group", lambda lab: {})
    monkeypatch.setattr("lab.rehearsal.lifecycle.read_database_clients", lambda lab, pace: [])
    monkeypatch.setattr("lab.rehearsal.lifecycle._record_processors", nullcontext)
    monkeypatch.setattr("lab.rehearsal.lifecycle.store_cluster_state", lambda *_: "a start failed")
    return phases


def stage(done: list[str]) -> Any:
    """Provide a run context whose phases only record that they ran."""

    def read() -> dict[str, Any]:
        done.append("read")
        return {}

    workload = SimulatedClientsManager()
    workload.pause_or_stop_clients = lambda clients: done.append("rest")  # type: ignore[method-assign]
    workload.close = lambda: done.append("closed")  # type: ignore[method-assign]
    afterwards = ExitStack()
    afterwards.callback(done.append, "afterwards")
    nothing = lambda *_, **__: None  # noqa: E731
    folder = SimpleNamespace(
        path=Path(),
        log_folder=Path(),
        write_final_rows=nothing,
        update_run_json=nothing,
        run=RunMetadata(procedure="3.1-one-node"),
    )
    return SimpleNamespace(
        replica=SimpleNamespace(
            settings=LabSettings(name="phases"),
            site=SimpleNamespace(application={}),
            topology=SimpleNamespace(group=lambda name: [], hosts_without_cold_spares=[]),
        ),
        **{"after_test_actions": [], "disturbed": False, "service_timed_out": False, "begin_disturbance": nothing},
        record=SimpleNamespace(now=lambda: 0.0, add_timeline_entry=nothing, say=nothing, folder=folder),
        test_cleanups=[],
        bursts=SimpleNamespace(prepare_table=nothing),
        scenario=Scenario("3.1-one-node", "", warm_up=0.0, opening=0.0),
        emergency_server=SimpleNamespace(pause_nightly_copies=nothing, resume_nightly_copies=nothing),
        power_on_and_wait_steady=lambda when, started=(): done.append(f"steady {when}"),
        heal_faults=lambda: done.append("repaired"),
        start_clients=lambda: done.append("desks"),
        wait_for_every_operation=lambda: done.append("every kind"),
        **{"wait_for_service": nothing, "sampler": nullcontext(), "clients": SimpleNamespace(raise_if_exited=nothing)},
        **{"workload": workload, "reads": [read], "cleanups": afterwards},
    )


def test_the_order_is_the_same_for_every_kind(done: list[str]) -> None:
    run_all_rehearsal_phases(stage(done), lambda: done.append("story"))
    assert done == ["steady before", "desks", "story", *READ[:2], "every kind", *READ[2:], *NOTHING_LEFT]


@pytest.mark.parametrize("error", [StepFailed, AssertionError])
def test_an_aborted_test_body_is_healed_read_and_reported(done: list[str], error: type[Exception]) -> None:
    def body() -> None:
        raise error("no")

    with pytest.raises(error):
        run_all_rehearsal_phases(stage(done), body)
    awaited = ["every kind"] if error is AssertionError else []  # or the checkers would miss the rare operations, too
    assert done == ["steady before", "desks", *READ[:2], *awaited, *READ[2:], "closed", *NOTHING_LEFT]


@pytest.mark.parametrize("error", [KeyboardInterrupt, ZeroDivisionError])
def test_ctrl_c_or_a_bug_stops_the_clients_and_heals_at_once(done: list[str], error: type[BaseException]) -> None:
    def body() -> None:
        raise error

    with pytest.raises(error):
        run_all_rehearsal_phases(stage(done), body)
    assert done == ["steady before", "desks", "closed", *NOTHING_LEFT]


@pytest.mark.parametrize(
    ("target", "hosts"),
    [
        (Target.ACTIVE, ["dbserver-b"]),
        (Target.PASSIVE, ["dbserver-a"]),
        (Target.PAIR, ["dbserver-a", "dbserver-b"]),
        (Target.SPARE, ["appserver-3"]),
        (Target.APPSERVERS, ["appserver-1", "appserver-2"]),
        (Target.EMERGENCY, ["emergency-server"]),
    ],
)
def test_a_target_resolves_to_its_servers(target: Target, hosts: list[str]) -> None:
    assert resolve_target_to_host_names(read_topology(LabSettings()), target, "dbserver-b") == hosts


def test_an_application_fault_waits_for_twenty_answers_and_probes_do_not_count() -> None:
    context, counts = MagicMock(), [Counter({("a", "register"): number, ("a", "(probe)"): 99}) for number in (11, 20)]
    context.scenario, context.replica.site.operation_names = Scenario("3.1.2-appservers", ""), ["register"]
    context.clients.count_acknowledged.side_effect = counts
    _wait_for_latency_baseline(context)
    assert context.clients.count_acknowledged.call_count == 2


def test_clients_that_crash_after_the_test_body_end_the_run(done: list[str]) -> None:
    context = stage(done)
    context.clients.raise_if_exited = Mock(side_effect=ClientsCrashed)
    with pytest.raises(ClientsCrashed):
        run_all_rehearsal_phases(context, lambda: None)


def test_the_fault_waits_until_the_previous_rehearsals_queue_is_gone(monkeypatch: pytest.MonkeyPatch) -> None:
    phases = {0.0: ClientRequestState.INVOKE, 2.0: ClientRequestState.OK}
    records = [LedgerRecord(time, phase, "desk", "charge", "key", 1, "appserver-1") for time, phase in phases.items()]
    monkeypatch.setattr("lab.rehearsal.lifecycle.IncrementalLedgerReader", lambda _: Mock(records=records))
    times = iter([1.0, 2.5, 3.5, 4.0])  # it is unanswered; it was slow; it is past
    _wait_for_end_of_backlog(Mock(record=Mock(now=times.__next__)))
    assert list(times) == [4.0]


def test_a_tests_cleanups_run_before_the_final_checks_even_if_one_fails(done: list[str]) -> None:
    context = stage(done)
    context.test_cleanups += [lambda: done.append("undone"), Mock(side_effect=AssertionError)]
    with pytest.raises(AssertionError):
        run_all_rehearsal_phases(context, lambda: None)
    assert done[2:8] == ["repaired", "undone", "steady after", "every kind", "rest", "read"]
    assert done.count("undone") == 1


def test_a_tests_cleanups_run_after_ctrl_c(done: list[str]) -> None:
    context = stage(done)
    context.test_cleanups.append(lambda: done.append("undone"))
    with pytest.raises(KeyboardInterrupt):
        run_all_rehearsal_phases(context, Mock(side_effect=KeyboardInterrupt))
    assert done[-3:] == ["healed", "undone", "afterwards"]


def test_a_time_out_gets_the_clusters_reason(done: list[str]) -> None:
    with pytest.raises(TimedOut) as raised:
        run_all_rehearsal_phases(stage(done), Mock(side_effect=TimedOut("Waited 60 s")))
    assert raised.value.format_one_line() == "Waited 60 s (a start failed)"
