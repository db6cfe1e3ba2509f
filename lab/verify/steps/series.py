"""The runs before the change, with it, and in a control, as `comparison/rule.py` asks for them."""

from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager
from functools import partial

from lab.core.errors import StepFailed, TimedOut
from lab.core.privacy import mask_secrets
from lab.core.text import Say, _
from lab.rehearsal.runner import RunResult
from lab.site.loader import read_site
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.checks.sequences import read_short_sequences, widen_sequences
from lab.verify.comparison.measurement import WITHOUT_FAULT, measure
from lab.verify.comparison.rule import CAUSE_AND_PLACE, SERIES_NAMES, Series, StepComparison
from lab.verify.findings import Finding
from lab.verify.replica.trial_replica import (
    ComparedReplica,
    TrialReplica,
    make_scenario_without_fault,
    reduce_load,
    temporary_replica,
)
from lab.verify.replica.usage.tracker import UsageTracker
from lab.verify.steps.trial import Trial, describe_error

ONLY_A_REPAIR = _("{}. A GO is possible only if the change repairs that. Otherwise press Ctrl-C")


def measure_steps(
    report: ChangeVerificationReport,
    replica: ComparedReplica,
    series: Series,
    steps: Sequence[StepComparison],
    say: Say,
    usage: UsageTracker | None = None,
) -> Iterator[Finding]:
    """Add the runs of this series to the report, until a step looks harmful.

    Yield a doubt if a run cannot be made. Before the change, raise its LabError instead.
    `usage` learns after each run which scheduled jobs have run.
    """
    runs = report.runs
    for step in steps:
        if series != "control" and report.must_stop:
            return
        while step.needs_run(series):
            number = len(step.series[series]) + 1
            say(_("== {}: {}, run {}").format(SERIES_NAMES[series], step.name, number))
            try:
                runs.add(step, series, measure(partial(_perform, report, replica, step, number)))
            except (StepFailed, TimedOut) as error:
                if series == "before":
                    raise
                yield Finding.doubt(describe_error(error))
                return
            if usage:
                usage.note_job_runs()
        if series == "before" and step is runs.latency and runs.outage_without_fault and not runs.is_baseline_spoiled:
            say(_("warning: {}").format(ONLY_A_REPAIR.format(runs.outage_without_fault)))
        if series == "after" and step.ends_trial:
            if report.needs_control:
                announce_harm(step.suspicion, step.name, say)
            return


def measure_with_change(
    trial: Trial, steps: Sequence[StepComparison], usage: UsageTracker | None = None
) -> Iterator[Finding]:
    """Make the runs with the change. If a step looks harmful, run it on a new replica without the change."""
    report = trial.report
    yield from measure_steps(report, trial.replica, "after", steps, trial.say, usage)
    if report.needs_control:
        with replica_without_change(trial) as unchanged:
            unchanged.may_start_unhealthy = trial.replica.may_start_unhealthy
            widen_sequences(unchanged, read_short_sequences(unchanged))  # or else it would fail too, and excuse a harm
            yield from measure_steps(report, unchanged, "control", report.runs.measured_steps, trial.say)


def replica_without_change(trial: Trial) -> AbstractContextManager[TrialReplica]:
    """Provide a new replica as a control. It replaces the changed one, unless that is to be kept."""
    trial.replica.session.close()
    settings = trial.report.settings.settings_for_second_lab("before" if trial.keep else "after")
    return temporary_replica(settings, trial.report.folder / "control", trial.say)


def announce_harm(harm: str, step: str, say: Say) -> None:
    """Show a harm at once, because its control takes minutes. A warning stays on the screen."""
    message = _("{}; trying that without the change").format(CAUSE_AND_PLACE.format(harm, step))
    say(_("warning: {}").format(mask_secrets(message)))


def _perform(report: ChangeVerificationReport, replica: ComparedReplica, step: StepComparison, seed: int) -> RunResult:
    """Make one run of a step. All its runs begin with the same active node."""
    runs, plan = report.runs, report.programme
    if step is runs.latency:
        site = read_site(report.settings.site)
        return replica.serve_without_fault(make_scenario_without_fault(site, WITHOUT_FAULT, seed, rate=1))
    pairs = zip((*runs.fallbacks, *runs.compared), (*plan.fallbacks, *plan.rehearsals), strict=True)
    rehearsal = next(item for its_step, item in pairs if its_step is step)
    if not step.is_fallback:
        rehearsal = reduce_load(rehearsal, seed)
    earlier = [*step.before, *step.after]
    return replica.rehearse(rehearsal, earlier[0].active_node if earlier else "")
