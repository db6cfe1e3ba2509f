"""`lab site`: your hospital as a folder."""

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path
from shlex import quote

import click

from lab.cli.bilingual import echo, option
from lab.cli.site_check import (
    describe_procedures,
    describe_servers,
    find_plan_drill_and_form_errors,
    find_unknown_accepted_checkers,
)
from lab.cli.site_limits import describe_limits, warn_of_unused_limits
from lab.core.capabilities import CAPABILITIES
from lab.core.errors import BadInput
from lab.core.settings import selected_site_folder
from lab.core.text import COMMA, NEWLINE, _, escaped, local
from lab.plan.catalogue import read_emergency_plan
from lab.plan.commands import list_commands_without_equivalent
from lab.plan.limits import Limits
from lab.plan.production import describe_replica_shape, list_notes_on_inventory
from lab.rehearsal.obstacles import find_obstacles
from lab.rehearsal.suites.session import collect_rehearsals
from lab.schema.scripts.export_reader import PASSED_OVER, PRIVATE_VALUES, format_notes
from lab.schema.scripts.left_out import format_warnings
from lab.schema.scripts.missing_calls import warn_of_missing_calls
from lab.site.dump_file import is_data_pump_file_name
from lab.site.job_script import warn_of_outdated_job_script
from lab.site.loader import check_site, reuse_site
from lab.site.scaffold import (
    QUESTIONS,
    create_site_folder_for_application,
    create_site_folder_from_example,
    default_settings_for_new_site,
)
from lab.site.sensitive import find_private_files_open_to_git
from lab.site.site import Site
from lab.site.unused_files import list_unused_files
from lab.site.values import validate_site_value


@click.group(
    help=_("Rehearse with your hospital's schema, operations, addresses and limits instead of the sample's."),
    epilog="\b\nExample:\n  lab site new our-hospital\n  lab --site our-hospital rehearse",
)
def command() -> None:
    """Define `lab site`, whose subcommands create and validate a hospital's configuration folder."""
    pass


@command.command(
    "new",
    help=_(
        "Create FOLDER for your hospital.\n\n"
        "It holds a small working example for you to replace. Existing files are kept; .gitignore gets more rules."
    ),
    epilog="Example: lab site new our-hospital --yes",
)
@click.argument("folder", type=click.Path(file_okay=False, path_type=Path))
@option("--yes", is_flag=True, help=_("Accept every default without asking."))
@option(
    "--application",
    metavar="PATH|IMAGE",
    help=_("Instead of the example: a jar, war, tarball, folder or local Docker image."),
)
def create_example_site_folder(folder: Path, yes: bool, application: str | None) -> None:
    """Create a configuration folder for a hospital, and fill it with example files or with `application`.

    Ask the user for the main settings, unless `yes` is True.
    """
    answers = default_settings_for_new_site(folder)
    if not yes:
        proposals = answers | {"rto_s": f"{Limits.rto_s:g}"}
        answers = {name: _prompt_for_setting(name, proposal) for name, proposal in proposals.items()}
    if application:
        create_site_folder_for_application(folder, answers, application)
        echo(
            _("{}: complete `application` in site.yml, and add locustfile.py (docs/how-to/application.md)").format(
                folder
            )
        )
        return
    made = create_site_folder_from_example(folder, answers)
    echo(
        _("{}: {} files; put your own into schema/, operations/, checks/, plan/ and rehearsals/").format(
            folder, len(made)
        )
    )
    echo(_("`lab --site {} rehearse 3.1-one-node` rehearses with them").format(quote(str(folder))))


def _prompt_for_setting(name: str, default: str) -> str:
    def validate(json_values: str) -> str:
        try:
            validate_site_value("limits", {name: float(json_values)}) if name == "rto_s" else validate_site_value(
                name, json_values
            )
        except BadInput as error:
            raise click.BadParameter(local(error.format_one_line())) from None
        except ValueError:
            raise click.BadParameter(local(_("{!r} is not a number").format(json_values))) from None
        return json_values

    return str(click.prompt(local(QUESTIONS[name]), default=default, value_proc=validate))


@command.command(
    "check",
    help=_(
        "List what is missing or wrong in FOLDER.\n\n"
        "Default: the folder of --site, or the current one.\n\n"
        "Exit status: 0 no errors were found without a database, 2 something has to be corrected."
    ),
    epilog="Example: lab site check our-hospital",
)
@click.argument("folder", type=click.Path(file_okay=False, exists=True, path_type=Path), required=False)
def validate_site_folder(folder: Path | None) -> int:
    """Validate the files in a hospital's configuration folder, and print any errors.

    Return the exit status: 2 if there are errors, otherwise 0.
    """
    place = folder or selected_site_folder() or Path()
    site, left_out, problems = check_site(place)
    problems += find_plan_drill_and_form_errors(place.resolve(), site)
    problems += find_unknown_accepted_checkers(site.accept_unchecked)
    warnings = [*format_warnings(left_out), *_warn_of_private_values(site), *_warn_of_renamed_dumps(site)]
    warnings += warn_of_missing_calls(site.schema_statements if CAPABILITIES[site.engine].own_grammar else ())
    warnings += warn_of_outdated_job_script(place)
    for warning in warnings:
        echo(warning)
    if errors := dict.fromkeys([*problems, *find_private_files_open_to_git(place.resolve())]):
        with suppress(BadInput):  # the plan's own error is among the errors
            _print_unused_files(site, [*errors])  # such a file may be the cause, as sqlnet.ora for an unknown alias
        echo(NEWLINE.join(errors))
        return 2
    click.get_current_context().with_resource(reuse_site(site))
    site.validate_playbooks()
    not_tried = site.playbook.review(site.topology).not_tried if site.playbook else []
    for line in (*describe_servers(site), *map(_("warning: {}").format, not_tried)):
        echo(line)
    has_gaps = _print_warnings_about_production(place.resolve())
    has_unused_files = _print_what_is_not_used(site)
    collected = collect_rehearsals(site.folder, not_offered_too=True)
    rehearsals = [rehearsal for rehearsal in collected if not rehearsal.why_not_offered]
    unused_limits = warn_of_unused_limits(site, rehearsals)
    obstacles = find_obstacles(site)
    echo(
        NEWLINE.join(
            [*describe_procedures(site, collected, obstacles), *describe_limits(site, rehearsals), *unused_limits]
        )
    )
    counted = {
        _("scripts"): site.schema,
        _("operations", context="commands"): (*site.operations, *site.lookups),
        _("checks"): site.questions,
        _("tests of servers"): site.tests,
        _("rehearsals"): rehearsals,
    }
    summary = COMMA.join(_("{} {}").format(len(things), what) for what, things in counted.items())
    if site.connection:
        echo(NEWLINE.join(site.connection.describe()))
    if (
        warnings
        or not_tried
        or unused_limits
        or obstacles
        or has_gaps
        or has_unused_files
        or (site.connection and (site.connection.list_weaknesses() or site.connection.malformed_entries))
    ):
        echo(_("{}: {}; no errors found (checked without a database), but see the warnings").format(site.name, summary))
    else:
        echo(_("{}: {}; no problems found (checked without a database)").format(site.name, summary))
    echo(
        _("No SQL has run yet. `lab --site {} up` shows what loads, and whether the operations work").format(
            quote(str(place))
        )
    )
    return 0


def _warn_of_private_values(site: Site) -> list[str]:
    skipped = (statement for statement in site.schema_statements if statement.reason_not_to_run)
    files = sorted({statement.path.name for statement in skipped if PRIVATE_VALUES.search(statement.sql)})
    message = _("warning: schema/{}: it has passwords, or statistics with real values. Remove them; for impdp, use {}")
    return [message.format(escaped(file), "exclude=STATISTICS,USER,DB_LINK") for file in files]


def _warn_of_renamed_dumps(site: Site) -> list[str]:
    """Warn of each dump that is imported under another name than its own."""
    unread = _("warning: schema/{}: not checked for code that names its owner, which REMAP_SCHEMA does not change")
    is_renamed = site.exported.upper() not in ("", site.owner.upper())
    return [unread.format(escaped(dump.name)) for dump in site.schema if is_renamed and is_data_pump_file_name(dump)]


def _print_warnings_about_production(site: Path) -> bool:
    """Print what the lab ignores in the description of the servers, and what the runbooks lack. Return if any."""
    inventory = site / "production"
    if not inventory.is_dir():
        return False
    warnings = list_notes_on_inventory(inventory)
    if describe_replica_shape(inventory):
        warnings.append(_("To give the replica your own servers, see docs/how-to/own-servers.md."))
    for run in list_commands_without_equivalent(inventory, read_emergency_plan(site_plan=site / "plan")):
        warnings.append(_("The runbooks lack your command for `{}`. Give it its own key in `commands`.").format(run))
    for warning in warnings:
        echo(_("warning: {}").format(warning))
    return bool(warnings)


def _print_what_is_not_used(site: Site) -> bool:
    """Print the statements of schema/ that are never run, and the unused files. Return whether there is such a file."""
    skipped = (statement for statement in site.schema_statements if statement.reason_not_to_run)
    for note in format_notes((statement, PASSED_OVER.format(statement.reason_not_to_run)) for statement in skipped):
        echo(note)
    return _print_unused_files(site)


def _print_unused_files(site: Site, problems: Sequence[str] = ()) -> bool:
    """Print the files that the lab does not read. Return whether there is one. Raises BadInput."""
    for name in (unused := list_unused_files(site, problems)):
        echo(_("warning: {}: the lab does not read this. See docs/reference/site-folder.md").format(escaped(name)))
    return bool(unused)
