"""What went wrong in a suite, by cause, and which rehearsals depend on a step of the engine that has failed."""

import json
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from enum import Enum
from itertools import chain

from lab.core.errors import TimedOut
from lab.core.privacy import mask_data_in_error
from lab.core.text import SEMICOLON, _, labelled
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import RunResult, required_runbook_steps
from lab.replica.handle import Replica
from lab.replica.images.engines.oracle import read_image_digest
from lab.replica.images.engines.registry import get_engine
from lab.replica.images.trial import REPORT
from lab.results.checkers.checker import CheckerCategory
from lab.results.checkers.judge import find_checker, group_findings_by_category
from lab.results.checkers.overload import OVERLOAD
from lab.results.control import ControlResult
from lab.results.verdict import Finding, Outcome
from lab.schema.tables.queries import REJECTED

FAILED_QUERY = _("not checked, because a query of the lab failed: {}")
DETAILS_SHOWN = 3  # of each finding; the report has all
SNAPSHOT, STANDBY_CREATE, STANDBY_REMOVE = "snapshot", "standby create", "standby remove"  # they can fail in a suite


class Cause(Enum):
    """The headings of a suite's summary, in their order."""

    DATA = _("Data", context="cause")
    TIME = _("Time", context="cause")
    CONFIGURATION = _("Configuration", context="cause")
    OWN_SQL = _("The lab's own SQL and commands")
    OTHER = _("Other causes")


def read_doctor_failures(replica: Replica) -> dict[str, str]:
    """Return step -> message for the failures of this lab's last `lab doctor`, if it tried the present image."""
    with suppress(OSError, ValueError, LookupError, TypeError):  # without a report, everything is tried
        report = json.loads((replica.settings.state / REPORT).read_text(encoding="utf-8"))
        if report["failed"] and report["image"] == read_image_digest(
            get_engine(replica.settings.engine), replica.client
        ):
            return {step: labelled("lab doctor", message) for step, message in dict(report["failed"]).items()}
    return {}


def depends_on_step(scenario: Scenario, step: str) -> bool:
    """Return whether a rehearsal certainly needs this step of the engine. In doubt, the rehearsal is tried."""
    if any(step in read_emergency_plan().traits(name).engine_steps for name in (scenario.procedure, *scenario.clauses)):
        return True
    if step in ("export", "import", "backup"):
        return bool(required_runbook_steps(scenario).backup)
    return step == SNAPSHOT or (step == STANDBY_CREATE and scenario.standby)


def summarise_by_cause(results: Mapping[str, RunResult], failed_steps: Sequence[str]) -> Iterator[str]:
    """Yield a heading for each cause, and each of its problems once, with the rehearsals that had it.

    Args:
        results: The result of each rehearsal, by the rehearsal's name.
        failed_steps: The messages of steps that failed outside the rehearsals.
    """
    problems: dict[Cause, dict[str, list[str]]] = {cause: {} for cause in Cause}
    problems[Cause.OWN_SQL] = {message: [] for message in failed_steps}
    for name, result in results.items():
        for cause, text in dict.fromkeys(_list_problems(result)):
            problems[cause].setdefault(text, []).append(name)
    for cause in filter(problems.get, Cause):
        yield cause.value
        for text, names in problems[cause].items():
            yield "  - " + mask_data_in_error(text)
            if names and len(results) > 1:
                yield "    " + (_("in every rehearsal that ran") if len(names) == len(results) else "; ".join(names))


def _list_problems(result: RunResult) -> Iterator[tuple[Cause, str]]:
    control = result.run.control or ControlResult()
    failed_queries = result.run.failed_queries
    queries = [FAILED_QUERY.format(error) for error in sorted(set(chain(*failed_queries.values())))]
    if noise := control.noise:
        yield Cause.CONFIGURATION, _("only a note: the engine changes these by itself: {}").format("; ".join(noise))
    yield from ((Cause.OWN_SQL, text) for text in (*control.problems, *queries))
    early_end = result.verdict.finding_of_checker("completed")
    for category, findings in group_findings_by_category(result.verdict).items():
        for finding in findings:
            # After a run has stopped early, most checkers only say that their data are missing.
            if finding.checker == OVERLOAD:
                yield Cause.TIME, labelled(finding.checker, finding.summary)
            elif finding.unchecked and finding.checker in failed_queries:
                continue  # named above
            elif finding.verdict is Outcome.FAIL or (finding.prevents_pass and early_end in (None, finding)):
                details = SEMICOLON.join(finding.details[:DETAILS_SHOWN])
                text = _("{} ({})").format(finding.summary, details) if details else finding.summary
                yield _find_cause(category, finding, result), labelled(finding.checker, text)
    if result.verdict.verdict is not Outcome.PASS:
        yield from ((Cause.TIME, sentence) for sentence in result.verdict.diagnosis)


def _find_cause(category: CheckerCategory, finding: Finding, result: RunResult) -> Cause:
    if finding.verdict is Outcome.UNKNOWN and REJECTED.search(" ".join((finding.summary, *finding.details))):
        return Cause.OWN_SQL
    if finding.checker == "completed":
        if result.verdict.finding_of_checker("steady-state") and not result.verdict.figures["operations"]:
            return Cause.CONFIGURATION
        return Cause.TIME if isinstance(result.error, TimedOut) else Cause.OWN_SQL
    if category is CheckerCategory.OUTAGE or ((checker := find_checker(finding.checker)) and checker.timed):
        return Cause.TIME
    return {CheckerCategory.DATA: Cause.DATA, CheckerCategory.CLEANUP: Cause.CONFIGURATION}.get(category, Cause.OTHER)
