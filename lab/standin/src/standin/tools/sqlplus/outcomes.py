"""What SQL*Plus says when a statement has done its work."""

from __future__ import annotations

import re

from standin.interface import ExecuteResult, StatementKind

ROWS = {"insert": "created", "update": "updated", "delete": "deleted", "merge": "merged"}
DONE = {"create": "created", "alter": "altered", "drop": "dropped", "truncate": "truncated"}
OTHERS = {
    "grant": "Grant succeeded.",
    "revoke": "Revoke succeeded.",
    "commit": "Commit complete.",
    "rollback": "Rollback complete.",
    "comment": "Comment created.",
    "savepoint": "Savepoint created.",
}
BETWEEN = re.compile(
    r"(or|replace|force|no|noforce|editionable|noneditionable|unique|bitmap|global|temporary|public|private|\s)+", re.I
)
TWO_WORDS = ("package body", "type body", "materialized view", "database link")


def message(kind: StatementKind, sql: str, outcome: ExecuteResult) -> str:
    """One line for a statement that is no query."""
    if kind is StatementKind.PLSQL:
        return "PL/SQL procedure successfully completed."
    verb = sql.split(None, 1)[0].lower()
    if verb in ROWS:
        return f"{outcome.row_count} row{'' if outcome.row_count == 1 else 's'} {ROWS[verb]}."
    if verb not in DONE:
        return OTHERS.get(verb, "")
    rest = " ".join(BETWEEN.sub(" ", " " + sql.split(None, 1)[1], count=1).lower().split())
    thing = next((two for two in TWO_WORDS if rest.startswith(two)), rest.split(" ")[0])
    thing = " ".join(word.capitalize() for word in thing.split())
    if outcome.compile_warning:
        return f"Warning: {thing} {DONE[verb]} with compilation errors."
    return f"{thing} {DONE[verb]}."
