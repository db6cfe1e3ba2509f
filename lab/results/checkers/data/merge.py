"""Data (RPO): the checker for the merge of the emergency server's work into the main database (plan 3.2.1, P)."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace

from lab.core.errors import RunDataIncomplete
from lab.core.text import COMMA, SEMICOLON, _
from lab.results.checkers.checker import (
    CheckerCategory,
    checker,
    has_locustfile_without_keys,
    uses_the_emergency_system,
)
from lab.results.checkers.data.copies import describe_copy_source_difference
from lab.results.checkers.data.operations import NO_KEYS, NOT_MERGED, is_read_only_request, table_name_by_operation
from lab.results.checkers.headline import pick_unmerged
from lab.results.checkers.procedure import EMERGENCY_SERVER
from lab.results.checkers.unchecked import could_not_check, does_not_apply
from lab.results.history import LOCUST_USER, UNKEYED, LedgerRecord, first_success_per_operation
from lab.results.run_data import Row, RunData
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome

NAME = "emergency-merged"
SECOND_MERGE_FAILED = _("The second merge failed, so it has not shown that it adds nothing")
NO_ROWS = _("step P was not checked for {}: no new row can be compared. Let each insert a row with :lab_key")
UNCLEAR_TABLE_TEXTS = {
    "no-key": _("step P was not checked for the table {}. Store :lab_key in it, or in a table with a foreign key"),
    "deleted": _("step P was not checked for the table {}, which lacks rows that clients may have deleted. Merge them"),
    "large": _("step P was not checked for the table {}, which is too large. Load fewer of its rows"),
}


@checker(
    CheckerCategory.DATA,
    _("Did the merge bring the emergency server's work into the main database?"),
    "3.2.1-P",
    uses_the_emergency_system,
    headline=pick_unmerged,
)
def check_emergency_merged(run_data: RunData) -> Finding:
    """Check that each operation that the emergency server acknowledged is in the main database after the merge.

    The merge is then repeated, and must add no row. The check does not apply if the site has no script for the
    merge: the finding then lists what staff would have to enter again. The result is "unknown" if the merge did not
    end, if its repetition failed, or if some of the work cannot be compared.

    The figure `missing` counts the operations that did not reach the main database whole, or else the rows.
    `unchecked` counts the operations that nothing looked for.
    """
    day = {str(row["record"]): row for row in run_data.final_rows("emergency")}
    if "merged again" not in day:
        raise RunDataIncomplete(_("The record of the day on the emergency system lacks {}").format("merged again"))
    work = [record for record in first_success_per_operation(run_data.history) if _is_emergency_write(record)]
    if NOT_MERGED in day:
        return _list_work_to_enter(work)
    merge = day["merged again"]
    keyed = [record for record in work if not record.key.endswith(UNKEYED)]
    missing = _describe_missing_operations(run_data, keyed, merge)
    problems = [*_describe_differences(run_data, merge), *missing]
    unchecked = [
        record
        for record in work
        if record.operation in merge.get("not_compared", ())
        or (LOCUST_USER in record.desk and has_locustfile_without_keys(run_data))
    ]
    figures = {
        "operations": len(keyed),
        "missing": max(len(missing), merge.get("missing_rows", 0)),
        "unchecked": len(unchecked),
    }
    if not problems and (conflicts := merge.get("conflicts")):
        raise RunDataIncomplete(SECOND_MERGE_FAILED, where=conflicts[0]["why"], todo=_("Make it skip merged rows"))
    if not problems and (reasons := list(_explain_unchecked(run_data, merge))):
        return could_not_check(NAME, SEMICOLON.join(reasons), figures)
    problems += [] if keyed else [_("nothing was done on the emergency system")]
    summary = _("{} operations of the emergency server, {} problems").format(len(keyed), len(problems))
    return Finding(NAME, Outcome.FAIL if problems else Outcome.PASS, summary, figures, tuple(problems[:50]))


def _list_work_to_enter(work: Sequence[LedgerRecord]) -> Finding:
    """Return the finding for a site without a script. The lab repeats its SQL operations, but no request."""
    summary = _("step P was not checked: without emergency/merge.sql, {} operations would have to be entered again")
    figures = {"to_enter": len(work), "missing": 0, "unchecked": sum(LOCUST_USER in record.desk for record in work)}
    finding = does_not_apply(NAME, summary.format(len(work)), figures, tuple(map(_describe, work)))
    return replace(finding, remark=finding.summary)


def _describe_missing_operations(run_data: RunData, work: Sequence[LedgerRecord], merge: Row) -> list[str]:
    tables = set(table_name_by_operation(run_data).values())
    stored = {row["op_key"] for table in tables for row in run_data.final_rows(table)}
    lines: list[str] = []
    for record in work:
        if record.key not in stored:
            lines.append(_("not merged: {}").format(_describe(record)))
        elif lacking := merge.get("missing_keys", {}).get(record.key):
            lines.append(_("not merged into {}: {}").format(COMMA.join(lacking), _describe(record)))
    return lines


def _describe_differences(run_data: RunData, merge: Row) -> Iterator[str]:
    for mark in run_data.timeline_entries(Kind.COMPARISON):
        if mark.detail.copy == "merge":
            yield from (describe_copy_source_difference(mark, difference) for difference in mark.detail.differences)
    if merge["new"]:
        yield _("a second merge added {} rows").format(merge["new"])


def _explain_unchecked(run_data: RunData, merge: Row) -> Iterator[str]:
    """Yield what could not be compared, and what the site must add."""
    if merge.get("unread"):
        raise RunDataIncomplete(_("Not compared with its source: {}").format("emergency/merge.sql"))
    if has_locustfile_without_keys(run_data):
        yield NO_KEYS
    tables = merge.get("unclear_tables", {})
    for table, reason in tables.items():
        yield UNCLEAR_TABLE_TEXTS[reason].format(table)
    if not tables and merge.get("not_compared"):
        yield NO_ROWS.format(COMMA.join(merge["not_compared"]))


def _is_emergency_write(record: LedgerRecord) -> bool:
    return record.server == EMERGENCY_SERVER and not is_read_only_request(record.operation, record.key)


def _describe(record: LedgerRecord) -> str:
    key = _("it has no key to look up") if record.key.endswith(UNKEYED) else record.key
    return _("{} on {} at {:.1f} s: {}").format(record.operation, record.server, record.time, key)
