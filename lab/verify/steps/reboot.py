"""One reboot of each server that the change has touched."""

from collections.abc import Iterator

from lab.core.text import _
from lab.verify.comparison.rule import ALSO_WITHOUT_CHANGE, CAUSE_AND_PLACE
from lab.verify.comparison.trial_runs import APPLYING
from lab.verify.findings import Finding
from lab.verify.replica.reboots import ServerStateTracker
from lab.verify.steps.series import announce_harm, replica_without_change
from lab.verify.steps.trial import Step, Trial
from lab.verify.steps.under_load import blame_unless_overloaded


def reboot_touched_servers(trial: Trial) -> Iterator[Finding]:
    """Reboot each touched server. If that fails, try the same reboots on a replica without the change."""
    tracker = trial.tracker
    if skipped := list(tracker.describe_skipped_units()):
        yield from map(Finding.doubt, skipped)
        return
    touched = {host for host, _name in tracker.read_differences() - trial.original.unsteady_settings}
    place, problems = reboot_after(trial, APPLYING, touched | tracker.awaiting_boot)
    if not problems:
        return
    announce_harm(problems[0], place, trial.say)
    with replica_without_change(trial) as unchanged:
        usual = ServerStateTracker(unchanged).reboot_in_rounds(set(tracker.rebooted), trial.say)[1]
    for problem in problems:
        if problem.replace(trial.replica.settings.name, unchanged.settings.name) in usual:
            yield Finding.doubt(CAUSE_AND_PLACE.format(ALSO_WITHOUT_CHANGE.format(problem), place))
        else:
            yield blame_unless_overloaded(trial, problem, place)


def reboot_after(trial: Trial, modification: str, hosts: set[str]) -> tuple[str, list[str]]:
    """Reboot these servers after applying or rolling back. Return the round that has problems, and those."""
    if hosts:
        trial.replica.session.close()  # the next run needs new connections and a new snapshot
    trial.report.runs.modifications[modification].rebooted = trial.tracker.rebooted
    return trial.tracker.reboot_in_rounds(hosts, trial.say)


STEP = Step(_("rebooting the touched servers"), reboot_touched_servers)
