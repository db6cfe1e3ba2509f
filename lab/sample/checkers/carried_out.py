"""The executed operations of a run, as input for the reference model."""

from collections.abc import Iterator
from datetime import datetime, timedelta
from functools import partial

from lab.results.checkers.checker import WITH_PEOPLE, get_run_purpose
from lab.results.checkers.procedure import EMERGENCY_SOURCE
from lab.results.history import ClientRequestState, first_success_per_operation
from lab.results.records import require
from lab.results.run_data import Row, RunData
from lab.sample.checkers.books import ExecutedOperation, InMemoryTables, op_key_for_paper_form
from lab.sample.checkers.data.reconciliation import RUN_KEY_PREFIX
from lab.sample.operations import OPERATION_TABLES

CLOCK_SKEW_S = 5.0  # between the clocks of the lab and of the database
LATE_REQUEST_S = 30.0  # after which no request of the rehearsal before is under way any more


def executed_operations(
    run_data: RunData, initial_tables: InMemoryTables, final_tables: InMemoryTables
) -> list[ExecutedOperation]:
    """List the operations that the application executed during a run, in the order of their requests.

    An operation counts if the client got a confirmation, or if the database contains it. The list
    includes delayed requests from the previous rehearsal, and what a trainee entered during a drill.
    """
    states, answers = (
        run_data.states_before_and_after,
        {record.key: record for record in first_success_per_operation(run_data.history)},
    )
    zero, window = _run_start_time(run_data), partial(run_seconds_to_database_time_range, run_data)
    requests = {
        record.key: record for record in reversed(run_data.history) if record.phase is ClientRequestState.INVOKE
    }
    new = {
        row["op_key"]: row
        for row in final_tables.rows["operations"]
        if not initial_tables.find_rows("operations", op_key=row["op_key"])
    }
    entries = []
    for key in requests.keys() & {*answers, *new}:
        sent, reply = requests[key], answers.get(key)
        form = sent.request.get("prescription_no", "")  # charged on a PC: imported later, after its form was entered
        times = window(sent.time, reply.time if reply and not form else states.time)
        operation = ExecutedOperation(
            key,
            sent.operation,
            sent.request,
            (reply and reply.response) or {},
            source_column_for_server(sent.server),
            *times,
        )
        entries.append((max(sent.time, requests.get(op_key_for_paper_form(form), sent).time), bool(form), operation))
    for key in new.keys() - requests.keys():
        kind, time = new[key]["kind"], (datetime.fromisoformat(new[key]["created_at"]) - zero).total_seconds()
        late = RUN_KEY_PREFIX.match(key) and not key.startswith(states.run) and time < LATE_REQUEST_S
        if (late or get_run_purpose(run_data) in WITH_PEOPLE) and (
            request := _rebuild_request_from_db_rows(kind, key, initial_tables, final_tables)
        ):
            entries.append(
                (
                    time,
                    False,
                    ExecutedOperation(key, kind, request, {}, new[key]["source"], *window(time, states.time)),
                )
            )
    return [operation for *_, operation in sorted(entries, key=lambda entry: entry[:2])]


def run_seconds_to_database_time_range(run_data: RunData, begin: float, end: float) -> Iterator[str]:
    """Convert `begin` and `end` (seconds since the run started) to two database timestamps.

    The range is widened at both ends to allow for clock differences.
    """
    states = run_data.states_before_and_after
    # A wall clock that was set, or a machine that slept, has moved the run's zero.
    moved = abs(states.unix - states.time - datetime.fromisoformat(run_data.run.started).timestamp())
    for time in (begin - CLOCK_SKEW_S - moved, end + CLOCK_SKEW_S + moved):
        yield (_run_start_time(run_data) + timedelta(seconds=time)).isoformat(" ", "microseconds")


def _run_start_time(run_data: RunData) -> datetime:
    states = run_data.states_before_and_after
    zone_s = require(states.zone, "state.json: zone")
    return datetime(1970, 1, 1) + timedelta(seconds=states.unix - states.time + zone_s)


def source_column_for_server(server: str) -> str:
    """Return the `source` column value for rows that this server writes: MAIN, EMERGENCY or DESKTOP-nnn."""
    if server.startswith("PC"):
        return f"DESKTOP-{server.removeprefix('PC')}"
    return EMERGENCY_SOURCE if server.startswith("emergency") else "MAIN"


def _rebuild_request_from_db_rows(
    kind: str, key: str, initial_tables: InMemoryTables, final_tables: InMemoryTables
) -> Row:
    """Rebuild a client's request from the database rows that the operation wrote.

    Returns an empty dictionary if the operation wrote no rows.
    """
    rows = [
        row
        for table in ("charges", "exam_charges", OPERATION_TABLES.get(kind, ""))
        for row in final_tables.find_rows(table, op_key=key)
    ]
    fields = {name: value for row in rows for name, value in row.items()}
    if kind == "register" and fields and not initial_tables.find_rows("patients", id=fields["patient_id"]):
        fields["patient"] = next(iter(final_tables.find_rows("patients", id=fields["patient_id"])), None)
    for invoice in final_tables.find_rows("invoices", id=fields.get("invoice_id")):
        fields["invoice_no"] = invoice["invoice_no"]
    lines = sorted(final_tables.find_rows("prescription_lines", op_key=key), key=lambda line: line["line_no"])
    return fields and {**fields, "lines": lines, "free": fields.get("fee") == "0.00"}
