"""Opening the emergency system (plan 3.2.1, F to I): empty the day's business, raise every sequence, mark new rows.

Every step may be repeated: an opening that was killed half-way is simply run again, and nothing is raised twice.
"""

from __future__ import annotations

import oracledb

from lab.core.errors import BadInput
from lab.sample import PACKAGE
from lab.services.emergency.business import SEQUENCE_GAP, EmergencyDbActivationResult, EmergencyDbActivationStep
from lab.services.emergency.tables import list_transaction_tables

EMERGENCY_SOURCE = "EMERGENCY"
UNFINISHED = "SELECT id FROM emergency_openings WHERE opened_at IS NULL"
OPEN = """
SELECT opened_by, TO_CHAR(opened_at, 'YYYY-MM-DD HH24:MI:SS') FROM emergency_openings WHERE opened_at IS NOT NULL
ORDER BY id"""
NEXT_ID = "SELECT NVL(MAX(id), 0) + 1 FROM emergency_openings"
BEGIN = "INSERT INTO emergency_openings (id, opened_by) VALUES (:id, :who)"
PLAN = """
INSERT INTO emergency_sequences (opening_id, sequence_name, raised_to)
SELECT :id, sequence_name, last_number + increment_by * :raise_by FROM user_sequences"""
TO_RAISE = """
SELECT sequence_name, raised_to FROM emergency_sequences WHERE opening_id = :id AND done = 'N' ORDER BY sequence_name"""
RAISED = "UPDATE emergency_sequences SET done = 'Y' WHERE opening_id = :id AND sequence_name = :name"
COUNT_RAISED = "SELECT COUNT(*) FROM emergency_sequences WHERE opening_id = :id AND done = 'Y'"
FINISH = "UPDATE emergency_openings SET opened_at = SYSTIMESTAMP WHERE id = :id"
OTHER_TABLES = ("QUEUE_NUMBERS",)  # record the day too, without a key of their own


def activate_emergency_system(
    connection: oracledb.Connection,
    operator_name: str,
    last_step: EmergencyDbActivationStep = EmergencyDbActivationStep.OPEN,
    times_activated: int = 0,
) -> EmergencyDbActivationResult:
    """Turn this copy of the main database into the emergency system.

    Empty the business tables, advance the sequences, and make EMERGENCY the `source` of new rows.

    Args:
        operator_name: The name of the responsible person, which is recorded.
        last_step: The step after which to stop.
        times_activated: How many times this copy was activated and merged before. If it is not 0, sequences
            advance by twice SEQUENCE_GAP, because the merge also advanced the main database's sequences.

    Raises:
        BadInput: The emergency system is already active, or `operator_name` is empty.
        oracledb.Error: The database failed. It is safe to call the function again.
    """
    if not operator_name.strip():
        raise BadInput("The opening has no name", todo="Say who opens the emergency system")
    with connection.cursor() as cursor:
        _refuse_second_activation(cursor, times_activated)
        gap = 2 * SEQUENCE_GAP if times_activated else SEQUENCE_GAP
        opening = _start_or_resume_activation(connection, cursor, operator_name, gap)
        emptied = _delete_all_business_rows(connection, cursor)
        if last_step is EmergencyDbActivationStep.EMPTY:
            return EmergencyDbActivationResult(emptied, 0)
        _advance_sequences(connection, cursor, opening)
        cursor.execute(COUNT_RAISED, id=opening)
        (sequences,) = cursor.fetchone() or (0,)
        if last_step is EmergencyDbActivationStep.SEQUENCES:
            return EmergencyDbActivationResult(emptied, int(sequences))
        for table in list_transaction_tables(connection, PACKAGE):
            cursor.execute(f"ALTER TABLE {table} MODIFY source DEFAULT '{EMERGENCY_SOURCE}'")
        cursor.execute("ALTER TABLE patients MODIFY source DEFAULT 'EMERGENCY'")
        cursor.execute(FINISH, id=opening)
    connection.commit()
    return EmergencyDbActivationResult(emptied, int(sequences))


def _refuse_second_activation(cursor: oracledb.Cursor, times_activated: int) -> None:
    cursor.execute(OPEN)
    if others := cursor.fetchall()[times_activated:]:
        raise BadInput(
            f"The emergency system has been open since {others[0][1]}, opened by {others[0][0]}",
            todo="Continue to use it; only the next nightly copy empties it again",
        )


def _start_or_resume_activation(
    connection: oracledb.Connection, cursor: oracledb.Cursor, operator_name: str, sequence_gap: int
) -> int:
    """Return the id of the emergency system's unfinished activation, or record a new activation.

    For a new activation, also store the value to which each sequence must be advanced.
    """
    cursor.execute(UNFINISHED)
    if row := cursor.fetchone():
        return int(row[0])
    cursor.execute(NEXT_ID)
    (opening,) = cursor.fetchone() or (1,)
    cursor.execute(BEGIN, id=opening, who=operator_name)
    cursor.execute(PLAN, id=opening, raise_by=sequence_gap)
    connection.commit()
    return int(opening)


def _delete_all_business_rows(connection: oracledb.Connection, cursor: oracledb.Cursor) -> dict[str, int]:
    emptied = {}
    for table in [*reversed(list_transaction_tables(connection, PACKAGE)), *OTHER_TABLES]:
        cursor.execute(f"DELETE FROM {table}")
        emptied[table] = cursor.rowcount
    connection.commit()
    return emptied


def _advance_sequences(connection: oracledb.Connection, cursor: oracledb.Cursor, activation_id: int) -> None:
    cursor.execute(TO_RAISE, id=activation_id)
    for name, raised_to in cursor.fetchall():
        cursor.execute(f"ALTER SEQUENCE {name} RESTART START WITH {int(raised_to)}")
        cursor.execute(RAISED, id=activation_id, name=name)
        connection.commit()
