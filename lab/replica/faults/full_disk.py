"""The file systems of an application server's logs and temporary files are full to the last byte."""

import shlex

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.docker.containers import SCRATCH
from lab.replica.faults.shell import ShellFault

FILLER = "core.2217"  # as a crashed program leaves it; nothing on a server names a fault
FILL = ShellScript(__file__, "full_disk.sh")
FILLERS = " ".join(f"{place}/{FILLER}" for place in SCRATCH)
FAULT = ShellFault(
    name="disk-full",
    description=_("the server's disk is full"),
    symptom="disk-full",
    fits=("appserver",),
    inject=FILL.command(FILLER, *SCRATCH),
    restore=shlex.join(["echo", FILL.command(FILLER, *SCRATCH)]),
    heal=f"rm -f {FILLERS}",
    shows=f"find {FILLERS} -size +1 -exec df --output=target,pcent {{}} + | grep ^/",
)
