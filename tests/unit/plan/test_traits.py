"""The framework does not branch on the plan's ids; traits.yml says what differs."""

import fnmatch
import re
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.plan.catalogue import read_emergency_plan

PLAN = read_emergency_plan()
FRAMEWORK = ("cli", "core", "measure", "plan", "rehearsal", "health", "results/report", "training", "verify")
NAME_THEIR_PROCEDURES = {
    # the simulated staff
    *(f"rehearsal/systems/{name}.py" for name in ("disk_array", "emergency/day", "offline")),
    "rehearsal/systems/standby/site.py",
    # the training on the fallback systems and the second site
    *("training/drills/emergency_day.py", "training/drills/fallback.py", "training/drills/session.py"),
    *("training/exercises/programme.py", "training/exercises/role_cards.py"),
    "plan/paper/pack.py",  # the forms for the work on paper
    "health/check.py",  # each check declares the procedures that need it
}
SECTIONS = "|".join(re.escape(clause.section) for clause in PLAN.clauses.values() if clause.section[0].isdigit())
PLAN_ID = re.compile(
    rf"""["'](?:(?:{SECTIONS})(?:-[\w.{{}}-]*|\.)?|dr-[\w{{}}-]*)["']"""  # an id, or its beginning
    r"|(?:procedure|clause)(?:\.id)?(?: (?:==|!=|in|not in) |\.startswith)\(?(?:\w+\.)?[A-Z_]{2,}\b"  # a constant
)


@pytest.mark.style
def test_only_the_code_for_particular_procedures_names_them() -> None:
    paths = [path for folder in FRAMEWORK for path in (PROJECT / "lab" / folder).rglob("*.py")]
    found = {str(path.relative_to(PROJECT / "lab")) for path in paths if PLAN_ID.search(path.read_text("utf-8"))}
    assert found == NAME_THEIR_PROCEDURES, "say what differs in lab/plan/traits.yml"


@pytest.mark.parametrize(
    "planted",
    ['name.startswith("3.1.2-")', 'performs("dr-")', '{"3.2.1-G": 1}', 'section == "3.2.1"', "procedure == FAILOVER"],
)
def test_a_branch_on_an_id_is_found(planted: str) -> None:
    assert PLAN_ID.search(planted)


def test_every_pattern_matches_something_in_the_plan() -> None:
    ids = [*PLAN.procedures, *PLAN.clauses]
    assert [pattern for pattern, _ in PLAN.traits_by_pattern if not fnmatch.filter(ids, pattern)] == []


def test_a_site_overrides_single_traits_and_that_changes_its_plan(tmp_path: Path) -> None:
    (tmp_path / "traits.yml").write_text("3.1.2-*: {starts_in_outage: 3}")
    plan, name = read_emergency_plan(site_plan=tmp_path), "3.1.2-appservers"
    assert plan.traits(name) == PLAN.traits(name).model_copy(update={"starts_in_outage": 3})
    assert plan.hash != PLAN.hash
