"""What an application can bring into the replica, reach on its server, and leave behind."""

import fcntl
import json
import runpy
import shutil
import tarfile
from pathlib import Path
from unittest.mock import Mock

import pytest

from lab.core.errors import BadInput, StepFailed
from lab.core.settings import ANSIBLE, state_root_folder
from lab.core.temporary import temporary_locked_folder
from lab.replica.docker.cleanup import remove_abandoned_exports_and_folders
from lab.replica.images.payload import ensure_application_tarball
from lab.site.application import SYSTEM_FOLDER
from lab.site.scaffold import create_site_folder_for_application
from lab.verify.change import migrations


@pytest.fixture
def vendor(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    (tmp_path / "vendor/tests").mkdir(parents=True)
    (tmp_path / "vendor/tests/a.pyc").write_text("1")
    return tmp_path / "vendor"


@pytest.mark.parametrize("target", ["/etc/passwd", "/etc", "../..", "/missing"])
def test_a_link_out_of_the_folder_is_refused_by_name(vendor: Path, target: str) -> None:
    (vendor / "tests/leak").symlink_to(target)
    with pytest.raises(BadInput, match="tests/leak"):
        ensure_application_tarball(vendor)
    with pytest.raises(BadInput, match="tests/leak"):
        create_site_folder_for_application(vendor.with_name("site"), {}, str(vendor))
    assert not vendor.with_name("site").exists()


def test_everything_is_copied_packed_and_hashed(vendor: Path, tmp_path: Path) -> None:
    (vendor / "logs").mkdir()
    (vendor / "current").symlink_to(vendor / "tests")
    create_site_folder_for_application(tmp_path / "site", {}, str(vendor))
    with tarfile.open(first := ensure_application_tarball(tmp_path / "site/application")) as archive:
        assert {entry.name: entry.linkname for entry in archive} == {"current": "tests", "logs": "", "tests/a.pyc": ""}
    assert ensure_application_tarball(vendor) == first
    (vendor / "tests/a.pyc").write_text("2")
    assert ensure_application_tarball(vendor) != first


def test_an_unfinished_copy_is_never_the_application(vendor: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    site, seen = vendor.with_name("site"), []
    monkeypatch.setattr("shutil.copy2", lambda *_paths: seen.append((site / "application").exists()))
    create_site_folder_for_application(site, {}, str(vendor))
    assert seen == [False]


def test_the_links_of_an_image_stay_inside_it(vendor: Path, tmp_path: Path) -> None:
    settings = {"site_yml_base64": "e30=", "folder": str(vendor), "image_config": {"WorkingDir": "/tests"}}
    (tmp_path / "application.json").write_text(json.dumps({**settings, "logs": ["*"]}))
    script = runpy.run_path(str(shutil.copy(ANSIBLE / "roles/app_server/files/application", tmp_path)))
    for name, target in {"tests/log": "/etc/passwd", "up": "../../etc", "data": "/up", "loop": "/loop"}.items():
        (vendor / name).symlink_to(target)
    for path in ("/etc/passwd", "log", "/up/passwd", "/data/passwd"):
        assert script["locate"](path) == vendor / "etc/passwd"
    assert script["locate"](".") == vendor / "tests"
    assert [*script["list_log_files"]().values()] == [vendor / "tests/a.pyc"]
    with pytest.raises(SystemExit, match="too many"):
        script["locate"]("/loop")


def test_the_folders_of_the_server_are_not_writable() -> None:
    refused = ["/usr/lib/systemd", "//root", "/root/.ssh", "/lib64", "/etc/cron.d", "/var/lib/dpkg", "/usr/local/bin"]
    allowed = ["lib", "/data", "/var/log/vendor", "/usr/local/vendor", "/home/vendor", "/library"]
    assert [*filter(SYSTEM_FOLDER.fullmatch, refused + allowed)] == refused


def test_flyway_fails_with_an_error_on_standard_output(monkeypatch: pytest.MonkeyPatch) -> None:
    result = Mock(status=0, stdout="Migrating\nERROR: failed\nMessage : ORA-00942: no table\n", stderr="")
    monkeypatch.setattr(migrations, "run_in_container", Mock(return_value=result))
    lab = Mock(database=Mock(account=("HIS", "hush")))
    with pytest.raises(StepFailed, match="ORA-00942"):
        migrations._run_tool(lab, migrations.Migration(Path(), Path()), "tool", "migrate")


def test_only_abandoned_folders_and_exports_are_removed(vendor: Path) -> None:
    archive, client, container = state_root_folder() / "cache/payloads/.image-1.tar.part", Mock(), Mock()
    client.containers.list.return_value = [container]
    archive.parent.mkdir(parents=True)
    archive.touch()
    with temporary_locked_folder("lab-locust-") as used, archive.with_name("image-1.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        abandoned = shutil.copytree(used, vendor.with_name("lab-locust-killed"))
        remove_abandoned_exports_and_folders(client)
        assert used.exists()
        assert archive.exists()
        assert not abandoned.exists()
        assert not container.remove.called
    remove_abandoned_exports_and_folders(client)
    assert container.remove.called
    assert not archive.exists()
