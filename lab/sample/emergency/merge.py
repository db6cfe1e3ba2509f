"""The merge of the emergency system's operations into the main database (plan 3.2.1, P); safe to repeat.

An operation is all rows with one idempotency key. Operations are merged in order, one group per transaction. If a group
fails, its operations are retried singly, and those that still fail are listed as conflicts.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

import oracledb

from lab.sample import PACKAGE
from lab.sample.emergency.activation import EMERGENCY_SOURCE
from lab.sample.emergency.conflicts import (
    find_duplicate_patients,
    find_tables_with_overlapping_ids,
    registrations_paid_twice,
)
from lab.sample.emergency.states import copy_newer_row_statuses_to_main
from lab.services.emergency.business import MERGE_GROUP_SIZE, SEQUENCE_GAP, MergeResult, UnresolvedMergeConflict
from lab.services.emergency.tables import list_transaction_tables, read_column_names

Values = dict[str, Any]
Rows = dict[str, list[Values]]  # table -> rows
Operation = tuple[str, Rows]  # idempotency key, its rows
UNIQUE_VIOLATED, NO_PARENT = 1, 2291
OPERATIONS = "SELECT op_key FROM operations WHERE source = :source ORDER BY created_at, op_key"
ROWS = "SELECT {columns} FROM {table} WHERE op_key IN ({keys})"
MERGED = "SELECT op_key FROM merged_operations WHERE op_key IN ({keys})"
EXISTING_OPERATIONS = "SELECT op_key, source FROM operations WHERE op_key IN ({keys})"
RECORD_MERGE = "INSERT INTO merged_operations (op_key, source, batch) VALUES (:op_key, :source, :batch)"
PATIENTS = "SELECT {columns} FROM patients WHERE source = :source ORDER BY id"
HAVE_PATIENTS = "SELECT id FROM patients WHERE id IN ({keys})"
NEXT_IN_QUEUE = """
UPDATE queue_numbers SET issued = issued + 1 WHERE schedule_id = :schedule_id AND visit_on = :visit_on
RETURNING issued INTO :issued"""
FIRST_IN_QUEUE = "INSERT INTO queue_numbers (schedule_id, visit_on, issued) VALUES (:schedule_id, :visit_on, 1)"
TAKE_STOCK = """
UPDATE stock SET on_hand = on_hand + :quantity
WHERE pharmacy_id = :pharmacy_id AND drug_id = :drug_id AND on_hand + :quantity >= 0
RETURNING on_hand INTO :on_hand"""
MOVE_ROLL = """
UPDATE invoice_rolls SET next_no = GREATEST(next_no, :next_no)
WHERE id = :roll_id AND cashier_id = :cashier_id AND :invoice_no BETWEEN first_no AND last_no"""
USED_SEQUENCES = """
SELECT s.sequence_name, s.last_number FROM user_sequences s
WHERE s.last_number > (SELECT MAX(e.raised_to) FROM emergency_sequences e WHERE e.sequence_name = s.sequence_name)"""
LAGGING_SEQUENCE = "SELECT last_number FROM user_sequences WHERE sequence_name = :name AND last_number < :reached"


class MergeConflict(Exception):
    """An error raised when an operation from the emergency database cannot be added to the main database.

    A person must resolve the conflict.
    """


def merge_emergency_rows_into_main(
    emergency_db: oracledb.Connection, main_db: oracledb.Connection, batch_name: str, group_size: int = MERGE_GROUP_SIZE
) -> MergeResult:
    """Merge all rows that the emergency system wrote into the main database.

    Args:
        batch_name: The name under which the merge is recorded.
        group_size: How many operations are read and committed together.

    Raises:
        oracledb.Error: A database failed. Operations that were already committed stay merged.
    """
    patients = _copy_new_patients_to_main_database(emergency_db, main_db, group_size)
    merger = _EmergencyOperationMerger(main_db, list_transaction_tables(main_db, PACKAGE), batch_name)
    conflicts = [
        *find_duplicate_patients(emergency_db, main_db),
        *find_tables_with_overlapping_ids(emergency_db, main_db, merger.tables),
    ]
    new, already = 0, 0
    columns_of = {table: read_column_names(main_db, table) for table in merger.tables}
    for keys in _split_into_chunks(_read_emergency_op_keys(emergency_db), group_size):
        existing = {op_key for (op_key,) in _select_by_keys(main_db, MERGED, keys)}
        already += len(existing)
        pending = [key for key in keys if key not in existing]
        unsettled = merger.merge(_read_rows_by_operation(emergency_db, columns_of, pending)) if pending else []
        new += len(pending) - len(unsettled)
        conflicts += unsettled
    if new and already:
        copy_newer_row_statuses_to_main(emergency_db, main_db)
    _advance_main_sequences(emergency_db, main_db)
    return MergeResult(
        batch_name, patients, new, already, tuple(conflicts), tuple(registrations_paid_twice(emergency_db, main_db))
    )


def _read_emergency_op_keys(emergency_db: oracledb.Connection) -> list[str]:
    with emergency_db.cursor() as cursor:
        cursor.execute(OPERATIONS, source=EMERGENCY_SOURCE)
        return [op_key for (op_key,) in cursor]


def _read_rows_by_operation(
    emergency_db: oracledb.Connection, columns_by_table: dict[str, list[str]], keys: Sequence[str]
) -> list[Operation]:
    operations: dict[str, Rows] = defaultdict(lambda: defaultdict(list))
    for table, names in columns_by_table.items():
        for row in _select_by_keys(
            emergency_db, ROWS.format(columns=", ".join(names), table=table, keys="{keys}"), keys
        ):
            values = dict(zip(names, row, strict=True))
            operations[values["op_key"]][table].append(values)
    return [
        (key, {table: operations[key][table] for table in columns_by_table if table in operations[key]}) for key in keys
    ]


def _copy_new_patients_to_main_database(
    emergency_db: oracledb.Connection, main_db: oracledb.Connection, group_size: int
) -> int:
    """Copy the patients created on the emergency system to the main database. Return how many were added."""
    names = read_column_names(main_db, "PATIENTS")
    new = 0
    with emergency_db.cursor() as emergency_cursor, main_db.cursor() as main_cursor:
        emergency_cursor.execute(PATIENTS.format(columns=", ".join(names)), source=EMERGENCY_SOURCE)
        while rows := emergency_cursor.fetchmany(group_size):
            patients = {row[names.index("id")]: dict(zip(names, row, strict=True)) for row in rows}
            existing = {identity for (identity,) in _select_by_keys(main_db, HAVE_PATIENTS, list(patients))}
            missing = [values for identity, values in patients.items() if identity not in existing]
            if missing:
                _insert_rows(main_cursor, "PATIENTS", missing)
                main_db.commit()
                new += len(missing)
    return new


@dataclass(frozen=True)
class _EmergencyOperationMerger:
    """A writer that inserts the emergency system's operations into the main database.

    `tables` must list parent tables before their child tables.
    """

    main: oracledb.Connection
    tables: Sequence[str]
    batch: str

    def merge(self, operations: Sequence[Operation]) -> list[UnresolvedMergeConflict]:
        """Insert operations from the emergency database into the main database, and return the conflicts.

        First try all operations in one transaction. After a conflict, use one transaction for each operation.
        """
        try:
            self._insert_operations(operations)
            self.main.commit()
            return []
        except MergeConflict as conflict:
            self.main.rollback()
            if len(operations) == 1:
                return [UnresolvedMergeConflict(operations[0][0], str(conflict))]
        return [unsettled for operation in operations for unsettled in self.merge([operation])]

    def _insert_operations(self, operations: Sequence[Operation]) -> None:
        for _, source in _select_by_keys(self.main, EXISTING_OPERATIONS, [op_key for op_key, _ in operations]):
            raise MergeConflict(f"its key belongs to an operation of {source}")
        by_table: Rows = defaultdict(list)
        with self.main.cursor() as cursor:
            for _, rows in operations:
                for table, lines in rows.items():
                    for values in lines:
                        _update_counters_for_row(cursor, table, values)
                    by_table[table] += lines
            for table in filter(by_table.get, self.tables):
                _insert_rows(cursor, table, by_table[table], in_one_call=len(operations) > 1)
            notes = [{"op_key": op_key, "source": EMERGENCY_SOURCE, "batch": self.batch} for op_key, _ in operations]
            cursor.executemany(RECORD_MERGE, notes)


def _advance_main_sequences(emergency_db: oracledb.Connection, main_db: oracledb.Connection) -> None:
    """Advance the main system's sequences well past the merged ids, so that later ids cannot collide."""
    with emergency_db.cursor() as emergency_cursor, main_db.cursor() as main_cursor:
        for name, number in emergency_cursor.execute(USED_SEQUENCES).fetchall():
            main_cursor.execute(LAGGING_SEQUENCE, name=name, reached=number)
            if main_cursor.fetchone():
                main_cursor.execute(f"ALTER SEQUENCE {name} RESTART START WITH {int(number) + SEQUENCE_GAP}")


def _update_counters_for_row(cursor: oracledb.Cursor, table: str, values: Values) -> None:
    """Update the counter in the main database that is affected by merging one emergency row.

    A registration gets a new queue number. A stock movement changes the stock level. These new numbers
    are also written to `values`. An invoice advances the cashier's next invoice number.
    """
    if table == "REGISTRATIONS":
        values["queue_no"] = _issue_queue_number(cursor, values["schedule_id"], values["visit_on"])
    elif table == "STOCK_MOVEMENTS":
        values["on_hand_after"] = _update_stock_level(cursor, values)
    elif table == "INVOICES":
        number = values["invoice_no"]
        roll = {"roll_id": values["roll_id"], "cashier_id": values["cashier_id"]}
        cursor.execute(MOVE_ROLL, {**roll, "invoice_no": number, "next_no": number + 1})
        if not cursor.rowcount:
            raise MergeConflict(f"invoice {number} is on no roll of cashier {values['cashier_id']}")


def _issue_queue_number(cursor: oracledb.Cursor, schedule_id: int, visit_on: Any) -> int:
    """Take the next number in a doctor's patient queue for a registration that is being merged.

    The number from the emergency system may already belong to another patient in the main database.
    """
    where, issued = {"schedule_id": schedule_id, "visit_on": visit_on}, cursor.var(int)
    cursor.execute(NEXT_IN_QUEUE, {**where, "issued": issued})
    if cursor.rowcount:
        return int(issued.getvalue()[0])
    cursor.execute(FIRST_IN_QUEUE, where)
    return 1


def _update_stock_level(cursor: oracledb.Cursor, values: Values) -> int:
    on_hand = cursor.var(int)
    moved = {name: values[name] for name in ("quantity", "pharmacy_id", "drug_id")}
    cursor.execute(TAKE_STOCK, {**moved, "on_hand": on_hand})
    if not cursor.rowcount:
        raise MergeConflict(
            f"drug {values['drug_id']}: {-values['quantity']} were dispensed, but that quantity is not in stock"
        )
    return int(on_hand.getvalue()[0])


def _insert_rows(cursor: oracledb.Cursor, table: str, rows: Sequence[Values], in_one_call: bool = True) -> None:
    """Insert rows, binding datetimes as TIMESTAMP to keep fractions of a second.

    With `in_one_call`, all rows are sent in one call, so a MergeConflict cannot tell which row failed.
    """
    names = list(rows[0])
    timestamps = {name for values in rows for name, value in values.items() if isinstance(value, datetime)}
    if timestamps:
        cursor.setinputsizes(**dict.fromkeys(timestamps, oracledb.DB_TYPE_TIMESTAMP))
    statement = f"INSERT INTO {table} ({', '.join(names)}) VALUES ({', '.join(f':{name}' for name in names)})"
    for part in [rows] if in_one_call else [[values] for values in rows]:
        try:
            cursor.executemany(statement, part)
        except oracledb.IntegrityError as error:
            raise MergeConflict(_conflict_message(table, part[0], error)) from None


def _select_by_keys(connection: oracledb.Connection, query: str, keys: Sequence[Any]) -> list[tuple[Any, ...]]:
    """Run a query with one bind variable per key, and return its rows."""
    with connection.cursor() as cursor:
        cursor.arraysize = cursor.prefetchrows = 1_000
        cursor.execute(query.format(keys=", ".join(f":{place}" for place in range(1, len(keys) + 1))), list(keys))
        return list(cursor)


def _split_into_chunks(keys: Sequence[str], size: int) -> Iterator[Sequence[str]]:
    yield from (keys[begin : begin + size] for begin in range(0, len(keys), size))


def _conflict_message(table: str, values: Values, error: oracledb.IntegrityError) -> str:
    name = table.lower()
    code = error.args[0].code
    if code == UNIQUE_VIOLATED:
        return f"{name}: the main system has already {values.get('invoice_no', values.get('id', 'such a row'))}"
    if code == NO_PARENT:
        return f"{name}: a record that it refers to is not in the main system"
    return f"{name}: {error}"
