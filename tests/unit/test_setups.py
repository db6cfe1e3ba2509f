"""`make test-setups` repeats only what has not passed, and never takes a missing run for a pass."""

from pathlib import Path

import pytest

from tests import setups
from tests.unit.rehearsal.test_overview import store_run


def test_only_a_rehearsal_whose_newest_run_passed_is_left_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_STATE", str(tmp_path / "state"))
    monkeypatch.setenv("LAB_RUNS", str(tmp_path / "runs"))
    rehearsal = {"procedure": "3.1-one-node", "target": "active"}
    store_run(1, "too slow", trigger="repaired [timing=rac]", timing="rac", **rehearsal)
    store_run(2, trigger="repaired [timing=rac]", timing="rac", **rehearsal)
    store_run(3, trigger="broken", **rehearsal)
    store_run(4, "too slow", trigger="broken", **rehearsal)
    planned = [{"trigger": name, "test": name, **rehearsal} for name in ("repaired", "broken", "missing")]
    assert setups.list_open_tests(planned, tmp_path / "runs") == ["broken", "missing"]


def test_a_call_goes_on_until_all_have_passed_and_then_begins_anew(tmp_path: Path, monkeypatch) -> None:
    performed = []
    broken = {"two-programs"}

    def run_setup(name: str, folder: Path) -> bool:
        folder.mkdir(parents=True, exist_ok=True)
        performed.append(name)
        return name not in broken

    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(setups, "run_setup", run_setup)
    assert setups.main([]) == 1
    broken.clear()
    assert setups.main([]) == 0
    assert setups.main([]) == 0
    assert performed == [*setups.SETUPS, "two-programs", *setups.SETUPS]

    performed.clear()
    assert setups.main([], resume=True) == 0
    monkeypatch.setattr(setups, "identify_code", lambda _root: "a later commit")
    monkeypatch.setenv("KEEP_PASSES", "yes")
    assert setups.main([], resume=True) == 0
    assert performed == []
    monkeypatch.delenv("KEEP_PASSES")
    assert setups.main([], resume=True) == 0
    assert performed == [*setups.SETUPS]
