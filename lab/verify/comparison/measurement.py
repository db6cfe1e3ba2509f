"""What one run shows, and whether the machine's load spoiled it. Every decision is made from these values."""

import logging
import re
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field, replace
from enum import StrEnum

from lab.core.errors import RunDataIncomplete
from lab.core.privacy import mask_data_in_error
from lab.core.problems import Code
from lab.core.text import COLON, SEMICOLON, Language, Text, _, local
from lab.rehearsal.runner import RunResult
from lab.replica.docker.pressure import is_machine_busy
from lab.replica.faults.application_programs import ApplicationInstanceFault
from lab.replica.faults.catalogue import load_fault_definitions
from lab.results.analysis.attempts import attempts_from_ledger, pair_attempts_with_first_send_time
from lab.results.analysis.locked_out import without_lock_waits
from lab.results.analysis.phases import EVENT_NAMES, seconds_from_fault_to_each_event
from lab.results.checkers.checker import CHANGE, CheckerCategory, get_run_purpose
from lab.results.checkers.judge import find_checker
from lab.results.checkers.overload import OVERLOAD, cpu_pressure_between, explain_miss
from lab.results.history import ClientRequestState
from lab.results.run_data import RunData, load_run_data
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Miss, Outcome, Verdict

logger = logging.getLogger(__name__)
ABORT, HEALTH, OUTAGE, WAIT = "completed", "steady-state", "outage", "wait"  # keys of `Measurement.failures`
SPLIT_BRAIN = ("one-node-open", "one-primary", "storage-lock")
# The other checkers' summaries count what was checked, and their details name the harm.
SUMMARY_IS_HARM = (
    "lost-operations",
    "lost-commits",
    "nothing-doubled",
    "refused-stayed-out",
    "no-failures",
    "takeover",
    "forgotten-faults",
    "desks-moved",
    OUTAGE,
)
MIN_PERIOD_S = 5.0  # over which the CPU pressure is taken
WITHOUT_FAULT = _("serving without a fault")
# An Oracle error with its text, except those that only say that the database cannot be reached.
ORACLE_ERROR = re.compile(
    r"ORA-(?!125|121[57]|031|0103[34]|01089|01109|01013)\d{5}(?:(?! Help: )[^();\n]|; logon|\([^()]*\))*"
)


class FailureKind(StrEnum):
    """What failed. DATA counts under any load, STATE in one reliable run, TIME in two, and UNKNOWN never."""

    DATA = "data"
    STATE = "state"
    TIME = "time"
    UNKNOWN = "unknown"


@dataclass(frozen=True)
class Measurement:
    """The figures of one run. A figure that was not measured is None.

    Attributes:
        folder: Where the run is stored.
        failures: The kind and the message of each check that did not pass, by checker. The cause comes first.
        outage_s: The longest outage; without a fault, the longest outage or wait of a client, with its retries.
            If one program is broken, it is at least the longest wait of a probe.
            It is also None if some clients were never served again.
        cpu_pressure: The machine's CPU pressure (0 to 1) during a wait above the RTO, or else during the fault.
        overloaded: Whether the machine's load or slowness may explain the run's times and failures.
        excess_s: For each checker that missed a limit in seconds, by how much.
        active_node: The database node that was active when the run began.
        has_begun: Whether the run reached its fault, or the change that it was to make.
        failed_step: The id of the plan's step that failed, if one did.
        oracle_errors: How often the clients got each error, the most frequent first.
        phases_s: The seconds from the fault to each event of the recovery.
        times_ms: Without a fault, each operation's response times. `errors` counts its failed requests.
        replica_cores: Without a fault, the processors that the replica's servers used.
    """

    folder: str = ""
    failures: dict[str, tuple[FailureKind, str]] = field(default_factory=dict)
    outage_s: float | None = None
    outage_limit_s: float | None = None
    cpu_pressure: float | None = None
    overloaded: bool = False
    excess_s: dict[str, float] = field(default_factory=dict)
    active_node: str = ""
    has_begun: bool = True
    failed_step: str = ""
    diagnosis: str = ""
    oracle_errors: dict[str, int] = field(default_factory=dict)
    phases_s: dict[str, float] = field(default_factory=dict)
    times_ms: dict[str, list[float]] = field(default_factory=dict)
    errors: dict[str, int] = field(default_factory=dict)
    added_latency_limit_s: float = 0.0
    replica_cores: float | None = None

    def list_failed_checks(self, *kinds: FailureKind) -> list[str]:
        """List the checkers whose failure is of one of these kinds."""
        return [checker for checker, (kind, _text) in self.failures.items() if kind in kinds]

    @property
    def reason(self) -> str:
        """Why the run did not pass."""
        return next((text for _kind, text in self.failures.values()), _("the run has no outage figure"))

    @property
    def is_complete(self) -> bool:
        """Whether the run came to its end, has an outage figure, and could be checked."""
        return not (self.outage_s is None or ABORT in self.failures or self.list_failed_checks(FailureKind.UNKNOWN))

    @property
    def has_damage(self) -> bool:
        """Whether the run may have left the replica unfit for another one."""
        return not self.is_complete or bool(self.list_failed_checks(FailureKind.DATA, FailureKind.STATE))

    @property
    def fenced_s(self) -> float | None:
        """The seconds from the fault until a node was fenced, or None if none was."""
        return self.phases_s.get(EVENT_NAMES["fenced"])

    @property
    def never_recovered(self) -> bool:
        """Whether some clients were never served again after the fault."""
        return self.outage_s is None and OUTAGE in self.list_failed_checks(FailureKind.TIME)


def measure(perform_run: Callable[[], RunResult]) -> Measurement:
    """Perform a run, and return its figures. Raise LabError if it cannot run."""
    run = perform_run()
    result = read_measurement(run)
    # A playbook's error or a failed health check does not always say that a time-out caused it.
    is_in_doubt = ABORT in result.failures or HEALTH in result.failures
    if is_in_doubt and is_machine_busy(run.run.lab):
        logger.debug("the run counts as overloaded, because the machine is busy just after: %s", result.reason)
        result = replace(result, overloaded=True)
    logger.debug("outage %s s, overloaded: %s, failed: %s", result.outage_s, result.overloaded, list(result.failures))
    return result


def read_measurement(run: RunResult) -> Measurement:
    """Read the figures of a stored run.

    A run that has passed is overloaded too if the period that is timed was saturated, because its time is compared.
    """
    data, verdict = load_run_data(run.path), run.verdict
    failures, outage_s = dict(_list_failures(verdict, data)), verdict.figures.get("outage_s")
    attempts = pair_attempts_with_first_send_time(without_lock_waits(data).history)
    waits = [(min(attempt.ended, data.end) - begun, begun, attempt.operation) for begun, attempt in attempts]
    wait_s, wait_begin, operation = max(waits, default=(0.0, 0.0, ""))
    if (is_late := wait_s > data.limits.rto_s) and get_run_purpose(data) == CHANGE:
        message = _("a client waited {:.1f} s for `{}`, limit {:g} s")
        failures[WAIT] = FailureKind.TIME, message.format(wait_s, operation, data.limits.rto_s)
    if outage_s is not None and get_run_purpose(data) == CHANGE:
        outage_s = round(max(outage_s, wait_s), 2)
    elif outage_s is not None:
        outage_s = max([outage_s, *_list_program_waits(data)])
    timed, phases = Miss(0, data.end), {}
    with suppress(RunDataIncomplete):
        fault, phases = data.faults[0], seconds_from_fault_to_each_event(data)
        timed = Miss(fault.time, max(fault.end, fault.time + max(outage_s or 0, MIN_PERIOD_S)))
    if is_late:
        timed = Miss(wait_begin, wait_begin + wait_s, data.limits.rto_s)
    is_about_time = is_late or not {ABORT, HEALTH} & failures.keys()  # Ansible's load switches no fencing off
    errors = (ORACLE_ERROR.search(record.error or "") for record in data.history)
    result = Measurement(
        folder=str(run.path),
        failures=failures,
        outage_s=outage_s,
        outage_limit_s=verdict.figures.get("outage_limit_s"),
        cpu_pressure=cpu_pressure_between(data, timed.start, timed.end),
        overloaded=verdict.starved
        or (is_about_time and verdict.verdict is not Outcome.FAIL and bool(explain_miss(data, timed))),
        excess_s=dict(_list_excesses(verdict)),
        active_node=next((entry.detail.active or "" for entry in data.timeline_entries(Kind.STEADY)), ""),
        has_begun=bool(data.timeline_entries(Kind.FAULT)),
        failed_step=next((step.clause for step in data.performed_steps if step.detail.status == "failed"), ""),
        diagnosis=next(iter(verdict.diagnosis), "") if failures else "",
        oracle_errors=dict(Counter(mask_data_in_error(error[0].strip()) for error in errors if error).most_common()),
        phases_s=phases,
    )
    return _add_response_times(result, data) if verdict.trigger == WITHOUT_FAULT and result.has_begun else result


def _list_excesses(verdict: Verdict) -> Iterator[tuple[str, float]]:
    for finding in verdict.findings:
        excesses = [miss.end - miss.start - miss.limit_s for miss in finding.misses if miss.limit_s is not None]
        is_about_seconds = finding.checker != "no-failures"  # its limit is a number of attempts
        if is_about_seconds and excesses and len(excesses) == len(finding.misses):
            yield finding.checker, round(max(excesses), 2)


def _list_program_waits(data: RunData) -> list[float]:
    """List the seconds that each probe waited, if it was sent just after a fault of one application program.

    The other program goes on answering, which cuts the outage into pieces of random length.
    The wait of a probe shows steadily how long the load balancer needs to give the broken one up.
    """
    waits = []
    for fault in data.timeline_entries(Kind.FAULT):
        if not isinstance(load_fault_definitions().get(fault.name), ApplicationInstanceFault):
            continue
        for probe in attempts_from_ledger(data.probes):
            if fault.time <= probe.invoked <= fault.end + MIN_PERIOD_S:
                waits.append(round(min(probe.ended, data.end) - probe.invoked, 2))
    return waits


def _add_response_times(result: Measurement, data: RunData) -> Measurement:
    period, errors = data.faults[0], dict[str, int]()
    times: dict[str, list[float]] = {name: [] for name in data.limits.operations}
    for attempt in attempts_from_ledger([*data.history, *data.reads]):
        if period.time <= attempt.invoked <= period.end:
            errors[attempt.operation] = errors.get(attempt.operation, 0) + attempt.is_service_failure
            answers = times.setdefault(attempt.operation, [])
            if attempt.phase is ClientRequestState.OK:
                answers.append(round(1000 * attempt.seconds, 1))
    cores, limit_s = data.run.replica_cores, data.limits.added_latency_s
    return replace(result, times_ms=times, errors=errors, replica_cores=cores, added_latency_limit_s=limit_s)


def _list_failures(verdict: Verdict, data: RunData) -> Iterator[tuple[str, tuple[FailureKind, str]]]:
    """Yield the failed health check and the abort first, with any Oracle error in them, then the rest by severity."""
    failed = {finding.checker: finding for finding in verdict.findings if finding.prevents_pass}
    failed.pop(OVERLOAD, None)
    kinds = {name: _classify(finding, data) for name, finding in failed.items()}
    causes = {name: failed[name].details or (failed[name].summary,) for name in (HEALTH, ABORT) if name in failed}
    if kinds.get(HEALTH) is FailureKind.UNKNOWN:
        del causes[HEALTH]
    error = ORACLE_ERROR.search("\n".join(text for texts in reversed(causes.values()) for text in texts))
    for name, texts in causes.items():
        cause = error[0].strip() if error else _remove_label(texts[0])
        if name == HEALTH and ABORT in causes and cause.endswith(Code.COMMIT_FAILS.message):
            cause = SEMICOLON.join((cause, _remove_label(causes[ABORT][0])))  # this names the failing operations
        yield name, (kinds[name], mask_data_in_error(cause))
    for kind in FailureKind:
        for name in (name for name in failed if kinds[name] is kind and name not in causes):
            yield name, (kind, describe_harm(failed[name]))


def describe_harm(finding: Finding) -> str:
    """Describe a check that did not pass for the change board: the harm first, and the checker's name last."""
    if finding.checker in SUMMARY_IS_HARM or not finding.details:
        harm = finding.summary
        source: str = COLON.join((finding.checker, *finding.details[:1]))
    else:
        harm = finding.details[0]
        source = COLON.join((finding.checker, finding.summary)) if finding.details[1:] else finding.checker
    return _("{} ({})").format(mask_data_in_error(harm), mask_data_in_error(source))


def _classify(finding: Finding, data: RunData) -> FailureKind:
    name, checker = finding.checker, find_checker(finding.checker)
    if data.run.crash or (finding.verdict is Outcome.UNKNOWN and name != ABORT):
        return FailureKind.UNKNOWN
    if name in SPLIT_BRAIN or (checker and checker.heading is CheckerCategory.DATA):
        return FailureKind.DATA
    follows_abort = name in (ABORT, "steps-in-order") and data.run.problem
    is_timed = checker and (checker.timed or checker.heading is CheckerCategory.OUTAGE)
    return FailureKind.TIME if follows_abort or is_timed else FailureKind.STATE


def _remove_label(text: str) -> str:
    """Remove everything up to the first colon, in both languages."""
    return Text(*(re.sub(r"^.*?(: |：)", "", local(text, language), count=1) for language in Language))
