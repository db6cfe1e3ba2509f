"""figures.csv: recovery time (RTO) wanted and reached by phase, and the loss (RPO) in operations, money and age."""

from collections.abc import Iterator, Sequence
from decimal import Decimal
from typing import NamedTuple

from lab.core.terms import translate_status_word
from lab.core.text import Text, _, labelled
from lab.plan.engine_note import SIMULATED
from lab.results.checkers.data.operations import table_name_by_operation
from lab.results.checkers.plugin import load_run_hooks
from lab.results.checkers.procedure import ESCALATION_PHASES, phase_names_for_level_change
from lab.results.details import RedirectDetail
from lab.results.failovers import list_site_failovers
from lab.results.history import first_success_per_operation
from lab.results.report.losses import build_lost_operation_rows
from lab.results.timeline import Kind
from lab.training.dossier.run_summary import RunSummary
from lab.training.dossier.words import display_name, format_message, mark_simulated, split_row_into_cells


class RecoveryPhaseLimitAndDuration(NamedTuple):
    """The time limit and the measured duration of one recovery phase, such as detecting the fault.

    Attributes:
        wanted: The limit in seconds; None if there is no limit.
        reached: The duration in seconds; None if it was not measured.
        change: The change of emergency level that the phase belongs to, such as `3 to 2`; may be empty.
    """

    phase: str
    wanted: float | None
    reached: float | None
    change: str = ""


def recovery_phase_timings(summary: RunSummary) -> Iterator[RecoveryPhaseLimitAndDuration]:
    """Yield the time limit and the duration of each recovery phase (detect, decide and so on) in a run.

    If the run requires changes of the emergency level, yield the phases of each change.
    Otherwise yield the phases that followed the first fault.
    """
    limits = summary.run_data.limits
    took = {(m.detail.change, m.name): m.end - m.time for m in summary.run_data.timeline_entries(Kind.PHASE) if m.until}
    for change in limits.level_changes:
        yield from (
            RecoveryPhaseLimitAndDuration(phase, getattr(limits, f"{phase}_s"), took.get((change, phase)), change)
            for phase in phase_names_for_level_change(change)
        )
    if not limits.level_changes:
        reached = dict(_recovery_phase_durations(summary))
        yield from (
            RecoveryPhaseLimitAndDuration(phase, None, reached.get(phase)) for phase in (*ESCALATION_PHASES, "return")
        )


def format_level_change(level_change: str) -> Text:
    """Return the display text for a change of the emergency level, such as `level 3 to 2`."""
    return _("level {} to {}").format(*level_change.split(" to "))


def sum_money_of_lost_operations(summary: RunSummary) -> Decimal | None:
    """Return the total money, in yuan, of the confirmed operations that the database lost.

    Return None if the amount is unknown. The lab cannot read amounts from a hospital's own schema.
    """
    run_data, lost = summary.run_data, summary.verdict.figures["lost"]
    if not lost or not (money := load_run_hooks(run_data).money):
        return Decimal(0) if lost == 0 else None
    kept = {
        kind: {row["op_key"] for row in run_data.final_rows(name)}
        for kind, name in table_name_by_operation(run_data).items()
    }
    answers = [
        record.response or {}
        for record in first_success_per_operation(run_data.history)
        if record.key not in kept[record.operation]
    ]
    return sum(map(money, answers), Decimal(0))


def build_rto_rpo_rows(summaries: Sequence[RunSummary]) -> Iterator[Sequence[object]]:
    """Yield CSV rows that compare each run's recovery time (RTO) and data loss (RPO) with the limits.

    The first row is the header. The rows are the content of figures.csv.
    """
    yield split_row_into_cells(_("run|scenario|engine|figure|wanted (at most)|reached|unit|met"))
    for summary in summaries:
        run = (summary.number, summary.title, display_name("engine", summary.verdict.engine))
        for name, wanted, reached, unit in _list_rto_rpo_limits_and_results(summary):
            met = "" if wanted is None or reached is None else format_message("met" if reached <= wanted else "unmet")
            yield *run, name, wanted, reached and round(reached, 2), format_message(f"unit.{unit}"), met


def _list_rto_rpo_limits_and_results(
    summary: RunSummary,
) -> Iterator[tuple[str, float | None, float | Decimal | None, str]]:
    simulated, limits = not summary.had_people, summary.run_data.limits
    for group in summary.outages:
        name = labelled(_("RTO: longest unplanned outage"), group.name)
        has_steps = simulated and summary.verdict.figures.get("simulated")
        yield _("{} ({})").format(name, SIMULATED) if has_steps else name, group.limit_s, group.outage_s, "s"
        if group.planned_s:
            name = labelled(_("longest planned stop"), group.name)
            yield _("{} ({})").format(name, SIMULATED), limits.planned_stop_s, group.planned_s, "s"
    for time in summary.plan_comparison.times:
        name = _("{} as written, calculated with the plan's full waits").format(translate_status_word(time.state))
        yield labelled(name, translate_status_word(time.group)), time.limit_s, time.seconds, "s"
    for timing in recovery_phase_timings(summary):
        name = _("RTO: {}").format(format_message(f"phase.{timing.phase}"))
        name = _("{} ({})").format(name, format_level_change(timing.change)) if timing.change else name
        by_cluster = summary.run_data.timeline_entries(Kind.TAKEOVER) and not timing.change and timing.phase != "return"
        yield mark_simulated(name, simulated and not by_cluster), timing.wanted, timing.reached, "s"
    failovers, rpo_s = list_site_failovers(summary.run_data), limits.rpo_s
    for failover in failovers:
        yield _("RPO: time lost"), rpo_s, failover.lost_seconds, "s"
    allowed = None if failovers and rpo_s else 0
    yield _("RPO: operations lost"), allowed, summary.verdict.figures["lost"], "operations"
    if lost := build_lost_operation_rows(summary.run_data):
        yield _("RPO: lost operations not entered again"), 0, sum(not row.new_numbers for row in lost), "operations"
    yield _("RPO: value of the lost operations"), allowed, sum_money_of_lost_operations(summary), "yuan"
    ages = [
        mark.detail.copy_age_s for mark in summary.run_data.timeline_entries(Kind.DECISION) if mark.detail.copy_age_s
    ]
    yield _("RPO: age of the emergency copy"), None, max(ages, default=None), "s"


def _recovery_phase_durations(summary: RunSummary) -> Iterator[tuple[str, float]]:
    """Yield (phase name, duration in seconds) for each recovery phase after the run's first fault.

    For example, the phase `detect` ends at the first `detected` event between this fault and the next.
    """
    run_data = summary.run_data
    since, until, *_ = [*(mark.time for mark in summary.faults if mark.detail.host), run_data.end, run_data.end]
    for phase, kinds in {
        "detect": ("detected",),
        "decide": ("decision",),
        "switch": ("takeover", "address_change"),
    }.items():
        if signs := [mark for mark in run_data.timeline if mark.kind in kinds and since <= mark.time <= until]:
            yield phase, signs[0].time - since
            since = signs[0].time
    answers = [record for record in first_success_per_operation(run_data.history) if signs and record.time > since]
    switch = signs[0].detail if signs else None
    home = switch.desks_of if isinstance(switch, RedirectDetail) else ""
    if served := [record.time for record in answers if record.desk.startswith(home)]:
        yield "verify", min(served) - since
    # they bring the failed node back
    if summary.steps and run_data.timeline_entries(Kind.TAKEOVER) and since < summary.steps[0].time:
        yield "return", max(mark.end for mark in summary.steps) - summary.steps[0].time
