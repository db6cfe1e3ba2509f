"""Every play of a change has servers, under the replica's names or production's, or the answer says so."""

from pathlib import Path

import pytest

from lab.cli import main
from lab.core.errors import BadInput, StepFailed
from lab.core.settings import PROJECT, LabSettings
from lab.verify.change.planned import read_planned_change_file
from lab.verify.replica.deployment import validate_change
from lab.verify.selection.impact import change_affects_standby

pytestmark = pytest.mark.slow
BY_MANAGER = """
- {hosts: appserver-1, tasks: [group_by: {key: "uses_{{ ansible_facts.pkg_mgr }}"}]}
- {hosts: uses_dnf, tasks: [dnf: {name: jq}]}
"""
BY_RESULT = """- {hosts: dbservers, tasks: [group_by: {key: "{{ 'active' if result.rc else 'passive' }}"}]}\n"""
ADDED = "- {hosts: dbservers, tasks: [add_host: {name: dbserver-a, groups: chosen}]}\n"


def write_change(folder: Path, pattern: str, names: str = "", earlier_plays: str = "") -> Path:
    play = f'- {{hosts: "{pattern}", tasks: [debug: {{msg: "{{{{ inventory_hostname }}}}"}}]}}'
    (folder / "play.yml").write_text(earlier_plays + play)
    (folder / "change.yml").write_text(f"playbook: play.yml\nback: none\n{names}")
    return folder / "change.yml"


def list_reached_hosts(change: Path) -> str:
    tasks = validate_change(read_planned_change_file(change), LabSettings())
    return " ".join(task.arguments["msg"] for task in tasks if task.module == "debug")


def test_an_unknown_group_is_refused_before_anything_is_built(tmp_path: Path, monkeypatch, capfd) -> None:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    monkeypatch.setattr("lab.verify.replica.trial_replica.replicas", None)
    change = write_change(tmp_path, "oracle_rac", earlier_plays="- {hosts: appserver-2, tasks: [ping: {}]}\n")
    assert main(["verify", str(change), "--undecided", "0"]) == 2
    first_line = capfd.readouterr().out.splitlines()[0]
    assert first_line.startswith("CANNOT TELL  `hosts: oracle_rac`")
    assert "dbservers, controllers" in first_line


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("pattern", "earlier_plays", "named"),
    [
        ("dbservers:oracle_dr", "", "oracle_dr"),
        ("dbservers:!rac1", "", "rac1"),
        ("dbservers:&appservers", "", "dbservers:&appservers"),
        ("spares", "", "spares"),
        ("{{ groups.rac }}", "", "{{ groups.rac }}"),
        ("{{ target | default('rac*') }}", "", "rac."),
        ("oracle_rac", BY_MANAGER + BY_RESULT + ADDED, "oracle_rac"),
    ],
)
def test_a_part_that_matches_nothing_is_named(tmp_path: Path, pattern: str, earlier_plays: str, named: str) -> None:
    with pytest.raises(StepFailed, match=f"`hosts: {named}` matches no"):
        list_reached_hosts(write_change(tmp_path, pattern, earlier_plays=earlier_plays))


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("pattern", "names", "earlier_plays", "reached"),
    [
        ("oracle_rac", "groups: {oracle_rac: [dbservers]}\nhosts: {rac1: dbserver-a}", "", "rac1 dbserver-b"),
        ("web[0]:windows", "groups: {web: [appserver-2, emergency], windows: []}", "", "appserver-2"),
        ("{{ groups.dbservers[1] }}:localhost", "", "", "dbserver-b localhost"),
        ("uses_apt", "", BY_MANAGER, "appserver-1"),
        ("chosen", "", ADDED, "{{ inventory_hostname }}"),
    ],
)
def test_mapped_and_computed_names_reach_their_servers(tmp_path: Path, pattern, names, earlier_plays, reached) -> None:
    assert list_reached_hosts(write_change(tmp_path, pattern, names, earlier_plays)) == reached


def test_the_advice_for_hosts_from_a_variable_works(tmp_path: Path) -> None:
    change = write_change(tmp_path, "{{ target }}")
    with pytest.raises(StepFailed, match="needs the variable `target`") as raised:
        list_reached_hosts(change)
    (tmp_path / "outer.yml").write_text(raised.value.todo.split("`")[1].replace("GROUP", "dbservers"))
    change.write_text("{playbook: outer.yml, back: none}")
    assert list_reached_hosts(change) == "dbserver-a dbserver-b"


@pytest.mark.thorough
def test_the_rolling_patch_is_accepted() -> None:
    list_reached_hosts(PROJECT / "changes/rolling-patch.yml")


@pytest.mark.parametrize(
    ("names", "mistake"),
    [
        ("hosts: {rac1: db.example.org}", "no running server"),
        ("hosts: {rac1: dbservers}", "no running server"),
        ("groups: {web: [spares]}", "no running server"),
        ("groups: {appservers: [dbservers]}", "used twice"),
        ("hosts: {localhost: dbserver-a}", "used twice"),
        ("hosts: {rac1: dbserver-a, rac2: dbserver-a}", "used twice"),
    ],
)
def test_a_wrong_mapping_is_bad_input(tmp_path: Path, names: str, mistake: str) -> None:
    with pytest.raises(BadInput, match=mistake):
        read_planned_change_file(write_change(tmp_path, "all", names))


def test_a_name_for_the_standby_brings_the_second_site(tmp_path: Path) -> None:
    assert change_affects_standby(read_planned_change_file(write_change(tmp_path, "dg", "groups: {dg: [standby]}")))


@pytest.mark.thorough
def test_an_inventory_plugin_is_ignored_and_another_plugins_folder_is_named(tmp_path: Path) -> None:
    (folder := tmp_path / "inventory_plugins").mkdir()
    (folder / "yaml.py").write_text(f"open('{tmp_path}/ran', 'w')")
    assert list_reached_hosts(change := write_change(tmp_path, "emergency")) == "emergency-server"
    folder.rename(tmp_path / "callback_plugins")
    with pytest.raises(StepFailed, match="remove the folder .*callback_plugins if no task needs it"):
        list_reached_hosts(change)
    assert not (tmp_path / "ran").exists()
