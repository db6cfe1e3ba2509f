"""`lab verify` with a custom site: a replica with its schema and clients gets a migration."""

import re
import shutil
from pathlib import Path

import pytest
import yaml

from lab.cli import main
from lab.core.settings import make_settings
from lab.rehearsal.suites.session import collect_rehearsals
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.verify.answer.decision import GO, NO_GO
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.wording import list_reasons
from lab.verify.change.planned import read_planned_change_file
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.verification import verify_change
from tests.conftest import say
from tests.machine.test_migrations import copy_changes_with_tools
from tests.replica import test_merge_script as merging
from tests.replica.test_own_site import WORKLOAD
from tests.replica.test_vendor_applications import create_war_site
from tests.unit.verify.test_pull_request import commit

pytestmark = [pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(3600)]  # some minutes each
NAME = "own-verified"
OWN_APPLICATION = Path(__file__).parent / "own_application"
CHANGE = "sql: there.sql\nback: {sql: back.sql}\n"


@pytest.fixture(scope="module")
def folder(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Provide the example; how long an outage lasts on this machine does not matter."""
    place = tmp_path_factory.mktemp("verified") / "clinic"
    create_site_folder_from_example(place, {**default_settings_for_new_site(place), "rto_s": "3600"})
    return place


def verified(folder: Path, there: str, back: str, runs: Path) -> ChangeVerificationReport:
    """Verify a change with one run per side."""
    (folder / "change.yml").write_text(CHANGE)
    (folder / "there.sql").write_text(there)
    (folder / "back.sql").write_text(back)
    site, change = read_site(folder), read_planned_change_file(folder / "change.yml")
    scenarios = [
        scenario.without_optional_runbook()
        for scenario in collect_rehearsals(folder)
        if scenario.matches_filters((), "power-loss", "active")
    ]
    return verify_change(
        change, RehearsalPlan(scenarios), site.apply_to_settings(make_settings(NAME, size="tiny")), say
    )


def test_a_harmless_migration_is_not_refused(folder: Path, runs: Path) -> None:
    report = verified(folder, "CREATE INDEX by_name ON employees (name);", "DROP INDEX by_name;", runs)
    assert not report.decision.causes
    assert report.compared_count > 100
    assert report.decision.answer == GO, list_reasons(report)
    made = (run for series in report.runs.compared[0].series.values() for run in series)
    assert all('"own-checks"' in Path(run.folder, "verdict.json").read_text() for run in made)


def test_a_migration_that_breaks_a_site_rule_is_refused_by_rule_name(folder: Path, runs: Path) -> None:
    moved = "UPDATE employees SET department_id = MOD(department_id, 8) + 1;"
    report = verified(folder, moved, moved, runs)
    assert report.decision.answer == NO_GO, list_reasons(report)
    assert "half-done.sql" in list_reasons(report)[0], list_reasons(report)
    assert not any(
        "own-checks" in run.failures for step in (report.runs.latency, *report.runs.compared) for run in step.before
    )


def test_a_release_that_forgets_what_it_acknowledged_is_refused(folder: Path, runs: Path) -> None:
    """The release is of the site's application and changes only the application servers."""
    own = folder.with_name("applied")
    shutil.copytree(folder, own)
    shutil.copytree(OWN_APPLICATION, own, dirs_exist_ok=True)
    with (own / "site.yml").open("a", encoding="utf-8") as file:
        file.write("application: {start: python3 server.py, health: /health}\n" + WORKLOAD)
    program = (own / "application" / "server.py").read_text()
    (own / "next").mkdir()
    (own / "next" / "server.py").write_text(program.replace("connection.commit()", "connection.rollback()"))
    (own / "change.yml").write_text("release: next\n")
    site = read_site(own)
    change = read_planned_change_file(own / "change.yml", site)
    scenarios = [scenario for scenario in collect_rehearsals(own) if scenario.matches_filters((), "kill-ce00")]
    report = verify_change(
        change, RehearsalPlan(scenarios), site.apply_to_settings(make_settings(NAME, size="tiny")), say
    )
    assert report.decision.answer == NO_GO, list_reasons(report)
    assert "posting" in list_reasons(report)[0], list_reasons(report)


def test_a_vendors_migration_without_a_way_back_is_go(tmp_path: Path, monkeypatch, capfd) -> None:
    """The site has a vendor's application and a standby. The migration has a key without an index, and a grant."""
    site = create_war_site(tmp_path)
    settings = site / "site.yml"
    settings.write_text(yaml.safe_dump(yaml.safe_load(settings.read_bytes()) | {"standby": True}))
    change = copy_changes_with_tools(tmp_path / "changes") / "vendor.yml"
    monkeypatch.setenv("LAB_SITE", str(site))
    capfd.readouterr()
    status = main(["verify", "--lab", NAME, str(change)])
    answer = capfd.readouterr()
    print(*answer)
    assert status == 0
    assert answer.out.startswith("GO  the change has no way back")
    assert "ACT_FK_TASK_WARD" in answer.out
    assert re.search("not tried: .*REPORTING", answer.out)
    assert re.search(r"3\.2\.1-emergency-server.* works", answer.out)


def test_a_commit_that_spoils_the_merge_is_refused(tmp_path: Path, monkeypatch, capfd) -> None:
    merging.write_site(site := tmp_path / "clinic")
    for total in (merging.ADD_TOTAL, merging.OVERWRITE_TOTAL):
        merging.write_file(site / "emergency/merge.sql", total + merging.JOURNAL + merging.PAYMENTS)
        commit(site, "git init -q")
    monkeypatch.setenv("LAB_SITE", str(site))
    status, answer = main(["verify", "--lab", NAME, "--against", "HEAD~1"]), capfd.readouterr()
    print(*answer)
    assert status == 1
    assert answer.out.startswith("NO-GO")
    assert "tills.total" in answer.out.partition("\n\n")[0]


def test_a_pull_request_that_slows_the_failover_is_refused(tmp_path: Path, monkeypatch, capfd) -> None:
    """Its time-out is just below the RTO, so only a rehearsal can show the harm."""
    site = tmp_path / "clinic"
    create_site_folder_from_example(site, default_settings_for_new_site(site))
    shutil.copytree(OWN_APPLICATION, site, dirs_exist_ok=True)
    with (site / "site.yml").open("a", encoding="utf-8") as file:
        file.write(WORKLOAD)
    commit(site, "git init -q; echo 'application: {start: python3 server.py, health: /health}' >>site.yml")
    commit(site, "sed -i 's/token: .*/token: 9900/' site.yml; echo >>application/server.py")
    commit(site, "echo 'CREATE INDEX by_name ON employees (name);' >schema/090_index.sql")
    monkeypatch.setenv("LAB_SITE", str(site))
    status, answer = main(["verify", "--lab", NAME, "--changed-since", "HEAD~2"]), capfd.readouterr()
    print(*answer)
    assert status == 1
    assert answer.out.startswith("NO-GO  the outage is too long")
