"""Outage (RTO): the checker that patients completed their visits. A refused request is not service."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator

from lab.core.errors import RunDataIncomplete
from lab.core.text import _
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.checkers.checker import CheckerCategory, checker
from lab.results.history import first_success_per_operation
from lab.results.run_data import RunData
from lab.results.verdict import Finding, Outcome

# Clients send only valid requests, but cannot foresee these refusals: a full queue, a stay that began just
# before they started, and a settlement after midnight.
EXPECTED_REFUSALS = {("register", "queue_full"), ("admit", "already_admitted"), ("settle", "not_charged")}
REQUEST_TIMEOUT = "408"  # without a code: the load balancer gave up on a request that came slowly
MIN_PATIENTS = 10  # patients; of fewer, a share says nothing
MAX_REFUSED_SHARE = 0.25  # of a kind of operation, at most
MIN_COMPLETED_SHARE = 0.4  # at least; every third patient is examined first, and so overtaken
VISIT_KEY = re.compile(r"(.+)(?<!-people)-(\d+)-(register|dispense)")  # client pool, patient's position, operation


@checker(CheckerCategory.OUTAGE, _("Were the patients served, and not just answered?"))
def check_patients_served(evidence: RunData) -> Finding:
    """Check that the application accepted the requests and that outpatients completed their visits.

    The check fails if requests were rejected too often or for an unexpected reason. It also fails if
    most patients never got their drugs although later patients did. A slow machine does not affect the
    result. The result is unknown if no client requests were recorded.
    """
    if not evidence.history:
        raise RunDataIncomplete(_("The ledger is empty"))
    problems = [*_find_abnormal_request_rejections(evidence), *_find_low_visit_completion_rates(evidence)]
    summary = (
        _("patients were turned away or left behind") if problems else _("no patient was turned away or left behind")
    )
    return Finding("patients-served", Outcome.FAIL if problems else Outcome.PASS, summary, {}, tuple(problems))


def _find_abnormal_request_rejections(run_data: RunData) -> Iterator[str]:
    answered = [attempt for attempt in attempts_from_ledger(run_data.history) if not attempt.is_service_failure]
    totals = Counter(attempt.operation for attempt in answered)
    reasons = Counter(
        (attempt.operation, attempt.error.split()[:2][-1]) for attempt in answered if attempt.was_rejected_with_http_4xx
    )
    for (operation, code), times in reasons.items():
        expected = (operation, code) in EXPECTED_REFUSALS or code == REQUEST_TIMEOUT
        if not expected or times > max(MIN_PATIENTS, MAX_REFUSED_SHARE * totals[operation]):
            yield _("{}: {} of {} were refused with {}").format(operation, times, totals[operation], code)


def _find_low_visit_completion_rates(run_data: RunData) -> Iterator[str]:
    pools: dict[str, dict[str, list[int]]] = defaultdict(lambda: defaultdict(list))
    for record in first_success_per_operation(run_data.history):
        if visit := VISIT_KEY.fullmatch(record.key):
            pools[visit[1]][visit[3]].append(int(visit[2]))
    for pool, places in pools.items():
        if places["register"] and places["dispense"]:
            arrived = range(min(places["register"]), max(places["dispense"]) + 1)
            completed = sum(place in arrived for place in places["dispense"])
            if len(arrived) >= MIN_PATIENTS and completed < MIN_COMPLETED_SHARE * len(arrived):
                yield _("{}: only {} of {} patients completed their visit").format(pool, completed, len(arrived))
