"""What one `lab verify` has planned, measured and found."""

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, datetime
from itertools import chain
from pathlib import Path

from lab.core.settings import LabSettings
from lab.rehearsal.suites.marks import Rehearsal
from lab.results.store import create_dated_folder, ensure_private_runs_folder
from lab.verify.answer.decision import NO_GO, Decision, decide
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.checks.foreign_keys import ForeignKey
from lab.verify.comparison.rule import StepComparison
from lab.verify.comparison.trial_runs import TrialRuns
from lab.verify.findings import Finding
from lab.verify.selection.programme import RehearsalPlan


def create_comparison_folder() -> Path:
    """Create a dated folder under runs/verify, where runs do not appear in the run lists and the trend."""
    return create_dated_folder(ensure_private_runs_folder() / "verify", datetime.now(UTC))


@dataclass
class ChangeVerificationReport:
    """The results of `lab verify`. Only `results` and `runs` decide; the other fields are shown.

    Attributes:
        folder: The folder in which the runs are stored.
        results: The findings of each planned step, by its name. None if the step has not run.
        changed: What differed just after the change, in plain words. None if that was not examined.
        explain: For a commit, it names the settings and files behind the harm in the step of a given name.
        new_keys: The foreign keys that the change adds.
        leftovers: The names of what the rollback did not restore.
        compared_count: The number of settings and database objects compared after the rollback.
    """

    change: PlannedProductionChange
    settings: LabSettings
    programme: RehearsalPlan
    folder: Path = field(default_factory=create_comparison_folder)
    results: dict[str, list[Finding] | None] = field(default_factory=dict)
    runs: TrialRuns = field(init=False)
    changed: list[str] | None = None
    explain: Callable[[str], Sequence[str]] | None = None
    new_keys: list[ForeignKey] = field(default_factory=list)
    leftovers: list[str] = field(default_factory=list)
    compared_count: int = 0

    def __post_init__(self) -> None:
        self.runs = TrialRuns([], [StepComparison(rehearsal.name) for rehearsal in self.programme.rehearsals])
        self.set_fallbacks(self.programme.fallbacks)
        if self.programme.scenarios:
            self.runs.compared[0].is_timed = True

    def set_fallbacks(self, rehearsals: Sequence[Rehearsal]) -> None:
        """Plan these rehearsals of the fallback systems. None may have run yet."""
        self.programme = replace(self.programme, fallbacks=rehearsals)
        self.runs.fallbacks = [StepComparison(rehearsal.name, is_fallback=True) for rehearsal in rehearsals]

    def set_rehearsals(self, rehearsals: Sequence[Rehearsal], timed: Collection[str]) -> None:
        """Replace the scenarios, none of which may have run yet. `timed` names those whose times are compared."""
        self.programme = replace(self.programme, scenarios=[])
        self.runs.compared = []
        self.set_further_rehearsals(rehearsals)
        for step in self.runs.compared:
            step.is_timed = step.name in timed

    def set_further_rehearsals(self, rehearsals: Sequence[Rehearsal]) -> None:
        """Replace the scenarios after the first one, which must stay because it has run without the change."""
        first = self.programme.scenarios[:1]
        scenarios = {rehearsal.name: rehearsal for rehearsal in (*first, *rehearsals, *first)}
        once = [rehearsal for rehearsal in self.programme.once if rehearsal.name not in scenarios]
        self.programme = replace(self.programme, scenarios=list(scenarios.values()), once=once)
        steps = {step.name: step for step in self.runs.compared}
        self.runs.compared = [steps.get(item.name) or StepComparison(item.name) for item in self.programme.rehearsals]

    @property
    def findings(self) -> list[Finding]:
        """The findings of all steps and runs, each once. Within one kind, the most important comes first."""
        runs = self.runs
        findings = chain(runs.find_harms(), self._findings_of_steps, runs.find_doubts(), runs.find_remarks())
        return sorted(dict.fromkeys(findings), key=lambda finding: finding.is_minor)

    @property
    def skipped_steps(self) -> list[str]:
        """The names of the planned rehearsals and steps that have no result."""
        return [*self.runs.list_missing(), *(name for name, findings in self.results.items() if findings is None)]

    @property
    def decision(self) -> Decision:
        """The decision that follows from the results so far."""
        return decide(self.findings, self.skipped_steps, self.change.accepted)

    @property
    def must_stop(self) -> bool:
        """Whether further steps with the change are useless. A control may still be needed."""
        return self.runs.ends_trial or any(finding.ends_trial for finding in self._findings_of_steps)

    @property
    def needs_control(self) -> bool:
        """Whether the answer depends on a run on a new replica without the change."""
        return any(step.needs_run("control") for step in self.runs.measured_steps) and self.decision.answer != NO_GO

    @property
    def _findings_of_steps(self) -> list[Finding]:
        return [finding for findings in self.results.values() for finding in findings or ()]
