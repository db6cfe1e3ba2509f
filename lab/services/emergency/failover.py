"""The `lab-failover` command: the work on the hospital's data after a failover to the standby server.

It is in this package because it repeats two steps of the emergency server (plan 3.2.1, H and K).
"""

from __future__ import annotations

import hashlib
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import click
import oracledb

from lab.core.atomic import open_atomically
from lab.core.errors import BadInput
from lab.core.plugins import DEFAULT_SITE, load_plugin
from lab.services.emergency.business import FAILOVER_SEQUENCE_GAP, EmergencyPlugin
from lab.services.emergency.checksums import read_plain_rows
from lab.services.emergency.copies import write_state_file
from lab.services.emergency.facts import TABLES, open_connection
from lab.services.emergency.output import print_json, run_command_line

SETTINGS = Path("/etc/lab-standby/failover.json")
SQLPLUS, SQLPLUS_TIMEOUT_S = ("sqlplus", "-s", "/", "as", "sysdba"), 600
SQLPLUS_SETTINGS = "SET HEADING OFF\nSET FEEDBACK OFF\nSET PAGESIZE 0\nSET LINESIZE 1000\nSET DEFINE OFF\n"
END_MARK = "end-of-statement"
SQL_ERROR = re.compile(r"^(?:ORA|SP2)-\d+.*", re.MULTILINE)
SEQUENCE_POSITIONS = """SELECT '"' || sequence_owner || '"."' || sequence_name || '" '
|| last_number || ' ' || increment_by AS line FROM dba_sequences
WHERE cycle_flag = 'N' AND sequence_owner IN (SELECT username FROM dba_users WHERE oracle_maintained = 'N')"""
WRONG_PASSWORD = (
    f"Write the owner's current password into {SETTINGS}, "
    "and into /etc/his/password on the standby's application server"
)


@dataclass(frozen=True)
class NewPrimary:
    """The database on the standby server, after a failover has made it the primary.

    Attributes:
        folder: The folder for the files of this failover, beside the database's files.
    """

    dsn: str
    old_primary_dsn: str
    owner: str
    password: str = field(repr=False)
    folder: Path

    @contextmanager
    def connect(self, dsn: str = "") -> Iterator[oracledb.Connection]:
        """Connect as the schema's owner, to this database or to `dsn`. A database error becomes BadInput."""
        try:
            with open_connection(dsn or self.dsn, self.owner, self.password) as connection:
                yield connection
        except oracledb.Error as error:
            where = f"{dsn or self.dsn}: {' '.join(str(error).splitlines()[:2])}"  # the second has a logon's cause
            todo = WRONG_PASSWORD if "ORA-01017" in where else "See `lab-standby status`"
            raise BadInput("A database refused or failed", where=where, todo=todo) from None


def read_new_primary(settings_file: Path) -> NewPrimary:
    """Return the connection settings of the former standby database on this server.

    Raises BadInput unless a failover has made it the primary.
    """
    try:
        settings = json.loads(settings_file.read_text())
        state_file = Path(settings.pop("state_file"))
        state = json.loads(state_file.read_text())
    except (OSError, ValueError) as error:
        todo = "Run this as root on the standby server"
        raise BadInput("The settings cannot be read", where=str(error), todo=todo) from None
    if state["role"] != "primary" or not state["activation"].startswith("failover"):
        raise BadInput("No failover has made this server the primary", todo="See `lab-standby status`")
    return NewPrimary(**settings, folder=state_file.with_name(f"failover-{state['epoch']}"))


def _run_as_sysdba(*statements: str) -> list[str]:
    """Run statements in SQL*Plus on this server, and return the output of each. Raises BadInput if it ends early."""
    script = SQLPLUS_SETTINGS + "".join(f"{statement};\nPROMPT {END_MARK}\n" for statement in statements) + "EXIT\n"
    result = subprocess.run(
        SQLPLUS, input=script, capture_output=True, encoding="utf-8", errors="replace", timeout=SQLPLUS_TIMEOUT_S
    )
    *outputs, rest = result.stdout.split(END_MARK)
    if result.returncode or len(outputs) != len(statements):
        raise BadInput("SQL*Plus failed", where=(rest + result.stderr).strip()[:300], todo="See `lab-standby status`")
    return outputs


def _read_sequences() -> dict[str, tuple[int, int]]:
    """Return `"OWNER"."NAME"` -> (position, increment) for the applications' sequences that do not cycle."""
    (output,) = _run_as_sysdba(SEQUENCE_POSITIONS)
    if error := SQL_ERROR.search(output):
        raise BadInput("The sequences cannot be read", where=error[0], todo="See `lab-standby status`")
    rows = (line.rsplit(maxsplit=2) for line in output.splitlines() if line.startswith('"'))
    return {name: (int(position), int(increment)) for name, position, increment in rows}


def raise_sequences_once(targets_file: Path) -> dict[str, str]:
    """Advance the sequences of all application schemas, so that ids of lost transactions are not used again.

    The target values are saved in `targets_file`, so a second call uses the same ones. No sequence is lowered. Return
    OWNER.NAME -> the reason for each sequence that is not at its target afterwards. Raises BadInput.
    """
    sequences = _read_sequences()
    if not targets_file.exists():
        targets = {name: position + step * FAILOVER_SEQUENCE_GAP for name, (position, step) in sequences.items()}
        targets = {name: target for name, target in targets.items() if '."ISEQ$$' not in name}
        write_state_file(targets_file, json.dumps(targets))
    targets = json.loads(targets_file.read_text())

    def list_behind(positions: dict[str, tuple[int, int]]) -> list[str]:
        return [
            name for name, (position, step) in positions.items() if (targets.get(name, position) - position) * step > 0
        ]

    statements = {name: f"ALTER SEQUENCE {name} RESTART START WITH {targets[name]}" for name in list_behind(sequences)}
    outputs = dict(zip(statements, _run_as_sysdba(*statements.values()), strict=True))
    without_target = "it belongs to an identity column, or was created after the failover"
    reasons = {name: without_target for name in sequences if name not in targets}
    for name in list_behind(_read_sequences()):
        error = SQL_ERROR.search(outputs.get(name, ""))
        reasons[name] = error[0] if error else "ALTER SEQUENCE had no effect"
    return {name.replace('"', ""): reason for name, reason in reasons.items()}


def find_extra_rows(
    old_primary: oracledb.Connection, new_primary: oracledb.Connection
) -> Iterator[tuple[str, dict[str, Any]]]:
    """Yield (table, row) for each row of the old primary that the new one lacks, or has with other values."""

    def digest(row: object) -> bytes:
        return hashlib.blake2b(repr(row).encode(), digest_size=16).digest()

    with old_primary.cursor() as old_cursor, new_primary.cursor() as new_cursor:
        old_cursor.arraysize = new_cursor.arraysize = 2_000
        new_tables = {table for (table,) in new_cursor.execute(TABLES)}
        for (table,) in sorted(old_cursor.execute(TABLES)):
            query = f'SELECT * FROM "{table}"'
            known = set(map(digest, read_plain_rows(new_cursor, query))) if table in new_tables else set()
            rows = read_plain_rows(old_cursor, query)
            columns = [column.name for column in old_cursor.description or ()]
            yield from ((table, dict(zip(columns, row, strict=True))) for row in rows if digest(row) not in known)


@click.group("lab-failover")
@click.option("--settings", type=click.Path(path_type=Path), default=SETTINGS, show_default=True, help="Settings file.")
@click.pass_context
def cli(context: click.Context, settings: Path) -> None:
    """Work on the hospital's data after `lab-standby failover`. Every command can be repeated."""
    context.obj = settings


@cli.command()
@click.pass_obj
def raise_sequences(settings: Path) -> None:
    """Raise every sequence of every application schema by 200,000, once for each failover.

    Exit status 1: the listed sequences must be raised by hand.
    """
    not_raised = raise_sequences_once(read_new_primary(settings).folder / "sequences.json")
    print_json({"not_raised": not_raised})
    sys.exit(1 if not_raised else 0)


@cli.command(epilog="Example: lab-failover invoice-numbers --next 61 10015003 --next 62 10016020")
@click.option(
    "--next",
    "numbers",
    type=(int, int),
    multiple=True,
    required=True,
    metavar="CASHIER NUMBER",
    help="A cashier's employee id, and the number on the next invoice in that cashier's printer.",
)
@click.pass_obj
def invoice_numbers(settings: Path, numbers: tuple[tuple[int, int], ...]) -> None:
    """Set the next invoice numbers from the paper in hand. It works only with the sample hospital's tables."""
    with read_new_primary(settings).connect() as connection:
        for cashier, number in numbers:
            load_plugin(EmergencyPlugin, DEFAULT_SITE).set_invoice_number(connection, cashier, number)
    print_json({"next": dict(numbers)})


@cli.command()
@click.pass_obj
def save_extra_rows(settings: Path) -> None:
    """Save the rows that only the old primary has, which must be open read-only. Prints the file's name.

    The file has a line of JSON for each row, and contains patient data.
    """
    primary, counts = read_new_primary(settings), dict[str, int]()
    path = primary.folder / "extra-rows.jsonl"
    primary.folder.mkdir(mode=0o700, exist_ok=True)
    with (
        primary.connect() as new,
        primary.connect(primary.old_primary_dsn) as old,
        open_atomically(path, 0o600, only_writer=True) as file,
    ):
        for table, row in find_extra_rows(old, new):
            file.write(json.dumps({"table": table, "row": row}, ensure_ascii=False, default=str).encode() + b"\n")
            counts[table] = counts.get(table, 0) + 1
    print_json({"file": str(path), "rows": counts})


if __name__ == "__main__":
    sys.exit(run_command_line(cli, "lab-failover"))
