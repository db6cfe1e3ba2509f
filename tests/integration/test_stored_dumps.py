"""Today's stand-in imports each dump of tests/stored/dumps, and the schema then works."""

from collections.abc import Iterator
from pathlib import Path

import oracledb
import pytest

from standin.datapump.check import compare
from standin.datapump.imports import Import
from standin.datapump.messages import Log
from standin.datapump.parameters import Parameters, parse
from tests.unit.test_stored_dumps import PASSWORD, every_dump

WITHOUT_PACKAGE = "1-d1e71efb"


@pytest.fixture
def imported(path: Path, postgres_dsn: str, standin) -> Iterator[Parameters]:
    words = [f"directory={path.parent}", f"dumpfile={path.name}", f"encryption_password={PASSWORD}", "nologfile=y"]
    parameters, log = parse(words, ""), Log.to(None)
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as admin:
        try:
            Import(postgres_dsn, parameters, log).run()
            assert log.errors == 0
            yield parameters
        finally:
            admin.cursor().execute("DROP USER clinic CASCADE")


@every_dump
def test_an_imported_dump_has_its_rows_rules_and_programs(path: Path, imported, postgres_dsn: str, standin) -> None:
    assert compare(postgres_dsn, imported) == 0
    with oracledb.connect(user="clinic", password="secret", dsn=standin.dsn) as session:
        cursor = session.cursor()
        cursor.callproc("add_bed", [2])
        assert cursor.execute("SELECT MAX(id), MAX(count_beds) FROM beds").fetchall() == [(4, 4)]
        assert dict(cursor.execute("SELECT name, fees FROM ward_fees")) == {"内科": 75.5, "Surgery": 0}
        if path.stem != WITHOUT_PACKAGE:
            assert cursor.callfunc("prices.total", float) == 78.5
        assert not cursor.execute("SELECT object_name FROM user_objects WHERE status <> 'VALID'").fetchall()
        with pytest.raises(oracledb.IntegrityError, match="ORA-02291"):
            cursor.callproc("add_bed", [9])
    assert compare(postgres_dsn, imported) == 0  # nothing was committed
    with oracledb.connect(user="clinic", password="secret", dsn=standin.dsn) as session:
        session.cursor().execute("UPDATE beds SET fee = 31 WHERE id = 2")
        session.commit()
    assert compare(postgres_dsn, imported) == 1
