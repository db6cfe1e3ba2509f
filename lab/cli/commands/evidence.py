"""`lab evidence`."""

import json
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import TYPE_CHECKING

import click

from lab.cli.bilingual import echo, option
from lab.cli.commands.check import TRUST
from lab.cli.options import Options, add_common_options
from lab.cli.output import convert_os_errors_to_bad_input
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.settings import WORKING_FOLDER, override_settings, selected_site_folder
from lab.core.text import _, escaped, labelled
from lab.results.measurement import is_measurement
from lab.results.report.table import print_verdicts
from lab.results.seal.runs import SEAL_DISCLAIMER
from lab.results.verdict import EXIT_STATUS
from lab.training.dossier import selection
from lab.training.dossier.manifest import FIRST_RELEASE
from lab.training.dossier.verification import DossierVerificationResult, verify_signatures_and_verdicts
from lab.training.dossier.words import LINES, format_message

if TYPE_CHECKING:
    from lab.training.dossier.due import ValidRunCriteria

FOLDER = click.Path(file_okay=False, path_type=Path)
EXISTING_FOLDER = click.Path(file_okay=False, exists=True, path_type=Path)


class CommandGroupDefaultingToWrite(click.Group):
    """A command group that runs its subcommand `write` if the user names no subcommand."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Parse the arguments, with `write` as the default subcommand."""
        chosen = {*self.commands, *ctx.help_option_names} & set(args)
        return super().parse_args(ctx, args if chosen else ["write", *args])


@click.group(
    cls=CommandGroupDefaultingToWrite,
    help=_(
        "Write the papers of an exercise to sign and file, or verify them.\n\n`lab evidence [RUN]... [--day]` "
        "is short for `lab evidence write`. See docs/how-to/training.md."
    ),
    epilog="Example: lab evidence --day --lang zh",
)
def command() -> None:
    """Define `lab evidence`, whose subcommands write and verify the audit documents of runs."""
    pass


@command.command(
    "write",
    help=_(
        "Write Word forms, one PDF and the sealed records.\n\nRUN is as for `lab report`. Default: the newest "
        "rehearsal or drill. Exit status: 0 written, whatever the verdicts; 2 bad input, or a run is not "
        "sealed or was changed."
    ),
    epilog="Example: lab evidence 3.1-one-node --out dossier",
)
@click.argument("runs", metavar="[RUN]...", nargs=-1)
@option("--day", is_flag=True, help=_("All runs of the last day that has any."))
@option("--date", type=click.DateTime(["%Y-%m-%d"]), help=_("All runs of this day."))
@option("--out", type=FOLDER, help=_("A new folder. [default: in runs/evidence]"))
@option("--forms", type=EXISTING_FOLDER, help=_("Your details and letterhead. [default: forms]"))
@TRUST
@add_common_options("json")
def write_audit_evidence_folder(
    options: Options,
    runs: tuple[str, ...],
    day: bool,
    date: datetime | None,
    out: Path | None,
    forms: Path | None,
) -> int:
    """Write an evidence folder for the selected runs: Word forms, a PDF and digitally signed records."""
    from lab.training.dossier import writer  # slow to import, and `verify` needs none of these
    from lab.training.dossier.measurements import write_measurement_dossier

    if runs and (day or date):
        raise BadInput(_("Name runs or a day, not both"), todo=_("For an earlier day, use --date"))
    with convert_os_errors_to_bad_input(), progress(quiet=options.json) as say:
        chosen = (
            selection.select_runs_by_day(date.date() if date else None)
            if day or date
            else selection.select_runs_by_name(runs)
        )
        out, forms = out or writer.unused_dossier_path(chosen), forms or site_forms_folder()
        dossier = (
            write_measurement_dossier(chosen, out, forms, say)
            if is_measurement(chosen[0].run)
            else writer.write_signed_audit_documents(chosen, out, forms, _criteria(options, chosen[-1].run.engine), say)
        )
    answer = {"folder": str(out), "pdf": str(out / writer.PDF), "fingerprint": dossier.signer, "digest": dossier.digest}
    witness = _("key fingerprint: {}\ndigest of the records: {}").format(dossier.signer, dossier.digest)
    options.print_json_or_text(
        answer,
        LINES.join(
            [
                dossier.result_summary,
                witness,
                SEAL_DISCLAIMER,
                _("folder: {}\nto print and sign: {}").format(out, out / writer.PDF),
            ]
        ),
    )
    return 0


@command.command(
    "verify",
    help=_(
        "Check the seals and judge the runs again, offline.\n\nFOLDER is a dossier. Exit "
        "status: 0 intact and of confirmed origin, whatever the verdicts; 1 changed or not sealed; 2 bad input, the "
        "origin is not confirmed, or a run is judged differently today and no --digest was given."
    ),
    epilog="Example: lab evidence verify dossier --digest DIGEST",
)
@click.argument("folder", type=EXISTING_FOLDER)
@option(
    "--fingerprint",
    "--digest",
    "witnessed",
    multiple=True,
    help=_("The key's fingerprint or the records' digest, from the hand-signed sign-in sheet."),
)
@option("--json", "as_json", is_flag=True, help=_("Print the answer as JSON."))
def verify_evidence_signatures(folder: Path, witnessed: tuple[str, ...], as_json: bool) -> int:
    """Check that an evidence folder has not changed since it was digitally signed.

    Return the exit status: 0 if the folder is verified, 1 if it was changed, and 2 if a forgery could look the same.
    """
    with convert_os_errors_to_bad_input():
        result = verify_signatures_and_verdicts(folder.absolute(), witnessed)
    if as_json:
        answer = {"intact": not result.problems, **vars(result)}
        answer["verdicts"] = [verdict.as_dict() for verdict in result.verdicts]
        answer["judged_differently"] = {name: change.as_dict() for name, change in result.judged_differently.items()}
        echo(json.dumps(answer, ensure_ascii=False, indent=1, default=sorted))
    elif result.problems:
        echo(LINES.join([*result.problems, _("NOT VERIFIED: this is not what was sealed.")]))
    else:
        print_verdicts(result.verdicts)
        echo(LINES.join([*_format_drill_scores_and_signers(result), *_format_conclusion(result)]))
    return EXIT_STATUS[result.outcome]


@command.command(
    "init",
    help=_(
        "Make a letterhead and a file of details for you to edit.\n\nFOLDER is forms in your site's folder or "
        "the checkout, unless you name another."
    ),
    epilog="Example: lab evidence init",
)
@click.argument("folder", type=FOLDER, required=False)
def create_letterhead_and_details(folder: Path | None) -> int:
    """Create a letterhead template and a file for the hospital's details, for the user to edit."""
    from lab.training.dossier import writer  # slow to import

    with convert_os_errors_to_bad_input():
        for path, new in writer.create_default_details_and_letterhead(folder or site_forms_folder()).items():
            echo((_("written: ") if new else _("kept as it is: ")) + str(path))
    return 0


def site_forms_folder() -> Path:
    """Return the folder of the hospital's details and letterhead."""
    return (selected_site_folder() or WORKING_FOLDER) / "forms"


def _criteria(options: Options, engine: str) -> ValidRunCriteria:
    from lab.training.dossier.due import ValidRunCriteria  # slow to import

    return ValidRunCriteria(override_settings(options.settings_for_new_lab(), engine=engine))


def _format_drill_scores_and_signers(result: DossierVerificationResult) -> Iterator[str]:
    for drill in result.drills:
        yield _("The table judges the data only. The drill of {}: {} points, {}").format(
            *(escaped(str(drill[key])) for key in ("who", "points")),
            format_message("outcome.pass" if drill["passed"] else "outcome.fail"),
        )
    yield _("key fingerprint: {}\ndigest of the records: {}").format(result.signer, result.digest)
    for release, digest in result.earlier_digests.items():
        yield _("digest on a sheet of release {}: {}").format(release, digest)
    yield from (
        _("runs were first sealed with another key: {}").format(key)
        for key in sorted(result.first_signers - {result.signer})
    )
    yield SEAL_DISCLAIMER


def _format_conclusion(result: DossierVerificationResult) -> Iterator[str]:
    for name, change in result.judged_differently.items():
        yield labelled(escaped(name), change.describe(is_sealed=True))
    if result.digest_confirmed and not result.origin_confirmed:
        yield _(
            "INTACT, but its ORIGIN IS NOT CONFIRMED: a digest of release {} does not cover the key. "
            "Add --fingerprint from the same sheet."
        ).format(FIRST_RELEASE)
    elif not result.judged_differently:
        yield format_message("verify.ok" if result.origin_confirmed else "verify.compare")
    elif result.digest_confirmed:
        yield _("VERIFIED: it has the digest of the signed sheet. Only today's checkers judge it differently.")
    else:
        yield _(
            "INTACT, but NOT CONFIRMED: a verdict that was edited and sealed again would look the same. "
            "Pass the digest of the hand-signed sign-in sheet with --digest."
        )
