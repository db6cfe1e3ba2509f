"""Files that must not be on a training machine, where a trainee's shell is as good as root."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.settings import selected_site_folder
from lab.core.text import Text, _, escaped
from lab.plan.production import EXAMPLE, read_production_inventory
from lab.replica.site.dump import is_data_pump_file_name

WARNING = _("warning: a training machine must hold no production passwords and no real patients. These files may: {}")


def readable_sensitive_file_warnings() -> list[Text]:
    """Return a warning if production passwords, SSH keys or Data Pump files are readable on this machine.

    Trainees must not have access to such files. The list is empty if none is found.
    """
    site = selected_site_folder()
    files = [
        file
        for folder in filter(None, (site, EXAMPLE.parent))
        for file in _find_credential_files(folder / "production")
    ]
    files += filter(is_data_pump_file_name, site.glob("schema/*")) if site else ()
    readable = sorted({str(file) for file in files if os.access(file, os.R_OK)})
    return [WARNING.format(escaped(", ".join(readable)))] if readable else []


def _find_credential_files(inventory: Path) -> Iterator[Path]:
    yield from inventory.rglob("*.password")
    with suppress(BadInput):  # there is no description, or `lab ready` says what is wrong with it
        for server in read_production_inventory(inventory):
            passwords = [logon.password_file for logon in (server.database, server.data_guard) if logon]
            yield from filter(None, (server.bmc_password_file, server.ansible_ssh_private_key_file, *passwords))
