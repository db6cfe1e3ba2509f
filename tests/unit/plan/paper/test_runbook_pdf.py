"""A runbook's commands work as the PDF prints them, and its pages can be read in a server room."""

import re
import subprocess
from functools import cache

import pypdfium2
import pytest

from lab.core.text import Language
from lab.plan import runbook_words as words
from lab.plan.catalogue import read_emergency_plan
from lab.plan.paper.runbook_pdf import markdown_to_pdf
from lab.plan.runbook import Runbook

pytestmark = pytest.mark.slow
PLAN = read_emergency_plan()
# No program is found, so each one only prints its arguments.
STUBS = """command_not_found_handle() { printf '[%s]' "$@"; echo; }\n"""
CODE_BLOCK = re.compile(r"```\w+\n(.*?)\n```", re.DOTALL)
QUOTING = re.compile(r"""[\s\\'"$]""")
PRACTICE_PAGES = [pytest.param(on, marks=pytest.mark.thorough) for on in ("replica", "drill")]


@cache
def render(name: str, language: Language, on: str) -> tuple[str, bytes]:
    runbook = Runbook(PLAN, PLAN.procedure(name), language, on=on)
    return runbook.render_markdown(), runbook.render_pdf()


def read_pages(pdf: bytes) -> list[str]:
    return [page.get_textpage().get_text_bounded().replace("\r", "") for page in pypdfium2.PdfDocument(pdf)]


@cache
def run_with_stubs(script: str) -> str:
    script = re.sub(r"<(\w+)>", r"\1", script)  # staff fill these in
    shell = ["/bin/bash", "--norc", "--restricted", "-c", STUBS + script]
    result = subprocess.run(shell, env={"PATH": "/nonexistent"}, input="", capture_output=True, text=True, timeout=30)
    assert result.stdout, f"{script}\n{result.stderr}"
    assert not result.stderr, f"{script}\n{result.stderr}"
    return result.stdout


def copy_command(command: str, text: str) -> tuple[str, str]:
    """Return the whole lines of `text` that show a command, however they are broken, and the text after them."""
    wanted = QUOTING.sub("", command.partition("  # ")[0])
    lines = text.splitlines()
    bare_lines = [QUOTING.sub("", line) for line in lines]
    for first in range(len(lines)):
        shown = ""
        for last in range(first, len(lines)):
            shown += bare_lines[last]
            if shown.startswith(wanted) and not lines[last].endswith("\\"):
                return "\n".join(lines[first : last + 1]), "\n".join(lines[last + 1 :])
            if not wanted.startswith(shown):
                break
    pytest.fail(f"No page has the whole command: {command}")


@pytest.mark.parametrize("on", ["servers", *PRACTICE_PAGES])
@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("name", PLAN.procedures)
def test_a_printed_command_gets_the_same_arguments_as_in_markdown(name: str, language: Language, on: str) -> None:
    markdown, pdf = render(name, language, on)
    text = "\nend of page\n".join(read_pages(pdf))
    commands = "\n".join(CODE_BLOCK.findall(markdown)).splitlines()
    assert commands or name == "4.2-departments"
    for command in commands:
        if command.startswith(("SQL>", "DGMGRL>")):  # these programs know no backslash
            assert command in text.splitlines()
        elif not command.startswith("#"):
            printed, text = copy_command(command, text)
            assert run_with_stubs(printed) == run_with_stubs(command.partition("  # ")[0])


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("name", PLAN.procedures)
def test_a_command_in_a_sentence_is_not_broken(name: str, language: Language) -> None:
    markdown, pdf = render(name, language, "servers")
    text = "\n".join(read_pages(pdf))
    spans = re.findall("`(.+?)`", CODE_BLOCK.sub("", markdown))
    for code in spans:
        searched = text.replace("\n", " ") if code.endswith(";") else text  # SQL goes on until its semicolon
        assert searched.count(code) >= spans.count(code), code


@pytest.mark.parametrize(
    "arguments",
    [
        "'" + "single quotes " * 12 + "'",
        '"' + r"\$a \"b\" it's \\ " * 12 + '"',
        "exclude=" + "long_word," * 20,
        "x" * 200,
        "'" + "\\" * 200 + "'",
        "'two  spaces,   # and no comment'",
        "'" + "医院 目录" * 30 + "'",
        "\"$(inner '" + "nested quotes " * 12 + "')\"",
        "$'" + r"it\'s\x41" * 20 + "'",
        '"first line\n' + "it's the second " * 9 + '"',
        "a && other " * 20,
        "a  # " + "it's a remark; 未经演练 " * 12,
    ],
    ids=lambda arguments: ascii(arguments[:16]),
)
@pytest.mark.thorough
def test_a_sites_own_block_can_be_pasted_whole(arguments: str) -> None:
    script = "\n".join(f"{'p' * length} {arguments}" for length in (1, 2, 3, 76, 77, 78, 79))
    (page,) = read_pages(markdown_to_pdf(f"# Title\n\nBEGIN\n\n```sh\n{script}\n```\n\nEND", Language.EN))
    assert run_with_stubs(page.partition("BEGIN")[2].partition("END")[0]) == run_with_stubs(script)


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("name", PLAN.procedures)
def test_a_power_cut_is_on_the_page_of_its_warning(name: str, language: Language) -> None:
    for page in read_pages(render(name, language, "servers")[1]):
        assert "ForceOff" not in page.partition(words.CUTS_POWER.in_(language).strip("*"))[0]


def test_a_long_command_in_a_sentence_gets_its_own_lines() -> None:
    command = "program " + "'an argument' " * 12 + "last"
    (page,) = read_pages(markdown_to_pdf(f"# Title\n\nType (`{command}`), and wait.", Language.EN))
    assert run_with_stubs(copy_command(command, page)[0]) == run_with_stubs(command)


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("name", PLAN.procedures)
@pytest.mark.thorough
def test_all_text_has_ten_points_and_is_on_the_paper(name: str, language: Language) -> None:
    for page in pypdfium2.PdfDocument(render(name, language, "servers")[1]):
        for text in page.get_objects([pypdfium2.raw.FPDF_PAGEOBJ_TEXT]):
            assert text.get_font_size() >= 10
            assert text.get_bounds()[2] < page.get_width() - 28


@pytest.mark.parametrize("language", Language)
@pytest.mark.parametrize("name", PLAN.procedures)
def test_the_guarantees_are_on_the_last_page(name: str, language: Language) -> None:
    markdown, pdf = render(name, language, "servers")
    *steps, last_page = [re.sub(r"\s", "", page) for page in read_pages(pdf)]
    guarantees = re.findall(words.INSTRUCTIONS["guarantee"].in_(language).format("(.+)"), markdown)
    assert guarantees or name == "4.2-departments"
    for guarantee in guarantees:
        printed = re.sub(r"[\s`]", "", guarantee)
        assert printed in last_page
        assert printed not in "".join(steps)
