"""The commands of `lab-emergency` about the sample hospital's invoices and drugs."""

from __future__ import annotations

import sys
from dataclasses import asdict

import click

from lab.core.errors import BadInput
from lab.sample import PACKAGE
from lab.sample.emergency.invoices import set_invoice_number
from lab.sample.emergency.merge_undo import contains_any_operation
from lab.sample.emergency.merge_undo import undo_merge as unmerged
from lab.sample.emergency.reconciliation import parse_manual_dispensings, reconcile_manual_dispensing
from lab.sample.emergency.takings import sum_emergency_day_payments
from lab.services.emergency import declaration
from lab.services.emergency.facts import open_connection
from lab.services.emergency.output import convert_database_errors, print_json
from lab.services.emergency.settings import EmergencySettings


@click.command("invoice-number", epilog="Example: lab-emergency invoice-number --cashier 61 --number 10015003")
@click.option("--cashier", type=int, required=True, help="The cashier's employee id.")
@click.option("--number", type=int, required=True, help="Number on the next invoice in the printer.")
@click.pass_obj
def set_next_invoice_number_command(settings: EmergencySettings, cashier: int, number: int) -> None:
    """Set a cashier's next invoice number from the paper in hand."""
    _require_sample_hospital(settings)
    with (
        convert_database_errors(settings),
        open_connection(settings.dsn, _active_emergency_schema(settings), settings.password) as connection,
    ):
        print_json({"roll": set_invoice_number(connection, cashier, number), "next": number})


@click.command("unmerge", epilog="Example: lab-emergency unmerge --batch 20261123-1")
@click.option("--batch", required=True, help="The name under which the merge was run.")
@click.pass_obj
def undo_merge_command(settings: EmergencySettings, batch: str) -> None:
    """Undo a merge in the main database, so that it can be run again. Prints the result as JSON.

    Exit status 1: some operations stay, because later records of the main system depend on them.
    """
    _require_sample_hospital(settings)
    source, opening = settings.source, declaration.read_last_emergency_activation(settings.state)
    with (
        convert_database_errors(settings),
        open_connection(source.dsn, settings.owner, settings.main_database_password) as main,
    ):
        result = unmerged(main, batch)
        if result.undone and opening and opening.merged:
            with open_connection(settings.dsn, opening.schema, settings.password) as emergency:
                if contains_any_operation(emergency, result.undone):
                    declaration.record_emergency_data_merged(settings, merged=False)
    print_json(asdict(result))
    sys.exit(1 if result.left else 0)


@click.command("takings", epilog="Example: lab-emergency takings")
@click.pass_obj
def print_income_per_cashier(settings: EmergencySettings) -> None:
    """Print each cashier's takings before, during and after the use of the emergency system, as JSON.

    Exit status 1: the main system lacks some of the emergency system's takings.
    """
    _require_sample_hospital(settings)
    opening = declaration.read_last_emergency_activation(settings.state)
    if opening is None:
        raise BadInput("The emergency system was not used", todo="There are no takings to separate")
    source, password = settings.source, settings.password
    with (
        convert_database_errors(settings),
        open_connection(settings.dsn, opening.schema, password) as emergency,
        open_connection(source.dsn, settings.owner, settings.main_database_password) as main,
    ):
        result = sum_emergency_day_payments(emergency, main, opening.declared)
    print_json(asdict(result))
    sys.exit(1 if result.differences else 0)


@click.command("reconcile", epilog="Example: lab-emergency reconcile --signed-by Qian <by-hand.csv")
@click.option("--signed-by", default="", help="Who signs the list. Nothing is signed while something differs.")
@click.pass_obj
def compare_hand_dispensed_drugs(settings: EmergencySettings, signed_by: str) -> None:
    """Compare the drugs dispensed by hand with the main system. Prints the result as JSON.

    Reads lines of prescription,drug,pieces from standard input. Exit status 1: there are differences.
    """
    _require_sample_hospital(settings)
    lines = parse_manual_dispensings(sys.stdin.read())
    with (
        convert_database_errors(settings),
        open_connection(settings.source.dsn, settings.owner, settings.main_database_password) as main,
    ):
        result = reconcile_manual_dispensing(main, lines, settings.state, signed_by)
    print_json(asdict(result))
    sys.exit(1 if result.differences else 0)


def _require_sample_hospital(settings: EmergencySettings) -> None:
    if settings.package != PACKAGE:
        raise BadInput("This command works only for the sample hospital", todo="Use your site's own procedure")


def _active_emergency_schema(settings: EmergencySettings) -> str:
    opening = declaration.read_last_emergency_activation(settings.state)
    if opening is None or opening.merged:
        raise BadInput("The emergency system is not in use", todo="lab-emergency declare --by NAME")
    return opening.schema
