"""The judge, which runs the checkers and combines their findings into a verdict."""

import logging
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import cache
from typing import Any

import lab.results.checkers
from lab.core.capabilities import CAPABILITIES
from lab.core.errors import BadInput, RunDataIncomplete, suggest_names
from lab.core.plugins import DEFAULT_SITE, load_plugin
from lab.core.text import COMMA, _
from lab.plan.limits import limits_from_dict
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.analysis.locked_out import find_locked_out
from lab.results.analysis.phases import MILESTONES, list_first_recovery
from lab.results.checkers.checker import (
    Check,
    Checker,
    CheckerCategory,
    Scope,
    has_second_site,
    should_have_before_after_snapshots,
)
from lab.results.checkers.cleanup import describe_files_modified_before_run
from lab.results.checkers.headline import combine_headlines
from lab.results.checkers.measurement import judge_measurement
from lab.results.checkers.overload import explain_by_overload, median_slowness
from lab.results.checkers.plugin import CheckersPlugin, collect_checkers, load_run_hooks
from lab.results.checkers.plurals import with_singulars
from lab.results.checkers.unchecked import could_not_check, settle_unchecked
from lab.results.diagnosis.recovery import diagnose_recovery
from lab.results.history import LOCUST_USER, first_success_per_operation
from lab.results.measurement import is_measurement
from lab.results.metadata import RunMetadata
from lab.results.run_data import RunData
from lab.results.summary import summarise_run
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome, Unchecked, Verdict, worst_outcome

logger = logging.getLogger(__name__)
GENERAL_CHECKERS = collect_checkers(lab.results.checkers)
LEFT_OUT = _("left out of the schema, because the engine rejected it: {}")
ACCEPT_HINT = _("if you cannot add what is missing, write `accept_unchecked: [{}]` into site.yml")
# Findings of the judge itself.
ASSERTIONS = "assertions"
COMPLETED = "completed"


def select_checkers(hooks: CheckersPlugin) -> dict[str, Checker]:
    """Return the checkers of the site with these hooks, by id."""
    general = {name: checker for name, checker in GENERAL_CHECKERS.items() if name not in hooks.replaces}
    return {**general, **hooks.checkers}


@cache
def load_known_checkers() -> dict[str, Checker]:
    """Return every checker that the built-in plan or a stored verdict can name, by id."""
    return {**GENERAL_CHECKERS, **load_plugin(CheckersPlugin, DEFAULT_SITE).checkers}


def find_checker(name: str) -> Checker | None:
    """Return the checker with this id, or None for a finding of the judge itself."""
    return GENERAL_CHECKERS.get(name) or load_known_checkers().get(name)


def list_applicable_checkers(run_data: RunData) -> list[str]:
    """List the ids of the checkers that apply to a run."""
    return [name for name, checker in select_checkers(load_run_hooks(run_data)).items() if checker.applies(run_data)]


def compute_run_verdict(run_data: RunData, checkers: Sequence[str] | None = None) -> Verdict:
    """Run the checkers on a stored run and return the verdict.

    The verdict is "fail" if no checker ran or no client operation succeeded. It is "unknown" if the run
    crashed, or if saturated or slow processors explain all its failures.

    Args:
        checkers: The ids of the checkers to run. By default, all applicable checkers run.

    Raises:
        BadInput: A checker id is unknown.
    """
    if is_measurement(run_data.run):
        return judge_measurement(run_data)
    run = run_data.run
    names = list_applicable_checkers(run_data) if checkers is None else checkers
    names = [] if run.has_gaps else names  # a gap would look like an outage or a loss
    findings = tuple(_with_failed_queries(run_checker(name, _get_checker(name), run_data), run) for name in names)
    findings = tuple(settle_unchecked(finding, run.accept_unchecked) for finding in findings)
    figures = _collect_verdict_metrics(run_data, findings)
    with suppress(Exception):  # they only explain, and must not cost the run its verdict
        figures[MILESTONES] = list_first_recovery(run_data)
    if has_no_fault := _has_stopped_before_fault(run_data):
        logger.debug("the run ended before its fault, so only findings that may explain that count: %s", run.problem)
        findings = tuple(finding for finding in findings if _may_explain_early_stop(finding, run_data))
    findings = (*_findings_for_failed_assertion(run), *findings, *_findings_for_incomplete_run(run))
    outcome = Outcome.FAIL if not figures["operations"] else worst_outcome(finding.verdict for finding in findings)
    overload = None if run.crash else _explain_without_raising(run_data, findings)
    if not figures["operations"]:
        logger.debug("the verdict is fail, because no operation of a client was acknowledged")
    if excuse := overload.summary if overload else run.crash:
        logger.debug("the verdict %s becomes unknown: %s", outcome, excuse)
        outcome = Outcome.UNKNOWN
    return Verdict(
        procedure=run.procedure,
        trigger=run.trigger,
        target=run.target,
        engine=run.engine,
        verdict=outcome,
        findings=(overload, *findings) if overload else findings,
        figures=figures,
        limits=run_data.limits.as_dict(),
        starved=overload is not None,
        timing=run.timing_profile.value,
        caveats=() if has_no_fault or run.has_gaps else tuple(_list_verdict_warnings(run_data, findings)),
        diagnosis=() if run.has_gaps else _diagnose_without_raising(run_data),
        summary={} if run.has_gaps else _summarise_without_raising(run_data, findings),
    )


def _has_stopped_before_fault(run_data: RunData) -> bool:
    """Return whether an error ended the run before it had injected a fault or performed a step."""
    return bool(run_data.run.problem) and not run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE, Kind.STEP)


def _may_explain_early_stop(finding: Finding, run_data: RunData) -> bool:
    """Return False for a finding that only misses what the run never reached: its clients, fault or steps."""
    scope = _get_checker(finding.checker).scope
    if not run_data.history:
        return scope is Scope.START and finding.verdict is Outcome.FAIL
    return finding.verdict is not Outcome.UNKNOWN and scope is not Scope.WHOLE_RUN


def _with_failed_queries(finding: Finding, run: RunMetadata) -> Finding:
    """Add the errors of the queries that a checker needed. It can still fail on the rest, but it cannot pass."""
    errors = run.failed_queries.get(finding.checker, ())
    if errors and not finding.prevents_pass:
        logger.debug("%s cannot pass, because a query failed: %s", finding.checker, errors[0])
        summary = _("checked only in part, because a query of the lab failed: {}").format(finding.summary)
        return could_not_check(finding.checker, summary, finding.figures, (*errors, *finding.details))
    return replace(finding, details=(*finding.details, *errors))


def _diagnose_without_raising(run_data: RunData) -> tuple[str, ...]:
    """Return the diagnosis, or the reason why there is none. Damaged data must not prevent the verdict."""
    try:
        return tuple(diagnose_recovery(run_data))
    except Exception as error:
        return (_("The diagnosis failed: {}: {}").format(type(error).__name__, error),)


def _summarise_without_raising(run_data: RunData, findings: Sequence[Finding]) -> dict[str, str]:
    """Return the summary, or none if the data are damaged. The checkers say what is wrong with them."""
    with suppress(RunDataIncomplete, LookupError, TypeError, ValueError):
        return summarise_run(run_data, findings)
    return {}


def group_findings_by_category(verdict: Verdict) -> dict[CheckerCategory, list[Finding]]:
    """Group a verdict's check results by category, and omit empty categories.

    Failed test assertions belong to the category PROCEDURE. Other results that come from no checker,
    such as an invalid signature, belong to VALIDITY.
    """
    groups: dict[CheckerCategory, list[Finding]] = {heading: [] for heading in CheckerCategory}
    for finding in verdict.findings:
        other = CheckerCategory.PROCEDURE if finding.checker == ASSERTIONS else CheckerCategory.VALIDITY
        checker = find_checker(finding.checker)
        groups[checker.heading if checker else other].append(finding)
    return {heading: findings for heading, findings in groups.items() if findings}


def _findings_for_failed_assertion(run: RunMetadata) -> tuple[Finding, ...]:
    """Return one "fail" result if an assertion failed in the rehearsal's test, or else an empty tuple."""
    summary, *details = str(run.assertion or " ").splitlines()
    return (Finding(ASSERTIONS, Outcome.FAIL, summary, details=tuple(details)),) if run.assertion else ()


def _explain_without_raising(run_data: RunData, findings: Sequence[Finding]) -> Finding | None:
    """Return the finding that blames the machine, if any. A damaged timeline excuses nothing."""
    with suppress(RunDataIncomplete):
        return explain_by_overload(run_data, findings)
    return None


def _list_verdict_warnings(run_data: RunData, findings: Sequence[Finding]) -> Iterator[str]:
    used = run_data.limits.as_dict()
    plan = run_data.run.site_limits or run_data.run.plan_limits or {}
    allowed = limits_from_dict(plan).for_timing(run_data.run.timing_profile)
    bounds = {name: getattr(allowed, name) for name, value in plan.items() if not isinstance(value, list)}
    if other := [
        _("{} {} (plan: {})").format(name, used.get(name), value)
        for name, value in bounds.items()
        if name in run_data.limits.list_limits_looser_than(allowed)
    ]:
        yield _("judged by looser limits than the plan's: {}").format(COMMA.join(other))
    if left_out := run_data.run.left_out:
        yield LEFT_OUT.format(COMMA.join(left_out))
    yield from run_data.run.schema_notes
    yield from run_data.run.not_tried
    if run_data.run.control:
        yield run_data.run.control.summarise()
    for reason, clauses in run_data.run.unproved:
        yield _("no proof of {}: {}").format(", ".join(clauses), reason)
    yield from dict.fromkeys(finding.remark for finding in findings if finding.remark)
    unchecked = [finding.checker for finding in findings if finding.unchecked is Unchecked.COULD_NOT]
    if unchecked:
        yield ACCEPT_HINT.format(", ".join(unchecked))
    yield from _describe_given_up_waits(run_data)
    yield from (wait.describe() for wait in find_locked_out(run_data))
    if run_data.state and run_data.state.servers:
        yield from describe_files_modified_before_run(run_data.state.servers.modified or {})
    for mark in run_data.timeline_entries(Kind.RAISED_SEQUENCES):
        if by_hand := mark.detail.by_hand:
            yield _("these sequences must be raised by hand after a failover: {}").format(COMMA.join(by_hand))
    engine = CAPABILITIES.get(run_data.run.engine)
    if has_second_site(run_data) and not (engine and engine.standby_tested):
        yield _("made with a standby whose commands the project has not yet run on Oracle")
    if not should_have_before_after_snapshots(run_data):
        yield _("stored by an earlier version: the data and the servers were not compared with their state before")


def _describe_given_up_waits(run_data: RunData) -> Iterator[str]:
    """Describe the requests of a locustfile that their users gave up."""
    attempts = attempts_from_ledger(record for record in run_data.history if LOCUST_USER in record.desk)
    if waits := [attempt.seconds for attempt in attempts if attempt.error.startswith("timeout")]:
        text = _("the users' own time-out ended {} waits, after up to {:.0f} s; the application may have hung longer")
        yield text.format(len(waits), max(waits))


def _findings_for_incomplete_run(run: RunMetadata) -> tuple[Finding, ...]:
    """Return an "unknown" finding if the rehearsal did not complete, so that it cannot pass."""
    reason = run.crash or run.problem
    return (
        (Finding(COMPLETED, Outcome.UNKNOWN, _("The rehearsal did not complete: {}").format(reason)),) if reason else ()
    )


def run_checker(name: str, check: Check, run_data: RunData) -> Finding:
    """Run one check on a stored run, and return its result with `name` as the checker's id.

    The result is "unknown" if the check raises an exception, for example because data is missing.
    """
    try:
        finding = check(run_data)
        details = tuple(map(with_singulars, finding.details))
        return replace(finding, checker=name, summary=with_singulars(finding.summary), details=details)
    except RunDataIncomplete as error:
        return Finding(name, Outcome.UNKNOWN, error.format_one_line())
    except Exception as error:
        return Finding(name, Outcome.UNKNOWN, _("The checker crashed: {}: {}").format(type(error).__name__, error))


def _get_checker(name: str) -> Checker:
    if checker := find_checker(name):
        return checker
    raise BadInput(_("Unknown checker {!r}").format(name), todo=suggest_names(name, load_known_checkers()))


def _collect_verdict_metrics(run_data: RunData, findings: Sequence[Finding]) -> dict[str, Any]:
    headlines = (pick(finding) for finding in findings if (pick := _get_checker(finding.checker).headline))
    return {
        **combine_headlines(headlines),
        "operations": len(first_success_per_operation(run_data.history)),
        "lasted_s": round(run_data.end, 1),
        "cpu_pressure": run_data.cpu_pressure,
        "cpu_slowness": median_slowness(run_data.cpu),
    }
