"""Data (RPO): checkers that compare the database and the answers to lookups with the reference model.

An answer must reflect every operation that was acknowledged before the lookup was sent, and none that was sent after
the answer came. It may or may not reflect the others: those under way, in doubt, or waiting to be merged or imported.
"""

import json
from collections import defaultdict
from collections.abc import Iterator, Sequence
from contextlib import suppress
from decimal import Decimal, InvalidOperation
from functools import partial
from math import inf
from typing import Any

from lab.core.text import COMMA, _, labelled
from lab.results.analysis.attempts import ClientRequestAttempt
from lab.results.checkers.checker import (
    CHANGE,
    CheckerCategory,
    checker,
    get_run_purpose,
    should_have_before_after_snapshots,
)
from lab.results.checkers.outage import NOTHING_READ, describe_read_request_problem, list_finished_read_attempts
from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.results.checkers.unchecked import BeyondTheLab, beyond_the_lab, does_not_apply
from lab.results.failovers import without_discarded_history
from lab.results.history import ClientRequestState, first_success_per_operation
from lab.results.run_data import Row, RunData
from lab.results.run_state import TableRows
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome
from lab.sample.checkers.books import KEYS, BusinessRuleViolation, Cells, ExpectedRowsContext, InMemoryTables
from lab.sample.checkers.carried_out import (
    executed_operations,
    run_seconds_to_database_time_range,
    source_column_for_server,
)
from lab.sample.checkers.rules import PAPER, RULES
from lab.sample.checkers.views import FORMS, PAGE_FILES, ROW, VIEWS, ExpectedDataAtMoment, Sections
from lab.sample.his.audit import order_independent_row_checksum

# New rows count in these, and in every table in which the model has rows. A table that a release adds for itself is
# unknown to the model, but what it held before must stay.
MASTER_DATA = ("drugs", "insurance_types", "insured_persons", "merged_operations", "emergency_openings")
NOT_COMPARED = ("health_checks", PAPER)  # every health check rewrites its row


@checker(
    CheckerCategory.DATA,
    _("Is the whole database what it should be?"),
    when=should_have_before_after_snapshots,
    drills=True,
)
def check_right_data(evidence: RunData) -> Finding:
    """Check that the final database equals the initial database plus the clients' recorded operations.

    The reference model (`rules.py`) computes the expected data. The check fails if a row or a response
    differs from the model, or if an operation broke a business rule. When `lab verify` tests a change,
    only business rows from before the run are compared, because the change may alter the rules.
    The result is unknown if the database was not read both before and after the run.
    """
    tables = evidence.states_before_and_after.tables_as(TableRows)
    before = InMemoryTables({name: table.before for name, table in tables.items()})
    books = InMemoryTables({name: table.before for name, table in tables.items()})
    stored = InMemoryTables({name: table.after for name, table in tables.items()})
    if get_run_purpose(evidence) == CHANGE:
        problems = list(_changes_to_preexisting_rows(before, stored))
    else:
        violations = [
            text
            for operation in executed_operations(without_discarded_history(evidence), before, stored)
            for text in _model_operation_and_find_problems(ExpectedRowsContext(books, stored, operation))
        ]
        modelled = [
            name for name in list(books.rows) if name not in NOT_COMPARED and (name in MASTER_DATA or books.rows[name])
        ]
        problems = [
            *violations,
            *(text for name in modelled for text in _table_differences(name, books, stored)),
            *_stock_level_problems(before, stored),
        ]
        problems += _compare_state_and_final_json(evidence)
    rows = sum(len(table.after) + table.unchanged for table in tables.values())
    return Finding(
        "right-data",
        Outcome.FAIL if problems else Outcome.PASS,
        _("{} rows of {} tables compared with the model, {} differences").format(rows, len(tables), len(problems)),
        {"rows": rows, "differences": len(problems)},
        tuple(problems[:50]),
    )


def _model_operation_and_find_problems(context: ExpectedRowsContext) -> Iterator[str]:
    operation = context.operation
    identity = {"op_key": operation.key, "source": operation.source}
    moment = context.expected_timestamp(context.value_chosen_by_database("operations", "created_at"))
    program = {"instance": operation.answer["instance"]} if "instance" in operation.answer else {}
    context.expected.add_row("operations", {**identity, **program, "kind": operation.kind, "created_at": moment})
    if operation.source == EMERGENCY_SOURCE:
        context.expected.add_row("merged_operations", identity)
    try:
        result = RULES[operation.kind](context, operation.request)
    except BusinessRuleViolation as error:
        yield _("{} {} was carried out, but {}").format(operation.kind, operation.key, error)
        return
    kept = json.loads(context.value_chosen_by_database("operations", "answer") or "{}")
    for who, expected, actual in (
        (_("the client was"), result, operation.answer),
        (_("a retry would be"), operation.answer, kept),
    ):
        for text in () if actual.items() <= expected.items() else _describe_column_value_differences(expected, actual):
            yield _("{} {}{}: {} told {}").format(
                operation.kind, operation.key, _patient_name_suffix_for_message(result, context.expected), who, text
            )


def _describe_column_value_differences(expected: Row, actual: Row) -> Iterator[str]:
    """Describe the differences in the columns that both rows have."""
    for name, value in expected.items():
        if name == "lines" and len(value) == len(actual.get(name, ())):
            yield from (
                text
                for pair in zip(value, actual[name], strict=True)
                for text in _describe_column_value_differences(*pair)
            )
        elif actual.get(name, value) != value:
            yield _("{} {} instead of {}").format(name, actual[name], value)


def _table_differences(name: str, expected_tables: InMemoryTables, final_tables: InMemoryTables) -> Iterator[str]:
    unmatched = defaultdict(list)
    for row in final_tables.rows[name]:
        unmatched[_primary_key(name, row)].append(row)
    for expected in expected_tables.rows[name]:
        rows = unmatched[_primary_key(name, expected)]
        if not rows:
            yield _("{} is missing").format(_describe_row_for_message(name, expected, expected_tables))
        elif not expected.items() <= (actual := rows.pop()).items():
            yield labelled(
                _describe_row_for_message(name, expected, expected_tables),
                COMMA.join(_describe_column_value_differences(expected, actual)) or _("a column is gone"),
            )
    yield from (
        _("{} was made by no operation").format(_describe_row_for_message(name, row, expected_tables))
        for rows in unmatched.values()
        for row in rows
    )


def _primary_key(table: str, row: Row) -> tuple[Any, ...]:
    return tuple(map(row.get, KEYS.get(table, ("id",))))


def _describe_row_for_message(table: str, row: Row, expected_tables: InMemoryTables) -> str:
    """Name a row for a message, such as `registration 7788 of 李娜`."""
    number = "/".join(str(part or row.get("op_key")) for part in _primary_key(table, row))
    whose = _patient_name_suffix_for_message({"patient_id": row["id"]} if table == "patients" else row, expected_tables)
    return f"{table.removesuffix('s').replace('_', ' ')} {row.get('invoice_no', number)}{whose}"


def _patient_name_suffix_for_message(row: Row, expected_tables: InMemoryTables) -> str:
    for parent in ("patient", "registration", "prescription", "examination", "invoice", "dispensing", "admission"):
        if number := row.get(f"{parent}_id"):
            for parent_row in expected_tables.find_rows(f"{parent}s", id=number):
                return (
                    _(" of {}").format(parent_row["name"])
                    if parent == "patient"
                    else _patient_name_suffix_for_message(parent_row, expected_tables)
                )
    return ""


def _stock_level_problems(initial_tables: InMemoryTables, final_tables: InMemoryTables) -> Iterator[str]:
    """Report each drug whose stock movements do not form an unbroken chain of stock levels.

    Each movement must start at the initial level or at the level where another movement ended. Stock
    with movements from the emergency system is skipped: it may have been recounted before the merge.
    """
    for old in initial_tables.rows["stock"]:
        shelf = {name: old[name] for name in KEYS["stock"]}
        moves = final_tables.find_rows("stock_movements", **shelf)
        begins = [move["on_hand_after"] - move["quantity"] for move in moves]
        begins.append(old["on_hand"] + sum(move["quantity"] for move in moves))
        ends = [old["on_hand"], *(move["on_hand_after"] for move in moves)]
        if sorted(begins) != sorted(ends) and all(move["source"] != EMERGENCY_SOURCE for move in moves):
            yield _("{}: the levels of its movements do not follow from each other").format(
                _describe_row_for_message("stock", old, initial_tables)
            )


def _compare_state_and_final_json(run_data: RunData) -> Iterator[str]:
    """Yield a message for each table whose rows differ between state.json and final.json.

    Both files record the database contents at the end of the run, so the two files must agree.
    """
    for name, table in run_data.states_before_and_after.tables_as(TableRows).items():
        if name not in (run_data.final or {}):
            continue
        if table.checksum is not None and table.checksum != order_independent_row_checksum(
            run_data.final_rows(name), excluded_rows=table.after
        ):
            yield _("earlier rows in the final reads of {} are not as they were").format(name)
        if name != "daily_charges":  # of which it has only the first lines
            rows = {_primary_key(name, row): row for row in run_data.final_rows(name)}
            # money, and in older runs
            whole = len(run_data.final_rows(name)) == len(table.after) + table.unchanged
            earlier = {_primary_key(name, row): row for row in table.before}
            expected = [row for row in table.after if whole or earlier.get(_primary_key(name, row)) != row]
            same = whole or len(run_data.final_rows(name)) == len(expected)
            pairs = ((row, rows.get(_primary_key(name, row))) for row in expected)
            if not same or any(
                final is None or any(_describe_column_value_differences(final, row)) for row, final in pairs
            ):
                yield _("the final reads of {} are not of this run's end").format(name)


def _changes_to_preexisting_rows(initial_tables: InMemoryTables, final_tables: InMemoryTables) -> Iterator[str]:
    for name, rows in list(initial_tables.rows.items()):
        now = {_primary_key(name, row): row for row in final_tables.rows[name]}
        for row in (candidate for candidate in rows if "op_key" in candidate):
            lasting = {column: value for column, value in row.items() if column != "status" and value is not None}
            actual = now.get(_primary_key(name, row))
            yield from (
                labelled(_describe_row_for_message(name, row, initial_tables), text)
                for text in (_describe_column_value_differences(lasting, actual) if actual else ["gone"])
            )


LONG_LIST = 100  # rows, after which the application may cut a list off


@checker(CheckerCategory.DATA, _("Do records, work lists and pages show what they should?"))
def check_right_answers(evidence: RunData) -> Finding:
    """Check that the application's query results and web pages were correct.

    The check fails if a result has a wrong, missing or extra row, or a page lacks a required link or
    form. It is skipped if no read succeeded, or if `lab verify` is testing a change.
    """
    evidence = without_discarded_history(evidence)
    reads = [
        (read, request)
        for read, request in list_finished_read_attempts(evidence)
        if read.phase is ClientRequestState.OK
    ]
    if not reads:
        return does_not_apply("right-answers", NOTHING_READ)  # `reads-answered` knows whether there had to be some
    if get_run_purpose(evidence) == CHANGE:
        return beyond_the_lab(BeyondTheLab.CHANGED_ANSWERS, _("the change may alter the answers"))
    model = ExpectedDataOverTime(evidence)
    answers = {record.key: record.response or {} for record in first_success_per_operation(evidence.reads)}
    problems = [
        [
            describe_read_request_problem(read, request, problem)
            for problem in _find_response_problems(model, read, request, answers[read.key])
        ]
        for read, request in reads
    ]
    figures = {
        "answers": len(reads),
        "across_faults": _count_reads_repeated_after_fault(evidence),
        "wrong": sum(map(bool, problems)),
    }
    return Finding(
        "right-answers",
        Outcome.FAIL if figures["wrong"] else Outcome.PASS,
        _("{} answers compared with the model ({} lookups from before a fault repeated after it), {} wrong").format(
            *figures.values()
        ),
        figures,
        tuple(line for lines in problems for line in lines[:3])[:50],
    )


class ExpectedDataOverTime:
    """A model of the expected data that can tell what a query should return at any time of a run."""

    def __init__(self, run_data: RunData) -> None:
        self._evidence, tables = run_data, run_data.states_before_and_after.tables_as(TableRows)
        self._books = InMemoryTables({name: table.before for name, table in tables.items()})
        stored = InMemoryTables({name: table.after for name, table in tables.items()})
        operations = executed_operations(run_data, self._books, stored)
        for operation in operations:
            with suppress(BusinessRuleViolation):  # `right-data` reports it
                RULES[operation.kind](ExpectedRowsContext(self._books, stored, operation), operation.request)
        self._operations = {operation.key: (place, operation.source) for place, operation in enumerate(operations)}
        self._sent = {
            record.key: record.time
            for record in reversed(run_data.history)
            if record.phase is ClientRequestState.INVOKE
        }
        self._acknowledged = {record.key: record.time for record in first_success_per_operation(run_data.history)}

    def compute_allowed_answers(self, read_attempt: ClientRequestAttempt, request: Row) -> list[Sections]:
        """Compute all results that count as correct for one read request.

        A write that was unconfirmed or not yet merged may or may not be visible. So the results before and
        after each such write are allowed. Raises BusinessRuleViolation if the model lacks a required row.
        """
        system, undecided = source_column_for_server(read_attempt.server), set[int]()
        copies = (night.end for night in self._evidence.timeline_entries(Kind.NIGHT) if not night.detail.failed)
        refilled = max((time for time in copies if time < read_attempt.invoked), default=-inf)

        def done(last: float, key: str) -> bool:
            if key not in self._operations:
                return system != EMERGENCY_SOURCE  # the emergency server opens without earlier business
            if system == EMERGENCY_SOURCE and self._sent.get(key, inf) < refilled:
                return False  # nor does it have the business of an emergency before its last nightly copy
            place, source = self._operations[key]
            if self._sent.get(key, -inf) > read_attempt.ended or system == EMERGENCY_SOURCE != source:
                return False
            if source == system and self._acknowledged.get(key, inf) < read_attempt.invoked:
                return True
            undecided.add(place)
            return place <= last

        def answers(last: float) -> list[Sections]:
            states = (
                ExpectedDataAtMoment(self._books, partial(done, last), day, system == EMERGENCY_SOURCE) for day in days
            )
            return [VIEWS[request["view"]](state, request) for state in states]

        days = sorted(
            {
                moment[:10]
                for moment in run_seconds_to_database_time_range(
                    self._evidence, read_attempt.invoked, read_attempt.ended
                )
            }
        )
        latest = answers(inf)  # also fills `undecided`
        return [*(answer for place in sorted(undecided) for answer in answers(place - 1)), *latest]


def _count_reads_repeated_after_fault(run_data: RunData) -> int:
    first = {record.request["path"]: record.time for record in reversed(run_data.reads) if record.request}
    faults = run_data.timeline_entries(Kind.FAULT)
    return sum(
        any(first[request["path"]] < fault.time <= fault.end < read.invoked for fault in faults)
        for read, request in list_finished_read_attempts(run_data)
        if read.phase is ClientRequestState.OK and request["view"] in VIEWS
    )


def _find_response_problems(
    model: ExpectedDataOverTime, read_attempt: ClientRequestAttempt, request: Row, response: Row
) -> Iterator[str]:
    if request["view"] not in VIEWS:
        yield from _find_web_page_problems(request["view"], response)
        return
    try:
        allowed, body = model.compute_allowed_answers(read_attempt, request), response.get("json")
    except BusinessRuleViolation as why:
        yield why.args[0]
        return
    for section in allowed[0]:
        part = body.get(section) if section != ROW and isinstance(body, dict) else body
        rows: list[Any] = part if isinstance(part, list) else [part]
        if all(isinstance(row, dict) for row in rows):
            yield from _find_problems_in_response_rows(section, rows, [sections[section] for sections in allowed])
        else:
            yield _("{}: the answer has the wrong format").format(section)


def _find_problems_in_response_rows(
    section: str, rows: Sequence[Row], allowed_versions: Sequence[list[Cells]]
) -> Iterator[str]:
    """Report wrong, missing, extra or misordered rows in one section of a response.

    `allowed_versions` lists the correct versions of the section. Each value may match a different version,
    because the application builds one response from several queries.
    """
    column = next((name for version in (*allowed_versions, rows) for row in version for name in row), "id")
    versions = [{str(row[column]): row for row in version} for version in allowed_versions]
    shown = {str(row.get(column)): row for row in rows}
    if len(shown) < len(rows):
        yield _("{}: an entry is shown more than once").format(section)
    for key, row in shown.items():
        right = [version[key] for version in versions if key in version]
        if not right:
            yield _("{} {} must not be shown here").format(section, key)
        for name in right[0] if right else ():
            if not any(_is_same_value(row.get(name), version[name]) for version in right):
                yield _("{} {}: {} {} instead of {}").format(section, key, name, row.get(name), right[0][name])
    for key in versions[0] if len(rows) < LONG_LIST else ():
        if key not in shown and all(key in version for version in versions):
            yield _("{} {} is missing").format(section, key)
    if [key for key in shown if key in versions[0]] != [key for key in versions[0] if key in shown]:
        yield _("{}: wrong order").format(section)


def _is_same_value(actual: Any, expected: Any) -> bool:
    """Return whether two values are equal. Decimals are compared as numbers, so "1.50" equals 1.5."""
    if "." in str(expected):
        with suppress(InvalidOperation):
            return Decimal(str(actual)) == Decimal(str(expected))
    return bool(actual == expected)


def _find_web_page_problems(path: str, page: Row) -> Iterator[str]:
    media_type = PAGE_FILES.get(path, "html")
    if media_type not in page.get("type", "") or not page["bytes"]:
        yield _("the answer is empty, or is not {}").format(media_type)
    elif path not in PAGE_FILES:
        for link in (f"/desks/{desk}" for desk in FORMS) if path == "/" else PAGE_FILES:
            if link not in page["links"]:
                yield _("the page does not refer to {}").format(link)
        for form in FORMS.get(path.removeprefix("/desks/"), ()):
            target, *inputs = f"/api/{form} submit".split()
            if not any({target, *inputs} <= set(offered) for offered in page["forms"]):
                yield _("no form for {} with {}").format(target, ", ".join(inputs))
