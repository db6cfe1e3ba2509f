"""The file that a PC of release 2.5.0 wrote is imported and settled with the command."""

import json

import pytest

from tests.unit.sample.cashier.test_commands import run
from tests.unit.sample.cashier.test_stored import FILE, STORED

SAMPLE = STORED / "2-4595c01e"
ROLL = """INSERT INTO invoice_rolls (id, code, cashier_id, first_no, last_no, next_no)
VALUES (9001, 'R', 11, 1001, 2000, 1005)"""


@pytest.mark.thorough
def test_sales_without_a_card_or_a_prescription_are_settled(hospital, tmp_path, monkeypatch):
    monkeypatch.setenv("HIS_PASSWORD", hospital.settings.password)
    monkeypatch.setattr("oracledb.defaults.fetch_decimals", False)
    with hospital.connect() as connection:
        connection.cursor().execute(ROLL)
        connection.commit()
    (tmp_path / "centre.pub").write_text(json.loads((SAMPLE / "pc/pc.json").read_text())["centre_key"])
    files = SAMPLE / FILE, "--keys", SAMPLE / "pc/pc.pub", "--prices", SAMPLE / "pc/base.data"
    command = ["import", *map(str, files), "--centre-key", str(tmp_path / "centre.pub"), "--dsn", hospital.settings.dsn]
    first = json.loads(run(*command).stdout)
    assert (first["new"], first["clean"]) == (2, False)
    for number in ("1005", "1006"):
        for decision in ("card=none", "prescription=none", "insurance=unchecked"):
            command += ["--settle", number, decision]
    second = json.loads(run(*command).stdout)
    assert (second["new"], second["already"]) == (2, 2)
    assert [conflict for conflict in second["conflicts"] if conflict["op_key"]] == []
    ((takings),) = second["takings"]
    assert float(takings["reported"]) == float(takings["stored"]) > 0
