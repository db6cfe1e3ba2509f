"""Data (RPO): the checker for the merge of the emergency server's work into the main database (plan 3.2.1, P)."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from lab.core.errors import RunDataIncomplete
from lab.core.text import COMMA, SEMICOLON, _, labelled
from lab.results.checkers.checker import (
    CheckerCategory,
    checker,
    has_locustfile_without_keys,
    uses_the_emergency_system,
)
from lab.results.checkers.data.copies import describe_copy_source_difference
from lab.results.checkers.data.operations import NO_KEYS, NOT_MERGED, is_read_only_request, table_name_by_operation
from lab.results.checkers.headline import pick_unmerged
from lab.results.checkers.unchecked import NOT_REHEARSED, could_not_check, does_not_apply
from lab.results.history import EMERGENCY_SERVER, LOCUST_USER, UNKEYED, LedgerRecord, first_success_per_operation
from lab.results.run_data import Row, RunData
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome

NAME = "emergency-merged"
MERGE_SCRIPT = "emergency/merge.sql"
NO_SCRIPT = NOT_REHEARSED.format("3.2.1-P", MERGE_SCRIPT)
SECOND_MERGE_FAILED = _("The second merge failed, so it has not shown that it adds nothing")
NOTHING_COMPARED = _("step P was not checked: all of the emergency server's work is in what `may_differ` declares")
DIFFERENCE_TEXTS = {
    "missing": _("{} new rows of the emergency server are missing"),
    "extra": _("{} rows too many were added"),
    "other-values": _("{} new rows have other values than on the emergency server"),
    "same-key": _("each side added {} rows with the same key, but with other values"),
    "not-updated": _("{} rows lack the emergency server's change"),
    "not-added-up": _("both sides changed this number in {} rows, but the result is not the sum of both changes"),
    "not-deleted": _("{} rows that the emergency server deleted are still there"),
    "overwritten": _("the merge changed {} rows in which the emergency server had not changed this"),
    "removed": _("the merge deleted {} rows of the main system"),
}
MARKS = {"declared": _("declared in merge.sql: {}"), "unknown": _("declared, but not in the schema: {}")}
NO_AMOUNT = _("{}. Correct merge.sql. If the number is no amount, write `{}` in its first comment")
ADVICE = _("{}. Correct merge.sql. If this is intended, write `{}` in its first comment")


@checker(
    CheckerCategory.DATA,
    _("Did the merge bring the emergency server's work into the main database?"),
    "3.2.1-P",
    uses_the_emergency_system,
    headline=pick_unmerged,
)
def check_emergency_merged(run_data: RunData) -> Finding:
    """Check that the emergency server's work is in the main database after the merge, once.

    With a site's `merge.sql`, every row and column is compared, and the merge must change nothing else. The merge is
    then repeated, and the same must still hold. The check does not apply if the site has no such script: the finding
    then lists what staff would have to enter again. The result is "unknown" if the merge did not end, if its
    repetition failed, or if nothing was compared.

    The figure `missing` counts the operations that did not reach the main database, or else the most rows that are
    wrong in one table. `unchecked` counts the operations that nothing looked for.
    """
    day = {str(row["record"]): row for row in run_data.final_rows("emergency")}
    if "merged again" not in day:
        raise RunDataIncomplete(_("The record of the day on the emergency system lacks {}").format("merged again"))
    work = [record for record in first_success_per_operation(run_data.history) if _is_emergency_write(record)]
    if NOT_MERGED in day:
        return _list_work_to_enter(work)
    merge = day["merged again"]
    keyed = [record for record in work if not record.key.endswith(UNKEYED)]
    missing = _describe_missing_operations(run_data, keyed)
    problems = [*_describe_differences(run_data, merge), *missing]
    reasons = list(_explain_unchecked(run_data, merge))
    wrong_rows = (item["rows"] for item in merge.get("differences", ()) if item["problem"] != "extra")
    figures = {
        "operations": len(keyed),
        "missing": max(len(missing), len(merge.get("missing_keys", ())), merge.get("missing_rows", 0), *wrong_rows),
        "unchecked": len(work) if reasons else 0,
    }
    if not problems and (conflicts := merge.get("conflicts")):
        raise RunDataIncomplete(SECOND_MERGE_FAILED, where=conflicts[0]["why"], todo=_("Make it skip merged rows"))
    if not problems and merge.get("unread"):
        what = _("Not compared with its source: {}").format(MERGE_SCRIPT)
        raise RunDataIncomplete(what, where=merge.get("error", ""))
    problems += [] if work else [_("nothing was done on the emergency system")]
    mark = SEMICOLON.join(text.format("; ".join(merge[name])) for name, text in MARKS.items() if merge.get(name))
    if not problems and reasons:
        return replace(could_not_check(NAME, SEMICOLON.join(reasons), figures), mark=mark)
    summary = _("{} operations of the emergency server, {} problems").format(len(work), len(problems))
    return Finding(NAME, Outcome.FAIL if problems else Outcome.PASS, summary, figures, tuple(problems[:50]), mark=mark)


def _list_work_to_enter(work: Sequence[LedgerRecord]) -> Finding:
    """Return the finding for a site without a script. The lab repeats its SQL operations, but no request."""
    summary = _("{}; {} operations would have to be entered again").format(NO_SCRIPT, len(work))
    figures = {"to_enter": len(work), "missing": 0, "unchecked": sum(LOCUST_USER in record.desk for record in work)}
    return replace(does_not_apply(NAME, summary, figures, tuple(map(_describe, work))), mark=NO_SCRIPT)


def _describe_missing_operations(run_data: RunData, work: Sequence[LedgerRecord]) -> list[str]:
    tables = set(table_name_by_operation(run_data).values())
    stored = {row["op_key"] for table in tables for row in run_data.final_rows(table)}
    return [_("not merged: {}").format(_describe(record)) for record in work if record.key not in stored]


def _describe_differences(run_data: RunData, merge: Row) -> Iterator[str]:
    for mark in run_data.timeline_entries(Kind.COMPARISON):
        if mark.detail.copy == "merge":
            yield from (describe_copy_source_difference(mark, difference) for difference in mark.detail.differences)
    for difference in merge.get("differences", ()):
        text = describe_script_difference(difference)
        yield labelled(_("after a second merge"), text) if merge.get("is_second") else text
    if merge["new"] and "compared" not in merge:
        yield _("a second merge added {} rows").format(merge["new"])


def describe_script_difference(difference: Row) -> str:
    """Return a line about a difference that a site's script has left, with the line that would declare it."""
    table, key = difference["table"], difference["declaration"]
    names = ", ".join(f"{table}.{column}" for column in difference["columns"]) or table
    is_for_row = (key, difference["problem"]) == ("latest_wins", "overwritten")
    line = f"{key}: [{f'{table}.COLUMN' if key == 'primary_keys' else table if is_for_row else names}]"
    advice = NO_AMOUNT if difference["problem"] == "not-added-up" else ADVICE
    return advice.format(labelled(names, DIFFERENCE_TEXTS[difference["problem"]].format(difference["rows"])), line)


def _explain_unchecked(run_data: RunData, merge: Row) -> Iterator[str]:
    """Yield what could not be compared, and what the site must add."""
    if "compared" not in merge and has_locustfile_without_keys(run_data):
        yield NO_KEYS
    if merge.get("compared") == 0:
        yield NOTHING_COMPARED
    if names := merge.get("unclear_tables") or merge.get("not_compared"):  # in runs of release 3.0
        yield _("step P was not checked for {}. Rehearse again").format(COMMA.join(names))


def _is_emergency_write(record: LedgerRecord) -> bool:
    return record.server == EMERGENCY_SERVER and not is_read_only_request(record.operation, record.key)


def _describe(record: LedgerRecord) -> str:
    key = _("it has no key to look up") if record.key.endswith(UNKEYED) else record.key
    return _("{} on {} at {:.1f} s: {}").format(record.operation, record.server, record.time, key)
