"""Which clauses are performed by a rehearsal and checked by a checker: by definition, and by stored runs."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from lab.core.plugins import DEFAULT_SITE
from lab.core.settings import selected_site_folder
from lab.core.text import Language, _, local
from lab.plan.catalogue import NO_STANDBY, EmergencyPlan
from lab.plan.clause import Clause, ClauseKind
from lab.rehearsal.readings.departures import find_unproved_clauses
from lab.rehearsal.run.scenario import Scenario
from lab.replica.site.loader import read_site
from lab.replica.site.site import Site
from lab.results.checkers.judge import CHECKERS
from lab.results.run_data import RunData, load_run_data
from lab.results.store import FINISHED, StoredRun
from lab.results.timeline import Kind
from lab.results.verdict import Outcome

NEED_KEYS = {"lost-operations", "nothing-doubled", "refused-stayed-out"}


@dataclass(frozen=True)
class PlanClauseCoverage:
    """The test coverage of one clause of the emergency plan.

    Attributes:
        performed_by: The names of the rehearsals or stored runs that perform the clause.
        checked_by: The checkers that verify the clause. For stored runs, only passed checkers count.
    """

    clause: Clause
    performed_by: tuple[str, ...]
    checked_by: tuple[str, ...]

    @property
    def is_rehearsed_and_checked(self) -> bool:
        """Whether a rehearsal performs this clause of the emergency plan and a checker verifies the result."""
        return bool(self.performed_by and self.checked_by)


def coverage_claimed_by_tests(
    plan: EmergencyPlan, rehearsals: Sequence[Scenario], site_folder: Path | None = None
) -> list[PlanClauseCoverage]:
    """List, for each clause of the plan, the tests that declare it and the checkers that verify it.

    A step counts as performed only if the procedure's Ansible playbook has a play for that step.
    `site_folder` is the hospital's folder. The default is the selected site.
    """
    coverage, site = [], read_site(site_folder or selected_site_folder())
    for clause in plan.clauses.values():
        procedure = plan.procedures[clause.procedure]
        possible = clause.kind is not ClauseKind.STEP or clause.id in procedure.playbook_clause_ids
        performed = tuple(rehearsal.label for rehearsal in rehearsals if possible and clause.id in rehearsal.clauses)
        coverage.append(PlanClauseCoverage(clause, performed, _list_clause_checkers(plan, clause.id, site)))
    return coverage


def _list_clause_checkers(plan: EmergencyPlan, clause: str, site: Site) -> tuple[str, ...]:
    """Return the names of the checkers that verify a clause at this site, or none if its effect is not checked there.

    Another hospital does not get the sample's checkers. That a step has run cannot take their place.
    """
    procedure, script = plan.procedures[plan.clause(clause).procedure], plan.traits(clause).site_script
    names = [name for name in procedure.checks.get(clause, ()) if name in CHECKERS]
    if site.workload and ("failover-losses" in names or (not site.workload.kept and NEED_KEYS.intersection(names))):
        return ()  # their result for a locustfile is "not checked"
    if site.package != DEFAULT_SITE and not {"opening": site.opening, "merge": site.merge}.get(script, True):
        return ()  # only the site's own script can perform these steps
    usable = [name for name in names if site.package == DEFAULT_SITE or not CHECKERS[name].sample]
    return () if usable == ["steps-in-order"] != names else tuple(usable)


def coverage_proved_by_runs(plan: EmergencyPlan, runs: Iterable[StoredRun]) -> list[PlanClauseCoverage]:
    """List, for each clause of the plan, the stored runs that prove it.

    A run counts if it finished, used the current plan version, and passed all checkers of the clause.
    """
    proofs: dict[str, list[tuple[str, tuple[str, ...]]]] = {}
    for run in runs:
        for clause, checkers in find_proved_clauses(plan, run):
            proofs.setdefault(clause, []).append((f"{run.path.parent.name}/{run.path.name}", checkers))
    return [
        PlanClauseCoverage(
            clause,
            tuple(name for name, _ in proofs.get(clause.id, [])),
            tuple(sorted({checker for _, names in proofs.get(clause.id, []) for checker in names})),
        )
        for clause in plan.clauses.values()
    ]


def find_proved_clauses(
    plan: EmergencyPlan, run: StoredRun, run_data: RunData | None = None
) -> Iterable[tuple[str, tuple[str, ...]]]:
    """Yield the id and the checkers of each clause that a run proves. Pass `run_data` if it is already loaded."""
    verdict = run.verdict
    if run.finished_or_unfinished != FINISHED or verdict is None or run.run.plan_hash != plan.hash:
        return
    if not run.run.clauses or verdict.finding_of_checker("assertions") or verdict.finding_of_checker("seal"):
        return
    run_data = run_data or load_run_data(run.path)
    performed = [mark.clause for mark in run_data.timeline_entries(Kind.STEP) if mark.detail.status == "ok"]
    performed += [clause_id for clause_id in run.run.clauses if plan.clause(clause_id).kind is not ClauseKind.STEP]
    site = read_site(selected_site_folder())
    unproved = find_unproved_clauses(plan, site, run_data)
    for clause in (clause for clause in performed if clause not in unproved):
        checkers = _list_clause_checkers(plan, clause, site)
        findings = [verdict.finding_of_checker(name) for name in checkers]
        if checkers and all(finding and finding.verdict is Outcome.PASS for finding in findings):
            yield clause, checkers


def format_coverage_lines(coverage: Sequence[PlanClauseCoverage], language: Language) -> list[str]:
    """Return the text lines of a report that shows which clauses of the emergency plan are tested.

    The last line gives the percentage of tested clauses. It does not count clauses removed from the plan.
    """
    plan = [item for item in coverage if not item.clause.struck]
    covered = sum(item.is_rehearsed_and_checked for item in plan)
    lines = [
        _("open     {:26} {:28} {}").format(item.clause.id, _describe_coverage_gap(item), item.clause.text)
        for item in plan
        if not item.is_rehearsed_and_checked
    ]
    lines += [
        _("covered  ") + f"{item.clause.id:26} {', '.join(item.checked_by)}"
        for item in plan
        if item.is_rehearsed_and_checked
    ]
    lines += [
        _("struck   ") + f"{item.clause.id:26} {item.clause.struck}"
        for item in coverage
        if item.clause.struck not in ("", NO_STANDBY)
    ]
    lines += [
        _("{} of {} clauses performed and checked ({} %)").format(
            covered, len(plan), 100 * covered // max(len(plan), 1)
        )
    ]
    return [local(line, language) for line in lines]


def _describe_coverage_gap(item: PlanClauseCoverage) -> str:
    parts = {_("not performed"): item.performed_by, _("not checked"): item.checked_by}
    return _(" and ", context="enumeration").join(name for name, have in parts.items() if not have)
