"""Whether all is in service: what the cluster's own view says, and how closely one looks while waiting."""

from __future__ import annotations

from types import SimpleNamespace
from typing import cast

import pytest

from lab.machine.array import ArrayDisk, ArrayStatus
from lab.machine.cluster import NO_FENCING, read_concerns, read_votes
from lab.machine.health import HostStatus, LabStatus
from lab.provision import Lab
from lab.rehearsals.steady import wait_steady

NODE = '<node name="{}" online="{}" standby="false" unclean="false" pending="false"/>'
WHOLE = ArrayStatus("healthy", {"array-controller-1": "owner"}, (ArrayDisk(0, "s1", "in sync", None, None, ""),))
RESOURCE = '<resource id="{}" role="{}" failed="{}" managed="{}"/>'


def view(
    second_online: str = "true",
    role: str = "Started",
    failed: str = "false",
    failures: str = "",
    address: str = "vip",
    managed: str = "true",
) -> str:
    nodes = NODE.format("dbserver-a", "true") + NODE.format("dbserver-b", second_online)
    sound = "".join(RESOURCE.format(name, "Started", "false", managed) for name in ("storage", address))
    group = f'<group id="g-db">{sound}{RESOURCE.format("database", role, failed, "true")}</group>'
    return f"<r><nodes>{nodes}</nodes><resources>{group}</resources><failures>{failures}</failures></r>"


def test_a_sound_pair_has_nothing_to_say() -> None:
    assert read_concerns(view()) == []


def test_a_missing_node_is_named() -> None:
    assert read_concerns(view(second_online="false")) == ["dbserver-b is not online"]


def test_a_stopped_or_failed_resource_is_named() -> None:
    assert read_concerns(view(role="Stopped")) == ["database is not running"]
    assert read_concerns(view(failed="true")) == ["database has failed"]


def test_a_failure_on_record_is_named() -> None:
    assert read_concerns(view(failures='<failure op_key="database_monitor_1000"/>')) == [
        "recorded failure: database_monitor_1000"
    ]


def test_a_cluster_without_nodes_and_resources_is_not_steady() -> None:
    assert read_concerns("<r><nodes/><resources/></r>") == [
        "the cluster has no nodes",
        "the cluster does not manage storage",
        "the cluster does not manage database",
        "the cluster does not manage vip",
    ]


def test_an_address_that_the_cluster_does_not_manage_is_named() -> None:
    assert read_concerns(view(address="other")) == ["the cluster does not manage vip"]
    assert read_concerns(view(managed="false")) == ["storage is not managed", "vip is not managed"]


def test_what_maintenance_left_behind_is_named() -> None:
    ban = '<ban id="cli-ban-g-db-on-dbserver-b" resource="g-db" node="dbserver-b"/>'
    bans = f'<bans>{ban}<ban id="fence-elsewhere"/></bans>'
    off = '<summary><cluster_options stonith-enabled="false"/></summary>'
    assert read_concerns(view().replace("<r>", f"<r>{off}{bans}")) == [
        "fencing is switched off",
        "g-db is banned from dbserver-b",
    ]


@pytest.mark.parametrize(
    "expected, nodes, votes, missing",
    [(3, 2, 3, 0), (3, 2, 2, 1), (3, 1, 2, 0), (3, 1, 1, 1), (2, 2, 2, 0), (2, 1, 1, 0)],
)
def test_a_third_vote_that_is_missing_is_named(expected: int, nodes: int, votes: int, missing: int) -> None:
    """Where there is to be none, as many votes are expected as there are servers."""
    text = f"Nodes:            {nodes}\nExpected votes:   {expected}\nHighest expected: 3\nTotal votes:      {votes}\n"
    assert len(read_votes(text)) == missing


class FakeLab:
    """A replica with one node that is not there yet, and what was asked of it."""

    def __init__(self, states: list[str], failed: tuple[str, ...] = ()) -> None:
        self._states, self._failed = states, failed
        self.closely: list[bool] = []
        self.topology = SimpleNamespace(group=lambda name: [SimpleNamespace(name="dbserver-a")])

    def status(self, *, ask_servers: bool = True) -> LabStatus:
        self.closely.append(ask_servers)
        state = self._states[0] if len(self._states) == 1 else self._states.pop(0)
        hosts = (HostStatus("dbserver-a", state, self._failed if ask_servers else ()),)
        return LabStatus("t", "standin", WHOLE, hosts, "dbserver-a", ("appserver-1",), ("appserver-1",))


@pytest.fixture(autouse=True)
def _sound_cluster(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lab.rehearsals.steady.cluster_concerns", lambda host, brief: [])


def test_while_a_server_is_missing_nothing_is_run_on_the_others() -> None:
    """A look at everything costs a small machine the second that the booting server needs."""
    lab = FakeLab(["exited", "exited", "running"])
    assert wait_steady(cast(Lab, lab), 10) == []
    assert lab.closely == [False, False, False, True]


def test_what_only_a_close_look_shows_is_seen_before_it_is_steady() -> None:
    lab = FakeLab(["running"], failed=("chrony.service",))
    assert wait_steady(cast(Lab, lab), 0) == ["dbserver-a is running, chrony.service"]
    assert lab.closely == [False, True]


def test_nobody_waits_for_what_only_a_person_changes(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("lab.rehearsals.steady.cluster_concerns", lambda host, brief: [f"{host.name}: {NO_FENCING}"])
    lab = FakeLab(["running"], failed=(NO_FENCING,))
    assert wait_steady(cast(Lab, lab), 0) == [f"dbserver-a is running, {NO_FENCING}"]
    assert lab.closely == [False, True]


@pytest.mark.parametrize(("states", "looks"), [(["running"], 6), (["exited", "running"], 3)], ids=["all well", "seen"])
def test_only_a_cluster_that_may_not_have_noticed_yet_is_waited_for(
    states: list[str], looks: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A second between two looks, by a clock that costs no time."""
    now = [0.0]
    monkeypatch.setattr("lab.rehearsals.steady.time.monotonic", lambda: now[0])
    monkeypatch.setattr("lab.waiting._sleep", lambda seconds, what: now.__setitem__(0, now[0] + seconds))
    lab = FakeLab(states)
    assert wait_steady(cast(Lab, lab), 60, hold=5) == []
    assert lab.closely == [*[False] * looks, True]
