"""What earlier versions stored opens through the users' commands, and an edit is refused. See tests/stored/."""

import json
import re
import tarfile
from collections.abc import Callable
from dataclasses import asdict
from pathlib import Path

import pypdfium2
import pytest
import yaml

from lab.cli import main
from lab.core.settings import PROJECT, load_lab_settings
from lab.results import store, verdict
from lab.results.run_data import hash_run_data, load_run_data
from lab.results.seal.runs import ORIGINAL, SEAL, sign_run_files
from lab.results.seal.signature import Key, fingerprint, write_file_and_signature
from lab.training.dossier.manifest import write_manifest
from lab.training.exercises.folder import ExerciseFolder
from tests.sample_site import SAMPLE
from tests.unit.training.dossier.forgeries import values

pytestmark = pytest.mark.slow
STORED = PROJECT / "tests" / "stored"
BEFORE_SEALS = ["runs/1-d4a6f50c", "runs/2-a0798d85", "runs/3-819127b5"]
Lab = Callable[..., tuple[int, str]]


def samples(*folders: str) -> list[str]:
    paths = [path for folder in folders for path in sorted((STORED / folder).glob("*.tar.xz"))]
    assert paths
    return [f"{path.parent.name}/{path.name.removesuffix('.tar.xz')}" for path in paths]


RUNS = samples("runs", "measurements", "exercises")
SEALED_RUNS = [name for name in RUNS if name not in BEFORE_SEALS]


@pytest.fixture(autouse=True)
def lab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Lab:
    """Provide the command, in an empty folder on a machine without a key. It returns its status and output."""
    monkeypatch.chdir(tmp_path)
    for name, value in {"RUNS": tmp_path / "runs", "STATE": tmp_path / "state", "LANG": "en", "SITE": ""}.items():
        monkeypatch.setenv(f"LAB_{name}", str(value))
    return lambda *words: (main([*map(str, words)]), "".join(capsys.readouterr()))


def unpack(name: str) -> None:
    with tarfile.open(STORED / f"{name}.tar.xz") as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # Debian 12's Python has none
        archive.extractall()


def unpack_run(name: str) -> Path:
    unpack(name)
    (path,) = Path().rglob("run.json")
    return path.parent


def read(path: Path):
    return json.loads(path.read_bytes())


def trust(run: Path) -> list[str]:
    return ["--trust", read(run / "run.json").get("signer", "")]


def is_within(stored, loaded) -> bool:
    """Return whether `loaded` has every value of `stored`. It may have further keys."""
    if isinstance(stored, dict):
        return all(key in loaded and is_within(value, loaded[key]) for key, value in stored.items())
    if isinstance(stored, list):
        return len(stored) == len(loaded) and all(map(is_within, stored, loaded, strict=True))
    return stored == loaded


def lose_a_record(run: Path) -> None:
    first, _second, *rest = (run / "history.jsonl").read_bytes().splitlines(keepends=True)
    (run / "history.jsonl").write_bytes(b"".join([first, *rest]))


def test_every_schema_has_a_sample() -> None:
    schemas = {"runs": set(), "measurements": set(), "verdicts": set()}
    for name in samples("runs", "measurements"):
        with tarfile.open(STORED / f"{name}.tar.xz") as archive:
            for member in archive:
                if kind := {"run.json": name.split("/")[0], "verdict.json": "verdicts"}.get(Path(member.name).name):
                    schemas[kind].add(json.load(archive.extractfile(member))["schema"])
    assert schemas == {
        "runs": set(range(1, store.SCHEMA + 1)),
        "measurements": set(range(6, store.SCHEMA + 1)),
        "verdicts": set(range(1, verdict.SCHEMA + 1)),
    }, "add a sample, as tests/stored/README.md says"


@pytest.mark.parametrize("name", RUNS)
def test_a_run_is_read_whole(name: str) -> None:
    run = unpack_run(name)
    run_data, stored = load_run_data(run), read(run / "run.json")
    assert not run_data.altered
    limits = {**run_data.limits.as_dict(), **run_data.required_steps.to_json()}
    assert is_within(stored.pop("limits"), limits)
    loaded = {**{key: getattr(run_data.run, key, None) for key in stored}, **run_data.run.to_json()}
    assert is_within(stored, loaded)
    records = [line for line in (run / "history.jsonl").read_text().splitlines() if '"phase"' in line]
    assert len(records) == len(run_data.history) + len(run_data.probes) + len(run_data.reads)
    assert is_within(read(run / "final.json"), run_data.final)
    assert is_within(read(run / "verdict.json") | {"zh": {}}, store.read_verdict_ignoring_signature(run).as_dict())
    if (run / "timeline.json").exists():
        assert all(entry.has_valid_detail for entry in run_data.timeline)
        assert is_within(read(run / "timeline.json"), [entry.to_json() for entry in run_data.timeline])
    if (run / "state.json").exists():
        assert is_within(read(run / "state.json"), run_data.state.to_json())


@pytest.mark.parametrize("name", RUNS)
def test_a_run_is_reported_and_judged_again_without_a_change(name: str, lab: Lab) -> None:
    run = unpack_run(name)
    before = {path: path.read_bytes() for path in run.glob("*.json*")}
    assert lab("report", run, *trust(run))[0] == (2 if name in BEFORE_SEALS else 0)
    assert (run / "report.html").exists()
    status, output = lab("report", "--check", run, "--json", *trust(run))
    answer = json.loads(output)
    assert not answer["seal"]["changes"]
    assert not re.search("crashed|wrong type", output)
    assert status == (2 if answer["judged_differently"] or name in BEFORE_SEALS else 0)
    assert (answer["verdict"] == "pass") == (status == 0)
    assert before == {path: path.read_bytes() for path in run.glob("*.json*")}


@pytest.mark.parametrize("name", BEFORE_SEALS)
def test_a_run_from_before_seals_is_unsealed(name: str, lab: Lab) -> None:
    unpack(name)
    for view in ("--list", "--check"):
        status, output = lab("report", view)
        assert status == 2
        assert "NOT SEALED" in output
        assert not re.search("changed after|intact", output)
    assert "Stored: pass (outage" in output


def test_a_run_from_before_seals_fails_if_its_digests_show_an_edit(lab: Lab) -> None:
    run = unpack_run("runs/3-819127b5")
    (run / "final.json").write_text((run / "final.json").read_text() + " ")
    status, output = lab("report", "--check")
    assert status == 1
    assert "final.json was changed" in output


@pytest.mark.parametrize("name", SEALED_RUNS)
def test_an_edited_run_is_refused_also_without_its_seal(name: str, lab: Lab) -> None:
    run = unpack_run(name)
    check = ("report", "--check", run, *trust(run))
    lose_a_record(run)
    assert lab(*check)[0] == 1
    for path in run.glob("seal.json*"):
        path.unlink()
    described = read(run / "run.json")
    del described["signer"]
    (run / "run.json").write_text(json.dumps(described | {"digests": hash_run_data(run, described)}))
    status, output = lab(*check)
    assert status == 1
    assert "changed after it was recorded" in output
    if described["schema"] > 3:
        ledger = run / "history.jsonl"
        ledger.write_text(re.sub(r',"chain":"[^"]*"', "", ledger.read_text()))
        values("run.json")(run)
        assert "the seal was removed" in lab(*check)[1]


def test_a_sealed_run_that_is_judged_differently_shows_both_verdicts(lab: Lab) -> None:
    run = unpack_run("measurements/6-84486d85")
    status, output = lab("report", "--check", *trust(run))
    assert status == 2
    assert re.search(r"intact, but judged differently today. Stored: pass \(outage 3.0 s.*Today: unknown", output)
    status, output = lab("evidence", run, *trust(run))
    assert status == 2
    assert "intact, but judged differently today" in output


def unpack_dossier(name: str) -> tuple[list[str], list[str]]:
    """Return the options that give the digest and the fingerprint of the sign-in sheet."""
    unpack(name)
    sheet = read(Path("sheet.json"))
    return ["--digest", sheet["digest"]], ["--fingerprint", sheet["fingerprint"]]


def seal_again(key: Key, *, first_seal: bool) -> None:
    (run,) = Path("dossier/run").glob("01-*")
    values("run.json", signer=fingerprint(key.public_key()))(run)
    sign_run_files(run, key)
    if first_seal:
        write_file_and_signature(run / ORIGINAL, (run / SEAL).read_bytes(), key)
    write_manifest(Path("dossier"), key)


@pytest.mark.parametrize("name", samples("dossiers"))
def test_a_dossier_is_verified_by_its_sheet_and_an_edited_one_is_not(name: str, lab: Lab) -> None:
    digest, key = unpack_dossier(name)
    status, output = lab("evidence", "verify", "dossier")
    assert status == 2
    assert digest[1] in output
    assert "INTACT" in output
    assert lab("evidence", "verify", "dossier", *digest, *key)[0] == 0
    assert lab("evidence", "verify", "dossier", *digest)[0] == (2 if "/1.0-" in name else 0)
    lose_a_record(next(Path("dossier/run").glob("01-*")))
    status, output = lab("evidence", "verify", "dossier", *digest, *key)
    assert status == 1
    assert "NOT VERIFIED" in output


def test_a_digest_as_typed_from_paper_is_no_forgery(lab: Lab) -> None:
    (option, digest), _key = unpack_dossier("dossiers/2.5-4595c01e")
    assert lab("evidence", "verify", "dossier", option, digest.upper().replace("-", " "))[0] == 0
    status, output = lab("evidence", "verify", "dossier", option, digest[:9])
    assert status == 2
    assert "NOT VERIFIED" not in output


def test_a_dossier_that_is_judged_differently_needs_its_digest(lab: Lab) -> None:
    digest, key = unpack_dossier("dossiers/1.0-d52dc5f2")
    for witnessed, expected in ((key, 2), (digest + key, 0)):
        status, output = lab("evidence", "verify", "dossier", *witnessed)
        assert status == expected
        assert re.search(r"intact, but judged differently today. Stored: pass \(outage 5.4 s.*Today: .*5.32 s", output)
    answer = json.loads(lab("evidence", "verify", "dossier", "--json", *key)[1])
    (change,) = answer["judged_differently"].values()
    assert (answer["intact"], answer["digest_confirmed"]) == (True, False)
    assert [change[when]["figures"]["outage_s"] for when in ("stored", "today")] == [5.4, 5.32]


@pytest.mark.parametrize("name", samples("dossiers"))
def test_a_verdict_that_was_edited_and_sealed_again_is_never_verified(name: str, lab: Lab) -> None:
    digest, _key = unpack_dossier(name)
    (run,) = Path("dossier/run").glob("01-*")
    values("verdict.json", figures=read(run / "verdict.json")["figures"] | {"outage_s": 1.0})(run)
    seal_again(key := Key.generate(), first_seal=True)
    holder = ["--fingerprint", fingerprint(key.public_key())]
    assert [lab("evidence", "verify", "dossier", *witnessed)[0] for witnessed in ([], holder, digest)] == [2, 2, 1]
    assert lab("report", "--check", run, "--trust", holder[1])[0] == 2


@pytest.mark.parametrize("name", samples("dossiers"))
def test_papers_that_a_stranger_replaced_are_never_verified(name: str, lab: Lab) -> None:
    digest, key = unpack_dossier(name)
    Path("dossier/evidence.pdf").write_text("all went well")
    seal_again(Key.generate(), first_seal=False)
    assert lab("evidence", "verify", "dossier", *digest)[0] == (2 if "/1.0-" in name else 1)
    assert lab("evidence", "verify", "dossier", *digest, *key)[0] == 1


def test_an_intact_dossier_that_cannot_be_read_today_is_not_called_changed(lab: Lab) -> None:
    unpack_dossier("dossiers/2.5-4595c01e")
    values("run.json", limits={"retired_s": 1})(next(Path("dossier/run").glob("01-*")))
    seal_again(Key.generate(), first_seal=True)
    status, output = lab("evidence", "verify", "dossier")
    assert status == 2
    assert re.search("cannot be judged.*retired_s.*Stored: pass.*Today: unknown", output, re.DOTALL)


def training_record(lab: Lab) -> list[tuple[str, str]]:
    output = lab("drill", "register", "--json")[1]
    return [(row["points"], row["passed"]) for row in json.loads(output[: output.rindex("}") + 1])["record"]]


DRILL_RESULTS = {
    "drills/1.0-d52dc5f2": [("90", "passed, unconfirmed")],
    "drills/2.3-e9ab520a": [("90", "passed"), ("100", "passed, unconfirmed")],
    "drills/2.5-4595c01e": [("90", "passed")],
}


@pytest.mark.parametrize("name", samples("drills"))
def test_every_drill_result_is_in_the_training_record(name: str, lab: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    unpack(name)
    monkeypatch.setenv("LAB_TRUST", " ".join(read(path)["signer"] for path in Path().rglob("run.json")))
    assert training_record(lab) == DRILL_RESULTS[name]
    assert lab("drill", "register", "--out", "record.pdf")[0] == 0
    page = pypdfium2.PdfDocument("record.pdf")[0].get_textpage().get_text_bounded()
    assert page.count("unconfirmed") == (0 if "/2.5-" in name else 2)  # the row, and the note
    for path in Path().rglob("drill.json"):
        path.write_text(path.read_text().replace('"points": 90', '"points": 99'))
    assert all(points != "99" and "unconfirmed" in result for points, result in training_record(lab))


@pytest.mark.parametrize("name", samples("exercises"))
def test_an_exercise_is_read_whole_and_printed_again(name: str, lab: Lab) -> None:
    unpack(name)
    file = Path("exercise/exercise.yml")
    assert is_within(yaml.safe_load(file.read_text()), ExerciseFolder.read(file.parent, SAMPLE).programme.model_dump())
    assert lab("exercise", "print", "exercise")[0] == 0
    file.write_text(file.read_text() + "levle: 2\n")
    assert lab("exercise", "print", "exercise")[0] == 2


@pytest.mark.parametrize("name", samples("sites"))
def test_a_site_is_read_whole(name: str, lab: Lab) -> None:
    unpack(name)
    assert "2 scripts, 2 operations, 1 checks, 1 tests of servers" in lab("site", "check", "site")[1]
    assert lab("--site", "site", "plan", "runbook", "5.1-standby")[0] == 0
    Path("site/site.yml").write_text(Path("site/site.yml").read_text() + "titel: x\n")
    status, output = lab("site", "check", "site")
    assert status
    assert "titel" in output


@pytest.mark.parametrize("name", samples("settings"))
def test_a_labs_settings_are_read_whole(name: str, lab: Lab) -> None:
    unpack("sites/2.5-4595c01e")
    unpack(name)
    file = Path("state/hospital/lab.json")
    assert is_within(read(file), asdict(load_lab_settings("hospital")))
    assert lab("exercise", "--lab", "hospital")[0] == 0
    file.write_text(file.read_text().replace('"standin"', '"other"'))
    assert lab("exercise", "--lab", "hospital")[0] == 2
