"""At the end, every kind of request is answered, and as fast as before the fault."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from statistics import median

from lab.core.text import Text
from lab.results.checkers.attempts import Attempt, attempts
from lab.results.checkers.checker import Checker
from lab.results.history import Phase
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

ANSWERS = 30  # the last ones of each server; the fastest tenth of them counts, since a backlog slows the others
LATE_ANSWERS = 10  # so many of them, far behind the fastest, are no backlog
OF_A_KIND = 3  # requests; fewer say nothing about an operation


def check(evidence: Evidence) -> Finding:
    """Fails where a server's answers at the end take `added_latency_s` longer than before the first fault: all of
    them, a third of them, or those to one operation. Fails, too, where it serves but no longer answers one operation.
    Unknown without a fault."""
    fault, limit = evidence.faults[0].time, evidence.limits.added_latency_s
    everything = attempts(evidence.history)
    wrong, uncompared = list[str](), list[str]()
    for server in evidence.limits.servers:
        own = [one for one in everything if one.server == server]
        done = [one for one in own if one.phase is Phase.OK]
        before = [one for one in done if one.ended < fault]
        after = [one for one in done[-ANSWERS:] if one.invoked > fault]
        if before and after:
            wrong += [*_slower(server, before, after, limit), *_unanswered(server, own, after)]
        else:
            uncompared.append(server)
    if uncompared and not wrong:
        why = Text("not compared: {} gave no answers before or after the fault", "未比对：{} 在故障前或故障后没有应答")
        return Finding("speed-restored", Outcome.NOT_CHECKED, why.format(", ".join(uncompared)))
    summary = (
        Text(
            f"some requests go unanswered, or take over {limit:g} s longer than before",
            f"有的请求仍无应答，或比故障前慢 {limit:g} 秒以上",
        )
        if wrong
        else Text(f"answers are within {limit:g} s of their time before", f"应答用时比故障前增加不到 {limit:g} 秒")
    )
    return Finding("speed-restored", Outcome.FAIL if wrong else Outcome.PASS, summary, {}, tuple(wrong))


def _slower(server: str, before: Sequence[Attempt], after: Sequence[Attempt], limit: float) -> Iterator[Text]:
    """A busy machine slows all answers alike, so a part of them is late only if it is also far behind the fastest."""
    usual, now = median(one.seconds for one in before), sorted(one.seconds for one in after)[len(after) // 10]
    if now > usual + limit:
        yield Text(
            f"{server} answers after {now:.2f} s or more at the end, {usual:.2f} s before the fault",
            f"{server} 结束时应答至少需 {now:.2f} 秒，故障前为 {usual:.2f} 秒",
        )
        return
    earlier, late = _by_operation(before), 0
    for operation, answers in _by_operation(after).items():
        usual = median(one.seconds for one in earlier.get(operation, answers))
        slow = [one.seconds for one in answers if one.seconds > max(usual, now) + limit]
        late += len(slow)
        if len(slow) == len(answers) >= OF_A_KIND:
            yield Text(
                f"{server} answers {operation} after {min(slow):.2f} s or more at the end, {usual:.2f} s before",
                f"{server} 结束时应答 {operation} 至少需 {min(slow):.2f} 秒，故障前为 {usual:.2f} 秒",
            )
    if late >= LATE_ANSWERS:
        yield Text(
            f"{late} of the last {len(after)} answers of {server} took more than {limit:g} s longer than before",
            f"{server} 最后 {len(after)} 次应答中有 {late} 次比故障前慢 {limit:g} 秒以上",
        )


def _unanswered(server: str, own: Sequence[Attempt], served: Sequence[Attempt]) -> Iterator[Text]:
    """Only if one of the last answers came meanwhile: in an outage, a desk may have gone to another server for good."""
    for operation, tries in _by_operation(own).items():
        last = sorted(tries, key=lambda one: one.invoked)[-OF_A_KIND:]
        meanwhile = any(last[0].invoked < one.invoked and one.ended < last[-1].ended for one in served)
        if sum(one.bad for one in last) == OF_A_KIND and meanwhile:
            yield Text(
                f"{server} still does not answer {operation} at the end, though it serves other requests",
                f"{server} 结束时仍不应答 {operation}，其他业务则可办理",
            )


def _by_operation(some: Sequence[Attempt]) -> dict[str, list[Attempt]]:
    kinds: dict[str, list[Attempt]] = {}
    for one in some:
        kinds.setdefault(one.operation, []).append(one)
    return kinds


CHECKER = Checker(check, Text("Are answers as fast again as before?", "应答速度是否恢复如初？"), timed=True)
