"""The backup's second file, on the emergency server, is damaged after it has arrived."""

from __future__ import annotations

from tests.mutants.copies import unwrap, with_backup, wrap
from tests.mutants.live_mutant import LiveMutant

SCRIPT = """"$real" "$@" || exit
[[ $1 != keep || $2 != *.dmp ]] || printf damaged | dd of=/opt/oracle/admin/dpdump/$2 bs=1 seek=20000 conv=notrunc"""
MUTANT = LiveMutant(("copy-contents",), with_backup, wrap("emergency", "lab-emergency", SCRIPT), unwrap)
