"""The ordinary rehearsals, with `lab plan runbook --on replica` typed in place of each playbook."""

import re
import subprocess
import sys
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

import pytest

from lab.core.settings import PROJECT
from lab.plan.catalogue import read_emergency_plan
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.runner import RunResult
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.systems.copies.backup import prepare_backup_audit
from lab.results.verdict import Outcome
from tests.replica.conftest import perform
from tests.replica.printed.desks import give_staff_the_page
from tests.replica.printed.typist import Typist

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.timeout(1800)]
# Rehearsals, and the procedures whose pages each needs.
REHEARSALS = {
    "3.1-one-node: power-loss, active": ["3.1-one-node"],
    "3.1-both-nodes: power-loss, pair": ["3.1-both-nodes"],
    "3.1.1-array: power-loss, array-disk": ["3.1.1-array"],
    "3.1.2-appservers: freeze, appserver-2": ["3.1.2-appservers"],
    "3.1.2-appservers: power-loss, appservers": ["3.1.2-appservers"],
    "3.2.1-nightly-copy: cut-lan, emergency-server": ["3.2.1-nightly-copy"],
    "3.2.1-emergency-server: power-loss, everything": ["3.2.1-emergency-server"],
    "3.1-both-nodes: storage-lost, pair": ["3.1-both-nodes", "3.2.1-emergency-server"],
    "3.3.1-desktop: power-loss, everything": ["3.3.1-desktop"],
    "dr-switchover: switchover and back": ["dr-switchover"],
    "dr-failover: power-loss, main-room": ["dr-failover", "dr-reinstate", "dr-switchover"],
}
# The page; a text in its commands; what is printed instead, or None to omit these lines; and the expected complaint.
MISPRINTS = [
    ("3.1-one-node", "cluster=n", "cluster=n content=metadata_only", "The backup does not match"),
    ("3.1-one-node", "crm_resource --clear", None, "bans|banned"),
    ("3.1.2-appservers", "Systems/appserver-2", "Systems/appserver-1", "401"),
    ("3.1.2-appservers", "ForceOff", None, "is_on"),
    ("3.3.1-desktop", "--pc NUMBER", "--pc 777", "refuses approve"),
    ("3.3.1-desktop", "cashier import", None, "no command for this"),
    ("dr-failover", "--to dr --fenced", "--to main --nonsense", "unrecognized arguments"),
]


def print_pages(lab: SiteReplica, rehearsal: str) -> dict[str, str]:
    command = [sys.executable, "-m", "lab.cli", "plan", "runbook", "--on", "replica", "--lab", lab.settings.name]
    return {name: subprocess.check_output([*command, name], cwd=PROJECT, text=True) for name in REHEARSALS[rehearsal]}


def use_pages_for_playbooks(monkeypatch: pytest.MonkeyPatch, pages: Mapping[str, str]) -> set[str]:
    """Have every procedure typed from its page. The returned set collects those that were followed to their end."""
    finished = set()

    def follow_page(
        context: RunContext,
        name: str,
        steps: Steps | None = None,
        repetition: int = 0,
        variables: Mapping[str, str] | None = None,
    ) -> None:
        procedure = read_emergency_plan().procedure(name)
        staff = context.runbook.list_staff_actions(procedure, steps)
        on_backup = prepare_backup_audit(context, procedure)
        context.clients.begin_disturbance()
        facts = {"failed_server": context.faults.find_failed_server(), **context.runbook.variables, **(variables or {})}
        typist = Typist(context, procedure, pages[name], staff, facts, on_backup)
        with monkeypatch.context() as patch:
            give_staff_the_page(typist, patch)
            typist.follow_page(repetition)
        context.clients.mark_disturbed()
        finished.add(name)

    def make_context(*arguments: Any) -> RunContext:
        context = RunContext(*arguments)
        context.runbook.run = partial(follow_page, context)  # type: ignore[method-assign]
        return context

    monkeypatch.setattr("lab.rehearsal.runner.RunContext", make_context)
    return finished


def keep_limits(rehearsal: Rehearsal) -> Rehearsal:
    return rehearsal


def list_complaints(run: RunResult) -> str:
    failed = [finding for finding in run.verdict.findings if finding.verdict is Outcome.FAIL]
    return "\n".join(map(str, [run.error, *failed]))


@pytest.mark.table
@pytest.mark.catalogue
@pytest.mark.parametrize("rehearsal", REHEARSALS)
def test_a_procedure_passes_from_its_page(
    steady_lab: SiteReplica, monkeypatch: pytest.MonkeyPatch, rehearsal: str
) -> None:
    pages = print_pages(steady_lab, rehearsal)
    finished = use_pages_for_playbooks(monkeypatch, pages)
    (run,) = perform(steady_lab, rehearsal, adjust=keep_limits)
    assert run.verdict.verdict is Outcome.PASS, list_complaints(run)
    assert finished == set(pages)


@pytest.mark.table
@pytest.mark.catalogue
@pytest.mark.parametrize(
    "procedure, right, wrong, complaint",
    [pytest.param(*case, id=f"{case[0]}-{'wrong' if case[2] else 'omitted'}") for case in MISPRINTS],
)
def test_a_misprint_fails_the_rehearsal(
    lab: SiteReplica, monkeypatch: pytest.MonkeyPatch, procedure: str, right: str, wrong: str | None, complaint: str
) -> None:
    rehearsal = next(name for name, procedures in REHEARSALS.items() if procedure in procedures)
    pages = print_pages(lab, rehearsal)
    page = pages[procedure]
    pages[procedure] = page.replace(right, wrong) if wrong else re.sub(rf".*{re.escape(right)}.*\n", "", page)
    assert pages[procedure] != page
    use_pages_for_playbooks(monkeypatch, pages)
    # A wrong page often leaves the replica unhealthy. It is reset afterwards, so do not wait long for it.
    (run,) = perform(lab, rehearsal, adjust=lambda scenario: replace(scenario, healthy_timeout_s=30))
    assert run.verdict.verdict is Outcome.FAIL
    assert re.search(complaint, list_complaints(run)), list_complaints(run)
