"""The merge of a long day: `python -m tests.integration.services.emergency.measure --operations 100000`.

Two hospitals of their own, no replica: one real visit on the opened emergency system is multiplied there, then merged
by a process that is killed at random moments, and once more undisturbed. Both must end alike.
"""

import json
import os
import random
import signal
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import click
import oracledb

from lab.core.settings import PROJECT
from lab.sample import PACKAGE
from lab.sample.emergency.activation import EMERGENCY_SOURCE, activate_emergency_system
from lab.services.emergency.tables import list_transaction_tables, read_column_names
from tests.integration.sample.his.hospital import Hospital, hospital_of_its_own

STEP = 100  # between the ids of one copy of the visit and the next: more than the visit has rows in any table
VISIT = 4  # operations
SHIFTED = ("id", "registration_id", "prescription_id", "prescription_line_id", "invoice_id", "dispensing_id")
COUNTED = ("queue_no", "invoice_no")
SAME = ("on_hand_after", "queue_no")  # the main system reckons them itself
PLENTY = 900_000
START = 1.0  # seconds until the process merges


def multiply(connection: oracledb.Connection, copies: int) -> int:
    """Duplicate the marked visit and return the resulting row count."""
    rows = 0
    with connection.cursor() as cursor:
        cursor.execute("UPDATE invoice_rolls SET last_no = last_no + :n", n=copies)
        for table in list_transaction_tables(connection, PACKAGE):
            names = read_column_names(connection, table)
            chosen = ", ".join(_expression(name) for name in names)
            cursor.execute(
                f"INSERT INTO {table} ({', '.join(names)}) SELECT {chosen} FROM {table} t "
                "CROSS JOIN (SELECT LEVEL AS n FROM dual CONNECT BY LEVEL <= :copies) c WHERE t.source = :source",
                copies=copies,
                source=EMERGENCY_SOURCE,
            )
            cursor.execute(f"SELECT COUNT(*) FROM {table} WHERE source = :source", source=EMERGENCY_SOURCE)
            rows += int(cursor.fetchone()[0])
    connection.commit()
    return rows


def _expression(name: str) -> str:
    if name in SHIFTED:
        return f"t.{name} + c.n * {STEP}"
    if name in COUNTED:
        return f"t.{name} + c.n"
    return f"t.{name} || '-' || c.n" if name == "op_key" else f"t.{name}"


def visit(emergency: Hospital) -> None:
    """One outpatient, from registration to pharmacy."""
    schedule, registrar = emergency.desks["schedules"][0]["id"], emergency.desks["registrars"][0]
    body = {"schedule_id": schedule, "registrar_id": registrar, "patient": {"name": "王新", "sex": "M"}}
    registered = emergency.post("/api/registrations", body).json()
    lines = [{"drug_id": drug, "quantity": 1} for drug in (1, 2)]
    script = emergency.post("/api/prescriptions", {"registration_id": registered["id"], "lines": lines}).json()
    assert emergency.charge(script["id"]).status_code == emergency.dispense(script["id"]).status_code == 201


def differences(emergency: Hospital, main: Hospital) -> list[str]:
    """List the tables whose marked rows differ, ignoring values that the main system computes."""
    differences = []
    with emergency.connect() as theirs, main.connect() as ours:
        for table in list_transaction_tables(ours, PACKAGE):
            names = ", ".join(name for name in read_column_names(ours, table) if name not in SAME)
            question = f"SELECT {names} FROM {table} WHERE source = '{EMERGENCY_SOURCE}' ORDER BY op_key, 1"
            with theirs.cursor() as their_cursor, ours.cursor() as other:
                for cursor in (their_cursor, other):
                    cursor.arraysize = cursor.prefetchrows = 5_000
                    cursor.execute(question)
                while pair := (their_cursor.fetchmany(), other.fetchmany()):
                    if pair[0] != pair[1]:
                        differences.append(table)
                    if pair[0] != pair[1] or not pair[0]:
                        break
    return differences


def child(emergency: Hospital, main: Hospital, batch: str) -> subprocess.Popen[str]:
    """Run the merge in a child process."""
    words = [emergency.settings.dsn, main.settings.dsn, str(main.settings.password_file), batch]
    command = [sys.executable, "-m", "tests.integration.services.emergency.merge_process", *words]
    return subprocess.Popen(command, stdout=subprocess.PIPE, text=True, cwd=PROJECT)


def measure(operations: int, kills: int, seed: int) -> dict[str, Any]:
    """Time the merge and return the figures. Raises AssertionError where the result is not what it must be."""
    chance = random.Random(seed)
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        hospitals = []
        for name in ("main", "emergency"):
            (folder / name).mkdir()
            hospitals.append(stack.enter_context(hospital_of_its_own(folder / name / "password")))
        main, emergency = hospitals
        with emergency.connect() as connection:
            activate_emergency_system(connection, "Zhao")
        visit(emergency)
        with emergency.connect() as connection:
            rows = multiply(connection, operations // VISIT - 1)
        with main.connect() as connection, connection.cursor() as cursor:
            cursor.execute("UPDATE stock SET on_hand = on_hand + :n, opening = opening + :n", n=PLENTY)
            cursor.execute("UPDATE invoice_rolls SET last_no = last_no + :n", n=operations)
            connection.commit()
        click.echo(f"{operations} operations, {rows} rows", err=True)
        expected, killed = operations / 4_000, []
        for number in range(kills):
            process, after = child(emergency, main, f"K{number}"), START + chance.uniform(0, expected / kills)
            try:
                process.wait(after)
            except subprocess.TimeoutExpired:
                os.kill(process.pid, signal.SIGKILL)
                process.wait()
                killed.append(round(after, 1))
        last = child(emergency, main, "last")
        figures: dict[str, Any] = json.loads(last.communicate()[0])
        wrong = differences(emergency, main)
        assert figures["new"] + figures["already"] == operations, wrong
        assert not figures["conflicts"], wrong
        assert not wrong, wrong
    figures["rows_per_s"] = round(rows * figures["new"] / operations / figures["seconds"])
    return {"operations": operations, "rows": rows, "killed_after_s": killed, **figures}


@click.command()
@click.option("--operations", default=100_000, show_default=True)
@click.option("--kills", default=10, show_default=True)
@click.option("--seed", default=1, show_default=True)
def main(operations: int, kills: int, seed: int) -> None:
    """Measure the merge."""
    click.echo(json.dumps(measure(operations, kills, seed), indent=1))


if __name__ == "__main__":
    main()
