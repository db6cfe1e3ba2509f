"""Ways to damage a second copy of the data while the copying program goes on reporting success."""

from dataclasses import replace
from typing import Any

from lab.provision.hospital import SiteReplica
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.suites.session import first_rehearsal_of_procedure
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from tests.mutants.live_mutant import Harm
from tests.mutants.mutations import changed_mark, last

WRAP = r"""path=$(realpath "$(type -P "$1")"); real=/var/tmp/wrapped$path
mkdir -p "${real%/*}"; cp -an "$path" "$real"
{ printf '#!/bin/bash\nreal=%s\n' "$real"; cat; } >"$path"
"""
UNWRAP = "cd /var/tmp/wrapped || exit 0; find . -type f -exec cp -a {} /{} ';'; rm -r /var/tmp/wrapped"
AFTER_THE_CHECK = """"$real" "$@" || exit
for word; do [[ $word != remap_schema=* ]] || copy=${{word##*:}}; done
sqlplus -s / as sysdba >&2 <<END
{statement};
COMMIT;
EXIT
END"""


def nightly_copy() -> Rehearsal:
    """Return the short rehearsal of the nightly copy."""
    return replace(first_rehearsal_of_procedure("3.2.1-nightly-copy", "cut-lan"), settle_s=1.0)


def with_backup() -> Rehearsal:
    """Return a failover with its lettered steps, the first of which is the backup."""
    return replace(first_rehearsal_of_procedure("3.1-one-node", "power-loss", "active"), settle_s=1.0)


def wrap(group: str, program: str, script: str) -> Harm:
    """Put a script in front of a program on a group of servers. It knows the program as $real."""

    def harm(lab: SiteReplica) -> None:
        for host in lab.topology.group(group):
            lab.exec(host.name, ["bash", "-ec", WRAP, "wrap", program], stdin=f"{script}\n")

    return harm


def unwrap(lab: SiteReplica) -> None:
    """Remove the scripts of `wrap`."""
    for host in (*lab.topology.group("emergency"), *lab.topology.group("dbservers")):
        lab.exec(host.name, ["sh", "-c", UNWRAP])


def in_every_copy(statement: str) -> Harm:
    """Run a statement on each nightly copy ($copy), after it matched its dump and before its checksums are taken."""
    return wrap("emergency", "lab-dumpcheck", AFTER_THE_CHECK.format(statement=statement))


def with_difference(run: RunData, kind: str, **difference: Any) -> RunData:
    """Plant a difference into a stored run's last comparison of this kind of copy."""
    mark = last(mark for mark in run.timeline_entries(Kind.COMPARISON) if mark.detail.copy == kind)
    return changed_mark(run, mark, differences=[difference])
