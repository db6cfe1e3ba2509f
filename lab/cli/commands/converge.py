"""`lab converge`."""

import time
from dataclasses import asdict

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.text import COMMA, NEWLINE, _
from lab.provision.converge import ConvergeReport, converge
from lab.provision.hospital import SiteReplica


@click.command(
    help=_(
        "Apply the edited roles to the running servers, and keep the data.\n\n"
        "Name roles or groups to narrow that. A role that you name is applied even without an edit."
    ),
    epilog="\b\nExample:\n  lab converge\n  lab converge app_server --idempotence",
)
@click.argument("names", metavar="[ROLE|GROUP]...", nargs=-1)
@option("--idempotence", is_flag=True, help=_("Apply them again, and fail if a task changes something."))
@add_common_options("json")
def command(options: Options, names: tuple[str, ...], idempotence: bool) -> int:
    """Apply edited roles to the running servers. Return the exit status."""
    replica, begin = SiteReplica(options.load_saved_lab_settings()), time.monotonic()
    with progress(quiet=options.json) as say:
        report = converge(replica, names, say, idempotence=idempotence)
    lines = _describe(report, replica.settings.name, time.monotonic() - begin, idempotence)
    options.print_json_or_text({"lab": replica.settings.name, **asdict(report)}, NEWLINE.join(lines))
    return 1 if report.changed_again else 0


def _describe(report: ConvergeReport, lab: str, seconds: float, idempotence: bool) -> list[str]:
    lines: list[str] = [_("changed: {}").format(task) for task in report.changed]
    if report.playbook:
        text = _("lab {}: converged in {:.1f} s, with {}; changes: {}")
        lines.append(text.format(lab, seconds, report.playbook, len(report.changed)))
    elif report.roles:
        text = _("lab {}: converged in {:.1f} s; servers: {}, changes: {}")
        lines.append(text.format(lab, seconds, len(report.roles), len(report.changed)))
    else:
        lines.append(_("lab {}: no role of these servers was edited").format(lab))
    if report.outdated:
        text = _("still without the edit: {}. The next `lab up`, rehearsal or reset builds that")
        lines.append(text.format(COMMA.join(report.outdated)))
    if report.needs_new_data:
        lines.append(_("the initial data depend on the edit, and that needs a rebuild; the next rehearsal makes it"))
    lines += [_("not idempotent: {}").format(task) for task in report.changed_again]
    if idempotence and not report.changed_again:
        lines.append(_("idempotent: the second time changed nothing"))
    return lines
