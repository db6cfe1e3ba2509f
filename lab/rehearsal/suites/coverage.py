"""Which clauses are performed by a rehearsal and checked by a checker: by definition, and by stored runs."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from lab.core.settings import runs_root_folder, selected_site_folder
from lab.core.text import Language, _, local
from lab.plan.catalogue import NO_STANDBY, EmergencyPlan
from lab.plan.clause import Clause, ClauseKind
from lab.rehearsal.readings.departures import find_unproved_clauses
from lab.rehearsal.run.scenario import Scenario
from lab.results.checkers.judge import GENERAL_CHECKERS, find_checker
from lab.results.checkers.plugin import CheckersPlugin
from lab.results.run_data import RunData, load_run_outline
from lab.results.store import FINISHED, StoredRun, list_unverified_runs, read_stored_runs
from lab.results.timeline import Kind
from lab.results.verdict import Outcome
from lab.site.loader import read_site
from lab.site.site import Site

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

    A site does not get the checkers of another. That a step has run cannot take their place.
    """
    procedure, script = plan.procedures[plan.clause(clause).procedure], plan.traits(clause).site_script
    names = [name for name in procedure.checks.get(clause, ()) if find_checker(name)]
    if site.workload and ("failover-losses" in names or (not site.workload.kept and NEED_KEYS.intersection(names))):
        return ()  # their result for a locustfile is "not checked"
    if script in ("opening", "merge") and not site.has_script(script):
        return ()  # only the site's own script can perform these steps
    usable = [name for name in names if name in GENERAL_CHECKERS or name in site.load_plugin(CheckersPlugin).checkers]
    return () if usable == ["steps-in-order"] != names else tuple(usable)


def coverage_proved_by_runs(plan: EmergencyPlan, runs: Iterable[StoredRun]) -> list[PlanClauseCoverage]:
    """List, for each clause of the plan, the stored runs that prove it.

    A run counts if it finished, used the current plan version, and passed all checkers of the clause.
    """
    prover = ClauseProver(plan)
    proofs = defaultdict[str, list[str]](list)
    for run in runs:
        for clause, _checkers in prover.find_proved_clauses(run):
            proofs[clause].append(f"{run.path.parent.name}/{run.path.name}")
    return [
        PlanClauseCoverage(clause, tuple(proofs[name]), tuple(sorted({*prover.checkers[name]})) if proofs[name] else ())
        for name, clause in plan.clauses.items()
    ]


def read_runs_until_all_is_proved(plan: EmergencyPlan) -> Iterator[StoredRun]:
    """Yield the stored runs that claim a clause which no newer run proves. Older ones would add only their names."""
    prover = ClauseProver(plan)
    unproved = {name for name, checkers in prover.checkers.items() if checkers}
    candidates = (run for run in reversed(list_unverified_runs(runs_root_folder())) if run.run.plan_hash == plan.hash)
    for run in read_stored_runs(run.path for run in candidates if unproved & list_claimed_clauses(run)):
        unproved -= dict(prover.find_proved_clauses(run)).keys()
        yield run


def list_claimed_clauses(run: StoredRun) -> set[str]:
    """Return the ids of the clauses that a run was to test."""
    owed = run.run.required_steps
    return {*run.run.clauses, *owed.procedure, *owed.inside}


@dataclass
class ClauseProver:
    """The judge of what stored runs prove of a plan, for the selected site."""

    plan: EmergencyPlan

    @cached_property
    def _site(self) -> Site:
        return read_site(selected_site_folder())

    @cached_property
    def checkers(self) -> dict[str, tuple[str, ...]]:
        """The checkers that must pass for each clause. A clause without any cannot be proved."""
        return {clause: _list_clause_checkers(self.plan, clause, self._site) for clause in self.plan.clauses}

    def find_proved_clauses(
        self, run: StoredRun, run_data: RunData | None = None
    ) -> Iterator[tuple[str, tuple[str, ...]]]:
        """Yield the id and the checkers of each clause that a run proves. Pass `run_data` if it is already loaded."""
        plan, verdict = self.plan, run.verdict
        if run.finished_or_unfinished != FINISHED or verdict is None or run.run.plan_hash != plan.hash:
            return
        if not run.run.clauses or verdict.finding_of_checker("assertions") or verdict.finding_of_checker("seal"):
            return
        run_data = run_data or load_run_outline(run.path, run.run)
        performed = [mark.clause for mark in run_data.timeline_entries(Kind.STEP) if mark.detail.status == "ok"]
        performed += [clause_id for clause_id in run.run.clauses if plan.clause(clause_id).kind is not ClauseKind.STEP]
        unproved = find_unproved_clauses(plan, self._site, run_data)
        passed = {finding.checker for finding in verdict.findings if finding.verdict is Outcome.PASS}
        for clause in performed:
            if clause not in unproved and (checkers := self.checkers.get(clause)) and passed.issuperset(checkers):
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
        _("excluded ") + f"{item.clause.id:26} {item.clause.struck}"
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
