"""The owner's name is replaced where it names an object, and what stays is said before anything is built."""

import pytest

from lab.cli import main
from lab.cli.commands import rehearse
from lab.core.errors import BadInput
from lab.rehearsal.obstacles import find_obstacles
from lab.services.emergency.owner_code import AFTER_IMPORT, BEFORE_IMPORT, Definition, SchemaCode
from lab.services.emergency.owner_names import OwnerNames
from lab.site.loader import read_site
from tests.unit.site.test_files import make_site

NAMES = OwnerNames("STAFF", {"BEDS", "WARD", "IDS", "Odd"}, {"ID", "WARD"})
WORKS = """
CREATE TABLE staff.beds (id NUMBER);
CREATE VIEW qualified AS SELECT id FROM "STAFF" . beds;
CREATE PROCEDURE dynamic AS BEGIN EXECUTE IMMEDIATE 'DELETE FROM staff.beds'; END;
/
CREATE FUNCTION label RETURN VARCHAR2 AS BEGIN RETURN 'STAFF.BEDS'; END;
/
CREATE TRIGGER staff.on_beds BEFORE INSERT ON staff.beds FOR EACH ROW BEGIN NULL; END;
/
CREATE MATERIALIZED VIEW dropped AS SELECT id FROM staff.beds;
DROP MATERIALIZED VIEW dropped;
"""
STAYS = "CREATE TABLE beds (id NUMBER);\nCREATE MATERIALIZED VIEW free AS SELECT id FROM staff.beds;"


@pytest.mark.parametrize(
    ("sql", "expected"),
    [
        ('FROM "STAFF" . beds, Staff."Odd", staff\n.ward', 'FROM C . beds, C."Odd", C\n.ward'),
        ("x staff.beds.id%TYPE := STAFF.IDS.NEXTVAL", "x C.beds.id%TYPE := C.IDS.NEXTVAL"),
        ("SELECT staff.ward, staff.id FROM staff.ward staff", "SELECT staff.ward, staff.id FROM C.ward staff"),
        ("SELECT staff.ward FROM hr.staff, staff.beds", "SELECT staff.ward FROM hr.staff, C.beds"),
        (
            "ON staff.ward FOR EACH ROW BEGIN :new.staff := staff;",
            "ON C.ward FOR EACH ROW BEGIN :new.staff := staff;",
        ),
        ("""'staff.beds' /* staff.beds */ "staff".beds my_staff.beds staff.other -- staff.beds""", None),
        ("FROM staff.beds@remote, ward@staff.beds", None),
    ],
)
def test_only_the_owner_of_an_object_is_replaced(sql, expected):
    assert NAMES.replace(sql, "C") == (expected or sql)


@pytest.mark.parametrize(
    ("sql", "expected", "stays"),
    [
        ("'delete from staff.beds' || ' JOIN STAFF.WARD w'", "'delete from C.beds' || ' JOIN C.WARD w'", ""),
        ("'TRUNCATE TABLE staff.' || name", "'TRUNCATE TABLE C.' || name", ""),
        ("'SELECT ''it''''s'' FROM staff.beds'", "'SELECT ''it''''s'' FROM C.beds'", ""),
        ("q'[SELECT 'a' FROM staff.beds]'", "q'[SELECT 'a' FROM C.beds]'", ""),
        ("'UPDATE staff.beds SET a = ''STAFF.BEDS'''", "'UPDATE C.beds SET a = ''STAFF.BEDS'''", "STAFF.BEDS"),
        ("name := 'staff.beds'", None, "STAFF.BEDS"),
        ("prefix := 'STAFF.'", None, "STAFF.*"),
        ("'Ask the staff.' /* 'DELETE FROM staff.beds' */ 'WHERE staff.id = 1' 'Ends.'", None, ""),
    ],
)
def test_dynamic_sql_is_replaced_and_other_strings_are_found(sql, expected, stays):
    assert NAMES.replace_in_dynamic_sql(sql, "C") == (expected or sql)
    assert NAMES.find_in_other_strings(sql) == stays


def test_a_type_comes_before_the_import_and_a_constant_follows_its_body():
    definitions = [
        Definition("PACKAGE BODY", "P", " IS BEGIN OPEN rows FOR query; END;"),
        Definition("PACKAGE", "P", " IS query CONSTANT VARCHAR2(40) := 'SELECT * FROM staff.beds'; END;"),
        Definition("TYPE", "T", ' AS TABLE OF staff."Odd"'),
    ]
    code = SchemaCode(NAMES, tuple(definitions))
    assert [item.text for item in code.list_changed("C", BEFORE_IMPORT)] == [' AS TABLE OF C."Odd"']
    assert ["FROM C.beds" in item.text for item in code.list_changed("C", AFTER_IMPORT)] == [True]


def test_code_that_works_in_the_copy_gets_no_warning(tmp_path, capsys):
    assert main(["site", "check", str(make_site(tmp_path, {"schema/a.sql": WORKS}))]) == 0
    assert "owner" not in capsys.readouterr().out


def test_the_check_names_code_that_keeps_its_owner(tmp_path, capsys):
    assert main(["site", "check", str(make_site(tmp_path, {"schema/a.sql": STAYS}))]) == 0
    line = "3.2.1-emergency-server: warning: schema/a.sql:2: MATERIALIZED VIEW FREE (STAFF.BEDS) still names its owner"
    assert line in " ".join(capsys.readouterr().out.split())


@pytest.mark.parametrize(("procedure", "is_named"), [("3.2.1-emergency-server", True), ("3.1-one-node", False)])
def test_a_rehearsal_names_its_obstacle_before_it_builds(tmp_path, capsys, monkeypatch, procedure, is_named):
    def build(*_arguments):
        raise BadInput("The build begins")

    monkeypatch.setattr(rehearse, "_run_rehearsals", build)
    site = make_site(tmp_path / "site", {"schema/a.sql": STAYS})
    assert main(["--site", str(site), "rehearse", procedure]) == 2
    before, begins, _after = capsys.readouterr().err.partition("The build begins")
    assert begins
    assert ("MATERIALIZED VIEW FREE" in before) == is_named


def test_an_operation_that_names_the_owner_is_an_obstacle(tmp_path):
    files = {"schema/a.sql": WORKS, "operations/bed.sql": "/*\nevery: 1\n*/\nINSERT INTO staff.beds VALUES (1);"}
    ((procedure, message),) = find_obstacles(read_site(make_site(tmp_path, files)))
    assert procedure == "3.2.1-emergency-server"
    assert message.startswith("operations/bed.sql names STAFF.BEDS, but")
