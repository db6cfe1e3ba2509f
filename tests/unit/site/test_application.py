"""The `application` section of site.yml: its errors, its Ansible variables, and what the application may change."""

import json
import os
import tarfile
import zipfile
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
import yaml

from lab.cli import main
from lab.core.errors import BadInput
from lab.core.settings import LabSettings
from lab.core.topology import read_topology
from lab.plan.limits import Limits
from lab.provision.application_servers import select_last_lines
from lab.replica.images.payload import ensure_application_tarball
from lab.results.state_diff import diff_replica_snapshots
from lab.site.application import SiteApplicationSettings, choose_tomcat_version, mark_new_tables_harmless
from lab.site.loader import check_site, read_site


def write_war(path: Path, name: str = "WEB-INF/web.xml", content: str = "") -> Path:
    with zipfile.ZipFile(path, "w") as archive:
        archive.writestr(name, content)
    return path


def set_application(folder: Path, **settings: Any) -> None:
    application = {"creates_schema": True, **settings}
    (folder / "site.yml").write_text(yaml.safe_dump({"name": "clinic", "owner": "CLINIC", "application": application}))


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    war, site = write_war(tmp_path / "his.war"), tmp_path / "clinic"
    assert main(["site", "new", str(site), "--yes", "--application", str(war)]) == 0
    (site / "locustfile.py").touch()
    return site


def test_a_new_sites_default_suite_fits_its_application(
    folder: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("LAB_SITE", str(folder))
    assert main(["rehearse", "--list"]) == 0
    listed, reasons = capsys.readouterr()
    assert "power-loss, appserver-1" in listed
    assert "kill-ce00" not in listed
    assert "not offered: dr-failover (1): it needs `standby: true`" in reasons
    assert "3.1.1-array is offered without" in reasons
    assert "not offered: 3.1.1-array" not in reasons
    site = read_site(folder)
    assert site.limits_with_site_overrides(Limits()).planned_stop_s == 60 + 120
    assert replace(site, limits={"planned_stop_s": 50}).limits_with_site_overrides(Limits()).planned_stop_s == 50


def test_a_new_site_for_a_war_needs_only_its_locustfile(folder: Path) -> None:
    site = read_site(folder)
    servers = site.apply_to_settings(LabSettings("clinic")).variables["appservers"]
    assert servers["app_server_own"]["packages"] == ["default-jre-headless", "libtomcat9-java"]
    assert site.supports_fault("kill-ce00")
    assert not site.supports_fault("kill-ce01")
    (folder / "locustfile.py").unlink()
    assert [line.partition(":")[0] for line in check_site(folder).problems] == ["locustfile.py"]


@pytest.mark.parametrize("source", ["missing.jar", "."])
def test_a_wrong_source_creates_nothing(tmp_path: Path, source: str) -> None:
    assert main(["site", "new", str(tmp_path / "site"), "--yes", "--application", str(tmp_path / source)]) == 2
    assert not (tmp_path / "site").exists()


@pytest.mark.parametrize(
    "settings, message",
    [
        ({}, "exactly one of"),
        ({"war": "his.war", "start": "x"}, "exactly one of"),
        ({"jar": "other.jar"}, "no file other.jar"),
        ({"jar": "a" * 300}, "no file aaa"),
        ({"jar": "../site.yml"}, "must not contain"),
        ({"war": "his.war", "arguments": ["x"]}, "only for jar, image"),
        ({"start": "x", "port": 80}, "load balancer"),
        ({"start": "x", "port": 8080, "instances": 2}, "share one port"),
        ({"start": "x --password=$DATABASE_PASSWORD"}, "command line"),
        ({"start": "x", "environment": {"A": "${DATABASE_PASS}"}}, "unknown variable DATABASE_PASS"),
        ({"start": "x", "writable": ["/var/log/"]}, "belongs to the server"),
        ({"start": "x", "templates": ["db.properties"]}, "no file db.properties"),
        ({"start": "x", "health": "/{{ 1 }}"}, "application.health"),
        ({"start": "x", "creates_schema": False}, "schema/"),
    ],
)
def test_a_wrong_setting_gets_one_line(folder: Path, settings: dict[str, Any], message: str) -> None:
    set_application(folder, **settings)
    (line,) = check_site(folder).problems
    assert message in line


def test_ansible_cannot_evaluate_the_settings(folder: Path) -> None:
    set_application(folder, start="x {{ lookup('pipe', 'id') }}", environment={"A": "{{ 1 }}"})
    assert "{{" not in json.dumps(read_site(folder).apply_to_settings(LabSettings("clinic")).variables)


def test_an_image_with_several_ports_needs_to_be_told_one(monkeypatch: pytest.MonkeyPatch) -> None:
    config = {"ExposedPorts": ["8080/tcp", "9000/tcp"]}
    monkeypatch.setattr("lab.site.application.read_image_config", lambda _name: config)
    assert SiteApplicationSettings.model_validate({"image": "x", "port": 9000}).find_port() == 9000
    with pytest.raises(BadInput, match="several ports"):
        SiteApplicationSettings.model_validate({"image": "x"}).find_port()


@pytest.mark.parametrize(
    "name, content, version",
    [
        ("WEB-INF/classes/A.class", "javax/servlet/Filter", 9),
        ("WEB-INF/classes/A.class", "jakarta/servlet/Filter", 10),
        ("WEB-INF/lib/spring-web-6.1.0.jar", "", 10),
        ("WEB-INF/lib/jakarta.annotation-api-1.3.5.jar", "", 9),
    ],
)
def test_the_war_selects_its_tomcat(tmp_path: Path, name: str, content: str, version: int) -> None:
    assert choose_tomcat_version(write_war(tmp_path / "a.war", name, content)) == version


def test_a_damaged_war_is_named(tmp_path: Path) -> None:
    war = write_war(tmp_path / "a.war", content="whole")
    war.write_bytes(war.read_bytes().replace(b"whole", b"wrong"))
    with pytest.raises(BadInput, match="war is not a Java archive"):
        choose_tomcat_version(war)


def test_only_writable_folders_of_application_servers_are_not_compared() -> None:
    application = SiteApplicationSettings.model_validate({"start": "x", "writable": ["logs/", "/data"]})
    compared = dict.fromkeys(["/srv/application/v1/logs.conf", "/database", "/etc/hosts", "logs"], "1")
    files = compared | dict.fromkeys(["/srv/application/v1/logs/a", "note /data/b"], "1")
    kept = application.without_writable_files({"appserver-1": files, "dbserver-a": files}, read_topology(LabSettings()))
    assert kept == {"appserver-1": compared, "dbserver-a": files}


def test_the_application_may_add_a_table_but_not_lose_an_index() -> None:
    before = {"database": {"INDEX APP.I": "x"}}
    after = mark_new_tables_harmless(before, {"database": {"TABLE APP.T": "", "TABLE OTHER.T": ""}}, "APP")
    harmless = {change.name: change.harmless for change in diff_replica_snapshots(before, after)}
    assert harmless == {"TABLE APP.T": True, "TABLE OTHER.T": False, "INDEX APP.I": False}


def test_stack_frames_and_restarts_do_not_hide_the_cause() -> None:
    lines = ["Caused by: ORA-01017", *(f"\tat a.B.c(B.java:{number})" for number in range(99)), "\t... 7 more"]
    log = "".join(f"2026-01-01T00:00:00+0800 ce00[{pid}]: {line}\n" for pid in (1, 2) for line in lines)
    assert select_last_lines(log) == "Caused by: ORA-01017"


def test_the_files_keep_their_modification_times(folder: Path) -> None:
    os.utime(folder / "application/his.war", (1e9, 1e9))
    with tarfile.open(ensure_application_tarball(folder / "application")) as archive:
        assert archive.getmember("his.war").mtime == 1e9
