"""Data (RPO): the checker for the merge of the emergency server's work into the main database (plan 3.2.1, P)."""

from __future__ import annotations

from lab.core.errors import RunDataIncomplete
from lab.core.text import COMMA, _
from lab.results.checkers.checker import (
    CheckerCategory,
    checker,
    has_locustfile_without_keys,
    uses_the_emergency_system,
)
from lab.results.checkers.data.copies import describe_copy_source_difference
from lab.results.checkers.data.operations import NO_KEYS, NOT_MERGED, is_read_only_request, table_name_by_operation
from lab.results.checkers.procedure import EMERGENCY_SERVER
from lab.results.history import UNKEYED, LedgerRecord, first_success_per_operation
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome

NAME = "emergency-merged"
SECOND_MERGE_FAILED = _("The second merge failed, so it has not shown that it adds nothing")


@checker(
    CheckerCategory.DATA,
    _("Did the merge bring the emergency server's work into the main database?"),
    "3.2.1-P",
    uses_the_emergency_system,
)
def check_emergency_merged(run_data: RunData) -> Finding:
    """Check that each operation that the emergency server acknowledged is in the main database after the merge.

    The merge is then repeated, and must add no row. The result is "not checked" if the site has no script for the
    merge: the finding then lists what staff would have to enter again. It is "unknown" if the merge did not end,
    or if its repetition failed.
    """
    day = {str(row["record"]): row for row in run_data.final_rows("emergency")}
    if "merged again" not in day:
        raise RunDataIncomplete(_("The record of the day on the emergency system lacks {}").format("merged again"))
    work = [record for record in first_success_per_operation(run_data.history) if _is_emergency_write(record)]
    if NOT_MERGED in day:
        summary = _("step P was not checked: without emergency/merge.sql, {} operations would have to be entered again")
        details = tuple(map(_describe, work))
        return Finding(NAME, Outcome.NOT_CHECKED, summary.format(len(work)), {"to_enter": len(work)}, details)
    tables = set(table_name_by_operation(run_data).values())
    stored = {row["op_key"] for table in tables for row in run_data.final_rows(table)}
    keyed = [record for record in work if not record.key.endswith(UNKEYED)]
    problems: list[str] = [
        _("not merged: {}").format(_describe(record)) for record in keyed if record.key not in stored
    ]
    problems += [
        describe_copy_source_difference(mark, difference)
        for mark in run_data.timeline_entries(Kind.COMPARISON)
        if mark.detail.copy == "merge"
        for difference in mark.detail.differences
    ]
    if added := day["merged again"]["new"]:
        problems.append(_("a second merge added {} rows").format(added))
    if not problems and (conflicts := day["merged again"].get("conflicts")):
        raise RunDataIncomplete(SECOND_MERGE_FAILED, where=conflicts[0]["why"], todo=_("Make it skip merged rows"))
    if not problems and has_locustfile_without_keys(run_data):
        return Finding(NAME, Outcome.NOT_CHECKED, NO_KEYS)
    if not problems and (unseen := day["merged again"].get("not_compared")):
        summary = _("step P was not checked for these operations, which insert no value that can be compared: {}")
        return Finding(NAME, Outcome.NOT_CHECKED, summary.format(COMMA.join(unseen)))
    problems += [] if keyed else [_("nothing was done on the emergency system")]
    summary = _("{} operations of the emergency server, {} problems").format(len(keyed), len(problems))
    outcome = Outcome.FAIL if problems else Outcome.PASS
    return Finding(NAME, outcome, summary, {"operations": len(keyed)}, tuple(problems[:50]))


def _is_emergency_write(record: LedgerRecord) -> bool:
    return record.server == EMERGENCY_SERVER and not is_read_only_request(record.operation, record.key)


def _describe(record: LedgerRecord) -> str:
    key = _("it has no key to look up") if record.key.endswith(UNKEYED) else record.key
    return _("{} on {} at {:.1f} s: {}").format(record.operation, record.server, record.time, key)
