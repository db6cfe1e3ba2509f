"""The rules for the site's pages that `make docs` does not check, and its own extensions."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

import lab
from lab.cli import LISTED
from lab.core.settings import PROJECT
from lab.core.yamlfile import json_schema
from lab.plan.oracle_notes import read_oracle_notes
from lab.replica.faults.catalogue import load_fault_definitions
from lab.site.values import SiteFile
from tests.docs.reference import GENERATED, renew_page
from tests.sample_site import CHECKERS

DOCS = PROJECT / "docs"
TRANSLATED = [
    "tutorial.md",
    "verdicts.md",
    "findings.md",
    *sorted(f"how-to/{page.name}" for page in DOCS.glob("how-to/*.md")),
]
TRANSLATED += sorted(f"reference/{page.name}" for page in DOCS.glob("zh/reference/*.md"))
CODE_BLOCK = re.compile(r"(?ms)^ *```.*?^ *```")
COMMAND = re.compile(
    r"(?m)^ *(?:\$ )?((?:sudo|lab|make|cd|cp|git|docker|vagrant|python3|pytest|pip|ansible[\w-]*) (?!\S+: ).*)"
)


@pytest.mark.style
def test_lines_are_short() -> None:
    pages = [
        page
        for pattern in ("README*.md", "CHANGELOG.md", ".github/*.md", "docs/**/*.md")
        for page in PROJECT.glob(pattern)
    ]
    long_lines = [
        f"{page.relative_to(PROJECT)}:{number}"
        for page in pages
        if DOCS / "runbooks" not in page.parents  # they are generated, with one line for each command
        for number, line in enumerate(GENERATED.sub(_keep_line_breaks, page.read_text()).splitlines(), 1)
        if len(line) > (300 if line.lstrip().startswith("|") else 160)
    ]
    assert pages, " ".join(long_lines)
    assert not long_lines, " ".join(long_lines)


@pytest.mark.style
def test_the_manual_stays_within_its_budget() -> None:
    patterns = ("README.md", "CHANGELOG.md", ".github/*.md", "docs/**/*.md", "ansible/roles/*/README.md")
    patterns += ("lab/*/README.md", "lab/standin/docs/*.md", "tests/*/README.md")
    words = {
        str(page.relative_to(PROJECT)): len(GENERATED.sub("", page.read_text()).split())
        for pattern in patterns
        for page in PROJECT.glob(pattern)
        if {DOCS / "zh", DOCS / "runbooks"}.isdisjoint(page.parents)
    }
    assert {page: count for page, count in words.items() if count > 3000} == {}
    assert sum(words.values()) <= 48_000


def _keep_line_breaks(match: re.Match[str]) -> str:
    return "\n" * match[0].count("\n")


@pytest.mark.style
@pytest.mark.parametrize("page", sorted(DOCS.glob("**/reference/*.md")), ids=lambda page: page.name)
def test_the_reference_is_up_to_date(page: Path) -> None:
    text = page.read_text()
    assert text.count("<!-- generated:") == len(GENERATED.findall(text)), "a generated part has no end"
    assert text == renew_page(text), "run `make generate`"


@pytest.mark.style
def test_no_block_goes_on_after_a_command_that_opens_a_shell() -> None:
    """Bash would keep the other pasted lines, and run them on the reader's own machine."""
    opens_shell = re.compile(r"(?m)^ *(lab shell [^\s-]\S*|docker exec -it .*) *(#.*)?\n *(?!```)\S")
    for page in (*PROJECT.glob("README*.md"), *DOCS.rglob("*.md")):
        assert not any(map(opens_shell.search, CODE_BLOCK.findall(page.read_text()))), page


def list_commands(page: Path) -> list[str]:
    """List the commands in a page's code blocks, without comments, the language and the trainee's name."""
    code = "\n".join(CODE_BLOCK.findall(page.read_text()))
    return [re.sub(r" +#.*| --(lang|who) \w+| LAB_LANG=\w+", "", line) for line in COMMAND.findall(code)]


def list_heading_levels(page: Path) -> list[str]:
    return re.findall(r"(?m)^(#+) ", CODE_BLOCK.sub("", page.read_text()))


@pytest.mark.parametrize("page", TRANSLATED)
@pytest.mark.style
def test_the_chinese_page_has_the_same_sections_and_commands(page: str) -> None:
    assert list_commands(DOCS / "zh" / page) == list_commands(DOCS / page)
    assert list_heading_levels(DOCS / "zh" / page) == list_heading_levels(DOCS / page)


def test_the_reference_is_complete() -> None:
    schema = json_schema(SiteFile)
    expected = {
        "commands": [f"# lab {name}\n" for name in (*LISTED, "drill start")],
        "faults": [f"| `{name}` |" for name in load_fault_definitions()],
        "checkers": [f"# {name}\n" for name in CHECKERS],
        "site-file": [
            f"| `{key}` |" for part in (schema, *schema["$defs"].values()) for key in part.get("properties", ())
        ],
        "api": [f"### `{name}`" for name in lab.__all__],
        "rac-and-data-guard": [note.signs for note in read_oracle_notes().values()],
        "../zh/reference/rac-and-data-guard": [note.signs.zh for note in read_oracle_notes().values()],
        "runbooks": [f"(../{page.relative_to(DOCS)})" for page in DOCS.glob("runbooks/**/*.md")],
    }
    for page, entries in expected.items():
        text = (DOCS / f"reference/{page}.md").read_text()
        assert entries, page
        assert [entry for entry in entries if entry not in text] == [], page


@pytest.mark.thorough
def test_the_build_reports_broken_links_and_handles_chinese(tmp_path: Path) -> None:
    broken = ["absent.md", "zh/page.md#other-heading", "#own-heading", "../README.md", "absent.py"]
    (tmp_path / "docs/zh").mkdir(parents=True)
    (tmp_path / "README.md").write_text("# Not in the site")
    (tmp_path / "docs/index.md").write_text("# Start\n" + "".join(f"\n[link]({target})\n" for target in broken))
    (tmp_path / "docs/zh/page.md").write_text("# 标题\n\n故障切换，\n**演练**。\ntwo\nwords\n\n```\n甲，\n乙\n```\n")
    command = [sys.executable, "-m", "sphinx", "-qW", "-c", DOCS, tmp_path, tmp_path / "html"]
    result = subprocess.run(command, capture_output=True, text=True)
    assert (result.returncode, len(set(re.findall(r"index\.md:\d+", result.stderr)))) == (1, len(broken)), result.stderr
    html = (tmp_path / "html/docs/zh/page.html").read_text()
    assert 'lang="zh-CN"' in html
    assert "切换，<strong>演练</strong>。two\nwords" in html
    assert "甲，\n乙" in html
    assert '"切换"'.encode("unicode_escape") in (tmp_path / "html/searchindex.js").read_bytes()
    assert not re.search(r"<(script|link|img)[^>]*//", html), "the page loads a file from the network"
