"""How the sample's application changes existing rows, for the comparison of copies (`lab.schema.tables`)."""

import re
from pathlib import Path
from typing import Any

from lab.sample.emergency.states import STATUS_ORDER
from lab.schema.tables.comparison import GROUPED, Contents, PossibleRowChanges, Row

OPENING_TABLES = ("queue_numbers", "emergency_openings", "emergency_sequences", "health_checks")
CASCADING_KEYS = """SELECT p.table_name, c.table_name FROM user_constraints c
  JOIN user_constraints p ON p.constraint_name = c.r_constraint_name WHERE c.delete_rule IN ('CASCADE', 'SET NULL')"""
DELETE_TRIGGERS = "SELECT table_name, trigger_body FROM user_triggers WHERE triggering_event LIKE '%DELETE%'"
RECOMPUTED = {"queue_no", "on_hand_after", "status"}  # by a merge or after it; the checker `right-data` judges them
COUNTERS = ("next_no", "issued")
STATUSES = {**STATUS_ORDER, "ADMISSIONS": ("ADMITTED", "DISCHARGED"), "WARD_ORDERS": ("ACTIVE", "ENDED")}


def list_own_tables() -> set[str]:
    """Return the tables that the sample has without any change, in upper case."""
    scripts = (path.read_text(encoding="utf-8") for path in Path(__file__).parent.glob("his/schema/*.sql"))
    return set(re.findall(r"CREATE TABLE (\w+)", "\n".join(scripts).upper()))


class SampleRowChangeRules(PossibleRowChanges):
    """The rules that say which values a row could have had between two snapshots of the database.

    They are used to check a database copy made between the snapshots. Counters only increase, statuses
    change in a fixed order, and each past stock quantity is recorded in the table `stock_movements`.
    """

    def is_possible_interim_value(
        self, table: str, column: str, value: Any, old_row: Row, new_row: Row, source_after: Contents
    ) -> bool:
        """Return whether the column could have had `value` while its row changed from `old_row` to `new_row`."""
        if not new_row or value is None:
            return False
        if (table, column) == ("stock", "on_hand"):
            level = {"pharmacy_id": new_row["pharmacy_id"], "drug_id": new_row["drug_id"], "on_hand_after": value}
            movements = source_after["stock_movements"]
            return movements.columns == GROUPED or any(
                level.items() <= row.items() for row in movements.rows_as_dicts()
            )
        if column in COUNTERS:
            return bool(old_row.get(column, 0) < value < new_row[column])
        order = STATUSES.get(table.upper(), ())
        if column == "status" and {new_row[column], (old_row or new_row)[column]} <= set(order):
            return value in order[order.index(old_row[column]) if old_row else 0 : order.index(new_row[column])]
        return (table == "health_checks" and not old_row) or super().is_possible_interim_value(
            table, column, value, old_row, new_row, source_after
        )
