import re
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.privacy import extract_error_codes, mask_data_in_error, mask_id_numbers_phones_emails
from lab.results import store
from lab.results.checkers.judge import compute_run_verdict
from lab.results.history import LedgerFileWriter, find_hash_chain_break
from lab.results.seal.runs import RunSignatureCheckResult, verify_run_signature
from lab.results.seal.signature import (
    NAMESPACE,
    fingerprint,
    local_signing_key_fingerprint,
    signing_key,
    signing_key_path,
    verified_signer_fingerprint,
)
from lab.results.verdict import Outcome
from tests.unit.results.checkers.sound_run import sound_run
from tests.unit.results.checkers.stored_run import write
from tests.unit.training.dossier.forgeries import FORGERIES, squeezed, values

STORY = sound_run()
SHORT, VERDICT = (
    replace(STORY, history=STORY.history[:60], samples=(), timeline=STORY.timeline[:1]),
    compute_run_verdict(STORY),
)


def finished(story=SHORT) -> Path:
    folder = write(story)
    folder.save_verdict_and_sign(VERDICT)
    return folder.path


@pytest.mark.parametrize("reason", FORGERIES)
def test_a_forgery_is_reported(reason: str) -> None:
    run = finished()
    assert verify_run_signature(run).is_trusted()
    FORGERIES[reason](run)
    assert not verify_run_signature(run).is_trusted()
    assert reason in verify_run_signature(run).status_line()


def test_check_keeps_the_seal_and_fails_a_changed_run(capsys: pytest.CaptureFixture[str]) -> None:
    run = finished(STORY)
    assert main(["report", "--check"]) == 0
    assert local_signing_key_fingerprint() in capsys.readouterr().out
    assert verify_run_signature(run).is_trusted()
    squeezed(run)
    assert main(["report", "--check"]) == 1
    assert "time stamps were changed" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("stored", "today", "status"),
    [("pass", "fail", 2), ("fail", "pass", 2), ("unknown", "pass", 2), ("fail", "fail", 1)],
)
def test_a_run_that_is_judged_differently_never_passes(stored: str, today: str, status: int, capsys) -> None:
    with_loss = replace(STORY, final={**STORY.final, "registrations": STORY.final["registrations"][1:]})
    folder = write(STORY if today == "pass" else with_loss)
    folder.save_verdict_and_sign(replace(VERDICT, verdict=Outcome(stored)))
    assert main(["report", "--check"]) == status
    assert re.search(
        f"intact, but judged differently today. Stored: {stored} .*Today: {today} ", capsys.readouterr().out
    )


def test_a_run_ends_unsealed_where_the_key_is_unusable(capsys: pytest.CaptureFixture[str]) -> None:
    signing_key()
    signing_key_path().write_text("damaged")
    finished(STORY)
    assert "signing key" in store.stored_runs()[0].run.unsealed
    assert signing_key_path().read_text() == "damaged"
    assert main(["report", "--check"]) == 2
    assert "NOT SEALED" in capsys.readouterr().out


def test_a_run_killed_while_it_is_sealed_is_unfinished_and_not_forged(monkeypatch: pytest.MonkeyPatch) -> None:
    def killed(path: Path, text: str) -> None:
        if path.name == "run.json":
            raise SystemExit

    folder = write(SHORT)
    monkeypatch.setattr(store, "replace_file", killed)
    with pytest.raises(SystemExit):
        folder.save_verdict_and_sign(VERDICT)
    assert verify_run_signature(folder.path) == RunSignatureCheckResult()
    assert store.stored_runs()[0].finished_or_unfinished == "unfinished"


def test_concurrent_first_uses_create_one_private_key() -> None:
    with ThreadPoolExecutor(8) as pool:
        assert len(set(pool.map(lambda _: fingerprint(signing_key().public_key()), range(8)))) == 1
    assert [path.stat().st_mode & 0o777 for path in signing_key_path().parent.iterdir()] == [0o600]


@pytest.mark.skipif(not shutil.which("ssh-keygen"), reason="needs OpenSSH's ssh-keygen")
def test_the_signature_is_that_of_ssh_keygen() -> None:
    seal = finished() / "seal.json"
    check = ["ssh-keygen", "-Y", "check-novalidate", "-n", NAMESPACE, "-s", f"{seal}.sig"]
    assert local_signing_key_fingerprint() in subprocess.check_output(check, input=seal.read_text(), text=True)
    Path(f"{seal}.sig").unlink()
    subprocess.check_call(["ssh-keygen", "-Y", "sign", "-n", NAMESPACE, "-f", signing_key_path(), seal])
    assert verified_signer_fingerprint(seal) == local_signing_key_fingerprint()


def test_each_writer_has_a_chain_that_a_missing_line_breaks(tmp_path: Path) -> None:
    writers = [LedgerFileWriter(tmp_path / "ledger") for _ in range(2)]
    for number, record in enumerate(SHORT.history):
        writers[number % 2].append(record)
    writers[0].close()
    lines = (tmp_path / "ledger").read_bytes().splitlines(keepends=True)
    assert find_hash_chain_break(b"".join(lines) + b'{"time": 6') is None
    assert find_hash_chain_break(b"".join(lines[:4] + lines[5:])) == 6
    assert find_hash_chain_break(b'{"time": 6}\n') == 1


def test_runs_are_private_and_a_shared_folder_keeps_its_mode(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "runs" / "old").mkdir(parents=True)
    assert finished().parents[1].stat().st_mode & 0o777 == 0o700
    tmp_path.chmod(0o755)
    monkeypatch.setenv("LAB_RUNS", str(tmp_path))
    assert [path.stat().st_mode & 0o777 for path in (finished(), tmp_path)] == [0o700, 0o755]


def test_messages_are_stripped_of_patient_identifiers() -> None:
    assert (
        mask_id_numbers_phones_emails("证件11010119580416180X, 13800000090, ce@00.service")
        == "证件***, ***, ce@00.service"
    )
    assert extract_error_codes("409 rule_broken ORA-20001: 王芳 has no bed") == "409 rule_broken ORA-20001"


@pytest.mark.parametrize("view", ["--merge", "--list", "--check", "--trend", ""])
def test_every_view_of_a_stored_run_checks_its_seal(view: str, tmp_path: Path, monkeypatch, capsys) -> None:
    run, key = finished(STORY), local_signing_key_fingerprint()
    command = ["report", *view.split(), *([str(run.parents[1])] if view == "--merge" else [])]
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "another machine"))
    assert main([*command, "--trust", key]) == 0
    capsys.readouterr()
    assert main(command) == 2
    values("verdict.json", engine="oracle-xe")(run)
    values("run.json", git="nonsense")(run)
    assert main([*command, "--trust", key]) == 1
    assert not {"pass", "oracle-xe"} & set(capsys.readouterr().out.split())


def test_a_run_backdated_to_before_sealing_does_not_pass() -> None:
    run = finished(STORY)
    for path in run.glob("seal.json*"):
        path.unlink()
    (run / "run.json").write_text((run / "run.json").read_text().replace('"signer"', '"other"'))
    assert main(["report", "--merge", str(run.parents[1])]) == 2


@pytest.mark.parametrize(
    ("error", "kept"),
    [
        ("ORA-20001: 王芳 has no bed (change.sql:3)", "(change.sql:3)"),
        ('ORA-01722: invalid number \'王芳\' in "HIS"."PATIENTS"', '"HIS"."PATIENTS"'),
        ("ORA-00001: unique constraint (HIS.UQ) violated ORA-03301: row with (NAME:王芳) exists", "(HIS.UQ)"),
        ('ORA-01722: invalid input "王芳"', "ORA-01722"),
    ],
)
def test_database_errors_are_stripped_of_quoted_data(error: str, kept: str) -> None:
    assert "王芳" not in mask_data_in_error(error)
    assert kept in mask_data_in_error(error)
