"""What a step of `lab verify` is, what the steps share, and the loop that runs them.

A step is a function that takes the `Trial` and yields findings. If all is well, it yields none:

    def find_full_disks(trial: Trial) -> Iterator[Finding]:
        if is_disk_full(trial.replica):
            yield Finding.harm(_("the change fills the disk"))

    STEP = Step(_("checking the disks"), find_full_disks)

`Finding.harm(message)` gives NO-GO, and `Finding.doubt(message)` CANNOT TELL; the later steps are then skipped.
`Finding.needs_acceptance(message, name)` gives CANNOT TELL unless the change's file accepts the name.
`Finding.caveat(message)` and `Finding.not_tried(message)` allow a GO, which shows them.

`_` comes from `lab.core.text`; `make generate` lists the messages that still need their Chinese.
To test a step without Docker, use `tests/unit/verify/fake_replica.py`.
"""

from collections.abc import Callable, Iterable, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field

from lab.core.errors import LabError, StepFailed, TimedOut
from lab.core.privacy import mask_data_in_error
from lab.core.text import Say
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.findings import Finding
from lab.verify.replica.original import OriginalState
from lab.verify.replica.reboots import ServerStateTracker
from lab.verify.replica.trial_replica import TrialReplica
from lab.verify.replica.usage.tracker import UsageTracker


@dataclass(frozen=True)
class Step:
    """One step. If it is planned and does not run, the answer lists its `name` as not tried, and is never GO."""

    name: str
    run: Callable[[Trial], Iterable[Finding]]
    is_planned: Callable[[ChangeVerificationReport], bool] = lambda _report: True


@dataclass
class Trial:
    """What the steps share. Each of the last four attributes is set by one step, for those after it.

    Attributes:
        report: The change (`report.change`), the settings, and the results so far.
        keep: Whether the replica stays afterwards.
        cleanups: What to undo when the trial ends.
        is_changed: Whether `apply` has begun the change. From then on, a failed step is a doubt, and no error.
        replica: The running replica, from `build`. `replica.exec(server, argv)` runs a command on it.
        original: The replica before the change, and what differs from that, from `baseline`.
        tracker: The servers' state, which reboots them, from `baseline`.
        usage: Which of the changed files and jobs are used, from `difference`.
    """

    report: ChangeVerificationReport
    say: Say
    keep: bool = False
    cleanups: ExitStack = field(default_factory=ExitStack)
    is_changed: bool = False
    replica: TrialReplica = field(init=False)
    original: OriginalState = field(init=False)
    tracker: ServerStateTracker = field(init=False)
    usage: UsageTracker = field(init=False)

    def run(self, steps: Sequence[Step]) -> None:
        """Run the planned steps until the answer is certain. Raise LabError if one fails before the change is made."""
        report = self.report
        planned = [step for step in steps if step.is_planned(report)]
        report.results = dict.fromkeys(step.name for step in planned)
        assert len(report.results) == len(planned), "two steps have one name"
        with self.cleanups:
            for step in planned:
                if report.must_stop:
                    return
                self.run_step(step)

    def run_step(self, step: Step) -> None:
        """Run one step, and add its findings to the report. Raise LabError as `run` does."""
        findings = self.report.results[step.name] = list[Finding]()
        try:
            for finding in step.run(self):
                findings.append(finding)  # at once, because the step may ask the report what to do next
        except (StepFailed, TimedOut) as error:
            if not self.is_changed:
                raise
            findings.append(Finding.doubt(describe_error(error)))


def describe_error(error: LabError) -> str:
    """Return an error in one line, without patients' data."""
    return mask_data_in_error(error.format_one_line())


def catch_failure(action: Callable[[], object]) -> str:
    """Call `action`, and return the message of its StepFailed, or "" if it succeeds."""
    try:
        action()
    except StepFailed as error:
        return describe_error(error)
    return ""
