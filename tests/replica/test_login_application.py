"""A site whose only workload is a locustfile, for an application with a login and with errors inside HTTP 200."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.runner import rehearse
from lab.results.history import first_success_per_keyed_operation, read_ledger
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.verify.replica.trial_replica import make_scenario_without_fault
from tests.conftest import NAME, say

from .test_own_site import OWN_APPLICATION, WORKLOAD, rehearsed

pytestmark = [pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(1800)]


def write_site(folder: Path) -> None:
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    shutil.copy(OWN_APPLICATION / "plan" / "struck.yml", folder / "plan")
    shutil.rmtree(folder / "operations")
    shutil.copytree(Path(__file__).with_name("login_application"), folder, dirs_exist_ok=True)
    with (folder / "site.yml").open("a", encoding="utf-8") as file:
        file.write("application: {start: python3 server.py, health: /health}\n" + WORKLOAD)


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SiteReplica]:
    write_site(folder := tmp_path_factory.mktemp("login") / "clinic")
    own = SiteReplica(read_site(folder).apply_to_settings(make_settings(f"{NAME[:16]}-login", size="tiny")))
    try:
        replicas.up(own, say, new_data=True)
        yield own
    finally:
        replicas.down(own)


def test_a_planted_loss_is_found(lab: SiteReplica, runs: Path) -> None:
    def delete_one_note(hospital: Hospital) -> None:
        key = first_success_per_keyed_operation(read_ledger(hospital.context.record.folder.ledger_path))[0].key
        with hospital.disturbance("a loss"), connect_as_schema_owner(lab) as connection:
            connection.cursor().execute("DELETE FROM postings WHERE file_no = :1", [key])
            connection.commit()

    run = rehearse(Hospital(lab), make_scenario_without_fault(lab.site, "loss"), delete_one_note, say)
    assert (run.verdict.verdict, run.verdict.figures["lost"]) == ("fail", 1)
    assert "POST /notes" in run.verdict.finding_of_checker("lost-operations").details[0]


def test_errors_inside_http_200_are_an_outage_and_no_loss(lab: SiteReplica, runs: Path) -> None:
    run = rehearsed(lab, "3.1-one-node", "power-loss", "active")
    assert any(str(record.error).startswith("HTTP 200") for record in read_ledger(run.path / "history.jsonl"))
    assert run.verdict.figures["lost"] == 0
    assert run.verdict.figures["outage_s"] > 1


def test_users_log_in_again_at_the_other_server(lab: SiteReplica, runs: Path) -> None:
    run = rehearsed(lab, "3.1.2-appservers", "power-loss", "appserver-1")
    assert run.verdict.finding_of_checker("desks-moved").figures["moves"]
