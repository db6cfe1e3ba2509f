"""The tables of the final reads in which an operation leaves its own row (docs/contracts.md)."""

from __future__ import annotations

from collections.abc import Mapping

from lab.core.plugins import load_plugin
from lab.results.checkers.plugin import CheckersPlugin
from lab.results.run_data import Evidence


def own_tables(evidence: Evidence) -> Mapping[str, str]:
    """Operation -> that table; where the run is of your hospital, the lab's ledger, which has a row of each."""
    if evidence.run.get("site"):
        return dict.fromkeys(evidence.limits.operations, "operations")
    return load_plugin(CheckersPlugin).tables
