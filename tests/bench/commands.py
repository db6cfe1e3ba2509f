"""`lab bench`."""

import json
import random
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, replace
from pathlib import Path

import click

from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.settings import selected_site_folder, state_root_folder
from lab.core.text import Say
from lab.plan.catalogue import read_emergency_plan
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker.lock import lab_lock
from lab.results.report.table import print_verdicts
from lab.results.run_data import load_run_data
from lab.results.store import find_run, stored_runs
from lab.results.verdict import EXIT_STATUS
from lab.site.production import production_timeout_variables
from tests.bench import alarms as alarms_bench
from tests.bench import emergency as emergency_bench
from tests.bench import incidents as incidents_bench
from tests.bench import judged_commits, speed
from tests.bench import nightly as nightly_bench
from tests.bench import soak as soak_bench
from tests.bench import takeover as takeover_bench
from tests.bench.detection import format_mutants, format_random_changes
from tests.bench.figures import store
from tests.bench.pools import measurement as pools_bench
from tests.bench.pools.table import format_tables, save_figures_for_diagnosis
from tests.bench.recording import RECORD_OPTION, record_markdown, replace_section
from tests.bench.rehearsals import format_newest_runs
from tests.bench.throttle import slow_processors
from tests.mutants.catalogue import read_live_mutants, read_mutants
from tests.mutants.generated import NOTICED_SHARE, random_changes
from tests.mutants.live_runner import rehearse_mutants
from tests.mutants.stored_runner import judge_mutants, passed_runs
from tests.mutants.text_report import lines

PRODUCTION = click.option(
    "--production", is_flag=True, help="With the time-outs of real servers, not the replica's quick ones."
)


@click.group(name="bench")
def command() -> None:
    """Measure the replica against its budgets.

    \b
    Example:
      lab bench takeover --runs 5
    """


@contextmanager
def _replica(options: Options, production: bool = False) -> Iterator[tuple[SiteReplica, Say]]:
    """Lock and yield a running replica, with real servers' timeouts if `production`.

    Raises BadInput for a custom site.
    """
    if selected_site_folder():
        raise BadInput("This is measured with the sample hospital", todo="Leave out --site, and unset LAB_SITE")
    lab = SiteReplica(
        replace(
            options.settings_for_new_lab(),
            variables=production_timeout_variables(options.inventory) if production else {},
        )
    )
    with progress(quiet=options.json) as say, lab_lock(lab.settings):
        replicas.up(lab, say, new_data=True)
        yield lab, say


@command.command(epilog="Example: lab bench rehearsals --record")
@RECORD_OPTION
def rehearsals(record: bool) -> int:
    """Summarise each rehearsal's newest stored run, with a row for each procedure. This needs no replica."""
    table = format_newest_runs(stored_runs())
    click.echo(table)
    if record:
        replace_section("rehearsals", table)
    return 0


@command.command("commands", epilog="Example: lab bench commands --against ../older-checkout --only report")
@click.option("--against", type=click.Path(exists=True, path_type=Path), help="Pair with this checkout and its .venv.")
@click.option("--only", default="", help="Time only the commands whose name contains this text.")
@click.option("--seed", default=1, show_default=True, help="Chooses the runs' dates and flaws, and the tables' shapes.")
@RECORD_OPTION
def time_commands(against: Path | None, only: str, seed: int, record: bool) -> int:
    """Time each command on a usual input, and on one ten times as large.

    The stored runs are copies of the newest passed ones, so rehearse first. The replica's commands are timed if it
    is up. The exit status is 1 if a command gives no answer, if a time or the memory grows more than twelvefold, or if
    the paired answers differ.
    """
    if only and record:
        raise BadInput("--record replaces the whole table", todo="Leave out --only")
    state_root_folder().mkdir(mode=0o700, parents=True, exist_ok=True)
    with progress() as say, tempfile.TemporaryDirectory(dir=state_root_folder(), prefix="bench-") as folder:
        rows = list(speed.time_commands(Path(folder), seed, only, against, say))
    if not rows:
        raise BadInput(f"No command was timed for --only {only!r}", todo="Give part of a name, such as: --only report")
    table = speed.format_table(rows)
    click.echo(table)
    if record:
        record_markdown(table, "standin")
    return int(any(row.flaws for row in rows))


@command.command(epilog="Example: lab bench commits --only 05 --only 12")
@click.option("--only", multiple=True, metavar="TEXT", help="Run only the patches whose name contains this text.")
@RECORD_OPTION
def commits(only: tuple[str, ...], record: bool) -> int:
    """Commit each patch of tests/bench/commits, and run the job of a pull request. This takes hours.

    Each answer is stored at once, and the table has the stored ones too. The exit status is 1 if one is wrong.
    """
    patches = judged_commits.read_patches()
    for patch in patches:
        if not only or any(text in patch.path.name for text in only):
            click.echo(f"== {patch.path.stem}: {patch.edit}", err=True)
            judged_commits.store_answer(patch, judged_commits.judge(patch))
    if not (answers := judged_commits.read_answers()):
        raise BadInput("No patch has such a name", todo="Give its number, such as: --only 05")
    click.echo(table := judged_commits.format_section(patches, answers))
    if record:
        record_markdown(table, "standin")
    return int(not all(answers[item.path.stem][-1].is_right(item) for item in patches if item.path.stem in answers))


@command.command(epilog="Example: lab bench takeover --trigger freeze --runs 5")
@click.option("--runs", type=click.IntRange(1, 100), default=5, show_default=True, help="Runs of each trigger.")
@click.option("--trigger", metavar="FAULT", help="Only this fault.")
@click.option(
    "--slowness",
    type=click.FloatRange(1, 5),
    help="Slow the whole machine down to so many times the reference time. 1.9 is a slow machine.",
)
@PRODUCTION
@RECORD_OPTION
@add_common_options("new", "json")
def takeover(
    options: Options, runs: int, trigger: str | None, slowness: float | None, production: bool, record: bool
) -> int:
    """Measure failovers: the time from the fault to the first commit through an application server, phase by phase.

    Exit status: 0 all within budget, 1 one is over budget.
    """
    scenarios = takeover_bench.takeover_scenarios(trigger)
    measured: list[takeover_bench.Takeovers] = []
    with _replica(options, production) as (lab, say), slow_processors(slowness, say):
        for scenario in scenarios:
            measured.append(takeover_bench.measure(lab, scenario, runs, say))
            if not options.json:  # an interrupted run keeps what is measured
                heading, *text = takeover_bench.lines(measured[-1:])
                click.echo("\n".join([heading, *text] if len(measured) == 1 else text))
        plain = [measurement.as_dict() for measurement in measured]
        stored = store("takeover", {"production": production, "slowness": slowness, "triggers": plain}, lab.settings)
    if options.json:
        click.echo(json.dumps(plain, indent=1))
    click.echo(f"figures: {stored}", err=True)
    if record:
        record_markdown(takeover_bench.format_section(measured), lab.settings.engine)
    return 0 if all(measurement.within_budget for measurement in measured) else 1


@command.command(epilog="Example: lab bench nightly --gigabytes 0.1 --gigabytes 2")
@click.option(
    "--gigabytes", type=click.FloatRange(0.01, 100), multiple=True, default=(0.1,), show_default=True,
    help="Size of the main database; may be repeated.",
)  # fmt: skip
@RECORD_OPTION
@add_common_options("new", "json")
def nightly(options: Options, gigabytes: tuple[float, ...], record: bool) -> int:
    """Measure the nightly copy for databases of several sizes: each stage, memory, and a projection to 40 GB.

    The same copy by hand, with the engine's own tools, is timed for comparison. Resets the lab's data afterwards. Exit
    status: 0 within budget, 1 too slow or memory grows, 2 failed."""
    with _replica(options) as (lab, say):
        figures = nightly_bench.measure(lab, gigabytes, say)
        stored = store("nightly", figures, lab.settings)
    click.echo(json.dumps(figures, indent=1) if options.json else "\n".join(nightly_bench.lines(figures)))
    click.echo(f"figures: {stored}", err=True)
    if record:
        record_markdown(nightly_bench.format_section(figures), lab.settings.engine)
    if not figures["within_budget"]:
        click.echo(nightly_bench.OVER_BUDGET, err=True)
        return 1
    return 0


@command.command(epilog="Example: lab bench emergency --runs 3")
@click.option("--runs", type=click.IntRange(1, 20), default=3, show_default=True, help="Days on the emergency server.")
@RECORD_OPTION
@add_common_options("new", "json")
def emergency(options: Options, runs: int, record: bool) -> int:
    """Measure the emergency server's RTO (declaration to first registration) and RPO (age of its copy) over whole days.

    Exit status: 0 the median is within budget and every day passed, 1 otherwise."""
    with _replica(options) as (lab, say):
        openings = emergency_bench.measure(lab, runs, say)
        stored = store("emergency", openings.as_dict(), lab.settings)
    click.echo(json.dumps(openings.as_dict(), indent=1) if options.json else "\n".join(emergency_bench.lines(openings)))
    click.echo(f"figures: {stored}", err=True)
    if record:
        record_markdown(emergency_bench.format_section(openings), lab.settings.engine)
    return 0 if openings.within_budget else 1


@command.command(epilog="Example: lab bench pools --only freeze")
@click.option(
    "--only", "faults", type=click.Choice(list(pools_bench.FAULTS)), multiple=True,
    help="Only this fault; may be repeated.",
)  # fmt: skip
@RECORD_OPTION
@add_common_options("new", "json")
def pools(options: Options, faults: tuple[str, ...], record: bool) -> int:
    """Measure four connection pools in a failover, with their defaults and with the recommended settings.

    --record also replaces the figures that the diagnosis quotes.

    Needs root, a JDK and Maven. Exit status: 0 measured, 1 a confirmed row was lost, 2 failed."""
    if record and faults:
        raise BadInput("--record replaces the figures of all faults", todo="Leave out --only")
    columns = {}
    with tempfile.TemporaryDirectory() as folder:
        class_path = pools_bench.build_java_client(Path(folder))
        with _replica(options) as (lab, say):
            for fault in faults or pools_bench.FAULTS:
                columns[fault] = pools_bench.measure_pools(lab, fault, class_path, say)
                say(f"figures: {store('pools', columns, lab.settings)}")  # an interrupted run keeps what is measured
    if record:
        record_markdown(format_tables(columns), lab.settings.engine)
        save_figures_for_diagnosis(columns)
    click.echo(json.dumps(columns, indent=1) if options.json else format_tables(columns))
    return int(any(cell["lost"] for column in columns.values() for cell in column["cells"].values()))


@command.command(epilog="Example: lab bench mutants")
@click.option("--live", is_flag=True, help="Also break the running replica: about a minute for each breakage.")
@RECORD_OPTION
@add_common_options("new", "json")
def mutants(options: Options, live: bool, record: bool) -> int:
    """Check that the checkers notice what is broken on purpose.

    Each breakage in tests/mutants/stored/ is planted into a copy of the newest passed run of its procedure, and
    the copy is judged again. This needs no replica and leaves the stored runs unchanged. --live adds the breakages in
    tests/mutants/live/, with a rehearsal and a reset each.

    Exit status: 0 every planted breakage was found, 1 one was not, 2 none could be planted."""
    own = selected_site_folder() is not None
    results = judge_mutants(passed_runs(), [mutant for mutant in read_mutants() if mutant.site is own])
    if live:
        with _replica(options) as (lab, say):
            results += rehearse_mutants(lab, read_live_mutants(), say)
    plain = [result.as_dict() for result in results]
    click.echo(json.dumps(plain, indent=1) if options.json else "\n".join(lines(results, read_emergency_plan())))
    if record:
        planted = [result for result in results if result.run]
        detected = sum(result.killed for result in planted)
        section = format_mutants(detected=detected, planted=len(planted), skipped=len(results) - len(planted))
        record_markdown(section, lab.settings.engine if live else "none (stored runs)")
    if any(result.survived for result in results):
        return 1
    return 0 if any(result.killed for result in results) else 2


@command.command(epilog="Example: lab bench changes 3.1-one-node --seed 2")
@click.argument("run", required=False)
@click.option("--count", type=click.IntRange(1, 100_000), default=300, show_default=True, help="How many changes.")
@click.option("--seed", type=click.IntRange(0), default=1, show_default=True, help="Another seed draws other changes.")
@RECORD_OPTION
@add_common_options("json")
def changes(options: Options, run: str | None, count: int, seed: int, record: bool) -> int:
    """Change a copy of a passed run at random, and list the changes that no checker notices.

    RUN is named as for `lab report --check`. This needs no replica and leaves the stored run unchanged.

    Exit status: 0 at least 95 % were noticed, 1 fewer, 2 the run does not pass as it is."""
    run_data = load_run_data(find_run(run))
    tried = list(random_changes(run_data, count, seed))
    missed = sorted(f"survived: {trial.what}" for trial in tried if not trial.noticed)
    summary = "\n".join((*missed, f"{count - len(missed)} of {count} random changes were noticed"))
    click.echo(json.dumps([asdict(trial) for trial in tried], indent=1) if options.json else summary)
    if record:
        rehearsal = f"{run_data.run.procedure}: {run_data.run.trigger}"
        unnoticed = [trial.what for trial in tried if not trial.noticed]
        record_markdown(format_random_changes(rehearsal, count, unnoticed), run_data.run.engine)
    return 0 if count - len(missed) >= NOTICED_SHARE * count else 1


@command.command(epilog="Example: lab bench incidents --pairs 50 --seed 1")
@click.option("--pairs", type=click.IntRange(1, 1000), default=10, show_default=True, help="Pairs of incidents.")
@click.option("--seed", type=click.IntRange(0), default=1, show_default=True, help="Another seed draws other pairs.")
@RECORD_OPTION
@add_common_options("new", "json")
def incidents(options: Options, pairs: int, seed: int, record: bool) -> int:
    """Inject pairs of random incidents, seconds apart, into the database servers (about a minute a pair).

    Nothing may be lost, and never may two servers have the database open. Where the service does not come back by
    itself, `lab status` must say what is the matter, and the pair is made smaller: each incident alone, then both far
    apart.

    Exit status: 0 all of that held, 1 it did not."""
    endured = []
    with _replica(options) as (lab, say):
        for pair_result in incidents_bench.endure(lab, pairs, seed, say):
            endured.append(pair_result)
            if not options.json:
                click.echo("\n".join(incidents_bench.lines(pair_result)))
        stored = store(
            "incidents", {"seed": seed, "pairs": [pair_result.as_dict() for pair_result in endured]}, lab.settings
        )
    plain = [pair_result.as_dict() for pair_result in endured]
    click.echo(json.dumps(plain, indent=1) if options.json else incidents_bench.summary(endured))
    click.echo(f"figures: {stored}", err=True)
    if record:
        record_markdown(incidents_bench.format_section(endured), lab.settings.engine)
    return 0 if all(pair_result.sound for pair_result in endured) else 1


@command.command(epilog="Example: lab bench alarms --minutes 60 --production")
@click.option("--minutes", type=click.FloatRange(0.1, 1440), default=60, show_default=True, help="How long.")
@click.option("--busy", type=click.IntRange(0, 64), default=2, show_default=True, help="Programs that only compute.")
@PRODUCTION
@RECORD_OPTION
@add_common_options("new", "json")
def alarms(options: Options, minutes: float, busy: int, production: bool, record: bool) -> int:
    """Count the false alarms of a healthy cluster under load on a busy machine.

    Exit status: 0 it did nothing, 1 it did, or a request failed.
    """
    with _replica(options, production) as (lab, say):
        watched = alarms_bench.watch(lab, minutes, busy, say)
        stored = store("alarms", {"production": production, **watched.as_dict()}, lab.settings)
    click.echo(json.dumps(watched.as_dict(), indent=1) if options.json else "\n".join(alarms_bench.lines(watched)))
    click.echo(f"figures: {stored}", err=True)
    if record:
        record_markdown(alarms_bench.format_section(watched), lab.settings.engine)
    return 0 if watched.quiet else 1


@command.command(epilog="Example: lab bench soak --faults 50 --seed 4711")
@click.option(
    "--faults", type=click.IntRange(1, 1000), default=50, show_default=True, help="Number of faults, one after another."
)
@click.option("--seed", type=click.IntRange(0), help="Repeats an earlier soak's faults. [default: random]")
@RECORD_OPTION
@add_common_options("new", "json")
def soak(options: Options, faults: int, seed: int | None, record: bool) -> int:
    """Inject random faults into the disk array and the pair under live traffic, heal each, and judge the run.

    Exit status: 0 passed, 1 failed, 2 could not be judged."""
    chosen = random.SystemRandom().randrange(1_000_000) if seed is None else seed
    click.echo(f"seed {chosen}", err=True)
    with _replica(options) as (lab, say):
        done = soak_bench.soak(lab, faults, chosen, say)
    if options.json:
        click.echo(
            json.dumps({"run": str(done.path), **done.verdict.as_dict()}, ensure_ascii=False, indent=1, default=str)
        )
    else:
        print_verdicts([done.verdict])
        click.echo(f"report: {done.report}")
    if record:
        record_markdown(soak_bench.format_section(done.verdict, chosen), lab.settings.engine)
    return EXIT_STATUS[done.verdict.verdict]
