"""The further rehearsals, chosen from what the change has altered on the replica."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace

from lab.core.text import SEMICOLON, _
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.suites.marks import Rehearsal
from lab.results.checkers.cleanup import join_first
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.findings import Finding
from lab.verify.selection.impact import choose_timing, describe_fallback_gaps
from lab.verify.selection.impact_table import Impact, assess_difference, find_rehearsals, read_impact_table
from lab.verify.snapshots.config_keys import diff_config_keys
from lab.verify.steps.fallbacks import may_need_late_fallbacks
from lab.verify.steps.trial import Step, Trial

LEFT_OUT = _("--rehearse or --trigger left out these rehearsals, which the change calls for: {}")
NO_SECOND_SITE = _("{} needs the standby; to get it, add `groups: {{dr: [standby]}}` to the change's file")
CANNOT_PASS = _("{} was not rehearsed, because it cannot pass without the change either: {}")
UNTESTED = _("no rehearsal here depends on {}; a site can add one in rehearsals/")
UNKNOWN = _("the lab does not know what {} affects, so it rehearses each way in which those servers can fail over")
LONGER = _("what has changed calls for more rehearsals: {} instead of {}. In all, this usually takes {} minutes")


def choose_rehearsals(trial: Trial) -> Iterator[Finding]:
    """Replace the predicted rehearsals, except the first. Report those that are called for, but cannot run."""
    report, original, plan = trial.report, trial.original, trial.report.programme
    keys = diff_config_keys(original.config_keys, original.config_keys_at_once)
    impact = assess_difference(original.changed_at_once, keys, original.snapshot.servers, trial.replica.topology)
    needed = impact.select_rehearsals(plan.offered, trial.replica.topology)
    fallbacks = find_rehearsals(read_impact_table().fallbacks, plan.offered) if impact.alters_schema else []
    yield from describe_gaps(trial, impact, [*fallbacks, *needed])
    yield from _set_further_rehearsals(report, list(filter(plan.allows, needed)))
    yield from _leave_out_blocked_rehearsals(report, original.obstacles)
    if impact.alters_schema and may_need_late_fallbacks(report):
        planned = {item.name for item in plan.rehearsals}
        report.set_fallbacks([item for item in fallbacks if plan.allows(item) and item.name not in planned])
        yield from map(Finding.limit, describe_fallback_gaps(plan.offered, trial.replica.site))
    before, after = (len(each.rehearsals) + len(each.fallbacks) for each in (plan, report.programme))
    if after > before:
        trial.say(_("warning: {}").format(LONGER.format(after, before, report.programme.estimate_minutes())))


def describe_gaps(trial: Trial, impact: Impact, needed: Sequence[Rehearsal]) -> Iterator[Finding]:
    """Name the settings that are unknown or that no rehearsal shows, and the rehearsals that the options leave out."""
    for name in (item.variables[0] for item in impact.known if item.is_untested):
        yield Finding.needs_acceptance(UNTESTED.format(name), name)
    if left_out := [item.name for item in needed if not trial.report.programme.allows(item)]:
        yield Finding.not_tried(LEFT_OUT.format(SEMICOLON.join(left_out)), join_first(left_out))
    if impact.unknown:
        trial.say(UNKNOWN.format(join_first([setting.display_name for setting in impact.unknown])))


def _set_further_rehearsals(report: ChangeVerificationReport, needed: Sequence[Rehearsal]) -> Iterator[Finding]:
    """Plan these rehearsals. The second site cannot be added now, because it would not have the change."""
    plan = report.programme
    further = list(plan.scenarios) if plan.has_options else []
    for rehearsal in choose_timing(report.change, list(needed)):
        if rehearsal.standby and not report.settings.standby:
            yield Finding.needs_acceptance(NO_SECOND_SITE.format(rehearsal.name), rehearsal.procedure)
        else:
            further.append(rehearsal.without_optional_runbook())
    report.set_further_rehearsals(further)


def _leave_out_blocked_rehearsals(report: ChangeVerificationReport, obstacles: Mapping[str, str]) -> Iterator[Finding]:
    """Take the further rehearsals of these procedures off the plan. This replica must stay fit for the rollback."""
    plan = report.programme
    blocked = set()
    for rehearsal in plan.rehearsals[1:] if obstacles else ():
        procedures = {
            rehearsal.procedure,
            *(read_emergency_plan().clause(name).procedure for name in rehearsal.clauses),
        }
        for procedure in sorted(procedures & obstacles.keys()):
            blocked.add(rehearsal.name)
            yield Finding.needs_acceptance(CANNOT_PASS.format(procedure, obstacles[procedure]), procedure)
    report.programme = replace(plan, once=[item for item in plan.once if item.name not in blocked])
    report.set_further_rehearsals([item for item in plan.scenarios if item.name not in blocked])


STEP = Step(_("choosing the further rehearsals"), choose_rehearsals, lambda report: bool(report.programme.offered))
