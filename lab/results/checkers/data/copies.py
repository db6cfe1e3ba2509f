"""Data (RPO): checkers for backups, nightly copies and mirrored disks."""

from collections import Counter
from datetime import datetime, timedelta
from itertools import pairwise

from lab.core.errors import RunDataIncomplete
from lab.core.text import COMMA, SEMICOLON, Text, _, labelled
from lab.results.checkers.checker import (
    CHANGE,
    CheckerCategory,
    checker,
    get_run_purpose,
    has_procedure_or_step_with_prefix,
    is_disk_array_repair_run,
)
from lab.results.checkers.plugin import load_run_hooks
from lab.results.checkers.unchecked import could_not_check, does_not_apply
from lab.results.details import AlarmDetail, BackupFigures, ComparisonDetail, CopyDifference, NightDetail, NightlyCopy
from lab.results.failovers import SECOND_SITE_COPY
from lab.results.history import LOCUST_USER, ClientRequestState
from lab.results.records import require
from lab.results.run_data import SCHEMA_WITH_COMPARISONS, RunData
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Outcome

COPY_LABELS = {
    "night": _("nightly copy"),
    "stored": _("stored nightly copy"),
    "opened": _("opened nightly copy"),
    "merge": _("main database after the merge from"),
    "backup": _("restored backup"),
    "kept-backup": _("second backup file"),
    "mirror": _("mirror"),
    "base-data": _("base data"),
    SECOND_SITE_COPY: _("database of the site"),
}
NOT_COMPARED = "not-compared"  # the one problem that is no proof of damage
DIFFERENCE_TEXTS = {
    "changed": _("{0}: {1} rows differ from the source in {2}"),
    "missing": _("{0}: {1} rows of the source are missing"),
    "extra": _("{0}: {1} rows are not in the source"),
    "not-merged": _("{0}: {1} rows are missing or have other values"),
    "merged-differently": _("{0}: {1} rows have other values in {2}, or are missing"),
    "removed": _("{0}: the merge has removed or changed {1} rows of the main system"),
    "doubled": _("{0}: {1} rows were merged more than once"),
    "no-table": _("the table {0} is missing"),
    "extra-table": _("the table {0} is not in the source"),
    "columns": _("{0}: the columns differ: {2}"),
    "behind": _("sequences are missing or lower than in the source: {2}"),
    "torn": _("{1} transactions were copied only in part"),
    "blocks": _("{0}: {1} blocks differ from the first disk"),
    "file": _("the file on {0} is missing or differs from the original"),
    "unreadable": _("it cannot be read: {0}"),
    NOT_COMPARED: _("the table {0} was not compared"),
}
CHANGED_TOO_MUCH = _(
    "tables were altered during the copy, or most of their groups of rows changed. "
    "Rehearse with fewer writes to them, and without changing their columns"
)


def _has_data_copies_to_check(run_data: RunData) -> bool:
    expected = (
        has_procedure_or_step_with_prefix(run_data, "3.1.1-", "3.2.1-")
        or run_data.required_steps.backup
        or _count_required_copy_comparisons(run_data).total()
    )
    recorded = run_data.run.schema >= SCHEMA_WITH_COMPARISONS and get_run_purpose(run_data) != CHANGE
    return bool(run_data.timeline_entries(Kind.COMPARISON) or (recorded and expected))


@checker(CheckerCategory.DATA, _("Does every copy hold what its source held?"), when=_has_data_copies_to_check)
def check_copy_contents(run_data: RunData) -> Finding:
    """Check that every data copy, such as a backup or a mirror, is readable and equals its source.

    The result is "unknown" if the run did not make a required comparison, or had to skip most of a table.
    """
    marks = run_data.timeline_entries(Kind.COMPARISON)
    problems: list[str] = []
    skipped: list[str] = []
    for mark in marks:
        for difference in mark.detail.differences:
            lines = skipped if difference.problem == NOT_COMPARED else problems
            lines.append(describe_copy_source_difference(mark, difference))
    lacking = _count_required_copy_comparisons(run_data) - Counter(
        mark.detail.copy for mark in marks if mark.detail.compared
    )
    if lacking and not problems:
        names = SEMICOLON.join(COPY_LABELS[kind] for kind in lacking)
        raise RunDataIncomplete(_("Not compared with its source: {}").format(names))
    if not marks:
        return does_not_apply("copy-contents", _("no copy was made"))
    figures = {
        "compared": sum(mark.detail.compared for mark in marks),
        "in_flux": sum(mark.detail.in_flux for mark in marks),
        "seconds": round(sum(mark.detail.seconds for mark in marks), 2),
    }
    if skipped and not problems:
        return could_not_check("copy-contents", CHANGED_TOO_MUCH, figures, tuple(skipped[:50]))
    summary = _(
        "{} comparisons of a copy with its source, {} differences; {} rows were being written and not compared exactly"
    ).format(len(marks), len(problems), figures["in_flux"])
    return Finding("copy-contents", Outcome.FAIL if problems else Outcome.PASS, summary, figures, tuple(problems[:50]))


def describe_copy_source_difference(entry: TimelineEntry[ComparisonDetail], difference: CopyDifference) -> str:
    """Return one line about a difference that the comparison in this timeline entry has found."""
    columns = COMMA.join(difference.columns)
    problem = DIFFERENCE_TEXTS[difference.problem].format(difference.part, difference.count, columns)
    copy = COPY_LABELS[entry.detail.copy] + f" {entry.name}"
    if entry.detail.copy == "merge":
        copy = _("step 3.2.1-P, the merge from {}").format(entry.name)
    return labelled(copy, problem)


def _count_required_copy_comparisons(run_data: RunData) -> Counter[str]:
    """Count how often the run must compare each kind of data copy, such as a backup, with its source."""
    steps = {mark.clause for mark in run_data.timeline_entries(Kind.STEP) if mark.detail.status == "ok"}
    return Counter(
        {
            "night": sum(not mark.detail.failed for mark in run_data.timeline_entries(Kind.NIGHT)),
            "opened": "3.2.1-M" in steps,
            "backup": run_data.required_steps.backup in steps,
            "mirror": is_disk_array_repair_run(run_data),
            **{kind: step in steps for kind, step in load_run_hooks(run_data).copies.items()},
            SECOND_SITE_COPY: sum(mark.name == "dr" for mark in run_data.timeline_entries(Kind.NEW_PRIMARY)),
        }
    )


@checker(CheckerCategory.DATA, _("Do the mirrored disks hold the same data?"), "3.1.1", is_disk_array_repair_run)
def check_copies_equal(run_data: RunData) -> Finding:
    """Check that the mirrored disks hold the same data.

    Each scrub (the array's comparison of its disks) must have read data and found nothing to correct.
    The result is "unknown" if no scrub was run.
    """
    scrubs = [mark.detail for mark in run_data.timeline_entries(Kind.SCRUB)]
    if not scrubs:
        raise RunDataIncomplete(_("The array's disks were not compared"))
    problems = [
        _("{} bytes differed or did not match their checksum").format(scrub.corrected)
        for scrub in scrubs
        if scrub.corrected
    ]
    problems += [_("nothing was read") for scrub in scrubs if not scrub.read]
    read = sum(scrub.read for scrub in scrubs)
    outcome = Outcome.FAIL if problems else Outcome.PASS
    return Finding("copies-equal", outcome, _("{} bytes compared").format(read), {"compared": read}, tuple(problems))


@checker(CheckerCategory.DATA, _("Can the backup be restored in full?"))
def check_proved_backup(run_data: RunData) -> Finding:
    """Check that the backup is complete and that a test restore produced the same data.

    The backup must not be empty, and must contain all rows written before it began. The result is
    "unknown" if the backup step recorded no statistics or no proof. The check does not apply without a backup.
    """
    clause = run_data.required_steps.backup
    if not clause:
        return does_not_apply("proved-backup", _("this rehearsal has no backup"))
    backups = [
        mark.detail.backup
        for mark in run_data.timeline_entries(Kind.STEP)
        if mark.clause == clause and mark.detail.backup
    ]
    if not backups:
        raise RunDataIncomplete(_("The step {} recorded no figures of a backup").format(clause))
    backup = backups[-1]
    if backup.not_proved:
        raise RunDataIncomplete(_("The backup is not proved: {}").format(backup.not_proved))
    return _judge_test_restore(backup)


def _judge_test_restore(backup: BackupFigures) -> Finding:
    problems = list(backup.missing)
    if not backup.tables or not backup.rows_exported or backup.counted == 0:
        problems.append(_("the backup is empty"))
    if backup.rows_exported != backup.rows_restored:
        problems.append(_("{} rows exported, {} restored").format(backup.rows_exported, backup.rows_restored))
    only_counted = backup.checksums_equal is None and backup.different is not None
    if only_counted:
        problems += backup.different or ()
    elif backup.checksums_equal is not True:
        problems.append(_("the checksums differ"))
    summary = _("{} tables, {} rows restored, {} differences").format(
        backup.tables, backup.rows_restored, len(problems)
    )
    if only_counted:
        summary = _("{} (the rows were counted; their contents were not compared)").format(summary)
    if backup.excluded:
        summary = _("{}; left out of this proof: {}").format(summary, COMMA.join(backup.excluded))
    if backup.warning:
        summary += _("; warning: {}").format(backup.warning)
    return Finding(
        "proved-backup", Outcome.FAIL if problems else Outcome.PASS, summary, backup.to_json(), tuple(problems)
    )


CLOCK_SKEW_S = 10.0  # between the clocks of the lab and of the database
OWNER_IN_CODE = _("{} still names its owner in the nightly copy, and may fail there. Remove the owner from that name")
NIGHTLY_COPY_STAGES = ("begin", "export", "copy", "import", "verify", "switch")


@checker(
    CheckerCategory.DATA,
    _("Was the nightly copy complete and in time?"),
    "3.2.1",
    lambda run: has_procedure_or_step_with_prefix(run, "3.2.1-"),
)
def check_nightly_copy(run_data: RunData) -> Finding:
    """Check the nightly job that copies the main database to the emergency server.

    At least one job must succeed, and no job may succeed during an injected fault. A successful job must
    finish all stages within their time limits, copy current data and schema changes, and raise no alarm.
    A failed job must raise an alarm and keep the previous copy. A missed job must be reported. The copy
    in use must not be modified. The result is "unknown" if the job never ran, or if code in the copy still
    names its owner, which the stand-in can hide.
    """
    nights = run_data.timeline_entries(Kind.NIGHT)
    if not nights:
        raise RunDataIncomplete(_("The run has no nightly copy"))
    problems = [labelled(mark.name, text) for mark in nights for text in _nightly_copy_problems(mark, run_data)]
    problems += [
        _("{}: no alert was sent").format(mark.name)
        for mark in run_data.timeline_entries(Kind.MISSED_NIGHT)
        if not _was_copy_problem_reported(mark)
    ]
    problems += [*_describe_modified_nightly_copies(run_data), *_find_schema_changes_missing_in_copy(run_data)]
    good = [mark for mark in nights if not mark.detail.failed]
    problems += [] if good else [_("no nightly copy succeeded")]
    longest = max((mark.end - mark.time for mark in good), default=0.0)
    first = dict(good[0].detail.seconds or {}) if good else {}
    figures = {"nights": len(nights), "longest_s": round(longest, 1), **{f"{name}_s": s for name, s in first.items()}}
    if not problems and (code := sorted({name for mark in good for name in mark.detail.owner_in_code})):
        summary = _("the nightly copy has code that still names its owner")
        return could_not_check("nightly-copy", summary, figures, tuple(map(OWNER_IN_CODE.format, code[:50])))
    return Finding(
        "nightly-copy",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} of {} nightly copies succeeded, the longest in {:.1f} s, {} problems").format(
            len(good), len(nights), longest, len(problems)
        ),
        figures,
        tuple(problems),
    )


def _nightly_copy_problems(entry: TimelineEntry[NightDetail], run_data: RunData) -> list[Text]:
    detail = entry.detail
    if detail.failed:
        problems = [] if detail.alarm and _was_copy_problem_reported(entry) else [_("it failed without an alarm")]
        same = detail.before == detail.after
        return (
            problems if same else [*problems, _("it failed and replaced {} by {}").format(detail.before, detail.after)]
        )
    copy = detail.copy or NightlyCopy()
    seconds = detail.seconds or {}
    problems = [
        _("the stage {} is missing").format(context) for context in NIGHTLY_COPY_STAGES if context not in seconds
    ]
    problems += [] if copy.rows and copy.tables else [_("nothing was compared")]
    problems += _stale_dump_problems(entry, run_data)
    problems += [_("it succeeded, and yet there is an alarm")] if detail.alarm else []
    problems += [_("the old copy is still in use")] if detail.before == detail.after else []
    problems += [_("it succeeded during the fault")] if _is_during_fault(entry, run_data) else []
    limit = run_data.limits.night_s
    problems += (
        [_("it took {:.0f} s, limit {:g} s").format(entry.end - entry.time, limit)]
        if entry.end - entry.time > limit
        else []
    )
    stages = {"export": run_data.limits.export_s, "copy": run_data.limits.copy_s, "import": run_data.limits.import_s}
    problems += [
        _("the stage {} took {:.0f} s, limit {:g} s").format(context, seconds[context], stage_limit)
        for context, stage_limit in stages.items()
        if seconds.get(context, 0.0) > stage_limit
    ]
    busy = [r for r in run_data.history if r.phase is ClientRequestState.OK and entry.time <= r.time <= entry.end]
    return problems if busy else [*problems, _("the main database was idle, which proves nothing about a busy one")]


def _stale_dump_problems(entry: TimelineEntry[NightDetail], run_data: RunData) -> list[Text]:
    """Return an error message if the nightly copy used an outdated dump, or else an empty list.

    A dump is outdated if it lacks operations that were committed before the copy job began. The time of a
    locustfile's request is not in the database, so `copy-contents` alone finds those.
    """
    newest = entry.detail.copy.newest if entry.detail.copy else None
    commit_times = [
        record.time
        for record in run_data.history
        if record.phase is ClientRequestState.OK and record.time < entry.time and LOCUST_USER not in record.desk
    ]
    if not newest or not commit_times:
        return []
    last = datetime.fromisoformat(run_data.run.started).replace(tzinfo=None) + timedelta(seconds=commit_times[-1])
    if datetime.fromisoformat(newest) >= last - timedelta(seconds=CLOCK_SKEW_S):
        return []
    return [
        _("its last operation is of {}, but the main system's last one before the copy is of {}").format(newest, last)
    ]


def _was_copy_problem_reported(entry: TimelineEntry[AlarmDetail]) -> bool:
    """Return whether a failed or missed nightly copy was reported to the operators.

    The status must show the problem. If an alarm was raised, a notification must also have been sent.
    """
    concerns = require(entry.detail.concerns, f"timeline.json: {entry.kind}: concerns")
    return bool(concerns and (entry.detail.notice or not entry.detail.alarm))


def _is_during_fault(entry: TimelineEntry, run_data: RunData) -> bool:
    faults, heals = run_data.timeline_entries(Kind.FAULT), run_data.timeline_entries(Kind.HEAL)
    return any(
        fault.time <= entry.time and not any(fault.end <= heal.time <= entry.time for heal in heals) for fault in faults
    )


def _describe_modified_nightly_copies(run_data: RunData) -> list[Text]:
    snapshots = run_data.timeline_entries(Kind.COPY)
    return [
        _("the copy {} is no longer what it was").format(now.name)
        for before, now in pairwise(snapshots)
        if before.name == now.name and before.detail != now.detail
    ]


def _find_schema_changes_missing_in_copy(run_data: RunData) -> list[Text]:
    snapshots, problems = run_data.timeline_entries(Kind.COPY), []
    for change in run_data.timeline_entries(Kind.CHANGE):
        before = [mark.detail.columns for mark in snapshots if mark.time <= change.time]
        after = [mark.detail.columns for mark in snapshots if mark.time > change.time]
        if not before or not after or after[0] <= before[-1]:
            problems.append(_("{}: the change is not in the copy").format(change.name))
    return problems
