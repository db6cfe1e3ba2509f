"""A site may call its account HIS. The lab's own application then has another one, and stays out of the site's."""

from shutil import copytree

import pytest

from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.replica.images.golden import compute_golden_tag
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE
from lab.site.values import SPARE_ACCOUNT


@pytest.fixture
def site_of(tmp_path, monkeypatch):
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))

    def make(owner, more=""):
        folder = copytree(EXAMPLE, tmp_path / "site", dirs_exist_ok=True)
        (folder / "site.yml").write_text(f"name: clinic\nowner: {owner}\n{more}")
        return read_site(folder)

    return make


def topology_of(site):
    return read_topology(site.apply_to_settings(LabSettings("clinic")))


def list_application_accounts(site):
    hosts = [host for host in topology_of(site).all_hosts.values() if host.server_class == "appserver"]
    assert len(hosts) > 2
    return {host.vars.get("app_server_database_user", "his") for host in hosts}


@pytest.mark.parametrize("owner", ["HIS", "his"])
def test_the_labs_application_makes_room(site_of, owner):
    site = site_of(owner)
    node = topology_of(site).group("dbservers")[0].vars
    assert (node["dump_source_schema"], node["his_schema_owner"]) == ("HIS", SPARE_ACCOUNT)
    assert list_application_accounts(site) == {SPARE_ACCOUNT}


def test_it_stays_where_it_is_at_any_other_site(site_of):
    assert list_application_accounts(site_of("CLINIC")) == {"his"}


def test_a_sites_own_application_logs_on_as_his(site_of, tmp_path):
    (tmp_path / "site/application").mkdir(parents=True)
    (tmp_path / "site/application/server.py").write_text("")
    assert list_application_accounts(site_of("HIS", "application: {start: python3 server.py}")) == {"HIS"}


def test_the_initial_database_with_the_samples_his_is_not_used(site_of):
    assert len({compute_golden_tag(topology_of(site_of(owner)), "engine", {}) for owner in ("HIS", "CLINIC")}) == 2


def test_no_drill_locks_the_sites_account_in_place_of_the_applications(site_of):
    assert site_of("CLINIC").supports_fault("account-locked", in_drill=True)
    assert not site_of("HIS").supports_fault("account-locked", in_drill=True)


@pytest.mark.parametrize("owner", [SPARE_ACCOUNT, "LAB_BURST", "SYSTEM"])
def test_the_labs_own_accounts_are_refused(site_of, owner):
    with pytest.raises(BadInput, match="already has an account"):
        site_of(owner)
