"""Every drill can be solved as its file says, and its wrong way does not count."""

from __future__ import annotations

import pytest

from lab.core.settings import runs_root_folder
from lab.replica.provision import Lab
from lab.training.drills.drill import TraineeAction, get_drill_by_name, read_drills
from lab.training.drills.selftest import try_wrong_actions_then_solution
from tests.conftest import say

pytestmark = pytest.mark.lab
# An application server, a full disk, and the cluster: in one session the desks open, and the data are compared, once.
TOGETHER = ("back-from-lunch", "no-room", "green-lamps")


def test_three_drills_can_be_solved(steady_lab: Lab) -> None:
    first, *more = map(get_drill_by_name, TOGETHER)
    assert try_wrong_actions_then_solution(steady_lab, first, say, *more) == []
    assert list((runs_root_folder() / "drills").glob("*/*/run.json")), "its run is kept apart from the rehearsals'"


@pytest.mark.thorough  # more than a minute each
@pytest.mark.parametrize("name", [drill.id for drill in read_drills() if drill.id not in TOGETHER])
@pytest.mark.catalogue("drill")
def test_a_drill_can_be_solved(steady_lab: Lab, name: str) -> None:
    assert try_wrong_actions_then_solution(steady_lab, get_drill_by_name(name), say) == []


@pytest.mark.thorough
@pytest.mark.catalogue("drill")
def test_sending_the_engineer_everywhere_does_not_pass(steady_lab: Lab) -> None:
    servers = ("appserver-1", "appserver-2", "other", "struck")
    everywhere = [TraineeAction(call=f"{server} power-supply") for server in servers]
    (problem,) = try_wrong_actions_then_solution(
        steady_lab, get_drill_by_name("nobody-noticed").model_copy(update={"solution": everywhere}), say
    )
    assert "gets 50 points" in problem
