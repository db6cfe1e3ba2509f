"""The privileges that a replica needs. `make start` runs this module before it installs anything."""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path

from lab.core.errors import MachineNotReady
from lab.core.text import _, local

STATUS = Path("/proc/self/status")
USE_SUDO = _("Run it with sudo, or in the virtual machine: `vagrant up`")
# What the lab's own process and a Docker engine that it starts must have; the bit numbers are from capability.h.
CAPABILITY_BITS = {"CAP_NET_ADMIN": 12, "CAP_SYS_PTRACE": 19, "CAP_SYS_ADMIN": 21}


def require_privileges() -> None:
    """Raise MachineNotReady unless this process is root, with the capabilities that an ordinary container lacks."""
    if os.geteuid() != 0:
        raise MachineNotReady(_("The lab needs root rights"), todo=USE_SUDO)
    effective = int(re.findall(r"CapEff:\s*(\w+)", STATUS.read_text())[0], 16)
    if missing := [name for name, bit in CAPABILITY_BITS.items() if not effective >> bit & 1]:
        raise MachineNotReady(
            _("Root lacks privileges that Docker and the lab need"),
            where=", ".join(missing),
            todo=_("Run it outside this container or sandbox, or in the virtual machine: `vagrant up`"),
        )


if __name__ == "__main__":
    try:
        require_privileges()
    except MachineNotReady as error:
        print(f"lab: {local(error.format_one_line())}", file=sys.stderr)
        sys.exit(error.exit_status)
