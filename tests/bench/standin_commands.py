"""`lab bench standin` and `lab bench datapump`: the stand-in database by itself, against PostgreSQL's own tools.

What measures is imported when it is used: psycopg is only there with the development group.
"""

from __future__ import annotations

import json

import click

from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from tests.bench.figures import store
from tests.bench.recording import RECORD_OPTION, record_output


@click.command(epilog="Example: lab bench standin --rounds 5")
@click.option("--rounds", type=click.IntRange(1, 100), default=5, show_default=True, help="Rounds of each measurement.")
@RECORD_OPTION
@add_common_options("new", "json")
def standin(options: Options, rounds: int, record: bool) -> int:
    """Measure the stand-in database by itself, in its own container.

    Compares Oracle's driver on the stand-in with psycopg on the same PostgreSQL, and measures many concurrent sessions,
    memory and start-up time.

    Exit status: 0 within budget, 1 over budget, 2 failed."""
    from tests.bench import standin as standin_bench

    settings = options.settings_for_new_lab()
    with progress(quiet=options.json) as say:
        figures = standin_bench.measure(settings, rounds, say)
        stored = store("standin", figures, settings)
    click.echo(json.dumps(figures, indent=1) if options.json else "\n".join(standin_bench.lines(figures)))
    click.echo(f"figures: {stored}", err=True)
    if record:
        record_output(standin_bench.lines(figures), "standin")
    return 0 if standin_bench.within_budget(figures) else 1


@click.command(epilog="Example: lab bench datapump --gigabytes 1 --rounds 3")
@click.option(
    "--gigabytes", type=click.FloatRange(0.01, 100), default=1.0, show_default=True, help="Size of the schema."
)
@click.option("--rounds", type=click.IntRange(1, 100), default=3, show_default=True, help="Rounds of each method.")
@RECORD_OPTION
@add_common_options("new", "json")
def datapump(options: Options, gigabytes: float, rounds: int, record: bool) -> int:
    """Compare the stand-in's Data Pump with pg_dump and pg_restore, from one container to another, under write load.

    The imported rows must equal the dump and be a consistent snapshot of the source.

    Exit status: 0 within budget, 1 over budget, 2 failed, or the contents differ."""
    from tests.bench import datapump as datapump_bench

    settings = options.settings_for_new_lab()
    with progress(quiet=options.json) as say:
        figures = datapump_bench.measure(settings, gigabytes, rounds, say)
        stored = store("datapump", figures, settings)
    click.echo(json.dumps(figures, indent=1) if options.json else "\n".join(datapump_bench.lines(figures)))
    click.echo(f"figures: {stored}", err=True)
    if record:
        record_output(datapump_bench.lines(figures), "standin")
    return 0 if datapump_bench.within_budget(figures) else 1
