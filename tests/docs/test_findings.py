"""The pages of findings name clauses and rehearsals that exist, and have the same figures in both languages."""

import re
import shlex
from collections import Counter

import pytest

from lab.core.settings import PROJECT
from lab.core.text import Language
from lab.plan.catalogue import read_emergency_plan
from lab.plan.findings import read_plan_findings
from lab.rehearsal.suites.session import collect_rehearsals

PAGES = {Language.EN: PROJECT / "docs/findings.md", Language.ZH: PROJECT / "docs/zh/findings.md"}
ENGLISH = PAGES[Language.EN].read_text(encoding="utf-8")
CHINESE = PAGES[Language.ZH].read_text(encoding="utf-8")
CLAUSE = r"`((?:\d|dr-)[^`]+)`"
COMMAND = r"(?m)^lab rehearse (.+)$"
FIGURE = r"`[^`\n]+`|\d+(?:[-.,:]\d+)*"  # a clause counts as a whole, not as its digits


def count_by_paragraph(pattern: str, page: str) -> list[Counter[str]]:
    """Count the matches in each paragraph and table row. Their order within it depends on the language."""
    return [Counter(re.findall(pattern, paragraph)) for paragraph in re.split(r"\n\n|\n\|", page)]


def test_every_named_clause_exists() -> None:
    clauses = set(re.findall(CLAUSE, ENGLISH + CHINESE))
    assert clauses
    assert clauses <= read_emergency_plan().clauses.keys()


def test_every_command_selects_one_rehearsal() -> None:
    commands, rehearsals = set(re.findall(COMMAND, ENGLISH + CHINESE)), collect_rehearsals()
    assert commands
    for command in commands:
        procedure, *options = shlex.split(command)
        filters = {name.removeprefix("--"): value for name, value in zip(options[::2], options[1::2], strict=True)}
        assert sum(rehearsal.matches_filters([procedure], **filters) for rehearsal in rehearsals) == 1, command


@pytest.mark.parametrize("pattern", [FIGURE, COMMAND], ids=["figures and clauses", "commands"])
@pytest.mark.style
def test_both_languages_agree(pattern: str) -> None:
    assert count_by_paragraph(pattern, ENGLISH) == count_by_paragraph(pattern, CHINESE)


def test_the_summary_has_the_figures_of_each_finding() -> None:
    rows = re.findall(r"(?m)^\| \d.*", ENGLISH)
    assert rows
    for row, finding in zip(rows, re.split(r"\n## (?=\d)", ENGLISH)[1:], strict=True):
        assert set(re.findall(FIGURE, row)) <= set(re.findall(FIGURE, finding)), row


def render_page(language: Language) -> str:
    """Return the page with the titles and proposals of findings.yml in its summary."""
    page = PAGES[language].read_text(encoding="utf-8")
    for finding in read_plan_findings():
        row = rf"| {finding.number} | {finding.title.in_(language)} \1 {finding.proposal.in_(language)} |"
        page = re.sub(rf"(?m)^\| {finding.number} \|[^|]+(\|.*\|)[^|\n]+\|$", row, page)
    return page


@pytest.mark.style
@pytest.mark.parametrize("language", PAGES)
def test_the_page_follows_the_data(language: Language) -> None:
    page = PAGES[language].read_text(encoding="utf-8")
    assert page == render_page(language), "run `make generate`"
    for finding, section in zip(read_plan_findings(), re.split(r"\n## (?=\d)", page)[1:], strict=True):
        assert [name for name in finding.subjects if name not in section] == []


if __name__ == "__main__":
    for each, path in PAGES.items():
        path.write_text(render_page(each), encoding="utf-8")
