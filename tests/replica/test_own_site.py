"""The example of your hospital, which shares nothing with the sample, with an application of its own: from the
folder to the verdict."""

import io
import re
import shutil
import subprocess
import tarfile
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.dump import DATA_PUMP_DIR
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import RunResult
from lab.results.history import first_success_per_operation, load_write_request_records
from lab.services.emergency.datapump import SYSDBA
from lab.site.dump_file import CIPHER
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.training.drills.drill import get_drill_by_name
from lab.training.drills.selftest import try_wrong_actions_then_solution
from tests.conftest import NAME, say
from tests.mutants.catalogue import read_mutants
from tests.mutants.stored_runner import judge_mutants

from .conftest import perform

pytestmark = [pytest.mark.thorough, pytest.mark.timeout(1800)]
OWN_APPLICATION = Path(__file__).parent / "own_application"
WORKLOAD = "workload: {users: 2, hosts: [staff.example.org], kept: SELECT file_no FROM postings}\n"
OPERATIONS = ("hire", "transfer", "posting")


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SiteReplica]:
    """Provide a replica with the example's schema, two operations done at the database, and one by the application."""
    folder = tmp_path_factory.mktemp("own") / "clinic"
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    shutil.copytree(OWN_APPLICATION, folder, dirs_exist_ok=True)
    with (folder / "site.yml").open("a", encoding="utf-8") as file:
        file.write("application: {start: python3 server.py, health: /health}\n" + WORKLOAD)
    own = SiteReplica(read_site(folder).apply_to_settings(make_settings(f"{NAME[:16]}-own", size="tiny")))
    replicas.up(own, say, new_data=True)
    yield own
    replicas.down(own)


@pytest.fixture(autouse=True)
def chosen(lab: SiteReplica, runs: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Select the site and its plan, as `lab --site` does."""
    monkeypatch.setenv("LAB_SITE", lab.settings.site)


def rehearsed(lab: SiteReplica, procedure: str, trigger: str, target: str) -> RunResult:
    """Run the plan's rehearsal with the site's clients and assert that it passes."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_SITE", lab.settings.site)
        (run,) = perform(lab, f"{procedure}: {trigger}, {target}")
    assert [(finding.checker, finding.summary) for finding in run.verdict.findings if finding.prevents_pass] == []
    return run


@pytest.fixture(scope="module")
def run(lab: SiteReplica, runs: Path) -> RunResult:
    """The server with the database loses its power; then the plan's steps."""
    return rehearsed(lab, "3.1-one-node", "power-loss", "active")


def test_nothing_is_lost_when_the_server_loses_its_power(run: RunResult) -> None:
    assert run.verdict.figures["outage_s"] > 0
    counted = run.verdict.finding_of_checker("workload-ran")
    asked = {f"database {name}" for name in OPERATIONS[:2]} | {f"appserver-{number} POST posting" for number in (1, 2)}
    assert counted
    assert set(counted.figures) == asked


@pytest.mark.catalogue
def test_the_clients_of_an_application_server_that_fails_move_to_the_other_one(
    lab: SiteReplica, run: RunResult
) -> None:
    moved = rehearsed(lab, "3.1.2-appservers", "power-loss", "appserver-1").verdict.finding_of_checker("desks-moved")
    assert moved
    assert moved.figures["moves"]


@pytest.mark.catalogue
def test_emergency_data_is_merged_into_the_main_database(lab: SiteReplica, run: RunResult) -> None:
    done = rehearsed(lab, "3.2.1-emergency-server", "power-loss", "everything")
    there = [
        record
        for record in load_write_request_records(done.path / "history.jsonl")
        if record.server == "emergency-server"
    ]
    assert {record.operation for record in there} >= {*OPERATIONS[:2], "POST posting"}
    assert (opened := done.verdict.finding_of_checker("emergency-opened"))
    assert opened.figures["opening_s"] > 0


@pytest.mark.catalogue
def test_paper_forms_reach_the_main_database(lab: SiteReplica, run: RunResult) -> None:
    done = rehearsed(lab, "3.3.1-desktop", "cut-lan", "everything")
    assert (
        sum(
            record.server == "paper"
            for record in first_success_per_operation(load_write_request_records(done.path / "history.jsonl"))
        )
        == 5
    )


@pytest.mark.catalogue
def test_nightly_faults_still_leave_a_copy_of_the_sites_schema(lab: SiteReplica, run: RunResult) -> None:
    rehearsed(lab, "3.2.1-nightly-copy", "failed copies", "emergency-server")


def test_a_planted_error_is_reported_with_its_operation(run: RunResult) -> None:
    results = judge_mutants([run.path], [mutant for mutant in read_mutants() if mutant.site])
    results = [result for result in results if result.run]  # with an application, its tables are not compared
    keys = {record.key for record in load_write_request_records(run.path / "history.jsonl")}
    # An operation that never writes is wrong in every request, so it is reported by its name, not by one key.
    names = {f"`{name}`" for name in OPERATIONS}
    expected = {"operations-wrote": names, "own-checks": keys, "nothing-doubled": keys, "lost-operations": keys}
    assert sorted(result.mutant.checker for result in results) == sorted(expected)
    for result in results:
        assert result.killed, result
        assert expected[result.mutant.checker] & set(result.said.split()), result.said


@pytest.mark.parametrize("name", ["gone-quiet", "closed-door", "quiet-lamp"])
@pytest.mark.catalogue
def test_a_drill_can_be_solved_with_custom_clients(lab: SiteReplica, run: RunResult, name: str) -> None:
    assert try_wrong_actions_then_solution(lab, get_drill_by_name(name), say) == []


def test_a_data_pump_file_is_a_schema_too_and_no_copy_of_it_stays(
    lab: SiteReplica, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LAB_DUMP_PASSWORD", "one's own")
    folder, server = tmp_path / "real", str(lab.find_active_node())
    create_site_folder_from_example(folder, {**default_settings_for_new_site(folder), "owner": "CLINIC"})
    for script in (folder / "schema").iterdir():
        script.unlink()
    with (folder / "site.yml").open("a", encoding="utf-8") as file:
        file.write("exported: STAFF\n")
    ours = "exclude=TABLE:\"= 'LAB_OPERATIONS'\""
    words = [SYSDBA, "schemas=STAFF", "directory=DATA_PUMP_DIR", "dumpfile=real.dmp", "nologfile=y", ours]
    lab.exec(server, ["expdp", *words], timeout=300)
    chunks, _ = lab.container(server).get_archive(f"{DATA_PUMP_DIR}/real.dmp")
    with tarfile.open(fileobj=io.BytesIO(b"".join(chunks))) as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # Debian 12's Python has none
        archive.extractall(folder / "schema")
    subprocess.run([*CIPHER, "-in", "real.dmp", "-out", "real.dmp.enc"], cwd=folder / "schema", check=True)
    (folder / "schema" / "real.dmp").unlink()
    lab.exec(server, ["rm", f"{DATA_PUMP_DIR}/real.dmp"])
    database, told = SiteReplica(replace(lab.settings, site=str(folder))).database, list[str]()
    database.prepare_schema(told.append, recreate_outdated=True)
    assert re.search(r"real.dmp.enc held \d{3,} rows in [3-9] tables", told[-1])
    database.check_operations(say)
    kept = lab.exec(server, ["ls", DATA_PUMP_DIR]).stdout.split()
    assert all(name.startswith("backup-") for name in kept if name.endswith(".dmp")), "of the plan's first step"
