"""Planting every breakage into a passed run, and judging what becomes of it."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from lab.results.checkers.judge import judge
from lab.results.run_data import Evidence, load_evidence
from lab.results.store import stored_runs
from lab.results.verdict import Outcome
from tests.mutants.catalogue import read_mutants
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.mutant import Mutant, NothingToBreak


@dataclass(frozen=True)
class Result:
    """What became of one breakage. run: where it was planted; None: no passed run has what it breaks. red: the checkers
    that did not pass. said: the first thing that the mutant's own checker said."""

    mutant: Mutant | LiveMutant
    run: Path | None = None
    red: tuple[str, ...] = ()
    killed: bool = False
    said: str = ""

    @property
    def survived(self) -> bool:
        """It was planted, and its checker did not say so."""
        return self.run is not None and not self.killed

    def as_dict(self) -> dict[str, Any]:
        """Plain values, for --json."""
        own = {"name": self.mutant.name, "what": self.mutant.what, "checker": self.mutant.checker}
        run = str(self.run) if self.run else None
        return {**own, "procedure": self.mutant.procedure, "run": run, "killed": self.killed, "red": list(self.red)}


@dataclass(frozen=True)
class _Run:
    path: Path

    @cached_property
    def evidence(self) -> Evidence:
        return load_evidence(self.path)

    @cached_property
    def passes(self) -> set[str]:
        """The checkers of today that apply to it, and pass it as it is."""
        return {finding.checker for finding in judge(self.evidence).findings if not finding.red}


def passed_runs() -> list[Path]:
    """The stored runs that passed, the newest first."""
    return [run.path for run in reversed(stored_runs()) if run.verdict and run.verdict.verdict is Outcome.PASS]


def judge_mutants(runs: Iterable[Path], mutants: Sequence[Mutant] | None = None) -> list[Result]:
    """One result a mutant, planted into the first of these runs that passes and has what it breaks. mutants: those of
    the catalogue where none are named. Raises CannotJudge for a damaged run."""
    readable = [_Run(path) for path in runs]
    return [_judged(mutant, readable) for mutant in (read_mutants() if mutants is None else mutants)]


def only_killers(results: Iterable[Result]) -> set[str]:
    """The checkers without which some mutant would have lived."""
    return {result.mutant.checker for result in results if result.killed and result.red == (result.mutant.checker,)}


def _judged(mutant: Mutant, runs: Iterable[_Run]) -> Result:
    for run in runs:
        known = run.evidence.run
        fits = (known.get("procedure"), "site" in known) == (mutant.procedure, mutant.site)
        if not fits or mutant.checker not in run.passes:
            continue
        try:
            verdict = judge(mutant.plant(run.evidence))
        except NothingToBreak:
            continue
        red = tuple(f.checker for f in verdict.findings if f.red and f.checker in run.passes)
        finding = verdict.finding(mutant.checker)
        if finding is None:  # the breakage switched its checker off
            return Result(mutant, run.path, red)
        said = finding.details[0] if finding.details else finding.summary
        return Result(mutant, run.path, red, finding.verdict is mutant.says, said)
    return Result(mutant)
