"""The order of the reboots, what counts as lost in one, and when the pair is redundant."""

from unittest.mock import MagicMock

import pytest

from lab.core.problems import Code
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.verify.replica.maintenance import can_cluster_fail_over
from lab.verify.replica.reboots import (
    ServerStateTracker,
    describe_lost_changes,
    describe_units_not_started,
    plan_reboot_rounds,
)

NODE = '<node online="true" standby="false" maintenance="false" shutdown="false" pending="false"/>'
STATUS = f'<r><nodes>{NODE * 2}</nodes><group id="g-db"><resource managed="true"/></group><bans></bans></r>'


def test_redundant_servers_never_reboot_together_and_the_active_node_is_last() -> None:
    topology = read_topology(LabSettings())
    hosts = {"dbserver-a", "dbserver-b", "emergency-server", "appserver-1", "appserver-2", "bmc-dbserver-a"}
    rounds = [["dbserver-b", "appserver-1"], ["emergency-server", "appserver-2"], ["dbserver-a"], ["bmc-dbserver-a"]]
    assert plan_reboot_rounds(topology, hosts, "dbserver-a") == rounds
    assert plan_reboot_rounds(topology, set(), "dbserver-a") == []


@pytest.mark.parametrize(
    ("values", "lost"),
    [("a b a", 1), ("a b b", 0), ("a a b", 0), ("- b -", 1), ("active - active", 1), ("- failed -", 0)],
)
def test_a_change_is_lost_if_the_original_value_returns(values: str, lost: int) -> None:
    states = ({} if value == "-" else {"setting": value} for value in values.split())
    assert len(describe_lost_changes("host", *states)) == lost


@pytest.mark.parametrize(
    ("values", "missing"), [("active -", 1), ("- failed", 1), ("failed failed", 0), ("- active", 0)]
)
def test_a_unit_is_reported_if_the_reboot_stopped_it(values: str, missing: int) -> None:
    states = ({} if value == "-" else {"unit a.service": value} for value in values.split())
    assert len(describe_units_not_started("host", *states)) == missing


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ('online="true', 'online="false'),
        ('standby="false', 'standby="true'),
        ('managed="true', 'managed="false'),
        ("<bans>", '<bans><ban resource="g-db"/>'),
    ],
)
def test_the_pair_is_not_redundant_if_the_database_cannot_move(old: str, new: str) -> None:
    assert can_cluster_fail_over(STATUS)
    assert not can_cluster_fail_over(STATUS.replace(old, new, 1))


@pytest.mark.parametrize(
    ("problem", "is_due"),
    [
        (Code.UNIT_STOPPED("hardening.service"), True),
        (Code.UNIT_STOPPED("audit.timer"), True),
        (Code.UNIT_STOPPED("corosync.service"), False),
        (Code.UNIT_FAILED("hardening.service"), False),
    ],
)
def test_only_a_new_unit_may_wait_for_the_next_boot(monkeypatch: pytest.MonkeyPatch, problem, is_due: bool) -> None:
    monkeypatch.setattr(ServerStateTracker, "_read_all_servers", lambda _: {"": {"unit corosync.service": "active"}})
    tracker = ServerStateTracker(MagicMock())
    assert tracker.is_awaiting_boot(problem) is bool(tracker.awaiting_boot) is is_due
    tracker.rebooted.append(problem.host)
    assert not tracker.is_awaiting_boot(problem)
