"""A custom site's plan: the sample's, with clauses changed, added and removed."""

import shutil
from pathlib import Path

import pytest

from lab.cli.options import Options
from lab.cli.site_check import find_plan_drill_and_form_errors
from lab.core.text import Language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.commands import playbook_tags_of_non_excluded_steps
from lab.plan.runbook import Runbook
from lab.rehearsal.suites.coverage import coverage_claimed_by_tests
from lab.rehearsal.suites.session import collect_rehearsals
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE
from lab.training.drills.course import supported_drills
from lab.training.drills.drill import get_drill_by_name

SAMPLE, PLAN = read_emergency_plan(), read_emergency_plan(site_plan=EXAMPLE / "plan")


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """Provide a folder with the example's plan and operations, to be changed."""
    for part in ("plan", "operations", "drills"):
        shutil.copytree(EXAMPLE / part, tmp_path / part)
    return tmp_path


def test_the_examples_plan_is_covered_except_where_it_has_no_checker_or_script() -> None:
    plan = [
        item for item in coverage_claimed_by_tests(PLAN, collect_rehearsals(EXAMPLE), EXAMPLE) if not item.clause.struck
    ]
    uncovered = [item.clause.id for item in plan if not item.is_rehearsed_and_checked]
    needs_application = [item.clause.id for item in plan if item.clause.procedure == "3.1.2-appservers"]
    assert uncovered == [*needs_application, "3.2.1-G", "3.2.1-M", "3.2.1-P", "3.3.1-B"]
    assert "5.1-standby-C" in {item.clause.id for item in plan}
    assert list(find_plan_drill_and_form_errors(EXAMPLE)) == []


@pytest.mark.parametrize("has_plan_folder", [False, True])
def test_one_paper_form_does_not_cover_the_departments_duties(site: Path, has_plan_folder: bool) -> None:
    shutil.copytree(EXAMPLE / "schema", site / "schema")
    shutil.copy(EXAMPLE / "site.yml", site)
    shutil.copy(EXAMPLE / "tnsnames.ora", site)
    shutil.rmtree(site / "plan")
    if has_plan_folder:
        (site / "plan").mkdir()
    coverage = coverage_claimed_by_tests(read_emergency_plan(site_plan=site / "plan"), collect_rehearsals(site), site)
    covered = {item.clause.id for item in coverage if item.is_rehearsed_and_checked}
    assert {"3.1-one-B", "3.3.1-H"} <= covered
    assert not {"3.2.1-K", "3.3.1-D", "4.2.1-1", "4.2.3-3"} & covered


def test_a_removed_step_is_neither_required_nor_run() -> None:
    before, after = (plan.procedures["3.1-one-node"] for plan in (SAMPLE, PLAN))
    owed = [scenario.clauses for scenario in collect_rehearsals(EXAMPLE) if "3.1-one-A" in scenario.clauses]
    assert owed
    assert all("3.1-one-F" in steps and "3.1-one-G" not in steps for steps in owed)
    assert playbook_tags_of_non_excluded_steps(before) == ()
    assert playbook_tags_of_non_excluded_steps(after) == ("always", "A", "B", "C", "D", "E", "F", "H")


def test_a_removed_procedure_is_not_rehearsed() -> None:
    assert "3.1.2-appservers" in {scenario.procedure for scenario in collect_rehearsals()}
    assert "3.1.2-appservers" not in {scenario.procedure for scenario in collect_rehearsals(EXAMPLE)}


def test_a_reworded_clause_keeps_its_position_and_behaviour(site: Path) -> None:
    (site / "plan" / "clauses" / "ours.yml").write_text(
        "section: '3.1'\nprocedure: 3.1-one-node\nlevel: 3\nclauses:\n"
        "  - {id: 3.1-one-E, kind: step, who: vendor-engineer, zh: 报修。}\n"
    )
    plan = read_emergency_plan(site_plan=site / "plan")
    assert [name for name in plan.clauses if not name.startswith("5.1-")] == list(SAMPLE.clauses)
    clause = plan.clause("3.1-one-E")
    assert clause.text.en == "报修。"
    assert clause.person == SAMPLE.clause("3.1-one-E").person


def test_the_runbook_gives_the_reason_and_the_command_of_the_sites_playbook() -> None:
    def book(name: str) -> str:
        return Runbook(
            PLAN, PLAN.procedure(name), Language.EN, Options(None).settings_for_new_lab(), on="replica"
        ).render_markdown()

    assert "Not in this hospital's plan: Our clients log on" in book("3.1-one-node")
    assert "lab/site/example/plan/playbooks/5.1-standby.yml -e failed_server=dbserver-a --tags C" in book("5.1-standby")


def test_a_custom_drill_is_offered_and_checked(site: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_SITE", str(EXAMPLE))
    drill = get_drill_by_name("quiet-lamp", supported_drills(read_site(EXAMPLE)))
    assert (drill.procedure, drill.title.zh) == ("5.1-standby", "A lamp has gone out")
    path = site / "drills" / "quiet-lamp.yml"
    path.write_text(path.read_text().replace("trouble:", "trouble_:"))
    (problem,) = find_plan_drill_and_form_errors(site)
    assert problem.startswith("drills/quiet-lamp.yml: unknown key 'trouble_'")


def test_paper_roles_must_exist_in_the_plan(site: Path) -> None:
    path = site / "operations" / "hire.sql"
    path.write_text(path.read_text().replace("paper: registration", "paper: registrar"))
    (problem,) = find_plan_drill_and_form_errors(site)
    assert problem.startswith("operations/hire.sql: paper: unknown role 'registrar'. Use one of automatic")


@pytest.mark.parametrize(
    ("file", "old", "new", "expected_text"),
    [
        ("struck.yml", "3.1-one-G", "3.1-one-Z", "plan/struck.yml: '3.1-one-Z' is neither a clause nor"),
        ("playbooks/5.1-standby.yml", "name: 5.1-standby-B", "name: B", "5.1-standby-B has no step: begin"),
        ("procedures/5.1-standby.yml", "no-failures", "no-luck", "5.1-standby.yml: there is no checker 'no-luck'"),
        (
            "clauses/5.1-standby.yml",
            "who: vendor",
            "who: vend",
            "plan/clauses/5.1-standby.yml: clauses[5.1-standby-B].who",
        ),
    ],
)
def test_an_error_is_one_line_that_names_the_file(
    site: Path, file: str, old: str, new: str, expected_text: str
) -> None:
    path = site / "plan" / file
    text = path.read_text(encoding="utf-8")
    assert old in text
    path.write_text(text.replace(old, new, 1), encoding="utf-8")
    (problem,) = find_plan_drill_and_form_errors(site)
    assert expected_text in problem
