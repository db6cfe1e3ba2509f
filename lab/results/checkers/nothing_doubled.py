"""Operations executed twice."""

from __future__ import annotations

from collections import Counter

from lab.core.plugins import load_plugin
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.checkers.plugin import CheckersPlugin
from lab.results.checkers.tables import own_tables
from lab.results.history import Phase
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a key has two rows in its table; an operation was answered with two different results;
    or a retry used another key. Unknown without final reads."""
    doubled = [*_twice_stored(evidence), *_two_answers(evidence)]
    return Finding(
        "nothing-doubled",
        Outcome.FAIL if doubled else Outcome.PASS,
        Text(f"{len(doubled)} operations doubled", f"{len(doubled)} 笔业务重复"),
        {"doubled": len(doubled)},
        tuple(doubled[:50]),
    )


def _twice_stored(evidence: Evidence) -> list[str]:
    tables = dict.fromkeys(own_tables(evidence).values())
    counts = {table: Counter(row["op_key"] for row in evidence.rows(table)) for table in tables}
    return [
        Text(f"{key} has {n} rows in {table}", f"{key} 在 {table} 中有 {n} 行")
        for table, keys in counts.items()
        for key, n in keys.items()
        if n > 1
    ]


def _two_answers(evidence: Evidence) -> list[str]:
    answers: dict[str, set[tuple[object, ...]]] = {}
    others, identity = [], load_plugin(CheckersPlugin).identity
    for record in evidence.history:
        if record.phase is Phase.OK:
            answer = record.response or {}
            answers.setdefault(record.key, set()).add(tuple(answer.get(name) for name in identity))
            if answer.get("op_key", record.key) != record.key:
                others.append(
                    Text(
                        "{} was answered as {}: a retry that is an operation of its own",
                        "{} 被当作 {} 应答：重试变成了另一笔业务",
                    ).format(record.key, answer["op_key"])
                )
    twice = [
        Text(f"{key} was answered with {len(seen)} different results", f"{key} 得到了 {len(seen)} 种不同的结果")
        for key, seen in answers.items()
        if len(seen) > 1
    ]
    return [*twice, *others]


CHECKER = Checker(check, Text("Was no operation done twice?", "是否没有重复办理的业务？"), drills=True)
