"""The runner that applies each mutant to a passed run and judges it again."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path
from typing import Any

from lab.results.checkers.judge import compute_run_verdict
from lab.results.run_data import RunData, load_run_data
from lab.results.store import stored_runs
from lab.results.verdict import Outcome
from tests.mutants.catalogue import read_mutants
from tests.mutants.live_mutant import LiveMutant
from tests.mutants.mutant import Mutant, NothingToBreak


@dataclass(frozen=True)
class Result:
    """The result of one mutant.

    Attributes:
        run: The run that it was applied to; None if no passed run fits.
        red: The checkers that did not pass.
        said: The first message of the expected checker.
    """

    mutant: Mutant | LiveMutant
    run: Path | None = None
    red: tuple[str, ...] = ()
    killed: bool = False
    said: str = ""

    @property
    def survived(self) -> bool:
        """Whether the mutant was applied and its checker did not report it."""
        return self.run is not None and not self.killed

    def as_dict(self) -> dict[str, Any]:
        """Return plain values for --json."""
        identity = {"name": self.mutant.name, "what": self.mutant.what, "checker": self.mutant.checker}
        run = str(self.run) if self.run else None
        return {
            **identity,
            "procedure": self.mutant.procedure,
            "run": run,
            "killed": self.killed,
            "red": list(self.red),
        }


@dataclass(frozen=True)
class _Run:
    path: Path

    @cached_property
    def run_data(self) -> RunData:
        return load_run_data(self.path)

    @cached_property
    def passes(self) -> set[str]:
        """The ids of the checkers that pass the unchanged run."""
        return {finding.checker for finding in compute_run_verdict(self.run_data).findings if not finding.prevents_pass}


def passed_runs() -> list[Path]:
    """List the stored runs that passed, newest first."""
    return [run.path for run in reversed(stored_runs()) if run.verdict and run.verdict.verdict is Outcome.PASS]


def judge_mutants(runs: Iterable[Path], mutants: Sequence[Mutant] | None = None) -> list[Result]:
    """Judge each mutant (default: all) on the first run that fits it. Raises RunDataIncomplete for a damaged run."""
    readable = [_Run(path) for path in runs]
    return [_judge_mutant(mutant, readable) for mutant in (read_mutants() if mutants is None else mutants)]


def only_killers(results: Iterable[Result]) -> set[str]:
    """Return the checkers that were the only one to report some mutant."""
    return {result.mutant.checker for result in results if result.killed and result.red == (result.mutant.checker,)}


def _judge_mutant(mutant: Mutant, runs: Iterable[_Run]) -> Result:
    for run in runs:
        metadata = run.run_data.run
        fits = (metadata.procedure, bool(metadata.site)) == (mutant.procedure, mutant.site)
        if not fits or mutant.checker not in run.passes:
            continue
        try:
            verdict = compute_run_verdict(mutant.plant(run.run_data))
        except NothingToBreak:
            continue
        red = tuple(f.checker for f in verdict.findings if f.prevents_pass and f.checker in run.passes)
        finding = verdict.finding_of_checker(mutant.checker)
        if finding is None:  # the breakage switched its checker off
            return Result(mutant, run.path, red)
        message = finding.details[0] if finding.details else finding.summary
        return Result(mutant, run.path, red, finding.verdict is mutant.says, message)
    return Result(mutant)
