"""The privileges that a replica needs. `make start` runs this module before it installs anything."""

from __future__ import annotations

import os
import platform
import re
import sys
from pathlib import Path

from lab.core.errors import MachineNotReady
from lab.core.text import Text, _, local

STATUS = Path("/proc/self/status")
USE_SUDO = _("Run it with sudo, or in the virtual machine: `vagrant up`")
LEAVE_CONTAINER = _("Run it outside this container or sandbox, or in the virtual machine: `vagrant up`")
ON_OTHER_SYSTEMS = _("On Windows or macOS, use a virtual machine with Debian: see docs/how-to/install.md")
SAMPLES = _("To see real results without a replica, open docs/samples/en/index.html")
# What the lab's own process and a Docker engine that it starts must have; the bit numbers are from capability.h.
CAPABILITY_BITS = {"CAP_NET_ADMIN": 12, "CAP_SYS_PTRACE": 19, "CAP_SYS_ADMIN": 21}


def point_to_samples(advice: str) -> Text:
    """Add to the advice for a machine that cannot run a replica where the sample reports are."""
    return _("{}. {}").format(advice, SAMPLES)


def require_linux_with_proc() -> None:
    """Raise MachineNotReady on another system, or in a chroot without /proc. There, sudo would not help."""
    if platform.system() != "Linux":
        raise MachineNotReady(_("A replica needs Linux"), todo=point_to_samples(ON_OTHER_SYSTEMS))
    if not os.access(STATUS, os.R_OK):
        todo = _("Mount /proc, or use a virtual machine: see docs/how-to/install.md")
        raise MachineNotReady(_("A replica needs Linux with /proc"), where=str(STATUS), todo=point_to_samples(todo))


def require_privileges() -> None:
    """Raise MachineNotReady unless this process is root on Linux, with more than a container's capabilities."""
    require_linux_with_proc()
    if os.geteuid() != 0:
        raise MachineNotReady(_("The lab needs root rights"), todo=point_to_samples(USE_SUDO))
    effective = int(re.findall(r"CapEff:\s*(\w+)", STATUS.read_text())[0], 16)
    if missing := [name for name, bit in CAPABILITY_BITS.items() if not effective >> bit & 1]:
        raise MachineNotReady(
            _("Root lacks privileges that Docker and the lab need"),
            where=", ".join(missing),
            todo=point_to_samples(LEAVE_CONTAINER),
        )


if __name__ == "__main__":
    try:
        require_privileges()
    except MachineNotReady as error:
        print(f"lab: {local(error.format_one_line())}", file=sys.stderr)
        sys.exit(error.exit_status)
