"""The `lab-emergency` command (`python -m lab.services.emergency`): nightly copy, activation and merge."""

from __future__ import annotations

import signal
import sys
import time
from dataclasses import asdict, replace
from pathlib import Path

import click

from lab.core.digest import short_hash
from lab.core.errors import BadInput
from lab.core.plugins import DEFAULT_SITE, load_plugin
from lab.core.text import translations
from lab.services.emergency import declaration
from lab.services.emergency.backup_proof import BackupProof, parse_import_command
from lab.services.emergency.business import (
    CALL_TIMEOUT_S,
    MERGE_GROUP_SIZE,
    EmergencyDbActivationStep,
    EmergencyPlugin,
    UnresolvedMergeConflict,
)
from lab.services.emergency.checksums import describe_checksum_mismatch
from lab.services.emergency.commands import Deadline
from lab.services.emergency.copies import read_database_copy_catalog, utc_now, without_checksums
from lab.services.emergency.facts import open_connection, read_schema_statistics
from lab.services.emergency.merge_script import MERGE_SCRIPT, run_merge_script
from lab.services.emergency.nightly import NightlyCopyJob
from lab.services.emergency.notification import read_saved_alarm_message
from lab.services.emergency.output import convert_database_errors, print_json, run_command_line
from lab.services.emergency.own import replay_operations_in_main_database
from lab.services.emergency.settings import PATH, TRANSFER_MODES, EmergencySettings, read_settings
from lab.services.emergency.watchdog import alarm_if_nightly_copy_missing


@click.group(epilog="Example: lab-emergency status")
@click.option("--settings", type=click.Path(path_type=Path), default=PATH, show_default=True, help="Settings file.")
@click.pass_context
def cli(context: click.Context, settings: Path) -> None:
    """Manage the outpatient emergency server (plan 3.2.1). Every command can be repeated after a failure."""
    context.obj = read_settings(settings)


@cli.command("nightly", epilog="Example: lab-emergency nightly --way straight")
@click.option(
    "--way", type=click.Choice(TRANSFER_MODES), help="How the dump is transferred. [default: as the settings say]"
)
@click.option(
    "--confirm-deletion",
    "tables",
    metavar="TABLE",
    multiple=True,
    help="Make no copy. End the warning about this table's lost rows, and give up the copy from before.",
)
@click.pass_obj
def run_nightly_database_copy(settings: EmergencySettings, way: str | None, tables: tuple[str, ...]) -> None:
    """Copy the main database: export, copy, import, verify, switch. Prints the new copy as JSON.

    After a failure the previous copy stays in use, `status` shows an alarm, and the exit status
    is 2.
    """
    run_settings = replace(settings, way=way or settings.way)
    job = NightlyCopyJob(run_settings, lambda stage: click.echo(f"nightly: {stage}", err=True))
    if tables:
        print_json(asdict(job.confirm_deletion(tables), dict_factory=without_checksums))
    else:
        print_json(asdict(job.run(), dict_factory=without_checksums))


@cli.command("status", epilog="Example: lab-emergency status")
@click.option("--verify", is_flag=True, help="Also check that the copy has not changed since it was verified.")
@click.pass_obj
def print_emergency_server_status(settings: EmergencySettings, verify: bool) -> None:
    """Show the copies, the last alarm, and whether the system is in use, as JSON.

    Exit status 1: there is a problem.
    """
    now = utc_now()
    copies, opening = (
        read_database_copy_catalog(settings.state),
        declaration.read_last_emergency_activation(settings.state),
    )
    problems = copies.list_problems(settings, now) + copies.describe_lost_rows()
    if verify and copies.current and (opening is None or opening.merged):
        problems += filter(None, [describe_checksum_mismatch(settings, copies.current)])
        if not copies.current.checksums:
            problems.append(f"{copies.current.schema} has no checksums, so it was not checked. Make a new copy")
    age = round(copies.current.age(now).total_seconds(), 1) if copies.current else None
    summary = {"age_s": age, "concerns": problems, "opening": opening.as_dict() if opening else None}
    print_json(
        {
            **asdict(copies, dict_factory=without_checksums),
            **summary,
            "notice": read_saved_alarm_message(settings.state),
            "zh": translations(problems),
        }
    )
    sys.exit(1 if problems else 0)


@cli.command("prove", epilog="Example: lab-emergency prove impdp dumpfile=backup-20270102-1530.dmp ...")
@click.argument("command", nargs=-1, required=True)
@click.pass_obj
def prove_main_backup(settings: EmergencySettings, command: tuple[str, ...]) -> None:
    """Fetch a backup from the main server, keep it, and prove it with the runbook's impdp command. Prints JSON.

    Once it is proved, old backups are deleted; the previous proved one stays on this server.

    Exit status 1: not proved; keep the dump. 2: the backup is bad.
    """
    name = parse_import_command(command, settings.owner)
    for number in (signal.SIGHUP, signal.SIGTERM):  # so that the schema with the patients' data is still dropped
        signal.signal(number, signal.default_int_handler)
    figures = BackupProof(settings, name, Deadline(time.monotonic() + settings.limit_hours * 3600)).run()
    print_json(figures)
    if reason := figures.get("not_proved"):
        click.echo(f"lab-emergency: {name} is not proved: {reason}", err=True)
        sys.exit(1)


@cli.command("watch", epilog="Example: lab-emergency watch")
@click.pass_obj
def check_nightly_copy_exists(settings: EmergencySettings) -> None:
    """Check that last night's copy exists. This detects a nightly job that never started.

    Exit status 1: the copy is missing; an alarm is raised and sent.
    """
    reason = alarm_if_nightly_copy_missing(settings, utc_now())
    print_json({"missed": reason})
    sys.exit(1 if reason else 0)


@cli.command("facts", epilog="Example: lab-emergency facts")
@click.pass_obj
def print_database_copy_statistics(settings: EmergencySettings) -> None:
    """Show the current copy's object, column and operation counts and its last operation's time, as JSON."""
    copy = read_database_copy_catalog(settings.state).current
    if copy is None:
        raise BadInput("There is no verified copy", todo="lab-emergency nightly")
    with convert_database_errors(settings), open_connection(settings.dsn, copy.schema, settings.password) as connection:
        print_json(
            {
                "schema": copy.schema,
                "moment": copy.moment,
                **asdict(read_schema_statistics(connection, settings.own.ledger)),
            }
        )


@cli.command("declare", epilog="Example: lab-emergency declare --by Zhao")
@click.option("--by", "who", required=True, help="Who declares it, for the record.")
@click.option("--accept-copy", default="", help="Use this copy in spite of its known problems.")
@click.option("--main-is-up", is_flag=True, help="Declare it although the main database answers.")
@click.pass_obj
def declare_emergency_system_in_use(settings: EmergencySettings, who: str, accept_copy: str, main_is_up: bool) -> None:
    """Declare the use of the emergency system, and record who declared it and with which copy.

    If the copy was changed after it was verified, the newest unchanged one is used instead.
    """
    opening = declaration.declare_emergency_and_select_copy(
        settings, who, accept_copy=accept_copy, main_is_up=main_is_up
    )
    for problem in opening.overridden:
        click.echo(f"warning: {problem}", err=True)
    print_json(opening.as_dict())


def _add_activation_command(step: EmergencyDbActivationStep, help_text: str) -> None:
    @cli.command(step.value if step is not EmergencyDbActivationStep.SEQUENCES else "raise-sequences", help=help_text)
    @click.pass_obj
    def command(settings: EmergencySettings) -> None:
        with convert_database_errors(settings):
            print_json(asdict(declaration.run_activation_step(settings, step)))


_add_activation_command(EmergencyDbActivationStep.EMPTY, "Empty the tables that record the day's business.")
_add_activation_command(EmergencyDbActivationStep.SEQUENCES, "Raise every sequence by 100,000, each once.")
_add_activation_command(
    EmergencyDbActivationStep.OPEN, "Mark new rows, and allow the application to start. Example: lab-emergency open"
)


@cli.command("close", epilog="Example: lab-emergency close")
@click.pass_obj
def close_emergency_command(settings: EmergencySettings) -> None:
    """Close the emergency system, so that its application cannot start again.

    You must stop the application before you run this command.
    """
    print_json(declaration.close_emergency_system(settings).as_dict())


@cli.command("reopen", epilog="Example: lab-emergency reopen")
@click.pass_obj
def reopen_emergency_command(settings: EmergencySettings) -> None:
    """Reopen the emergency system, if the main system failed again before the merge was complete."""
    print_json(declaration.reopen_emergency_system(settings).as_dict())


@cli.command("merge", epilog="Example: lab-emergency merge --batch 20261123-1")
@click.option("--batch", required=True, help="Name for this merge, recorded with every operation.")
@click.option(
    "--group",
    type=click.IntRange(1, 1000),
    default=MERGE_GROUP_SIZE,
    show_default=True,
    help="Operations per transaction.",
)
@click.option("--settled", is_flag=True, help="The conflicts that an earlier merge listed are settled.")
@click.pass_obj
def merge_into_main_database(settings: EmergencySettings, batch: str, group: int, settled: bool) -> None:
    """Merge the emergency system's operations into the main database, each once. Prints the result as JSON.

    Exit status 1: there are conflicts to settle by hand.
    """
    opening = declaration.require_emergency_system_closed(settings)
    source, password = settings.source, settings.password
    with (
        convert_database_errors(settings),
        open_connection(settings.dsn, opening.schema, password) as emergency_db,
        open_connection(source.dsn, settings.owner, settings.main_database_password) as main_db,
    ):
        main_db.call_timeout = CALL_TIMEOUT_S * 1000
        if settings.hooks.merge:
            result = settings.hooks.merge(emergency_db, main_db, batch, group)
        else:
            merge = run_merge_script if settings.own.merge else replay_operations_in_main_database
            result = merge(emergency_db, main_db, settings.own, batch)
    hashes = set(map(_hash_conflict, result.conflicts))
    unlisted = hashes.difference(opening.listed)
    complete = not (unlisted if settled else hashes)
    if complete and not opening.merged:
        declaration.record_emergency_data_merged(settings)
    print_json(asdict(result))
    if unlisted:
        declaration.record_listed_conflicts(settings, unlisted)
    if unlisted and settled:
        click.echo(f"lab-emergency: new conflicts: {len(unlisted)}. Settle them too, and merge again", err=True)
    sys.exit(0 if complete else 1)


def _hash_conflict(conflict: UnresolvedMergeConflict) -> str:
    """Identify a conflict by its key, since the figures in its reason can change. A site's script has only one key."""
    reason = conflict.why if conflict.op_key == MERGE_SCRIPT else ""
    return short_hash(conflict.op_key.encode(), reason.encode())


def load_cli() -> click.Group:
    """Return the command line with the default site's commands, whose code every emergency server has."""
    for command in load_plugin(EmergencyPlugin, DEFAULT_SITE).commands:
        cli.add_command(command)
    return cli


def main() -> int:
    """Run the command line. Return 0 on success, 1 if manual work remains, 2 on a refusal, failure or bad usage."""
    return run_command_line(load_cli(), "lab-emergency")


if __name__ == "__main__":
    sys.exit(main())
