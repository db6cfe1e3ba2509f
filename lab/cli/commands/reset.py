"""`lab reset`."""

from __future__ import annotations

import click

from lab.cli.options import Options, lab_options
from lab.cli.progress import progress
from lab.core.text import Text
from lab.replica.provision import Lab


@click.command(
    help=Text(
        "Restore all servers and the initial data.\n\nEvery change made on a server or in a database is lost.",
        "恢复所有服务器和初始数据。\n\n在服务器上或数据库中所做的改动都会丢失。",
    ),
    epilog="\b\nExample:\n  lab reset",
)
@lab_options("json")
def command(options: Options) -> None:
    """Restore the replica's servers and initial data."""
    lab = Lab(options.stored_settings())
    with progress(quiet=options.json) as say:
        report = lab.reset(say)
    options.show(
        {"lab": lab.settings.name, "seconds": report.seconds},
        Text("lab {}: reset in {:.1f} s", "环境 {}：已重置，用时 {:.1f} 秒").format(
            lab.settings.name, sum(report.seconds.values())
        ),
    )
