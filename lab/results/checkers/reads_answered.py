"""Check that the clients' lookups and pages are answered whenever their writes are."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from math import inf

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.plan.areas import READ_ATTEMPTS
from lab.results.checkers.attempts import Attempt, attempts
from lab.results.checkers.availability import HANGING_S
from lab.results.checkers.checker import Checker
from lab.results.history import Phase
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome

NOTHING_READ = Text("the clients looked up no record, list or page", "客户端没有查询任何记录、列表或页面")
MARGIN_S = 1.0  # a write that fails this close to a lookup shows that the service was down
TEMPORARY = ("502", "503", "504", "timeout", "connection")


def check(evidence: Evidence) -> Finding:
    """Fail if a lookup got 404, or failed while its server served all writes; a temporary error counts when it comes
    READ_ATTEMPTS times in a row. Without any answer: unknown if the clients had to read, else "not checked"."""
    reads = finished_reads(evidence)
    failures = list(_failures(evidence, reads))
    answered = sum(attempt.phase is Phase.OK for attempt, _ in reads)
    if not answered and not failures:
        if evidence.run.get("reads"):
            raise CannotJudge(NOTHING_READ)
        return Finding("reads-answered", Outcome.NOT_CHECKED, NOTHING_READ)
    return Finding(
        "reads-answered",
        Outcome.FAIL if failures else Outcome.PASS,
        Text("{} lookups answered, {} failed outside an outage", "{} 次查询得到应答，{} 次在业务未中断时失败").format(
            answered, len(failures)
        ),
        {"answered": answered, "failed": len(failures)},
        tuple(failures[:50]),
    )


def finished_reads(evidence: Evidence) -> list[tuple[Attempt, Row]]:
    """List the attempts to read that began and ended in this run, each with its request."""
    requests = {record.key: record.request for record in evidence.reads if record.phase is Phase.INVOKE}
    return [
        (read, requests[read.key]) for read in attempts(evidence.reads) if read.key in requests and read.ended < inf
    ]


def describe(read: Attempt, request: Row, problem: str) -> Text:
    """Say which lookup had this problem, where and when."""
    return Text("{} on {} at {:.1f} s: {}", "{}（{}，第 {:.1f} 秒）：{}").format(
        request["path"], read.server, read.invoked, problem
    )


def _failures(evidence: Evidence, reads: list[tuple[Attempt, Row]]) -> Iterator[str]:
    writes = attempts((*evidence.history, *evidence.probes))
    trouble = [write for write in writes if write.bad or write.seconds > HANGING_S]
    in_a_row = Counter[tuple[str, str]]()
    working = {request["view"] for read, request in reads if read.phase is Phase.OK}
    for read, request in reads:
        kind, temporary = (read.server, request["view"]), read.error.startswith(TEMPORARY)
        # An outage explains neither a 404 nor a lasting error of a lookup that never works.
        certain = read.error.startswith("404") or not (temporary or request["view"] in working)
        if read.phase is Phase.OK:
            in_a_row[kind] = 0
        elif certain or not any(_coincide(read, write) for write in trouble):
            in_a_row[kind] += 1
            if in_a_row[kind] >= READ_ATTEMPTS or not temporary:
                yield describe(read, request, read.error)


def _coincide(read: Attempt, write: Attempt) -> bool:
    return (
        read.server == write.server and write.invoked - MARGIN_S < read.ended and read.invoked < write.ended + MARGIN_S
    )


CHECKER = Checker(check, Text("Are lookups and pages answered?", "查询和页面是否得到应答？"), drills=True)
