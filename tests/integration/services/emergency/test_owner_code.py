"""Code that names its owner works in the nightly copy, on the copy's own tables.

One stand-in is both servers: the owner is dropped after the export. Its impdp gets the two refusals of Oracle's.
"""

import os
import shutil
import subprocess
import sys
import time
from pathlib import Path
from unittest.mock import MagicMock

import oracledb
import pytest

from lab.core.settings import ANSIBLE
from lab.schema.tables.comparison import PossibleRowChanges, compare_copy, read_schema_contents
from lab.services.dbclient.script import split_statements
from lab.services.emergency import backup_proof, nightly
from lab.services.emergency.checksums import describe_checksum_mismatch
from lab.services.emergency.commands import DataPumpDumpFile, Deadline
from lab.services.emergency.owner_code import read_main_code, read_schema_code
from lab.services.emergency.owner_names import OwnerNames
from lab.services.emergency.settings import MainServerSettings
from tests.integration.services.emergency.test_nightly import settings_in

pytestmark = pytest.mark.thorough
SCHEMA = """
CREATE TABLE operations (op_key VARCHAR2(9), created_at TIMESTAMP);
CREATE SEQUENCE ids START WITH 7;
CREATE TABLE room_keys (id NUMBER DEFAULT KEYS.IDS.NEXTVAL PRIMARY KEY, holder VARCHAR2(40), changed DATE);
CREATE TABLE notes (text VARCHAR2(40));
INSERT INTO room_keys (id, holder) VALUES (1, 'Li');
CREATE TYPE key_row AS OBJECT (id NUMBER);
/
CREATE TYPE key_rows AS TABLE OF keys.key_row;
/
CREATE SYNONYM all_keys FOR keys.room_keys;
CREATE VIEW held (id, "Name") AS SELECT keys.id, keys.holder FROM "KEYS" . all_keys keys;
CREATE VIEW held_twice AS SELECT id * 2 AS twice FROM keys.held;
CREATE VIEW key_ids AS SELECT id FROM keys.room_keys;
CREATE MATERIALIZED VIEW last_ids AS SELECT id FROM key_ids;
CREATE FUNCTION keys.count_keys RETURN NUMBER IS n keys.room_keys.id%TYPE;
BEGIN SELECT COUNT(*) INTO n FROM Keys.Room_Keys; RETURN n; END;
/
CREATE PACKAGE desk IS PROCEDURE lend(holder keys.room_keys.holder%TYPE); FUNCTION listed RETURN keys.key_rows; END;
/
CREATE PACKAGE BODY
  keys.desk IS
  PROCEDURE lend(holder keys.room_keys.holder%TYPE) IS
  BEGIN INSERT INTO keys.room_keys (id, holder) VALUES (keys.ids.NEXTVAL, holder); END;
  FUNCTION listed RETURN keys.key_rows IS BEGIN RETURN keys.key_rows(keys.key_row(keys.count_keys)); END;
END;
/
CREATE PROCEDURE forget(name VARCHAR2) IS BEGIN EXECUTE IMMEDIATE 'DELETE FROM KEYS.' || name; END;
/
CREATE OR REPLACE TRIGGER KEYS.ROOM_KEYS_CHANGED BEFORE UPDATE ON KEYS.ROOM_KEYS FOR EACH ROW
BEGIN :new.changed := SYSDATE; END;
/
CREATE TRIGGER "KEYS"."noted" AFTER DELETE ON "KEYS"."ROOM_KEYS"
BEGIN INSERT INTO keys.notes VALUES ('DELETE keys.room_keys'); END;
/
CREATE TRIGGER switched_off BEFORE INSERT ON keys.room_keys FOR EACH ROW BEGIN :new.holder := 'wrong'; END;
/
ALTER TRIGGER switched_off DISABLE;
CREATE TRIGGER into_held INSTEAD OF INSERT ON held BEGIN desk.lend('through the view'); END;
/
"""
SYNONYMS = "SELECT table_owner FROM dba_synonyms WHERE owner = 'KEYS' AND synonym_name = 'IDS'"
IMPDP = f"""
[[ $* =~ remap_schema=KEYS:([A-Z0-9_]+) ]] && target=${{BASH_REMATCH[1]}}
if ! sqlplus -s / as sysdba <<<"{SYNONYMS};" | grep -q $target; then
  echo 'ORA-39083: Object type TABLE:"'$target'"."ROOM_KEYS" failed to create with error:'
  echo 'ORA-02289: sequence does not exist'
  exit 5
fi
[[ $* =~ exclude= ]] && exec pump impdp "$@"
pump impdp "$@" exclude=trigger || exit
echo 'ORA-39083: Object type TRIGGER:"'$target'"."ROOM_KEYS_CHANGED" failed to create with error:'
echo 'ORA-00942: table or view does not exist'
exit 5
"""


def install_programs(folder):
    programs = {
        "sqlplus": f'{sys.executable} -m standin.tools.sqlplus "$@"',
        "pump": f'{sys.executable} -m standin.datapump "$@" directory={folder}/dumps',
        "impdp": IMPDP,
        "lab-dumpcheck": 'pump dumpcheck "$@"',
        "lab-schema-rows": (ANSIBLE / "roles/db_engine/files/lab-schema-rows").read_text(),
    }
    for name, script in programs.items():
        (folder / name).write_text(f"#!/bin/bash\n{script}\n")
        (folder / name).chmod(0o755)


@pytest.fixture(scope="module")
def admin(standin):
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as connection:
        yield connection.cursor()
        for user in ("KEYS", "COPY1"):
            connection.cursor().execute(f"DROP USER {user} CASCADE")


@pytest.fixture(scope="module")
def night(standin, postgres_dsn, admin, tmp_path_factory):
    """Run one night, and provide its settings, its copy, and the code and contents that the main database had."""
    folder = tmp_path_factory.mktemp("night")
    main = MainServerSettings("127.0.0.1", 0, "", "", "", standin.dsn)
    settings = settings_in(folder, owner="KEYS", dsn=standin.dsn, source=main)
    settings.parfile.touch()
    install_programs(folder)
    admin.execute("CREATE USER keys IDENTIFIED BY secret QUOTA UNLIMITED ON users")
    admin.execute("GRANT CONNECT, RESOURCE, CREATE VIEW, CREATE MATERIALIZED VIEW, CREATE SYNONYM TO keys")
    with oracledb.connect(user="keys", password="secret", dsn=standin.dsn) as connection:
        for statement in split_statements(SCHEMA):
            connection.cursor().execute(statement)
        contents = read_schema_contents(connection)
    code = read_main_code(settings)

    def export(name, _empty):
        subprocess.run(["pump", "expdp", 'userid="/ as sysdba"', "schemas=KEYS", f"dumpfile={name}"], check=True)
        shutil.copy(settings.dumps / name, folder / "kept.dmp")
        admin.execute("DROP USER keys CASCADE")
        return DataPumpDumpFile(name, 1)

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("PATH", str(folder), prepend=os.pathsep)
        patch.setenv("STANDIN_DSN", postgres_dsn)
        patch.setattr(nightly, "MainServerDumpClient", lambda *_: MagicMock(export=export))
        yield settings, nightly.NightlyCopyJob(settings, print).run(), code, contents


@pytest.fixture
def copy(night):
    settings, copy = night[:2]
    with oracledb.connect(user=copy.schema, password=settings.password, dsn=settings.dsn) as connection:
        yield connection.cursor()


def ask(cursor, query):
    return [row[0] for row in cursor.execute(query)]


def test_the_copy_is_valid_and_names_only_itself(night, copy, admin):
    assert ask(copy, "SELECT object_name FROM user_objects WHERE status <> 'VALID'") == []
    code = read_schema_code(copy.connection)
    names = OwnerNames("KEYS", code.names.objects)
    assert len(code.definitions) == len(night[2].definitions)
    assert [item.name for item in code.definitions if names.find(item.text)] == []
    assert describe_checksum_mismatch(*night[:2]) == ""
    assert ask(admin, SYNONYMS) == []
    assert ask(admin, "SELECT account_status FROM dba_users WHERE username = 'KEYS'") == ["LOCKED"]


def test_the_copy_equals_its_source(night, copy):
    source = night[3]
    contents = read_schema_contents(copy.connection, source, owner="KEYS")
    assert compare_copy(source, contents, source, PossibleRowChanges()).differences == []


@pytest.mark.parametrize(
    ("change", "query", "expected"),
    [
        ("UPDATE room_keys SET holder = 'Wu'", "SELECT COUNT(changed) FROM room_keys", [1]),
        ("DELETE FROM room_keys", "SELECT text FROM notes", ["DELETE keys.room_keys"]),
        ("INSERT INTO room_keys (holder) VALUES ('Wu')", "SELECT holder FROM all_keys WHERE id >= 7", ["Wu"]),
        ("INSERT INTO held (id) VALUES (0)", 'SELECT "Name" FROM held WHERE id >= 7', ["through the view"]),
        ("BEGIN desk.lend('Wu'); END;", "SELECT id FROM TABLE(desk.listed)", [2]),
        ("BEGIN forget('room_keys'); END;", "SELECT twice FROM held_twice", []),
    ],
    ids=["trigger", "string is data", "default and disabled trigger", "trigger of a view", "package", "dynamic SQL"],
)
def test_the_code_works_on_the_copy(copy, change, query, expected):
    copy.execute(change)
    assert ask(copy, query) == expected


def test_a_backup_with_a_sequence_as_a_default_is_proved(night, monkeypatch):
    settings, copy, code = night[:3]
    counted = subprocess.check_output(["lab-schema-rows", "count", copy.schema], text=True)
    source = MagicMock(fetch=lambda _dump, target: shutil.copy(Path(settings.rooms[0], "kept.dmp"), target))
    source.describe_backup.return_value = DataPumpDumpFile("backup-1.dmp", 1, written_at=1, counted=counted)
    monkeypatch.setattr(backup_proof, "MainServerDumpClient", lambda *_: source)
    monkeypatch.setattr(backup_proof, "read_main_code", lambda _: code)
    figures = backup_proof.BackupProof(settings, "backup-1.dmp", Deadline(time.monotonic() + 600)).run()
    assert (figures.get("not_proved"), figures["different"], figures["counted"]) == (None, [], 3)
