"""`make test-setups` never takes a missing run for a pass."""

from pathlib import Path

import pytest

from tests import setups
from tests.unit.rehearsal.test_overview import store_run


def test_only_a_rehearsal_whose_newest_run_passed_counts(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    rehearsal = {"procedure": "3.1-one-node", "target": "active"}
    store_run(1, "too slow", trigger="repaired [timing=rac]", timing="rac", **rehearsal)
    store_run(2, trigger="repaired [timing=rac]", timing="rac", **rehearsal)
    store_run(3, trigger="broken", **rehearsal)
    store_run(4, "too slow", trigger="broken", **rehearsal)
    planned = [{"trigger": name, "test": name, **rehearsal} for name in ("repaired", "broken", "missing")]
    assert setups.list_open_tests(planned, tmp_path / "runs") == ["broken", "missing"]
