"""`merge --settled` excuses only the conflicts that an earlier merge has listed."""

import json
from collections.abc import Callable
from pathlib import Path
from unittest.mock import MagicMock

import pytest
from click.testing import CliRunner

from lab.services.emergency import __main__ as command
from lab.services.emergency import declaration
from lab.services.emergency.business import MergeResult, UnresolvedMergeConflict
from lab.services.emergency.merge_script import MERGE_SCRIPT
from lab.services.emergency.settings import EmergencySettings
from tests.integration.services.emergency.test_nightly import format_settings, settings_in

STOCK = UnresolvedMergeConflict("op-1", "drug 3 is not in stock")
INVOICE = UnresolvedMergeConflict("op-2", "invoice 7 is on no roll")
Merge = Callable[..., bool]


@pytest.fixture
def settings(tmp_path: Path) -> EmergencySettings:
    """Provide a closed emergency system, whose record is from before conflicts were stored."""
    settings = settings_in(tmp_path)
    record = dict.fromkeys(("schema", "moment", "who", "declared", "opened", "closed"), "x") | {"overridden": []}
    settings.state.mkdir(exist_ok=True)
    (settings.state / declaration.FILE).write_text(json.dumps(record))
    return settings


@pytest.fixture
def merge(settings: EmergencySettings, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Merge:
    """Provide a function that runs a merge with the given conflicts, and returns whether the day counts as merged."""
    (path := tmp_path / "emergency.json").write_text(format_settings(settings))
    monkeypatch.setattr(command, "open_connection", MagicMock())
    monkeypatch.setattr(EmergencySettings, "hooks", hooks := MagicMock())

    def run(*conflicts: UnresolvedMergeConflict, settled: bool = True) -> bool:
        hooks.merge.return_value = MergeResult("B", conflicts=conflicts)
        words = ["--settings", str(path), "merge", "--batch", "B", *(["--settled"] if settled else [])]
        result = CliRunner().invoke(command.cli, words, catch_exceptions=False)
        is_merged = bool(declaration.require_emergency_system_closed(settings).merged)
        assert result.exit_code == (0 if is_merged else 1)
        return is_merged

    return run


def test_listed_conflicts_are_settled_only_with_the_option(merge: Merge) -> None:
    assert not merge(STOCK, INVOICE, settled=False)
    assert not merge(STOCK, INVOICE, settled=False)
    assert merge(UnresolvedMergeConflict(STOCK.op_key, "other figures"))
    assert merge(STOCK, INVOICE)


def test_a_new_conflict_is_listed_before_it_can_be_settled(merge: Merge) -> None:
    assert not merge(STOCK)
    assert not merge(STOCK, INVOICE)
    assert merge(STOCK, INVOICE)


def test_another_failure_of_a_script_is_a_new_conflict(merge: Merge) -> None:
    assert not merge(UnresolvedMergeConflict(MERGE_SCRIPT, "statement 1: ORA-00001"), settled=False)
    assert not merge(UnresolvedMergeConflict(MERGE_SCRIPT, "statement 2: ORA-00001"))


def test_conflicts_are_listed_anew_after_more_work(merge: Merge, settings: EmergencySettings) -> None:
    failure = UnresolvedMergeConflict(MERGE_SCRIPT, "statement 1: ORA-00001")
    assert not merge(failure, settled=False)
    declaration.reopen_emergency_system(settings)
    declaration.close_emergency_system(settings)
    assert not merge(failure)
    assert merge(failure)
