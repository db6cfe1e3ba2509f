"""Which clauses are performed by a rehearsal and checked by a checker: by definition, and by stored runs."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from lab.core.settings import chosen_site
from lab.core.text import Language, Text, local
from lab.plan.catalogue import Catalogue
from lab.plan.clause import Clause, Kind
from lab.plan.procedure import Procedure
from lab.rehearsal.proof import objections
from lab.rehearsal.scenario import Scenario
from lab.replica.site.loader import read_site
from lab.results.checkers.judge import CHECKERS
from lab.results.run_data import load_evidence
from lab.results.store import FINISHED, StoredRun
from lab.results.verdict import Outcome, Verdict


@dataclass(frozen=True)
class Coverage:
    """One clause's state. performed_by: rehearsals or runs that perform it. checked_by: checkers (that passed, for
    runs)."""

    clause: Clause
    performed_by: tuple[str, ...]
    checked_by: tuple[str, ...]

    @property
    def covered(self) -> bool:
        """Performed and checked; one without the other shows nothing."""
        return bool(self.performed_by and self.checked_by)


def defined_coverage(catalogue: Catalogue, rehearsals: Sequence[Scenario]) -> list[Coverage]:
    """Coverage by what the tests claim, and the checkers that exist. A step needs its play, too."""
    coverage = []
    for clause in catalogue.clauses.values():
        procedure = catalogue.procedures[clause.procedure]
        possible = clause.kind is not Kind.STEP or clause.id in procedure.played
        performed = tuple(one.label for one in rehearsals if possible and clause.id in one.clauses)
        coverage.append(Coverage(clause, performed, _checkers(procedure, clause.id)))
    return coverage


def _checkers(procedure: Procedure, clause: str) -> tuple[str, ...]:
    """Those that check the clause; with your hospital's plan, without what only the sample's application has."""
    known = (name for name in procedure.checks.get(clause, ()) if name in CHECKERS)
    return tuple(name for name in known if not (procedure.own and CHECKERS[name].sample))


def proved_coverage(catalogue: Catalogue, runs: Iterable[StoredRun]) -> list[Coverage]:
    """Coverage by what stored runs of this very plan show: performed in a finished run whose own checkers of the
    clause all passed."""
    proofs: dict[str, list[tuple[str, tuple[str, ...]]]] = {}
    for run in runs:
        if run.state != FINISHED or run.verdict is None or run.run.get("plan_hash") != catalogue.hash:
            continue
        for clause, checkers in _proved(catalogue, run, run.verdict):
            proofs.setdefault(clause, []).append((f"{run.path.parent.name}/{run.path.name}", checkers))
    return [
        Coverage(
            clause,
            tuple(name for name, _ in proofs.get(clause.id, [])),
            tuple(sorted({checker for _, names in proofs.get(clause.id, []) for checker in names})),
        )
        for clause in catalogue.clauses.values()
    ]


def _proved(catalogue: Catalogue, run: StoredRun, verdict: Verdict) -> Iterable[tuple[str, tuple[str, ...]]]:
    if not run.run.get("clauses") or verdict.finding("assertions") or verdict.finding("seal"):
        return
    evidence = load_evidence(run.path)
    performed = [mark.clause for mark in evidence.marks("step") if mark.detail.get("status") == "ok"]
    performed += [one for one in run.run["clauses"] if catalogue.clause(one).kind is not Kind.STEP]
    unproved = objections(catalogue, read_site(chosen_site()), evidence)
    for clause in (clause for clause in performed if clause not in unproved):
        checkers = _checkers(catalogue.procedures[catalogue.clause(clause).procedure], clause)
        findings = [verdict.finding(name) for name in checkers]
        if checkers and all(finding and finding.verdict is Outcome.PASS for finding in findings):
            yield clause, checkers


def coverage_lines(coverage: Sequence[Coverage], language: Language) -> list[str]:
    """A line for each clause that is not covered, saying what it lacks, and the count, in which no clause is that is
    struck out."""
    plan = [item for item in coverage if not item.clause.struck]
    done = sum(item.covered for item in plan)
    lines = [
        Text("open     {:26} {:28} {}", "未覆盖   {:26} {}  {}").format(item.clause.id, _lack(item), item.clause.text)
        for item in plan
        if not item.covered
    ]
    lines += [
        Text("covered  ", "已覆盖   ") + f"{item.clause.id:26} {', '.join(item.checked_by)}"
        for item in plan
        if item.covered
    ]
    lines += [
        Text("struck   ", "已删去   ") + f"{item.clause.id:26} {item.clause.struck}"
        for item in coverage
        if item.clause.struck
    ]
    lines += [
        Text("{} of {} clauses performed and checked ({} %)", "{1} 项条款中 {0} 项已执行并检查（{2}%）").format(
            done, len(plan), 100 * done // max(len(plan), 1)
        )
    ]
    return [local(line, language) for line in lines]


def _lack(item: Coverage) -> str:
    parts = {Text("not performed", "未执行"): item.performed_by, Text("not checked", "未检查"): item.checked_by}
    return Text(" and ", "、").join(name for name, have in parts.items() if not have)
