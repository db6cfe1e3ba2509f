"""The report of `lab doctor` on a database engine."""

from types import SimpleNamespace
from typing import Any, cast
from unittest.mock import MagicMock, Mock

import pytest
from click.testing import CliRunner

from lab.cli import cli
from lab.cli.commands import doctor
from lab.core.errors import BadInput, StepFailed
from lab.provision.hospital import SiteReplica
from lab.replica.docker import cleanup
from lab.replica.docker.execution import CompletedCommand
from lab.replica.images import backup_trial
from lab.replica.images.standby_trial import StandbySmokeTest
from lab.replica.images.trial import EngineSmokeTest, find_crash_recovery_problems, find_dump_import_problems


@pytest.mark.parametrize(
    ("there", "following", "problem"),
    [
        ({1, 2, 3}, 4, ""),
        ({1, 2, 3, 4}, 24, ""),
        ({1, 2}, 4, "1 of 3 acknowledged commits are lost"),
        ({1, 2, 3}, 3, "a sequence gives 3 again"),
    ],
)
def test_acknowledged_rows_must_survive_a_crash(there: set[int], following: int, problem: str) -> None:
    result = find_crash_recovery_problems([1, 2, 3], there, following)
    assert problem in "".join(result)
    assert bool(problem) == bool(result)


def test_a_database_that_rejects_inserts_fails() -> None:
    assert find_crash_recovery_problems([], set(), 1)


def test_an_empty_import_fails() -> None:
    assert find_dump_import_problems({"checksums_equal": True, "different": []}) == []
    assert "nothing was compared" in find_dump_import_problems({"checksums_equal": False, "different": []})[0]
    assert "T: 2 rows" in find_dump_import_problems({"checksums_equal": False, "different": ["T: 2 rows exported"]})[0]


def test_timeouts_are_longer_only_where_this_machine_needs_it() -> None:
    golden = cast(Any, SimpleNamespace(topology=SimpleNamespace(settings=SimpleNamespace(engine="oracle-xe"))))
    quick = {"create": 50.0, "recover": 20.0, "stop": 5.0, "probe": 0.2}
    assert EngineSmokeTest(golden, "server", quick).suggest_timeouts() == {}
    slow = {**quick, "recover": 200.0, "probe": 1.5}
    assert EngineSmokeTest(golden, "server", slow).suggest_timeouts() == {
        "db_engine_start_timeout": 800,
        "db_engine_probe_timeout": 6,
    }


@pytest.fixture
def broken(monkeypatch: pytest.MonkeyPatch) -> EngineSmokeTest:
    """Provide a trial on a server where every command fails."""
    failed = CompletedCommand(1, "", "LRM-00108: first\nchatter\nUDE-00010: second\nbye")
    monkeypatch.setattr("lab.replica.images.trial.run_in_container", lambda *_, **__: failed)
    return EngineSmokeTest(Mock(topology=MagicMock(settings=Mock(engine="oracle-xe"))), "server")


def test_all_problems_are_collected_with_the_engines_own_lines(broken: EngineSmokeTest) -> None:
    broken.run(Mock(side_effect=StepFailed("expdp failed", where="LRM-00108: first; UDE-00010: second")))
    steps = [line.split(":")[0] for line in broken.problems]
    assert steps == list(broken.failed) == ["status", "probe", "export", "backup", "recover", "stop"]
    assert all(line.endswith("(LRM-00108: first; UDE-00010: second)") for line in broken.problems)
    assert broken.skipped == ["import"]


def test_without_a_database_nothing_else_is_tried(broken: EngineSmokeTest) -> None:
    cast(Mock, broken.builder).create_database.side_effect = StepFailed("ORA-27102: out of memory")
    broken.run(Mock())
    assert broken.problems == ["create: ORA-27102: out of memory"]
    assert not broken.seconds
    assert not broken.suggest_timeouts()


def test_a_backup_that_is_not_proved_fails_although_the_role_passes(monkeypatch: pytest.MonkeyPatch) -> None:
    def run_role(*_: object, on_event: Any, **__: object) -> None:
        facts = {"logical_backup_figures": {"not_proved": "ORA-01940"}}
        on_event({"event_data": {"res": {"ansible_facts": facts}}})

    monkeypatch.setattr(backup_trial, "run_playbook", run_role)
    monkeypatch.setattr(backup_trial, "_connect_keeper_to_node", Mock())
    monkeypatch.setattr(backup_trial, "_write_inventory", Mock())
    with pytest.raises(StepFailed, match="not proved: ORA-01940"):
        backup_trial.take_and_prove_backup(MagicMock(), "node")


def test_a_lab_that_exists_keeps_its_settings(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(doctor, "_find_startup_problems", lambda *_: iter(()))
    monkeypatch.setattr(doctor, "_find_missing_machine_features", lambda *_: iter(()))
    monkeypatch.setattr(SiteReplica, "client", None)
    monkeypatch.setattr(cleanup, "list_lab_containers", lambda *_: ["a server"])
    result = CliRunner().invoke(cli, ["doctor", "--engine", "oracle-xe", "--lab", "elsewhere"])
    assert isinstance(result.exception, BadInput)
    assert "--quick" in result.exception.format_one_line()


@pytest.mark.parametrize("lab_has_standby", [False, True])
def test_a_switchover_that_loses_a_row_is_reported(monkeypatch: pytest.MonkeyPatch, lab_has_standby: bool) -> None:
    for module in ("trial", "standby_trial"):
        monkeypatch.setattr(
            f"lab.replica.images.{module}.run_in_container", lambda *_, **__: CompletedCommand(0, "0", "")
        )
    monkeypatch.setattr(StandbySmokeTest, "_create_standby", lambda _: None)
    trial = EngineSmokeTest(MagicMock(topology=Mock(settings=Mock(engine="oracle-xe"))), "server")
    assert not doctor._smoke_test_standby(Mock(settings=Mock(standby=lab_has_standby)), trial)
    (message,) = trial.problems + trial.warnings
    assert "(switchover): Site dr has 0 test rows instead of 1" in message
    assert bool(trial.problems) == lab_has_standby
    assert trial.failed == {"standby switchover": message}
