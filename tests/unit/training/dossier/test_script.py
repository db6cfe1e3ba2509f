"""The commands in form 05, the script of a rehearsal."""

from unittest.mock import Mock

import pytest

from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import Limits
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData
from lab.training.dossier.plan_forms import _list_commands_of_run
from tests.stored_values import make_entry


@pytest.mark.parametrize("way_out, directions", [("dr-failover-G", ["main"]), ("dr-switchover-C", ["dr", "main"])])
def test_a_switchover_has_the_directions_that_the_run_took(way_out: str, directions: list[str]) -> None:
    timeline = (
        make_entry(1, "step", "", way_out, 3, {}),
        make_entry(2, "address_change", "", "", None, {"desks_of": "appserver-1", "to": "standby-appserver"}),
        make_entry(4, "step", "", "dr-switchover-C", 6, {}),
        make_entry(5, "address_change", "", "", None, {"desks_of": "appserver-1", "to": "appserver-1"}),
    )
    summary = Mock(run_data=RunData(RunMetadata(), Limits(), timeline=timeline))
    commands = _list_commands_of_run(summary, read_emergency_plan().clause("dr-switchover-B"))
    assert [command.run.split()[3] for command in commands if "--to" in command.run] == directions
