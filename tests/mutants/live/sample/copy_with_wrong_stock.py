"""One stock level is wrong in the nightly copy, while the pharmacies keep changing the others."""

from __future__ import annotations

from tests.mutants.copies import in_every_copy, nightly_copy, unwrap
from tests.mutants.live_mutant import LiveMutant

STATEMENT = "UPDATE $copy.stock SET on_hand = on_hand + 1000 WHERE ROWNUM = 1"
MUTANT = LiveMutant(("copy-contents",), nightly_copy, in_every_copy(STATEMENT), unwrap)
