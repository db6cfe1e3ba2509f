"""The export for the cashiers' PCs gives all items the same name, and signs the file."""

from __future__ import annotations

from unittest.mock import patch

from lab.rehearsal.suites.session import rehearsal
from lab.sample.cashier import export
from tests.mutants.live_mutant import LiveMutant

BROKEN = patch.object(export, "ITEMS", export.ITEMS.replace("p.name", "'Aspirin'"))


def harm(_: object) -> None:
    BROKEN.start()


MUTANT = LiveMutant(("copy-contents",), lambda: rehearsal("3.3.1-desktop", "cut-lan"), harm, lambda _: BROKEN.stop())
