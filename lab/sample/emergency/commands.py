"""The commands of `lab-emergency` about the sample hospital's invoices and drugs."""

from __future__ import annotations

import sys
from dataclasses import asdict

import click

from lab.core.errors import BadInput
from lab.sample.emergency.invoices import set_invoice_number
from lab.sample.emergency.merge_undo import has_operation
from lab.sample.emergency.merge_undo import unmerge as unmerged
from lab.sample.emergency.reconciliation import read_lines, reconcile
from lab.sample.emergency.takings import takings
from lab.services.emergency import declaration
from lab.services.emergency.facts import connected
from lab.services.emergency.output import database_errors, print_json
from lab.services.emergency.settings import EmergencySettings


@click.command("invoice-number", epilog="Example: lab-emergency invoice-number --cashier 61 --number 10015003")
@click.option("--cashier", type=int, required=True, help="The cashier's employee id.")
@click.option("--number", type=int, required=True, help="Number on the next invoice in the printer.")
@click.pass_obj
def invoice_number(settings: EmergencySettings, cashier: int, number: int) -> None:
    """Set a cashier's next invoice number from the paper in hand."""
    _require_the_sample(settings)
    with database_errors(settings), connected(settings.dsn, _schema(settings), settings.password) as connection:
        print_json({"roll": set_invoice_number(connection, cashier, number), "next": number})


@click.command(epilog="Example: lab-emergency unmerge --batch 20261123-1")
@click.option("--batch", required=True, help="The name under which the merge was run.")
@click.pass_obj
def unmerge(settings: EmergencySettings, batch: str) -> None:
    """Take what a merge brought out of the main database; the day can be merged anew. Prints what was done as JSON.

    Exit status 1: something stays, because later records of the main system depend on it."""
    _require_the_sample(settings)
    source, opening = settings.source, declaration.read_opening(settings.state)
    with database_errors(settings), connected(source.dsn, settings.owner, settings.main_password) as ours:
        done = unmerged(ours, batch)
        if done.undone and opening and opening.merged:
            with connected(settings.dsn, opening.schema, settings.password) as theirs:
                if has_operation(theirs, done.undone):
                    declaration.note_merged(settings, merged=False)
    print_json(asdict(done))
    sys.exit(1 if done.left else 0)


@click.command("takings", epilog="Example: lab-emergency takings")
@click.pass_obj
def money(settings: EmergencySettings) -> None:
    """Each cashier's takings of the day before, during and after the use of the emergency system, as JSON.

    Exit status 1: what was taken on the emergency system is not all in the main one."""
    _require_the_sample(settings)
    opening = declaration.read_opening(settings.state)
    if opening is None:
        raise BadInput("The emergency system was not used", todo="There are no takings to separate")
    source, word = settings.source, settings.password
    with (
        database_errors(settings),
        connected(settings.dsn, opening.schema, word) as theirs,
        connected(source.dsn, settings.owner, settings.main_password) as ours,
    ):
        done = takings(theirs, ours, opening.declared)
    print_json(asdict(done))
    sys.exit(1 if done.differences else 0)


@click.command("reconcile", epilog="Example: lab-emergency reconcile --signed-by Qian <by-hand.csv")
@click.option("--signed-by", default="", help="Who signs the list. Nothing is signed while something differs.")
@click.pass_obj
def pharmacy(settings: EmergencySettings, signed_by: str) -> None:
    """What was handed out by hand (standard input: prescription,drug,pieces) against the main system, as JSON.

    Exit status 1: something is left to settle."""
    _require_the_sample(settings)
    lines = read_lines(sys.stdin.read())
    with database_errors(settings), connected(settings.source.dsn, settings.owner, settings.main_password) as ours:
        done = reconcile(ours, lines, settings.state, signed_by)
    print_json(asdict(done))
    sys.exit(1 if done.differences else 0)


def _require_the_sample(settings: EmergencySettings) -> None:
    if settings.own:
        raise BadInput("That is about the sample hospital's cards, invoices and drugs", todo="Use your own way for it")


def _schema(settings: EmergencySettings) -> str:
    opening = declaration.read_opening(settings.state)
    if opening is None or opening.merged:
        raise BadInput("The emergency system is not in use", todo="lab-emergency declare --by NAME")
    return opening.schema
