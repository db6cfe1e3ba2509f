"""`lab bundle`."""

import json
import os
import shlex
from pathlib import Path
from typing import Any

import click

from lab.bundle import installer
from lab.bundle.writer import create_bundle
from lab.cli.bilingual import echo, option
from lab.cli.options import Options, add_common_options
from lab.cli.progress import progress
from lab.core.errors import BadInput
from lab.core.text import _

FILE = click.argument("file", type=click.Path(dir_okay=False, path_type=Path))


@click.group(
    help=_("Pack the lab for a machine without a network."),
    epilog="\b\nExample:\n  lab bundle create lab.pyz\n  sudo python3 lab.pyz install",
)
def command() -> None:
    """Define `lab bundle`, whose subcommands write and inspect a bundle."""


@command.command(
    help=_("Write the wheels, the shared images and Docker's packages to one file."),
    epilog="Example: lab bundle create lab.pyz",
)
@FILE
@add_common_options()
def create(options: Options, file: Path) -> None:
    """Write a bundle, and print its checksum."""
    if file.exists() or not file.parent.is_dir() or not os.access(file.parent, os.W_OK):
        raise BadInput(
            _("The bundle cannot be written"), where=str(file), todo=_("Name a new file in a writable folder")
        )
    with progress() as say:
        create_bundle(file, options.settings_for_new_lab(), say)
    _print_checksum(file)
    echo(_("On the other machine, run `sudo python3 {} install`").format(shlex.quote(file.name)))


@command.command(
    "list",
    help=_("List a bundle's packages and images with their versions."),
    epilog="Example: lab bundle list lab.pyz",
)
@FILE
@option("--json", "as_json", is_flag=True, help=_("Print the answer as JSON."))
def list_contents(file: Path, as_json: bool) -> None:
    """Print the contents of an undamaged bundle."""
    manifest = _read_manifest(file)
    echo(json.dumps(manifest, indent=1) if as_json else installer.format_contents(manifest))


@command.command(help=_("Check a bundle's checksums."), epilog="Example: lab bundle check lab.pyz")
@FILE
def check(file: Path) -> None:
    """Check every file in a bundle, and print the checksum of the whole."""
    _read_manifest(file)
    _print_checksum(file)


def _read_manifest(file: Path) -> Any:
    try:
        return installer.read_checked_manifest(file)
    except installer.BundleError as error:
        raise BadInput(
            _("{} is damaged or is not a bundle").format(file), where=str(error.__cause__), todo=_("Copy it again")
        ) from None


def _print_checksum(file: Path) -> None:
    with file.open("rb") as content:
        echo(_("{} is complete. Its SHA-256 is {}").format(file, installer.compute_checksum(content)))
