"""Which roles `lab converge` applies, and which servers a later `lab up` keeps. Docker and Ansible are doubles."""

from contextlib import nullcontext
from copy import deepcopy
from importlib.metadata import version
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
import yaml

from lab.cli import main
from lab.core.errors import BadInput, LabNotRunning, StepFailed
from lab.core.settings import DISTRIBUTION, LabSettings, make_state_folder, save_lab_settings
from lab.provision import converge as converging
from lab.provision import replicas
from lab.provision.built import BuildRecord, read_build_record, record_path
from lab.provision.hospital import SiteReplica
from lab.replica.images.store import DATABASE, PLAIN, ImageStore
from lab.replica.playbook import AnsibleTaskResult, PlaybookResult

APPLICATION = ["appserver-1", "appserver-2", "appserver-3", "emergency-server"]


class Lab:
    """A replica that is up. `plan` is what the checkout would build."""

    def __init__(self):
        self.replica = SiteReplica(LabSettings("edited"))
        topology = self.replica.topology
        make_state_folder(topology.settings.state)
        save_lab_settings(topology.settings)
        self.plan = ImageStore(None, topology.settings, topology, {}, print).make_plan({PLAIN: "a", DATABASE: "b"})
        self.built = deepcopy(self.plan)
        values = {name: value for name, value in vars(self.plan).items() if name != "parents"}
        BuildRecord(**values, release=version(DISTRIBUTION)).save(topology.settings)
        self.containers = {
            host.container: SimpleNamespace(id=host.name, status="created" if host.is_cold_spare else "running")
            for host in topology.hosts.values()
        }
        self.changes, self.runs, self.switched_on = [], [], []

    def edit(self, role, installed=False):
        for name, roles in self.plan.roles.items():
            if role in roles:
                roles[role] += "x"
                self.plan.hosts[name] += "x"
                self.plan.installed[name][role] += "x" * installed

    def apply(self, _replica, playbook, limit, tags, environment):
        applied = {
            host: [
                role["role"] for role in play["roles"] if environment["ANSIBLE_SKIP_TAGS"] not in role.get("tags", ())
            ]
            for play in yaml.safe_load(playbook.read_text())
            for host in play["hosts"]
        }
        self.runs.append((applied, tags))
        if isinstance(changed := self.changes.pop(0) if self.changes else [], Exception):
            raise changed
        return PlaybookResult(
            "successful", tuple(AnsibleTaskResult("", name, "a", "changed", 0, 0) for name in changed)
        )

    def converge(self, *names, idempotence=False):
        return converging.converge(self.replica, names, print, idempotence=idempotence)

    def list_kept(self):
        return sorted(replicas._find_converged(self.replica, self.plan))


@pytest.fixture
def lab(tmp_path, monkeypatch):
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(SiteReplica, "client", Mock())
    lab = Lab()
    monkeypatch.setattr(replicas, "prepare_image_store", lambda *_: Mock(make_plan=lambda _sources: lab.plan))
    monkeypatch.setattr(replicas, "apply", lab.apply)
    monkeypatch.setattr(
        converging, "spares_switched_on", lambda _replica, names: nullcontext(lab.switched_on.extend(names))
    )
    monkeypatch.setattr("lab.provision.built.hash_changed_files", lambda _container: {})
    for module in (replicas, converging):
        monkeypatch.setattr(module, "find_container", lambda _client, name: lab.containers.get(name))
    return lab


def test_only_the_edited_role_goes_to_the_servers_that_have_it_and_to_the_spare(lab):
    lab.edit("app_server")
    report = lab.converge()
    assert lab.runs == [(dict.fromkeys(APPLICATION, ["app_server"]), ["configure", "run"])]
    assert report.outdated == []
    assert lab.switched_on == APPLICATION
    assert lab.list_kept() == APPLICATION
    assert not lab.converge().roles


def test_an_edit_of_what_a_role_installs_is_installed(lab):
    lab.edit("db_cluster", installed=True)
    lab.converge()
    assert lab.runs == [(dict.fromkeys(("dbserver-a", "dbserver-b"), ["db_cluster"]), ["bake", "configure", "run"])]


def test_a_server_is_kept_whose_shared_image_changes_for_the_role_of_another(lab):
    lab.edit("db_cluster", installed=True)
    lab.plan.hosts["emergency-server"] += "x"
    lab.converge()
    assert lab.list_kept() == ["dbserver-a", "dbserver-b", "emergency-server"]


@pytest.mark.parametrize(
    ("names", "applied", "kept"),
    [
        (["emergency"], {"emergency-server": ["common", "app_server"]}, ["emergency-server"]),
        (["app_server"], dict.fromkeys(APPLICATION, ["app_server"]), []),
        (["db_engine", "emergency"], {"emergency-server": ["db_engine"]}, []),
    ],
)
def test_names_narrow_it_and_a_server_that_lacks_an_edit_is_not_kept(lab, names, applied, kept):
    lab.edit("app_server")
    lab.edit("common")
    lab.converge(*names)
    assert lab.runs[0][0] == applied
    assert lab.list_kept() == kept


@pytest.mark.parametrize(("names", "cause"), [(["app-server"], "app_server"), (["bmc", "disks"], "No running server")])
def test_names_that_fit_nothing_are_refused(lab, names, cause):
    with pytest.raises(BadInput, match=cause):
        lab.converge(*names)
    assert not lab.runs


def test_a_changed_inventory_needs_a_rebuild(lab):
    lab.plan = type(lab.plan)(**vars(lab.plan) | {"frame": "other"})
    with pytest.raises(BadInput, match="needs a rebuild"):
        lab.converge()


def test_a_lab_that_is_not_up_is_named(lab):
    record_path(lab.replica.settings).unlink()
    with pytest.raises(LabNotRunning):
        lab.converge()


@pytest.mark.parametrize("fails", [False, True])
def test_an_edit_that_is_taken_back_does_not_stay_on_the_servers(lab, monkeypatch, fails):
    lab.edit("app_server")
    lab.changes = [StepFailed("the template is wrong")] * fails
    try:
        lab.converge()
    except StepFailed:
        assert lab.list_kept() == []
    lab.plan, removed = lab.built, []
    monkeypatch.setattr(replicas, "remove_containers", lambda _client, found: removed.extend(item.id for item in found))
    monkeypatch.setattr(replicas, "_start_servers", Mock())
    monkeypatch.setattr(replicas, "remove_obsolete_images", Mock())
    replicas._start_as_planned(lab.replica, lab.plan, replicas._find_converged(lab.replica, lab.plan))
    assert sorted(removed) == APPLICATION
    assert read_build_record(lab.replica.settings).roles == lab.plan.roles


def test_after_a_failure_the_role_is_applied_again_even_if_the_edit_is_taken_back(lab):
    lab.edit("app_server")
    lab.changes = [StepFailed("the template is wrong")]
    with pytest.raises(StepFailed):
        lab.converge()
    lab.plan = lab.built
    assert list(lab.converge().roles) == APPLICATION


def test_a_container_that_was_made_again_is_not_kept(lab):
    lab.edit("app_server")
    lab.converge()
    lab.containers[lab.replica.topology.host("appserver-1").container].id = "new"
    assert lab.list_kept() == APPLICATION[1:]


@pytest.mark.parametrize(("second", "status", "said"), [([], 0, "idempotent: the"), (["Stamp"], 1, "a: Stamp")])
def test_idempotence_fails_with_the_tasks_that_changed_something_again(lab, capsys, second, status, said):
    lab.edit("app_server")
    lab.changes = [["Configure"], second]
    assert main(["converge", "--lab", "edited", "--idempotence"]) == status
    assert said in capsys.readouterr().out.splitlines()[-1]


def test_idempotence_without_an_edit_tries_every_role(lab):
    lab.converge(idempotence=True)
    assert len(lab.runs) == 2
    assert lab.runs[1][0]["dbserver-a"] == list(lab.plan.roles["dbserver-a"])
