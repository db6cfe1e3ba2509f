"""The lab's own procedures for the standby: how they are marked, who owes them, and how a repetition is judged."""

from pathlib import Path

import pytest

from lab.core.text import Language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import Limits
from lab.plan.words import format_procedure_list
from lab.results.checkers.procedure import check_steps_in_order
from lab.results.metadata import parse_metadata
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.stored_values import make_entry


def test_only_the_standbys_clauses_are_marked_as_the_labs_own() -> None:
    for name, text in read_emergency_plan().clause_texts_by_id().items():
        assert name.startswith("dr-") == ("added by the lab" in text["en"]) == ("本工具补充" in text["zh"])


@pytest.mark.parametrize("settings, owed", [("name: x", False), ("standby: false", False), ("standby: true", True)])
def test_a_site_owes_the_procedures_only_if_it_has_a_standby(tmp_path: Path, settings: str, owed: bool) -> None:
    (tmp_path / "site.yml").write_text(settings)
    plan = read_emergency_plan(site_plan=tmp_path / "plan")
    assert ("dr-failover-A" in plan.clause_texts_by_id()) == owed
    assert ("dr-" in "".join(format_procedure_list(plan, Language.EN))) == owed
    assert (plan.hash == read_emergency_plan().hash) == owed


@pytest.mark.parametrize("repeated, passes", [("ABC", True), ("AC", False), ("ACB", False), ("ABBC", False)])
def test_a_repeated_procedure_needs_each_step_once_and_in_order(repeated: str, passes: bool) -> None:
    timeline = tuple(
        make_entry(time, "step", "", f"dr-switchover-{letter}", time + 1, {"status": "ok", "repetition": int(time > 2)})
        for time, letter in enumerate("ABC" + repeated)
    )
    run = RunData(
        parse_metadata({"owed": {"procedure": [step.clause for step in timeline[:3]]}}), Limits(), timeline=timeline
    )
    assert check_steps_in_order(run).verdict is (Outcome.PASS if passes else Outcome.FAIL)
