"""The lab's own queries of dictionary views, which an engine may reject."""

import re
from typing import Any

import oracledb

from lab.core.errors import QueryRejected

LEDGER = "lab_operations"  # in the site's schema: a row for each operation that is done by statements
COLUMNS = "SELECT table_name, column_name, virtual_column FROM user_tab_cols"
# Syntax, unknown names, missing rights, unimplemented features and invalid views. Waiting does not help.
REJECTED = re.compile(r"ORA-(009\d\d|01031|017\d\d|02030|03001|0404[35]|04063|0655[03])|DPY-3007")


def fetch_dictionary_rows(cursor: oracledb.Cursor, query: str, **options: Any) -> list[Any]:
    """Return all rows of a query of dictionary views.

    Raises:
        QueryRejected: The database will never answer it. The message has the views and the ORA code.
        oracledb.Error: Another attempt may succeed.
    """
    try:
        return list(cursor.execute(query, **options))
    except oracledb.Error as error:
        if not REJECTED.match(str(error)):
            raise
        views = ", ".join(re.findall(r"\bFROM ([\w$]+)", query)).upper()
        raise QueryRejected(f"{views}: {str(error).splitlines()[0]}") from None
