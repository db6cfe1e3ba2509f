"""Every drill can be solved as its file says, and its wrong way does not count."""

import re
import shlex

import pytest

from lab.core.capabilities import CAPABILITIES
from lab.core.settings import runs_root_folder
from lab.provision.hospital import SiteReplica
from lab.training.drills.drill import Drill, TraineeAction, get_drill_by_name, read_drills
from lab.training.drills.selftest import try_wrong_actions_then_solution
from tests.conftest import say

pytestmark = pytest.mark.lab
# An application server, a full disk, and the cluster: in one session the desks open, and the data are compared, once.
TOGETHER = ("back-from-lunch", "no-room", "green-lamps")
LAGGING_STANDBY = "before-the-move"


def add_diagnosis_from_hints(drill: Drill) -> Drill:
    """Return the drill with a solution that waits for the hints' SQL and log to show the fault, and then the repair."""
    hints = " ".join(hint.en for hint in drill.hints)
    lags, destination = (f"sqlplus -s / as sysdba <<<{shlex.quote(sql)}" for sql in re.findall("`(SELECT .*?)`", hints))
    (log,) = re.findall("`(tail .*?)`", hints)
    small, large = "[+]00 00:00:0[0-9]", "[+]00 00:(00:[1-5]|0[1-9])"

    def expect(at: str, command: str, pattern: str) -> TraineeAction:
        return TraineeAction(at=at, until=f"{command} | tr -s '[:space:]' ' ' | grep -E '{pattern}'")

    def diagnose(apply_lag: str, recovery_mode: str, last_entry: str) -> list[TraineeAction]:
        return [
            expect("standby-server", lags, f"transport lag {small} apply lag {apply_lag}"),
            expect("active", destination, f"VALID {recovery_mode}"),
            expect("standby-server", f"{log} | grep 'Redo apply' | tail -n 1", last_entry),
        ]

    before, after = diagnose(large, "IDLE", "stopped"), diagnose(small, "MANAGED REAL TIME APPLY", "started")
    return drill.model_copy(update={"solution": [*before, *drill.solution, *after]})


def test_three_drills_can_be_solved(steady_lab: SiteReplica) -> None:
    first, *more = map(get_drill_by_name, TOGETHER)
    assert try_wrong_actions_then_solution(steady_lab, first, say, *more) == []
    assert list((runs_root_folder() / "drills").glob("*/*/run.json")), "its run is kept apart from the rehearsals'"


@pytest.mark.table
@pytest.mark.thorough  # more than a minute each
@pytest.mark.parametrize("name", [drill.id for drill in read_drills() if drill.id not in TOGETHER])
@pytest.mark.catalogue
def test_a_drill_can_be_solved(steady_lab: SiteReplica, name: str) -> None:
    drill = get_drill_by_name(name)
    if name == LAGGING_STANDBY and CAPABILITIES[steady_lab.settings.engine].data_guard_views:
        drill = add_diagnosis_from_hints(drill)
    assert try_wrong_actions_then_solution(steady_lab, drill, say) == []


@pytest.mark.thorough
@pytest.mark.catalogue
def test_sending_the_engineer_everywhere_does_not_pass(steady_lab: SiteReplica) -> None:
    servers = ("appserver-1", "appserver-2", "other", "struck")
    everywhere = [TraineeAction(call=f"{server} power-supply") for server in servers]
    (problem,) = try_wrong_actions_then_solution(
        steady_lab, get_drill_by_name("nobody-noticed").model_copy(update={"solution": everywhere}), say
    )
    assert "gets 50 points" in problem
