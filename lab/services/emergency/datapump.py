"""Data Pump's arguments and error messages, for the nightly copy and every other import.

This is the one place that judges a job. One that did not complete fails, and so does an error about a table or its
rows. Any other error is shown, and the comparison with the source database decides. If an object failed whose kind is
not compared, the copy is not proved. The roles reach these rules through ansible/filter_plugins/.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Mapping
from typing import Any

SYSDBA = 'userid="/ as sysdba"'  # Data Pump splits its arguments again, so the quotes have to reach it
COMPLETED_STATUSES = (0, 5)  # 5: with errors
REPLACE = "table_exists_action=replace"
NEW_OIDS = "transform=oid:n"  # a type's second copy in one database cannot keep its identifier
# It prints expdp's argument. FLASHBACK_TIME would choose only a nearby SCN, which may lack the last commits.
SCN_QUERY = "SELECT 'flashback_scn=' || current_scn AS argument FROM v$database"
ERROR = re.compile(r"\b(ORA|LRM|UD[EI]?|TNS|SP2)-\d{4,5}\b")
EXPECTED_ERROR = "ORA-31684"  # an object exists already: the schema's owner is created before the import
# These errors lose no row and no object.
#   31684  the object exists already
#   39082  stored code was created, but does not compile
#   39173  encrypted columns are not encrypted in the dump
#   39083  with 01917 or 01919: a grant names a user or a role that this database lacks
HARMLESS = re.compile("ORA-(31684|39082|39173|39083: Object type ([A-Z]+_GRANT|DEFAULT_ROLE)|01917|01919)")
DATA_ERROR = re.compile(
    r"""ORA-(39014|39029|39095|39097|39126)           # the job or one of its workers has stopped
      | ORA-(31655|39165|39166)                       # a schema or table was not found
      | ORA-(31679|31693|39117|39120|39139|39151)     # a table was skipped
      | ORA-(01555|01578|02354|0237[2-5]|39181)       # rows were not read, or were rejected
      | \bTABLE_DATA\b | \b(?i:table)[ :]" | Object\ type\ TABLE\b""",
    re.VERBOSE,
)
FAILED_OBJECT = re.compile(r"ORA-(?:39083|39112): (?:(?:Dependent object|Object) type (\w+(?: BODY)?))?")
ROW_CONTENTS = "ORA-02372"  # this line quotes a rejected row, which is patient data
OBJECT_KINDS = ("TABLE", "VIEW", "INDEX", "SEQUENCE", "PROCEDURE", "FUNCTION", "TRIGGER", "PACKAGE")
COMPARED_KINDS = (*OBJECT_KINDS, "CONSTRAINT", "REF_CONSTRAINT")  # with the source database
PREAMBLES = ("ORA-31693", "ORA-39001", "ORA-39002")  # the cause is in a later line


def build_import_arguments(dump: str, owner: str, schema: str, parfile: str) -> list[str]:
    """Return the `impdp` and `lab-dumpcheck` arguments that remap a dump in DATA_PUMP_DIR from `owner` to `schema`."""
    remap = f"remap_schema={owner}:{schema}"
    return [SYSDBA, "directory=DATA_PUMP_DIR", f"dumpfile={dump}", remap, NEW_OIDS, f"parfile={parfile}", "parallel=2"]


def find_error_lines(output: str) -> list[str]:
    """Return the distinct lines with an unexpected error number in an Oracle tool's output."""
    lines = []
    for line in map(str.strip, output.splitlines()):
        if ERROR.search(line) and not line.startswith(EXPECTED_ERROR):
            lines.append(ROW_CONTENTS if ROW_CONTENTS in line else line)
    return list(dict.fromkeys(lines))


def find_data_errors(output: str) -> list[str]:
    """Return the lines about a table or its rows in Data Pump's output. They make even a completed job a failure."""
    return [line for line in _find_possible_losses(output) if DATA_ERROR.search(line)]


def find_unproved_objects(output: str, compared_kinds: Collection[str] = COMPARED_KINDS) -> list[str]:
    """Return the lines about failed objects whose loss the comparison with the source database would not show."""
    lines = []
    for line in _find_possible_losses(output):
        if (failed := FAILED_OBJECT.search(line)) and failed[1] not in compared_kinds:
            lines.append(line)
    return lines


def find_losses(output: str) -> list[str]:
    """Return the lines about lost rows or objects, for an import that is not compared with a source database."""
    return find_data_errors(output) or find_unproved_objects(output, compared_kinds=())


def _find_possible_losses(output: str) -> list[str]:
    return [line for line in find_error_lines(output) if not HARMLESS.search(line)]


def summarise_errors(output: str) -> str:
    """Return the first line for each error number in an Oracle tool's output, joined by semicolons."""
    first_lines: dict[str, str] = {}
    for line in find_error_lines(output):
        if code := ERROR.search(line):
            first_lines.setdefault(code[0], line)
    return "; ".join(first_lines.values())


def find_error_cause(output: str) -> str:
    """Return the first error line in an Oracle tool's output that gives a cause; empty if there is no error."""
    lines = _find_possible_losses(output) or find_error_lines(output)
    return min(lines, key=lambda line: line.startswith(PREAMBLES), default="")


def matches_dump(comparison: Mapping[str, Any]) -> bool:
    """Tell whether `lab-dumpcheck` has compared something, and found no difference.

    `checksums_equal` is None in its answer if the engine can only count the rows.
    """
    if comparison.get("checksums_equal") is None:
        return bool(comparison.get("tables")) and comparison.get("different") == []
    return comparison["checksums_equal"] is True
