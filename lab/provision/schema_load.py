"""Loading a site's `schema/` into an empty account, and the record of that load in the lab's table there."""

import json
from collections.abc import Callable, Set
from dataclasses import asdict
from itertools import groupby
from pathlib import Path

import oracledb

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.schema.scripts.export_reader import ExportedStatement
from lab.schema.scripts.export_runner import run_exported_statements
from lab.schema.scripts.invalid_objects import find_invalid_objects
from lab.schema.scripts.left_out import LeftOut, SchemaLoad, format_warnings
from lab.schema.scripts.rows import fill_empty_tables
from lab.schema.tables.queries import LEDGER
from lab.site.dump_file import is_data_pump_file_name
from lab.site.site import Site

DumpImporter = Callable[[Path], tuple[list[str], list[LeftOut]]]
LOAD_RULES = 3  # part of the schema's hash, so that a load by older rules is repeated
SCHEMA = "(schema)"  # the kind of the rows that a finished load writes: the schema's hash, and the parts of its record
WRITE_PART = f"INSERT INTO {LEDGER} (op_key, kind, answer) VALUES (:1, '{SCHEMA}', :2)"
READ_PARTS = f"SELECT answer FROM {LEDGER} WHERE kind = '{SCHEMA}' AND op_key LIKE 'load-%' ORDER BY op_key"
PART_BYTES = 4000  # the size of the column
COUNT_TABLES = "SELECT COUNT(*) FROM user_tables"


def load_schema(
    connection: oracledb.Connection, site: Site, import_dump: DumpImporter, done: Set[ExportedStatement]
) -> tuple[SchemaLoad, list[str]]:
    """Load the scripts and Data Pump files, and generate rows. Return the record and messages. Raises LabError.

    `done` has the statements that an administrator has run already.
    """
    load = SchemaLoad()
    messages: list[str] = []
    for are_dumps, group in groupby(site.schema, is_data_pump_file_name):
        if are_dumps:
            for notes, left_out in map(import_dump, group):
                messages += notes
                load.left_out += left_out
        else:
            paths = set(group)
            statements = [item for item in site.schema_statements if item.path in paths and item not in done]
            notes, left_out, rejected = run_exported_statements(connection, statements)
            messages += notes
            load.left_out += left_out
            load.rejected += rejected
    known = load.missing_objects
    for (kind, name), error in find_invalid_objects(connection).items():  # of a Data Pump file, or of dynamic SQL
        if (kind, name) not in known:
            load.left_out.append(LeftOut(kind, name, "schema/", error))
    if site.rows:
        inserted, still_empty = fill_empty_tables(connection, site.rows)
        messages.append(_("{} rows made for its empty tables").format(inserted))
        load.left_out += still_empty
    ((load.tables,),) = connection.cursor().execute(COUNT_TABLES)
    return load, [load.describe_tables(), *messages, *format_warnings(load.left_out)]


def store_schema_load(cursor: oracledb.Cursor, load: SchemaLoad) -> None:
    """Write the record beside the data that it describes, without a commit. Raises oracledb.Error."""
    text = json.dumps(asdict(load))
    for start in range(0, len(text), PART_BYTES):
        cursor.execute(WRITE_PART, [f"load-{start:012}", text[start : start + PART_BYTES]])


def read_schema_load(cursor: oracledb.Cursor) -> SchemaLoad:
    """Read the record. Raises oracledb.Error, and StepFailed if its rows were deleted."""
    text = "".join(part for (part,) in cursor.execute(READ_PARTS))
    if not text:
        raise StepFailed(_("The record of how the schema was loaded is gone"), todo=_("Run `lab reset`"))
    values = json.loads(text)
    left_out, rejected = ([LeftOut(**item) for item in values[name]] for name in ("left_out", "rejected"))
    return SchemaLoad(left_out, rejected, values["tables"])
