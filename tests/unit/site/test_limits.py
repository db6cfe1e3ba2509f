"""Which limits of site.yml judge a rehearsal, and what `lab site check` and the report say about them."""

from dataclasses import replace
from pathlib import Path

import pytest

from lab.cli import main
from lab.core.capabilities import CAPABILITIES
from lab.core.timing import TimingProfile
from lab.plan.catalogue import PLAN_FOLDER, read_emergency_plan
from lab.plan.limits import Limits
from lab.rehearsal.readings.departures import LOOSER_LIMITS, add_plan_record, find_unproved_clauses
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.suites.session import collect_rehearsals
from lab.results.checkers.judge import compute_run_verdict
from lab.results.departures import compare_run_with_plan
from lab.results.report.page import render_report_html
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from lab.site.loader import check_site, read_site
from lab.site.site import Site
from lab.verify.replica.trial_replica import make_scenario_without_fault
from tests.sample_site import SAMPLE
from tests.unit.results.checkers.recorded import recorded
from tests.unit.site.test_files import make_site

PLAN = read_emergency_plan()
BOTH, ARRAY, APPSERVERS = "3.1-both-nodes", "3.1.1-array", "3.1.2-appservers"
EMERGENCY = "3.2.1-emergency-server"
FALLBACK = f"{BOTH} 3.1-both-I 3.2.1-F"


def write_site(folder: Path, settings: str, files: dict[str, str] | None = None) -> Path:
    return make_site(folder, {"site.yml": f"name: clinic\nowner: STAFF\n{settings}\n", **(files or {})})


def get_limits(site: Site, subjects: str) -> Limits:
    procedure, *clauses = subjects.split()
    planned = read_emergency_plan(site_plan=site.folder / "plan").limits(procedure, clauses)
    return site.limits_with_site_overrides(planned, procedure, clauses)


@pytest.mark.parametrize(
    ("name", "seconds", "subjects", "expected"),
    [
        ("rpo_s", 5, "dr-failover", 5),
        ("rpo_s", 5, "dr-reinstate", 5),
        ("rpo_s", 0, "dr-failover", 0),
        ("rpo_s", 300, "dr-failover", 300),
        ("opening_s", 30, FALLBACK, 30),
        ("detect_s", 45, f"{ARRAY} 3.1.1-L", 45),
        ("rto_s", 7, "3.1-one-node", 7),
        ("rto_s", 30, "3.1-one-node", 30),
        ("rto_s", 30, BOTH, 300),
        ("rto_s", 30, "dr-failover", 300),
        ("rto_s", 600, BOTH, 600),
        ("rto_s", 600, FALLBACK, 900),
        ("rto_s", 3, ARRAY, 3),
        ("rto_s", 30, ARRAY, 5),
        ("rac_rto_s", 60, APPSERVERS, 10),
    ],
)
def test_a_general_limit_replaces_the_shipped_one_where_it_is_meant(name, seconds, subjects, expected) -> None:
    assert getattr(get_limits(replace(SAMPLE, limits={name: seconds}), subjects), name) == expected


@pytest.mark.parametrize("procedure", [ARRAY, APPSERVERS])
def test_rac_timing_adds_nothing_to_the_sites_limit_where_no_node_falls_silent(procedure: str) -> None:
    site = replace(SAMPLE, limits={"rto_s": 3, "rac_rto_s": 60})
    assert get_limits(site, procedure).for_timing(TimingProfile.RAC).rto_s == 3


@pytest.mark.parametrize(
    ("values", "subjects", "expected"),
    [
        ({BOTH: 120}, BOTH, 120),
        ({BOTH: 120}, "dr-failover", 300),
        ({BOTH: 120}, FALLBACK, 900),
        ({"3.1-both-I": 400}, FALLBACK, 400),
        ({EMERGENCY: 400}, FALLBACK, 400),
        ({EMERGENCY: 2000}, FALLBACK, 900),
        ({ARRAY: 20}, ARRAY, 20),
        ({"3.1.2-B": 20}, f"{APPSERVERS} 3.1.2-B 3.1.2-C", 300),
        ({"3.1-one-node": 8}, f"{BOTH} 3.1-one-automatic", 300),
        ({"dr-reinstate": 100}, "dr-failover dr-reinstate-A", 100),
    ],
)
def test_a_site_sets_the_outage_of_one_procedure_or_clause(tmp_path: Path, values, subjects, expected) -> None:
    entries = {subject: {"rto_s": seconds} for subject, seconds in values.items()}
    site = read_site(write_site(tmp_path, f"limits: {{rto_s: 15}}\nprocedure_limits: {entries}"))
    assert get_limits(site, subjects).rto_s == expected


@pytest.mark.parametrize(("copied", "expected"), [(60, 5), (2, 2), (90, 90)])
def test_a_copied_procedure_keeps_only_the_limits_that_were_changed(tmp_path: Path, copied, expected) -> None:
    text = (PLAN_FOLDER / "procedures/dr-failover.yml").read_text().replace("rpo_s: 60", f"rpo_s: {copied}")
    site = read_site(write_site(tmp_path, "limits: {rpo_s: 5}", {"plan/procedures/dr-failover.yml": text}))
    assert get_limits(site, "dr-failover").rpo_s == expected


def test_a_new_site_keeps_every_limit_of_the_plan(tmp_path: Path) -> None:
    site = read_site(make_site(tmp_path, {}))
    for clause in PLAN.clauses.values():
        limits, planned = (
            get_limits(site, f"{clause.procedure} {clause.id}"),
            PLAN.limits(clause.procedure, [clause.id]),
        )
        assert replace(limits, operations=planned.operations, servers=planned.servers) == planned


def test_lab_verify_uses_the_limit_of_the_failover_procedure() -> None:
    site = replace(SAMPLE, limits={"rto_s": 30}, procedure_limits={"3.1-one-node": {"rto_s": 8}})
    assert make_scenario_without_fault(site, "change").limits.rto_s == 8


def test_a_loss_of_30_seconds_fails_at_a_site_that_allows_5(tmp_path: Path) -> None:
    own_test = "from lab import rehearses\n@rehearses(rto=10)\ndef test_own(hospital): ...\n"
    write_site(tmp_path, "standby: true\nlimits: {rpo_s: 5, rto_s: 30}", {"rehearsals/test_own.py": own_test})
    rehearsals = collect_rehearsals(tmp_path)
    failover = next(rehearsal for rehearsal in rehearsals if rehearsal.procedure == "dr-failover")
    run = recorded("site-failover")
    strict = replace(run, limits=replace(run.limits, rpo_s=failover.limits.rpo_s))
    assert compute_run_verdict(run, checkers=["lost-operations"]).verdict is Outcome.PASS
    assert compute_run_verdict(strict, checkers=["lost-operations"]).verdict is Outcome.FAIL
    assert next(rehearsal for rehearsal in rehearsals if rehearsal.procedure == "own").limits.rto_s == 10


def test_a_run_under_the_shipped_rpo_proves_nothing_for_a_stricter_site() -> None:
    run = recorded("site-failover")
    assert "dr-failover-A" not in find_unproved_clauses(PLAN, SAMPLE, run)
    unproved = find_unproved_clauses(PLAN, replace(SAMPLE, limits={"rpo_s": 5}), run)
    assert unproved["dr-failover-A"] == unproved["dr-reinstate-A"] == LOOSER_LIMITS


def test_a_limit_for_the_way_back_does_not_spoil_the_proof_of_the_failover() -> None:
    site = replace(SAMPLE, procedure_limits={"dr-switchover": {"rto_s": 20}})
    assert "dr-failover-A" not in find_unproved_clauses(PLAN, site, recorded("site-failover"))


def judge_at_site(run: RunData, engine: str) -> RunData:
    site, procedure = replace(SAMPLE, limits={"rpo_s": 5}), run.run.procedure
    limits = get_limits(site, procedure)
    scenario = Scenario(procedure, "test", limits=limits, plan_limits=PLAN.limits(procedure, ()))
    run = replace(run, limits=limits.with_engine_allowance(CAPABILITIES[engine], scenario.traits, 0))
    return replace(run, run=replace(add_plan_record(PLAN, run, scenario, site), site_limits=limits.as_dict()))


@pytest.mark.parametrize(
    ("engine", "text"), [("standin", "5 s"), ("oracle-xe", "30 s (5 s, plus 25 s for the engine)")]
)
def test_the_report_names_the_sites_rpo_and_the_allowance(engine: str, text: str) -> None:
    run = judge_at_site(recorded("site-failover"), engine)
    assert f"Limits set by your site: lost work {text}." in compare_run_with_plan(run, compute_run_verdict(run)).limits


def test_the_report_of_a_run_without_a_site_failover_allows_no_loss() -> None:
    run = judge_at_site(recorded("takeover"), "standin")
    page = render_report_html(run, compute_run_verdict(run))
    assert "limit 0" in page
    assert "lost work 5 s" not in page


def test_the_check_prints_the_limits_and_names_those_that_judge_nothing(tmp_path: Path, capsys) -> None:
    entries = f"{{{BOTH}: {{rto_s: 120, rpo_s: 3}}, {APPSERVERS}: {{rto_s: 4}}}}"
    write_site(tmp_path, f"standby: true\nlimits: {{rpo_s: 5, detect_s: 9}}\nprocedure_limits: {entries}")
    assert main(["site", "check", str(tmp_path)]) == 0
    lines = capsys.readouterr().out.splitlines()
    for start in ("dr-failover: rto_s 300; rpo_s 5*", "dr-reinstate: rto_s 300; rpo_s 5*", f"{BOTH}: rto_s 120*, 900"):
        assert any(line.startswith(f"  {start}") for line in lines), start
    unused = [line.split()[2] for line in lines if "judges nothing" in line]
    assert unused == ["limits.detect_s", f"procedure_limits.{BOTH}.rpo_s", f"procedure_limits.{APPSERVERS}.rto_s"]


def test_an_rpo_without_a_standby_judges_nothing(tmp_path: Path, capsys) -> None:
    assert main(["site", "check", str(write_site(tmp_path, "limits: {rto_s: 10, rpo_s: 5}"))]) == 0
    assert [line.split()[2] for line in capsys.readouterr().out.splitlines() if "warning:" in line] == ["limits.rpo_s"]


@pytest.mark.parametrize(
    ("entries", "words"),
    [
        ("{dr-failovr: {rpo_s: 5}}", "dr-failover"),
        ("{dr-failover: {rpo: 5}}", "unknown key 'rpo'"),
        ("{dr-failover: {rto_s: -1}}", "rto_s"),
        ("{dr-failover: 5}", "dr-failover"),
    ],
)
def test_a_wrong_entry_is_refused(tmp_path: Path, entries: str, words: str) -> None:
    (problem,) = check_site(write_site(tmp_path, f"procedure_limits: {entries}")).problems
    assert "procedure_limits" in problem
    assert words in problem


@pytest.mark.parametrize(
    ("settings", "slow_s", "usual_s"),
    [("", 15, 10), ("limits: {rto_s: 10}", 10, 10), ("procedure_limits: {3.1-one-node: {rto_s: 12}}", 12, 12)],
)
def test_a_failover_by_timers_gets_15_s_unless_the_site_has_a_limit(tmp_path: Path, settings, slow_s, usual_s) -> None:
    rehearsals = collect_rehearsals(write_site(tmp_path, settings))
    limits = {item.label: item.limits.rto_s for item in rehearsals if item.procedure == "3.1-one-node" and item.daily}
    assert [limits.pop("hang-database, active"), limits.pop("cut-lan, active")] == [slow_s, slow_s]
    assert set(limits.values()) == {usual_s}


@pytest.mark.parametrize(("trigger", "is_too_loose"), [("cut-lan", False), ("freeze", True)])
def test_those_15_s_prove_the_clauses_only_for_such_a_failover(trigger: str, is_too_loose: bool) -> None:
    run = recorded("takeover")
    (rehearsal,) = (item for item in collect_rehearsals() if item.name == "3.1-one-node: cut-lan, active")
    run = replace(run, limits=rehearsal.limits, run=replace(run.run, trigger=trigger, clauses=list(rehearsal.clauses)))
    assert (LOOSER_LIMITS in find_unproved_clauses(PLAN, SAMPLE, run).values()) == is_too_loose


def test_a_new_site_has_its_own_limit_only_if_someone_chose_it(tmp_path: Path) -> None:
    assert main(["site", "new", str(tmp_path), "--yes"]) == 0
    assert not read_site(tmp_path).limits
