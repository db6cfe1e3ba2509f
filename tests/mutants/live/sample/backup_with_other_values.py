"""The backup holds other values than the database, in as many rows; its restore matches the dump."""

from __future__ import annotations

from tests.mutants.copies import unwrap, with_backup, wrap
from tests.mutants.live_mutant import LiveMutant

SCRIPT = """rename() { printf 'UPDATE his.drugs SET pinyin = %s(pinyin);\\nCOMMIT;\\n' $1 | sqlplus -s / as sysdba; }
rename LOWER; "$real" "$@"; status=$?; rename UPPER; exit $status"""
MUTANT = LiveMutant(("copy-contents",), with_backup, wrap("dbservers", "expdp", SCRIPT), unwrap)
