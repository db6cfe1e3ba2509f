"""Which servers share an image, and which images each kind of input makes again."""

import shutil
from dataclasses import replace

import pytest

from lab.core.settings import ANSIBLE, LabSettings
from lab.core.topology import read_topology
from lab.replica.images import content, golden, role_inputs, store
from lab.replica.images.store import DATABASE, PLAIN, ImageStore, parent_image_kind

TOPOLOGY = read_topology(LabSettings("t"))
SOURCES = {PLAIN: "base", DATABASE: "engine"}
GOLDEN = "the initial database"
PAIR, APPLICATION = {"dbserver-a", "dbserver-b"}, {"appserver-1", "appserver-2", "appserver-3", "emergency-server"}
HOSTS = set(TOPOLOGY.hosts)
WITH_ENGINE = {*PAIR, "emergency-server", DATABASE}
WITHOUT_ENGINE = {*(HOSTS - WITH_ENGINE), PLAIN}
SERVERS = WITH_ENGINE | WITHOUT_ENGINE


def list_tags(topology=TOPOLOGY, sources=SOURCES, secret="a"):
    plan = ImageStore(None, topology.settings, topology, {"his_password": secret}, print).make_plan(sources)
    return {**plan.hosts, **plan.parents, GOLDEN: plan.golden}


def list_changed(before, after):
    return {name for name in before if before[name] != after[name]}


@pytest.fixture
def ansible(tmp_path, monkeypatch):
    """A copy of the roles and playbooks, from which the images are planned."""
    copy = shutil.copytree(ANSIBLE, tmp_path / "ansible", symlinks=True)
    for module in (content, role_inputs):
        monkeypatch.setattr(module, "ANSIBLE", copy)
    for module, name in ((store, "BAKE"), (store, "SITE"), (golden, "PLAYBOOK")):
        monkeypatch.setattr(module, name, copy / getattr(module, name).name)
    monkeypatch.setattr(store, "hash_code_installed_by_ansible_role", lambda role: "")
    return copy


@pytest.mark.parametrize(
    ("file", "expected"),
    [
        ("roles/app_server/templates/haproxy.cfg.j2", APPLICATION),
        ("roles/app_server/templates/not_done.http.j2", APPLICATION),  # a loop names it in parts
        ("roles/app_server/tasks/configure.yml", APPLICATION),
        ("roles/app_server/tasks/own.yml", APPLICATION),  # configure.yml imports it
        ("roles/db_cluster/templates/configuration.xml.j2", PAIR),
        ("roles/common/templates/motd.j2", HOSTS),
        ("roles/app_server/tasks/run.yml", set()),
        ("roles/app_server/README.md", set()),
        ("roles/logical_backup/tasks/main.yml", set()),
        ("roles/app_server/templates/ce@.service.j2", SERVERS),
        ("roles/app_server/templates/named-nowhere.j2", SERVERS),
        ("roles/db_cluster/defaults/main.yml", WITH_ENGINE),
        ("roles/db_cluster/handlers/main.yml", WITH_ENGINE),
        ("roles/db_cluster/files/database", WITH_ENGINE),
        ("roles/db_cluster/library/pacemaker_cib.py", WITH_ENGINE),
        ("roles/bmc/tasks/install.yml", WITHOUT_ENGINE),
        ("roles/db_engine/tasks/install.yml", {*WITH_ENGINE, GOLDEN}),
        ("roles/db_storage/templates/lab-storage.json.j2", {*WITH_ENGINE, GOLDEN}),  # of `configure` and `bake`
        ("roles/his_schema/tasks/run.yml", {GOLDEN}),
        ("golden.yml", {GOLDEN}),
        ("site.yml", HOSTS),
        ("bake.yml", SERVERS),
        ("filter_plugins/new.py", {*SERVERS, GOLDEN}),
    ],
)
def test_an_edited_file_makes_the_images_again_that_it_goes_into(ansible, file, expected):
    before = list_tags()
    with (ansible / file).open("a") as edited:
        edited.write("\n# edited\n")
    assert list_changed(before, list_tags()) == expected


@pytest.mark.parametrize(
    ("file", "addition"),
    [
        ("install.yml", "- template: {src: haproxy.cfg.j2, dest: /x}"),
        ("install.yml", "- template: {src: '{{ item }}.j2', dest: /x}\n  loop: [haproxy.cfg]"),
        ("install.yml", "- import_tasks: configure.yml"),
        ("main.yml", "- template: {src: haproxy.cfg.j2, dest: /x}\n  tags: [bake]"),
        ("main.yml", "- ansible.builtin.import_tasks: configure.yml\n  tags: [bake]"),
        ("configure.yml", "- ping:\n  tags: [bake]"),
        ("configure.yml", "- ping:\n  tags:\n    - other\n    - always"),
    ],
)
def test_a_template_that_an_earlier_phase_can_reach_goes_into_the_shared_images(ansible, file, addition):
    role = ansible / "roles" / "app_server"
    with (role / "tasks" / file).open("a") as tasks:
        tasks.write(f"\n{addition}\n")
    before = list_tags()
    (role / "templates" / "haproxy.cfg.j2").write_text("edited")
    assert list_changed(before, list_tags()) == SERVERS


def test_a_files_mode_counts(ansible):
    before = list_tags()
    (ansible / "roles/db_cluster/templates/corosync.conf.j2").chmod(0o755)
    assert list_changed(before, list_tags()) == PAIR


@pytest.mark.parametrize(
    ("package", "expected"),
    [("bmc", WITHOUT_ENGINE), ("emergency_server", WITH_ENGINE), ("db_storage", {*WITH_ENGINE, GOLDEN})],
)
def test_the_code_that_a_role_installs_counts(monkeypatch, package, expected):
    monkeypatch.setattr(store, "hash_code_installed_by_ansible_role", lambda role: "")
    before = list_tags()
    monkeypatch.setattr(store, "hash_code_installed_by_ansible_role", lambda role: "edited" * (role == package))
    assert list_changed(before, list_tags()) == expected


def test_the_schemas_code_makes_the_initial_database_again(monkeypatch):
    before = list_tags()
    monkeypatch.setattr(golden, "hash_code_installed_by_ansible_role", lambda role: "edited")
    assert list_changed(before, list_tags()) == {GOLDEN}


@pytest.mark.parametrize(("kind", "expected"), [(PLAIN, WITHOUT_ENGINE), (DATABASE, {*WITH_ENGINE, GOLDEN})])
def test_another_source_image_makes_its_descendants_again(kind, expected):
    assert list_changed(list_tags(), list_tags(sources=SOURCES | {kind: "other"})) == expected


def test_a_variable_for_all_hosts_counts_for_the_shared_image_with_its_role():
    raw = {**TOPOLOGY.raw, "vars": {**TOPOLOGY.raw["vars"], "bmc_new": 1}}
    assert list_changed(list_tags(), list_tags(replace(TOPOLOGY, raw=raw))) >= WITHOUT_ENGINE


def test_labs_share_the_initial_database_and_no_image_with_their_secrets():
    other = read_topology(LabSettings("u", subnet="10.99.0.0/20"))
    assert list_changed(list_tags(), list_tags(other, secret="b")) == HOSTS
    assert list_changed(list_tags(), list_tags(secret="b")) == HOSTS


def test_each_size_has_its_own_initial_database_in_its_own_repository():
    tiny = list_tags(read_topology(LabSettings("t", size="tiny")))[GOLDEN]
    assert tiny.partition(":")[0] != list_tags()[GOLDEN].partition(":")[0]


def test_an_applications_packages_change_both_shared_images():
    java = LabSettings("t", variables={"appservers": {"app_server_own": {"packages": ["default-jre-headless"]}}})
    assert list_changed(list_tags(), list_tags(read_topology(java))) == SERVERS


def test_servers_that_differ_in_name_alone_have_one_image():
    images = list_tags()
    assert images["array-disk-1"] == images["array-disk-2"] != images["bmc-dbserver-a"] != images["bmc-appserver-1"]
    assert len({images["dbserver-a"], images["dbserver-b"], images["appserver-1"], images["appserver-2"]}) == 4


def test_servers_with_an_engine_are_made_from_another_image_than_the_others():
    kinds = {host.server_class: parent_image_kind(host) for host in TOPOLOGY.hosts.values()}
    assert {name for name, kind in kinds.items() if kind == DATABASE} == {"dbserver", "emergency"}
    assert {name for name, kind in kinds.items() if kind == PLAIN} == {"appserver", "bmc", "controller", "disk"}
