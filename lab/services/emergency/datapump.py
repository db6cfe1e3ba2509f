"""Data Pump's arguments and error messages, for the nightly copy and every other import.

Exit status 5 means that the job completed with errors. An explained error is a warning, and the comparison of the data
decides. Any other error is a failure, because no comparison sees everything.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

SYSDBA = 'userid="/ as sysdba"'  # Data Pump splits its arguments again, so the quotes have to reach it
COMPLETED_STATUSES = (0, 5)
REPLACE = "table_exists_action=replace"
NEW_OIDS = "transform=oid:n"  # a type's second copy in one database cannot keep its identifier
# It prints expdp's argument. FLASHBACK_TIME would choose only a nearby SCN, which may lack the last commits.
SCN_QUERY = "SELECT 'flashback_scn=' || current_scn AS argument FROM v$database"
ERROR = re.compile(r"\b(ORA|LRM|UD[EI]?|TNS|SP2)-\d{4,5}\b")
EXPECTED_ERROR = "ORA-31684"  # an object exists already: the schema's owner is created before the import
# These errors lose no row and no object. The roles and `lab-dumpcheck` have the same pattern.
#   31684  the object exists already
#   39082  stored code was created, but does not compile
#   39173  encrypted columns are not encrypted in the dump
#   39083  with 01917 or 01919: a grant names a user or a role that this database lacks
EXPLAINED = re.compile("ORA-(31684|39082|39173|39083: Object type ([A-Z]+_GRANT|DEFAULT_ROLE)|01917|01919)")
PREAMBLES = ("ORA-31693", "ORA-39001", "ORA-39002")  # the cause is in a later line


def build_import_arguments(dump: str, owner: str, schema: str, parfile: str) -> list[str]:
    """Return the `impdp` and `lab-dumpcheck` arguments that remap a dump in DATA_PUMP_DIR from `owner` to `schema`."""
    remap = f"remap_schema={owner}:{schema}"
    return [SYSDBA, "directory=DATA_PUMP_DIR", f"dumpfile={dump}", remap, NEW_OIDS, f"parfile={parfile}", "parallel=2"]


def find_error_lines(output: str) -> list[str]:
    """Return the distinct lines with an unexpected error number in an Oracle tool's output."""
    lines = dict.fromkeys(map(str.strip, output.splitlines()))
    return [line for line in lines if ERROR.search(line) and not line.startswith(EXPECTED_ERROR)]


def find_unexplained_errors(output: str) -> list[str]:
    """Return the error lines in Data Pump's output that make a completed job a failure."""
    return [line for line in find_error_lines(output) if not EXPLAINED.search(line)]


def find_error_cause(output: str) -> str:
    """Return the first error line in an Oracle tool's output that gives a cause; empty if there is no error."""
    lines = find_unexplained_errors(output) or find_error_lines(output)
    return min(lines, key=lambda line: line.startswith(PREAMBLES), default="")


def matches_dump(comparison: Mapping[str, Any]) -> bool:
    """Tell whether `lab-dumpcheck` has compared something, and found no difference.

    `checksums_equal` is None in its answer if the engine can only count the rows.
    """
    if comparison.get("checksums_equal") is None:
        return bool(comparison.get("tables")) and comparison.get("different") == []
    return comparison["checksums_equal"] is True
