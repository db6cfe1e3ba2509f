"""Go or no-go, with the reason first."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from statistics import mean
from typing import Any

from lab.core.errors import CannotJudge
from lab.core.settings import LabSettings
from lab.core.text import COLON, COMMA, SEMICOLON, Text
from lab.rehearsal.runner import Rehearsed
from lab.results.verdict import Outcome
from lab.verify.change import Change
from lab.verify.comparison import PAIRS, Difference
from lab.verify.latency import longest_wait, slower_answers
from lab.verify.leftovers import Thing
from lab.verify.pairs import Compared, ComparisonPlan, Pair, broke_off, why

GO, NO_GO, OPEN = Text("GO", "可以实施"), Text("NO-GO", "不可实施"), Text("CANNOT TELL", "无法判定")
APPLYING, TAKING_BACK = Text("applying it", "实施变更"), Text("taking it back", "回退变更")
WITHOUT = Text("the replica without the change", "未变更的副本")
WITH = Text("the replica with the change", "已变更的副本")


@dataclass
class Report:
    """What `lab verify` finds, filled in as it goes. settings: of both replicas. folder: has its runs. refused,
    back_refused: why the change could not be made, or taken back. applied, taken_back: the runs meanwhile. objections:
    what speaks against it without any run. left: what is not as before in the end, of `looked_at` things."""

    change: Change
    settings: LabSettings
    programme: ComparisonPlan
    folder: Path
    refused: str = ""
    back_refused: str = ""
    applied: Pair | None = None
    taken_back: Pair | None = None
    compared: list[Compared] = field(default_factory=list)
    objections: list[str] = field(default_factory=list)
    unexercised: list[str] = field(default_factory=list)
    left: Mapping[Thing, str] = field(default_factory=dict)
    looked_at: int = 0

    @property
    def decision(self) -> str:
        """GO, NO_GO or OPEN."""
        return NO_GO if self.against else OPEN if self.doubts else GO

    @property
    def reasons(self) -> list[str]:
        """Why, the gravest first."""
        but = Text("nothing speaks against it, but {}", "未发现问题，但{}")
        fine: str = (
            but.format(self.unexercised[0]) if self.unexercised else Text("nothing speaks against it", "未发现问题")
        )
        return self.against or self.doubts or [fine]

    @cached_property
    def against(self) -> list[str]:
        """What speaks against the change. One that was never made is blamed for nothing."""
        return [] if self.refused else list(self._against())

    def _against(self) -> Iterator[str]:
        yield from _disturbances(APPLYING, self.applied)
        for one in self.compared:
            if one.broken or one.outages.shift is Difference.SLOWER:
                yield COLON.join((one.scenario.name, one.broken or shift_of(one)))
        yield from self.objections
        yield from slower_answers([pair for one in self.compared for pair in one.pairs])
        if self.back_refused:
            yield COLON.join((TAKING_BACK, self.back_refused))
        yield from _disturbances(TAKING_BACK, self.taken_back)
        no_way = Text(
            "the change's {0} has no way back: add `back: {{{0}: …}}`", "变更的 {0} 无法回退：请添加 `back: {{{0}: …}}`"
        )
        yield from map(no_way.format, self.change.lacks)
        for thing, how in self.left.items():
            yield Text("taking it back leaves {} ({})", "回退后未复原：{}（{}）").format(thing.words, how)

    @property
    def doubts(self) -> list[str]:
        """What could not be shown."""
        if self.refused:
            return [Text("{}: the change cannot be made", "{}：变更无法执行").format(self.refused)]
        ended: list[str] = [
            COLON.join((what, side, why(run)))
            for what, pair in ((APPLYING, self.applied), (TAKING_BACK, self.taken_back))
            for side, run in zip((WITHOUT, WITH), pair or (), strict=False)
            if broke_off(run) or (side is WITH and run.verdict.as_measured is Outcome.UNKNOWN)
        ]
        return ended + [COLON.join((one.scenario.name, text)) for one in self.compared if (text := _doubt(one))]

    @property
    def remarks(self) -> list[str]:
        """Red runs that are not blamed on the change."""
        sound = (one for one in self.compared if not one.broken and not _doubt(one))
        return [COLON.join((one.scenario.name, text)) for one in sound for text in _red_runs(one)]

    def as_dict(self) -> dict[str, Any]:
        """Plain values, for --json and the stored figures."""
        return {
            "change": self.change.title,
            "engine": self.settings.engine,
            **{name: getattr(self, name) for name in ("decision", "reasons", "remarks", "unexercised")},
            "variables": {group: dict(own) for group, own in self.settings.variables.items()},
            "compared": [one.as_dict() for one in self.compared],
            "applied_s": self.applied and waited(self.applied.after),
            "taken_back_s": self.taken_back and waited(self.taken_back.after),
            "left": [thing.words for thing in self.left],
            "folder": str(self.folder),
        }


def waited(run: Rehearsed) -> float:
    """The longest wait of a desk, in seconds; 0 without a ledger."""
    with suppress(CannotJudge):
        return round(longest_wait(run)[0], 2)
    return 0.0


def shift_of(one: Compared) -> str:
    """`SLOWER by 3.3 s (pairs: +2.9 to +3.8): the cluster noticed +2.0 s`."""
    outages = one.outages
    word = Text("SLOWER", "变慢") if outages.difference > 0 else Text("faster", "变快")
    by = Text("{} by {:.1f} s (pairs: {:+.1f} to {:+.1f})", "{} {:.1f} 秒（各对相差 {:+.1f} 至 {:+.1f}）")
    where = COMMA.join(Text("{} {:+.1f} s", "{} {:+.1f} 秒").format(*phase) for phase in one.phases)
    much = by.format(word, abs(outages.difference), min(outages.differences), max(outages.differences))
    return COLON.join(filter(None, (much, where)))


def _disturbances(what: str, pair: Pair | None) -> Iterator[str]:
    """A locked table keeps a single desk waiting, which is no outage of its server."""
    if pair and pair.blame():
        yield COLON.join((what, pair.blame()))
    elif pair and waited(pair.after) > (limit := pair.after.verdict.limits["rto_s"]) >= waited(pair.before):
        words = Text(
            "{}: a desk waited {:.1f} s for `{}`, limit {:g} s", "{0}：窗口办理 `{2}` 等了 {1:.1f} 秒，上限 {3:g} 秒"
        )
        yield words.format(what, *longest_wait(pair.after), limit)


def _doubt(one: Compared) -> str:
    if one.broken_before:
        return Text("{} fails: {}", "{}未通过：{}").format(WITHOUT, one.broken_before)
    if one.unjudged or not one.timed or one.outages.shift is not Difference.OPEN:
        return one.unjudged
    more = one.outages.differences
    if len(more) < PAIRS:
        few = Text(
            "too few outages to compare: {} of {} pairs (--runs)", "可比较的中断太少：只有 {} 对，需要 {} 对（--runs）"
        )
        return SEMICOLON.join((few.format(len(more), PAIRS), *_red_runs(one)))
    wide = Text("the pairs disagree, from {:+.1f} to {:+.1f} s{}", "各对结果不一致，相差 {:+.1f} 至 {:+.1f} 秒{}")
    return SEMICOLON.join((wide.format(min(more), max(more), _load(one)), *_red_runs(one)))


def _red_runs(one: Compared) -> Iterator[str]:
    words = Text("{} did not pass {} of {} runs{}: {}", "{0}在 {2} 次中有 {1} 次未通过{3}：{4}")
    for side, runs in zip((WITHOUT, WITH), zip(*one.pairs, strict=True), strict=True):
        if red := [run for run in runs if run.verdict.verdict is not Outcome.PASS]:
            yield words.format(side, len(red), len(runs), _load(one), why(red[0]))


def _load(one: Compared) -> str:
    share = mean(pair.before.verdict.figures.get("cpu_pressure") or 0 for pair in one.pairs)
    busy = Text(" on a busy machine (short of processors {:.0%} of the time)", "（机器繁忙，{:.0%} 的时间处理器不足）")
    return busy.format(share) if share > 0.5 else ""
