"""`lab plan`: the emergency plan as data."""

import json
from collections.abc import Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from lab.cli.bilingual import echo, option
from lab.cli.commands import paper
from lab.cli.options import Options, add_common_options
from lab.cli.output import FORCE, write_new_file
from lab.core.installation import require_checkout
from lab.core.settings import selected_site_folder
from lab.core.text import NEWLINE, Language, _
from lab.plan.catalogue import read_emergency_plan
from lab.plan.runbook_words import TARGET_NOTES
from lab.plan.words import format_clause_details, format_procedure_details, format_procedure_list
from lab.training.drills.state import DrillState

if TYPE_CHECKING:
    from lab.rehearsal.suites.marks import Rehearsal


@click.group(
    help=_("Show the emergency plan: its clauses, its procedures, and how much of it is rehearsed."),
    epilog="Example: lab plan coverage",
)
def command() -> None:
    """Group the commands that show the emergency plan."""
    pass


command.add_command(paper.command, "paper")


@command.command(
    "list", help=_("List every procedure and clause of the plan."), epilog="Example: lab plan list --lang zh"
)
@add_common_options("lang", "json")
def list_procedures_and_clauses(options: Options) -> None:
    """List the plan's procedures and clauses."""
    catalogue = read_emergency_plan()
    if options.json:
        _print_json([clause.as_dict() for clause in catalogue.clauses.values()])
    else:
        echo(NEWLINE.join(format_procedure_list(catalogue, options.language)))


@command.command(
    "show", help=_("Show one clause, or one procedure with its rehearsals."), epilog="Example: lab plan show 3.1-one-A"
)
@click.argument("name", metavar="ID")
@add_common_options("lang", "json")
def show_clause_or_procedure(options: Options, name: str) -> None:
    """Print one clause or procedure."""
    catalogue = read_emergency_plan()
    if name in catalogue.procedures:
        procedure = catalogue.procedures[name]
        cases = [case for case in _collect_rehearsals() if case.procedure == name]
        answer: dict[str, Any] = procedure.as_dict()
        answer["rehearsals"] = [{"trigger": case.trigger, "target": case.target, "test": case.test} for case in cases]
        lines = format_procedure_details(catalogue, procedure, [case.label for case in cases], options.language)
    else:
        clause = catalogue.clause(name)
        answer, lines = clause.as_dict(), format_clause_details(catalogue, clause, options.language)
    _print_json(answer) if options.json else echo(NEWLINE.join(lines))


@command.command(
    "coverage",
    help=_("List which clauses are rehearsed and checked, and which not."),
    epilog="Example: lab plan coverage --runs",
)
@option("--runs", is_flag=True, help=_("Count only what stored runs of this plan have proved."))
@add_common_options("lang", "json")
def print_clause_test_coverage(options: Options, runs: bool) -> None:
    """Print which clauses the rehearsals cover."""
    from lab.rehearsal.suites.coverage import (  # slow to import
        coverage_claimed_by_tests,
        coverage_proved_by_runs,
        format_coverage_lines,
        read_runs_until_all_is_proved,
    )
    from lab.results.store import stored_runs

    catalogue = read_emergency_plan()
    clauses = (
        coverage_proved_by_runs(catalogue, stored_runs() if options.json else read_runs_until_all_is_proved(catalogue))
        if runs
        else coverage_claimed_by_tests(catalogue, _collect_rehearsals())
    )
    if options.json:
        plan = [item for item in clauses if not item.clause.struck]
        rows = [{**asdict(item), "clause": item.clause.id, "covered": item.is_rehearsed_and_checked} for item in plan]
        _print_json(
            {"covered": sum(item.is_rehearsed_and_checked for item in plan), "clauses": len(plan), "list": rows}
        )
    else:
        echo(NEWLINE.join(format_coverage_lines(clauses, options.language)))


@command.command(
    "runbook",
    help=_(
        "Print a procedure's runbook.\n\n"
        "It has each step's command for the replica and for the real servers: those of your description, or else "
        "the example's."
    ),
    epilog="Example: lab plan runbook 3.1-one-node --lang zh",
)
@click.argument("name", metavar="PROCEDURE")
@option("--write", is_flag=True, help=_("Write it to docs/runbooks in every language."))
@option("--measured", is_flag=True, help=_("Include the times of each rehearsal's newest passed run."))
@option(
    "--on",
    type=click.Choice(list(TARGET_NOTES)),
    help=_("Where the commands will run. [default: your real servers, or the running drill]"),
)
@option("--out", type=click.Path(path_type=Path, dir_okay=False), help=_("Write a PDF to print."))
@FORCE
@add_common_options("inventory", "lang")
def print_or_write_runbook(
    options: Options, name: str, write: bool, measured: bool, on: str | None, out: Path | None, force: bool
) -> None:
    """Print a procedure's runbook, or write it as Markdown or PDF."""
    from lab.health.check import ONE_NODE  # slow to import
    from lab.plan.production import EXAMPLE, default_production_inventory, list_notes_on_inventory
    from lab.plan.runbook import Runbook
    from lab.replica.faults.catalogue import chinese_fault_titles_by_name
    from lab.results.report.measurements import format_measured_times
    from lab.results.store import stored_runs
    from lab.site.loader import read_site

    catalogue = read_emergency_plan()
    procedure = catalogue.procedure(name)
    times = format_measured_times(catalogue, procedure, stored_runs(procedure.id)) if measured else ""
    site = read_site(selected_site_folder())
    runbook = Runbook(
        catalogue,
        procedure,
        fault_titles=chinese_fault_titles_by_name(),
        failover_limits=site.limits_with_site_overrides(catalogue.limits(ONE_NODE, ()), ONE_NODE),
        schema=site.owner,
    )
    if not write or procedure.own:  # the project's own pages are for the example's servers
        runbook = replace(runbook, inventory=options.inventory or default_production_inventory() or EXAMPLE)
        if runbook.inventory == EXAMPLE and site.servers:
            runbook = replace(runbook, inventory=site.folder / "inventory", servers=site.servers)
    if not write:
        settings = options.load_saved_lab_settings()
        settings = replace(settings, servers=site.servers) if site.servers else settings  # even before `lab up`
        on = on or ("drill" if DrillState.for_lab(settings).is_process_active() else "servers")
        runbook = replace(runbook, language=options.language, lab=settings, on=on)
        for sentence in list_notes_on_inventory(runbook.inventory if on == "servers" and not runbook.servers else None):
            echo(sentence, err=True)
        if out:
            echo(write_new_file(out, runbook.render_pdf(times), force=force))
        else:
            echo(runbook.render_markdown(times).rstrip())
        return
    if not procedure.own:
        require_checkout("--write")
    for language in Language:
        path = procedure.runbook_path(language)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(replace(runbook, language=language).render_markdown(times), encoding="utf-8")
        echo(_("wrote {}").format(path))


def _print_json(value: Any) -> None:
    echo(json.dumps(value, ensure_ascii=False, indent=1))


def _collect_rehearsals() -> Sequence[Rehearsal]:
    from lab.rehearsal.suites.session import collect_rehearsals  # slow to import

    return collect_rehearsals()
