"""Taking a batch of the merge back out of the main database, operation by operation, the last one first.

What later work depends on (a refund of an invoice of the day) stays, and is listed. Queue numbers and rolls of
invoices stay where they are: the numbers were given to people, on paper.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

import oracledb

from lab.sample import PACKAGE
from lab.sample.emergency.activation import EMERGENCY_SOURCE
from lab.services.emergency.business import UnresolvedMergeConflict
from lab.services.emergency.tables import list_transaction_tables

HAS_CHILDREN = 2292
BATCH = """
SELECT m.op_key FROM merged_operations m JOIN operations o ON o.op_key = m.op_key
WHERE m.batch = :batch ORDER BY o.created_at DESC, m.op_key DESC"""
RESTORE_STOCK = """
UPDATE stock s SET s.on_hand = s.on_hand - (
  SELECT SUM(m.quantity) FROM stock_movements m
  WHERE m.op_key = :op_key AND m.pharmacy_id = s.pharmacy_id AND m.drug_id = s.drug_id)
WHERE EXISTS (
  SELECT 1 FROM stock_movements m
  WHERE m.op_key = :op_key AND m.pharmacy_id = s.pharmacy_id AND m.drug_id = s.drug_id)"""
DELETE_MERGE_RECORD = "DELETE FROM merged_operations WHERE op_key = :op_key"
NEW_CARDS = "SELECT id FROM patients WHERE source = :source ORDER BY id DESC"
DELETE_PATIENT = "DELETE FROM patients WHERE id = :id"


@dataclass(frozen=True)
class UndoMergeResult:
    """The result of undoing a merge.

    Attributes:
        undone: The keys of the removed operations.
        patients: How many patients were removed because nothing refers to them any more.
        left: The operations that stay because later records depend on them.
    """

    batch: str
    undone: tuple[str, ...] = ()
    patients: int = 0
    left: tuple[UnresolvedMergeConflict, ...] = field(default_factory=tuple)


def undo_merge(main_db: oracledb.Connection, batch_name: str) -> UndoMergeResult:
    """Delete from the main database the emergency operations that the merge named `batch_name` inserted.

    An operation stays if newer rows depend on it. It is safe to call the function again.
    Raises oracledb.Error if the database fails. Deletions that were already committed stay in effect.
    """
    tables = [*reversed(list_transaction_tables(main_db, PACKAGE))]
    undone, blocked = [], []
    with main_db.cursor() as cursor:
        cursor.execute(BATCH, batch=batch_name)
        keys = [op_key for (op_key,) in cursor.fetchall()]
    for op_key in keys:
        try:
            _undo_merged_operation(main_db, op_key, tables)
            undone.append(op_key)
        except oracledb.IntegrityError as error:
            main_db.rollback()
            if error.args[0].code != HAS_CHILDREN:
                raise
            blocked.append(UnresolvedMergeConflict(op_key, "later records of the main system depend on it"))
    return UndoMergeResult(
        batch_name, tuple(undone), _delete_unreferenced_merged_patients(main_db) if undone else 0, tuple(blocked)
    )


def contains_any_operation(connection: oracledb.Connection, keys: Iterable[str]) -> bool:
    """Return whether the database has a business operation with one of these idempotency keys."""
    with connection.cursor() as cursor:
        for op_key in keys:
            cursor.execute("SELECT 1 FROM operations WHERE op_key = :op_key", op_key=op_key)
            if cursor.fetchone():
                return True
    return False


def _undo_merged_operation(main_db: oracledb.Connection, op_key: str, tables: list[str]) -> None:
    with main_db.cursor() as cursor:
        cursor.execute(RESTORE_STOCK, op_key=op_key)
        for table in tables:
            cursor.execute(f"DELETE FROM {table} WHERE op_key = :op_key", op_key=op_key)
        cursor.execute(DELETE_MERGE_RECORD, op_key=op_key)
    main_db.commit()


def _delete_unreferenced_merged_patients(main_db: oracledb.Connection) -> int:
    removed = 0
    with main_db.cursor() as cursor:
        cursor.execute(NEW_CARDS, source=EMERGENCY_SOURCE)
        for (number,) in cursor.fetchall():
            try:
                cursor.execute(DELETE_PATIENT, id=number)
                main_db.commit()
                removed += 1
            except oracledb.IntegrityError as error:
                main_db.rollback()
                if error.args[0].code != HAS_CHILDREN:
                    raise
    return removed
