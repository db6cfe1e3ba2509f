"""A run says where it left the plan, its time as written, who chose its limits, and which findings apply."""

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from lab.core.errors import BadInput
from lab.core.settings import make_settings
from lab.core.topology import read_topology
from lab.plan.catalogue import EmergencyPlan, read_base_plan, read_emergency_plan
from lab.plan.findings import read_plan_findings
from lab.plan.limits import Limits
from lab.rehearsal.readings.departures import add_plan_record
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import list_waiting_servers
from lab.rehearsal.suites.overview import write_overview
from lab.results.checkers.judge import compute_run_verdict
from lab.results.departures import LIMITS_BY_CHECKER, PlanComparison, compare_run_with_plan, summarise_comparisons
from lab.results.metadata import RunMetadata, parse_metadata
from lab.results.report.page import write_report
from lab.results.run_data import RunData
from lab.results.timeline import TimelineEntry
from tests.sample_site import CHECKERS, SAMPLE
from tests.stored_values import make_entry, with_metadata
from tests.unit.results.checkers.stored_run import write
from tests.unit.results.checkers.test_outage import OUT, WARDS, down, run
from tests.unit.training.dossier.conftest import ended, move_to
from tests.unit.training.dossier.test_dossier import form, written

PROCEDURE = "3.1-both-nodes"
REWORDED = """{section: "3.1", procedure: 3.1-both-nodes, level: 3,
  clauses: [{id: 3.1-both-F, kind: step, who: database-administrator, en: Wait a little.}]}"""


def step(clause: str = "3.1-both-F", **detail: str) -> TimelineEntry:
    return make_entry(30, "step", clause=clause, until=42, detail={"status": "ok", **detail})


def make_run(*entries: TimelineEntry, plan: EmergencyPlan | None = None, **values: Any) -> RunData:
    """Return a run with an outage of 46 s from second 10, and a limit of 300 s."""
    run_data = run(down(OUT, 10, 56) + down(WARDS, 10, 55), *entries, rto_s=300)
    run_data = with_metadata(run_data, procedure=PROCEDURE, **values)
    record = add_plan_record(plan or read_base_plan(), run_data, Scenario(PROCEDURE, "test"), SAMPLE)
    return replace(run_data, run=parse_metadata(json.loads(json.dumps(record.to_json()))))


def compare(run_data: RunData) -> PlanComparison:
    return compare_run_with_plan(run_data, compute_run_verdict(run_data, checkers=["outage"]))


def list_kinds(run_data: RunData) -> list[str]:
    return [departure.kind for departure in compare(run_data).departures]


def make_site_plan(folder: Path, files: dict[str, str]) -> EmergencyPlan:
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return read_emergency_plan(site_plan=folder)


def test_the_time_as_written_adds_the_rest_of_the_wait() -> None:
    (time,) = compare(make_run(step())).times
    assert (round(time.seconds), time.limit_s, time.is_over_limit) == (46 - 12 + 300, 300, True)


def test_a_wait_while_clients_are_served_lengthens_no_outage() -> None:
    assert not compare(make_run(replace(step(), time=2, until=4))).times


@pytest.mark.parametrize(
    "entries, kinds",
    [
        ([], ["omitted"]),
        ([step("3.1-both-A"), step(status="skipped")], []),
        ([step("3.1-one-F")], ["wait"]),
        ([step("3.1.1-D")], []),
        ([step("3.1.1-D"), make_entry(5, "clients_stopped")], ["changed"]),
        ([step("3.1-both-C")], []),
        ([step("3.1-both-C", said="it was restarted but presents no disk")], []),
        ([step("3.2.1-J", said="any words", reply_code="not-performed")], ["omitted"]),
        ([step("dr-switchover-A"), step("dr-switchover-B")], ["added"]),
    ],
)
def test_only_what_happened_in_the_run_is_a_departure(entries: list[TimelineEntry], kinds: list[str]) -> None:
    assert list_kinds(make_run(*entries)) == kinds


def test_an_older_run_and_a_drill_are_not_shown_as_following_the_plan() -> None:
    older = replace(make_run(step()), run=RunMetadata(procedure=PROCEDURE))
    assert "not recorded" in compare(older).limits[0]
    for run_data in (older, make_run(purpose="drill")):
        assert "Departures from the plan: not compared. Findings about the plan: " in summarise_comparisons(
            [compare(run_data)]
        )


def test_a_reworded_clause_does_not_get_the_samples_five_minutes(tmp_path: Path) -> None:
    run_data = make_run(step(), plan=make_site_plan(tmp_path, {"clauses/a.yml": REWORDED}))
    assert set(list_kinds(run_data)) == {"not compared"}
    assert not compare(run_data).times
    titles = {finding.number: finding.title for finding in compare(run_data).findings}
    assert "your wording of 3.1-both-F" in titles[14]


@pytest.mark.parametrize("wait_s, as_written", [(120, [154]), (10, [])])
def test_a_site_states_its_own_wait(tmp_path: Path, wait_s: int, as_written: list[int]) -> None:
    files = {"clauses/a.yml": REWORDED, "departures.yml": f"3.1-both-F: [{{kind: wait, wait_s: {wait_s}, en: No.}}]"}
    comparison = compare(make_run(step(), plan=make_site_plan(tmp_path, files)))
    assert [round(time.seconds) for time in comparison.times] == as_written
    assert len(comparison.departures) == len(as_written)


def test_a_sites_playbook_does_not_get_the_labs_additions(tmp_path: Path) -> None:
    plan = make_site_plan(tmp_path, {f"playbooks/{PROCEDURE}.yml": "[]"})
    assert list_kinds(make_run(step(), plan=plan)) == ["not compared", "wait"]


def test_an_entry_for_an_unknown_clause_is_refused(tmp_path: Path) -> None:
    with pytest.raises(BadInput, match="neither a clause"):
        make_site_plan(tmp_path, {"departures.yml": "3.1-both-Z: []"})


def test_an_excluded_clause_has_no_finding_and_makes_no_client_wait(tmp_path: Path) -> None:
    plan = make_site_plan(tmp_path, {"struck.yml": "3.2.1-R: It is for everyone."})
    assert [finding.number for finding in compare(make_run(clauses=["3.2.1-R"])).findings] == [2, 8, 16]
    assert [finding.number for finding in compare(make_run(clauses=["3.2.1-R"], plan=plan)).findings] == [2, 16]
    topology = read_topology(make_settings())
    assert list_waiting_servers(read_base_plan(), topology) == {"emergency": [WARDS], "offline": [WARDS]}
    assert list_waiting_servers(plan, topology) == {"offline": [WARDS]}


def test_a_limit_is_the_plans_or_the_sites_only_if_their_value_applied(tmp_path: Path) -> None:
    own = f"{{id: {PROCEDURE}, order: 2, title: {{en: Both}}, limits: {{wait_s: 50}}}}"
    plan = make_site_plan(tmp_path, {f"procedures/{PROCEDURE}.yml": own, "struck.yml": "3.2.1-C-time: Untimed."})
    run_data = RunData(RunMetadata(procedure=PROCEDURE), Limits(rto_s=300, copy_s=5, export_s=7, wait_s=50))
    scenario = Scenario(PROCEDURE, "test", limits=run_data.limits, plan_limits=plan.limits(PROCEDURE, ()))
    record = add_plan_record(plan, run_data, scenario, replace(SAMPLE, limits={"rto_s": 20, "copy_s": 5}))
    assert record.limit_sources == {"night_s": "plan", "copy_s": "site", "wait_s": "site"}
    assert LIMITS_BY_CHECKER.keys() <= CHECKERS.keys()


def test_every_finding_is_read_in_both_languages_with_its_clauses() -> None:
    plan = read_base_plan()
    findings = read_plan_findings()
    assert [finding.number for finding in findings if not finding.subjects] == [2, 16]
    for number, finding in enumerate(findings, 1):
        assert finding.number == number
        assert finding.title.zh != finding.title.en
        assert set(finding.subjects) <= {*plan.clauses, *plan.procedures}


def test_report_index_and_dossier_say_the_same(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    move_to(tmp_path, monkeypatch)
    values = {"trigger": "test", "target": "", "engine": "standin", "started": "2026-12-01T04:00:00+00:00"}
    run_data = make_run(step(), limits={"rto_s": 300}, **values)
    path = ended(write(replace(run_data, history=(*run_data.history, *run_data.probes))), **run_data.run.to_json())
    dossier = written(tmp_path / "dossier")
    forms = " ".join(form(dossier, number) for number in ("04", "10", "11"))
    for page in (write_report(path).read_text(), write_overview([("name", path)])[0].read_text(), forms):
        assert "about 334 s instead of 46 s: over the limit of 300 s" in page
        assert "The lab watches the cluster" in page
        assert "not by the plan: outage 300 s" in page
        assert "relies on a fixed wait" in page
        assert "no problem" not in page
    assert "about 334 s" in form(dossier, "00")
