"""The rehearsals follow what the change has altered on a fake replica."""

from contextlib import nullcontext
from dataclasses import replace
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from lab.core.errors import StepFailed
from lab.core.timing import TimingProfile
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.suites.session import collect_rehearsals
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.change.sql import SqlScript
from lab.verify.comparison.measurement import FailureKind, Measurement
from lab.verify.selection import impact
from lab.verify.snapshots.config_keys import parse_config_keys
from lab.verify.snapshots.leftovers import ROWS, SchemaItem, Setting
from lab.verify.steps.trial import catch_failure
from tests.unit.verify.fake_replica import PLAN, fail, replace_everywhere

DELAY = "nvpair service-check-delay"
PLAYBOOK = PlannedProductionChange(playbook=Path("play.yml"))
REACH = {"dbservers": {"db_cluster_timing_overrides": {"reach_interval": 30}}}
collect_once = cache(collect_rehearsals)


@pytest.fixture(autouse=True)
def without_ansible(monkeypatch):
    monkeypatch.setattr(Measurement, "error", None, raising=False)  # on the fake replica, it stands for a RunResult
    replace_everywhere(monkeypatch, collect_rehearsals=collect_once)
    monkeypatch.setattr(impact, "_list_reached_groups", lambda change, _: ["dbservers"] * bool(change.playbook))


def set_fact(replica, part, name):
    replica.on_apply = lambda: replica.servers[part].update({name: "30s"})
    replica.on_rollback = lambda: replica.servers[part].pop(name)


def list_faults_with_change(replica):
    events = replica.events[replica.events.index("apply") : replica.events.index("roll back")]
    return [event for event in events if not event.startswith(("apply", "serve", "reboot"))]


def test_a_playbook_and_a_variable_with_one_effect_get_the_same_rehearsals(replica, capsys):
    set_fact(replica, "cluster", DELAY)
    assert replica.verify(impact.plan_rehearsals(PLAYBOOK)).decision.answer == "GO"
    assert list_faults_with_change(replica) == ["power-loss", "cut-lan", "freeze", "hang-database"]
    assert "more rehearsals: 4 instead of 3" in capsys.readouterr().out
    replica.events.clear()
    replica.verify(impact.plan_rehearsals(PlannedProductionChange(variables=REACH)), playbook=None, variables=REACH)
    assert list_faults_with_change(replica) == ["cut-lan", "power-loss", "freeze", "hang-database"]
    assert "more rehearsals" not in capsys.readouterr().out


def test_an_unknown_setting_gets_each_way_to_fail_over(replica):
    set_fact(replica, "cluster", "nvpair lab-resource-stickiness")
    report = replica.verify(impact.plan_rehearsals(PLAYBOOK))
    names = {step.name for step in report.runs.compared if step.after}
    assert names > {
        "3.1-one-node: cut-lan, active",
        "3.1-one-node: bmc-dead, active",
        "3.1-both-nodes: power-loss, pair",
    }


def test_the_changed_key_of_a_file_decides(replica, monkeypatch):
    file = Setting("dbserver-a", "/etc/lab-engine.env")
    texts = iter(("STOP_TIMEOUT=10\nENGINE_PORT=1521", "STOP_TIMEOUT=60\nENGINE_PORT=1521"))
    replace_everywhere(monkeypatch, read_config_keys=lambda _: {file: parse_config_keys(next(texts))})
    set_fact(replica, file.part, file.name)
    replica.verify(impact.plan_rehearsals(PLAYBOOK))
    assert list_faults_with_change(replica) == ["power-loss", "switchover", "freeze", "hang-database"]


def test_servers_that_did_not_change_lose_their_predicted_rehearsals_except_with_all(replica):
    set_fact(replica, "appserver-1", "sysctl net/ipv4/tcp_keepalive_time")
    plan = impact.plan_rehearsals(PLAYBOOK)
    replica.verify(plan)
    assert list_faults_with_change(replica) == ["power-loss", "hang-ce00", "kill-ce00", "freeze"]
    plan = replace(plan, once=impact.rehearsals_for_untested_procedures(plan.scenarios))
    names = [step.name for step in replica.verify(plan).runs.compared if step.after]
    assert set(names) > {item.name for item in plan.rehearsals}
    assert len(names) == len(set(names))


def test_what_a_filter_leaves_out_is_named(replica):
    set_fact(replica, "cluster", DELAY)
    answer = replica.answer(plan=impact.plan_rehearsals(PLAYBOOK, trigger="freeze"))
    assert list_faults_with_change(replica) == ["freeze"]
    assert answer.startswith("GO")
    assert "calls for: 3.1-one-node: cut-lan, active" in answer


def test_added_rehearsals_keep_the_token_that_a_playbook_may_have_set(replica):
    set_fact(replica, "cluster", DELAY)
    plan = impact.plan_rehearsals(PLAYBOOK)
    plan = replace(plan, offered=[replace(item, timing=TimingProfile.RAC) for item in plan.offered])
    assert {item.timing for item in replica.verify(plan).programme.scenarios} == {TimingProfile.DEFAULT}


def test_a_setting_that_no_rehearsal_depends_on_is_named(replica):
    set_fact(replica, "cluster", "nvpair lab-dc-deadtime")
    answer = replica.answer(plan=impact.plan_rehearsals(PLAYBOOK))
    assert answer.startswith("CANNOT TELL  not tried: dc_deadtime")
    assert "no rehearsal here depends on dc_deadtime" in answer


def test_a_rehearsal_without_its_second_site_must_be_accepted(replica):
    set_fact(replica, "dbserver-a", "/etc/lab-standby/settings.json")
    decision = replica.verify(impact.plan_rehearsals(PLAYBOOK)).decision
    assert decision.answer == "CANNOT TELL"
    assert {finding.name for finding in decision.unaccepted} >= {"dr-switchover", "dr-failover"}
    assert "switchover and back" not in replica.events


def test_a_playbook_that_changes_rows_gets_the_fallbacks_after_its_rollback(replica):
    rows = SchemaItem(ROWS, "PRICES")
    replica.on_build = lambda: replica.schema.update({rows: "5 1"})
    replica.on_apply, replica.on_rollback = lambda: replica.schema.update({rows: "5 2"}), replica.on_build
    report = replica.verify(impact.plan_rehearsals(PLAYBOOK))
    assert list_faults_with_change(replica) == ["power-loss"]
    assert replica.events[-4:] == ["roll back", "apply", "power-loss", "power-loss"]
    assert (report.decision.answer, [len(step.after) for step in report.runs.fallbacks]) == ("GO", [1, 1])


def test_a_late_fallback_that_loses_data_is_harm(replica, monkeypatch):
    table = SchemaItem("TABLE", "QUEUE")
    replica.on_apply, replica.on_rollback = lambda: replica.schema.update({table: "N"}), lambda: replica.schema.clear()

    def rehearse(rehearsal, _node=""):
        is_broken = table in replica.schema and rehearsal.procedure == "3.2.1-emergency-server"
        return Measurement(
            outage_s=5, failures={"merge": (FailureKind.DATA, "the merge lost a row")} if is_broken else {}
        )

    monkeypatch.setattr(replica, "rehearse", rehearse)
    answer = replica.answer(plan=impact.plan_rehearsals(PLAYBOOK))
    assert answer.startswith("NO-GO")
    assert "the merge lost a row" in answer


def test_the_late_fallbacks_name_what_the_site_does_not_offer(replica):
    replica.on_apply = lambda: replica.schema.update({SchemaItem(ROWS, "PRICES"): "5 2"})
    plan = impact.plan_rehearsals(PLAYBOOK)
    plan = replace(plan, offered=[item for item in plan.offered if item.procedure != "3.3.1-desktop"])
    assert "not tried: your site does not offer 3.3.1-desktop" in replica.answer(plan=plan, is_irreversible=True)


@pytest.mark.parametrize(
    ("error", "first"),
    [("ORA-01441: too big", "NO-GO  a column is too narrow"), ("ORA-00942: no table", "CANNOT TELL")],
)
@pytest.mark.parametrize("fields", [{}, {"playbook": None}], ids=["playbook", "only-sql"])
def test_fallbacks_without_their_change_are_not_rehearsed(replica, fields, error, first):
    """The change fails only on the fallbacks' replica, so that nothing else prevents a GO."""

    def run_body(body, scenario):
        failure = catch_failure(lambda: body(MagicMock(replica=replica, disturbance=nullcontext)))
        return SimpleNamespace(error=failure) if failure else Measurement(outage_s=0.1)

    replica.run_body = run_body
    replica.on_apply = lambda: replica.events.count("apply") == 1 and fail(StepFailed(error))
    plan = replace(PLAN, fallbacks=[Scenario("3.2.1-emergency-server", "emergency")])
    answer = replica.answer(plan=plan, sql=SqlScript(Path("a.sql")), **fields)
    assert answer.startswith(first)
    assert "emergency" not in replica.events


def test_the_emergency_server_is_rehearsed_with_the_new_release(replica, monkeypatch):
    replace_everywhere(monkeypatch, install_emergency_release=lambda *_: replica.events.append("install"))
    plan = replace(PLAN, fallbacks=[Scenario("3.2.1-emergency-server", "emergency")])
    replica.verify(plan, playbook=None, release=Path())
    assert replica.events[:4] == ["build", "apply", "install", "emergency"]


def test_the_late_fallbacks_get_a_new_replica_and_obey_the_filter(replica):
    replica.on_build = lambda: replica.events.append("new data")
    replica.on_apply = lambda: replica.schema.update({SchemaItem(ROWS, "PRICES"): "5 2"})
    plan = replace(impact.plan_rehearsals(PLAYBOOK), procedures=["3.1-one-node", "3.3.1-desktop"])
    report = replica.verify(plan, is_irreversible=True)
    assert [item.procedure for item in report.programme.fallbacks] == ["3.3.1-desktop"]
    assert replica.events[-3:-1] == ["new data", "apply"]
