"""A site's run is masked when it is written, and is sealed and judged in that form."""

import json
from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.errors import RunDataIncomplete
from lab.core.text import Text
from lab.results.checkers.judge import compute_run_verdict
from lab.results.metadata import RunMetadata, parse_valid_metadata
from lab.results.run_data import load_run_data
from lab.results.seal.runs import verify_run_signature
from lab.results.store import create_run_folder
from tests.leak_search import find_marks
from tests.unit.results.checkers.sound_run import sound_run

ERROR = "ORA-20001: no bed for Zyxwill"


def test_messages_are_masked_and_keys_are_not(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    folder = create_run_folder(RunMetadata(procedure="p", site="clinic"), tmp_path / "runs")
    problem = Text(f"call 13900001234 ({ERROR})", f"致电13900001234（{ERROR}）")
    folder.update_run_json(lambda run: replace(run, problem=problem, failed_queries={"as-before": [ERROR]}))
    folder.add_to_timeline()
    folder.ledger_path.touch()
    rows = {"operations": [{"op_key": "123456789012345"}], "emergency": [{"conflicts": [{"reason": ERROR}]}]}
    folder.write_final_rows(rows)
    folder.save_verdict_and_sign(compute_run_verdict(load_run_data(folder.path)))
    assert find_marks(tmp_path / "runs") == []
    assert json.loads((folder.path / "final.json").read_text())["operations"] == rows["operations"]
    assert json.loads((folder.path / "run.json").read_text())["zh"] == {
        "call *** (ORA-20001: ***": "致电***（ORA-20001: ***"
    }
    assert not verify_run_signature(folder.path).changes
    assert not load_run_data(folder.path).altered


@pytest.mark.parametrize(
    ("values", "is_masked", "package"),
    [
        ({"schema": 9, "package": "lab.sample", "real_data": False}, False, "lab.sample"),
        ({"schema": 9, "package": "lab.sample"}, True, "lab.sample"),
        ({"schema": 9, "site": "clinic", "real_data": True}, True, ""),
        ({"schema": 9}, True, ""),
        ({"schema": 9, "real_data": "no"}, True, ""),
        ({"schema": 8}, False, "lab.sample"),
        ({"schema": 8, "site": "clinic"}, True, ""),
        ({"schema": 8, "site": ["clinic"]}, True, "lab.sample"),
        ({}, True, "lab.sample"),
    ],
)
def test_data_are_masked_unless_the_run_is_known_to_have_invented_ones(values, is_masked, package) -> None:
    run = parse_valid_metadata(values)
    assert (run.may_hold_real_data, run.plugin_package) == (is_masked, package)


@pytest.mark.parametrize("known", [{}, {"package": "lab.sample"}])
def test_a_new_run_that_says_nothing_of_its_data_is_masked(tmp_path: Path, known) -> None:
    folder = create_run_folder(RunMetadata(procedure="p", **known), tmp_path / "runs")
    folder.update_run_json(lambda run: replace(run, problem=ERROR))
    assert find_marks(tmp_path / "runs") == []


@pytest.mark.parametrize("package", ["lab.other", "os"])
def test_a_run_is_not_judged_without_its_sites_checkers(package: str) -> None:
    run = sound_run()
    with pytest.raises(RunDataIncomplete) as error:
        compute_run_verdict(replace(run, run=replace(run.run, schema=9, package=package)))
    assert error.value.where == "run.json: package"
