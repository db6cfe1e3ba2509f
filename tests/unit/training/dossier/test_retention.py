"""What `lab prune` and `.ci/job clean` delete, and what they keep."""

import os
import shutil
import subprocess
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.settings import PROJECT, make_settings, runs_root_folder
from lab.results.seal.signature import local_signing_key_fingerprint, signing_key_path
from lab.training.dossier.due import ValidRunCriteria
from tests.unit.training.dossier.forgeries import squeezed
from tests.unit.training.dossier.test_due import rehearsed

RECORDS = (
    "3.1-one-node/20261101T010000Z",
    "evidence/20261101",
    "drills/gone-quiet/20261101T010000Z",
    "real/measure/20261101T010000Z",
    "verify/20261101T010000Z",
)


def rehearsed_ago(days: int, **values) -> Path:
    return rehearsed((datetime.now(UTC) - timedelta(days)).isoformat(timespec="seconds"), **values)


def prune(*options: str) -> None:
    assert main(["prune", "--keep-days", "30", *options]) == 0


def clean(folder: Path, **variables: str) -> int:
    """Run a site's `.ci/job clean`, with a `sudo` that changes no user."""
    script = f"""mkdir -p .ci; cp {PROJECT}/lab/site/example/.ci/* .ci
    echo 'shift; exec "$@"' >sudo; chmod +x sudo; PATH=$PWD:$PATH .ci/job clean"""
    environment = {**os.environ, "LAB_PROGRAM": str(Path(sys.executable).with_name("lab")), **variables}
    return subprocess.run(["bash", "-ec", script], cwd=folder, env=environment).returncode


@pytest.mark.parametrize(("days", "status", "is_deleted"), [("", 0, False), ("30", 0, True), ("month", 2, False)])
def test_a_job_deletes_only_with_keep_days_and_only_rehearsals(tmp_path: Path, days, status, is_deleted) -> None:
    superseded, counted = rehearsed_ago(50), rehearsed_ago(40)
    (tmp_path / "runs/.keys").write_text(local_signing_key_fingerprint())
    signing_key_path().unlink()  # each job has its own
    files = [tmp_path / "runs" / name / "x" for name in RECORDS]
    for file in files:
        file.parent.mkdir(parents=True)
        file.touch()
    for path in (tmp_path / "runs").glob("*/**"):
        os.utime(path, (0, 0))
    assert clean(tmp_path, LAB_KEEP_DAYS=days) == status
    assert all(path.exists() for path in (*files, counted))
    assert superseded.exists() is not is_deleted


def test_pruning_changes_nothing_that_is_due() -> None:
    runs = [rehearsed_ago(400), rehearsed_ago(90), rehearsed_ago(60, assertion="no"), rehearsed_ago(10, clauses=[])]
    before = ValidRunCriteria(make_settings()).overdue_status_per_clause()
    prune("--dry-run")
    assert all(run.exists() for run in runs)
    prune()
    assert [run.exists() for run in runs] == [False, False, True, True]
    assert ValidRunCriteria(make_settings()).overdue_status_per_clause() == before


@pytest.mark.parametrize(
    "values",
    [
        {"purpose": "drill"},
        {"purpose": "exercise"},
        {"purpose": "change"},
        {"plan_hash": "other"},
        {"configuration": {"site": "other"}},
    ],
    ids=str,
)
def test_other_kinds_of_run_and_those_that_count_elsewhere_stay(values: dict) -> None:
    kept = rehearsed_ago(50, **values)
    rehearsed_ago(40)
    prune()
    assert kept.exists()


def test_runs_of_an_untrusted_key_stay_for_a_year() -> None:
    runs = [rehearsed_ago(400), rehearsed_ago(50), rehearsed_ago(40)]
    signing_key_path().unlink()
    prune()
    assert [run.exists() for run in runs] == [False, True, True]


def test_a_changed_damaged_or_archived_run_stays() -> None:
    changed, damaged, original = (rehearsed_ago(400) for _ in range(3))
    squeezed(changed)
    (damaged / "run.json").write_text("{")
    archived = shutil.copytree(original, runs_root_folder() / "for-the-audit" / original.name)
    prune()
    assert [run.exists() for run in (changed, damaged, archived, original)] == [True, True, True, False]
    assert not list(runs_root_folder().rglob("latest"))


def test_a_run_with_a_users_note_stays() -> None:
    noted, plain = rehearsed_ago(400), rehearsed_ago(401)
    (noted / "notes.txt").write_text("The cable was loose.")
    prune()
    assert [noted.exists(), plain.exists()] == [True, False]
