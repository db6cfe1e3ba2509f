"""How Data Pump is called, and how its answer is read: by the nightly copy, and by the lab wherever it imports a dump.

Exit status 5 means that the job completed with errors. That is a warning to report, and the comparison decides."""

from __future__ import annotations

import re

SYSDBA = 'userid="/ as sysdba"'  # Data Pump splits its arguments again, so the quotes have to reach it
COMPLETED = (0, 5)
REPLACE = "table_exists_action=replace"
ERROR = re.compile(r"\b(ORA|LRM|UD[EI]?|TNS|SP2)-\d{4,5}\b")
EXPECTED = "ORA-31684"  # an object exists already: the schema's owner is created before the import
PREAMBLES = ("ORA-31693", "ORA-39001", "ORA-39002")  # the cause is in a later line


def copy_parameters(dump: str, owner: str, schema: str, parfile: str) -> list[str]:
    """For `impdp` and `lab-dumpcheck`: `owner`'s objects in a file of DATA_PUMP_DIR become those of `schema`."""
    remap = f"remap_schema={owner}:{schema}"
    return [SYSDBA, "directory=DATA_PUMP_DIR", f"dumpfile={dump}", remap, f"parfile={parfile}", "parallel=2"]


def errors(output: str) -> list[str]:
    """The distinct lines with an error number in the output of one of Oracle's programs."""
    lines = dict.fromkeys(map(str.strip, output.splitlines()))
    return [line for line in lines if ERROR.search(line) and not line.startswith(EXPECTED)]


def cause(output: str) -> str:
    """The first of the `errors` that gives a reason; empty if there are none."""
    return min(errors(output), key=lambda line: line.startswith(PREAMBLES), default="")
