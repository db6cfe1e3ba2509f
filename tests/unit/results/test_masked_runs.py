"""A site's run is masked when it is written, and is sealed and judged in that form."""

import json
from dataclasses import replace
from pathlib import Path

from lab.core.text import Text
from lab.results.checkers.judge import compute_run_verdict
from lab.results.metadata import RunMetadata
from lab.results.run_data import load_run_data
from lab.results.seal.runs import verify_run_signature
from lab.results.store import create_run_folder
from tests.leak_search import find_marks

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
