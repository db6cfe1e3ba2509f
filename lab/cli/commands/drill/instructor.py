"""The commands of instructors, and of those who write drills."""

from __future__ import annotations

from pathlib import Path

import click

from lab.cli.bilingual import echo, option
from lab.cli.commands.drill.course import available_drills
from lab.cli.commands.drill.display import table
from lab.cli.options import Options, lab_options
from lab.cli.output import FORCE, write_new
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.text import SEMICOLON, Text
from lab.plan.letterhead import hospital_name
from lab.replica.provision import Lab
from lab.training.drills import record, register, words
from lab.training.drills.drill import drill_named
from lab.training.drills.selftest import selftest
from lab.training.drills.state import DrillState


@click.command(
    help=Text(
        "For the instructor: the cause, and what was typed.\n\nThis access is noted in the training record.",
        "教员用：查看故障原因和学员输入的命令。\n\n查看会记入培训记录。",
    ),
    epilog="Example: lab drill look --instructor --add power-loss passive",
)
@option(
    "--instructor",
    is_flag=True,
    required=True,
    expose_value=False,
    help=Text("You are not the trainee.", "确认您不是学员本人。"),
)
@option("--add", nargs=2, metavar="FAULT TARGET", help=Text("Inject one more fault.", "再注入一个故障。"))
@option("--heal", nargs=2, metavar="FAULT SERVER", help=Text("Heal a fault.", "消除一个故障。"))
@lab_options("lang", "json")
def look(options: Options, add: tuple[str, str] | None, heal: tuple[str, str] | None) -> None:
    """Show the drill's faults and events, after injecting or healing a fault if asked."""
    drill_state = DrillState.of(options.stored_settings())  # leaves the trainee's notifications unread
    if add:
        drill_state.ask("add", fault=add[0], target=add[1])
    if heal and not drill_state.ask("heal", fault=heal[0], host=heal[1]):
        raise BadInput(Text("{1} does not have {0}", "{1} 没有故障 {0}").format(*heal))
    facts, events = drill_state.require(), drill_state.reveal()
    lines = [f"{facts['who']}: {facts['drill']}", *(words.timeline_line(facts["began"], event) for event in events)]
    options.show({**facts, "events": events}, words.LINES.join(lines))


@click.command(
    "register",
    help=Text("Show the training record, or write it as a PDF to sign.", "查看培训记录，或生成供签字的 PDF。"),
    epilog="Example: lab drill register --out record.pdf --lang zh",
)
@option("--who", default="", help=Text("Only this person's drills.", "只列此人的演练。"))
@option(
    "--out", type=click.Path(path_type=Path, dir_okay=False), help=Text("PDF file to write.", "要生成的 PDF 文件。")
)
@option(
    "--hospital",
    default="",
    help=Text("Its name. [default: the title in site.yml]", "医院名称。[默认：取自 site.yml 的 title]"),
)
@FORCE
@lab_options("lang", "json")
def register_(options: Options, who: str, out: Path | None, hospital: str, force: bool) -> None:
    """Print the training record, or write it as a PDF."""
    entries = register.entries(who)
    if not entries and (who or out):
        todo = Text("`lab drill register` lists all trainees", "`lab drill register` 可列出所有学员")
        raise BadInput(Text("No drill is on record", "没有演练记录"), where=who, todo=todo)
    rows = record.rows(entries)
    if out:
        output: str = write_new(
            out, record.record_pdf(entries, hospital or hospital_name(), options.language), force=force
        )
    else:
        output = table([head for head, _ in record.COLUMNS.values()], [list(row.values()) for row in rows])
        output += "\n" + record.CAUSE_VIEWED_NOTE if any("*" in row["passed"] for row in rows) else ""
    options.show({"record": rows}, output)


@click.command(
    "selftest",
    help=Text(
        "For authors: play drills through.\n\nThe solution must score 100, and the wrong actions must not solve it. "
        "Exit status: 0 all sound, 1 not.",
        "出题人用：自动试做演练。\n\n参考处置须得满分，错误做法不得算作解决。退出码：0 全部正常，1 有问题。",
    ),
    epilog="Example: lab drill selftest gone-quiet",
)
@click.argument("names", metavar="[DRILL]...", nargs=-1)
@lab_options("new", "json")
def selftest_(options: Options, names: tuple[str, ...]) -> int:
    """Play drills automatically, and report their problems."""
    drills = [drill_named(name, available_drills()) for name in names] or available_drills()
    lab, results = Lab(options.new_settings()), {}
    with progress(quiet=options.json) as say:
        for drill in drills:
            results[drill.id] = selftest(lab, drill, say)
            if not options.json:
                echo(f"{drill.id:24} " + (SEMICOLON.join(results[drill.id]) or Text("sound", "正常")))
    if options.json:
        options.show(results, "")
    return 1 if any(results.values()) else 0


COMMANDS = (look, register_, selftest_)
