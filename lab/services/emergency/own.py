"""Activation and merge of the emergency system with a site's own SQL statements.

Unless the site has a script for the merge, each SQL operation is replayed in the main database, in the same order and
with the same key. There the operation gets new ids from the main system.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import oracledb

from lab.services.emergency.business import (
    SEQUENCE_GAP,
    EmergencyDbActivationResult,
    EmergencyDbActivationStep,
    MergeResult,
    UnresolvedMergeConflict,
)

# Sequences of identity columns cannot be altered, and need not be: the main system assigns new ids.
# One that cycles, such as a queue number, repeats its numbers anyway.
SEQUENCES = """
SELECT sequence_name, last_number + increment_by * :raise_by FROM user_sequences
WHERE cycle_flag = 'N' AND sequence_name NOT LIKE 'ISEQ$$%'"""
SELECT_OPERATIONS = "SELECT op_key, kind, request_hash, answer, instance FROM {ledger} ORDER BY created_at, op_key"
FIND_OPERATION = "SELECT kind FROM {ledger} WHERE op_key = :op_key"
INSERT_OPERATION = "INSERT INTO {ledger} (op_key, kind, request_hash, answer, instance) VALUES (:1, :2, :3, :4, :5)"


@dataclass(frozen=True)
class HospitalEmergencySql:
    """The SQL that a hospital provides for using its own schema on the emergency server.

    Attributes:
        ledger: The table that logs each operation. Its JSON column `answer` contains the bind `values`.
        operations: For each kind of operation, a list of (SQL statement, names of its bind variables).
        opening: Statements that prepare a database copy for use. They must be safe to repeat.
        character_set_sql: The statement that gives this database the main database's character set; may be empty.
        merge: The statements of the site's script for the merge; may be empty.
        privileges: The owner's privileges on the dictionary, which no export carries.
    """

    ledger: str = "operations"
    operations: Mapping[str, Sequence[tuple[str, Sequence[str]]]] = field(default_factory=dict)
    opening: Sequence[str] = ()
    character_set_sql: str = ""
    merge: Sequence[str] = ()
    privileges: Sequence[str] = ()


def read_sequence_restart_values(connection: oracledb.Connection) -> dict[str, int]:
    """Return a new start value for each Oracle sequence in the emergency database, by sequence name.

    Each value skips SEQUENCE_GAP numbers, to avoid ids that the main database has already issued.
    """
    with connection.cursor() as cursor:
        cursor.execute(SEQUENCES, raise_by=SEQUENCE_GAP)
        return {str(name): int(number) for name, number in cursor}


def prepare_copy_with_hospital_sql(
    connection: oracledb.Connection,
    hospital_sql: HospitalEmergencySql,
    restart_values: Mapping[str, int],
    last_step: EmergencyDbActivationStep,
) -> EmergencyDbActivationResult:
    """Prepare the emergency database copy for use, and stop after the step `last_step`.

    First run the hospital's own SQL and empty the operations table. Then restart each sequence at its
    value in `restart_values`. The call is safe to repeat until users work on the copy. Raises oracledb.Error.
    """
    emptied = {}
    with connection.cursor() as cursor:
        for statement in (*hospital_sql.opening, f"DELETE FROM {hospital_sql.ledger}"):
            cursor.execute(statement)
            emptied[" ".join(statement.split()[:3])] = max(cursor.rowcount, 0)
        connection.commit()
        if last_step is EmergencyDbActivationStep.EMPTY:
            return EmergencyDbActivationResult(emptied, 0)
        for name, number in restart_values.items():
            cursor.execute(f'ALTER SEQUENCE "{name}" RESTART START WITH {number}')
    return EmergencyDbActivationResult(emptied, len(restart_values))


def replay_operations_in_main_database(
    emergency_db: oracledb.Connection, main_db: oracledb.Connection, hospital_sql: HospitalEmergencySql, batch_name: str
) -> MergeResult:
    """Replay the emergency system's operations in the main database, one transaction each.

    Merged operations are skipped, so an interrupted merge can be repeated. Rejected ones are returned as conflicts.
    Raises oracledb.Error if a database fails.
    """
    new, already, conflicts = 0, 0, list[UnresolvedMergeConflict]()
    with emergency_db.cursor() as source, main_db.cursor() as target:
        source.execute(SELECT_OPERATIONS.format(ledger=hospital_sql.ledger))
        for row in source:
            key, kind, _, answer, _ = row
            if target.execute(FIND_OPERATION.format(ledger=hospital_sql.ledger), op_key=key).fetchone():
                already += 1
                continue
            try:
                target.execute(INSERT_OPERATION.format(ledger=hospital_sql.ledger), list(row))
                values = json.loads(answer)["values"]
                for statement, binds in hospital_sql.operations[kind]:
                    target.execute(statement, {name: values[name] for name in binds})
                main_db.commit()
                new += 1
            except oracledb.DatabaseError as error:
                if not error.args[0].full_code.startswith("ORA-") or not main_db.is_healthy():
                    raise
                main_db.rollback()
                conflicts.append(UnresolvedMergeConflict(key, f"{kind}: {str(error).splitlines()[0]}"))
    return MergeResult(batch_name, 0, new, already, tuple(conflicts))
