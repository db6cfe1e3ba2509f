"""Rolling the change back while clients work."""

from collections.abc import Iterator, Mapping

from lab.core.errors import StepFailed
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.comparison.measurement import ORACLE_ERROR
from lab.verify.comparison.rule import CAUSE_AND_PLACE
from lab.verify.comparison.trial_runs import ROLLING_BACK
from lab.verify.findings import Finding
from lab.verify.replica.deployment import roll_back
from lab.verify.steps.trial import Step, Trial
from lab.verify.steps.under_load import activate_first_node, blame_unless_overloaded, modify_under_load


def roll_back_under_load(trial: Trial) -> Iterator[Finding]:
    """Roll the change back. Report its error, and its parts that did not run."""
    report, not_run = trial.report, list[Finding]()

    def undo(variables: Mapping[str, str]) -> None:
        """Fail if a server is then off, because the end of the run would hide that."""
        not_run.extend(roll_back(trial.replica, report.change, report.settings.variables, variables))
        for problem in trial.tracker.describe_servers_left_down(check_units=False):
            raise StepFailed(problem)

    activate_first_node(trial)
    trial.tracker.forget_change()
    error = modify_under_load(trial, ROLLING_BACK, undo)
    if ORACLE_ERROR.search(error):  # no load explains that
        yield Finding.harm(CAUSE_AND_PLACE.format(error, ROLLING_BACK))
    elif error:
        yield blame_unless_overloaded(trial, error, ROLLING_BACK)
    yield from not_run


def has_rollback(report: ChangeVerificationReport) -> bool:
    """Tell whether the change has a way back."""
    return not report.change.is_irreversible


STEP = Step(ROLLING_BACK, roll_back_under_load, has_rollback)
