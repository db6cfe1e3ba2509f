"""What `lab verify` finds before it makes the change: in the files, and on the new replica."""

from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path

import pytest

from lab.core.errors import LabBusy, StepFailed, TimedOut
from lab.plan.catalogue import read_emergency_plan
from lab.provision.sequence_room import Obstacle
from lab.schema.scripts.left_out import LeftOut, SchemaLoad
from lab.verify.change.sql import read_change_script
from lab.verify.comparison.measurement import FailureKind, Measurement
from lab.verify.selection.programme import RehearsalPlan
from tests.unit.verify.fake_replica import PLAN, FakeReplica, fail, replace_everywhere

EMERGENCY = "3.2.1-emergency-server"


def test_a_change_that_cannot_be_read_builds_nothing(sound: FakeReplica, monkeypatch) -> None:
    replace_everywhere(monkeypatch, prepare_change=lambda *_: fail(StepFailed("ORA-00904: a typo")))
    report = sound.verify()
    assert [cause.message for cause in report.decision.causes] == ["ORA-00904: a typo"]
    assert (report.decision.is_refused, sound.events) == (True, [])


@pytest.mark.parametrize(("procedure", "first"), [("3.1-one-node", "CANNOT TELL  "), (EMERGENCY, "GO  ")])
def test_an_obstacle_stops_only_a_planned_procedure(sound: FakeReplica, monkeypatch, procedure, first) -> None:
    replace_everywhere(monkeypatch, find_obstacles=lambda _site: [Obstacle(procedure, "nobody performs a step")])
    clause = read_emergency_plan().procedures["3.1-one-node"].clauses[0].id
    answer = sound.answer(plan=RehearsalPlan([replace(PLAN.scenarios[0], clauses=(clause,))]))
    assert answer.startswith(first)
    assert f"{procedure}: nobody performs a step" in answer
    assert ("build" in sound.events) is (procedure == EMERGENCY)


def test_a_timeout_above_the_plans_limit_is_harm_without_a_replica(sound: FakeReplica) -> None:
    answer = sound.answer(variables={"appservers": {"app_server_call_timeout": 3600}})
    assert answer.startswith("NO-GO  a request may hang for 3600 s (app_server_call_timeout)")
    assert sound.events == []


def test_a_go_names_what_the_standin_and_the_site_cannot_show(sound: FakeReplica, monkeypatch, tmp_path: Path) -> None:
    (script := tmp_path / "a.sql").write_text("SELECT ROWID FROM patients;")
    replace_everywhere(monkeypatch, collect_rehearsals=list)
    answer = sound.answer(sql=read_change_script(script, sound.site))
    assert answer.startswith("GO  ")
    assert "not tried: a.sql uses ROWID" in answer
    assert f"not tried: your site does not offer {EMERGENCY}" in answer


def test_a_change_that_needs_what_the_replica_lacks_is_not_made(sound: FakeReplica, monkeypatch) -> None:
    replace_everywhere(monkeypatch, find_unmet_need=lambda *_: "a.sql needs TABLE SCANS")
    assert sound.answer().startswith("CANNOT TELL  a.sql needs TABLE SCANS: the change cannot be made")
    assert sound.events == ["build"]


def test_a_go_names_what_the_replicas_schema_lacks(sound: FakeReplica) -> None:
    load = SchemaLoad([LeftOut("TABLE", "SCANS", "a.sql:1", "ORA-00902: invalid datatype")], tables=4)
    sound.database.read_schema_load = lambda: load
    answer = sound.answer()
    assert answer.startswith("GO  ")
    assert "TABLE SCANS" in answer
    assert "not tried: 4 of 5 tables were loaded" in answer


def test_a_run_that_cannot_be_made_without_the_change_is_an_error(sound: FakeReplica) -> None:
    sound.on_rehearsal = lambda _rehearsal: fail(TimedOut("no answer"))
    with pytest.raises(TimedOut):
        sound.verify()
    assert "apply" not in sound.events


def test_the_change_gets_a_new_replica_if_a_run_without_it_has_lost_data(sound: FakeReplica) -> None:
    runs = iter([Measurement(outage_s=5, failures={"ledger": (FailureKind.DATA, "3 lost")})])
    sound.rehearse = lambda *_: next(runs, Measurement(outage_s=5))
    sound.on_build = lambda: sound.events.append("new data")
    sound.verify()
    assert sound.events[sound.events.index("apply") - 1] == "new data"


def test_a_second_comparison_leaves_the_first_ones_replica_alone(sound: FakeReplica, monkeypatch) -> None:
    replace_everywhere(
        monkeypatch,
        lab_lock=lambda _settings: fail(LabBusy("another command runs")),
        prepare_machine=lambda *_: sound.events.append("remove kept replicas"),
    )
    with pytest.raises(LabBusy):
        sound.verify()
    assert sound.events == []
    replace_everywhere(monkeypatch, lab_lock=nullcontext)
    sound.verify()
    assert sound.events[:2] == ["remove kept replicas", "build"]


def test_the_packages_are_offered_first_and_are_no_part_of_the_change(sound: FakeReplica, monkeypatch) -> None:
    source = {"/etc/apt/sources.list.d/change.list": "644 root deb"}
    replace_everywhere(monkeypatch, offer_packages_of_change=lambda *_: sound.servers["appserver-1"].update(source))
    assert sound.answer().startswith("GO  ")
    assert sound.servers["appserver-1"] == source
    assert "reboot appserver-1" not in sound.events
