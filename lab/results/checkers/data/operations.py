"""Data (RPO): checkers for lost, duplicated and changed rows in the main database."""

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.text import COMMA, SEMICOLON, _
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.analysis.exercise_timeline import TO_PAPER, ExerciseTimeline
from lab.results.checkers.checker import (
    CHANGE,
    EXERCISE,
    CheckerCategory,
    checker,
    get_run_purpose,
    has_locustfile_without_keys,
    should_have_before_after_snapshots,
    uses_the_emergency_system,
)
from lab.results.checkers.headline import pick_lost_operations
from lab.results.checkers.plugin import load_run_hooks
from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.results.checkers.unchecked import BeyondTheLab, beyond_the_lab, could_not_check, does_not_apply
from lab.results.failovers import SiteFailover, list_site_failovers
from lab.results.history import (
    EMERGENCY_SERVER,
    LOCUST_USER,
    UNKEYED,
    ClientRequestState,
    first_success_per_keyed_operation,
    first_success_per_operation,
)
from lab.results.records import require
from lab.results.run_data import Row, RunData
from lab.results.run_state import TableCounts
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome

MIN_RUNS_WITHOUT_EFFECT = 20  # fewer runs of a conditional UPDATE may find no row by chance
IN_DOUBT = _("{in_doubt} requests in doubt: {stored} are stored, {without_key} cannot be looked up")
NO_KEYS = _("the application's data were not checked. Add `workload: kept` to site.yml")
NOT_MERGED = "not merged"  # the record with the keys on the emergency server, for a site without a merge script
LOST_SECONDS = _("the failover lost the last {:.1f} s, limit {:g} s")


def table_name_by_operation(run_data: RunData) -> Mapping[str, str]:
    """Map each operation name to the database table into which that operation inserts a row.

    Unless the site names its tables, that is the lab's ledger, which final.json calls `operations`.
    """
    requests = (r.operation for r in run_data.history if LOCUST_USER in r.desk and not r.key.endswith(UNKEYED))
    return load_run_hooks(run_data).tables or dict.fromkeys((*run_data.limits.operations, *requests), "operations")


@checker(CheckerCategory.DATA, _("Is every acknowledged operation stored?"), drills=True, headline=pick_lost_operations)
def check_lost_operations(run_data: RunData) -> Finding:
    """Check that every operation that was confirmed to a client has its row in the database.

    Only a failover to the other site may lose operations: the last ones before it, within the limit `rpo_s`.
    Operations whose result the client never learned are ignored. The result is "unknown" if the tables
    were not read at the end of the run, or if the table of an operation is not known.
    """
    confirmed = first_success_per_keyed_operation(run_data.history)
    tables = table_name_by_operation(run_data)
    unmapped = sorted({record.operation for record in confirmed} - set(tables))
    if unmapped:
        raise RunDataIncomplete(_("No table is known for the operations {}").format(", ".join(unmapped)))
    kept = {op: {row["op_key"] for row in run_data.final_rows(table)} for op, table in tables.items()}
    to_enter = _find_keys_left_on_emergency_server(run_data)
    lost = [record for record in confirmed if record.key not in kept[record.operation] and record.key not in to_enter]
    kinds = Counter(record.operation for record in lost)
    failovers = list_site_failovers(run_data) if run_data.limits.rpo_s else []
    explained = {record.key for failover in failovers for record in failover.lost}
    problems = [text for failover in failovers for text in _find_rpo_violations(failover, run_data.limits.rpo_s)]
    problems += [
        _("{} {} acknowledged at {:.3f} s by {} is missing").format(r.operation, r.key, r.time, r.server)
        for r in lost
        if r.key not in explained
    ]
    summary = _("{0} of {1} acknowledged operations lost").format(len(lost), len(confirmed))
    figures: dict[str, float] = {"lost": len(lost), "acknowledged": len(confirmed)}
    if failovers:
        figures["lost_s"] = round(max(failover.lost_seconds for failover in failovers), 3)
        summary += SEMICOLON + LOST_SECONDS.format(figures["lost_s"], run_data.limits.rpo_s)
    figures |= {f"lost {kind}": count for kind, count in kinds.items()}
    if not problems and has_locustfile_without_keys(run_data):
        return could_not_check("lost-operations", NO_KEYS)
    if not problems and run_data.run.locustfile and not any(LOCUST_USER in r.desk for r in confirmed):
        raise RunDataIncomplete(_("site.yml has `kept`, but no request has a key"))
    outcome = Outcome.FAIL if problems or not confirmed else Outcome.PASS
    return Finding("lost-operations", outcome, summary, figures, tuple(problems[:50]))


def _find_keys_left_on_emergency_server(run_data: RunData) -> set[str]:
    """Return the keys of requests that wait on the emergency server to be entered again. See `emergency-merged`."""
    day = (run_data.final or {}).get("emergency", ())
    made_there = {r.key for r in run_data.history if r.server == EMERGENCY_SERVER and LOCUST_USER in r.desk}
    return {key for row in day if row["record"] == NOT_MERGED for key in row["keys"]} & made_there


def _find_rpo_violations(failover: SiteFailover, rpo_s: float) -> Iterator[str]:
    if failover.lost_seconds > rpo_s:
        yield LOST_SECONDS.format(failover.lost_seconds, rpo_s)
    for record in failover.lost:
        if record.time < failover.kept_until:
            yield _("{} is lost, but the standby has a later operation").format(record.key)


@checker(CheckerCategory.DATA, _("Was no operation done twice?"), drills=True)
def check_nothing_doubled(run_data: RunData) -> Finding:
    """Check that no operation was executed twice.

    The check fails if two rows of a table have the same idempotency key, if one operation got two
    different results, or if a retry used a different key. The result is "unknown" if the tables were not
    read at the end of the run.
    """
    doubled = [*_describe_duplicate_operation_rows(run_data), *_find_inconsistent_retry_responses(run_data)]
    if not doubled and has_locustfile_without_keys(run_data):
        return could_not_check("nothing-doubled", NO_KEYS)
    return Finding(
        "nothing-doubled",
        Outcome.FAIL if doubled else Outcome.PASS,
        _("{} operations doubled").format(len(doubled)),
        {"doubled": len(doubled)},
        tuple(doubled[:50]),
    )


def _describe_duplicate_operation_rows(run_data: RunData) -> list[str]:
    tables = dict.fromkeys(table_name_by_operation(run_data).values())
    counts = {table: Counter(row["op_key"] for row in run_data.final_rows(table)) for table in tables}
    return [
        _("{0} has {1} rows in {2}").format(key, n, table)
        for table, keys in counts.items()
        for key, n in keys.items()
        if n > 1
    ]


def _find_inconsistent_retry_responses(run_data: RunData) -> list[str]:
    answers: dict[str, set[tuple[object, ...]]] = {}
    rekeyed, identity = [], load_run_hooks(run_data).identity
    for record in run_data.history:
        if record.phase is ClientRequestState.OK:
            answer = record.response or {}
            answers.setdefault(record.key, set()).add(tuple(answer.get(name) for name in identity))
            if answer.get("op_key", record.key) != record.key:
                rekeyed.append(
                    _("{} was answered as {}: a retry that is an operation of its own").format(
                        record.key, answer["op_key"]
                    )
                )
    twice = [
        _("{} was answered with {} different results").format(key, len(results))
        for key, results in answers.items()
        if len(results) > 1
    ]
    return [*twice, *rekeyed]


@checker(CheckerCategory.DATA, _("Did refused operations leave no trace?"), drills=True)
def check_refused_stayed_out(run_data: RunData) -> Finding:
    """Check that the database contains no operation that was reported to the client as failed.

    A user would enter such an operation again, and the patient would pay twice. The result is "unknown"
    if the tables were not read at the end of the run.
    """
    phases: dict[str, set[ClientRequestState]] = {}
    for attempt in attempts_from_ledger(run_data.history):
        phases.setdefault(attempt.key, set()).add(attempt.phase)
    refused = {
        key for key, outcomes in phases.items() if outcomes == {ClientRequestState.FAIL} and not key.endswith(UNKEYED)
    }
    stored = {
        row["op_key"] for table in table_name_by_operation(run_data).values() for row in run_data.final_rows(table)
    }
    problems = sorted(refused & stored)
    finding = Finding(
        "refused-stayed-out",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{0} of {1} refused operations were carried out").format(len(problems), len(refused)),
        {"refused": len(refused), "done_all_the_same": len(problems)},
        tuple(_("{} was refused and is stored").format(key) for key in problems[:50]),
    )
    if not problems and has_locustfile_without_keys(run_data):
        finding = could_not_check("refused-stayed-out", NO_KEYS)
    return _add_requests_in_doubt(finding, run_data, stored) if run_data.run.locustfile is not None else finding


def is_read_only_request(operation: str, key: str) -> bool:
    """Return whether a request of a locustfile changes no data, so that no one would enter it again."""
    return key.endswith(UNKEYED) and operation.startswith(("GET ", "HEAD ", "OPTIONS "))


def _add_requests_in_doubt(finding: Finding, run_data: RunData, stored: set[str]) -> Finding:
    """List in the finding each request of a locustfile that may have changed data, but has no known result.

    A user would enter such a request again. Any failover can cause them, so they do not change the outcome.
    `stored` has the keys that are in the database.
    """
    answered = {record.key for record in first_success_per_operation(run_data.history)}
    in_doubt = {
        attempt.key: attempt
        for attempt in attempts_from_ledger(record for record in run_data.history if LOCUST_USER in record.desk)
        if attempt.phase is ClientRequestState.INFO and attempt.key not in answered
        if not is_read_only_request(attempt.operation, attempt.key)
    }
    details = []
    for key, attempt in sorted(in_doubt.items(), key=lambda item: (item[0] not in stored, item[0].endswith(UNKEYED))):
        result = _("{} is stored; entering it again would double it") if key in stored else _("{} is not stored")
        text = _("it has no key to look up") if key.endswith(UNKEYED) else result.format(key)
        details.append(_("{} on {} at {:.1f} s: {}").format(attempt.operation, attempt.server, attempt.invoked, text))
    figures = {
        "in_doubt": len(in_doubt),
        "stored": len(stored & in_doubt.keys()),
        "without_key": sum(key.endswith(UNKEYED) for key in in_doubt),
    }
    return replace(
        finding,
        summary=finding.summary + SEMICOLON + IN_DOUBT.format(**figures),
        figures={**finding.figures, **figures},
        details=(*finding.details, *details),
        remark=IN_DOUBT.format(**figures) if in_doubt else "",
    )


ROW_CHANGE_TEXTS = {
    "gone": _("are gone or changed"),
    "new": _("are new or changed"),
}


@checker(
    CheckerCategory.DATA,
    _("Is everything that no operation touches unchanged?"),
    when=lambda run: should_have_before_after_snapshots(run) and get_run_purpose(run) != CHANGE,
    drills=True,
)
def check_data_kept(run_data: RunData) -> Finding:
    """Check that a user-defined site's tables changed only in ways that its workload's SQL can cause.

    The result is "unknown" if the state before and after the run was not recorded. The check is not supported
    if the lab cannot tell which tables the workload changes. See `lab/provision/reach.py`.
    """
    tables = run_data.states_before_and_after.tables_as(TableCounts)
    problems = [
        _("{}: {} rows {}, which no operation explains; it had {}").format(
            name, count, ROW_CHANGE_TEXTS[change], table.rows
        )
        for name, table in tables.items()
        for change, count in (("gone", table.gone), ("new", table.new))
        if count and change not in table.explain
    ]
    if not tables:
        summary = _("not compared: the statements do not show what the operations touch")
        finding = beyond_the_lab(BeyondTheLab.UNKNOWN_WRITES, summary)
        return replace(finding, remark=_("judged without comparing the tables with their state before"))
    if not problems and (altered := [name for name, table in tables.items() if table.altered]):
        summary = _("not compared, because their columns changed during the run: {}. Change them before it")
        return could_not_check("data-kept", summary.format(COMMA.join(altered)))
    return Finding(
        "data-kept",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} tables compared, {} differences").format(len(tables), len(problems)),
        {"tables": len(tables)},
        tuple(problems[:50]),
    )


@checker(
    CheckerCategory.VALIDITY,
    _("Did each operation that is meant to write change a row?"),
    when=lambda run: bool((run.final or {}).get("effects")),
)
def check_operations_wrote(run_data: RunData) -> Finding:
    """Check that a site's SQL operations had an effect. One that stores nothing cannot show that nothing is lost.

    It fails if one changed no row, and is "unknown" if that one ran only a few times or may have used up its work.
    See `lab/provision/effects.py`.
    """
    effects = [row for row in run_data.final_rows("effects") if row["wrote"] is not None]
    lookups = [row["operation"] for row in run_data.final_rows("effects") if row["wrote"] is None]
    message = _("`{operation}` ran {runs} times, but no changed row was found. Correct it, or give it `writes: false`")
    used_up = _("`{operation}` changed no row; earlier runs may have used up its work. Run `lab reset`, and try again")
    idle = [row for row in effects if not row["wrote"]]
    problems = [(used_up if row.get("used_up") else message).format(**row) for row in idle]
    summary = _("{} of {} kinds of operation changed rows").format(len(effects) - len(problems), len(effects))
    if lookups:
        summary = _("{}; not counted, because their code only reads: {}").format(summary, ", ".join(lookups))
    if not effects:
        return does_not_apply("operations-wrote", summary)
    is_certain = any(row["runs"] >= MIN_RUNS_WITHOUT_EFFECT and not row.get("used_up") for row in idle)
    outcome = Outcome.FAIL if is_certain else Outcome.UNKNOWN if problems else Outcome.PASS
    return Finding("operations-wrote", outcome, summary, details=tuple(problems))


@checker(
    CheckerCategory.DATA,
    _("Do the site's own checks find nothing?"),
    drills=True,
)
def check_own_checks(run_data: RunData) -> Finding:
    """Check that the user's consistency queries in the site's folder `checks/` returned no rows.

    The result is "unknown" if the database was not read at the end of the run.
    """
    results = run_data.final_rows("questions")
    if not results:
        return does_not_apply("own-checks", _("the site has no statements in checks/"))
    problems = [
        _("{} returned {}{}").format(row["check"], row["first"], _format_and_n_more_suffix(row["rows"] - 1))
        for row in results
        if row["rows"]
    ]
    return Finding(
        "own-checks",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} statements, {} returned a row").format(len(results), len(problems)),
        {"statements": len(results), "returned": len(problems)},
        tuple(problems[:50]),
    )


def _format_and_n_more_suffix(row_count: int) -> str:
    return _(", and {} more").format(row_count) if row_count else ""


@checker(
    CheckerCategory.DATA,
    _("Was every paper form entered exactly once?"),
    "4.2",
    lambda run: get_run_purpose(run) == EXERCISE and TO_PAPER in run.limits.level_changes,
    drills=True,
)
def check_forms_entered(run_data: RunData) -> Finding:
    """Check that each paper form written in an exercise was entered into the database exactly once.

    The result is "unknown" if no department used paper, or if the tables were not read at the end.
    """
    timeline = ExerciseTimeline(run_data.timeline, require(run_data.run.exercise, "run.json: exercise"))
    if not timeline.marks_of_change(Kind.SERVED, TO_PAPER):
        raise RunDataIncomplete(_("No client worked on paper"))
    forms = timeline.reconcile_paper_forms({row["op_key"] for row in run_data.final_rows("operations")})
    problems = [_("form {} was not entered").format(number) for number in forms.missing]
    problems += [_("form {} was entered more than once").format(number) for number in forms.twice]
    counts = {name: len(numbers) for name, numbers in forms._asdict().items()}
    return Finding(
        "forms-entered",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{written} forms written, {missing} missing, {twice} entered twice").format(**counts),
        counts,
        tuple(problems),
    )


MAIN_BEFORE_MERGE = "main_before_merge"
MUTABLE_COLUMNS = ("status",)  # what the main system's own business changes afterwards
IDENTIFYING_COLUMNS = {"id", "kind"}  # a row without either cannot be told from the others of its operation


@checker(
    CheckerCategory.DATA, _("Did the merge leave the main system's rows alone?"), "3.2.1-P", uses_the_emergency_system
)
def check_main_untouched(run_data: RunData) -> Finding:
    """Check that merging the emergency server's data into the main database only added rows.

    The check fails if an existing row was deleted, or changed in a column other than `status`. Rows from
    before the run are covered by the checker `right-data`. The result is "unknown" if the main database
    was not read before the merge.
    """
    earlier_rows = (run_data.final or {}).get(MAIN_BEFORE_MERGE)
    if not earlier_rows and has_locustfile_without_keys(run_data):
        return could_not_check("main-untouched", NO_KEYS)
    if not earlier_rows:
        raise RunDataIncomplete(_("The main database was not read before the merge"))
    now = {name: {_row_key(row): row for row in rows} for name, rows in (run_data.final or {}).items()}
    problems = []
    for row in earlier_rows:
        table = str(row["table"])
        kept = now.get(table, {}).get(_row_key(row))
        if kept is None:
            problems.append(_("{} is no longer in {}").format(row["op_key"], table))
        elif changed := _describe_changed_column_values(row, kept):
            problems.append(_("{} in {}: {}").format(row["op_key"], table, COMMA.join(changed)))
    return Finding(
        "main-untouched",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} rows of the main system, {} changed").format(len(earlier_rows), len(problems)),
        {"rows": len(earlier_rows), "faults": len(problems)},
        tuple(problems[:50]),
    )


def list_rows_created_on_main_system(rows_by_table: Any) -> list[dict[str, Any]]:
    """List the rows that were created on the main system, each with the name of its table.

    `rows_by_table` maps table names to rows. A checker later uses the list to verify that merging the emergency
    server's data did not change these rows.
    """
    return [
        {"table": table, **row}
        for table, rows in rows_by_table.items()
        for row in rows
        if "op_key" in row and row.get("source") != EMERGENCY_SOURCE and IDENTIFYING_COLUMNS & row.keys()
    ]


def _row_key(row: Row) -> tuple[Any, ...]:
    return row.get("op_key"), row.get("line_no"), row.get("id")


def _describe_changed_column_values(before: Row, after: Row) -> list[str]:
    return [
        _("{} was {}, is {}").format(name, value, after.get(name))
        for name, value in before.items()
        if name not in ("table", *MUTABLE_COLUMNS) and after.get(name) != value
    ]
