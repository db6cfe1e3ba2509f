"""The findings about the plan. They are read from docs/findings.md and its translation, which the wheel includes."""

from __future__ import annotations

import re
from dataclasses import dataclass
from functools import cache

from lab.core.settings import RESOURCES
from lab.core.text import Text

SUMMARY_ROW = re.compile(r"(?m)^\| \d+ \| (.+?) \|.*\| (.+?) \|$")  # its second cell and its last
FIRST_PARAGRAPH = re.compile(r"(?s)\n## (\d+)\. [^\n]+\n\n(.+?)\n\n")


@dataclass(frozen=True)
class PlanFinding:
    """One gap in the plan.

    Attributes:
        number: Its number on the page of findings.
        subjects: The ids of the clauses or procedures that it concerns. None at all means the whole plan.
    """

    number: int
    title: Text
    proposal: Text
    subjects: tuple[str, ...]


@cache
def read_plan_findings() -> tuple[PlanFinding, ...]:
    """Read all findings, the most serious first. Raises ValueError if the pages' rows and sections do not match."""
    english = (RESOURCES / "docs" / "findings.md").read_text(encoding="utf-8")
    chinese = (RESOURCES / "docs" / "zh" / "findings.md").read_text(encoding="utf-8")
    parts = FIRST_PARAGRAPH.findall(english), SUMMARY_ROW.findall(english), SUMMARY_ROW.findall(chinese)
    findings = []
    for (number, paragraph), english_cells, chinese_cells in zip(*parts, strict=True):
        title, proposal = map(Text, english_cells, chinese_cells)
        findings.append(PlanFinding(int(number), title, proposal, _find_subjects(paragraph)))
    return tuple(findings)


def _find_subjects(paragraph: str) -> tuple[str, ...]:
    """Return the clauses in the paragraph's first sentence, or else the procedures whose runbooks it links to."""
    first_sentence = re.split(r"\.\s", paragraph)[0]
    return tuple(re.findall(r"`(.+?)`", first_sentence) or re.findall(r"\(runbooks/(.+?)\.md\)", paragraph))
