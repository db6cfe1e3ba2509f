"""A vendor's code: built-ins that the stand-in lacks, views of the dictionary, and messages that name their cause."""

import oracledb
import pytest

from lab.schema.scripts.missing_calls import warn_of_missing_calls
from lab.verify.change.sql import read_change_script
from lab.verify.checks.missing_calls import find_added_calls
from lab.verify.snapshots.leftovers import snapshot_database_schema
from tests.integration.replica.test_exports import make_site  # noqa: F401

NIGHT_WORK = """CREATE TABLE beds (n NUMBER);
CREATE PACKAGE night AS PROCEDURE count_beds; PROCEDURE submit; END;
/
-- the vendor's comment
CREATE PACKAGE BODY night AS
  PROCEDURE count_beds IS BEGIN INSERT INTO beds VALUES (1); END;
  PROCEDURE submit IS
    job NUMBER;
  BEGIN
    -- utl_file.fopen is not called
    dbms_job.submit(job, 'night.count_beds;');
  END;
END;
/
"""
OWN_MACHINE = """CREATE FUNCTION own_machine RETURN VARCHAR2 IS
  name VARCHAR2(64);
BEGIN
  SELECT MAX(machine) INTO name FROM v$session WHERE sid = SYS_CONTEXT('USERENV', 'SID');
  RETURN name;
END;
/
"""


def load(make, script):
    database = make({"export.sql": script})
    return database, database.ensure_schema(recreate_outdated=False)


def test_a_missing_built_in_costs_one_call_and_is_listed_with_its_line(make_site):  # noqa: F811
    database, summary = load(make_site, NIGHT_WORK)
    assert "left out" not in summary
    assert [*warn_of_missing_calls(database.site.schema_statements)] == [
        "warning: schema/export.sql:11: the stand-in lacks DBMS_JOB.SUBMIT. A run that gets there does not pass"
    ]
    with database.connect() as connection:
        connection.cursor().callproc("night.count_beds")
        with pytest.raises(oracledb.DatabaseError, match=r"ORA-03001: unimplemented feature: DBMS_JOB\.SUBMIT"):
            connection.cursor().callproc("night.submit")


def test_only_the_calls_that_a_change_adds_need_acceptance(make_site):  # noqa: F811
    database, _summary = load(make_site, NIGHT_WORK)
    body = NIGHT_WORK[NIGHT_WORK.index("CREATE PACKAGE BODY") :].replace("CREATE", "CREATE OR REPLACE")
    (path := database.site.folder / "change.sql").write_text(
        body.replace("VALUES (1);", "VALUES (2); utl_file.fclose_all;").replace("job NUMBER", "job INTEGER")
        + "CREATE TRIGGER told AFTER INSERT ON beds BEGIN dbms_alert.signal('beds', 'new'); END;\n/\n"
        + "BEGIN IF 1 = 2 THEN dbms_scheduler.run_job('X'); END IF; END;\n/\n"
    )
    statements = read_change_script(path, database.site).statements
    with database.connect() as connection:
        before = snapshot_database_schema(connection, database.site.package)
        for statement in statements:
            connection.cursor().execute(statement.sql)
        after = snapshot_database_schema(connection, database.site.package)
    assert sorted(finding.name for finding, _code in find_added_calls("standin", before, after, statements)) == [
        "DBMS_ALERT.SIGNAL in BEDS.TOLD",
        "DBMS_SCHEDULER.RUN_JOB in change.sql:13",
        "UTL_FILE.FCLOSE_ALL in NIGHT.COUNT_BEDS",
    ]
    assert not [*find_added_calls("oracle-xe", before, after, statements)]


@pytest.mark.parametrize(
    "grant",
    [
        "GRANT SELECT ON sys.v_$session TO staff",
        'grant read on "SYS"."V_$SESSION" to lis, "STAFF"',
        "GRANT SELECT ANY DICTIONARY TO staff",
    ],
)
def test_the_owner_gets_the_dictionary_views_that_the_schema_grants(make_site, grant):  # noqa: F811
    database, summary = load(make_site, f"{OWN_MACHINE}{grant};")
    assert "left out" not in summary
    assert "skipped" not in summary
    with database.connect() as connection:
        assert connection.cursor().callfunc("own_machine", str) == oracledb.defaults.machine


@pytest.mark.parametrize("grant", ["SELECT ON sys.v_$session TO lis", "SELECT ON sys.v_$no_such_view TO staff"])
def test_another_grant_gives_the_owner_nothing(make_site, grant):  # noqa: F811
    _database, summary = load(make_site, f"GRANT {grant};\n{OWN_MACHINE}")
    assert "FUNCTION OWN_MACHINE" in summary
    assert "does not exist (V_$SESSION)" in summary


@pytest.mark.parametrize(
    "sql",
    [
        "CREATE PROCEDURE 清空 IS BEGIN DELETE FROM 床位; DELETE FROM 床位历史; END;\n/",
        "CREATE VIEW 空床 AS SELECT '空' 状态 FROM 床位, 床位历史;",
        "INSERT INTO 床位 SELECT 编号 FROM 床位历史;",
        "ALTER TABLE 床位 ADD CONSTRAINT 外键 FOREIGN KEY (编号) REFERENCES 床位历史;",
        "CREATE INDEX 索引 ON 床位历史 (编号);",
    ],
)
def test_ora_00942_names_its_table(make_site, sql):  # noqa: F811
    _database, summary = load(make_site, f"CREATE TABLE 床位 (编号 NUMBER PRIMARY KEY);\n{sql}")
    assert "table or view does not exist (床位历史)" in summary
