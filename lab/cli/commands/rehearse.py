"""`lab rehearse`."""

import json
import shlex
import shutil
from collections import Counter
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, nullcontext, suppress
from dataclasses import replace
from pathlib import Path

import click
from click.core import ParameterSource

from lab.cli.bilingual import echo, option
from lab.cli.commands.stop import SWITCHED_OFF
from lab.cli.options import Options, add_common_options
from lab.cli.output import wrap_prose
from lab.cli.progress import progress
from lab.core.errors import BadInput, LabError, suggest_names
from lab.core.interruption import interrupt_when_output_is_gone
from lab.core.settings import IS_INSTALLED, select_site_from_stored_settings, selected_site_folder
from lab.core.text import NEWLINE, SEMICOLON, Text, _, labelled, local
from lab.core.timing import TimingProfile
from lab.plan.catalogue import read_emergency_plan
from lab.provision.hospital import SiteReplica
from lab.rehearsal.obstacles import find_obstacles
from lab.rehearsal.run.targets import Target
from lab.rehearsal.suites.files import PYTEST_LOG, SuiteFiles
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.reporter import ResultTableReporter
from lab.rehearsal.suites.session import run_pytest
from lab.rehearsal.suites.suite import RehearsalSuitePlugin
from lab.replica.docker.cleanup import OTHER_LAB, list_running_labs, switch_off_servers
from lab.replica.docker.engine import connect
from lab.replica.docker.lock import lab_lock
from lab.replica.faults.catalogue import fault_title
from lab.replica.handle import convert_docker_errors
from lab.results.store import write_suite_file
from lab.results.verdict import EXIT_STATUS
from lab.site.loader import read_site
from lab.workload.config import FULL_RATE, RateAndTimeouts


def _parse_shard_number_and_total(
    context: click.Context, parameter: click.Parameter, value: str | None
) -> tuple[int, int]:
    number, _unused, of = (value or "1/1").partition("/")
    if not (number.isdecimal() and of.isdecimal() and 0 < int(number) <= int(of)):
        raise click.BadParameter(local(_("{!r} is not a shard. Write e.g. 2/4").format(value)))
    return int(number), int(of)


@click.command(
    help=_(
        "Rehearse the emergency plan on the replica, and start the replica if it is not up.\n\n"
        "PROCEDURE is an id from `lab plan list`. Without one, the default suite is rehearsed, which performs and "
        "checks every clause once. The rehearsals are the tests in tests/rehearsals and in your site's rehearsals/, "
        "run by pytest. Each runs once. After one that did not pass, the replica is reset for the next.\n\n"
        "Exit status: 0 all passed, 1 one failed, 2 one could not be judged or was not rehearsed, or bad input."
    ),
    epilog="\b\n" + Target.help_text() + "\n\nExample: lab rehearse 3.1-one-node --trigger power-loss",
)
@click.argument("procedures", nargs=-1, metavar="[PROCEDURE]...")
@option("--all", "everything", is_flag=True, help=_("Run every rehearsal, not only those of the default suite."))
@option("--trigger", metavar="FAULT", help=_("Only rehearsals with this trigger, as --list shows it."))
@option(
    "--target",
    type=click.Choice([str(target) for target in Target]),
    metavar="TARGET",
    help=_("Only rehearsals whose first fault affects this target; see below."),
)
@option(
    "-k", "keywords", metavar="EXPRESSION", help=_('Only rehearsals that match, as in pytest: "freeze and active".')
)
@option("--lf", "last_failed", is_flag=True, help=_("Only rehearsals that did not pass last time."))
@option(
    "--shard",
    metavar="K/N",
    callback=_parse_shard_number_and_total,
    help=_("Only the K-th of N parts, for N machines; e.g. 2/4."),
)
@option(
    "--checks",
    type=click.Path(exists=True, path_type=Path),
    help=_("Your own testinfra files: they must pass before and after every rehearsal."),
)
@option(
    "--timing",
    type=click.Choice([str(profile) for profile in TimingProfile]),
    help=_("The timing profile. With rac, a silent node is evicted after 30 seconds."),
)
@option("--list", "listing", is_flag=True, help=_("List the rehearsals without running them."))
@option("--seed", default=1, show_default=True, help=_("Random seed: the same one gives the same patients."))
@option(
    "--rate",
    type=click.FloatRange(0.1, 50),
    help=_("New patients per second at each application server. [default: up to 1, as this machine allows]"),
)
@option("--switch-off", is_flag=True, help=_("Afterwards, switch the replica off, unless it was running before."))
@add_common_options("new", "json")
def command(
    options: Options,
    procedures: tuple[str, ...],
    everything: bool,
    trigger: str | None,
    target: str | None,
    shard: tuple[int, int],
    checks: Path | None,
    keywords: str | None,
    last_failed: bool,
    listing: bool,
    timing: str | None,
    seed: int,
    rate: float | None,
    switch_off: bool,
) -> int:
    """Run or list the selected rehearsals."""
    from_all_suites = everything or procedures or trigger or target or keywords or last_failed

    def choose(rehearsal: Rehearsal) -> Rehearsal | None:
        if (from_all_suites or rehearsal.daily) and rehearsal.matches_filters(procedures, trigger, target):
            rehearsal = replace(rehearsal, timing=TimingProfile(timing or rehearsal.timing))
            if rate:
                rehearsal = replace(rehearsal, pace=RateAndTimeouts(rate), load_share=rate / FULL_RATE)
            return replace(rehearsal, seed=seed, checks=checks)
        return None

    pytest_args = [f"--group={shard[0]}", f"--splits={shard[1]}", "--splitting-algorithm=least_duration"]
    pytest_args += ["-k", keywords or "", *["--lf"] * last_failed]
    files = SuiteFiles()
    with nullcontext() if listing else files.recording():
        session = RehearsalSuitePlugin(SiteReplica(options.settings_for_new_lab()), choose=choose)
        run_pytest(session, "--collect-only", *pytest_args, plugins=[] if listing else [files])
        _check_selection(session, procedures, trigger, listing)
        if listing:
            return _print_rehearsal_list(session.planned, options.json)
        _warn_of_obstacles(session)
        suite = RehearsalSuitePlugin(session.replica, choose=choose)
        with interrupt_when_output_is_gone():
            with _switch_off_afterwards(suite.replica, options) if switch_off else nullcontext():
                status = _run_rehearsals(suite, files, pytest_args, options.json)
            if suite.runs and not switch_off:
                _print_how_to_switch_off(suite.replica, options)
    return status


def note_wrong_options(arguments: list[str], message: str) -> None:
    """Replace the results of an earlier suite, although the command's arguments were refused with this message."""
    given = command.make_context("rehearse", arguments, resilient_parsing=True, ignore_unknown_options=True).params
    if not given["listing"]:
        with suppress(LabError):  # the wrong option is the error to report
            select_site_from_stored_settings(given["lab"])
            SuiteFiles(cause=message).begin()


def _check_selection(
    session: RehearsalSuitePlugin, procedures: tuple[str, ...], trigger: str | None, listing: bool
) -> None:
    """Raise BadInput for an unknown procedure or trigger, or if no rehearsal is selected."""
    for name in sorted(set(procedures) - {rehearsal.procedure for rehearsal in session.rehearsals.values()}):
        read_emergency_plan().procedure(name)
    triggers = [rehearsal.trigger for rehearsal in session.rehearsals.values()]
    if trigger and trigger not in triggers:
        todo = suggest_names(trigger, triggers, _("`lab rehearse --list --all` names them"))
        raise BadInput(_("No rehearsal has the trigger {!r}").format(trigger), todo=todo)
    if listing or not session.planned:
        offered = {case.procedure for case in session.rehearsals.values() if not case.why_not_offered}
        _print_rehearsals_not_offered(filter(session.choose, session.rehearsals.values()), offered)
    if not session.planned:
        raise BadInput(
            _("No rehearsal matches"), where=" ".join(procedures), todo=_("`lab rehearse --list --all` names them")
        )


def _warn_of_obstacles(session: RehearsalSuitePlugin) -> None:
    """Say before anything is built what the site's files show to be wrong for the planned rehearsals."""
    site = read_site(session.replica.settings.site)
    plan = read_emergency_plan()
    planned = {plan.clause(clause).procedure for rehearsal in session.planned for clause in rehearsal.clauses}
    for obstacle in find_obstacles(site):
        if obstacle.procedure in planned:
            echo(_("warning: {}").format(labelled(*obstacle)), err=True)


def _print_how_to_switch_off(replica: SiteReplica, options: Options) -> None:
    message = _("The lab {} still runs. `lab stop` switches it off, and keeps its data.").format(replica.settings.name)
    echo(options.add_options_to_command_hints(message), err=options.json)
    if not (IS_INSTALLED or shutil.which("lab")):  # as after `sudo make rehearse`
        echo(_("To get the `lab` command, run `sudo -s` and then `. .venv/bin/activate`."), err=options.json)


@contextmanager
def _switch_off_afterwards(replica: SiteReplica, options: Options) -> Iterator[None]:
    """Switch the replica off however the block ends, unless it was running before. Name those that keep running."""
    name = replica.settings.name
    with lab_lock(replica.settings), convert_docker_errors():
        with progress(quiet=options.json) as say:
            running = list_running_labs(connect(say))
        for other in sorted(running - {name}):
            echo(_("warning: {}").format(OTHER_LAB.format(other)), err=True)
        try:
            yield
        finally:
            if name in running:
                _print_how_to_switch_off(replica, options)
            elif switch_off_servers(replica.client, replica.topology):
                echo(options.add_options_to_command_hints(SWITCHED_OFF.format(name)), err=options.json)


def _run_rehearsals(suite: RehearsalSuitePlugin, files: SuiteFiles, pytest_args: list[str], as_json: bool) -> int:
    """Run the rehearsals of the suite `suite` with pytest, print each result, and return the exit status.

    A summary is printed at the end, even if the user interrupts the run.
    """
    with lab_lock(suite.replica.settings), ExitStack() as progress_line:
        files.claim()
        suite.say = progress_line.enter_context(progress(quiet=as_json))
        reporter = ResultTableReporter(suite, quiet=as_json)
        try:
            output = run_pytest(suite, *pytest_args, "--tb=short", plugins=[reporter, files])
            write_suite_file(PYTEST_LOG, output)
        finally:
            progress_line.close()  # on a terminal, the summary would continue that line
            if suite.runs or suite.failed_steps or not suite.error:
                reporter.print_table_unless_shown()
                files.summary = NEWLINE.join(reporter.summary(_format_repeat_command()))
                echo(wrap_prose(files.summary), err=as_json)
                with progress(_("writing the overview"), quiet=as_json):
                    overview = reporter.publish_overview()
                echo(wrap_prose(overview), err=as_json)
    files.errors = reporter.list_errors()
    if as_json:
        rows = [{"run": str(run.path), "report": str(run.report), **run.verdict.as_dict()} for run in reporter.results]
        echo(json.dumps(rows, ensure_ascii=False, indent=1, default=str))
    return EXIT_STATUS[reporter.outcome]


def _format_repeat_command() -> str:
    """Return the command that is running, with `--lf`."""
    context = click.get_current_context()
    site = selected_site_folder()
    words = ["lab", *(("--site", str(site)) if site else ()), "rehearse", *context.params["procedures"]]
    for parameter in context.command.params:
        value = context.params.get(parameter.name or "")
        is_given = context.get_parameter_source(parameter.name or "") is ParameterSource.COMMANDLINE
        if isinstance(parameter, click.Option) and is_given and value is not None and parameter.name != "last_failed":
            text = "/".join(map(str, value)) if parameter.name == "shard" else str(value)
            words += parameter.opts[:1] if parameter.is_flag else [parameter.opts[0], text]
    return shlex.join([*words, "--lf"])


def _print_rehearsals_not_offered(rehearsals: Iterable[Rehearsal], offered_procedures: set[str]) -> None:
    """Print one line for each procedure and reason, on standard error."""
    for (procedure, reason), count in Counter((case.procedure, case.why_not_offered) for case in rehearsals).items():
        if not reason:
            continue
        if procedure in offered_procedures:
            echo(_("{} is offered without {} of its rehearsals: {}").format(procedure, count, reason), err=True)
        else:
            echo(_("not offered: {} ({}): {}").format(procedure, count, reason), err=True)


def _print_rehearsal_list(rehearsals: list[Rehearsal], as_json: bool) -> int:
    rows = [{name: getattr(case, name) for name in ("procedure", "trigger", "target", "test")} for case in rehearsals]
    echo(json.dumps(rows, indent=1) if as_json else NEWLINE.join(map(_format_name, rehearsals)))
    return 0


def _format_name(case: Rehearsal) -> Text:
    """Return the name by which the options select a rehearsal. In Chinese, its procedure and fault follow in words."""
    words = [read_emergency_plan().title(case.procedure), *map(fault_title, case.trigger.split(" then "))]
    return Text(
        case.name, f"{case.name}  {SEMICOLON.zh.join(text.zh for text in words if isinstance(text, Text))}".rstrip()
    )
