"""Runs that were recorded on a tiny replica, for the checkers that need a whole database or real servers.

To record one again, rehearse it as the first after `lab reset`, then in its folder:
`tar cJf NAME.tar.xz run.json history.jsonl timeline.json samples.jsonl final.json state.json`.
"""

import tarfile
import tempfile
from functools import cache
from pathlib import Path

from lab.results.run_data import RunData, load_run_data


def unpack(name: str, folder: Path) -> Path:
    """Unpack a recorded run.

    name: `failover` (3.1-one-node, the database killed), `desktop` (3.3.1-desktop), or `reads` (part of a failover on
    an overloaded machine, without probes and with a reconstructed state: only for the checkers of lookups).
    `site-failover` is dr-failover after 30 seconds without transport; its ledger's hash chain was removed for size.
    `version-2.1` is a failover as that version stored it, with its verdict and seal. Never record it again.
    """
    with tarfile.open(Path(__file__).with_name(f"{name}.tar.xz")) as archive:
        archive.extraction_filter = getattr(tarfile, "data_filter", None)  # Debian 12's Python has none
        archive.extractall(folder)
    return folder


@cache
def recorded(name: str = "takeover") -> RunData:
    """Load the data of a recorded run."""
    with tempfile.TemporaryDirectory() as folder:
        return load_run_data(unpack(name, Path(folder)))
