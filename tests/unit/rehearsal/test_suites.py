"""The suites as pytest finds them, and `lab rehearse` as their runner, with verdicts that are made up."""

import json
import os
import re
import shlex
import subprocess
import sys
from collections import defaultdict
from dataclasses import replace
from pathlib import Path
from unittest.mock import Mock
from xml.etree import ElementTree

import pytest

from lab.cli import main
from lab.core.settings import PROJECT, LabSettings, save_lab_settings
from lab.plan.catalogue import read_emergency_plan
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.provision.replicas import LabStartReport
from lab.rehearsal.runner import RunResult, required_runbook_steps
from lab.rehearsal.suites.session import DURATIONS, collect_rehearsals, first_rehearsal_of_procedure
from lab.results.metadata import RequiredSteps
from lab.results.verdict import Finding, Outcome, Verdict, worst_outcome
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site

pytestmark = pytest.mark.slow
TWO = ["rehearse", "3.1-one-node", "--trigger", "freeze"]
STARVED = {"outage": "fail"}  # on an overloaded machine


@pytest.fixture(autouse=True)
def apart(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    places = {"LAB_STATE": tmp_path, "LAB_RUNS": tmp_path / "runs", "PYTEST_ADDOPTS": f"-o cache_dir={tmp_path}/cache"}
    for name, value in {**places, "LAB_SITE": "", "LAB_NAME": ""}.items():
        monkeypatch.setenv(name, str(value))


@pytest.fixture
def findings(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> dict[str, list]:
    """Label -> what the judge finds, run by run; after those it passes. Under `done`: what was done."""
    by_label: dict[str, list] = defaultdict(list)

    def judged(hospital, scenario, *_) -> RunResult:
        by_label["done"].append(scenario.label)
        red = by_label[scenario.label].pop(0) if by_label[scenario.label] else {"outage": "pass"}
        all_ = tuple(Finding(name, Outcome(word), "so") for name, word in red.items())
        outcome = worst_outcome(finding.verdict for finding in all_)
        verdict = Verdict(
            scenario.procedure, scenario.trigger, scenario.target, "standin", outcome, all_, {"lasted_s": 1}, {}
        )
        if red is STARVED:
            verdict = replace(verdict, verdict=Outcome.UNKNOWN, starved=True)
        return RunResult(tmp_path, verdict, tmp_path / "report.html")

    def reset(*_, **__) -> LabStartReport:
        by_label["done"].append("reset")
        return LabStartReport([], {}, by_label["changed by hand"])

    monkeypatch.setattr("lab.rehearsal.suites.suite.rehearse", judged)
    monkeypatch.setattr(replicas, "up", lambda *_, **__: None)
    monkeypatch.setattr(replicas, "reset", reset)
    monkeypatch.setattr(SiteReplica, "find_active_node", lambda _: "dbserver-a")
    return by_label


@pytest.fixture
def site(tmp_path: Path) -> Path:
    create_site_folder_from_example(tmp_path / "clinic", default_settings_for_new_site(tmp_path / "clinic"))
    return tmp_path / "clinic"


def listed(capsys: pytest.CaptureFixture[str], *words: str) -> list[str]:
    capsys.readouterr()
    assert main([*words, "--list"]) == 0
    return capsys.readouterr().out.splitlines()


def test_the_default_suite_performs_every_clause_in_the_plans_order() -> None:
    day, plan = [scenario for scenario in collect_rehearsals() if scenario.daily], read_emergency_plan()
    assert {clause for scenario in day for clause in scenario.clauses} == set(plan.clauses)
    assert day == sorted(day, key=lambda scenario: plan.procedures[scenario.procedure].order)


def test_plain_pytest_chooses_by_keywords_and_finds_a_tests_site(site: Path) -> None:
    words = [
        "--collect-only",
        "-q",
        "-k",
        "freeze and active or 5.1-standby",
        "tests/rehearsals",
        str(site / "rehearsals"),
    ]
    alone = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_XDIST")}
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *words], cwd=PROJECT, env=alone, capture_output=True, text=True
    )
    frozen, own = (line for line in done.stdout.splitlines() if "::" in line)
    assert frozen.endswith("[freeze-active]")
    assert "test_5_1_standby.py" in own


def test_claimed_steps_are_required_unless_a_comparison_omits_them() -> None:
    one_node, escalation = (
        first_rehearsal_of_procedure("3.1-one-node", "power-loss", "active"),
        first_rehearsal_of_procedure("3.1.1-array", "full escalation"),
    )
    assert required_runbook_steps(one_node) == RequiredSteps(
        [f"3.1-one-{letter}" for letter in "ABCDEFGH"], [], "3.1-one-A"
    )
    assert required_runbook_steps(one_node.without_optional_runbook()) == RequiredSteps([], [], "")
    assert {"3.2.1-Q", "3.3.1-not-soon"} <= set(required_runbook_steps(escalation.without_optional_runbook()).inside)


@pytest.mark.style
def test_nothing_that_performs_a_rehearsal_reads_a_limit() -> None:
    places = ("lab/rehearsal", "lab/sample", "tests/rehearsals")
    files = [path for place in places for path in (PROJECT / place).rglob("*.py")]
    files = [path for path in files if path.parent.name not in ("checkers", "suites")]  # they apply or set limits
    readers = {path.name for path in files if re.search(r"(?<!lab\.plan)\.limits\b", path.read_text(encoding="utf-8"))}
    assert readers == {
        "departures.py",  # after the run, it records who chose them, and what they prove
        "runner.py",
        "scenario.py",
    }  # the one stores them for the judge, the other holds them


def test_every_rehearsal_is_in_one_shard(capsys: pytest.CaptureFixture[str]) -> None:
    parts = [name for number in (1, 2, 3) for name in listed(capsys, "rehearse", "--shard", f"{number}/3")]
    assert sorted(parts) == sorted(listed(capsys, "rehearse"))
    assert json.loads(DURATIONS.read_text()).keys() <= {scenario.test for scenario in collect_rehearsals()}


@pytest.mark.parametrize("words", ["nonsense", "--trigger earthquake", "--shard 5/4", "-k (", "--lf"])
def test_an_empty_selection_is_bad_input(words: str, findings: dict, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["rehearse", *words.split()]) == 2
    assert not findings["done"]
    assert "Traceback" not in capsys.readouterr().err


@pytest.mark.parametrize(
    ("red", "status"),
    [
        ([], 0),
        ([STARVED], 2),
        ([{"outage": "fail"}], 1),
        ([{"completed": "unknown", "outage": "fail", "steps-in-order": "fail"}], 1),  # the failover never ends
        ([{"completed": "unknown"}], 2),
        ([{"lost-operations": "unknown"}], 2),
        ([{"outage": "fail", "lost-operations": "fail"}], 1),
        ([{"completed": "unknown", "one-node-open": "fail"}], 1),
        ([{"steps-in-order": "fail"}], 1),
        ([{"assertions": "fail"}], 1),
    ],
)
def test_each_rehearsal_runs_once_and_its_result_is_final(red: list, status: int, findings, tmp_path, capsys) -> None:
    findings["freeze, active"] += red
    assert main(TWO) == status
    assert findings["done"].count("freeze, active") == 1
    assert findings["done"].count("reset") == bool(status)
    output = capsys.readouterr().out
    assert f"{1 if status else 2} of 2 passed" in output
    assert (f"`lab {shlex.join(TWO)} --lf`" in output) == bool(status)
    assert output.count("outage (RTO)") == 1
    for checker in red[0] if red else ():
        assert output.count(f"{checker}: ") <= 1
    for name in ("index.html", "junit.xml", "pytest.log", "summary.txt"):
        assert (tmp_path / "runs" / name).stat().st_mode & 0o077 == 0, name  # $LAB_RUNS may be a shared folder
    junit = ElementTree.parse(tmp_path / "runs" / "junit.xml")
    assert len(junit.findall(".//failure")) == bool(status)
    assert junit.find(".//property[@name='engine']") is not None
    if status:
        assert listed(capsys, "rehearse", "--lf") == ["3.1-one-node: freeze, active"]


@pytest.mark.parametrize("changes", [[], ["dbserver-a: /etc/fstab"]])
def test_the_summary_names_what_a_reset_has_discarded(changes: list[str], findings, tmp_path) -> None:
    findings["freeze, active"].append(STARVED)
    findings["changed by hand"] += changes
    assert main(TWO) == 2
    summary = (tmp_path / "runs" / "summary.txt").read_text()
    assert ("A reset discarded" in summary) == ("  - dbserver-a: /etc/fstab" in summary) == bool(changes)


@pytest.mark.parametrize("as_json", [False, True])
def test_the_summary_ends_with_seal_problems_the_overview_and_lab_stop(
    as_json: bool, findings, tmp_path, capsys, monkeypatch
) -> None:
    monkeypatch.setenv("PATH", str(Path(sys.executable).parent), prepend=os.pathsep)
    assert main([*TWO, *["--json"] * as_json]) == 0
    output = capsys.readouterr()
    seal, overview, last = (output.err if as_json else output.out).splitlines()[-3:]
    assert seal.startswith("NOT SEALED")
    assert overview == f"overview: {tmp_path}/runs/index.html"
    assert "still runs. `lab stop`" in last
    assert not as_json or len(json.loads(output.out)) == 2


def test_the_summary_names_limits_that_the_plan_as_written_would_miss(findings, monkeypatch, capsys) -> None:
    monkeypatch.setattr("lab.rehearsal.suites.overview.OverviewRow.over_limit", ["330 s of 300"])
    assert main(TWO) == 0
    assert "3.1-one-node: freeze, active: 330 s of 300" in capsys.readouterr().out


def test_an_interrupted_suite_gets_an_overview(findings, tmp_path, monkeypatch) -> None:
    findings["freeze, active"].append({"assertions": "fail"})
    monkeypatch.setattr(replicas, "reset", Mock(side_effect=KeyboardInterrupt))
    assert main(TWO) != 0
    assert (tmp_path / "runs" / "index.html").read_text().count("Not rehearsed") == 1


def test_a_lab_remembers_its_site(site: Path, capsys: pytest.CaptureFixture[str]) -> None:
    save_lab_settings(replace(LabSettings("clinic"), site=str(site)))
    assert "5.1-standby: power-loss, passive" in listed(capsys, "rehearse", "--lab", "clinic")


@pytest.mark.parametrize(
    ("test", "expected_text"),
    [
        ("@rehearses('9.9')\ndef test_it(hospital): ...", "No clause '9.9'"),
        ("@rehearses(witin=3)\ndef test_it(hospital): ...", "Unknown option 'witin'"),
        ("@rehearses(needs='luck')\ndef test_it(hospital): ...", "cannot have 'luck'"),
        ("@rehearses()\ndef test_it(): ...", "needs the hospital"),
        ("def test_it(hospital): ...", "Mark it with @rehearses()"),
        ("def test_it(", "SyntaxError"),
    ],
)
def test_a_mistake_in_a_suite_gives_a_one_line_error_with_its_file(
    site: Path, test: str, expected_text: str, capsys
) -> None:
    (site / "rehearsals" / "test_mine.py").write_text(f"from lab import rehearses\n{test}\n")
    assert main(["--site", str(site), "rehearse", "--list"]) == 2
    (line,) = capsys.readouterr().err.splitlines()
    assert expected_text in line
    assert "test_mine.py" in line


def test_a_skipped_rehearsal_prevents_a_suite_pass(site: Path, findings: dict, capsys) -> None:
    test = "import pytest\n@pytest.mark.skip\n@pytest.mark.rehearses\ndef test_it(hospital): ...\n"
    (site / "rehearsals" / "test_mine.py").write_text(test)
    assert main(["--site", str(site), "rehearse", "-k", "mine or 5.1-standby"]) == 2
    assert "1 of 1 passed, 1 not rehearsed" in capsys.readouterr().out


def test_a_site_sets_the_timing_profile_and_its_limit_and_a_test_overrides_them(site: Path) -> None:
    text = (site / "site.yml").read_text().replace("# timing:", "timing:").replace("# rac_rto_s: 40", "rac_rto_s: 50")
    (site / "site.yml").write_text(text)
    marks = {
        "plain": "",
        "usual": "timing='default'",
        "own": "timing='rac', rto=35",
        "strict": "rto=5",
        "long": "rto=90",
    }
    tests = (f"@rehearses({mark})\ndef test_{name}(hospital): pass\n" for name, mark in marks.items())
    (site / "rehearsals" / "test_mine.py").write_text("from lab import rehearses\n" + "".join(tests))
    limits = {case.name: case.limits.for_timing(case.timing).rto_s for case in collect_rehearsals(site)}
    assert [rto for name, rto in limits.items() if name.startswith("mine")] == [50, 10, 35, 5, 90]
    assert limits["3.1-one-node: power-loss [timing=rac], active"] == 50


def test_the_timing_option_is_shown_in_the_names(capsys: pytest.CaptureFixture[str]) -> None:
    assert listed(capsys, *TWO, "--timing", "rac")[0] == "3.1-one-node: freeze [timing=rac], active"
