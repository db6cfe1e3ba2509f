"""The supplied CI workflows are valid, and start nothing costly unasked."""

import itertools
import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml

from lab.core.settings import PROJECT

PLACES = (PROJECT, PROJECT / "lab" / "site" / "example")
WORKFLOWS = [path for place in PLACES for path in place.glob(".github/workflows/*.yml")]
SUITE = {"failover.yml rehearse": 4, "failover.yml report": 1}


def evaluate(value: Any, context: dict[str, Any]) -> Any:
    """Evaluate a GitHub expression, with the few operators that our workflows use. A name that is not set is empty."""
    if not isinstance(value, str):
        return value
    python = {"&&": " and ", "||": " or ", "!": " not ", "cancelled()": "False", "fromJSON": "json.loads"}

    def translate(match: re.Match[str]) -> str:
        token = match[0]
        return python.get(token, token if token.startswith("'") else repr(context.get(token, "")))

    expression = value.removeprefix("${{").removesuffix("}}")
    tokens = r"'[^']*'|&&|\|\||!(?!=)|cancelled\(\)|fromJSON|\w+(?:\.[\w-]+)+"
    return eval("(" + re.sub(tokens, translate, expression) + ")", {"json": json})


def list_started_jobs(path: Path, event: str, context: dict[str, Any]) -> dict[str, list[dict[str, Any]]]:
    """List the matrix entries of each job of a workflow that this event starts."""
    workflow = yaml.safe_load(path.read_text())
    if event not in workflow[True]:  # YAML reads the key `on` as True
        return {}
    context, started = {**context, "github.event_name": event}, {}
    for name, job in workflow["jobs"].items():
        condition = job.get("if", "'no condition'")
        is_blocked = "needs" in job and job["needs"] not in started and "cancelled()" not in condition
        if not is_blocked and evaluate(condition, context):
            matrix = job.get("strategy", {}).get("matrix", {})
            rows = itertools.product(*(evaluate(values, context) for values in matrix.values()))
            started[name] = [dict(zip(matrix, row, strict=True)) for row in rows]
        context[f"needs.{name}.result"] = "success" if name in started else "skipped"
    return started


def count_started_jobs(place: Path, event: str, *variables: str) -> dict[str, int]:
    """Count the jobs that this event starts in a repository in which only these variables are `true`."""
    context = {f"vars.{name}": "true" for name in variables}
    return {
        f"{path.name} {name}": len(entries)
        for path in place.glob(".github/workflows/*")
        for name, entries in list_started_jobs(path, event, context).items()
    }


@pytest.mark.parametrize(
    ("event", "project", "site"),
    [
        ("push", {**SUITE, "readme.yml commands": 1}, {}),
        ("pull_request", {**SUITE, "failover.yml compare": 1, "readme.yml commands": 1}, {"failover.yml compare": 1}),
        ("schedule", {}, {}),
    ],
)
def test_without_variables_only_the_failover_and_one_readme_job_start(event: str, project, site) -> None:
    assert count_started_jobs(PROJECT, event) == project
    assert count_started_jobs(PLACES[1], event) == count_started_jobs(PLACES[1], event, "LAB_UPLOAD_RUNS") == site


@pytest.mark.parametrize(
    ("place", "variables", "jobs"),
    [
        (PROJECT, ["LAB_NIGHTLY_SUITE"], SUITE),
        (PROJECT, ["LAB_NIGHTLY_TESTS"], {"nightly.yml test-all": 8}),
        (PROJECT, ["LAB_WEEKLY_ORACLE"], {"oracle.yml rehearse": 8}),
        (PLACES[1], ["LAB_NIGHTLY_SUITE", "LAB_UPLOAD_RUNS"], SUITE),
    ],
)
def test_a_variable_switches_on_only_its_own_schedule(place: Path, variables: list[str], jobs) -> None:
    assert count_started_jobs(place, "schedule", *variables) == jobs


def test_a_click_starts_each_workflow_and_the_wide_matrix() -> None:
    assert [path for path in WORKFLOWS if not list_started_jobs(path, "workflow_dispatch", {})] == []
    assert count_started_jobs(PROJECT, "workflow_dispatch")["readme.yml commands"] == 6


@pytest.mark.parametrize(
    ("choice", "engines"),
    [
        ("oracle-xe", ["oracle-xe"]),
        ("oracle-free", ["oracle-free"]),
        ("both", ["oracle-free", "oracle-xe"]),
        ('x"; id; "', ["oracle-free", "oracle-xe"]),  # an input's text never reaches the shell
    ],
)
@pytest.mark.parametrize(("doctor_only", "shards"), [(True, [1]), (False, [1, 2, 3, 4])])
def test_the_oracle_workflow_runs_what_was_chosen(choice: str, engines, doctor_only: bool, shards) -> None:
    context = {"inputs.engine": choice, "inputs.doctor_only": doctor_only}
    jobs = list_started_jobs(PROJECT / ".github/workflows/oracle.yml", "workflow_dispatch", context)
    assert jobs == {"rehearse": [{"engine": engine, "shard": shard} for engine in engines for shard in shards]}


@pytest.mark.parametrize(("doctor_only", "runner", "option"), [(True, "ubuntu-24.04", "yes"), (False, "large", "")])
def test_doctor_only_uses_the_standard_runner_and_uploads_the_report(doctor_only: bool, runner, option) -> None:
    job = yaml.safe_load((PROJECT / ".github/workflows/oracle.yml").read_text())["jobs"]["rehearse"]
    context = {"inputs.doctor_only": doctor_only, "vars.ORACLE_RUNNER": "large"}
    assert evaluate(job["runs-on"], context) == runner
    (step,) = (step for step in job["steps"] if 'DOCTOR_ONLY="$DOCTOR_ONLY"' in step.get("run", ""))
    assert evaluate(step["env"]["DOCTOR_ONLY"], context) == option
    assert (job["steps"][-1]["if"], job["steps"][-1]["with"]["path"]) == ("always()", "runs")


@pytest.mark.parametrize("doctor", [0, 1, 3])
def test_make_with_doctor_only_packs_the_report_and_does_not_rehearse(tmp_path: Path, doctor: int) -> None:
    (tmp_path / "lab").write_text(f'#!/bin/sh\necho "$@"; [ $1 != doctor ] || exit {doctor}\n')
    (tmp_path / "lab").chmod(0o700)
    command = ["make", "-s", "rehearse-oracle", "DOCTOR_ONLY=yes", f"BIN={tmp_path}", "READY="]
    result = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True)
    assert "rehearse " not in result.stdout
    assert "--bug-report" in result.stdout
    assert bool(result.returncode) == bool(doctor)


def test_a_push_to_a_pull_request_starts_no_second_run() -> None:
    for path in WORKFLOWS:
        events = yaml.safe_load(path.read_text())[True]
        assert "push" not in events or events["push"] == {"branches": ["main"]}, path


def test_a_skipped_schedule_or_a_push_does_not_cancel_a_run_started_by_a_click() -> None:
    for path in WORKFLOWS:
        concurrency = yaml.safe_load(path.read_text()).get("concurrency")
        assert not concurrency or "github.event_name" in concurrency["group"], path


@pytest.mark.parametrize("guide", ["docs/how-to/rehearse.md", "docs/zh/how-to/rehearse.md"])
def test_the_guide_lists_each_workflow_with_its_variable_and_minutes(guide: str) -> None:
    rows = re.findall(r"(?m)^\| `(\w+\.yml)` \|.*\|(.*)\|(.*)\|$", (PROJECT / guide).read_text())
    workflows = {path.name: path.read_text() for path in PROJECT.glob(".github/workflows/*")}
    assert {name for name, _start, minutes in rows if re.search(r"\d", minutes)} == set(workflows)
    listed = {(name, variable) for name, start, _minutes in rows for variable in re.findall(r"LAB_\w+", start)}
    used = {(name, variable) for name, text in workflows.items() for variable in re.findall(r"vars\.(LAB_\w+)", text)}
    assert listed == used


def test_jenkins_runs_a_sites_suite_only_on_a_click_or_with_the_variable() -> None:
    pipeline = (PLACES[1] / "Jenkinsfile").read_text()
    (schedule,) = re.findall(r".*\bcron\(.*", pipeline)
    assert "env.LAB_NIGHTLY_SUITE == 'true' ?" in schedule
    assert re.search(r"else if \(isClicked \|\| isScheduled\) \{\n +def jobs", pipeline)


def test_jenkins_fetches_the_target_before_it_checks_a_pull_request_out() -> None:
    pipeline = (PLACES[1] / "Jenkinsfile").read_text()
    assert "+refs/heads/${target}:refs/remotes/origin/${target}" in pipeline
    assert re.search(r"if \(env.CHANGE_ID\) \{ fetchTarget\(\) \}\n +checkout scm\n", pipeline)


def test_each_action_has_one_version() -> None:
    used = re.findall(r"uses: (\w+/[\w-]+)\S*@(\w+)", "".join(path.read_text() for path in WORKFLOWS))
    assert len(set(used)) == len(dict(used))


@pytest.mark.parametrize(
    ("schema", "paths"),
    [("github-workflows", WORKFLOWS), ("gitlab-ci", [place / ".gitlab-ci.yml" for place in PLACES])],
)
def test_workflow_matches_its_ci_schema(schema: str, paths: list[Path]) -> None:
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", f"vendor.{schema}", *map(str, paths)]
    checked = subprocess.run(command, capture_output=True, text=True)
    assert checked.returncode == 0, checked.stdout


def test_a_sites_pipelines_upload_runs_only_when_asked() -> None:
    for job in yaml.safe_load((PLACES[1] / ".github/workflows/failover.yml").read_text())["jobs"].values():
        for step in (step for step in job["steps"] if re.search("upload|cache", step.get("uses", ""))):
            assert "&& vars.LAB_UPLOAD_RUNS == 'true'" in job["if"] + step.get("if", "")
    gitlab = yaml.safe_load((PLACES[1] / ".gitlab-ci.yml").read_text())
    paths = [path for job in ("rehearse", "compare") for path in gitlab[job]["artifacts"]["paths"]]
    assert {gitlab["variables"][path.removeprefix("$")] for path in paths} == {"verdict.md"}
    assert gitlab["report"]["rules"][0] == {"if": '$LAB_UPLOAD_RUNS != "true"', "when": "never"}
    uploads = re.findall(r".*\b(?:stash|archiveArtifacts) .*", (PLACES[1] / "Jenkinsfile").read_text())
    assert uploads
    assert all("LAB_UPLOAD_RUNS == 'true'" in line for line in uploads)


def test_the_pipelines_publish_the_merged_index() -> None:
    for place in PLACES:
        steps = yaml.safe_load((place / ".github/workflows/failover.yml").read_text())["jobs"]["report"]["steps"]
        assert any("runs/index.html" in step["with"]["path"] for step in steps if "upload" in step.get("uses", ""))
        gitlab = yaml.safe_load((place / ".gitlab-ci.yml").read_text())
        assert "runs/index.html" in gitlab["report"]["artifacts"]["paths"]


@pytest.mark.style
def test_every_action_is_pinned_by_commit() -> None:
    workflows = "".join(path.read_text() for path in WORKFLOWS)
    actions = re.findall(r"uses: (\S+)", workflows)
    assert actions
    assert [action for action in actions if not re.search(r"@[0-9a-f]{40}$", action)] == []


def test_a_workflow_runs_the_readmes_two_commands_word_for_word() -> None:
    commands = re.findall(r"^(.+?) +#", (PROJECT / "README.md").read_text().split("```")[1], re.MULTILINE)
    workflow = (PROJECT / ".github/workflows/readme.yml").read_text()
    assert len(commands) == 2
    assert re.findall(r"- run: (.+)", workflow) == commands


@pytest.mark.thorough
@pytest.mark.skipif(not shutil.which("actionlint"), reason="needs actionlint, which conda-forge has")
def test_actionlint_passes() -> None:
    checked = subprocess.run(["actionlint", *WORKFLOWS], cwd=PROJECT, capture_output=True, text=True)
    assert checked.returncode == 0, checked.stdout


@pytest.mark.parametrize(
    ("option", "answer", "github", "status"),
    [
        ("", 0, "", 0),
        ("", 1, "true", 1),
        ("", 2, "", 2),
        ("", 2, "true", 2),
        (" --undecided 3", 3, "", 3),
        (" --undecided 3", 3, "true", 0),
    ],
)
def test_a_job_warns_of_undecided_only_when_asked(tmp_path: Path, option, answer, github, status) -> None:
    """With a `lab` that prints its site and its arguments."""
    script = f"""
    mkdir -p .ci .venv/bin; cp {PROJECT}/.ci/job .ci; echo python environment: >Makefile
    echo 'shift; exec "$@"' >.venv/bin/sudo; echo 'echo $LAB_SITE $*; exit {answer}' >.venv/bin/lab
    chmod +x .venv/bin/*; .ci/job changes main{option}"""
    environment = {"PATH": f"{tmp_path}/.venv/bin:{os.environ['PATH']}", "GITHUB_ACTIONS": github}
    assert subprocess.run(["bash", "-ec", script], cwd=tmp_path, env=environment).returncode == status
    assert f"{tmp_path} verify --changed-since main{option}\n" in (tmp_path / "verdict.md").read_text()


def test_no_pipeline_turns_cannot_tell_into_a_warning() -> None:
    names = (".github/workflows/failover.yml", ".gitlab-ci.yml")
    for path in [PLACES[1] / "Jenkinsfile", *(place / name for place in PLACES for name in names)]:
        assert not re.findall("--undecided|allow_failure|continue-on-error|returnStatus", path.read_text()), path


def test_a_new_site_has_the_same_job_script_and_pins_this_version() -> None:
    assert (PLACES[1] / ".ci/job").read_text() == (PROJECT / ".ci/job").read_text()
    version = (PLACES[1] / ".ci/lab-version").read_text().strip()
    assert f'\nversion = "{version}"' in (PROJECT / "pyproject.toml").read_text()


@pytest.mark.parametrize(("bundled", "status", "installations"), [("1.2", 0, 1), ("11.2", 2, 2)])
def test_a_site_installs_once_and_runs_only_its_pinned_version(tmp_path: Path, bundled, status, installations) -> None:
    (tmp_path / "bundle").write_text(f"print('installed'); open('lab', 'w').write('echo lab, version {bundled}')")
    script = f"""
    mkdir .ci; cp {PROJECT}/.ci/job .ci; echo 1.2 >.ci/lab-version; echo 'shift; exec "$@"' >sudo; touch lab
    chmod +x lab sudo; export PATH=$PWD:$PATH LAB_BUNDLE=bundle LAB_PROGRAM=./lab; .ci/job status; .ci/job status"""
    result = subprocess.run(["bash", "-c", script], cwd=tmp_path, capture_output=True, text=True)
    assert (result.returncode, result.stdout.count("installed")) == (status, installations)


def test_the_full_tests_leave_no_test_file_out() -> None:
    command = ["make", "-n", "test-all"]
    environment = {"PATH": os.environ["PATH"]}
    commands = subprocess.check_output(command, cwd=PROJECT, text=True, env=environment)
    words = " ".join(re.findall(r'pytest -p tests.tiers -m "" (.*)', commands)).split()
    covered = {PROJECT / word for word in words} | {PROJECT / "tests/bench/commits/site"}  # a site's rehearsals
    files = [file for folder in ("tests", "lab/standin/src") for file in (PROJECT / folder).rglob("test_*.py")]
    assert files
    assert [file for file in files if not covered & {file, *file.parents}] == []
