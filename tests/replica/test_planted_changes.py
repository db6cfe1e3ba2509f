"""`lab verify` refuses harmful changes with the reason in its first line, and not a harmless one."""

import re
import shutil
from dataclasses import replace
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.settings import PROJECT, make_settings
from lab.site.loader import read_site
from lab.site.production import production_timeout_variables
from lab.verify.answer.decision import GO, NO_GO, UNDECIDED
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.wording import list_reasons, list_untested_parts
from lab.verify.change.planned import PlannedProductionChange, read_planned_change_file
from lab.verify.change.sql import read_change_script
from lab.verify.checks.coverage import NO_TRACE
from lab.verify.selection.impact import select_rehearsals_for_change
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.verification import verify_change
from tests.bench import judged_commits
from tests.conftest import say
from tests.docs.examples import save_examples
from tests.machine.test_migrations import copy_changes_with_tools
from tests.replica.test_login_application import write_site
from tests.unit.verify.test_recorded import FIRST_LINES, find_change

pytestmark = [
    pytest.mark.lab,
    pytest.mark.thorough,
    pytest.mark.catalogue,
    pytest.mark.timeout(3600),
]
CHANGES = Path(__file__).parent / "changes"
NAME = "planted"


def verified(
    change: PlannedProductionChange, procedure: str, trigger: str, *, time_limits: bool = True
) -> ChangeVerificationReport:
    """Verify a change with one rehearsal."""
    settings = replace(make_settings(NAME), variables=production_timeout_variables(None))
    rehearsals = select_rehearsals_for_change(change, [procedure], trigger)
    plan = RehearsalPlan(rehearsals)
    if not time_limits:
        plan = RehearsalPlan([], once=[rehearsal.without_time_limits() for rehearsal in rehearsals])
    return verify_change(change, plan, settings, say)


def refused(change: PlannedProductionChange, procedure: str, trigger: str, why: str) -> None:
    report = verified(change, procedure, trigger)
    assert report.decision.answer == NO_GO, list_reasons(report)
    assert re.search(why, list_reasons(report)[0]), list_reasons(report)


@pytest.mark.table
@pytest.mark.parametrize("name", FIRST_LINES)
def test_the_commands_first_line_begins_with_the_cause(name: str, capfd) -> None:
    main(["verify", str(find_change(name)), "--lab", NAME])
    assert re.match(FIRST_LINES[name], capfd.readouterr().out)


def test_a_commit_that_keeps_the_database_without_a_lan_is_refused_with_its_file(tmp_path, monkeypatch):
    monkeypatch.setattr(judged_commits, "ANSWERS", tmp_path / "answers.json")
    assert main(["bench", "commits", "--only", "05"]) == 0
    ((answer,),) = judged_commits.read_answers().values()
    assert (answer.decision, answer.names_file) == ("NO-GO", True)


def test_slow_checks_are_refused_with_users_who_stay_logged_in(tmp_path: Path, monkeypatch, capfd) -> None:
    write_site(tmp_path / "clinic")
    monkeypatch.setenv("LAB_SITE", str(tmp_path / "clinic"))
    main(["verify", "--lab", NAME, str(CHANGES / "slow-checks.yml")])
    output = capfd.readouterr().out
    assert re.match(r"NO-GO  .*outage.*hang-ce00", output), output


@pytest.mark.table
@pytest.mark.parametrize("tool", ["flyway", "liquibase"])
def test_a_harmless_migration_is_go(tool: str, tmp_path: Path, capfd) -> None:
    main(["verify", "--lab", NAME, str(copy_changes_with_tools(tmp_path) / f"{tool}.yml")])
    assert capfd.readouterr().out.startswith("GO ")


def test_a_new_table_and_index_are_not_refused() -> None:
    report = verified(read_planned_change_file(CHANGES / "new-table.yml"), "3.1-one-node", "power-loss")
    assert "TABLE RECALLS" in list_untested_parts(report)[0]
    assert not report.decision.causes
    assert report.compared_count > 100
    assert report.decision.answer == GO, list_reasons(report)


def test_a_release_that_answers_errors_is_refused(tmp_path: Path) -> None:
    shutil.copytree(PROJECT / "lab", tmp_path / "lab", ignore=shutil.ignore_patterns("__pycache__"))
    charging = tmp_path / "lab" / "sample" / "his" / "charging.py"
    text = charging.read_text(encoding="utf-8")
    charging.write_text(text.replace("    for _ in range(2):\n", "    raise RuntimeError\n    for _ in range(2):\n"))
    refused(
        PlannedProductionChange("a broken release", release=tmp_path),
        "3.1.2-appservers",
        "kill-ce00",
        "broken release|charge",
    )


@pytest.mark.table
@pytest.mark.parametrize("name", ["token", "index", "logons"])
def test_documented_changes_apply_and_roll_back(name: str, tmp_path: Path) -> None:
    """The longer token delays the failover, and a NO-GO would skip the rollback."""
    save_examples("docs/how-to/verify.md", tmp_path)
    report = verified(
        read_planned_change_file(tmp_path / f"{name}.yml"), "3.1-one-node", "power-loss", time_limits=False
    )
    assert report.compared_count, list_reasons(report)
    assert not report.leftovers, list_reasons(report)
    assert NO_TRACE not in list_untested_parts(report), list_reasons(report)


@pytest.mark.table
@pytest.mark.parametrize(
    ("key", "text", "first"),
    [
        ("sql", "ALTER TABLE pateints ADD (remark VARCHAR2(9));", "ORA-00942"),
        ("sql", "CREATE PROCEDURE p IS BEGIN missing; END;", "PLS-00201"),
        ("playbook", "- {hosts: dbservers, tasks: [command: date -s +1min]}", "date: cannot set date"),
        ("playbook", "- {hosts: dbservers, tasks: [{command: date, when: false}]}", "No task ran"),
        ("playbook", "- {hosts: dbservers, tasks: [shell: pkill ora_pmon || true]}", "the change altered, restarted"),
    ],
)
def test_a_change_that_cannot_be_made_is_blamed_for_nothing(key: str, text: str, first: str, tmp_path: Path) -> None:
    (tmp_path / "it").write_text(text)
    part = read_change_script(tmp_path / "it", read_site(None)) if key == "sql" else tmp_path / "it"
    report = verified(PlannedProductionChange("a mistake", **{key: part}), "3.1-one-node", "power-loss")
    assert report.decision.answer == UNDECIDED, list_reasons(report)
    assert list_reasons(report)[0].startswith(first), list_reasons(report)
    assert not report.runs.latency.after, list_reasons(report)
