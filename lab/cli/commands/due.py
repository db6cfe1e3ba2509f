"""`lab due`."""

from collections.abc import Iterator, Sequence
from pathlib import Path

import click

from lab.cli.bilingual import echo, option
from lab.cli.commands.check import TRUST
from lab.cli.options import Options, add_common_options
from lab.cli.output import convert_os_errors_to_bad_input
from lab.core.errors import BadInput
from lab.core.text import COLON, _
from lab.plan.catalogue import read_emergency_plan
from lab.training.dossier import due
from lab.training.dossier.words import LINES, format_date, format_message, join_unique


@click.command(
    help=_(
        "List the plan clauses that are overdue for a rehearsal.\n\nEach needs a sealed run that passed within the "
        "last year, with this plan and this configuration. Exit status: 0 nothing is due, 1 something is, 2 "
        "bad input."
    ),
    epilog="Example: lab due --calendar rehearsals.ics",
)
@option(
    "--days",
    type=click.IntRange(1, 3650),
    default=due.YEAR_DAYS,
    show_default=True,
    help=_("Days until a rehearsed clause is due again."),
)
@option("--metrics", is_flag=True, help=_("Print Prometheus' text format."))
@option(
    "--calendar",
    type=click.Path(dir_okay=False, path_type=Path),
    help=_("Also write the due dates to this iCalendar file."),
)
@TRUST
@add_common_options("kind", "inventory", "json")
def command(options: Options, days: int, metrics: bool, calendar: Path | None) -> int:
    """List the clauses of the emergency plan that are overdue for a rehearsal.

    Return the exit status: 1 if a clause is overdue, otherwise 0.
    """
    fresh = due.ValidRunCriteria(options.settings_for_new_lab(), days)
    with convert_os_errors_to_bad_input():
        proofs = fresh.overdue_status_per_clause()
        if calendar:
            _write_calendar_file(calendar, due.build_due_date_calendar(proofs, fresh.settings.name, fresh.now))
    if metrics:
        echo(due.format_prometheus_metrics(proofs, fresh.settings.engine, fresh.now.date()))
    else:
        rows = {
            proof.clause.id: {"due": proof.why or None, "run": proof.run, "until": proof.until and str(proof.until)}
            for proof in proofs
        }
        options.print_json_or_text(
            {"engine": fresh.settings.engine, "clauses": rows},
            LINES.join(_format_overdue_rehearsal_lines(proofs, fresh)),
        )
    return 1 if any(proof.why for proof in proofs) else 0


def _write_calendar_file(path: Path, calendar: bytes) -> None:
    if path.exists() and path.stat().st_size and due.PRODUCT.encode() not in path.read_bytes():
        what = _("The file exists, and is not a calendar of `lab due`")
        raise BadInput(what, where=str(path), todo=_("Name a new one"))
    path.write_bytes(calendar)
    echo(_("calendar: ") + str(path), err=True)


def _format_overdue_rehearsal_lines(
    statuses: Sequence[due.ClauseRehearsalStatus], criteria: due.ValidRunCriteria
) -> Iterator[str]:
    for name, group in due.group_by_procedure(statuses).items():
        stale = [proof for proof in group if proof.why]
        state = (
            format_message("due.some", len(stale), len(group))
            if stale
            else format_message("due.fresh", format_date(due.next_rehearsal_due_date(group, criteria.now.date())))
        )
        yield f"{name:24}" + read_emergency_plan().title(name) + COLON + state
        for why in dict.fromkeys(proof.why for proof in stale):
            ids = [proof.clause.id for proof in stale if proof.why == why]
            yield (
                "    "
                + format_message(f"due.{why}")
                + COLON
                + (_("all") if len(ids) == len(group) else join_unique(ids))
            )
    count = sum(bool(proof.why) for proof in statuses)
    yield format_message("due.total" if count else "due.nothing", count, len(statuses), criteria.settings.engine)
