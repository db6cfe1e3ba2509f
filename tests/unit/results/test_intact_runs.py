"""The memory of intact runs saves hashing, and never makes an edited run look sealed."""

import json
import os
import shutil
from pathlib import Path

import pytest

from lab.results import store
from lab.results.metadata import RunMetadata
from lab.results.report import page
from lab.results.report.trend import MAX_RUNS
from lab.results.seal import memory
from lab.results.seal.signature import Key, write_file_and_signature
from lab.results.verdict import Outcome, Verdict


@pytest.fixture
def run(tmp_path: Path, monkeypatch) -> Path:
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    monkeypatch.setattr(memory, "SETTLED_NS", 0)
    folder = store.create_run_folder(RunMetadata(procedure="p", trigger="t"))
    folder.write_json("state.json", {"a": 1})
    folder.save_verdict_and_sign(Verdict("p", "t", "", "standin", Outcome.PASS, (), {"outage_s": 1}, {}))
    return folder.path


@pytest.fixture
def verified(monkeypatch) -> list[Path]:
    paths, verify = [], memory.read_and_verify_run
    monkeypatch.setattr(memory, "read_and_verify_run", lambda path, **how: paths.append(path) or verify(path, **how))
    return paths


def list_verdicts() -> list[str]:
    return [run.verdict and run.verdict.verdict for run in store.stored_runs()]


def test_a_run_is_verified_once_until_the_memory_is_deleted(run, verified, tmp_path) -> None:
    assert (list_verdicts(), list_verdicts(), verified) == (["pass"], ["pass"], [run])
    shutil.rmtree(tmp_path / "state/cache")
    assert (list_verdicts(), verified) == (["pass"], [run, run])


def test_a_run_that_was_just_written_is_not_remembered(run, verified, monkeypatch) -> None:
    monkeypatch.setattr(memory, "SETTLED_NS", 10**12)
    assert (list_verdicts(), list_verdicts(), verified) == (["pass"], ["pass"], [run, run])


def edit_in_place(run: Path) -> None:
    file = run / "state.json"
    before = file.stat()
    while file.stat().st_ctime_ns == before.st_ctime_ns:  # SETTLED_NS is 0 here
        file.write_bytes(file.read_bytes().replace(b"1", b"2"))
        os.utime(file, ns=(before.st_atime_ns, before.st_mtime_ns))


@pytest.mark.parametrize(
    "edit",
    [
        edit_in_place,
        lambda run: (run / "state.json").unlink(),
        lambda run: (run / "final.json").write_text("{}"),
        lambda run: (run / "seal.json.sig").unlink(),
        lambda run: (run / "drill.json").write_text("{}"),
    ],
)
def test_an_edit_after_the_verification_is_found(run, edit) -> None:
    assert list_verdicts() == ["pass"]
    edit(run)
    assert (list_verdicts(), list_verdicts()) == (["fail"], ["fail"])


@pytest.mark.parametrize("is_signed", [True, False])
def test_a_memory_that_someone_else_wrote_is_ignored(run, tmp_path, is_signed: bool) -> None:
    (signer,) = (stored.seal.signer for stored in store.stored_runs())
    edit_in_place(run)
    state = memory.IntactRuns(run.stat().st_dev)._describe_files(run)
    file, content = tmp_path / "state/cache/intact-runs.json", json.dumps({memory.FORMAT: {state: signer}}).encode()
    write_file_and_signature(file, content, Key.generate()) if is_signed else file.write_bytes(content)
    assert list_verdicts() == ["fail"]


def test_an_edit_that_is_undone_during_the_reading_is_not_shown_as_sealed(run, monkeypatch) -> None:
    file = run / "verdict.json"
    sealed = file.read_text()
    file.write_text(sealed.replace('"outage_s": 1', '"outage_s": 0'))
    monkeypatch.setattr(memory.IntactRuns, "_describe_files", lambda *_: file.write_text(sealed) and "")
    (stored,) = store.stored_runs()
    assert stored.verdict.figures["outage_s"] == 1


def test_trust_is_not_remembered(run, monkeypatch, tmp_path) -> None:
    (signer,) = (stored.seal.signer for stored in store.stored_runs())
    (tmp_path / "state/signing-key").unlink()
    store.signing_key()
    monkeypatch.setenv("LAB_TRUST", signer)
    assert list_verdicts() == ["pass"]
    monkeypatch.delenv("LAB_TRUST")
    assert list_verdicts() == ["unknown"]


def test_a_report_reads_only_the_runs_of_its_chart(run, verified) -> None:
    for year in range(1900, 1900 + 3 * MAX_RUNS):
        shutil.copytree(run, run.with_name(f"{year}0101T000000Z"))
    assert len(page._build_run_trend(run).picture.dots) == len(verified) == MAX_RUNS
