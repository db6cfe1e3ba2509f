"""All patients have the same name in the nightly copy, and its checksums agree."""

from __future__ import annotations

from tests.mutants.copies import in_every_copy, nightly_copy, unwrap
from tests.mutants.live_mutant import LiveMutant

STATEMENT = "UPDATE $copy.patients SET name = 'Zhang San'"
MUTANT = LiveMutant(("copy-contents",), nightly_copy, in_every_copy(STATEMENT), unwrap)
