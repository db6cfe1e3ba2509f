"""Making the change while clients work."""

from collections.abc import Iterator, Mapping

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.verify.checks.schema_versions import COLUMN_TOO_NARROW_ERRORS
from lab.verify.comparison.trial_runs import APPLYING
from lab.verify.findings import Finding
from lab.verify.replica.deployment import apply_change, offer_packages_of_change
from lab.verify.replica.reboots import ServerStateTracker
from lab.verify.steps.trial import Step, Trial
from lab.verify.steps.under_load import activate_first_node, blame_unless_overloaded, modify_under_load


def apply_under_load(trial: Trial) -> Iterator[Finding]:
    """Apply the change. Report its error, the servers that it left down, and its parts that did not run."""
    report, replica = trial.report, trial.replica
    offer_packages_of_change(replica, report.change, trial.say)
    activate_first_node(trial)
    trial.tracker = ServerStateTracker(replica)
    trial.original.take_snapshot()
    trial.is_changed, replica.is_unchanged, replica.runs = True, False, report.folder / "after"
    not_run, down = list[Finding](), list[str]()

    def apply(variables: Mapping[str, str]) -> None:
        """Look for servers that did not come back now, because the end of the run repairs them."""
        try:
            not_run.extend(apply_change(replica, report.change, variables))
        except StepFailed:
            down.extend(trial.tracker.describe_servers_left_down(check_units=True))
            raise
        down.extend(trial.tracker.describe_servers_left_down(check_units=False))

    error = modify_under_load(trial, APPLYING, apply)
    report.runs.modifications[APPLYING].has_failed |= bool(down)
    yield from (blame_unless_overloaded(trial, problem, APPLYING) for problem in down)
    if error:
        yield judge_error(error)
    yield from not_run


def judge_error(error: str) -> Finding:
    """Return the finding for a change that failed. Only a failure that the data cause shows harm."""
    if any(code in error for code in COLUMN_TOO_NARROW_ERRORS):
        return Finding.harm(_("a column is too narrow for the data: {}").format(error))
    return Finding.refusal(error)


STEP = Step(APPLYING, apply_under_load)
