"""Each safeguard of `lab verify`, seen from the answer, on a fake replica."""

import json
from contextlib import nullcontext
from copy import deepcopy
from unittest.mock import MagicMock

import oracledb
import pytest
import yaml

from lab.core.errors import StepFailed, TimedOut
from lab.verify import verification
from lab.verify.answer.json_report import format_report_as_json
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.empty_tables import Column, Rule, Table
from lab.verify.comparison.measurement import ABORT, FailureKind, Measurement
from lab.verify.findings import Finding
from lab.verify.snapshots.leftovers import ROWS, SchemaItem
from lab.verify.steps import roll_back
from lab.verify.steps.trial import Step
from tests.unit.verify.fake_replica import KEEPALIVE, PLAN, FakeReplica, fail, replace_everywhere
from tests.unit.verify.test_foreign_keys import BARE, INDEXED

VARIABLES = {"appservers": {"app_server_workers": 2}}
BEFORE_ROLLBACK = verification.STEPS.index(roll_back.STEP)
DROP, LOCK = (
    Finding.needs_acceptance(f"{name} was passed over", name) for name in ("DROP SYNONYM A", "ALTER USER 检验")
)


def add_step(monkeypatch: pytest.MonkeyPatch, run, position: int = BEFORE_ROLLBACK) -> None:
    steps = list(verification.STEPS)
    steps.insert(position, Step("the added step", run))
    monkeypatch.setattr(verification, "STEPS", steps)


def test_a_sound_change_goes_through_every_step(sound: FakeReplica) -> None:
    report = sound.verify()
    assert (report.decision.answer, report.skipped_steps) == ("GO", [])
    assert sound.events[:6] == ["build", "serve", "power-loss", "apply", "reboot dbserver-b", "power-loss"]
    assert sound.events[-1] == "roll back"


def test_a_setting_that_a_reboot_undoes_is_harm(sound: FakeReplica) -> None:
    sound.on_reboot = lambda host: sound.servers[host].clear()
    assert sound.answer().startswith("NO-GO  the change of sysctl net.ipv4.tcp_keepalive_time does not survive")


def test_a_reboot_that_fails_without_the_change_too_is_only_a_doubt(sound: FakeReplica) -> None:
    sound.on_build = lambda: sound.servers["dbserver-b"].update({"unit a.service": "active"})
    sound.on_reboot = lambda host: sound.servers[host].pop("unit a.service")
    assert sound.answer().startswith("CANNOT TELL  a.service does not start after a reboot of dbserver-b; this happens")


def test_what_the_rollback_leaves_is_harm(sound: FakeReplica) -> None:
    sound.on_rollback = lambda: None
    assert sound.answer().startswith(f"NO-GO  rolling it back leaves dbserver-b: {KEEPALIVE} (new)")


def test_a_change_that_did_nothing_is_not_tried(replica: FakeReplica) -> None:
    assert replica.answer().startswith("CANNOT TELL  the change altered, restarted and rebooted nothing")


def test_a_restart_alone_is_work(replica: FakeReplica) -> None:
    replica.on_apply = lambda: replica.boots.update(["appserver-1"])
    assert replica.answer().startswith("GO  ")


@pytest.mark.parametrize(("action", "place"), [("on_apply", "applying it"), ("on_rollback", "rolling it back")])
def test_a_server_that_is_left_off_is_harm(sound: FakeReplica, action: str, place: str) -> None:
    work = getattr(sound, action)
    setattr(sound, action, lambda: (work(), sound.powered_off.add("appserver-1")))
    assert sound.answer().startswith(f"NO-GO  appserver-1 is powered off [{place}]")


@pytest.mark.parametrize("action", ["on_apply", "on_rollback"])
def test_a_part_that_did_not_run_reaches_the_answer(sound: FakeReplica, action: str) -> None:
    work = getattr(sound, action)
    setattr(sound, action, lambda: work() or [DROP])
    assert sound.answer().startswith("CANNOT TELL  not tried: DROP SYNONYM A\n")


def test_a_new_table_that_no_operation_uses_is_named(replica: FakeReplica) -> None:
    replica.on_apply = lambda: replica.schema.update({SchemaItem("TABLE", "WAITING_LIST"): ""})
    assert "not tried: no operation uses TABLE WAITING_LIST" in replica.answer(is_irreversible=True)


def test_a_foreign_key_that_loses_its_index_is_harm(sound: FakeReplica) -> None:
    work = sound.on_apply
    sound.on_build = lambda: sound.foreign_keys.add(INDEXED)
    sound.on_apply = lambda: (work(), setattr(sound, "foreign_keys", {BARE}))
    assert sound.answer().startswith("NO-GO  the foreign key EMPLOYEES.EMPLOYEES_GRADE_FK (GRADE) loses its index")


@pytest.mark.parametrize(
    ("action", "error", "first"),
    [
        ("on_apply", "ORA-00942: no table", "CANNOT TELL  ORA-00942: no table: the change cannot be made"),
        ("on_apply", "ORA-01441: too big", "NO-GO  a column is too narrow for the data: ORA-01441"),
        ("on_rollback", "ORA-00942: no table", "NO-GO  ORA-00942: no table [rolling it back]"),
    ],
)
def test_a_failed_action_comes_first(sound: FakeReplica, action: str, error: str, first: str) -> None:
    setattr(sound, action, lambda: fail(StepFailed(error)))
    assert sound.answer().startswith(first)


def test_a_step_that_fails_is_a_doubt_and_the_later_ones_are_named(sound: FakeReplica, monkeypatch) -> None:
    add_step(monkeypatch, lambda trial: fail(TimedOut("no answer")))
    answer = sound.answer()
    assert answer.startswith("CANNOT TELL  no answer")
    assert "not tried: rolling it back; comparing after the rollback" in answer


def test_a_step_that_fails_before_the_change_is_an_error(sound: FakeReplica, monkeypatch) -> None:
    add_step(monkeypatch, lambda trial: fail(TimedOut("no replica")), position=1)
    with pytest.raises(TimedOut):
        sound.verify()


def test_a_go_needs_a_result_from_every_planned_step(sound: FakeReplica) -> None:
    report = sound.verify()
    results = dict(report.results)
    assert len(results) > 8
    for name in results:
        report.results = results | {name: None}
        assert (report.decision.answer, report.decision.missing) == ("CANNOT TELL", [name])


def test_all_untried_things_are_named_with_the_line_that_accepts_them(sound: FakeReplica, monkeypatch) -> None:
    add_step(monkeypatch, lambda trial: [DROP, LOCK])
    first, second, *_rest = sound.answer().splitlines()
    assert first == "CANNOT TELL  not tried: DROP SYNONYM A; ALTER USER 检验"
    assert sound.events[-1] == "roll back"
    accepted = tuple(yaml.safe_load(second.partition("the change's file: ")[2])["accept_untried"])
    answer = sound.answer(accepted=accepted)
    assert answer.startswith("GO  accepted without a trial: DROP SYNONYM A; ALTER USER 检验")
    assert "not tried: DROP SYNONYM A was passed over (accepted in the change's file)" in answer


def test_the_line_keeps_what_is_accepted_already(sound: FakeReplica, monkeypatch) -> None:
    add_step(monkeypatch, lambda trial: [DROP, LOCK])
    values = json.loads(format_report_as_json(sound.verify(accepted=("drop  synonym a", "a typo"))))
    assert values["reasons"][0] == "not tried: ALTER USER 检验"
    assert values["reasons"][1].endswith('accept_untried: ["DROP SYNONYM A", "ALTER USER 检验"]')
    assert values["accepted"] == ["DROP SYNONYM A"]
    assert values["remarks"] == ["`accept_untried` names what needs no acceptance: a typo"]


def test_a_new_key_on_a_table_without_rows_needs_acceptance(sound: FakeReplica, monkeypatch) -> None:
    tables = {}
    replace_everywhere(monkeypatch, read_tables=lambda _connection: deepcopy(tables))

    def add_tables():
        column = Column(1, "DATE", is_nullable=True, default="", room=())
        tables.update(ALLERGIES=Table(1, {"DAY": column}), WARDS=Table(2, {"DAY": column}))
        sound.empty_tables = {"ALLERGIES"}

    def add_keys():
        sound.servers["dbserver-b"][KEEPALIVE] = "60"
        for table in tables.values():
            table.rules[Rule("U", ("DAY",))] = "ONE_A_DAY"

    sound.on_build, sound.on_apply = add_tables, add_keys
    answer = sound.answer()
    assert answer.startswith("CANNOT TELL")
    assert "rows could refuse (ONE_A_DAY)" in answer
    assert sound.verify(accepted=("allergies",)).decision.answer == "GO"


def test_an_index_that_a_playbook_takes_from_a_small_table_needs_acceptance(sound: FakeReplica, monkeypatch) -> None:
    tables, connect, work = {}, MagicMock(), sound.on_apply
    connect().__enter__().cursor().execute.return_value = [(5,)]
    replace_everywhere(monkeypatch, read_tables=lambda _connection: deepcopy(tables), connect_as_schema_owner=connect)
    sound.on_build = lambda: tables.update(WARDS=Table(1, indexes={"BY_DAY": (("DAY",),)}))
    sound.on_apply = lambda: (work(), tables["WARDS"].indexes.clear())
    answer = sound.answer()
    assert answer.startswith("CANNOT TELL  not tried: INDEX ON WARDS (DAY)\n")
    assert "the index BY_DAY on WARDS (DAY), and the table has too few rows" in answer
    assert sound.verify(accepted=("index on wards (day)",)).decision.answer == "GO"


def test_the_way_back_may_drop_the_index_that_the_change_adds(sound: FakeReplica, monkeypatch) -> None:
    tables, work, undo = {"WARDS": Table(1)}, sound.on_apply, sound.on_rollback
    replace_everywhere(monkeypatch, read_tables=lambda _connection: deepcopy(tables))
    sound.on_apply = lambda: (work(), tables["WARDS"].indexes.update(BY_DAY=(("DAY",),)))
    sound.on_rollback = lambda: (undo(), tables["WARDS"].indexes.clear())
    assert sound.answer().startswith("GO  ")


def test_a_dropped_program_that_no_operation_uses_is_named(replica: FakeReplica) -> None:
    program = SchemaItem("PROCEDURE", "CLOSE_MONTH")
    replica.on_build = replica.on_rollback = lambda: replica.schema.update({program: "BEGIN NULL; END;"})
    replica.on_apply = lambda: replica.schema.pop(program)
    assert replica.answer().startswith(
        "GO  not tried: no operation uses PROCEDURE CLOSE_MONTH, which the change removes"
    )


def test_acceptance_does_not_excuse_harm(sound: FakeReplica, monkeypatch) -> None:
    add_step(monkeypatch, lambda trial: [DROP])
    sound.on_rollback = lambda: None
    assert sound.answer(accepted=(DROP.name,)).startswith("NO-GO  rolling it back leaves")


def test_a_go_names_a_part_of_the_change_before_a_limit_of_the_replica(sound: FakeReplica, monkeypatch) -> None:
    add_step(monkeypatch, lambda trial: [Finding.limit("no standby"), Finding.not_tried("a task")], position=0)
    assert sound.answer().startswith("GO  not tried: a task\n")


def test_rows_that_only_a_later_rehearsal_writes_are_named_and_no_leftover(sound: FakeReplica) -> None:
    merged, prices = SchemaItem(ROWS, "MERGED"), SchemaItem(ROWS, "PRICES")
    sound.on_build = lambda: sound.schema.update({merged: "1 a", prices: "1 a"})
    sound.on_rehearsal = lambda item: item.trigger == "freeze" and sound.schema.update({merged: "2 b"})
    answer = sound.answer()
    assert answer.startswith("GO  ")
    assert "not tried: rows of MERGED were not compared" in answer
    sound.on_rollback = lambda: (sound.servers["dbserver-b"].clear(), sound.schema.update({prices: "1 b"}))
    assert sound.verify().leftovers == ["rows of PRICES"]


def test_data_that_go_without_a_way_back_are_named(replica: FakeReplica) -> None:
    form, rows = SchemaItem("COLUMN", "DRUGS.FORM"), SchemaItem(ROWS, "DRUGS")
    replica.on_build = lambda: replica.schema.update({SchemaItem("TABLE", "DRUGS"): "", form: "", rows: "9 b"})
    replica.on_apply = lambda: (replica.schema.pop(form), replica.schema.update({rows: "5 a"}))
    first = replica.answer(is_irreversible=True).splitlines()[0]
    assert first.startswith("GO  the change has no way back; it removes rows of DRUGS; COLUMN DRUGS.FORM")
    assert "roll back" not in replica.events


@pytest.mark.parametrize(("part", "runs"), [("dbserver-a", 1), ("database", 2)])
def test_response_times_are_measured_again_only_if_a_playbook_touched_the_database(replica, part, runs) -> None:
    replica.on_apply = lambda: replica.servers[part].update({"PARAMETER a": "2"})
    answer = replica.answer(is_irreversible=True)
    assert answer.startswith("GO  ")
    assert replica.events.count("serve") == runs
    assert ("not tried: the response times" in answer) is (runs == 1)


def test_a_playbook_and_its_rollback_find_the_database_on_the_first_node(sound: FakeReplica, monkeypatch) -> None:
    replace_everywhere(monkeypatch, move_database=lambda _replica, node, *_: sound.events.append(f"move to {node}"))
    sound.verify()
    assert [sound.events[sound.events.index(name) - 1] for name in ("apply", "roll back")] == ["move to dbserver-a"] * 2


@pytest.mark.parametrize("action", ["on_apply", "on_rollback"])
def test_a_busy_machine_makes_a_server_that_is_left_off_only_a_doubt(sound: FakeReplica, monkeypatch, action) -> None:
    replace_everywhere(monkeypatch, is_machine_busy=lambda _name: True)
    setattr(sound, action, lambda: sound.powered_off.add("appserver-1"))
    first = sound.answer().splitlines()[0]
    assert first.startswith("CANNOT TELL  ")
    assert "appserver-1 is powered off" in first


def test_a_busy_machine_does_not_excuse_an_oracle_error_of_the_rollback(sound: FakeReplica, monkeypatch) -> None:
    replace_everywhere(monkeypatch, is_machine_busy=lambda _name: True)
    sound.on_rollback = lambda: fail(StepFailed("ORA-00942: no table"))
    assert sound.answer().startswith("NO-GO  ORA-00942: no table [rolling it back]")


def test_a_change_that_fails_with_a_server_off_is_harm(sound: FakeReplica) -> None:
    sound.on_apply = lambda: (sound.powered_off.add("appserver-1"), fail(StepFailed("unreachable")))
    assert sound.answer().startswith("NO-GO  appserver-1 is powered off [applying it]")


def test_a_run_that_cannot_be_made_with_the_change_is_a_doubt(sound: FakeReplica) -> None:
    sound.on_rehearsal = lambda _rehearsal: "apply" in sound.events and fail(TimedOut("no answer"))
    assert sound.answer().startswith("CANNOT TELL  no answer")


@pytest.mark.parametrize("run", ["serve_without_fault", "rehearse"])
def test_rows_that_the_workload_writes_without_the_change_are_no_leftover(sound: FakeReplica, run: str) -> None:
    visits, work = SchemaItem(ROWS, "VISITS"), getattr(sound, run)
    sound.on_build = lambda: sound.schema.update({visits: "1 a"})
    setattr(sound, run, lambda *values: (sound.schema.update({visits: f"{len(sound.events)} b"}), work(*values))[1])
    answer = sound.answer()
    assert answer.startswith("GO  ")
    assert "VISITS" not in answer


def test_what_has_changed_is_shown(sound: FakeReplica) -> None:
    assert "tcp_keepalive_time" in " ".join(sound.verify().changed)


def test_response_times_are_measured_again_for_rows_and_for_variables(replica: FakeReplica) -> None:
    replica.on_apply = lambda: replica.schema.update({SchemaItem(ROWS, "PRICES"): "1 a"})
    replica.verify(is_irreversible=True)
    assert replica.events.count("serve") == 2
    replica.on_apply = lambda: replica.servers["appserver-1"].update({KEEPALIVE: "60"})
    replica.verify(is_irreversible=True, variables=VARIABLES)
    assert replica.events.count("serve") == 4


def test_a_change_after_which_nobody_can_log_on_ends_its_run_at_once(sound: FakeReplica, monkeypatch) -> None:
    def log_on(_replica):
        return fail(oracledb.Error("ORA-01017: invalid credential")) if "apply" in sound.events else MagicMock()

    def run_body(body, _scenario):
        with pytest.raises(StepFailed, match="ORA-01017"):
            body(hospital)
        return Measurement(failures={ABORT: (FailureKind.STATE, "ORA-01017: invalid credential")})

    hospital, sound.run_body = MagicMock(disturbance=nullcontext), run_body
    replace_everywhere(monkeypatch, connect_as_schema_owner=log_on)
    assert sound.answer().startswith("NO-GO  ORA-01017")
    hospital.context.health.skip_final_wait.assert_called_once()


def test_a_busy_machine_is_no_excuse_if_the_change_causes_the_load(sound: FakeReplica, monkeypatch) -> None:
    replace_everywhere(monkeypatch, is_machine_busy=lambda _name: True)
    sound.serve_without_fault = lambda _: Measurement(outage_s=0.1, replica_cores=0.6 + 2 * ("apply" in sound.events))
    sound.on_rollback = lambda: sound.powered_off.add("appserver-1")
    assert sound.answer(variables=VARIABLES).startswith("NO-GO  appserver-1 is powered off")


def test_a_table_that_stays_is_a_leftover_if_the_application_creates_its_schema(replica: FakeReplica) -> None:
    replica.site = MagicMock(wraps=replica.site, owner="HIS", operations=(), lookups=(), has_http_operations=False)
    replica.site.configure_mock(schema_statements=(), application_settings=MagicMock(creates_schema=True))
    replica.on_apply = lambda: replica.schema.update({SchemaItem("TABLE", "QUEUE"): ""})
    assert replica.verify().leftovers == ["TABLE QUEUE"]


def test_the_leftovers_that_are_not_shown_are_counted(replica: FakeReplica) -> None:
    replica.on_apply = lambda: replica.servers["appserver-1"].update({f"sysctl a/{n}": "1" for n in range(13)})
    assert replica.verify().decision.causes[-1].message == "and 3 more"


@pytest.mark.parametrize("keep", [True, False])
def test_a_control_does_not_replace_a_replica_that_is_kept(sound: FakeReplica, monkeypatch, keep: bool) -> None:
    names = []
    replace_everywhere(
        monkeypatch, temporary_replica=lambda lab, *_, **__: names.append(lab.name) or nullcontext(sound)
    )
    sound.rehearse = lambda *_: Measurement(outage_s=5 + 20 * ("apply" in sound.events and len(names) == 1))
    change = PlannedProductionChange(variables=VARIABLES)
    report = verification.verify_change(change, PLAN, sound.settings, print, keep_replicas=keep)
    assert report.decision.answer == "NO-GO"
    assert names == ["fake-after", "fake-before" if keep else "fake-after"]


def test_a_rehearsal_begins_on_the_same_node_with_the_change_as_without_it(sound: FakeReplica) -> None:
    nodes = []
    sound.rehearse = lambda _rehearsal, node: nodes.append(node) or Measurement(outage_s=5, active_node="dbserver-b")
    sound.verify()
    assert nodes[:2] == ["", "dbserver-b"]
