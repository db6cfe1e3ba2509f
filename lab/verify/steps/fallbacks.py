"""The fallback systems with the change. Their rehearsals alter the data, so they get a replica of their own.

They come first, or last if only the replica has shown that a playbook alters the schema or its rows.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import partial

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.rehearsal.hospital import Hospital
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.checks.foreign_keys import query_foreign_keys
from lab.verify.checks.sequences import read_short_sequences, select_inherited, widen_sequences
from lab.verify.comparison.trial_runs import APPLYING
from lab.verify.findings import Finding, Kind
from lab.verify.replica.deployment import apply_change, install_emergency_release, offer_packages_of_change
from lab.verify.replica.maintenance import simulate_staff
from lab.verify.replica.trial_replica import make_scenario_without_fault
from lab.verify.steps.apply import judge_error
from lab.verify.steps.difference import compare_foreign_keys
from lab.verify.steps.series import measure_with_change
from lab.verify.steps.trial import Step, Trial, catch_failure


def rehearse_fallbacks(trial: Trial) -> Iterator[Finding]:
    """Make the change on the new replica, and rehearse the fallback systems."""
    trial.say(_("== the fallback systems come first, with the change"))
    return _apply_and_rehearse(trial)


def may_need_late_fallbacks(report: ChangeVerificationReport) -> bool:
    """Tell whether only the replica can show if the change alters the schema or its rows."""
    return bool(report.change.playbook and report.programme.offered) and not report.change.can_break_fallbacks


def rehearse_fallbacks_late(trial: Trial) -> Iterator[Finding]:
    """Build the replica anew and rehearse the fallback systems, if `choose.py` has planned that."""
    if trial.report.runs.fallbacks:
        trial.say(_("== the fallback systems, because the playbook alters the schema or its rows"))
        trial.replica.build()
        yield from _apply_and_rehearse(trial)


def _apply_and_rehearse(trial: Trial) -> Iterator[Finding]:
    report, replica = trial.report, trial.replica
    replica.runs = report.folder / "after"
    keys = query_foreign_keys(replica)
    short = read_short_sequences(replica)
    if not (error := catch_failure(partial(_apply_without_measuring, trial))):
        yield from compare_foreign_keys(report, keys, query_foreign_keys(replica))
        yield from widen_sequences(replica, select_inherited(short, read_short_sequences(replica)))
        yield from measure_with_change(trial, report.runs.fallbacks)
    elif (finding := judge_error(error)).kind is Kind.HARM:
        yield finding
    else:
        trial.say(error)  # applying it under load shows what harm that does


def _apply_without_measuring(trial: Trial) -> None:
    change, replica = trial.report.change, trial.replica

    def apply_with_staff(hospital: Hospital) -> None:
        with simulate_staff(hospital.context, change.hosts) as variables:
            apply_change(replica, change, variables)

    if change.playbook:  # it may have manual steps
        offer_packages_of_change(replica, change, trial.say)
        scenario = replace(make_scenario_without_fault(replica.site, APPLYING), healthy_timeout_s=0)
        run = replica.run_body(apply_with_staff, scenario)
        replica.session.close()  # the next run needs a new snapshot
        if run.error:
            raise StepFailed(str(run.error))
    else:
        apply_change(replica, change)
    install_emergency_release(replica, change)


STEP = Step(_("rehearsing the fallback systems"), rehearse_fallbacks, lambda report: bool(report.runs.fallbacks))
LATE_STEP = Step(_("the fallback systems, if the schema has changed"), rehearse_fallbacks_late, may_need_late_fallbacks)
