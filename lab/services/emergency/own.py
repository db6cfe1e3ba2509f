"""The business of your hospital on the emergency server. What is known of it are its statements and their keys.

A copy is opened by the hospital's own statements. The day done with it is carried over by doing each operation once
more in the main database, in the same order, under the same key: there it gets the main system's own numbers.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import oracledb

from lab.services.emergency.business import RAISE_BY, Merged, Opened, OpeningStep, Unsettled

# Those of identity columns cannot be altered. They need not be: the main system gives numbers of its own.
SEQUENCES = """
SELECT sequence_name, last_number + increment_by * :raise_by FROM user_sequences
WHERE sequence_name NOT LIKE 'ISEQ$$%'"""
DAY = "SELECT op_key, kind, request_hash, answer, instance FROM {ledger} ORDER BY created_at, op_key"
KNOWN = "SELECT kind FROM {ledger} WHERE op_key = :op_key"
ARRIVES = "INSERT INTO {ledger} (op_key, kind, request_hash, answer, instance) VALUES (:1, :2, :3, :4, :5)"


@dataclass(frozen=True)
class OwnBusiness:
    """ledger: the table in which each operation's transaction leaves its key, and as its answer the `values` of its
    binds. operations: kind -> its statements, each with the names of its binds. opening: statements that make a copy
    ready for a day; as every step of an opening, they may be run again."""

    ledger: str
    operations: Mapping[str, Sequence[tuple[str, Sequence[str]]]]
    opening: Sequence[str] = ()


def numbers_to_reach(connection: oracledb.Connection) -> dict[str, int]:
    """Sequence -> where it has to be when the copy is opened."""
    with connection.cursor() as cursor:
        cursor.execute(SEQUENCES, raise_by=RAISE_BY)
        return {str(name): int(number) for name, number in cursor}


def open_own(
    connection: oracledb.Connection, own: OwnBusiness, numbers: Mapping[str, int], until: OpeningStep
) -> Opened:
    """Make this copy the emergency system, up to a step. numbers: from `numbers_to_reach`, decided once. May be
    repeated as long as it is not in use. Raises oracledb.Error."""
    emptied = {}
    with connection.cursor() as cursor:
        for statement in (*own.opening, f"DELETE FROM {own.ledger}"):
            cursor.execute(statement)
            emptied[" ".join(statement.split()[:3])] = max(cursor.rowcount, 0)
        connection.commit()
        if until is OpeningStep.EMPTY:
            return Opened(emptied, 0)
        for name, number in numbers.items():
            cursor.execute(f'ALTER SEQUENCE "{name}" RESTART START WITH {number}')
    return Opened(emptied, len(numbers))


def carry_over(emergency: oracledb.Connection, main: oracledb.Connection, own: OwnBusiness, batch: str) -> Merged:
    """Do the day's operations in the main database, a transaction each; those that are there already are passed over,
    so that a merge which was killed is simply run again. What the main database refuses is a conflict for a person.
    Raises oracledb.Error where a database fails."""
    new, already, conflicts = 0, 0, list[Unsettled]()
    with emergency.cursor() as theirs, main.cursor() as ours:
        theirs.execute(DAY.format(ledger=own.ledger))
        for row in theirs:
            key, kind, _, answer, _ = row
            if ours.execute(KNOWN.format(ledger=own.ledger), op_key=key).fetchone():
                already += 1
                continue
            try:
                ours.execute(ARRIVES.format(ledger=own.ledger), list(row))
                values = json.loads(answer)["values"]
                for statement, binds in own.operations[kind]:
                    ours.execute(statement, {name: values[name] for name in binds})
                main.commit()
                new += 1
            except oracledb.DatabaseError as error:
                if not error.args[0].full_code.startswith("ORA-") or not main.is_healthy():
                    raise
                main.rollback()
                conflicts.append(Unsettled(key, f"{kind}: {str(error).splitlines()[0]}"))
    return Merged(batch, 0, new, already, tuple(conflicts))
