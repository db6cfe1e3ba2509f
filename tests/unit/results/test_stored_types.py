"""The types of a stored run keep its format, read older runs, and reject invalid values."""

import json
import pickle
from dataclasses import fields, replace
from pathlib import Path

import pytest

from lab.core.errors import RunDataIncomplete
from lab.core.text import Language, Text, local
from lab.results.checkers.judge import compute_run_verdict
from lab.results.details import FaultDetail
from lab.results.metadata import MeasurementMetadata, RunMetadata, parse_metadata
from lab.results.records import Record
from lab.results.report.page import render_report_html
from lab.results.run_data import hash_run_data, load_run_data
from lab.results.store import create_run_folder, read_stored_run, read_verdict_ignoring_signature
from lab.results.timeline import Kind, TimelineEntry, parse_entry
from lab.results.verdict import Outcome
from tests.unit.results.checkers.recorded import unpack
from tests.unit.results.checkers.sound_run import sound_run


def test_a_run_of_version_2_1_keeps_its_seal_and_its_verdict(tmp_path: Path) -> None:
    run_data = load_run_data(unpack("version-2.1", tmp_path))
    assert (run_data.run.versions["lab"], run_data.run.schema, run_data.altered) == ("2.1.0", 5, ())
    assert not read_stored_run(tmp_path).seal.changes
    verdict = compute_run_verdict(run_data)
    assert verdict.verdict is Outcome.PASS
    for finding in read_verdict_ignoring_signature(tmp_path).findings:
        assert verdict.finding_of_checker(finding.checker).verdict is finding.verdict
    assert "kill-database" in render_report_html(run_data, verdict)


@pytest.mark.parametrize("name", ["version-2.1", "site-failover"])
def test_the_types_write_what_they_have_read(name: str, tmp_path: Path) -> None:
    run_data = load_run_data(unpack(name, tmp_path))
    assert all(entry.has_valid_detail for entry in run_data.timeline)
    assert [entry.to_json() for entry in run_data.timeline] == json.loads((tmp_path / "timeline.json").read_bytes())
    assert run_data.run.to_json() == json.loads((tmp_path / "run.json").read_bytes())
    assert run_data.state.to_json() == json.loads((tmp_path / "state.json").read_bytes())


def test_unknown_keys_are_kept() -> None:
    values = {"trigger": "freeze", "target": "", "later": [1], "git": {"commit": "abc", "branch": "main"}}
    assert parse_metadata(values).to_json() == values


def test_stored_texts_keep_their_chinese(tmp_path: Path) -> None:
    folder = create_run_folder(RunMetadata(procedure="test"), tmp_path)
    folder.ledger_path.touch()
    folder.add_to_timeline(TimelineEntry(1, Kind.FAULT, detail=FaultDetail(proof={"a": Text("off", "已断电")})))
    folder.update_run_json(lambda run: replace(run, unproved=[(Text("late", "超时"), ["A"])]))
    run_data = load_run_data(folder.path)
    assert local(run_data.faults[0].detail.proof["a"], Language.ZH) == "已断电"
    assert local(run_data.run.unproved[0][0], Language.ZH) == "超时"


@pytest.mark.parametrize(
    ("values", "place"),
    [
        ({"schema": "5"}, "schema"),
        ({"schema": True}, "schema"),
        ({"clauses": "3.1-one-A"}, "clauses"),
        ({"zh": []}, "zh"),
        ({"git": {"commit": 7}}, "git: commit"),
        ({"unproved": [["no clauses"]]}, "unproved"),
        ({"locustfile": {"users": 2}}, "locustfile: has_keys"),
    ],
    ids=str,
)
def test_an_invalid_value_is_named_and_fails_a_signed_run(values: dict, place: str, tmp_path: Path) -> None:
    path = unpack("version-2.1", tmp_path) / "run.json"
    forged = json.loads(path.read_bytes()) | values
    path.write_text(json.dumps(forged | {"digests": hash_run_data(tmp_path, forged)}))
    assert compute_run_verdict(load_run_data(tmp_path), ["own-evidence"]).verdict is Outcome.FAIL
    del forged["signer"]
    path.write_text(json.dumps(forged))
    with pytest.raises(RunDataIncomplete) as raised:
        load_run_data(tmp_path)
    assert f"run.json: {place}" in raised.value.format_one_line()
    listed = read_stored_run(tmp_path)
    assert listed.run.trigger == "kill-database"
    assert listed.verdict.verdict is Outcome.FAIL


@pytest.mark.parametrize("detail", [{}, {"left": None}, {"left": ""}], ids=str)
def test_an_invalid_detail_makes_only_its_checker_unknown(detail: dict) -> None:
    sweep = parse_entry({"time": 59.3, "kind": "sweep", "detail": detail})
    verdict = compute_run_verdict(replace(sound_run(), timeline=(*sound_run().timeline, sweep)))
    assert verdict.verdict is Outcome.UNKNOWN
    assert [finding.checker for finding in verdict.findings if finding.prevents_pass] == ["forgotten-faults"]


def test_a_kind_survives_pickling() -> None:
    assert pickle.loads(pickle.dumps(Kind.FAULT)).detail_type is FaultDetail


@pytest.mark.style
def test_every_field_of_run_json_is_documented() -> None:
    documentation = f"{Record.__doc__}{RunMetadata.__doc__}{MeasurementMetadata.__doc__}"
    assert [field.name for field in fields(MeasurementMetadata) if f" {field.name}: " not in documentation] == []
