"""`lab plan paper`: the departments' paper packs, made from the plan."""

from __future__ import annotations

from pathlib import Path

import click

from lab.cli.bilingual import echo, lang_option, option
from lab.cli.output import write_new
from lab.core.errors import BadInput
from lab.core.settings import selected_site
from lab.core.text import Text
from lab.plan.catalogue import read_catalogue
from lab.plan.clause import Language
from lab.replica.site.loader import read_site


@click.command(
    help=Text(
        "Make printable paper packs: for each department a role card, and numbered forms with barcodes.\n\n"
        "Without DEPARTMENT, make the packs of all departments.",
        "生成可打印的手工单：每个科室一张岗位卡，以及带编号和条码的单据。\n\n不写 DEPARTMENT 则生成所有科室的。",
    ),
    epilog="Example: lab plan paper pharmacy --hours 4 --lang zh",
)
@click.argument("departments", nargs=-1, metavar="[DEPARTMENT]...")
@option(
    "--hours",
    default=4,
    show_default=True,
    help=Text("Busy hours that the forms must last for, 1 to 72.", "单据要够高峰时用几小时，1 至 72。"),
)
@option(
    "--first",
    default=1,
    show_default=True,
    help=Text("Number of the first form: continue where the last pack ended.", "起始编号：接着上一批往下编。"),
)
@lang_option(default="zh", show_default=True, help=Text("Language of the forms.", "单据的语言。"))
@option(
    "--font",
    default="",
    help=Text(
        "TrueType font with Chinese characters. [default: this machine's or the PDF reader's]",
        "含中文的 TrueType 字体。[默认：本机或 PDF 阅读器的字体]",
    ),
)
@option(
    "--out",
    type=click.Path(path_type=Path, file_okay=False),
    default=Path("paper"),
    show_default=True,
    help=Text("Folder to write to.", "输出目录。"),
)
def command(departments: tuple[str, ...], hours: int, first: int, lang: str, font: str, out: Path) -> None:
    """Write a PDF of paper forms for each department."""
    from lab.plan.paper.pack import pack_pdf

    catalogue, site = read_catalogue(), read_site(selected_site())
    if not site.forms:
        todo = Text(
            "Write `paper: registration`, or another role, into the first comment of one",
            "请在某项业务的首条注释中写上 `paper: registration` 或其他岗位",
        )
        raise BadInput(
            Text("No operation is written on paper", "没有使用手工单的业务"),
            where=f"{site.folder}/operations",
            todo=todo,
        )
    packs = {
        name: pack_pdf(catalogue, name, Language(lang), hours, first, font, forms=site.forms)
        for name in (departments or tuple(site.forms))
    }
    for name, pdf in packs.items():
        echo(write_new(out / f"{name}.pdf", pdf, force=True))
