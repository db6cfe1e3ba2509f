"""The `lab` command: a group of thin commands, one module each under lab/cli/commands."""

from __future__ import annotations

import importlib
import os
import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

import click

from lab.cli.bilingual import HELP_OPTION, Option, echo, localise_command, option, use_language
from lab.core.errors import LabError, wrap_unexpected_error
from lab.core.interruption import handle_sigterm_as_sigint
from lab.core.text import Text, local

# Each command is the `command` of the module of its name in lab/cli/commands, which is imported only when it is used.
GROUPS = {
    Text("Rehearse", "演练"): {
        "rehearse": Text("Rehearse the emergency plan on the replica.", "在副本上演练应急预案。"),
        "up": Text("Build and start the replica.", "构建并启动副本。"),
        "down": Text("Remove the replica.", "删除副本。"),
        "site": Text("Use your hospital instead of the sample.", "用贵院的系统代替示例医院。"),
    },
    Text("Verify", "验证"): {
        "verify": Text("Find out whether a change is safe.", "验证一项变更是否安全。"),
        "ready": Text(
            "Check, read-only, that the plan would work on your servers.", "只读检查预案在真实服务器上是否可行。"
        ),
        "evidence": Text("Write an exercise's papers for signing, or verify them.", "生成或核验供签字归档的演练材料。"),
        "due": Text("List the plan clauses that are overdue for a rehearsal.", "列出缺少最新演练证明的条款。"),
    },
    Text("Practise", "练习"): {
        "drill": Text("Practise recovering from a simulated outage.", "医院系统故障了，由你来恢复。"),
        "exercise": Text("Hold the yearly exercise with all departments.", "组织全院各科室参加年度应急演练。"),
        "faults": Text("List, inject or heal faults.", "列出、注入或清除故障。"),
        "shell": Text("Open a shell on a server.", "登录一台服务器。"),
    },
    Text("Look", "查看"): {
        "status": Text("Show the state of every server.", "查看各服务器的状态。"),
        "serve": Text("Watch the hospital in a browser.", "在浏览器中查看医院的实时状态。"),
        "report": Text("Show, compare or check stored runs.", "查看、比较或重新评判已保存的演练。"),
        "plan": Text("Show the plan; print its runbooks and paper forms.", "查看预案，打印手册和手工单据。"),
    },
    Text("Repair", "修复"): {
        "doctor": Text("Check that the lab can run on this machine.", "检查本机能否运行演练环境。"),
        "reset": Text("Restore the initial data and a healthy replica.", "恢复初始数据，使副本回到正常状态。"),
    },
}
LISTED = [name for group in GROUPS.values() for name in group]
# Earlier spellings of `report --check`, `faults inject`, `faults heal` and `plan paper`, which scripts may still use.
HIDDEN = ("check", "inject", "heal", "paper")
COMMANDS = {name: f"lab.cli.commands.{name}" for name in (*LISTED, *HIDDEN)}
COMMANDS["bench"] = "tests.bench.commands"  # for developers (`make bench`), and so in no group
HELP = Text(
    "Rehearse a hospital's IT emergency plan on a replica.\n\n\b\nExample:\n"
    "  lab rehearse    build the replica and rehearse the whole plan\n"
    "  lab down        remove the replica",
    "在副本上演练医院信息系统的应急预案。\n\n\b\n示例：\n"
    "  lab rehearse    构建副本并演练整个预案\n"
    "  lab down        删除副本",
)


class LazyGroup(click.Group):
    """A group that imports each command on first use, so that `lab --help` and completion stay fast."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        """Return the names of the visible commands."""
        return LISTED

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the help's command list in sections, without importing the commands."""
        for title, group in GROUPS.items():
            with formatter.section(local(title)):
                formatter.write_dl([(f"{name:8}", local(line)) for name, line in group.items()])

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        """Import and translate a command. Return None for an unknown name."""
        if cmd_name not in COMMANDS:
            return None
        sys.path.append(str(Path(__file__).parents[2]))  # the checkout, for tests/
        module = importlib.import_module(COMMANDS[cmd_name])
        return localise_command(module.command)


@click.group(cls=LazyGroup, help=HELP, context_settings={**HELP_OPTION, "max_content_width": 110})
@click.version_option(package_name="lab", cls=Option, help=Text("Show the version and exit.", "显示版本。"))
@option(
    "--site",
    type=click.Path(file_okay=False, exists=True, path_type=Path),
    envvar="LAB_SITE",
    help=Text(
        "Your hospital's folder, from `lab site new`. [default: $LAB_SITE, or the sample]",
        "贵院的目录（由 `lab site new` 生成）。[默认：$LAB_SITE，或示例医院]",
    ),
)
def cli(site: Path | None) -> None:
    """Select the site for the subcommand."""
    if site is not None:
        os.environ["LAB_SITE"] = str(site.resolve())  # child processes inherit it


def main(argv: list[str] | None = None) -> int | Any:
    """Run the `lab` command and return its exit status.

    0: success. 1: a failed rehearsal or an unhealthy host. 2: bad input, an error or no verdict. 130: interrupted.
    """
    if argv is None:
        handle_sigterm_as_sigint()
    with use_language(sys.argv[1:] if argv is None else argv):
        try:
            return _run(argv)
        except Exception as error:
            with suppress(OSError):  # standard error may be on the full disk too
                echo("lab: " + wrap_unexpected_error(error).line(), err=True)
            return 2
        finally:
            _drop_unwritable_output()


def _drop_unwritable_output() -> None:
    """Discard output that cannot be flushed, so that Python does not fail on it again at exit."""
    for stream in (sys.stdout, sys.stderr):
        try:
            stream.flush()
        except OSError:
            os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())


def _run(argv: list[str] | None) -> int:
    try:
        result = localise_command(cli).main(args=argv, standalone_mode=False)
        return result if isinstance(result, int) else 0
    except LabError as error:
        if error.log:
            echo(error.log, err=True)
        echo(f"lab: {_translate(argv, error.line())}", err=True)
        return error.exit_status
    except click.exceptions.Abort:
        echo(Text("lab: interrupted", "lab: 已中断"), err=True)
        return 130
    except click.ClickException as error:
        error.show()
        return 2
    except KeyboardInterrupt:
        echo(Text("lab: interrupted", "lab: 已中断"), err=True)
        return 130


def _translate(argv: list[str] | None, text: str) -> str:
    """Translate a message into the language that the command line selects."""
    from lab.cli.options import language_of  # slow to import

    return local(text, language_of(sys.argv[1:] if argv is None else argv))
