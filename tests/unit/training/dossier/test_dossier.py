import json
import re
import shutil
from dataclasses import replace
from datetime import datetime
from pathlib import Path

import docx
import pypdfium2
import pytest

from lab.cli import main
from lab.results.run_data import load_run_data
from lab.results.seal.memory import IntactRuns
from lab.results.seal.runs import ORIGINAL, SEAL, sign_run_files
from lab.results.seal.signature import Key, local_signing_key_fingerprint, signing_key, write_file_and_signature
from lab.results.store import RunFolderWriter
from lab.results.verdict import Outcome
from lab.training.dossier import writer
from lab.training.dossier.manifest import hash_run_records_and_signer, write_manifest
from lab.training.dossier.pseudonyms import write_pseudonymised_run
from lab.training.dossier.verification import verify_signatures_and_verdicts
from lab.training.dossier.wording import WORDING
from lab.training.drills import register
from tests.unit.results.checkers import own_run
from tests.unit.results.checkers.recorded import recorded
from tests.unit.results.checkers.sound_run import sound_run
from tests.unit.results.checkers.stored_run import write
from tests.unit.training.dossier.conftest import ended, move_to, recording
from tests.unit.training.dossier.forgeries import FORGERIES, squeezed, values

pytestmark = pytest.mark.slow


def written(out: Path, *words: object) -> Path:
    assert main(["evidence", "--out", str(out), *map(str, words)]) == 0
    return out


def form(folder: Path, number: str) -> str:
    return " ".join(docx.Document(next(folder.glob(f"{number}-*.docx"))).element.xpath("//w:t/text()"))


def printed(folder: Path) -> str:
    return " ".join(page.get_textpage().get_text_bounded() for page in pypdfium2.PdfDocument(folder / "evidence.pdf"))


def records(folder: Path) -> str:
    return "".join(path.read_text() for path in folder.rglob("*") if path.is_file())


def sealed_again(folder: Path, run: Path) -> None:
    values("run.json", signer=signing_key() and local_signing_key_fingerprint())(run)
    sign_run_files(run, signing_key())
    write_manifest(folder, signing_key())


@pytest.fixture(scope="module")
def original(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Provide the Chinese dossier of a recorded failover, made on another machine than the tests'."""
    machine = tmp_path_factory.mktemp("hospital")
    with pytest.MonkeyPatch.context() as monkeypatch:
        move_to(machine, monkeypatch)
        ended(recording())
        return written(machine / "dossier", "--lang", "zh")


@pytest.fixture
def folder(original: Path, tmp_path: Path) -> Path:
    return shutil.copytree(original, tmp_path / "dossier")


def test_a_third_party_can_verify_and_is_asked_to_compare_the_sheet(original: Path, capsys) -> None:
    assert main(["evidence", "verify", str(original)]) == 2
    output = capsys.readouterr().out
    witnessed = re.findall(r"(?:fingerprint|records): (\S+)", output)
    assert "NOT CONFIRMED" in output
    assert len(witnessed) == 2
    assert all(entry in form(original, "06") for entry in witnessed)
    assert witnessed[0] in printed(original)
    assert not local_signing_key_fingerprint()
    assert f"所用数据库：{WORDING['engine.standin'].zh}" in form(original, "00")


def test_chinese_forms_have_no_english_and_no_patient(original: Path) -> None:
    text = " ".join(form(original, f"{number:02}") for number in range(13))
    rac_terms = "RAC One Node|Cache Fusion|Application Continuity|RAC|SCAN|VIP|FAN|TAF"
    english = set(re.findall(r"[A-Za-z]{3,}", re.sub(rac_terms + r"|SHA256:\S+|[0-9a-f-]{10,}", "", text)))
    assert english <= {"Oracle", "PostgreSQL", "SQL", "Data", "Pump", "ISO", "HIPAA", "python", "oracledb"}
    assert "2026年12月25日 11:36:42" in text
    patients, everything = (
        recorded().states_before_and_after.tables["patients"].after,
        text + records(original / "run"),
    )
    personal = {row[name] for row in patients for name in ("name", "id_number", "phone", "address") if row[name]}
    assert personal
    assert not [value for value in personal if value in everything or json.dumps(value)[1:-1] in everything]


@pytest.mark.thorough
@pytest.mark.parametrize("reason", FORGERIES)
def test_no_forged_run_verifies(reason: str, folder: Path, capsys) -> None:
    FORGERIES[reason](next(folder.glob("run/01-*")))
    assert main(["evidence", "verify", str(folder)]) == 1
    assert reason in capsys.readouterr().out


def test_changed_added_and_removed_papers_are_reported(folder: Path) -> None:
    (folder / "figures.csv").write_text("better")
    (folder / "praise.docx").touch()
    (folder / "evidence.pdf").unlink()
    assert verify_signatures_and_verdicts(folder).problems == [
        "evidence.pdf is missing",
        "figures.csv was changed",
        "praise.docx was added",
    ]
    write_manifest(folder, Key.generate())
    assert "another key than the manifest" in verify_signatures_and_verdicts(folder).problems[0]


@pytest.mark.thorough
def test_sealing_again_contradicts_the_first_seal_the_checkers_or_the_sheet(folder: Path) -> None:
    sheet, run = verify_signatures_and_verdicts(folder), next(folder.glob("run/01-*"))
    assert not verify_signatures_and_verdicts(folder, [sheet.signer, sheet.digest]).problems
    squeezed(run)
    sealed_again(folder, run)
    result = verify_signatures_and_verdicts(folder)
    assert "time stamps were changed" in str(result.problems)
    assert result.judged_differently
    write_file_and_signature(run / ORIGINAL, (run / SEAL).read_bytes(), signing_key())
    assert (
        str(verify_signatures_and_verdicts(folder, [sheet.signer, sheet.digest]).problems).count("it was sealed again")
        == 2
    )


def test_a_folder_of_another_shape_gets_no_weaker_check(folder: Path) -> None:
    sheet = verify_signatures_and_verdicts(folder)
    for path in folder.glob("run/01-*/*"):
        path.rename(folder / path.name)
    shutil.rmtree(folder / "run")
    for path in folder.glob("manifest.json*"):
        path.unlink()
    (folder / "evidence.pdf").write_text("all went well")
    assert main(["evidence", "verify", str(folder), "--fingerprint", sheet.signer, "--digest", sheet.digest]) == 1
    assert main(["evidence", "verify", str(folder)]) == 2


@pytest.mark.parametrize("name", ["timeline.json", "samples.jsonl", "final.json", "plan.json", "history.jsonl"])
def test_the_digest_covers_every_record(folder: Path, name: str) -> None:
    run = next(folder.glob("run/01-*"))
    digest = hash_run_records_and_signer([run], "key")
    (run / name).write_text(re.sub(r"\d", "77", (run / name).read_text(), count=1))
    assert hash_run_records_and_signer([run], "key") != digest


def test_the_digest_alone_exposes_papers_that_a_stranger_signed(folder: Path) -> None:
    digest = verify_signatures_and_verdicts(folder).digest
    (folder / "evidence.pdf").write_text("all went well")
    sealed_again(folder, next(folder.glob("run/01-*")))
    assert "sealed again" in str(verify_signatures_and_verdicts(folder, [digest]).problems)


def test_two_copies_of_a_run_have_one_digest(tmp_path: Path) -> None:
    run, copies = ended(recording()), [tmp_path / "first", tmp_path / "second"]
    for copy in copies:
        write_pseudonymised_run(run, copy, signing_key())
    assert len({hash_run_records_and_signer([copy], "key") for copy in copies}) == 1


def test_a_file_name_cannot_write_on_the_terminal(folder: Path, capsys) -> None:
    (folder / "\x1b[2J\nVERIFIED\u202e").touch()
    assert main(["evidence", "verify", str(folder)]) == 1
    assert not re.search("\x1b|\nVERIFIED|\u202e", capsys.readouterr().out)


def test_a_changed_or_foreign_run_gets_no_dossier(tmp_path: Path, monkeypatch, capsys) -> None:
    run = ended(write(sound_run()))
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "other"))
    assert main(["evidence"]) == 2
    assert "--trust" in capsys.readouterr().err
    squeezed(run)
    assert main(["evidence", "--day"]) == 2
    assert "time stamps" in capsys.readouterr().err
    assert not (tmp_path / "runs" / "evidence").exists()


def test_no_value_of_a_sites_operations_is_copied(tmp_path: Path) -> None:
    story, patient = own_run.sound_own_run(), {"xm": "王芳", "lxfs": 5550123456}
    history = [replace(record, request=patient) if record.phase == "invoke" else record for record in story.history]
    write_pseudonymised_run(
        ended(write(replace(story, history=history)), assertion="患者王芳 is gone"), tmp_path / "copy", signing_key()
    )
    assert not re.search("王芳|5550123456", records(tmp_path / "copy"))


def test_a_sites_answers_keep_their_keys_so_that_the_copy_passes(tmp_path: Path) -> None:
    story = own_run.sound_own_run()
    history = [
        replace(record, response={"op_key": record.key, "rows": 1}) if record.phase == "ok" else record
        for record in story.history
    ]
    run = ended(write(replace(story, history=history)))
    assert write_pseudonymised_run(run, tmp_path / "copy", signing_key())[1].verdict is Outcome.PASS


@pytest.mark.thorough
def test_the_copy_preserves_a_loss_and_its_amount(tmp_path: Path) -> None:
    run = recording("desktop")
    assert write_pseudonymised_run(ended(run), tmp_path / "copy", signing_key())[1].verdict is Outcome.PASS
    run, final = recording(), load_run_data(recording().path).final
    run.write_final_rows({**final, "invoices": final["invoices"][:-1], "charges": final["charges"][:-1]})
    folder = written(tmp_path / "dossier", ended(run))
    assert f"operations were worth {final['invoices'][-1]['total']} yuan" in form(folder, "07")
    assert not (result := verify_signatures_and_verdicts(folder)).problems
    assert result.verdicts[0].verdict is Outcome.FAIL


def test_a_day_keeps_its_failure_with_the_action_the_retest_and_the_revision(tmp_path: Path) -> None:
    before = {"3.1-one-B": {"en": "Pull the plug.", "zh": "拔电源。", "who": "cashier"}}
    ended(write(sound_run()), before, started="2030-01-01T23:55:00+00:00", assertion="pacemaker is down")
    ended(write(sound_run()), started="2030-01-02T00:05:00+00:00")
    (tmp_path / "details.yml").write_text("actions: {20300101-235500-1: {who: Li & <Wu>, until: 2030-02-01}}")
    folder = written(tmp_path / "dossier", "--day", "--forms", tmp_path)
    assert "Overall result: failed. Runs: 2" in form(folder, "00")
    assert re.search("pacemaker is down.*Li & <Wu> 2030-02-01 passed in the run of 2030-01-02", form(folder, "11"))
    assert re.search("Pull the plug.*Stop the application servers", form(folder, "12"))
    assert main(["evidence", "--out", str(folder)]) == 2


def test_a_drill_has_its_trainee_and_commands_without_passwords(tmp_path: Path) -> None:
    run = ended(write(sound_run()), purpose="drill")
    at = datetime.fromisoformat(sound_run().run.started).timestamp() + 20
    events = [[at, "typed", "dbserver-a", "\x1b sqlplus his/tiger@db"]] * 70  # more than a page in one cell
    events += [[at, "typed", "dbserver-a", line] for line in ("grep 欧阳 log", "sql <<< \"a WHERE name = 'tiger'\"")]
    mark = {"solved": True, "passed": False, "points": 55, "hints": 2, "missed": ["3.1-one-A"], "early": []}
    entry = {"who": "Ann Lee", "drill": "asleep", "run": str(run), "events": events, "standstill_s": 9, **mark}
    register.store_drill_result(entry)
    folder = written(tmp_path / "dossier")
    assert "Ann Lee" in form(folder, "06")
    assert "Ann Lee did not pass" in form(folder, "11")
    in_the_script = form(folder, "05").count("sqlplus")
    assert printed(folder).count("sqlplus") == 70 + in_the_script
    assert "tiger" not in records(folder / "run")
    assert "grep *** log" in records(folder / "run")


@pytest.mark.thorough
def test_the_hospitals_letterhead_is_used_and_a_broken_one_leaves_nothing(tmp_path: Path) -> None:
    ended(write(sound_run()))
    (letterhead := docx.Document()).add_paragraph("St Mary's, {{ date }}")
    letterhead.save(tmp_path / "letterhead.docx")
    assert main(["evidence", "init", str(tmp_path)]) == 0
    folder = written(tmp_path / "out" / "good", "--forms", tmp_path)
    assert form(folder, "09").startswith("St Mary's, 20")
    assert "St Mary" not in printed(folder)
    letterhead.add_paragraph("{{ misspelt }}")
    letterhead.save(tmp_path / "letterhead.docx")
    assert main(["evidence", "--out", str(folder.with_name("bad")), "--forms", str(tmp_path)]) == 2
    assert [*folder.parent.iterdir()] == [folder]


@pytest.mark.parametrize("words", [[], ["--day"]])
def test_a_dossier_reads_only_the_runs_that_it_needs(tmp_path: Path, monkeypatch, words: list[str]) -> None:
    folder = recording()
    for days in range(1, 4):
        started = f"2020-01-{10 - days:02}T08:00:00+00:00"  # too old to prove a clause, whenever the test runs
        copy = shutil.copytree(folder.path, folder.path.with_name(f"earlier-{days}"))
        ended(RunFolderWriter(copy, replace(folder.run, started=started)))
    ended(folder, started="2020-01-10T08:00:00+00:00")
    names, read = set(), IntactRuns.read
    monkeypatch.setattr(IntactRuns, "read", lambda self, path: names.add(path.name) or read(self, path))
    monkeypatch.setattr(writer, "write_pdf", lambda *_: None)
    written(tmp_path / "dossier", *words)
    assert names - {"recorded"} == {"earlier-1"}  # the form of findings compares the run with the one before it
