"""`lab up`."""

from __future__ import annotations

import click

from lab.cli.options import Options, lab_options
from lab.cli.progress import progress
from lab.core.text import Text
from lab.replica.provision import Lab


@click.command(
    help=Text(
        "Build and start the replica, or repair one that is half built or partly down.",
        "构建并启动副本，或修复未建完、部分停机的副本。",
    ),
    epilog="\b\nExample:\n  lab up --lab training --size tiny",
)
@lab_options("new", "json")
def command(options: Options) -> None:
    """Build, start or repair the replica."""
    lab = Lab(options.new_settings())
    with progress(quiet=options.json, language=options.language) as say:
        report = lab.up(say)
    warnings = lab.topology.warnings
    options.show(
        {"lab": lab.settings.name, "started": report.started, "seconds": report.seconds, "warnings": warnings},
        Text(
            "lab {}: up, {} servers started in {:.1f} s", "环境 {}：已就绪，启动了 {} 台服务器，用时 {:.1f} 秒"
        ).format(lab.settings.name, len(report.started), sum(report.seconds.values())),
    )
