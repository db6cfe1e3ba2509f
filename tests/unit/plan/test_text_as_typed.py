"""A site's texts, names and accounts reach the reader of a runbook, and the shell, as they were typed."""

import re
import shlex
import subprocess
from dataclasses import replace

import pypdfium2
import pytest
import yaml
from hypothesis import given, strategies
from markdown_it import MarkdownIt

from lab.core.text import Language, Text
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import Instruction, ManualCommand
from lab.plan.commands import ProductionCommandFormatter, playbook_command
from lab.plan.files import ManualCommandEntry
from lab.plan.markdown import escape_name, escape_paragraphs, escape_sentence, unescape
from lab.plan.paper.runbook_pdf import markdown_to_pdf
from lab.plan.production import ProductionServerSettings
from lab.plan.runbook import Runbook

PLAN = read_emergency_plan()
MARKDOWN = MarkdownIt().enable(["table", "strikethrough"])
TEXTS = [
    "Copy /backup/*.dmp and /backup/*.log to <standby host>.",
    r"Open \\files\_old_\*.bak as CLINIC\admin, in D:" + "\\",
    "See [the list](page 2) | __all__ &amp; **/a/** #",
    "夜间 1:00~2:00 或 3:00~4:00，复制 *.dmp 到 <备用机>*",
    "# first\n- second\n===\n\n7. third\n\n    > fourth\n\n[a]: b\n\n| c | d |\n|---|---|\n\n``` e ```",
]


def squeeze(text):
    return re.sub(r"\s", "", text)


def render(markdown):
    """Return what a reader sees of Markdown."""
    parts = []
    for token in MARKDOWN.parse(markdown):
        parts += [child.content for child in token.children or () if child.type in ("text", "code_inline")]
    return squeeze("".join(parts))


def read_pdf(pdf):
    return "\n".join(page.get_textpage().get_text_bounded() for page in pypdfium2.PdfDocument(pdf))


def make_runbook(text, language=Language.EN):
    procedure = PLAN.procedure("3.1.2-appservers")
    step = replace(procedure.steps[0], text=text, hand=(Instruction("check", text, otherwise=text),))
    trigger = replace(procedure.clauses[0], text=text)
    excluded = replace(procedure.steps[1], struck=text)
    procedure = replace(procedure, first=text, back_out=text, clauses=(trigger, step, excluded))
    return Runbook(PLAN, procedure, language)


@pytest.mark.parametrize("text", TEXTS, ids=range(len(TEXTS)))
def test_a_text_is_shown_as_typed_in_markdown_and_pdf(text, tmp_path, monkeypatch):
    (tmp_path / "letterhead.yml").write_text(yaml.safe_dump({"call": {"en": text}}))
    runbook = make_runbook(Text(text, text), Language.EN if text.isascii() else Language.ZH)
    monkeypatch.setattr("lab.plan.letterhead.selected_site_folder", lambda: tmp_path)
    assert render(runbook.render_markdown()).count(squeeze(text)) == 8
    assert squeeze(read_pdf(runbook.render_pdf())).count(squeeze(text)) == 8


def test_a_title_is_shown_as_typed_in_the_heading_and_the_footer():
    runbook = make_runbook(Text("x", "x"))
    runbook = replace(runbook, procedure=replace(runbook.procedure, title=Text(TEXTS[0], TEXTS[0])))
    assert squeeze(TEXTS[0]) in render(runbook.render_markdown())
    assert squeeze(read_pdf(runbook.render_pdf())).count(squeeze(TEXTS[0])) == 2


@given(strategies.text("\\*_<>[]()|~$&#;:-+=.!a1医 \n"))
def test_any_text_is_rendered_as_typed(text):
    assert render(escape_paragraphs(text)) == squeeze(unescape(escape_paragraphs(text))) == squeeze(text)
    assert render("# " + escape_sentence(text)) == squeeze(text)
    assert render(f"| {escape_name(f'`{text}`')} |\n|---|") == squeeze(f"`{text}`")


@pytest.mark.parametrize(
    "text",
    [
        r"Copy C:\backup to HIS_PROOF [lab], if a < b & c > -1.",
        r"Type `ls *.dmp | grep \<a_`.",
        "**Service first.**\n\n(1) Call.",
    ],
)
def test_harmless_text_and_deliberate_markup_get_no_backslash(text):
    assert escape_paragraphs(text) == unescape(text) == text


def test_a_command_is_printed_whole_despite_an_empty_line():
    pdf = markdown_to_pdf('# Title\n\n```sh\nssh a "stop-a\n\nstop-b"\n```\n\nEnd', Language.EN)
    assert '#1.ssha"stop-astop-b"End' in squeeze(read_pdf(pdf))


def test_a_command_of_the_plan_keeps_its_spaces():
    run = "grep 'Jan  6' '/备份\u3000一'"
    assert ManualCommandEntry.model_validate({"run": f"{run}\n"}).run == run


def list_arguments_in_a_terminal(variables, command):
    """Paste a server's command into an interactive shell, in which ssh and curl only print their arguments."""
    server = ProductionServerSettings(name="db1", group="dbservers", ansible_host="192.0.2.11", **variables)
    line = ProductionCommandFormatter(server.name, server.groups, server).command_line(command).text
    script = f"""ssh() {{ printf '%s\\0' "$@"; }}; curl() {{ ssh "$@"; }}\n{line}\n"""
    shell = ["/bin/bash", "--norc", "-i"]
    environment = {"PATH": "/nonexistent", "HISTFILE": ""}
    result = subprocess.run(
        shell, input=script, env=environment, capture_output=True, text=True, start_new_session=True
    )
    return result.stdout.split("\0")[:-1]


@pytest.mark.parametrize("account", [r"CLINIC\admin", "o'neil", "Domain Admin", "svc$his", "管理员"])
def test_ssh_gets_the_account_as_typed(account):
    arguments = list_arguments_in_a_terminal({"accounts": {"root": account}}, ManualCommand((), "date"))
    assert arguments == ["-t", f"{account}@192.0.2.11", "sudo date"]


@pytest.mark.parametrize("run", ["wall 'Stop!now'", r'ls \\a "$HOME" `id` *.dmp'])
def test_ssh_gets_its_options_and_the_command_as_typed(run):
    options = {"ansible_ssh_common_args": '-o "User=a$b"\n-4'}
    arguments = list_arguments_in_a_terminal(options, ManualCommand((), run))
    assert arguments == ["-o", "User=a$b", "-4", "root@192.0.2.11", run]


def test_sudo_covers_every_line_of_a_sites_command():
    variables = {"accounts": {"root": "admin"}, "commands": {"systemctl stop": "stop-a\nstop-b"}}
    arguments = list_arguments_in_a_terminal(variables, ManualCommand((), "systemctl stop his"))
    assert shlex.split(arguments[-1]) == ["sudo", "sh", "-c", "stop-a\nstop-b"]


def test_curl_gets_the_address_of_the_bmc_as_typed():
    bmc = "https://192.0.2.21/redfish/v1/Systems/$1&(a)"
    arguments = list_arguments_in_a_terminal({"bmc": bmc}, ManualCommand((), power="On"))
    assert arguments[-1] == f"{bmc}/Actions/ComputerSystem.Reset"


def test_the_path_of_a_sites_playbook_is_one_argument(tmp_path):
    folder = tmp_path / "St Mary's"
    procedure = replace(PLAN.procedure("3.1-one-node"), own=folder)
    playbook = folder / "playbooks" / "3.1-one-node.yml"
    playbook.parent.mkdir(parents=True)
    playbook.write_text("[]")
    assert shlex.split(playbook_command(procedure, "clinic"))[-1] == str(playbook)
