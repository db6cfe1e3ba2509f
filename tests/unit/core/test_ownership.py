"""Results can be opened by the user who called sudo, and by no other."""

import json
import os
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.replica.docker.bug_report import write_bug_report
from lab.results import store
from lab.results.metadata import RunMetadata
from lab.results.report.page import write_report
from lab.training.dossier.writer import new_dossier_folder
from tests.unit.results.checkers.stored_run import rehearsed

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")

CALLER, OTHER = 12001, 12002
WRITE_RUN = """
import datetime, os, sys
from lab.results.store import create_dated_folder, ensure_private_runs_folder
run = create_dated_folder(ensure_private_runs_folder(), datetime.datetime.now())
(run / "report.html").write_text("pass")
os.symlink(sys.argv[1], run / "symbolic")
os.link(sys.argv[1], run / "hard")
"""


@pytest.mark.parametrize("runs", ["runs", "."], ids=["its own folder", "a shared folder"])
def test_only_the_caller_reads_a_report_and_gets_nothing_else(runs: str) -> None:
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        folder.chmod(0o755)
        foreign = [folder / "linked", folder / "unrelated"]
        for path in foreign:
            path.touch(0o600)
        environment = os.environ | {"SUDO_UID": str(CALLER), "SUDO_GID": "100", "LAB_RUNS": str(folder / runs)}
        subprocess.run([sys.executable, "-c", WRITE_RUN, foreign[0]], env=environment, umask=0o077, check=True)
        (report,) = folder.rglob("report.html")
        assert subprocess.call(["cat", report], user=CALLER, group=100) == 0
        assert subprocess.call(["cat", report], user=OTHER, group=100) != 0
        assert {path.stat().st_uid for path in (folder, *foreign)} == {0}


@pytest.fixture
def runs(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Provide the caller's `runs`, in a folder of the caller."""
    monkeypatch.setenv("SUDO_UID", str(CALLER))
    monkeypatch.setenv("SUDO_GID", "100")
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    os.chown(tmp_path, CALLER, 100)
    return store.ensure_private_runs_folder()


@pytest.fixture
def secret(tmp_path: Path) -> Path:
    """Provide a file of root, in a folder of root."""
    path = tmp_path / "etc" / "secret"
    path.parent.mkdir()
    path.write_text("hush")
    return path


def describe(folder: Path) -> dict[Path, object]:
    paths = (folder, *folder.rglob("*"))
    return {path: (path.stat().st_uid, path.stat().st_mode, path.stat().st_size) for path in paths}


def rehearse() -> store.RunFolderWriter:
    return rehearsed("2026-12-01T04:00:00+00:00", 5.0)


def write_index() -> None:
    store.write_suite_file("index.html", "overwritten")


def write_dossier() -> None:
    with new_dossier_folder(store.ensure_private_runs_folder() / "evidence" / "today") as folder:
        (folder / "figures.csv").touch()


@pytest.mark.parametrize("link", [os.symlink, os.link])
@pytest.mark.parametrize(
    ("name", "write"),
    [("index.html", write_index), (".index.html.{}.part", write_index)],
)
def test_a_linked_file_is_not_changed(runs: Path, secret: Path, name: str, write: Callable, link: Callable) -> None:
    path = runs / name.format(os.getpid())
    path.parent.mkdir(exist_ok=True)
    os.chown(path.parent, CALLER, 100)
    link(secret, path)
    before = describe(secret.parent)
    with suppress(BadInput):
        write()
    assert describe(secret.parent) == before


@pytest.mark.parametrize(
    ("name", "write"),
    [(".", write_index), ("3.1-one-node", rehearse), ("evidence", write_dossier)],
)
def test_a_linked_folder_is_refused(runs: Path, secret: Path, name: str, write: Callable) -> None:
    if name == ".":
        runs.rmdir()
    (runs / name).symlink_to(secret.parent)
    before = describe(secret.parent)
    with pytest.raises(BadInput, match="link"):
        write()
    assert describe(secret.parent) == before


def test_a_link_above_runs_may_lead_to_the_callers_own_folder(runs: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (runs.parent / "workspace").symlink_to(runs.parent)
    monkeypatch.setenv("LAB_RUNS", str(runs.parent / "workspace" / "runs"))
    write_index()
    assert (runs / "index.html").stat().st_uid == CALLER


def test_a_run_is_roots_until_it_is_signed_even_if_another_command_ends(runs: Path, secret: Path) -> None:
    running = store.create_run_folder(RunMetadata(procedure="a"))
    subprocess.run([sys.executable, "-c", WRITE_RUN, secret], check=True)
    assert running.path.stat().st_uid == 0
    signed = write_report(rehearse().path).parent
    assert {path.stat().st_uid for path in (signed, *signed.rglob("*"))} == {CALLER}


def test_a_replaced_run_is_not_signed_and_its_links_are_not_followed(runs: Path, secret: Path) -> None:
    verdict = store.read_verdict_ignoring_signature(rehearse().path)
    folder = store.create_run_folder(RunMetadata(procedure="a"))
    folder.path.rename(folder.path.with_name("moved"))
    folder.path.mkdir()
    (folder.path / "seal.json").symlink_to(secret)
    assert verdict
    folder.save_verdict_and_sign(verdict)
    assert secret.read_text() == "hush"
    assert "replaced" in json.loads((folder.path / "run.json").read_text())["unsealed"]


def test_latest_does_not_lead_out_of_runs(runs: Path, secret: Path) -> None:
    path = rehearse().path
    path.symlink_to(path.rename(secret.with_name("run")))
    os.chown(path, 0, 0)
    assert main(["report"]) == 2


def test_merged_runs_belong_to_the_caller_and_follow_no_link(runs: Path, secret: Path) -> None:
    rehearse()
    part = runs.rename(runs.with_name("part"))
    link = store.ensure_private_runs_folder() / "3.1-one-node"
    link.symlink_to(secret.parent)
    assert main(["report", "--merge", str(part)]) == 2
    link.unlink()
    assert main(["report", "--merge", str(part)]) == 0
    assert {path.stat().st_uid for path in runs.rglob("*")} == {CALLER}


@pytest.mark.parametrize("link", [os.symlink, os.link])
def test_a_bug_report_has_no_linked_file(runs: Path, secret: Path, link: Callable) -> None:
    link(secret, runs / "summary.txt")
    topology = MagicMock()
    topology.settings.secrets.exists.return_value = False
    write_bug_report(runs / "bug.zip", topology, "")
    with zipfile.ZipFile(runs / "bug.zip") as archive:
        assert archive.read("runs/summary.txt").startswith(b"not read")
