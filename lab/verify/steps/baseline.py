"""The runs without the change, which also show what the workload alters by itself."""

from collections.abc import Iterator

from lab.core.text import _
from lab.verify.findings import Finding
from lab.verify.replica.original import OriginalState
from lab.verify.replica.reboots import ServerStateTracker
from lab.verify.steps.series import measure_steps
from lab.verify.steps.trial import Step, Trial


def measure_baseline(trial: Trial) -> Iterator[Finding]:
    """Measure the response times and the first rehearsal on the unchanged replica."""
    report, replica, runs = trial.report, trial.replica, trial.report.runs
    if runs.fallbacks:  # they were rehearsed with the change
        replica.runs = report.folder / "before"
        replica.build()
    trial.tracker, trial.original = ServerStateTracker(replica), OriginalState(replica, report.change)
    yield from measure_steps(report, replica, "before", [runs.latency], trial.say)
    if runs.is_baseline_spoiled:
        return
    trial.original.unsteady_settings = trial.tracker.read_differences()
    trial.original.note_written_tables()
    yield from measure_steps(report, replica, "before", runs.compared, trial.say)
    if any(run.has_damage for step in runs.compared for run in step.before):
        replica.build()  # what these runs have damaged would be blamed on the change
    else:
        trial.original.note_written_tables()


STEP = Step(_("measuring without the change"), measure_baseline)
