"""Results can be opened by the user who called sudo, and by no other."""

import ctypes
import json
import os
import select
import subprocess
import sys
import tempfile
import zipfile
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.cli import main
from lab.core.errors import BadInput
from lab.replica.docker.bug_report import write_bug_report
from lab.results import store
from lab.results.metadata import RunMetadata
from lab.results.report.page import write_report
from lab.results.seal.runs import write_signed_drill_record
from lab.results.seal.signature import signing_key
from lab.training.dossier.writer import new_dossier_folder
from lab.training.drills.register import read_drill_results
from tests.unit.results.checkers.stored_run import rehearsed

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")

CALLER, OTHER = 12001, 12002
IN_ACCESS = 1  # inotify's event for a read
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


@contextmanager
def assert_not_read(*files: Path) -> Iterator[None]:
    """Fail if the kernel reports a read of one of these files, by whatever name."""
    libc = ctypes.CDLL(None)
    with open(libc.inotify_init(), "rb") as events:
        for file in files:
            assert libc.inotify_add_watch(events.fileno(), bytes(file), IN_ACCESS) > 0
        yield
        assert not select.select([events], [], [], 0)[0], "root has read through the link"


def replace_with_link(path: Path, secret: Path, link: Callable = os.symlink) -> list[Path]:
    """Move a file or a folder beside `secret`, give it to root, and leave a link. Return the moved files."""
    moved = path.rename(secret.with_name("moved"))
    os.chown(moved, 0, 0)
    link(moved, path)
    return [file for file in (moved, *moved.rglob("*")) if file.is_file()]


def run_reading_commands(run: Path, capsys: pytest.CaptureFixture[str]) -> None:
    for options in (run, f"--check {run}", "--list", "--trend", "--index", f"--merge {run.parent.parent}"):
        assert main(f"report {options}".split()) != 0, options
    assert main(["evidence", str(run)]) == 2
    assert "Unexpected" not in capsys.readouterr().err


@pytest.mark.parametrize("link", [os.symlink, os.link])
def test_a_linked_file_does_not_get_into_the_report(runs: Path, secret: Path, link: Callable) -> None:
    with assert_not_read(*replace_with_link(rehearse().path / "timeline.json", secret, link)):
        assert main(["report"]) == 2


@pytest.mark.thorough
@pytest.mark.parametrize("link", [os.symlink, os.link])
@pytest.mark.parametrize(
    "name",
    ["run.json", "history.jsonl", "samples.jsonl", "final.json", "verdict.json", "seal.json", "seal.json.sig"],
)
def test_no_command_reads_a_linked_file(runs: Path, secret: Path, name: str, link: Callable, capsys) -> None:
    run = rehearse().path
    with assert_not_read(*replace_with_link(run / name, secret, link)):
        run_reading_commands(run, capsys)
        assert main(["due"]) == 1
        write_report(rehearse().path)  # the next rehearsal must not suffer


@pytest.mark.thorough
@pytest.mark.parametrize("name", [".", "3.1-one-node"])
def test_no_command_reads_a_linked_folder(runs: Path, secret: Path, name: str, capsys) -> None:
    run = rehearse().path
    with assert_not_read(*replace_with_link(runs / name, secret)):
        run_reading_commands(run, capsys)


def test_a_linked_run_is_refused_outside_runs_too(runs: Path, secret: Path) -> None:
    run = rehearse().path.rename(runs.with_name("copy"))
    with assert_not_read(*replace_with_link(run, secret)):
        assert main(["report", str(run)]) == 2


@pytest.mark.parametrize("owner", [CALLER, 0])
def test_latest_and_a_backup_with_hard_links_still_work(runs: Path, owner: int) -> None:
    run = rehearse().path
    for path in (run, *run.iterdir()):
        os.chown(path, owner, 100)
    os.link(run / "run.json", runs.with_name("backup"))
    assert store.find_run(None) == store.find_run(str(run.with_name("latest"))) == run
    assert store.stored_runs()[0].seal.is_trusted()


@pytest.mark.thorough
def test_the_overview_reads_no_linked_report(runs: Path, secret: Path) -> None:
    with assert_not_read(*replace_with_link(write_report(rehearse().path), secret, os.link)):
        assert main(["report", "--index"]) == 0


def test_a_linked_drill_record_is_left_out_with_a_warning(runs: Path, secret: Path, monkeypatch) -> None:
    with monkeypatch.context() as patch:
        patch.setenv("LAB_RUNS", str(runs / "drills"))
        run = rehearse().path
    write_signed_drill_record(run, {"who": "Li", "at": ""}, signing_key())
    warnings: list[str] = []
    with assert_not_read(*replace_with_link(run / "drill.json", secret)):
        assert read_drill_results(warn=warnings.append) == []
    assert "does not follow this symbolic link" in warnings[0]


@pytest.mark.parametrize(
    ("name", "link"), [(".", os.symlink), ("manifest.json", os.symlink), ("manifest.json", os.link)]
)
def test_a_dossier_is_not_read_through_a_link(runs: Path, secret: Path, name: str, link: Callable) -> None:
    write_dossier()
    dossier = runs / "evidence" / "today"
    with assert_not_read(*replace_with_link(dossier / name, secret, link)):
        assert main(["evidence", "verify", str(dossier)]) == 2
