"""`lab down`."""

from collections import Counter
from contextlib import suppress

import click

from lab.cli.bilingual import option
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import LabBusy
from lab.core.terms import translate_status_word
from lab.core.text import COMMA, _
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker.cleanup import require_lab_not_owned_elsewhere
from lab.replica.docker.engine import DockerNotInstalled
from lab.replica.docker.lock import lab_lock
from lab.replica.handle import convert_docker_errors


@click.command(
    help=_("Remove every container, network and volume of the lab, whatever state it is in."),
    epilog="\b\nExample:\n  lab down\n  lab down --purge",
)
@option("--purge", is_flag=True, help=_("Also remove cached images, secrets and stored settings."))
@add_common_options("json")
def command(options: Options, purge: bool) -> None:
    """Remove the lab, and any replicas left by `lab verify`."""
    replica = SiteReplica(options.load_saved_lab_settings())
    with lab_lock(replica.settings), progress(quiet=options.json) as say:
        removed: Counter[str] = Counter()
        if (comparison := replica.settings.settings_for_second_lab("verify")).state.exists():
            with suppress(LabBusy), lab_lock(comparison):  # a comparison that still runs removes its own replicas
                for side in ("before", "after"):
                    second = SiteReplica(replica.settings.settings_for_second_lab(side))
                    removed.update(replicas.down(second, purge=purge))
        removed.update(replicas.down(replica, purge=purge, progress=say))
    if not removed["containers"]:
        with suppress(DockerNotInstalled), convert_docker_errors():
            require_lab_not_owned_elsewhere(replica.client, replica.settings)
    counts = COMMA.join(f"{count} " + translate_status_word(what) for what, count in removed.items())
    options.print_json_or_text(
        {"lab": replica.settings.name, "removed": removed},
        _("lab {}: removed {}").format(replica.settings.name, counts),
    )
