"""A change's file: what it may hold, and the one line that says what is wrong with it."""

from dataclasses import replace
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.core.settings import make_settings
from lab.plan.catalogue import read_emergency_plan
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.verify.change.planned import ChangeFile, PlannedProductionChange, read_planned_change_file
from lab.verify.selection.impact import (
    rehearsals_for_untested_procedures,
    select_rehearsals_for_change,
    with_needed_standby,
)

STORED = make_settings("verified")


def written(folder: Path, text: str) -> Path:
    path = folder / "change.yml"
    path.write_text(text)
    return path


def test_a_change_names_its_files_from_its_own_folder(tmp_path: Path) -> None:
    (tmp_path / "new.sql").write_text("CREATE TABLE x (id NUMBER);")
    change = read_planned_change_file(written(tmp_path, "{sql: new.sql, back: none}"))
    assert change.sql
    assert change.sql.path == tmp_path / "new.sql"
    assert change.title == "change"
    assert change.is_irreversible


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("{", "Invalid YAML"),
        ("[1]", "a mapping"),
        ("title: nothing", "changes nothing"),
        ("varables: {}", "'varables'"),
        ("variables: {dbserver: {}}", "'dbserver'"),
        ("variables: {dbservers: {db_cluster_tokn: 3}}", "'db_cluster_tokn'"),
        ("variables: {dbservers: {db_cluster_timing_overrides: {tokn: 3}}}", "'tokn'"),
        ("sql: gone.sql", "'gone.sql'"),
        ("playbook: change.yml", "`back: {playbook: FILE}`, or `back: none`"),
        ("{playbook: change.yml, back: {}}", "A rollback is missing"),
        ("{playbook: change.yml, back: no}", "none"),
        ("{playbook: change.yml, back: {playbook: gone.yml}}", "'gone.yml'"),
        ("release: gone", "'gone'"),
        ("{sql: change.yml, back: {variables: {}}}", "'variables'"),
    ],
)
def test_bad_input_is_reported_with_what_is_allowed(tmp_path: Path, text: str, message: str) -> None:
    with pytest.raises(BadInput) as refused:
        read_planned_change_file(written(tmp_path, text))
    line = refused.value.format_one_line()
    assert message in line
    assert str(tmp_path) in line
    assert "\n" not in line


def test_the_next_release_of_the_sites_application_is_a_change_of_its_servers(tmp_path: Path) -> None:
    for release, folder in (("1", tmp_path / "clinic" / "application"), ("2", tmp_path / "next")):
        folder.mkdir(parents=True)
        (folder / "server.py").write_text(release)
    create_site_folder_from_example(tmp_path / "clinic", default_settings_for_new_site(tmp_path / "clinic"))
    with (tmp_path / "clinic" / "site.yml").open("a") as file:
        file.write("application: {start: python3 server.py, health: /health}\n")
    site = read_site(tmp_path / "clinic")
    change = read_planned_change_file(written(tmp_path, "release: next"), site)
    used, wanted = (
        variables["appservers"]["app_server_own"]
        for variables in (site.apply_to_settings(STORED).variables, change.variables)
    )
    assert change.release is None
    assert wanted["settings"] == used["settings"]
    assert wanted["version"] != used["version"]
    with pytest.raises(BadInput, match="no application of its own"):
        read_planned_change_file(tmp_path / "change.yml", replace(site, application={}))


@pytest.mark.style
def test_every_key_is_documented() -> None:
    guide = (Path(__file__).parents[3] / "docs/reference/change.md").read_text()
    assert not [key for key in ChangeFile.model_fields if f"`{key}`" not in guide]


def test_a_change_of_the_cluster_is_rehearsed_with_its_failovers(tmp_path: Path) -> None:
    change = read_planned_change_file(written(tmp_path, "variables: {dbservers: {db_cluster_fencing: false}}"))
    assert [(s.procedure, s.trigger) for s in select_rehearsals_for_change(change)] == [
        ("3.1-one-node", "power-loss"),
        ("3.1-one-node", "freeze"),
        ("3.1-one-node", "hang-database"),
    ]
    assert [s.procedure for s in select_rehearsals_for_change(change, ["3.1.2-appservers"])] == ["3.1.2-appservers"]
    assert [s.trigger for s in select_rehearsals_for_change(change, ["3.1-one-node"], "freeze")] == ["freeze"]
    with pytest.raises(BadInput, match="Use one of power-loss"):
        select_rehearsals_for_change(change, trigger="kill-ce00")


def test_whole_plan_selects_affected_rehearsals_and_one_per_other_procedure() -> None:
    touched = select_rehearsals_for_change(PlannedProductionChange(variables={"dbservers": {}}))
    names = {script.procedure for script in touched} | {
        scenario.procedure for scenario in rehearsals_for_untested_procedures(touched)
    }
    plan = read_emergency_plan()
    names |= {  # a reinstatement is rehearsed after a failover
        plan.clause(clause).procedure
        for item in rehearsals_for_untested_procedures(touched)
        if item.standby
        for clause in item.clauses
    }
    incidents = {"standby-incidents", "rac-incidents"}
    assert names == {name for name, procedure in plan.procedures.items() if procedure.steps} | incidents
    assert "3.1-one-node" not in [scenario.procedure for scenario in rehearsals_for_untested_procedures(touched)]
    assert main(["verify", "change.yml", "--all", "--trigger", "freeze"]) == 2


def test_a_setting_brings_the_rehearsal_that_depends_on_it() -> None:
    change = PlannedProductionChange(
        variables={"dbservers": {"db_cluster_timing_overrides": {"reach_interval": 9, "dc_deadtime": 5}}}
    )
    assert select_rehearsals_for_change(change)[0].trigger == "cut-lan"


@pytest.mark.parametrize(
    ("text", "needed"),
    [
        ("variables: {standby: {db_standby_max_lag: 20}}", True),
        ("variables: {dbservers: {db_standby_max_lag: 20}}", True),
        ("variables: {dbservers: {db_cluster_standby_check: 5}}", False),
    ],
)
def test_only_a_change_of_the_standby_gets_the_second_site(tmp_path: Path, text: str, needed: bool) -> None:
    change = read_planned_change_file(written(tmp_path, text))
    scenarios = select_rehearsals_for_change(change)
    assert [item.procedure for item in scenarios if item.standby] == ["dr-switchover", "dr-failover"] * needed
    assert with_needed_standby(STORED, change, scenarios).keep_standby == needed


def list_selected_procedures(folder: Path, plays: str, **options: bool) -> str:
    (folder / "play.yml").write_text(f"[{plays}]")
    (folder / "other.yml").write_text("[{hosts: emergency, tasks: [ping: {}]}]")
    change = PlannedProductionChange(playbook=folder / "play.yml", hosts={"san1": "array-controller-1"})
    rehearsals = select_rehearsals_for_change(change, **options)
    return " ".join(dict.fromkeys(rehearsal.procedure.partition("-")[0] for rehearsal in rehearsals))


def test_a_playbook_for_the_emergency_server_gets_its_rehearsal(tmp_path: Path) -> None:
    assert list_selected_procedures(tmp_path, "import_playbook: other.yml") == "3.2.1 3.1"


@pytest.mark.thorough
@pytest.mark.parametrize(
    ("hosts", "keywords", "procedures"),
    [
        ("dbservers:standby", "", "3.1 dr"),
        ("dbservers", "name: not the standby", "3.1"),
        ("san1", "", "3.1.1 3.1"),
        ("all", "", "3.1 3.1.1 3.1.2 3.2.1"),
        ("all", "when: inventory_hostname in groups.appservers", "3.1.2 3.1"),
        ("appservers", "delegate_to: standby-server", "dr"),
        ("emergency", "delegate_to: '{{ result.stdout }}'", "3.1 3.1.2"),
    ],
)
def test_the_reached_servers_select_the_rehearsals(tmp_path: Path, hosts: str, keywords: str, procedures: str) -> None:
    play = f"{{hosts: '{hosts}', tasks: [{{raw: id, {keywords}}}]}}"
    assert list_selected_procedures(tmp_path, play) == procedures
    change = PlannedProductionChange(playbook=tmp_path / "play.yml")
    assert with_needed_standby(STORED, change, []).keep_standby == ("dr" in procedures)


@pytest.mark.thorough
def test_all_hosts_include_the_standby_of_a_site_that_has_one(tmp_path: Path) -> None:
    assert "dr" in list_selected_procedures(tmp_path, "{hosts: all, tasks: [raw: id]}", standby=True)
