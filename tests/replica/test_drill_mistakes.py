"""Drills as trainees really do them: "off and on", stopping working desks, and the whole printed runbook."""

from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any

import pytest

from lab.core.errors import TimedOut
from lab.core.text import Language
from lab.core.wait import deliberate_sleep, wait_until
from lab.provision.hospital import SiteReplica
from lab.replica.faults.processes import is_running
from lab.training.drills.debrief import build_debriefing_text
from lab.training.drills.drill import TraineeAction, get_drill_by_name, read_drills
from lab.training.drills.launcher import start_drill_in_background, wait_for_drill_result
from lab.training.drills.selftest import perform_trainee_action
from lab.training.drills.state import DrillState
from lab.training.drills.stops import MAX_STOP_S
from tests.conftest import say

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
TOO_LONG_S = 2 * MAX_STOP_S
REPAIRED_BY_REBOOT = ("back-from-lunch", "both-dark")
REBOOTED = [*(drill.id for drill in read_drills() if drill.course), "no-room", "hotfix", "ping-works"]
FIREWALL = "nft 'table inet oops { chain c { type filter hook input priority 0; tcp dport 80 drop; }; }'"
# The drill, the mistake, and its undoing.
MISTAKES = {
    "healthy-node-off": ("nobody-noticed", {"power": "other off"}, {"power": "other on"}),
    "http-server-stopped": (
        "red-lamp",
        {"at": "appserver-1", "do": "systemctl stop haproxy"},
        {"at": "appserver-1", "do": "systemctl start haproxy"},
    ),
    "sent-to-the-faulty-server": ("closed-door", {"tell": "appserver-2 struck"}, {"tell": "appserver-2 appserver-2"}),
    "only-node-banned": (
        "green-lamps",
        {"at": "other", "do": "crm_resource --ban -r g-db -N {other}"},
        {"at": "other", "do": "crm_resource --clear -r g-db -N {other}"},
    ),
    "firewall": (
        "back-from-lunch",
        {"at": "appserver-1", "do": FIREWALL},
        {"at": "appserver-1", "do": "nft delete table inet oops"},
    ),
}


class Trainee:
    """A trainee in a drill that has just begun."""

    def __init__(self, lab: SiteReplica, name: str) -> None:
        self.lab = lab
        self.drill = get_drill_by_name(name)
        self.state = DrillState.for_lab(lab.settings)
        start_drill_in_background(lab, self.drill, {"who": ""}, Language.EN, say)
        self.names = self.state.read_drill_json()["names"]

    def do(self, *actions: TraineeAction) -> None:
        for action in actions:
            perform_trainee_action(self.lab, self.state, action, self.names)

    def finish(self) -> tuple[dict[str, Any], str]:
        """End the drill once it is solved, and return its result and its debriefing."""
        wait_until(lambda: self.state.send_request("done")["solved"], 180, "the repair", interval=1)
        result = wait_for_drill_result(self.state)
        debriefing = build_debriefing_text(self.drill, self.state.read_drill_json() | result)
        say(debriefing.partition("\nCause")[0])
        return result, debriefing


Begin = Callable[[str], Trainee]


@pytest.fixture
def begin(steady_lab: SiteReplica) -> Iterator[Begin]:
    yield lambda name: Trainee(steady_lab, name)
    state = DrillState.for_lab(steady_lab.settings)
    if state.is_attempt_in_progress():
        state.send_request("stop")
        wait_for_drill_result(state)


@pytest.mark.table
@pytest.mark.parametrize("mistake", MISTAKES)
def test_stopping_working_desks_fails(begin: Begin, mistake: str) -> None:
    name, action, undoing = MISTAKES[mistake]
    trainee = begin(name)
    trainee.do(TraineeAction(**action))
    deliberate_sleep(TOO_LONG_S)
    trainee.do(TraineeAction(**undoing), *trainee.drill.solution)
    result, debriefing = trainee.finish()
    assert result["solved"]
    assert not result["passed"]
    assert debriefing.startswith("Failed: you caused an outage")
    assert "call: the system is down" in debriefing
    assert "not affected" not in debriefing


def test_the_whole_runbook_passes_where_it_is_not_required(begin: Begin) -> None:
    trainee = begin("nobody-noticed")
    backup, stop, *later_steps = get_drill_by_name("by-the-book").solution
    trainee.do(backup, stop)
    deliberate_sleep(TOO_LONG_S)
    trainee.do(*later_steps)
    result, debriefing = trainee.finish()
    assert result["passed"]
    assert "this drill allows it" in debriefing


@pytest.mark.table
@pytest.mark.parametrize("name", REBOOTED)
def test_off_and_on_solves_only_what_it_really_repairs(begin: Begin, name: str) -> None:
    trainee = begin(name)
    servers = "struck struck2" if name == "both-dark" else "struck"
    trainee.do(TraineeAction(power=f"{servers} off"), TraineeAction(power=f"{servers} on"))
    if name not in REPAIRED_BY_REBOOT:
        boot_s = TOO_LONG_S if is_running(trainee.lab, trainee.names["struck"]) else 1
        with suppress(TimedOut):
            wait_until(lambda: trainee.state.send_request("check")["solved"], boot_s, "a repair", interval=5)
            pytest.fail("off and on has solved it")
        if name == "standing-by":  # after its boot, a node waits for its partner: the engineer must come first
            end_standby, call = trainee.drill.solution
            trainee.do(call, TraineeAction(at=end_standby.at, until=end_standby.do))
        else:
            trainee.do(*trainee.drill.solution)
    result, _debriefing = trainee.finish()
    assert result["solved"]
    assert result["passed"] or name == "no-room"  # there, the server had been serving
