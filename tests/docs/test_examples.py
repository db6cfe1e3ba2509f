"""The documents' examples, as far as that needs no replica; tests/replica performs the changes and rehearsals."""

import re
import shlex
from pathlib import Path

import click
import pytest

from lab.cli import cli
from lab.cli.commands.evidence import CommandGroupDefaultingToWrite
from lab.cli.commands.faults import CommandGroupDefaultingToList
from lab.core.settings import PROJECT
from lab.site.loader import check_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from lab.verify.change.planned import read_planned_change_file
from tests.docs.examples import blocks, save_examples

PATTERNS = ("README*.md", "docs/**/*.md", "lab/standin/*.md", "lab/standin/docs/*.md")
DOCUMENTS = [str(path.relative_to(PROJECT)) for pattern in PATTERNS for path in PROJECT.glob(pattern)]


def parse(words: list[str]) -> None:
    """Parse a command line. Raises click.UsageError for a command or an option that does not exist."""
    command: click.Command | None = cli
    while command:
        if isinstance(command, CommandGroupDefaultingToList) and not set(words) & set(command.commands):
            words = ["list", *words]
        if isinstance(command, CommandGroupDefaultingToWrite) and not set(words) & set(command.commands):
            words = ["write", *words]
        context = click.Context(command, **command.context_settings)
        _, words, _ = command.make_parser(context).parse_args(words)
        if not (words and isinstance(command, click.Group)):
            return
        _, command, words = command.resolve_command(context, words)


@pytest.mark.parametrize("document", sorted(DOCUMENTS))
def test_documented_command_lines_parse(document: str) -> None:
    in_lists = re.findall(r"^ +```\w*\n(.*?)^ +```", (PROJECT / document).read_text(), re.DOTALL | re.MULTILINE)
    for line in re.findall(r"^ *lab (.+?)(?:  .*)?$", "".join(blocks(document) + in_lists), re.MULTILINE):
        parse(shlex.split(line))


@pytest.mark.parametrize("line", ["verfy", "verify --agains HEAD", "--site x site chek"])
def test_a_wrong_command_line_is_detected(line: str) -> None:
    with pytest.raises(click.UsageError):
        parse(line.split())


def test_example_changes_are_valid(tmp_path: Path) -> None:
    changes = [
        read_planned_change_file(path)
        for path in save_examples("docs/how-to/verify.md", tmp_path)
        if "title:" in path.read_text()
    ]
    assert [change.is_irreversible for change in changes] == [False, False, False]


def test_example_operations_and_application_load_in_a_site(tmp_path: Path) -> None:
    create_site_folder_from_example(tmp_path, default_settings_for_new_site(tmp_path))
    (tmp_path / "application").mkdir()
    (tmp_path / "application" / "server.py").touch()
    for language, name in (("sql", "operations/pay.sql"), ("yaml", "site.yml")):
        with (tmp_path / name).open("a") as file:
            file.write(blocks("docs/how-to/site.md", language)[0])
    (tmp_path / "locustfile.py").write_text(blocks("docs/how-to/application.md", "python")[0])
    with (tmp_path / "site.yml").open("a") as file:
        file.write(
            next(block for block in blocks("docs/how-to/application.md", "yaml") if block.startswith("workload:"))
        )
    assert check_site(tmp_path).problems == []
