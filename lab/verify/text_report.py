"""The comparison for people: lines for the terminal, and one page for the change board."""

from __future__ import annotations

import math
from bisect import bisect
from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from statistics import mean, median

import jinja2
from rich.cells import cell_len

from lab.core.errors import CannotJudge
from lab.core.text import COLON, COMMA, Text, local, reader_language
from lab.plan.catalogue import read_catalogue
from lab.rehearsal.runner import Rehearsed
from lab.results.history import Phase
from lab.results.run_data import load_evidence
from lab.results.store import write_whole
from lab.verify.comparison import Difference
from lab.verify.decision import APPLYING, TAKING_BACK, Report, shift_of, waited
from lab.verify.pairs import Compared
from lab.verify.sides import SIDES

HEAD = (Text("longest outage or wait", "最长中断或等待"), *SIDES, Text("pairs", "对数"), "")
NOT_TRIED, NOTE = Text("not tried", "未验证"), Text("note", "说明")
SECONDS = Text("{:.1f} s", "{:.1f} 秒")
LEAD_S, POINTS = 2, 120  # of the curves: seconds before the fault, and points on each


def lines(report: Report) -> Iterator[str]:
    """In the reader's language, the decision first."""
    yield from (f"{local(report.decision)}  {local(reason)}" for reason in report.reasons)
    if rows := list(_rows(report)):
        cells = [[local(cell) for cell in row] for row in (HEAD, *rows)]
        widths = [max(map(cell_len, column)) + 2 for column in zip(*cells, strict=True)]
        yield ""
        for row in cells:
            yield "".join(cell + " " * (wide - cell_len(cell)) for cell, wide in zip(row, widths, strict=True)).rstrip()
        yield ""
        yield from (local(COLON.join((NOT_TRIED, text))) for text in _not_tried(report))
    yield from (local(COLON.join((NOTE, text))) for text in (*report.remarks, _conditions(report)))


def write_page(report: Report, hospital: str) -> Path:
    """`decision.html` in the comparison's folder: self-contained, in the reader's language, printed on one sheet."""
    pages = jinja2.Environment(loader=jinja2.PackageLoader("lab.verify", "."), autoescape=True, finalize=local)
    shown = max(report.compared, key=lambda one: (bool(one.broken), len(one.pairs)), default=None)
    span = math.ceil(max([*shown.outages.before, *shown.outages.after, 4]) + 2) if shown else 0
    page = pages.get_template("decision.html.j2").render(
        T=Text,
        report=report,
        hospital=hospital,
        language=reader_language(),
        date=f"{datetime.now():%Y-%m-%d %H:%M}",
        head=HEAD,
        rows=list(_rows(report)),
        not_tried=list(_not_tried(report)),
        conditions=_conditions(report),
        shown=shown,
        lead=LEAD_S,
        span=span,
        curves=[_curve(runs, span) for runs in zip(*shown.pairs, strict=True)] if shown else [],
    )
    write_whole(path := report.folder / "decision.html", page)
    return path


def _rows(report: Report) -> Iterator[tuple[str, ...]]:
    for one in report.compared:
        medians = (SECONDS.format(median(times)) if times else "-" for times in (one.outages.before, one.outages.after))
        yield one.scenario.name, *medians, str(len(one.pairs)), _found(one)
    for what, pair in ((APPLYING, report.applied), (TAKING_BACK, report.taken_back)):
        if pair:
            restored = what is TAKING_BACK and report.looked_at and not report.left
            found = Text("{} settings and objects as before", "{} 项配置和对象均已复原").format(report.looked_at)
            yield what, *(SECONDS.format(waited(run)) for run in pair), "1", found if restored else ""


def _found(one: Compared) -> str:
    if one.broken:
        return Text("BROKEN", "变更后失败")
    if one.outages.shift in (Difference.SLOWER, Difference.FASTER):
        return shift_of(one)
    if one.broken_before or one.unjudged or (one.timed and one.outages.shift is Difference.OPEN):
        return Text("cannot tell", "无法判定")
    return Text("same", "相当") if one.timed else Text("works", "正常")


def _not_tried(report: Report) -> Iterator[str]:
    yield from report.unexercised
    done = {one.scenario.procedure for one in report.compared}
    if skipped := [one.name for one in report.programme.scenarios[len(report.compared) :]]:
        yield Text("; ", "；").join(skipped)
    if others := [name for name, one in read_catalogue().procedures.items() if one.steps and name not in done]:
        yield Text("the procedures {} (--all)", "以下处置流程：{}（--all）").format(COMMA.join(others))


def _conditions(report: Report) -> str:
    settings = report.settings
    own = [f"{name} = {value}" for name, value in settings.variables.get("dbservers", {}).items() if "timing" in name]
    return COMMA.join(
        (Text("engine {}, size {}", "数据库引擎 {}，数据规模 {}").format(settings.engine, settings.size), *own)
    )


def _curve(runs: Sequence[Rehearsed], span: float) -> list[float]:
    """Operations acknowledged since LEAD_S before the fault, at POINTS moments up to `span` after it; mean of runs."""
    served = []
    for run in runs:
        with suppress(CannotJudge):
            evidence = load_evidence(run.path)
            begin = evidence.faults[0].time - LEAD_S
            served.append(sorted(r.time - begin for r in evidence.history if r.phase is Phase.OK and r.time >= begin))
    moments = ((LEAD_S + span) * step / (POINTS - 1) for step in range(POINTS))
    return [mean(bisect(times, moment) for times in served or [[]]) for moment in moments]
