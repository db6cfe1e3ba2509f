"""Private files stay out of Git, and a lab belongs to its folder."""

import fcntl
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.cli import main
from lab.core.settings import LabSettings, save_lab_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.site.sensitive import find_private_files_open_to_git
from lab.verify.against.git import run_git


@pytest.fixture
def site(tmp_path: Path) -> Path:
    """Provide a site with private files, in a repository that already had a .gitignore."""
    run_git(tmp_path, "init")
    (tmp_path / ".gitignore").write_text("*.class")
    assert main(["site", "new", str(tmp_path), "--yes"]) == 0
    (tmp_path / ".lab").mkdir()
    for name in ("HIS.DMP", "bmc.password", ".lab/signing-key", "A.class"):
        (tmp_path / name).touch()
    return tmp_path


def test_an_existing_gitignore_keeps_its_rules_and_gets_ours(site: Path) -> None:
    run_git(site, "add", ".")
    assert "A.class" not in run_git(site, "ls-files")
    assert not list(find_private_files_open_to_git(site))


def test_the_check_names_what_git_has_or_would_take(site: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (site / ".gitignore").write_text("*.password")
    run_git(site, "add", "-f", "bmc.password")
    capsys.readouterr()
    assert main(["site", "check", str(site)]) == 2
    names = [line.partition(":")[0] for line in capsys.readouterr().out.splitlines()]
    assert names == ["warning", ".gitignore", "bmc.password", ".lab/", "HIS.DMP"]  # the warning names A.class


def test_an_existing_state_folder_is_closed_to_others_and_to_git(site: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(site / ".lab"))
    (site / ".gitignore").unlink()
    save_lab_settings(LabSettings())
    assert (site / ".lab").stat().st_mode & 0o777 == 0o700
    assert ".lab" not in run_git(site, "status", "--short")


@pytest.mark.parametrize("containers", [0, 1])
def test_down_names_the_other_folder_that_owns_the_lab(tmp_path: Path, monkeypatch, capsys, containers: int) -> None:
    client = MagicMock(**{"api.containers.return_value": [{"Labels": {"lab.root": str(tmp_path)}}] * containers})
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(SiteReplica, "client", client)
    monkeypatch.setattr(replicas, "down", lambda *_, **__: {"containers": 0})
    assert main(["down"]) == 2 * containers
    assert capsys.readouterr().err.count(f"({tmp_path}). Run `lab down` in that folder") == containers


def test_a_refused_down_removes_no_replica_that_verify_has_kept(tmp_path: Path, monkeypatch, capsys) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(replicas, "down", down := MagicMock(return_value={"containers": 1}))
    settings = LabSettings()
    settings.settings_for_second_lab("verify").state.mkdir()
    settings.state.mkdir()
    with (settings.state / "lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert main(["down"]) == 2
    assert "is in use" in capsys.readouterr().err
    down.assert_not_called()
