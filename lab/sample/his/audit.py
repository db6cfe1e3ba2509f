"""What a run keeps of the sample's database: which operations it holds at the end, and the rows that changed."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from lab.core.digest import short_hash
from lab.schema.tables.table_snapshot import NO_TABLE, Snapshot, TableSnapshot, Values

Row = dict[str, Any]
IDENTITY = ("id", "op_key", "line_no", "source", "kind", "total")
MONEY = ("invoices", "refunds")
CASH_COLUMNS = ("invoice_no", "roll_id", "cashier_id", "insurance_share", "patient_share", "created_at")
COLUMN_ALIASES = {"roll_id": "roll", "cashier_id": "cashier", "created_at": "taken_at"}
TABLES_KEPT_IN_FULL = ("departments", "insurance_rules")
# Rows that operations depend on, dependents first: (table, column, the column's name in referring rows).
DEPENDENCIES = (
    ("invoices", "invoice_no", "invoice_no"),
    *((table, "invoice_id", "invoice_id") for table in ("charges", "exam_charges")),
    *((table, "prescription_id", "prescription_id") for table in ("prescription_lines", "drug_returns")),
    *((table, "admission_id", "admission_id") for table in ("ward_orders", "deposits", "daily_charges")),
    ("triages", "registration_id", "registration_id"),
    ("exam_results", "examination_id", "examination_id"),
    *((f"{name}s", "id", f"{name}_id") for name in ("prescription", "examination", "registration", "admission")),
    ("patients", "id", "patient_id"),
    ("patients", "card_no", "card_no"),
    ("insured_persons", "patient_id", "patient_id"),
    ("price_list", "id", "item_id"),
    *((table, "drug_id", "drug_id") for table in ("price_list", "stock")),
    ("schedules", "id", "schedule_id"),
    ("queue_numbers", "schedule_id", "schedule_id"),
    ("employees", "id", "pharmacist_id"),
    ("invoice_rolls", "cashier_id", "cashier_id"),
)
# The lists that lookups show: the view, its table, the column that it selects by, and the statuses if not all.
LOOKUP_SOURCES = (
    *(("record", table, "patient_id", ()) for table in ("registrations", "prescriptions", "examinations")),
    ("worklist", "registrations", "doctor_id", ("WAITING",)),
    ("examinations", "examinations", "department_id", ("REQUESTED", "ACCEPTED")),
    ("inpatients", "admissions", "ward_id", ("ADMITTED",)),
)


def rows_for_final_state_file(snapshot: Snapshot, since: Snapshot) -> dict[str, list[Row]]:
    """Return table name -> the rows to save in `final.json`, the file with a run's final database state.

    Only rows that operations wrote after the snapshot `since` are included, and only the columns that
    identify them. Invoices and refunds are an exception: all their rows are included, with the payment
    columns, because the checks of invoice numbers and cash totals need the older rows too.
    """
    final = {}
    for name, table in snapshot.items():
        if name in MONEY:
            final[name] = _extract_payment_rows(table)
        elif "op_key" in table.scales and name != "merged_operations":
            final[name] = table.to_json_rows((table.rows - since.get(name, NO_TABLE).rows).elements(), IDENTITY)
    days = [row for row in final.get("daily_charges", ()) if row["line_no"] == 1]  # one row an operation
    return {**final, "daily_charges": days}


def _extract_payment_rows(table: TableSnapshot) -> list[Row]:
    rows = table.to_json_rows(table.rows.elements(), (*IDENTITY, *CASH_COLUMNS))
    return [{COLUMN_ALIASES.get(column, column): value for column, value in row.items()} for row in rows]


def diff_snapshots_with_related_rows(
    before: Snapshot, after: Snapshot, requests: Sequence[Mapping[str, Any]]
) -> dict[str, Row]:
    """Compare two database snapshots, and return the changed rows and related rows of each table.

    A row is related if a changed row or one of the clients' `requests` refers to it.

    Returns:
        Table name -> a dict. Its `before` and `after` list these rows as they are in each snapshot.
        Its `unchanged` is the number of all other rows. For invoices and refunds, `checksum` is a
        checksum of the other rows, to verify later that they did not change.
    """
    tables: dict[str, Row] = {}
    same: dict[str, set[Values]] = defaultdict(set)
    for name in sorted(before.keys() | after.keys()):
        old, new = before.get(name, NO_TABLE), after.get(name, NO_TABLE)
        gone, added = (
            old.to_json_rows((old.rows - new.rows).elements()),
            new.to_json_rows((new.rows - old.rows).elements()),
        )
        tables[name], same[name] = {"before": gone, "after": added}, old.rows.keys() & new.rows.keys()
    lines = (line for request in requests for line in request.get("lines") or () if isinstance(line, dict))
    referenced = _collect_referenced_ids(
        [*requests, *lines, *(row for sides in tables.values() for rows in sides.values() for row in rows)]
    )
    referenced.update(_row_ids_that_reads_should_return(before, requests))
    for name, column, alias in (*DEPENDENCIES, *((name, "", "") for name in TABLES_KEPT_IN_FULL)):
        if same[name]:
            place = list(after[name].scales).index(column) if column else None
            needed = {row for row in same[name] if place is None or (alias, row[place]) in referenced}
            same[name] -= needed
            rows = after[name].to_json_rows(needed)
            referenced |= _collect_referenced_ids(rows)
            tables[name] = {side: [*kept, *rows] for side, kept in tables[name].items()}
    for name in before.keys() & MONEY:
        tables[name]["checksum"] = order_independent_row_checksum(
            _extract_payment_rows(before[name]), excluded_rows=tables[name]["before"]
        )
    return {name: {**sides, "unchanged": len(same[name])} for name, sides in tables.items()}


def _row_ids_that_reads_should_return(
    before: Snapshot, requests: Sequence[Mapping[str, Any]]
) -> Iterator[tuple[str, Any]]:
    """Yield the ids of the database rows that the clients' read requests should return.

    The rows are taken from the database snapshot `before`. For example, a request for a doctor's
    waiting patients yields ("registration_id", id) for each patient who waits for that doctor.
    """
    for view, name, column, statuses in LOOKUP_SOURCES:
        if wanted := {request[column] for request in requests if request.get("view") == view and column in request}:
            table = before.get(name, NO_TABLE)
            for row in table.to_json_rows(table.rows, ("id", "status", column)):
                if row[column] in wanted and (not statuses or row["status"] in statuses):
                    yield f"{name.removesuffix('s')}_id", row["id"]


def order_independent_row_checksum(
    rows: Iterable[Mapping[str, Any]], excluded_rows: Iterable[Mapping[str, Any]]
) -> str:
    """Return a checksum of all `rows` except the rows listed in `excluded_rows`. The row order does not matter."""

    def key(row: Mapping[str, Any]) -> tuple[Any, ...]:
        return row.get("id"), row.get("op_key"), row.get("line_no")

    listed = set(map(key, excluded_rows))
    return short_hash(*sorted(repr(sorted(row.items())).encode() for row in rows if key(row) not in listed))


def _collect_referenced_ids(rows: Iterable[Mapping[str, Any]]) -> set[tuple[str, Any]]:
    pairs = (pair for row in rows for pair in row.items() if pair[0].endswith(("_id", "_no")))
    return {(name, value) for name, value in pairs if value and not isinstance(value, list | dict)}
