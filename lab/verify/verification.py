"""The steps of `lab verify` for a change's file, in their order.

To add one, write a module in steps/ as `steps/trial.py` describes, and put its `STEP` into `STEPS`.
"""

from lab.core.settings import LabSettings
from lab.core.text import Say
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.selection.programme import RehearsalPlan
from lab.verify.steps import (
    apply,
    baseline,
    build,
    choose,
    difference,
    fallbacks,
    read,
    reboot,
    rehearse,
    restored,
    roll_back,
    unused,
)
from lab.verify.steps.trial import Trial

STEPS = (
    read.STEP,
    build.STEP,
    fallbacks.STEP,
    baseline.STEP,
    apply.STEP,
    difference.STEP,
    choose.STEP,
    reboot.STEP,
    rehearse.FIRST_STEP,
    rehearse.FURTHER_STEP,
    unused.STEP,
    roll_back.STEP,
    restored.STEP,
    fallbacks.LATE_STEP,
)


def verify_change(
    change: PlannedProductionChange,
    rehearsal_plan: RehearsalPlan,
    settings: LabSettings,
    say: Say,
    *,
    keep_replicas: bool = False,
) -> ChangeVerificationReport:
    """Test a change and its rollback on a new replica with these settings. Raise LabError if it does not start."""
    report = ChangeVerificationReport(change, settings, rehearsal_plan)
    Trial(report, say, keep_replicas).run(STEPS)
    return report
