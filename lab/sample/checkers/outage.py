"""Outage (RTO): the checker that patients completed their visits. A refused request is not service."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.attempts import attempts
from lab.results.checkers.checker import Heading, checker
from lab.results.history import acknowledged
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

# The desks ask only for what can be done. These refusals they cannot foresee: a full queue, a stay that began just
# before they opened, and a settlement after midnight.
EXPECTED_REFUSALS = {("register", "queue_full"), ("admit", "already_admitted"), ("settle", "not_charged")}
REQUEST_TIMEOUT = "408"  # without a code: the load balancer gave up on a request that came slowly
MIN_PATIENTS = 10  # patients; of fewer, a share says nothing
MAX_REFUSED_SHARE = 0.25  # of a kind of operation, at most
MIN_COMPLETED_SHARE = 0.4  # at least; every third patient is examined first, and so overtaken
VISIT_KEY = re.compile(
    r"(.+)(?<!-people)-(\d+)-(register|dispense)"
)  # hall, the patient's place in its line, operation


@checker(Heading.OUTAGE, Text("Were the patients served, and not just answered?", "患者是否真正办成了业务？"))
def check_patients_served(evidence: Evidence) -> Finding:
    """Fails where a request was refused without a FAIR reason, or too many with one, and where most outpatients never
    reached the pharmacy although those behind them did. A slow machine changes neither. Unknown without a ledger."""
    if not evidence.history:
        raise CannotJudge(Text("The ledger is empty", "台账为空"))
    wrong = [*_refusal_problems(evidence), *_incomplete_visits(evidence)]
    summary = (
        Text("patients were turned away or left behind", "有患者被拒绝或未办完")
        if wrong
        else Text("no patient was turned away or left behind", "没有患者被拒绝或未办完")
    )
    return Finding("patients-served", Outcome.FAIL if wrong else Outcome.PASS, summary, {}, tuple(wrong))


def _refusal_problems(evidence: Evidence) -> Iterator[str]:
    answered = [one for one in attempts(evidence.history) if not one.bad]
    asked = Counter(one.operation for one in answered)
    reasons = Counter((one.operation, one.error.split()[:2][-1]) for one in answered if one.refused)
    for (operation, code), times in reasons.items():
        fair = (operation, code) in EXPECTED_REFUSALS or code == REQUEST_TIMEOUT
        if not fair or times > max(MIN_PATIENTS, MAX_REFUSED_SHARE * asked[operation]):
            yield Text("{}: {} of {} were refused with {}", "{0}：{2} 笔中有 {1} 笔因 {3} 被拒绝").format(
                operation, times, asked[operation], code
            )


def _incomplete_visits(evidence: Evidence) -> Iterator[str]:
    halls: dict[str, dict[str, list[int]]] = defaultdict(lambda: defaultdict(list))
    for record in acknowledged(evidence.history):
        if visit := VISIT_KEY.fullmatch(record.key):
            halls[visit[1]][visit[3]].append(int(visit[2]))
    for hall, places in halls.items():
        if places["register"] and places["dispense"]:
            came = range(min(places["register"]), max(places["dispense"]) + 1)
            through = sum(place in came for place in places["dispense"])
            if len(came) >= MIN_PATIENTS and through < MIN_COMPLETED_SHARE * len(came):
                yield Text("{}: only {} of {} patients came through", "{0}：{2} 名患者中只有 {1} 名办完").format(
                    hall, through, len(came)
                )
