"""The decisions of the live cases in tests/replica/test_planted_changes.py, made again from their measurements.

A recording changes only on request: `python -m tests.unit.verify.test_recorded NAME`.
"""

import json
import lzma
import re
import sys
from dataclasses import replace
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, get_type_hints
from unittest.mock import patch

import pytest
from pydantic import TypeAdapter

from lab.cli import main
from lab.cli.commands import verify
from lab.core.settings import PROJECT, LabSettings
from lab.rehearsal.run.scenario import Scenario
from lab.verify.answer.decision import NO_GO
from lab.verify.answer.page import write_decision_html
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.answer.text_report import format_report_for_terminal
from lab.verify.answer.wording import list_reasons
from lab.verify.change.planned import read_planned_change_file
from lab.verify.selection.programme import RehearsalPlan

RECORDINGS = Path(__file__).with_name("recorded")
RECORDED = sorted(path.name.partition(".")[0] for path in RECORDINGS.glob("*.json.xz"))
FIRST_LINES = {
    "slow-trigger": "GO  `register` is slower",
    "rolling-patch": "GO  not tried: ",
    "token-6s": "NO-GO  the (outage is too long|failed node is fenced later)",
    "token-3s": "NO-GO  the failed node is fenced later",
    "harmless-unit": "GO  not tried: ",
    "harmful-unit": "NO-GO  .*quorum device.*rebooting",
    "edited-agent": "NO-GO  rolling it back leaves .*IPaddr2",
    "log-format": "GO  not tried: ",
    "online-column": "GO  no problems found",
    "fencing-delay": "NO-GO  the outage is too long",
    "narrow-names": "NO-GO  a column is too narrow for the data: ORA-01441",
    "no-create-session": "NO-GO  ORA-01045",
    "new-package": "GO  not tried: ",
    "forgotten-maintenance": "NO-GO  .*maintenance mode",
    "pinned-database": "NO-GO  .*is banned from",
    "strict-firewall": "NO-GO  .*quorum device",
    "both-rebooted": "NO-GO  the outage is too long",
    "pacemaker-disabled": "NO-GO  pacemaker.service does not start after a reboot",
    "unsaved-sysctl": "NO-GO  the change of sysctl net.ipv4.tcp_keepalive_time does not survive",
    "call-timeout": "NO-GO  .*may hang for 60 s",
    "slow-checks": "NO-GO  .*(attempts failed|waited|longest outage|outage is too long)",
    "locked-table": "NO-GO  .*(waited|before,) 1[0-9.]+ s.*applying it",
    "no-fencing": "NO-GO  .*fencing is switched off",
    "late-cluster": "NO-GO  the outage is too long",
    "dropped-index": "NO-GO  .*CHARGES.* (has no|loses its) index",
    "e-invoices": "NO-GO  step 3.2.1-G fails: ORA-02292.*no way back",
    "cascading-e-invoices": "GO  ",
    "merge-approver": "NO-GO  step 3.2.1-P fails: ORA-01400",
    "known-sources": "NO-GO  step 3.3.1-H fails: .*ORA-02290",
}
FIELDS: dict[str, TypeAdapter[Any]] = {
    name: TypeAdapter(kind)
    for name, kind in get_type_hints(ChangeVerificationReport).items()
    if name not in ("change", "settings", "programme", "folder", "explain")
}


def find_change(name: str) -> Path:
    """Return the file of an example, or of a planted change."""
    return next(path for home in ("changes", "tests/replica/changes") for path in (PROJECT / home).glob(f"{name}.yml"))


def verify_and_record(name: str, *options: str) -> None:
    """Run `lab verify` on a replica, and store what it measured, without the paths of this machine."""
    started = datetime.now(UTC)
    with patch.object(verify, "write_decision_html", wraps=write_decision_html) as write:
        main(["verify", str(find_change(name)), *options])
    report = write.call_args.args[0]
    values = {key: kind.dump_python(getattr(report, key), mode="json") for key, kind in FIELDS.items()}
    values["recorded"] = {
        "date": f"{started:%Y-%m-%d}",
        "seconds": round((datetime.now(UTC) - started).total_seconds()),
        "first_line": next(format_report_for_terminal(report)),
    }
    text = json.dumps(values).replace(str(report.folder), "runs").replace(str(PROJECT), ".")
    (RECORDINGS / f"{name}.json.xz").write_bytes(lzma.compress(text.encode()))


def read_values(name: str) -> dict[str, Any]:
    return json.loads(lzma.decompress((RECORDINGS / f"{name}.json.xz").read_bytes()))


def read_recording(name: str) -> ChangeVerificationReport:
    """Return the report of a live case, which has measurements but no decision."""
    values = read_values(name)
    plan = RehearsalPlan([Scenario(*step["name"].split(": ")) for step in values["runs"]["compared"]])
    report = ChangeVerificationReport(read_planned_change_file(find_change(name)), LabSettings(), plan, RECORDINGS)
    vars(report).update({key: FIELDS[key].validate_python(value) for key, value in values.items() if key in FIELDS})
    return report


@pytest.mark.parametrize("name", RECORDED)
def test_a_recording_has_exactly_the_runs_that_the_rule_asks_for(name: str) -> None:
    for step in read_recording(name).runs.measured_steps:
        replayed = replace(step, before=[], after=[], control=[])
        for series, runs in step.series.items():
            for run in runs:
                assert replayed.needs_run(series), (step.name, series)
                replayed.series[series].append(run)
            assert not (runs and replayed.needs_run(series)), (step.name, series)


@pytest.mark.parametrize("name", RECORDED)
def test_the_first_line_begins_with_the_cause(name: str) -> None:
    assert re.match(FIRST_LINES[name], next(format_report_for_terminal(read_recording(name))))


@pytest.mark.parametrize("name", [name for name in RECORDED if FIRST_LINES[name].startswith("GO")])
def test_a_machine_that_becomes_slower_with_the_change_gives_no_no_go(name: str) -> None:
    report = read_recording(name)
    for step in report.runs.compared:
        step.after = [replace(run, outage_s=(run.outage_s or 0) + 2) for run in step.after * 2]
        step.control = step.after[:1]
    assert report.decision.answer != NO_GO, list_reasons(report)


def test_every_change_has_a_recording_of_the_present_method() -> None:
    present = {name for name in RECORDED if "recorded" in read_values(name)}
    assert present == FIRST_LINES.keys()


def test_the_guide_shows_the_recorded_answer() -> None:
    answer = "\n".join(format_report_for_terminal(read_recording("token-6s")))
    decision, outages = answer.split("\n\n")[:2]
    assert f"{decision}\n\n{outages}" in (PROJECT / "docs/how-to/verify.md").read_text()


if __name__ == "__main__":
    verify_and_record(*sys.argv[1:])
