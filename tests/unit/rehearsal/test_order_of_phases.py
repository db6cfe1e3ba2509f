"""Whatever happens in a rehearsal, everything is healed and read, and nothing is left behind."""

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from types import SimpleNamespace
from typing import Any
from unittest.mock import MagicMock, Mock

import pytest

from lab.core.errors import StepFailed, TimedOut
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.rehearsal import lifecycle
from lab.rehearsal.observers import OBSERVERS, Span
from lab.rehearsal.run.clients import Clients, Session
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.targets import Target, resolve_target
from lab.replica.faults import registry
from lab.results.history import ClientRequestState, LedgerRecord
from lab.workload.process import ClientsCrashed

READ = ["repaired", "steady after", "rest", "read"]
NOTHING_LEFT = ["healed", "afterwards"]


@pytest.fixture
def done(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """Record the phases that ran, in order."""
    phases: list[str] = []
    monkeypatch.setattr(registry, "heal_all", lambda replica: phases.append("healed"))
    monkeypatch.setattr(registry, "start_stopped_servers", lambda replica: None)
    for span in Span:
        monkeypatch.setitem(OBSERVERS, span, [])
    for name in ("get_emergency_server", "get_recovery"):
        monkeypatch.setattr(lifecycle, name, Mock())
    monkeypatch.setattr(lifecycle, "get_snapshots", MagicMock())
    monkeypatch.setattr(lifecycle, "store_cluster_state", lambda *_: "a start failed")
    return phases


def stage(done: list[str]) -> Any:
    """Provide a run context whose phases only record that they ran."""

    def note(phase: str) -> Mock:
        return Mock(side_effect=lambda *_, **__: done.append(phase) or {})

    session = Session()
    session.release_clients = note("rest")  # type: ignore[method-assign]
    session.close = note("closed")  # type: ignore[method-assign]
    topology = SimpleNamespace(group=lambda name: [], hosts_without_cold_spares=[])
    replica = SimpleNamespace(settings=LabSettings(name="phases"), topology=topology)
    context: Any = RunContext(replica, Scenario("3.1-one-node", ""), MagicMock(now=lambda: 0.0), session)
    context.health = Mock(wait_before=note("steady before"), wait_after=note("steady after"), is_steady=False)
    context.faults = MagicMock(heal=note("repaired"))
    context.clients.process = Mock()
    context.clients.warm_up = note("desks")
    context.clients.wait_for_every_operation = note("every kind")
    context.reads.append(note("read"))
    context.cleanups.callback(done.append, "afterwards")
    return context


def test_the_order_is_the_same_for_every_kind(done: list[str]) -> None:
    lifecycle.run(stage(done), lambda: done.append("story"))
    assert done == ["steady before", "desks", "story", *READ[:2], "every kind", *READ[2:], *NOTHING_LEFT]


@pytest.mark.parametrize("error", [StepFailed, AssertionError])
def test_an_aborted_test_body_is_healed_read_and_reported(done: list[str], error: type[Exception]) -> None:
    def body() -> None:
        raise error("no")

    with pytest.raises(error):
        lifecycle.run(stage(done), body)
    awaited = ["every kind"] if error is AssertionError else []  # or the checkers would miss the rare operations, too
    assert done == ["steady before", "desks", *READ[:2], *awaited, *READ[2:], "closed", *NOTHING_LEFT]


@pytest.mark.parametrize("error", [KeyboardInterrupt, ZeroDivisionError])
def test_ctrl_c_or_a_bug_stops_the_clients_and_heals_at_once(done: list[str], error: type[BaseException]) -> None:
    def body() -> None:
        raise error

    with pytest.raises(error):
        lifecycle.run(stage(done), body)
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
    assert resolve_target(read_topology(LabSettings()), target, "dbserver-b") == hosts


def test_an_application_fault_waits_for_twenty_answers_and_probes_do_not_count() -> None:
    counts = [Counter({("a", "register"): number, ("a", "(probe)"): 99}) for number in (11, 20)]
    clients = Clients(Mock(), Scenario("3.1.2-appservers", ""), Mock(), Mock())
    clients.process = Mock(count_acknowledged=Mock(side_effect=counts))
    clients._wait_for_latency_baseline()
    assert clients.process.count_acknowledged.call_count == 2


def test_clients_that_crash_after_the_test_body_end_the_run(done: list[str]) -> None:
    context = stage(done)
    context.clients.process.raise_if_exited = Mock(side_effect=ClientsCrashed)
    with pytest.raises(ClientsCrashed):
        lifecycle.run(context, lambda: None)


def test_the_fault_waits_until_the_previous_rehearsals_queue_is_gone(monkeypatch: pytest.MonkeyPatch) -> None:
    phases = {0.0: ClientRequestState.INVOKE, 2.0: ClientRequestState.OK}
    records = [LedgerRecord(time, phase, "desk", "charge", "key", 1, "appserver-1") for time, phase in phases.items()]
    monkeypatch.setattr("lab.rehearsal.run.clients.IncrementalLedgerReader", lambda _: Mock(records=records))
    times = iter([1.0, 2.5, 3.5, 4.0])  # it is unanswered; it was slow; it is past
    Clients(Mock(), Mock(), Mock(now=times.__next__), Mock())._wait_for_prompt_answers()
    assert list(times) == [4.0]


def test_a_tests_cleanups_run_before_the_final_checks_even_if_one_fails(done: list[str]) -> None:
    context = stage(done)
    context.test_cleanups += [lambda: done.append("undone"), Mock(side_effect=AssertionError)]
    with pytest.raises(AssertionError):
        lifecycle.run(context, lambda: None)
    assert done[2:8] == ["repaired", "undone", "steady after", "every kind", "rest", "read"]
    assert done.count("undone") == 1


def test_a_tests_cleanups_run_after_ctrl_c(done: list[str]) -> None:
    context = stage(done)
    context.test_cleanups.append(lambda: done.append("undone"))
    with pytest.raises(KeyboardInterrupt):
        lifecycle.run(context, Mock(side_effect=KeyboardInterrupt))
    assert done[-3:] == ["healed", "undone", "afterwards"]


def test_a_time_out_gets_the_clusters_reason(done: list[str]) -> None:
    with pytest.raises(TimedOut) as raised:
        lifecycle.run(stage(done), Mock(side_effect=TimedOut("Waited 60 s")))
    assert raised.value.format_one_line() == "Waited 60 s (a start failed)"


def test_observers_watch_their_span_of_the_run(done: list[str]) -> None:
    @contextmanager
    def watch(span: Span, _context: RunContext) -> Iterator[None]:
        done.append(f"begin {span.name}")
        yield
        done.append(f"end {span.name}")

    for span in Span:
        OBSERVERS[span].append(partial(watch, span))
    lifecycle.run(stage(done), lambda: done.append("test"))
    assert done == [
        *("begin ALL", "begin PHASES", "steady before", "begin WORKLOAD", "begin WARM_UP", "desks", "end WARM_UP"),
        *("test", "repaired", "steady after", "every kind", "rest", "read", "end WORKLOAD", "end PHASES"),
        *("healed", "end ALL", "afterwards"),
    ]


@pytest.mark.parametrize("is_steady", [True, False])
def test_only_a_run_that_ends_healthy_spares_the_next_its_first_check(done: list[str], is_steady: bool) -> None:
    first = stage(done)
    first.health.is_steady = is_steady
    lifecycle.run(first, lambda: None)
    second = stage(done)
    second.session = first.session
    lifecycle.run(second, lambda: None)
    assert second.health.assume_steady.called is is_steady
    assert second.health.wait_before.called is not is_steady
