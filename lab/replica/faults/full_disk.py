"""The file systems of an application server's logs and temporary files are full to the last byte."""

from __future__ import annotations

from lab.core.text import _
from lab.replica.docker.containers import SCRATCH
from lab.replica.faults.shell import ShellFault

FILLER = "core.2217"  # as a crashed program leaves it; nothing on a server names a fault
# Only a file system of the server's own is filled, never the machine's disk.
FILL = r"""
filler=$1; shift
for place; do
  [ "$(stat -f -c %T "$place")" = tmpfs ] || { echo "$place is no file system of the server's own" >&2; exit 3; }
  dd if=/dev/zero of="$place/$filler" bs=64k 2>/dev/null || true
  dd if=/dev/zero of="$place/$filler" bs=1 oflag=append conv=notrunc 2>/dev/null || true
  [ "$(stat -f -c %a "$place")" = 0 ] || { echo "$place is not full" >&2; exit 3; }
done
"""
FILLERS = " ".join(f"{place}/{FILLER}" for place in SCRATCH)
FAULT = ShellFault(
    name="disk-full",
    description=_("the server's disk is full"),
    symptom="disk-full",
    fits=("appserver",),
    inject=f"set -- {FILLER} {' '.join(SCRATCH)}{FILL}",
    heal=f"rm -f {FILLERS}",
    shows=f"df --output=target,pcent {FILLERS} | grep ^/",
)
