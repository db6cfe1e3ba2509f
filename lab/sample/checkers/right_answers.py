"""Compare the records, work lists and pages that the clients were shown with the reference model.

An answer must reflect every operation that was acknowledged before the lookup was sent, and none that was sent after
the answer came. It may or may not reflect the others: those under way, in doubt, or waiting to be merged or imported.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from decimal import Decimal, InvalidOperation
from functools import partial
from math import inf
from typing import Any

from lab.core.text import Text
from lab.results.checkers.attempts import Attempt
from lab.results.checkers.checker import CHANGE, Checker, purpose
from lab.results.checkers.emergency_opened import MARK
from lab.results.checkers.reads_answered import NOTHING_READ, describe, finished_reads
from lab.results.history import Phase, acknowledged
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.books import BookEntry, Cells, Impossible, Tables
from lab.sample.checkers.carried_out import carried_out, clock_window, source_of
from lab.sample.checkers.rules import RULES
from lab.sample.checkers.views import FORMS, PAGE_FILES, ROW, VIEWS, ModelState, Sections

LONG_LIST = 100  # rows, after which the application may cut a list off


def check(evidence: Evidence) -> Finding:
    """Fail if an answer has a wrong, missing or surplus row, or a page lacks what its users need.

    Report "not checked" if nothing was read, and while `lab verify` makes a change, which may alter data and rules.
    """
    reads = [(read, request) for read, request in finished_reads(evidence) if read.phase is Phase.OK]
    if not reads or purpose(evidence) == CHANGE:
        why = Text("the change may alter the answers", "变更可能改变查询结果") if reads else NOTHING_READ
        return Finding("right-answers", Outcome.NOT_CHECKED, why)
    model = ModelHistory(evidence)
    answers = {record.key: record.response or {} for record in acknowledged(evidence.reads)}
    problems = [
        [describe(read, request, problem) for problem in _problems(model, read, request, answers[read.key])]
        for read, request in reads
    ]
    figures = {"answers": len(reads), "across_faults": _across_faults(evidence), "wrong": sum(map(bool, problems))}
    return Finding(
        "right-answers",
        Outcome.FAIL if figures["wrong"] else Outcome.PASS,
        Text(
            "{} answers compared with the model ({} lookups from before a fault repeated after it), {} wrong",
            "{} 个查询结果与模型比对（{} 项故障前的查询在故障后重做），{} 个有误",
        ).format(*figures.values()),
        figures,
        tuple(line for lines in problems for line in lines[:3])[:50],
    )


class ModelHistory:
    """The reference model with all of a run's operations entered, and the times at which each took effect."""

    def __init__(self, evidence: Evidence) -> None:
        self._evidence, tables = evidence, evidence.states["tables"]
        self._books, stored = (
            Tables({name: rows[side] for name, rows in tables.items()}) for side in ("before", "after")
        )
        operations = carried_out(evidence, self._books, stored)
        for operation in operations:
            with suppress(Impossible):  # `right-data` reports it
                RULES[operation.kind](BookEntry(self._books, stored, operation), operation.request)
        self._operations = {operation.key: (place, operation.source) for place, operation in enumerate(operations)}
        self._sent = {record.key: record.time for record in reversed(evidence.history) if record.phase is Phase.INVOKE}
        self._acknowledged = {record.key: record.time for record in acknowledged(evidence.history)}

    def allowed(self, read: Attempt, request: Row) -> list[Sections]:
        """Compute the right answer before and after each undecided operation that concerns it. Raises Impossible."""
        system, undecided = source_of(read.server), set[int]()

        def done(last: float, key: str) -> bool:
            if key not in self._operations:
                return system != MARK  # the emergency server opens without earlier business
            place, source = self._operations[key]
            if self._sent.get(key, -inf) > read.ended or system == MARK != source:
                return False
            if source == system and self._acknowledged.get(key, inf) < read.invoked:
                return True
            undecided.add(place)
            return place <= last

        def answers(last: float) -> list[Sections]:
            states = (ModelState(self._books, partial(done, last), day, system == MARK) for day in days)
            return [VIEWS[request["view"]](state, request) for state in states]

        days = sorted({moment[:10] for moment in clock_window(self._evidence, read.invoked, read.ended)})
        latest = answers(inf)  # also fills `undecided`
        return [*(answer for place in sorted(undecided) for answer in answers(place - 1)), *latest]


def _across_faults(evidence: Evidence) -> int:
    first = {record.request["path"]: record.time for record in reversed(evidence.reads) if record.request}
    faults = evidence.marks("fault")
    return sum(
        any(first[request["path"]] < fault.time <= fault.end < read.invoked for fault in faults)
        for read, request in finished_reads(evidence)
        if read.phase is Phase.OK and request["view"] in VIEWS
    )


def _problems(model: ModelHistory, read: Attempt, request: Row, answer: Row) -> Iterator[str]:
    if request["view"] not in VIEWS:
        yield from _page_problems(request["view"], answer)
        return
    try:
        allowed, body = model.allowed(read, request), answer.get("json")
    except Impossible as why:
        yield why.args[0]
        return
    for section in allowed[0]:
        part = body.get(section) if section != ROW and isinstance(body, dict) else body
        rows: list[Any] = part if isinstance(part, list) else [part]
        if all(isinstance(row, dict) for row in rows):
            yield from _row_problems(section, rows, [sections[section] for sections in allowed])
        else:
            yield Text("{}: the answer has the wrong format", "{}：应答的格式有误").format(section)


def _row_problems(section: str, rows: Sequence[Row], allowed: Sequence[list[Cells]]) -> Iterator[str]:
    """Compare cell by cell: an answer comes from several queries, and a merge brings rows in their final state."""
    column = next((name for version in (*allowed, rows) for row in version for name in row), "id")
    versions = [{str(row[column]): row for row in version} for version in allowed]
    shown = {str(row.get(column)): row for row in rows}
    if len(shown) < len(rows):
        yield Text("{}: an entry is shown more than once", "{}：同一条记录重复显示").format(section)
    for key, row in shown.items():
        right = [version[key] for version in versions if key in version]
        if not right:
            yield Text("{} {} must not be shown here", "{} {} 不应在此显示").format(section, key)
        for name in right[0] if right else ():
            if not any(_equal(row.get(name), version[name]) for version in right):
                yield Text("{} {}: {} {} instead of {}", "{} {}：{} 为 {}，应为 {}").format(
                    section, key, name, row.get(name), right[0][name]
                )
    for key in versions[0] if len(rows) < LONG_LIST else ():
        if key not in shown and all(key in version for version in versions):
            yield Text("{} {} is missing", "缺少 {} {}").format(section, key)
    if [key for key in shown if key in versions[0]] != [key for key in versions[0] if key in shown]:
        yield Text("{}: wrong order", "{}：顺序有误").format(section)


def _equal(shown: Any, right: Any) -> bool:
    """Compare decimal fractions, which the model has as text, by their value."""
    if "." in str(right):
        with suppress(InvalidOperation):
            return Decimal(str(shown)) == Decimal(str(right))
    return bool(shown == right)


def _page_problems(path: str, page: Row) -> Iterator[str]:
    media_type = PAGE_FILES.get(path, "html")
    if media_type not in page.get("type", "") or not page["bytes"]:
        yield Text("the answer is empty, or is not {}", "应答为空，或不是 {}").format(media_type)
    elif path not in PAGE_FILES:
        for link in (f"/desks/{desk}" for desk in FORMS) if path == "/" else PAGE_FILES:
            if link not in page["links"]:
                yield Text("the page does not refer to {}", "页面没有引用 {}").format(link)
        for form in FORMS.get(path.removeprefix("/desks/"), ()):
            target, *inputs = f"/api/{form} submit".split()
            if not any({target, *inputs} <= set(offered) for offered in page["forms"]):
                yield Text("no form for {} with {}", "没有用于 {} 且含 {} 的表单").format(target, ", ".join(inputs))


CHECKER = Checker(
    check, Text("Do records, work lists and pages show what they should?", "病历、工作列表和页面显示的内容是否正确？")
)
