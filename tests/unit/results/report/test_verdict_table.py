"""The verdict table fits 80 columns, keeps them straight, and loses nothing."""

import re
from bisect import bisect
from collections.abc import Sequence
from dataclasses import replace
from itertools import groupby

import pytest
from rich.cells import cell_len

from lab.core.settings import PROJECT
from lab.core.text import local
from lab.rehearsal.suites.session import collect_rehearsals
from lab.results.report.table import (
    LEGEND,
    VerdictTable,
    format_verdict_as_table_row,
    name_rehearsal,
    print_verdicts,
)
from lab.results.verdict import Finding, Outcome, Unchecked, Verdict, verdict_from_dict

USUAL = {"outage_s": 0.98, "outage_limit_s": 5, "planned_s": 0, "lost": 0, "operations": 191}
LARGE = {
    "outage_s": 12345.67,
    "outage_limit_s": 86400,
    "simulated": True,
    "planned_s": 1234.56,
    "planned_limit_s": 3600,
    "lost": 123456,
    "operations": 12345678,
}
SITE_NAMES = (
    "cables: " + "the cleaner pulls a cable " * 6 + "out",
    "cables: " + "x" * 170,
    "机房: " + "核心交换机断电" * 12,
)


@pytest.fixture(autouse=True, params=["en", "zh"])
def language(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> str:
    monkeypatch.setenv("LAB_LANG", request.param)
    return str(request.param)


def make_verdict(name: str, figures: dict[str, float], outcome: str = "pass") -> Verdict:
    procedure, _, trigger = name.partition(": ")
    names = {"procedure": procedure, "trigger": trigger, "target": "", "engine": "standin"}
    return verdict_from_dict(
        {**names, "schema": 1, "verdict": outcome, "findings": [], "figures": figures, "limits": {}}
    )


def print_rows(verdicts: Sequence[Verdict], capsys: pytest.CaptureFixture[str]) -> list[str]:
    """Print the table into a log, check its width, and return the lines below its head."""
    print_verdicts(verdicts)
    lines = capsys.readouterr().out.partition(local(LEGEND))[0].splitlines()
    assert [line for line in lines if cell_len(line) > 80] == []
    return lines[2:]


def without_spaces(texts: Sequence[str]) -> str:
    return "".join(map(local, texts)).replace(" ", "")


def read_columns(lines: Sequence[str], width: int = 80) -> list[str]:
    """Cut the indented lines at fixed places, and join what stands in each column."""
    edges = [0, *(width - 51 + offset for offset in (2, 11, 26, 40, 51))]
    columns = [""] * 5
    for line in (line for line in lines if line.startswith("  ")):
        for index, character in enumerate(line):
            columns[bisect(edges, cell_len(line[:index])) - 1] += character.strip()
    return columns


def list_expected_columns(verdicts: Sequence[Verdict]) -> list[str]:
    rows = [(name.partition(": ")[2], *cells) for name, *cells in map(format_verdict_as_table_row, verdicts)]
    return [without_spaces(column) for column in zip(*rows, strict=True)]


@pytest.mark.slow
@pytest.mark.parametrize(("figures", "outcome"), [(USUAL, "pass"), (LARGE, "unknown")])
def test_every_rehearsal_stands_below_its_procedure_in_straight_columns(
    figures: dict[str, float], outcome: str, capsys: pytest.CaptureFixture[str]
) -> None:
    verdicts = [make_verdict(rehearsal.name, figures, outcome) for rehearsal in collect_rehearsals()]
    lines = print_rows(verdicts, capsys)
    assert read_columns(lines) == list_expected_columns(verdicts)
    procedures = [name for name, _ in groupby(verdict.procedure for verdict in verdicts)]
    assert [line for line in lines if not line.startswith("  ")] == procedures


@pytest.mark.parametrize("figures", [USUAL, LARGE, {}])
@pytest.mark.parametrize("name", SITE_NAMES, ids=["words", "one word", "Chinese"])
def test_a_long_name_is_wrapped_and_its_figures_stay_in_the_first_line(
    name: str, figures: dict[str, float], capsys: pytest.CaptureFixture[str]
) -> None:
    verdict = make_verdict(name, figures)
    lines = print_rows([verdict], capsys)
    assert read_columns(lines) == list_expected_columns([verdict])
    assert all(read_columns(lines[:2]))


def test_a_long_list_of_missing_checks_is_wrapped(capsys: pytest.CaptureFixture[str]) -> None:
    findings = [Finding(f"checker-{n}", Outcome.NOT_CHECKED, "", unchecked=Unchecked.ACCEPTED) for n in range(20)]
    verdict = replace(make_verdict("cables: pulled", USUAL), findings=tuple(findings))
    marks = print_rows([verdict], capsys)[2:]
    assert len(marks) > 1
    assert without_spaces(marks) == without_spaces(verdict.describe_unchecked())


@pytest.mark.parametrize("width", [60, 79, 120])
def test_a_row_fits_the_terminal(width: int) -> None:
    verdict = make_verdict(SITE_NAMES[0], LARGE)
    lines = [line.plain for line in VerdictTable([name_rehearsal(verdict)], width).format_row(verdict)]
    assert max(map(cell_len, lines)) <= width
    assert read_columns(lines, width) == list_expected_columns([verdict])


@pytest.mark.parametrize("width", [20, 40, 59])
def test_a_terminal_too_narrow_for_the_columns_loses_nothing(width: int) -> None:
    verdict = make_verdict(SITE_NAMES[0], LARGE)
    table = VerdictTable([name_rehearsal(verdict)], width)
    lines = [line.plain for line in table.format_row(verdict)]
    assert max(map(cell_len, [*lines, *(line.plain for line in table.format_head())])) <= width
    assert without_spaces(lines) == verdict.procedure + "".join(list_expected_columns([verdict]))


def test_the_readme_shows_the_table_as_it_is_printed(language: str, capsys: pytest.CaptureFixture[str]) -> None:
    readme = (PROJECT / ("README.md" if language == "en" else "README.zh.md")).read_text("utf-8")
    outage_s, operations = re.search(r"([\d.]+) / 10 .*?(\d+)\D*\n", readme).groups()
    figures = USUAL | {"outage_s": float(outage_s), "outage_limit_s": 10, "operations": int(operations)}
    print_verdicts([make_verdict("3.1-one-node: freeze, active", figures)])
    assert capsys.readouterr().out.partition(local(LEGEND))[0] in readme
