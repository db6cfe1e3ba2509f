"""The control experiment on a simulated replica, and the use of its result."""

from copy import deepcopy
from dataclasses import replace
from pathlib import Path
from typing import Any
from unittest.mock import MagicMock

import pytest

from lab.core.capabilities import FREE_EDITION
from lab.rehearsal.readings import control
from lab.rehearsal.readings.departures import find_unproved_clauses
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import _add_control_result
from lab.replica.docker.execution import CompletedCommand
from lab.results.checkers.judge import compute_run_verdict
from lab.results.control import ControlResult, can_be_noise, mark_noise_harmless
from lab.results.state_diff import WAS_SET, diff_replica_snapshots
from tests.sample_site import SAMPLE
from tests.stored_values import with_metadata
from tests.unit.rehearsal.test_proof import AUTOMATIC, PLAN, claiming

DRIFTING, QUEUE, INDEX = "PARAMETER unheard_of", "QUEUE SYS.KUPC$Q", "INDEX HIS.PATIENTS_NAME"


@pytest.fixture
def lab(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Any:
    """Provide a replica in which a job creates a queue, and a start drops that and changes a parameter."""
    lab = MagicMock(facts={DRIFTING: "a", INDEX: ""}, node="a", image="golden-1", failing="", dropped=QUEUE)
    lab.settings.engine, lab.settings.control_file = "oracle-xe", tmp_path / "control.json"
    lab.site.application_settings, lab.find_active_node = None, lambda: lab.node

    def run(host: str, argv: list[str], **options: Any) -> CompletedCommand:
        if argv[0] == lab.failing:
            return CompletedCommand(1, "", "ORA-31626: job does not exist")
        lab.facts |= {QUEUE: ""} if argv[0] == "expdp" else {}
        if lab.failing == f"{argv[0]} in part":
            return CompletedCommand(5, "", "ORA-01555: snapshot too old")
        return CompletedCommand(0, "flashback_scn=42\n" if "current_scn" in options.get("stdin", "") else "", "")

    def move(*arguments: Any) -> None:
        if lab.failing != "start":
            lab.node = lab.facts[DRIFTING] = "b" if lab.node == "a" else "a"
            lab.facts.pop(lab.dropped, None)

    lab.exec.side_effect, lab.registry.inject = run, move
    lab.connect().__enter__().cursor().execute.return_value = [("SYS", "Y"), ("HIS", "N")]
    for name, value in {
        "registry": lab.registry,
        "connect_as_system": lab.connect,
        "wait_for_steady_state": MagicMock(),
        "read_servers_and_dictionary": lambda *_: {"database": deepcopy(lab.facts)},
        "list_compared_parts": lambda _: ["database"],
        "_find_initial_database_image": lambda _: lab.image,
        "RESTART_TIMEOUT_S": 0,
    }.items():
        monkeypatch.setattr(control, name, value)
    return lab


def prepare(lab: Any, purpose: str = "") -> Any:
    return _add_control_result(lab, Scenario("3.1-one-node", "power-loss", purpose=purpose), lab.say)


def test_noise_is_found_and_printed_even_if_a_later_step_undoes_it(lab) -> None:
    result = prepare(lab).control
    assert (result.noise, result.problems, lab.node) == ([DRIFTING, QUEUE], [], "a")
    assert result.seconds.keys() == {"restart", "export", "import"}
    assert DRIFTING in str(lab.say.mock_calls)


@pytest.mark.parametrize("failing", ["", "expdp"])
def test_the_experiment_is_repeated_only_for_another_initial_database(lab, failing: str) -> None:
    lab.failing = failing
    first, commands = prepare(lab).control, lab.exec.call_count
    assert (prepare(lab).control, lab.exec.call_count) == (first, commands)
    lab.image = "golden-2"
    assert prepare(lab).control.image == "golden-2"


@pytest.mark.parametrize(("engine", "purpose", "recovery"), [("standin", "", 60), ("oracle-xe", "drill", 95)])
def test_the_standin_and_a_drill_have_no_experiment(lab, engine: str, purpose: str, recovery: int) -> None:
    lab.settings.engine = engine
    assert (prepare(lab, purpose).recovery_timeout_s, lab.exec.called) == (recovery, False)


def test_a_failed_export_is_reported_and_the_restarts_are_still_measured(lab) -> None:
    lab.failing = "expdp"
    result = prepare(lab).control
    assert (result.noise, list(result.seconds), result.data_pump_allowance_s) == ([DRIFTING], ["restart"], 49)
    assert "ORA-31626" in result.problems[0]


def test_the_imported_schema_is_dropped_once_data_pumps_sessions_have_ended(lab) -> None:
    run = lab.exec.side_effect
    refusals = []

    def run_with_late_session(host: str, argv: list[str], **options: Any) -> CompletedCommand:
        if argv[0] == "impdp":
            refusals.append("ORA-01940: cannot drop a user that is currently connected")
        if refusals and "DROP USER" in options.get("stdin", ""):
            return CompletedCommand(0, refusals.pop(), "")
        return run(host, argv, **options)

    lab.exec.side_effect = run_with_late_session
    assert prepare(lab).control.problems == []


def test_a_failed_restart_is_reported_and_its_ban_is_lifted(lab) -> None:
    lab.failing = "start"
    result = prepare(lab).control
    assert (len(result.problems), result.restart_allowance_s) == (1, 35)
    lab.registry.heal.assert_called_once_with(lab, "switchover", "a")


def test_an_index_that_the_experiment_loses_is_a_problem_and_no_noise(lab) -> None:
    lab.dropped = INDEX
    result = prepare(lab).control
    assert INDEX not in result.noise
    assert INDEX in result.problems[0]


def test_only_what_belongs_to_the_engine_can_be_noise() -> None:
    engines = [DRIFTING, QUEUE, "RULE SET SYS.R", "GRANT AQ_ROLE.SELECT.SYS.Q", "/oracle/opt/oracle/dbs/id_XE.dat"]
    others = [
        *(INDEX, "TABLE HIS.SYS", "counter HIS.S", "SYNONYM PUBLIC.PATIENTS", "DIRECTORY SYS.REPORTS", "USER SYS"),
        *("GRANT HIS.SELECT.SYS.Q", "GRANT SYS.SELECT.HIS.T", "GRANT PUBLIC.DBA", "TABLE LAB_CONTROL.T"),
        *("GRANT PUBLIC.INHERIT PRIVILEGES.SYS.HIS", "GRANT PUBLIC.INHERIT PRIVILEGES.SYS.LAB_CONTROL"),
        *("PARAMETER a", "PARAMETER b", "SPFILE a", "SPFILE CDB$ROOT.a", "PARAMETER NLS_CHARACTERSET"),
        *("/etc/passwd", "/oracle/opt/oracle/network/sqlnet.ora", "firewall rules"),
    ]
    state = {"database": {"SPFILE a": "1", f"{WAS_SET} b": ""}}
    assert [name for name in engines + others if can_be_noise(name, {"SYS": True, "HIS": False}, state)] == engines


@pytest.mark.parametrize(
    ("after", "serious"),
    [
        ({DRIFTING: "2", INDEX: "", QUEUE: ""}, []),
        ({DRIFTING: "2"}, [INDEX]),
        ({DRIFTING: "2", INDEX: "", f"{QUEUE}2": ""}, [f"{QUEUE}2"]),
        ({DRIFTING: "2", INDEX: "", f"{WAS_SET} unheard_of": ""}, [DRIFTING]),
    ],
)
def test_exactly_the_noise_is_harmless_unless_the_rehearsal_sets_it(after: dict[str, str], serious: list[str]) -> None:
    states = mark_noise_harmless([DRIFTING, QUEUE], {"database": {DRIFTING: "1", INDEX: ""}}, {"database": after})
    assert [change.name for change in diff_replica_snapshots(*states) if not change.harmless] == serious


@pytest.mark.parametrize(("seconds", "restart", "data_pump"), [(20, 30, 30), (1000, 90, 300)])
def test_allowances_follow_the_times_up_to_the_caps(seconds: int, restart: int, data_pump: int) -> None:
    result = ControlResult(seconds={"restart": seconds, "export": 1, "import": seconds})
    assert result.to_json()["allowances"] == {"restart": restart, "data_pump": data_pump}


@pytest.mark.parametrize(
    ("procedure", "restart_s", "proves"),
    [("3.1-one-node", 30, True), ("3.1-one-node", 31, False), ("dr-switchover", 30, False)],
)
def test_a_failover_is_proved_only_within_one_measured_restart(procedure: str, restart_s: int, proves: bool) -> None:
    run = claiming(AUTOMATIC)
    stored = {"engine": "oracle-xe", "procedure": procedure, "control": {"seconds": {"restart": 20}}}
    limits = run.limits.with_engine_allowance(FREE_EDITION, PLAN.traits(procedure), restart_s)
    run = replace(with_metadata(run, **stored), limits=limits)
    assert (not find_unproved_clauses(PLAN, SAMPLE, run)) is proves
    assert "30 s allowed for a restart" in str(compute_run_verdict(run).caveats)


def test_the_jobs_use_an_scn_and_new_oids_and_an_error_about_rows_is_a_problem(lab) -> None:
    lab.failing = "impdp in part"
    assert "ORA-01555" in str(prepare(lab).control.problems)
    assert "flashback_scn=42" in str(lab.exec.mock_calls)
    assert "transform=oid:n" in str(lab.exec.mock_calls)
