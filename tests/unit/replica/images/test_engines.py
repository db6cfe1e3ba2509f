"""Every engine has what the rest of the lab asks of it."""

import io
import re
import subprocess
import tarfile
from pathlib import Path

import pytest

from lab.core import settings
from lab.core.capabilities import CAPABILITIES
from lab.core.errors import BadInput, MachineNotReady
from lab.core.text import Language, local
from lab.core.topology import read_topology
from lab.replica.faults.processes import database_process_pattern
from lab.replica.images.engines import oracle
from lab.replica.images.engines.registry import ENGINES, get_engine

ORACLE = ["oracle-xe", "oracle-free"]


class NoImages:
    """A Docker client on a machine without any image."""

    class images:
        @staticmethod
        def list(name):
            return []


def test_the_engines_are_those_that_the_settings_allow():
    assert tuple(ENGINES) == tuple(CAPABILITIES) == settings.ENGINES


def test_an_unknown_engine_is_refused_in_one_line():
    with pytest.raises(BadInput, match="Unknown engine 'mysql'.*standin"):
        get_engine("mysql")


@pytest.mark.parametrize("name", ENGINES)
def test_an_engine_has_verbs_a_user_and_a_process_pattern(name):
    db_engine = get_engine(name)
    assert {"start", "stop", "probe", "log"} <= set(db_engine.command_by_database_action)
    assert db_engine.os_user == "oracle"
    assert database_process_pattern(db_engine.name).pattern.startswith("^")


@pytest.mark.parametrize("name", ORACLE)
def test_a_database_server_has_the_verbs_that_the_role_calls(name):
    with tarfile.open(fileobj=io.BytesIO(oracle.make_docker_build_context_tar(""))) as archive:
        verbs = {f"/usr/local/lib/lab-oracle/{Path(entry.name).name}" for entry in archive if entry.mode & 0o100}
    assert set(get_engine(name).command_by_database_action.values()) <= verbs


def test_programs_run_with_what_the_image_declares():
    declared = {"Env": ["PATH=/bin:/opt/oracle", "NOTE=it's here"], "Entrypoint": ["start.sh"], "Cmd": None}
    script = oracle.make_environment_script(get_engine("oracle-free"), declared)
    show = 'printf "%s|" "${DECLARED[@]}" "${ENTRYPOINT[@]}" "${NEW_DATABASE[@]}" "$LAB_SERVICE"'
    output = subprocess.run(["bash", "-c", f"{script}{show}"], capture_output=True, text=True, check=True).stdout
    assert output == "PATH=/bin:/opt/oracle|NOTE=it's here|start.sh|ORACLE_DATABASE=XEPDB1|XEPDB1|"


@pytest.mark.parametrize("name", ORACLE)
def test_without_a_registry_the_build_ends_in_one_line(name, monkeypatch):
    monkeypatch.setattr(oracle, "_pull_image_and_get_error", lambda reference: "no route to the registry")
    report_lines = []
    with pytest.raises(MachineNotReady) as caught:
        get_engine(name).ensure_image(NoImages(), "base", report_lines.append)
    assert report_lines == [f"pulling {reference}" for reference in get_engine(name).references]
    assert len(report_lines) == 2
    line = caught.value.format_one_line()
    assert "\n" not in line
    assert "--engine standin" in line
    assert line.count("no route") == 2


def test_the_second_registry_is_asked_where_the_first_one_has_nothing(monkeypatch):
    first, second = get_engine("oracle-xe").references
    monkeypatch.setattr(
        oracle, "_pull_image_and_get_error", lambda reference: "" if reference == second else "not found"
    )
    assert oracle.find_or_pull_image(get_engine("oracle-xe"), NoImages(), lambda _: None) == second


def test_an_image_for_another_processor_is_not_pulled_and_the_one_that_fits_is_reported(monkeypatch):
    monkeypatch.setattr("lab.replica.images.engines.oracle.platform.machine", lambda: "aarch64")
    monkeypatch.setattr(oracle, "_pull_image_and_get_error", lambda reference: "")
    assert oracle.find_or_pull_image(get_engine("oracle-free"), NoImages(), lambda _: None)
    with pytest.raises(MachineNotReady, match="for x86_64, and this machine is aarch64.*--engine oracle-free"):
        oracle.find_or_pull_image(get_engine("oracle-xe"), NoImages(), lambda _: None)
    monkeypatch.setenv("LAB_ORACLE_IMAGE", "registry.example/oracle:21")
    assert (
        oracle.find_or_pull_image(get_engine("oracle-xe"), NoImages(), lambda _: None) == "registry.example/oracle:21"
    )


def test_a_custom_image_is_the_only_one_requested(monkeypatch):
    monkeypatch.setenv("LAB_ORACLE_IMAGE", "registry.example/oracle:21")
    monkeypatch.setattr(oracle, "_pull_image_and_get_error", lambda reference: "not found")
    with pytest.raises(MachineNotReady) as raised:
        oracle.find_or_pull_image(get_engine("oracle-xe"), NoImages(), lambda _: None)
    assert raised.value.where == "registry.example/oracle:21: not found"


def test_a_run_on_the_stand_in_never_names_oracles_image(monkeypatch):
    monkeypatch.setenv("LAB_ORACLE_IMAGE", "registry.example/oracle:21")
    assert oracle.list_oracle_docker_image_names(get_engine("standin")) == ()
    assert oracle.list_oracle_docker_image_names(get_engine("oracle-xe")) == ("registry.example/oracle:21",)


@pytest.mark.parametrize(("name", "process"), [("oracle-xe", "xe_pmon_XE"), ("oracle-free", "db_pmon_FREE")])
def test_an_open_database_is_known_by_the_real_names_of_its_processes(name, process):
    assert re.search(database_process_pattern(name), process)
    assert not re.search(
        database_process_pattern(name), "/opt/oracle/product/21c/dbhomeXE/bin/tnslsnr LISTENER -inherit"
    )


@pytest.mark.parametrize("name", ENGINES)
def test_dumps_are_encrypted_or_the_user_is_warned(name):
    inventory = read_topology(settings.LabSettings(engine=name)).inventory["all"]
    assert (
        inventory["vars"]["lab_encrypts_dumps"] == (name not in ORACLE) == (not get_engine(name).capabilities.warnings)
    )
    variables = [item for group in inventory["children"].values() for item in group["vars"].items()]
    assert {value for key, value in variables if key.endswith("_encryption_password")} == {"{{ lab_dump_password }}"}
    assert not any(
        re.search("[a-z]", local(warning, Language.ZH)) for warning in get_engine(name).capabilities.warnings
    )
