"""`lab site`: your hospital as a folder."""

from __future__ import annotations

from pathlib import Path
from shlex import quote

import click

from lab.cli.bilingual import echo, option
from lab.cli.site_check import plan_problems
from lab.core.errors import BadInput
from lab.core.settings import selected_site
from lab.core.text import COMMA, NEWLINE, Text, local
from lab.rehearsal.suites.session import collect_rehearsals
from lab.replica.site.loader import problems, read_site
from lab.replica.site.scaffold import QUESTIONS, default_answers, make_site
from lab.replica.site.values import read_value


@click.group(
    help=Text(
        "Rehearse with your hospital's schema, operations, addresses and limits instead of the sample's.",
        "用贵院的表结构、业务、地址和时限代替示例医院进行演练。",
    ),
    epilog="\b\nExample:\n  lab site new our-hospital\n  lab --site our-hospital rehearse",
)
def command() -> None:
    """Group the commands for a site's folder."""
    pass


@command.command(
    help=Text(
        "Create FOLDER for your hospital.\n\n"
        "It holds a small working example for you to replace. Existing files are never changed.",
        "为贵院生成目录 FOLDER。\n\n其中带有一个可直接运行的小示例，请换成贵院的文件。已有的文件不会被改动。",
    ),
    epilog="Example: lab site new our-hospital --yes",
)
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@option("--yes", is_flag=True, help=Text("Accept every default without asking.", "不提问，全部使用默认值。"))
def new(folder: Path, yes: bool) -> None:
    """Create a site's folder from the example."""
    answers = default_answers(folder)
    if not yes:
        answers = {name: _ask(name, proposal) for name, proposal in answers.items()}
    made = make_site(folder, answers)
    echo(
        Text(
            "{}: {} files; put your own into schema/, operations/, checks/, plan/ and rehearsals/",
            "{}：已生成 {} 个文件；请把贵院的文件放入 schema/、operations/、checks/、plan/ 和 rehearsals/",
        ).format(folder, len(made))
    )
    echo(
        Text(
            "`lab --site {} rehearse 3.1-one-node` rehearses with them",
            "然后运行 `lab --site {} rehearse 3.1-one-node`",
        ).format(quote(str(folder)))
    )


def _ask(name: str, proposal: str) -> str:
    def validate(answer: str) -> str:
        try:
            read_value("limits", {name: float(answer)}) if name == "rto_s" else read_value(name, answer)
        except BadInput as error:
            raise click.BadParameter(local(error.line())) from None
        except ValueError:
            raise click.BadParameter(local(Text(f"{answer!r} is not a number", f"{answer!r} 不是数字"))) from None
        return answer

    return str(click.prompt(local(QUESTIONS[name]), default=proposal, value_proc=validate))


@command.command(
    help=Text(
        "List what is missing or wrong in FOLDER.\n\n"
        "Default: the folder of --site, or the current one.\n\n"
        "Exit status: 0 it can be used, 2 something has to be corrected.",
        "逐行列出 FOLDER 中缺少或有误的内容。\n\n"
        "默认检查 --site 指定的目录或当前目录。\n\n"
        "退出码：0 可以使用，2 需要修改。",
    ),
    epilog="Example: lab site check our-hospital",
)
@click.argument("folder", type=click.Path(file_okay=False, exists=True, path_type=Path), required=False)
def check(folder: Path | None) -> int:
    """Validate a site's folder. Return 2 if it has problems."""
    place = folder or selected_site() or Path()
    if errors := dict.fromkeys([*problems(place), *plan_problems(place.resolve())]):
        echo(NEWLINE.join(errors))
        return 2
    site = read_site(place)
    site.review_playbooks()
    counted = {
        Text("scripts", "脚本"): site.schema,
        Text("operations", "业务"): site.operations,
        Text("checks", "检查"): site.questions,
        Text("tests of servers", "服务器测试"): site.tests,
        Text("rehearsals", "演练"): collect_rehearsals(site.folder),
    }
    summary = COMMA.join(Text("{} {}", "{} 个{}").format(len(things), what) for what, things in counted.items())
    echo(
        Text("{}: {}; no problems found (checked without a database)", "{}：{}；未发现问题（未连接数据库）").format(
            site.name, summary
        )
    )
    return 0
