"""`lab down`."""

from __future__ import annotations

from collections import Counter
from contextlib import suppress

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, lab_options
from lab.cli.progress import progress
from lab.core.errors import LabBusy
from lab.core.terms import term
from lab.core.text import COMMA, Text
from lab.replica.docker.lock import lab_lock
from lab.replica.provision import Lab


@click.command(
    help=Text(
        "Remove every container, network and volume of the lab, whatever state it is in.",
        "删除环境的所有容器、网络和卷，不论其处于何种状态。",
    ),
    epilog="\b\nExample:\n  lab down --purge",
)
@option(
    "--purge",
    is_flag=True,
    help=Text("Also remove cached images, secrets and stored settings.", "同时删除缓存的镜像、密钥和已保存的设置。"),
)
@lab_options("json")
def command(options: Options, purge: bool) -> None:
    """Remove the lab, and any replicas left by `lab verify`."""
    lab = Lab(options.stored_settings())
    with progress(quiet=options.json) as say:
        removed: Counter[str] = Counter()
        if (comparison := lab.settings.twin("verify")).state.exists():
            with suppress(LabBusy), lab_lock(comparison):  # a comparison that still runs removes its own replicas
                for side in ("before", "after"):
                    removed.update(Lab(lab.settings.twin(side)).down(purge=purge))
        removed.update(lab.down(purge=purge, progress=say))
    counts = COMMA.join(f"{count} " + term(what) for what, count in removed.items())
    options.show(
        {"lab": lab.settings.name, "removed": removed},
        Text("lab {}: removed {}", "环境 {}：已删除 {}").format(lab.settings.name, counts),
    )
