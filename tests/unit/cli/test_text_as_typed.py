"""Users' text stays text in the terminal, in suggested commands, in a new site.yml and in a pipeline's comment."""

import io
import os
import re
import shlex
import subprocess

import pytest
from markdown_it import MarkdownIt

from lab.cli.commands.drill.display import format_table
from lab.cli.options import Options
from lab.core.errors import BadInput
from lab.plan.production import ProductionServerSettings
from lab.results.report.table import print_table, wide_console
from lab.site.dump_file import require_safe_importable_dump
from lab.site.loader import read_site
from lab.site.scaffold import EXAMPLE, create_site_folder_from_example

NAME = "St Mary's (new) $1"


def test_a_table_shows_brackets_and_colons():
    text = "[red] [/backup] fe80::a:b:1"
    console = wide_console()
    console.file = io.StringIO()
    print_table(console, [text], [[text]])
    assert console.file.getvalue().count(text) == 2
    assert format_table([text], [[text]]).count(text) == 2


def test_a_suggested_command_has_the_site_as_one_argument(tmp_path, monkeypatch):
    monkeypatch.setattr("lab.cli.options.selected_site_folder", lambda: tmp_path / NAME)
    hint = Options().add_options_to_command_hints("`lab up`")
    assert shlex.split(hint.strip("`")) == ["lab", "--site", str(tmp_path / NAME), "up"]


def test_the_suggested_chmod_has_the_file_as_one_argument(tmp_path):
    file = tmp_path / NAME
    file.touch()
    file.chmod(0o644)
    with pytest.raises(BadInput) as refusal:
        ProductionServerSettings(name="a", group="dbservers", ansible_host="a").read_password("bmc", file)
    assert shlex.split(refusal.value.todo.split("`")[1]) == ["chmod", "600", str(file)]


def test_the_suggested_encryption_has_the_dump_as_one_argument(tmp_path):
    with pytest.raises(BadInput) as refusal:
        require_safe_importable_dump(tmp_path / NAME, "standin")
    command = re.search(r"-in .*\.enc", refusal.value.todo)[0]
    assert shlex.split(command) == ["-in", NAME, "-out", f"{NAME}.enc"]


def test_a_new_site_keeps_answers_that_yaml_knows_as_other_values(tmp_path):
    create_site_folder_from_example(tmp_path, {"name": "null", "owner": "NO", "rto_s": "1e1"})
    site = read_site(tmp_path)
    assert (site.name, site.owner) == ("null", "NO")
    assert "  rto_s: 10\n" in (tmp_path / "site.yml").read_text()


def test_a_pipelines_comment_shows_the_command_and_its_answer_as_text(tmp_path):
    answer = "```\n<b>*.dmp</b>\n"
    (tmp_path / "answer").write_text(answer)
    script = f"""
    mkdir -p .ci .venv/bin; cp {shlex.quote(str(EXAMPLE))}/.ci/job .ci; echo python environment: >Makefile
    echo 'shift; exec "$@"' >.venv/bin/sudo; echo 'cat answer' >.venv/bin/lab
    chmod +x .venv/bin/*; .ci/job verify '_new_/<a>*.yml'"""
    environment = {"PATH": f"{tmp_path}/.venv/bin:{os.environ['PATH']}"}
    subprocess.run(["bash", "-ec", script], cwd=tmp_path, env=environment, check=True)
    (block,) = MarkdownIt().parse((tmp_path / "verdict.md").read_text())
    assert block.content == f"$ lab verify _new_/<a>*.yml\n{answer}exit status 0\n"
