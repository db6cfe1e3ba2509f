"""Data Pump splits its arguments again, and every call of the project's survives that."""

import re
import shlex
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE, PROJECT
from lab.services.emergency import commands, datapump
from lab.services.emergency.commands import run_program
from lab.services.emergency.datapump import COMPLETED_STATUSES, find_error_cause
from standin.datapump.messages import JobFailed
from standin.datapump.parameters import parse

IN_USE = "ORA-01940: cannot drop a user that is currently connected"


@pytest.mark.parametrize(
    "typed", ["""'userid="/ as sysdba"'""", r"userid=\"/ as sysdba\"", r"\'/ as sysdba\'", '''"'/ as sysdba'"''']
)
def test_a_logon_whose_quotes_reach_data_pump_is_one_value(typed: str) -> None:
    job = parse(shlex.split(f"{typed} 'schemas = A, B dumpfile=x.dmp'"), "x.log")
    assert (job.userid, job.schemas, job.dumpfile) == ("/ as sysdba", ("A", "B"), "x.dmp")


@pytest.mark.parametrize(
    ("argument", "error"),
    [
        ("userid=/ as sysdba", "LRM-00108: invalid positional parameter value 'as'"),
        ("/ as sysdba", "LRM-00108"),
        ("sys/secret@XEPDB1 as sysdba", "LRM-00108"),
        ("encryption_password=two words", "LRM-00108"),
        ("query=T:where id=0", "LRM-00101"),
        ('userid="/ as sysdba', "LRM-00111"),
    ],
)
def test_a_value_with_blanks_and_no_quotes_is_refused(tmp_path: Path, argument: str, error: str) -> None:
    (tmp_path / "job.par").write_text(argument)
    for word in (argument, f"parfile={tmp_path / 'job.par'}"):
        with pytest.raises(JobFailed, match=error):
            parse([word], "x.log")


def test_the_runbooks_lines_work_as_typed_also_through_ssh() -> None:
    runbooks = "".join(path.read_text() for path in (PROJECT / "docs" / "runbooks").rglob("*.md"))
    lines = re.findall(r"^ssh .*\bexpdp .*", runbooks.replace("=SCN", "=4711"), re.MULTILINE)
    assert len(lines) == runbooks.count("full=y") > 0
    for line in lines:
        remote = shlex.split(line, comments=True)[-1]
        _program, *arguments = shlex.split(shlex.split(remote)[-1])
        assert parse(arguments, "x.log", lambda _name: Path()).userid == "system@SERVICE"


def test_no_role_or_program_has_a_logon_without_quotes() -> None:
    files = [path for path in (*ANSIBLE.rglob("*"), *(PROJECT / "lab").rglob("*.py")) if path.is_file()]
    assert [path for path in files if b"userid=/ as" in path.read_bytes()] == []


def test_the_cause_is_found_on_standard_error_behind_its_preamble() -> None:
    script = "printf '%s\n' 'ORA-31684: USER exists' 'ORA-31693: T failed' 'ORA-01653: no room' >&2; exit 5"
    assert (
        find_error_cause(
            run_program(["sh", "-c", script], 60, "The import failed", allowed_exit_codes=COMPLETED_STATUSES)
        )
        == "ORA-01653: no room"
    )
    assert find_error_cause("ORA-31684: USER exists\nJob completed with 1 error(s)") == ""


def test_a_copy_gets_new_oids_and_the_standin_refuses_other_transforms() -> None:
    arguments = datapump.build_import_arguments("a.dmp", "HIS", "COPY", "/dev/null")
    assert "transform=oid:n" in arguments
    assert parse(arguments, "x.log").remap
    for word in ("transform=storage:n", "flashback_scn=now"):
        with pytest.raises(JobFailed):
            parse([word, *arguments], "x.log")


@pytest.mark.parametrize(
    ("error", "result"),
    [
        ("ORA-39127: unexpected error from call\nORA-00942: table or view does not exist", "warning"),
        ('ORA-39346: data loss in character set conversion for object COMMENT:"A"."T"', "warning"),
        ("ORA-39346: data loss in character set conversion for object SCHEMA_EXPORT/TABLE/COMMENT", "warning"),
        ("ORA-39083: Object type OBJECT_GRANT failed\nORA-01917: user or role 'LIS' does not exist", "warning"),
        ('ORA-39083: Object type REF_CONSTRAINT:"A"."F" failed', "warning"),
        ('ORA-39082: Object type PACKAGE BODY:"A"."P" created with compilation warnings', "warning"),
        ('ORA-39083: Object type SYNONYM:"A"."S" failed', "not proved"),
        ('ORA-39083: Object type PACKAGE_BODY:"A"."P" failed', "not proved"),
        ('ORA-39083: Object type PACKAGE BODY:"A"."P" failed', "not proved"),
        ("ORA-39083: Object type TABLESPACE_QUOTA failed", "not proved"),
        ("ORA-39083: 对象类型 TYPE 创建失败", "not proved"),
        ('ORA-39083: Object type TABLE:"A"."T" failed', "failed"),
        ("ORA-39083: Object type TABLE failed to create", "failed"),
        ("ORA-31693: T failed", "failed"),
        ("ORA-39181: Only partial table data may be exported", "failed"),
        ('ORA-31696: unable to export/import TABLE_DATA:"A"."T"', "failed"),
        ("ORA-02372: data for row: NAME : 'Zhang Wei'", "failed"),
    ],
)
def test_an_error_is_judged_by_what_it_can_lose(error: str, result: str) -> None:
    output = f"ORA-39173: stored unencrypted\n{error}"
    assert bool(datapump.find_data_errors(output)) == (result == "failed")
    assert bool(datapump.find_unproved_objects(output)) == (result == "not proved")
    summary = datapump.summarise_errors(output)
    assert error[:9] in summary
    assert "Zhang" not in summary


def test_an_error_about_a_table_rejects_a_copy_with_equal_rows(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(commands, "run_program", MagicMock(return_value='{"checksums_equal": true}'))
    database = commands.LocalDatabase(MagicMock(), MagicMock())
    assert database.compare_with_dump(Path("a.dmp"), "COPY", "ORA-39127: unexpected")
    with pytest.raises(StepFailed, match="ORA-31693"):
        database.compare_with_dump(Path("a.dmp"), "COPY", "ORA-39127: unexpected\nORA-31693: T failed")


@pytest.mark.parametrize("method", ["drop_schema", "recreate_schema"])
def test_a_drop_is_repeated_until_data_pumps_sessions_have_ended(monkeypatch: pytest.MonkeyPatch, method: str) -> None:
    sqlplus = MagicMock(side_effect=[IN_USE, IN_USE, "User dropped.", "User created."])
    monkeypatch.setattr(commands, "run_program", sqlplus)
    getattr(commands.LocalDatabase(MagicMock(), MagicMock()), method)("COPY")
    assert str(sqlplus.mock_calls).count("DROP USER COPY CASCADE") == 3


def test_a_drop_that_fails_for_another_reason_is_not_repeated(monkeypatch: pytest.MonkeyPatch) -> None:
    sqlplus = MagicMock(return_value="ORA-01034: ORACLE not available")
    monkeypatch.setattr(commands, "run_program", sqlplus)
    with pytest.raises(StepFailed, match="ORA-01034"):
        commands.LocalDatabase(MagicMock(), MagicMock()).drop_schema("COPY")
    sqlplus.assert_called_once()


def test_a_missing_account_counts_as_dropped(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(commands, "run_program", MagicMock(return_value="ORA-01918: user 'COPY' does not exist"))
    commands.LocalDatabase(MagicMock(), MagicMock()).drop_schema("COPY")
