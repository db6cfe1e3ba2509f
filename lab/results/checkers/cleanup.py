"""Clean-up: checkers that the replica ends as healthy and fast as it began, with the same configuration."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from statistics import median

from lab.core.errors import CannotJudge
from lab.core.terms import term
from lab.core.text import SEMICOLON, Text, labelled
from lab.results.checkers.attempts import Attempt, attempts
from lab.results.checkers.checker import CHANGE, Heading, checker, has_states, purpose
from lab.results.history import Phase
from lab.results.run_data import RunData
from lab.results.state_diff import COUNTER, DELETED, UP, Facts, StateChange, state_changes
from lab.results.verdict import Finding, Outcome


@checker(Heading.CLEANUP, Text("Was every fault removed?", "所有故障是否都已清除？"))
def check_forgotten_faults(evidence: RunData) -> Finding:
    """Check that the final search found no leftover fault. Unknown without a search after the last fault."""
    sweeps = evidence.marks("sweep")
    if not sweeps:
        raise CannotJudge(Text("The run did not look for leftover faults", "没有检查是否有残留故障"))
    last = sweeps[-1]
    leftovers = [str(item) for item in last.detail.get("left", [])]
    if last.time < evidence.faults[-1].time:
        raise CannotJudge(
            Text("The search for leftover faults came before the last fault", "残留故障的检查早于最后一次故障")
        )
    return Finding(
        "forgotten-faults",
        Outcome.FAIL if leftovers else Outcome.PASS,
        Text("{} injected, {} left behind", "注入 {} 个，残留 {} 个").format(len(evidence.faults), len(leftovers)),
        {"injected": len(evidence.faults), "left": len(leftovers)},
        tuple(leftovers),
    )


@checker(Heading.CLEANUP, Text("Was everything in service before and after?", "演练前后是否一切正常？"))
def check_steady_state(evidence: RunData) -> Finding:
    """Check that the replica was healthy before and after the rehearsal. Unknown if a health check is missing."""
    health_checks = {mark.detail.get("when"): mark for mark in evidence.marks("steady")}
    missing = [when for when in ("before", "after") if when not in health_checks]
    problems = [
        Text("{}: {}", "{}：{}").format(term(when), reason)
        for when, mark in health_checks.items()
        if mark.detail.get("healthy") is not True
        for reason in mark.detail.get("reasons") or [Text("not healthy, no reason given", "异常，原因未注明")]
    ]
    if missing and not problems:
        raise CannotJudge(
            Text("The replica's health was not checked {}", "缺少副本的健康检查：{}").format(
                Text(" and ", " 和 ").join(map(term, missing))
            )
        )
    summary = Text("not healthy", "状态异常") if problems else Text("healthy before and after", "演练前后均正常")
    return Finding("steady-state", Outcome.FAIL if problems else Outcome.PASS, summary, {}, tuple(problems))


DIFFERENCES_PER_LINE = 4  # differences of one kind; state.json has all of them


@checker(
    Heading.CLEANUP,
    Text("Are the servers and the database set up as before?", "各服务器和数据库的配置是否与演练前一致？"),
    when=lambda run: has_states(run) and purpose(run) != CHANGE,
)
def check_as_before(evidence: RunData) -> Finding:
    """Compare the files, the running settings and the data dictionary before and after the rehearsal.

    A harmless difference is only listed. It also fails if clients were moved to a server with another release.

    Raises:
        CannotJudge: A part of the replica was not read, and the other parts show no difference.
    """
    state = evidence.states["servers"]
    before, after = state["before"], state["after"]
    changes = list(state_changes(before, after))
    serious = [change for change in changes if not change.harmless]
    problems = [*_difference_lines(serious), *_release_mismatches(evidence, after)]
    unread = sorted({*state.get("parts", ()), *before, *after} - (before.keys() & after.keys()))
    missing = Text("These parts did not report their state: {}", "以下部分未报告其状态：{}").format(", ".join(unread))
    if not problems and (unread or not before):
        raise CannotJudge(missing)
    notes = [labelled(Text("harmless", "无害"), line) for line in _difference_lines(c for c in changes if c.harmless)]
    facts = state.get("compared", sum(map(len, before.values())))
    summary = Text(
        "all files and {} settings and definitions compared: {} differences, and {} harmless ones",
        "比对了全部文件和 {} 项设置与定义：{} 处不一致，另有 {} 处无害差异",
    ).format(facts, len(serious), len(changes) - len(serious))
    details = (*problems, *([missing] if unread else []), *notes, *_changed_earlier(state.get("modified", {})))
    return Finding("as-before", Outcome.FAIL if problems else Outcome.PASS, summary, {"facts": facts}, details)


def _difference_lines(changes: Iterable[StateChange]) -> Iterator[str]:
    """Yield one line for each kind or folder, so that a hundred dropped indexes do not hide one changed file."""
    groups = defaultdict(list)
    for change in changes:
        kind = change.name.rpartition("/")[0] if change.name.startswith("/") else change.name.split()[0]
        groups[change.part, kind, change.before is None, change.after is None].append(_describe_change(change))
    for (part, *_kind), texts in groups.items():
        yield labelled(part, _first_few(texts))


def _first_few(texts: Sequence[str]) -> str:
    return SEMICOLON.join(texts[:DIFFERENCES_PER_LINE]) + (
        f" (+{len(texts) - DIFFERENCES_PER_LINE})" if texts[DIFFERENCES_PER_LINE:] else ""
    )


def _describe_change(change: StateChange) -> Text:
    name, before, after = change.name, change.before, change.after
    if name.startswith(COUNTER):
        positions = (str(value).split()[0] for value in (before, after))
        return Text("SEQUENCE {} fell from {} to {}", "序列 {} 从 {} 回退到 {}").format(
            name.removeprefix(COUNTER), *positions
        )
    if (name.startswith("/") or change.harmless) and after != DELETED:
        return Text("{} was added or changed", "{} 是新增的或已被改动").format(name)
    if after in (None, DELETED):
        return (Text("{} is down", "{} 已中断") if before == UP else Text("{} is gone", "{} 已消失")).format(name)
    if before is None:
        return Text("{} is new ({})", "新增了 {}（{}）").format(name, after or "-")
    return Text("{} was {}, is {}", "{} 原为 {}，现为 {}").format(name, before or "-", after or "-")


def _changed_earlier(modified: dict[str, list[str]]) -> Iterator[str]:
    for server, paths in modified.items():
        text = Text("{} differed from its image before the rehearsal: {}", "{} 在演练前已与镜像不同：{}")
        yield text.format(server, _first_few(paths))


def _release_mismatches(run_data: RunData, facts: Facts) -> Iterator[str]:
    for move in run_data.marks("address_change"):
        usual, used = (facts.get(move.detail[name], {}).get("release") for name in ("desks_of", "to"))
        if usual and used != usual:
            yield Text("{} runs release {}, {} runs {}", "{} 运行版本 {}，而 {} 运行 {}").format(
                move.detail["to"], used, move.detail["desks_of"], usual
            )


FINAL_ANSWERS = 30  # the last ones of each server; the fastest tenth of them counts, since a backlog slows the others
MIN_SLOW_ANSWERS = 10  # a backlog does not explain this many slow answers
MIN_REQUESTS_PER_OPERATION = 3  # requests; fewer say nothing about an operation


@checker(Heading.CLEANUP, Text("Are answers as fast again as before?", "应答速度是否恢复如初？"), timed=True)
def check_speed_restored(evidence: RunData) -> Finding:
    """Check that every operation is answered at the end, as fast as before the fault.

    Fails if a server's answers at the end take `added_latency_s` longer than before the first fault: all of them, a
    third of them, or those to one operation. Fails, too, if it serves but no longer answers one operation. Unknown
    without a fault.
    """
    fault, limit = evidence.faults[0].time, evidence.limits.added_latency_s
    all_attempts = attempts(evidence.history)
    problems, uncompared = list[str](), list[str]()
    for server in evidence.limits.servers:
        requests = [attempt for attempt in all_attempts if attempt.server == server]
        successes = [attempt for attempt in requests if attempt.phase is Phase.OK]
        before = [attempt for attempt in successes if attempt.ended < fault]
        after = [attempt for attempt in successes[-FINAL_ANSWERS:] if attempt.invoked > fault]
        if before and after:
            problems += [*_slowdowns(server, before, after, limit), *_unanswered_operations(server, requests, after)]
        else:
            uncompared.append(server)
    if uncompared and not problems:
        reason = Text(
            "not compared: {} gave no answers before or after the fault", "未比对：{} 在故障前或故障后没有应答"
        )
        return Finding("speed-restored", Outcome.NOT_CHECKED, reason.format(", ".join(uncompared)))
    summary = (
        Text(
            f"some requests go unanswered, or take over {limit:g} s longer than before",
            f"有的请求仍无应答，或比故障前慢 {limit:g} 秒以上",
        )
        if problems
        else Text(f"answers are within {limit:g} s of their time before", f"应答用时比故障前增加不到 {limit:g} 秒")
    )
    return Finding("speed-restored", Outcome.FAIL if problems else Outcome.PASS, summary, {}, tuple(problems))


def _slowdowns(server: str, before: Sequence[Attempt], after: Sequence[Attempt], limit: float) -> Iterator[Text]:
    """Report slower answers of a server. A subset counts only if it is also far slower than the fastest answers.

    That rules out a busy machine, which slows all answers alike.
    """
    usual, now = (
        median(attempt.seconds for attempt in before),
        sorted(attempt.seconds for attempt in after)[len(after) // 10],
    )
    if now > usual + limit:
        yield Text(
            f"{server} answers after {now:.2f} s or more at the end, {usual:.2f} s before the fault",
            f"{server} 结束时应答至少需 {now:.2f} 秒，故障前为 {usual:.2f} 秒",
        )
        return
    earlier, late = _by_operation(before), 0
    for operation, answers in _by_operation(after).items():
        usual = median(attempt.seconds for attempt in earlier.get(operation, answers))
        slow = [attempt.seconds for attempt in answers if attempt.seconds > max(usual, now) + limit]
        late += len(slow)
        if len(slow) == len(answers) >= MIN_REQUESTS_PER_OPERATION:
            yield Text(
                f"{server} answers {operation} after {min(slow):.2f} s or more at the end, {usual:.2f} s before",
                f"{server} 结束时应答 {operation} 至少需 {min(slow):.2f} 秒，故障前为 {usual:.2f} 秒",
            )
    if late >= MIN_SLOW_ANSWERS:
        yield Text(
            f"{late} of the last {len(after)} answers of {server} took more than {limit:g} s longer than before",
            f"{server} 最后 {len(after)} 次应答中有 {late} 次比故障前慢 {limit:g} 秒以上",
        )


def _unanswered_operations(server: str, requests: Sequence[Attempt], served: Sequence[Attempt]) -> Iterator[Text]:
    """Report operations that still fail while the server answers others.

    Failures during an outage do not count: the client may have moved to another server permanently.
    """
    for operation, tries in _by_operation(requests).items():
        last = sorted(tries, key=lambda attempt: attempt.invoked)[-MIN_REQUESTS_PER_OPERATION:]
        meanwhile = any(last[0].invoked < attempt.invoked and attempt.ended < last[-1].ended for attempt in served)
        if sum(attempt.bad for attempt in last) == MIN_REQUESTS_PER_OPERATION and meanwhile:
            yield Text(
                f"{server} still does not answer {operation} at the end, though it serves other requests",
                f"{server} 结束时仍不应答 {operation}，其他业务则可办理",
            )


def _by_operation(requests: Sequence[Attempt]) -> dict[str, list[Attempt]]:
    kinds: dict[str, list[Attempt]] = {}
    for attempt in requests:
        kinds.setdefault(attempt.operation, []).append(attempt)
    return kinds
