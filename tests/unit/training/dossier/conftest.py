import json
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.settings import make_settings, runs_root_folder
from lab.plan.catalogue import read_emergency_plan
from lab.provision.configuration import hash_configuration_parts
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import LedgerFileWriter, read_ledger
from lab.results.metadata import parse_metadata
from lab.results.run_data import load_run_data
from lab.results.store import RunFolderWriter
from tests.stored_values import store_metadata
from tests.unit.results.checkers.recorded import unpack


@pytest.fixture(autouse=True)
def own_machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """Runs and a signing key of the test's own."""
    move_to(tmp_path, monkeypatch)


def move_to(machine: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_RUNS", str(machine / "runs"))
    monkeypatch.setenv("LAB_STATE", str(machine / "state"))
    monkeypatch.setenv("LAB_LANG", "en")


def recording(name: str = "takeover") -> RunFolderWriter:
    """Return a recorded run just before its end."""
    path = unpack(name, runs_root_folder() / name / "recorded")
    records = read_ledger(path / "history.jsonl")
    (path / "history.jsonl").unlink()
    with closing(LedgerFileWriter(path / "history.jsonl")) as ledger:  # adds the hash chain, which recordings may lack
        for record in records:
            ledger.append(record)
    run = parse_metadata(json.loads((path / "run.json").read_bytes()))
    return RunFolderWriter(path, replace(run, digests=None, finished="", state="running"))


def ended(folder: RunFolderWriter, plan=None, **values) -> Path:
    """Judge and seal a run, by default with the current plan and configuration."""
    store_metadata(
        folder,
        **{
            "plan_hash": read_emergency_plan().hash,
            "configuration": hash_configuration_parts(make_settings()),
            **values,
        },
    )
    folder.write_json("plan.json", read_emergency_plan().clause_texts_by_id() | (plan or {}))
    folder.save_verdict_and_sign(compute_run_verdict(load_run_data(folder.path)))
    return folder.path
