"""Right and wrong merge scripts for operations that call a procedure, while the main system's clients work on."""

from __future__ import annotations

import json
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import replace
from itertools import count
from pathlib import Path

import oracledb
import pytest

from lab.replica.comparison import read_schema_contents
from lab.replica.site.database import SiteDatabase
from lab.replica.site.loader import read_site
from lab.replica.site.merge_comparison import MergeComparison, MergeReadings, compare_merge
from lab.replica.site.merge_rules import read_merge_rules
from lab.replica.site.operation import LEDGER
from lab.services.emergency.merge_script import run_merge_script
from lab.services.emergency.own import HospitalEmergencySql
from standin.tests.wire.server_thread import ServerThread
from tests.unit.replica.site.test_files import make_site

pytestmark = pytest.mark.thorough
# `items` has no foreign key, and its number of rows varies. `journal` has no link. Both databases add `patients`.
SCHEMA = """
CREATE TABLE patients (card NUMBER PRIMARY KEY, visits NUMBER);
CREATE TABLE bills (id NUMBER PRIMARY KEY, price NUMBER(8,2), total NUMBER(8,2), note VARCHAR2(80), mark VARCHAR2(9));
CREATE TABLE taxes (bill NUMBER REFERENCES bills, tax NUMBER(8,2));
CREATE TABLE items (bill_id NUMBER, line NUMBER);
CREATE TABLE journal (id NUMBER PRIMARY KEY, made TIMESTAMP(6) DEFAULT SYSTIMESTAMP);
CREATE TABLE labels (id NUMBER PRIMARY KEY);
CREATE SEQUENCE ids;
CREATE PACKAGE desk IS
  PROCEDURE bill(p_card NUMBER, p_price NUMBER, p_key VARCHAR2);
  PROCEDURE label(p_card NUMBER);
  PROCEDURE greet(p_card NUMBER);
END;
/
CREATE PACKAGE BODY desk IS
  PROCEDURE bill(p_card NUMBER, p_price NUMBER, p_key VARCHAR2) IS
  BEGIN
    INSERT INTO patients SELECT p_card, 0 FROM dual WHERE p_card NOT IN (SELECT card FROM patients);
    INSERT INTO bills VALUES (ids.NEXTVAL, p_price, 3 * p_price, 'for ' || p_key, 'MAIN');
    INSERT INTO taxes VALUES (ids.CURRVAL, p_price / 10);
    FOR n IN 1 .. p_card LOOP INSERT INTO items VALUES (ids.CURRVAL, n); END LOOP;
    INSERT INTO journal (id) VALUES (ids.NEXTVAL);
  END;
  PROCEDURE label(p_card NUMBER) IS
  BEGIN
    FOR n IN 1 .. p_card LOOP INSERT INTO labels VALUES (ids.NEXTVAL); END LOOP;
  END;
  PROCEDURE greet(p_card NUMBER) IS BEGIN UPDATE patients SET visits = visits + 1 WHERE card = p_card; END;
END;
/
"""
CALLS = {"bill": "desk.bill(:card, :price, :lab_key)", "label": "desk.label(:card)", "greet": "desk.greet(:card)"}
PATIENTS = "INSERT INTO patients SELECT * FROM patients@e WHERE card NOT IN (SELECT card FROM patients)"
BILLS = "INSERT INTO bills SELECT id + 5000, price, total, note, 'EMERGENCY' FROM bills@e"
TAXES = "INSERT INTO taxes SELECT bill + 5000, tax FROM taxes@e"
ITEMS = "INSERT INTO items SELECT bill_id + 5000, line FROM items@e"
JOURNAL = "INSERT INTO journal (id) SELECT ids.NEXTVAL FROM journal@e"
RIGHT = (PATIENTS, BILLS, TAXES, ITEMS, JOURNAL)
REPEAT = (
    "BEGIN FOR b IN (SELECT price, note, (SELECT COUNT(*) FROM items@e i WHERE i.bill_id = x.id) card FROM bills@e x) "
)
REPEAT += "LOOP desk.bill(b.card, b.price, SUBSTR(b.note, 5)); END LOOP; END;"
WORK = 14  # operations of each kind on the emergency server
Merge = Callable[..., MergeComparison]


@pytest.fixture
def merge(standin: ServerThread, tmp_path: Path) -> Iterator[Merge]:
    """Provide a function that lets both databases work, runs a script, and compares."""
    files = {"schema/a.sql": SCHEMA}
    for name, call in CALLS.items():
        binds = "card: [1], price: [1]" if name == "bill" else "card: [1]"
        files[f"operations/{name}.sql"] = f"/* {{every: 1, binds: {{{binds}}}}} */\nBEGIN {call}; END;\n/\n"
    site = read_site(make_site(tmp_path, files))
    databases = [SiteDatabase(replace(site, owner=name), standin.dsn, "Secret1", "manager") for name in ("M", "E")]
    numbers = count(1)

    def work(connection: oracledb.Connection, kinds: tuple[str, ...], times: int, cards: int) -> None:
        for kind in kinds * times:
            number = next(numbers)
            values = {
                "card": 1 + number // len(kinds) % cards,
                "price": (8.4, 25, 7)[number % 3],
                "lab_key": f"k-{number}",
            }
            values = {name: value for name, value in values.items() if f":{name}" in CALLS[kind]}
            row = [f"k-{number}", kind, json.dumps({"values": values})]
            connection.cursor().execute(f"INSERT INTO {LEDGER} (op_key, kind, answer) VALUES (:1, :2, :3)", row)
            connection.cursor().execute(f"BEGIN {CALLS[kind]}; END;", values)
        connection.commit()

    def run(*script: str, kinds: tuple[str, ...] = ("bill",)) -> MergeComparison:
        night = read_schema_contents(copy)
        work(main, kinds, 3, cards=2)
        work(copy, kinds, WORK, cards=4)
        before = read_schema_contents(main, night)
        work(main, kinds, WORK, cards=2)
        assert not run_merge_script(copy, main, HospitalEmergencySql(LEDGER, {}, merge=script), "B1").conflicts
        work(main, kinds, 2, cards=2)
        closed, after = read_schema_contents(copy, night), read_schema_contents(main, night)
        return compare_merge(MergeReadings(night, night, closed, before, after), read_merge_rules(main, site))

    with ExitStack() as stack:
        for database in databases:
            database.ensure_schema(recreate_outdated=False)
        main, copy = (stack.enter_context(database.connect()) for database in databases)
        copy.cursor().execute("ALTER SEQUENCE ids RESTART START WITH 100000")
        yield run
    with databases[0].connect("system") as connection:
        for database in databases:
            connection.cursor().execute(f"DROP USER {database.site.owner} CASCADE")


def replacing(statement: str, *others: str) -> tuple[str, ...]:
    """Return the right script with other statements in place of one."""
    place = RIGHT.index(statement)
    return (*RIGHT[:place], *others, *RIGHT[place + 1 :])


@pytest.mark.parametrize(
    "script",
    [RIGHT, [statement.replace(" + 5000", "") for statement in RIGHT], [REPEAT]],
    ids=["new ids", "same ids", "calls the procedure"],
)
def test_a_right_script_shows_no_difference(merge: Merge, script: list[str]) -> None:
    result = merge(*script)
    assert result == MergeComparison(compared=result.compared)


WRONG = {
    "no details": (replacing(TAXES), "taxes", "not-merged", WORK),
    "some details": (replacing(ITEMS, ITEMS + " WHERE line < 4"), "items", "not-merged", 3),
    "old links": (replacing(ITEMS, ITEMS.replace(" + 5000", "")), "items", "not-merged", WORK),
    "details twice": (replacing(ITEMS, ITEMS, ITEMS), "items", "doubled", 0),
    "twice": (replacing(BILLS, BILLS, BILLS.replace("5000", "9000")), "bills", "doubled", 0),
    "entered value": (replacing(BILLS, BILLS.replace("price", "price + 1")), "bills", "merged-differently", WORK),
    "computed value": (replacing(BILLS, BILLS.replace("total", "0")), "bills", "merged-differently", WORK),
    "no journal": (replacing(JOURNAL), "journal", "not-merged", 0),
    "one entry less": (replacing(JOURNAL, JOURNAL + " WHERE ROWNUM < 14"), "journal", "not-merged", 0),
    "journal twice": (replacing(JOURNAL, JOURNAL, JOURNAL), "journal", "doubled", 0),
    "no patients": (replacing(PATIENTS), "patients", "not-merged", 0),
    "overwrites": ((*RIGHT, "UPDATE bills SET price = 0 WHERE id = 1"), "bills", "removed", 0),
}


@pytest.mark.parametrize("case", WRONG)
def test_a_wrong_script_is_found(merge: Merge, case: str) -> None:
    script, table, problem, operations = WRONG[case]
    result = merge(*script)
    assert [(item["part"], item["problem"]) for item in result.differences] == [(table, problem)]
    assert list(result.missing_keys.values()) == [[table]] * operations


def test_an_operation_that_only_updates_is_not_compared(merge: Merge) -> None:
    result = merge(*RIGHT, kinds=("bill", "greet"))
    assert (result.differences, "greet" in result.not_compared) == ([], True)


@pytest.mark.parametrize("ids, unclear", [("id", {}), ("ids.NEXTVAL", {"labels": "no-key"})])
def test_varying_rows_without_a_key_are_found_only_by_their_ids(merge: Merge, ids: str, unclear: dict) -> None:
    result = merge(f"INSERT INTO labels SELECT {ids} FROM labels@e", kinds=("label",))
    assert (result.differences, result.unclear_tables) == ([], unclear)
