"""The replica ends as it began: a repaired server that is merely up may be unable to take over."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from lab.core.errors import CannotJudge
from lab.core.text import SEMICOLON, Text, labelled
from lab.results.checkers.checker import CHANGE, Checker, has_states, purpose
from lab.results.run_data import Evidence
from lab.results.state_diff import COUNTER, DELETED, UP, Facts, StateChange, state_changes
from lab.results.verdict import Finding, Outcome

PER_LINE = 4  # differences of one kind; state.json has all of them


def check(evidence: Evidence) -> Finding:
    """Compare the files, the running settings and the data dictionary before and after the rehearsal.

    A harmless difference is only listed. It also fails if clients were moved to a server with another release.

    Raises:
        CannotJudge: A part of the replica was not read, and the other parts show no difference.
    """
    state = evidence.states["servers"]
    before, after = state["before"], state["after"]
    changes = list(state_changes(before, after))
    serious = [change for change in changes if not change.harmless]
    wrong = [*_lines(serious), *_releases(evidence, after)]
    unread = sorted({*state.get("parts", ()), *before, *after} - (before.keys() & after.keys()))
    missing = Text("These parts did not report their state: {}", "以下部分未报告其状态：{}").format(", ".join(unread))
    if not wrong and (unread or not before):
        raise CannotJudge(missing)
    notes = [labelled(Text("harmless", "无害"), line) for line in _lines(c for c in changes if c.harmless)]
    facts = state.get("compared", sum(map(len, before.values())))
    summary = Text(
        "all files and {} settings and definitions compared: {} differences, and {} harmless ones",
        "比对了全部文件和 {} 项设置与定义：{} 处不一致，另有 {} 处无害差异",
    ).format(facts, len(serious), len(changes) - len(serious))
    details = (*wrong, *([missing] if unread else []), *notes, *_changed_earlier(state.get("modified", {})))
    return Finding("as-before", Outcome.FAIL if wrong else Outcome.PASS, summary, {"facts": facts}, details)


def _lines(changes: Iterable[StateChange]) -> Iterator[str]:
    """Yield one line for each kind or folder, so that a hundred dropped indexes do not hide one changed file."""
    groups = defaultdict(list)
    for change in changes:
        kind = change.name.rpartition("/")[0] if change.name.startswith("/") else change.name.split()[0]
        groups[change.part, kind, change.before is None, change.after is None].append(_describe(change))
    for (part, *_kind), texts in groups.items():
        yield labelled(part, _first_few(texts))


def _first_few(texts: Sequence[str]) -> str:
    return SEMICOLON.join(texts[:PER_LINE]) + (f" (+{len(texts) - PER_LINE})" if texts[PER_LINE:] else "")


def _describe(change: StateChange) -> Text:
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


def _releases(evidence: Evidence, facts: Facts) -> Iterator[str]:
    for move in evidence.marks("address_change"):
        usual, used = (facts.get(move.detail[name], {}).get("release") for name in ("desks_of", "to"))
        if usual and used != usual:
            yield Text("{} runs release {}, {} runs {}", "{} 运行版本 {}，而 {} 运行 {}").format(
                move.detail["to"], used, move.detail["desks_of"], usual
            )


CHECKER = Checker(
    check,
    Text("Are the servers and the database set up as before?", "各服务器和数据库的配置是否与演练前一致？"),
    when=lambda run: has_states(run) and purpose(run) != CHANGE,
)
