"""`lab plan paper`: the departments' paper packs, made from the plan."""

from pathlib import Path

import click

from lab.cli.bilingual import echo, lang_option, option
from lab.cli.output import write_new_file
from lab.core.errors import BadInput
from lab.core.settings import selected_site_folder
from lab.core.text import _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import Language


@click.command(
    help=_(
        "Make printable paper packs: for each department a role card, and numbered forms with barcodes.\n\n"
        "Without DEPARTMENT, make the packs of all departments."
    ),
    epilog="Example: lab plan paper pharmacy --hours 4 --lang zh",
)
@click.argument("departments", nargs=-1, metavar="[DEPARTMENT]...")
@option("--hours", default=4, show_default=True, help=_("Busy hours that the forms must last for, 1 to 72."))
@option(
    "--first", default=1, show_default=True, help=_("Number of the first form: continue where the last pack ended.")
)
@lang_option(default="zh", show_default=True, help=_("Language of the forms."))
@option(
    "--font", default="", help=_("TrueType font with Chinese characters. [default: this machine's or the PDF reader's]")
)
@option(
    "--out",
    type=click.Path(path_type=Path, file_okay=False),
    default=Path("paper"),
    show_default=True,
    help=_("Folder to write to."),
)
def command(departments: tuple[str, ...], hours: int, first: int, lang: str, font: str, out: Path) -> None:
    """Write a PDF of paper forms for each department."""
    from lab.plan.paper.pack import render_department_forms_pdf  # slow to import
    from lab.site.loader import read_site

    catalogue, site = read_emergency_plan(), read_site(selected_site_folder())
    if not site.paper_forms_by_role:
        todo = _("Write `paper: registration`, or another role, into the first comment of one")
        raise BadInput(_("No operation is written on paper"), where=f"{site.folder}/operations", todo=todo)
    packs = {
        name: render_department_forms_pdf(
            catalogue, name, Language(lang), hours, first, font, forms=site.paper_forms_by_role
        )
        for name in (departments or tuple(site.paper_forms_by_role))
    }
    for name, pdf in packs.items():
        echo(write_new_file(out / f"{name}.pdf", pdf, force=True))
