"""Compare the reference data on a cashier's PC with the main database, without the export's own queries."""

from dataclasses import asdict

import oracledb

from lab.rehearsal.systems.copies.audit import UnreadableDatabaseCopy
from lab.sample.cashier.download import read_reference_data_version
from lab.sample.pc import SimulatedCashierPc
from lab.sample.writes import SampleRowChangeRules
from lab.schema.tables.comparison import Contents, CopyComparison, KeyedRows, compare_copy

# Part of the base data -> its key, and what it must hold. The database has no pinyin for services.
PARTS = {
    "items": (
        ("id",),
        """SELECT p.id, p.code, p.name, d.pinyin, p.unit, p.price, p.insurance_class, p.category,
                  NVL(p.drug_id, 0) AS drug_id, d.strength
           FROM price_list p LEFT JOIN drugs d ON d.id = p.drug_id WHERE NVL(d.active, 'Y') = 'Y'""",
    ),
    "employees": (
        ("id",),
        """SELECT id, staff_no, name, duty FROM employees
           WHERE active = 'Y' AND duty IN ('CASHIER', 'PHARMACIST', 'REGISTRAR', 'CLERK')""",
    ),
    "rolls": (("id",), "SELECT id, code, cashier_id, first_no, last_no, next_no FROM invoice_rolls"),
    "rates": (
        ("type_code", "insurance_class"),
        """SELECT t.code AS type_code, t.name AS type_name, r.insurance_class, r.paid_rate AS rate
           FROM insurance_rules r JOIN insurance_types t ON t.id = r.insurance_type_id""",
    ),
}


def read_expected_reference_data(connection: oracledb.Connection) -> Contents:
    """Read the prices, employees, invoice ranges and insurance rates that a cashier's PC must have.

    The data comes from the main database. Raises oracledb.Error.
    """
    contents = {}
    with connection.cursor() as cursor:
        cursor.arraysize = cursor.prefetchrows = 2_000
        for name, (key, query) in PARTS.items():
            cursor.execute(query, fetch_decimals=True)
            columns = [column.name.lower() for column in cursor.description or ()]
            rows = [tuple("" if value is None else value for value in row) for row in cursor]
            contents[name] = KeyedRows.from_rows(columns, key, rows)
    return contents


def compare_pc_data_with_database(
    database_before: Contents, pc: SimulatedCashierPc, database_after: Contents
) -> CopyComparison:
    """Compare the approved reference data (prices, employees etc.) on a cashier's PC with the main database.

    `database_before` and `database_after` are the database's contents before and after the data was exported to the PC.
    Raises UnreadableDatabaseCopy if the PC's file cannot be read.
    """
    data, problem = read_reference_data_version(pc.directory, pc.identity, pc.versions["approved"])
    if data is None:
        raise UnreadableDatabaseCopy(problem)
    parts = {name: [asdict(row) for row in getattr(data, name)] for name in PARTS}
    for item in parts["items"]:
        item["pinyin"] = item["pinyin"] if database_after["items"].row((item["id"],)).get("pinyin") else ""
    exported = {roll.id for roll in data.rolls}
    used_up = (dict(roll) for roll in database_after["rolls"].rows_as_dicts() if roll["next_no"] > roll["last_no"])
    parts["rolls"] += [roll for roll in used_up if roll["id"] not in exported]  # a PC does not need these
    copy = {
        name: KeyedRows.from_rows(table.columns, table.key, (tuple(map(row.get, table.columns)) for row in parts[name]))
        for name, table in database_after.items()
    }
    return compare_copy(database_before, copy, database_after, SampleRowChangeRules())
