"""What `lab measure` promises to the DBA of a real database."""

import re
import time

import psycopg
import pytest

from lab.core.wait import deliberate_sleep, wait_until
from lab.measure.logon import MAX_ABANDONED

from .harness import LOG_STATEMENTS, PASSWORD, TABLE, find_undocumented_statements, read_guides_sql, run_sql

pytestmark = pytest.mark.thorough
COLUMNS = "(lab_run VARCHAR2(32), lab_row NUMBER(12))"
OTHER_TABLES = {
    "absent": (),
    "wider": ("CREATE TABLE probe.wider (lab_run VARCHAR2(32), lab_row NUMBER(12), fee NUMBER)",),
    "typed": ("CREATE TABLE probe.typed (lab_run VARCHAR2(32), lab_row NUMBER(2))",),
    "viewed": ("CREATE VIEW probe.viewed AS SELECT * FROM probe.lab_probe",),
    "fired": (
        f"CREATE TABLE probe.fired {COLUMNS}",
        "CREATE TRIGGER probe.t BEFORE INSERT ON probe.fired FOR EACH ROW BEGIN NULL; END;",
    ),
}


def as_dba(database, *statements: str) -> list:
    return run_sql(database.dsn, "SELECT 1 FROM dual", *statements, user="system", password="manager")


@pytest.mark.parametrize("table", [(), TABLE])
def test_only_the_guides_statements_are_sent_and_no_secret_is_stored(command, relay, table) -> None:
    command.start(relay.dsn, *table, "--rto=60")
    command.process.stdin.write(f"typed {PASSWORD} by mistake\n".encode())
    command.wait_for_service()
    assert command.interrupt() == 0
    sent = relay.sent.decode("latin-1").replace('"PROBE"."LAB_PROBE"', "probe.lab_probe")
    assert ("INSERT" in sent) == bool(table)
    for statement in (*read_guides_sql(1), "ALTER SESSION SET TIME_ZONE"):
        sent = sent.replace(statement, "")
    assert not re.findall(
        r"(?i)(?:select|insert|update|delete|merge|create|alter|drop|truncate|begin|lock) .{,40}", sent
    )
    assert command.finding("lost-rows")["verdict"] == ("pass" if table else "not checked")
    files = [path for path in command.folder.rglob("*") if path.is_file() and PASSWORD in path.read_text()]
    assert files == [command.password_file]
    assert "typed *** by mistake" in command.output


def test_the_databases_log_has_only_the_guides_statements(command, other) -> None:
    with psycopg.connect(other.postgres) as postgres:
        postgres.execute(LOG_STATEMENTS)
    with find_undocumented_statements(other.dsn, other.log.read_text) as undocumented:
        for table in ((), TABLE):
            assert command.measure(other.dsn, *table, "--for=3", "--rto=60").wait() == 0
        run_sql(other.dsn, "SELECT max(lab_row) AS planted FROM lab_probe")
    assert ["planted" in statement.lower() for statement in undocumented] == [True], undocumented


@pytest.mark.parametrize("name", OTHER_TABLES)
def test_another_table_is_refused_with_the_ddl(command, main, relay, name) -> None:
    as_dba(main, *OTHER_TABLES[name])
    assert command.measure(relay.dsn, "--table", name, "--for=1").wait() == 2
    assert "CREATE TABLE" in command.output
    assert b"INSERT" not in relay.sent


def test_a_new_primarys_table_is_checked_too(command, relay, other) -> None:
    as_dba(other, "ALTER TABLE probe.lab_probe ADD fee NUMBER")
    command.start(relay.dsn, *TABLE)
    relay.port = other.port
    assert command.wait() != 0
    assert "other columns" in command.output
    assert run_sql(other.dsn, "SELECT * FROM lab_probe") == []


def test_a_wrong_password_is_sent_once_for_all_targets_and_commands(command, relay) -> None:
    command.password_file.write_text("wrong")
    for message in ("ORA-01017", "not tried again"):
        assert command.measure(f"{relay.dsn}?retry_count=3", relay.dsn).wait() == 2
        assert message in command.output
        assert relay.accepted == 1
    command.password_file.write_text(PASSWORD)
    assert command.measure(relay.dsn, "--for=3", "--rto=60").wait() == 0


@pytest.mark.parametrize("change", ["IDENTIFIED BY changed1", "ACCOUNT LOCK"])
def test_a_target_that_refuses_later_gets_one_logon_and_the_others_go_on(
    command, relay, second_relay, other, change
) -> None:
    as_dba(other, f"ALTER USER probe {change}")
    command.start(relay.dsn, "or", second_relay.dsn, *TABLE, "--rto=60")
    second_relay.port = other.port
    wait_until(lambda: "not tried again" in command.output, 30, "the refusal")
    command.wait_for_service()
    assert command.interrupt() == 2
    assert command.finding("lost-rows")["verdict"] == "pass"
    assert f"{second_relay.dsn} was not measured after" in command.output
    assert command.measure(relay.dsn, "or", second_relay.dsn, *TABLE, "--for=2").wait() == 2
    assert "lost-rows (pass)" in command.output
    assert second_relay.sent.count(b"AUTH_PID") == 1


def test_the_refusal_of_a_target_that_served_is_no_pass(command, other, second_relay) -> None:
    second_relay.port = other.port
    command.start(other.dsn, second_relay.dsn, "--rto=60")
    as_dba(other, "ALTER USER probe IDENTIFIED BY changed1")
    assert command.wait() == 2
    assert command.finding("targets")["verdict"] == "unknown"


def test_a_first_logon_without_an_answer_is_not_repeated(command, relay) -> None:
    relay.hangs_at = b"AUTH_PASSWORD"
    assert command.measure(relay.dsn, relay.dsn).wait() == 2
    assert relay.accepted == 1


@pytest.mark.parametrize("call", [b"AUTH_PASSWORD", b"INSERT"])
def test_hanging_calls_leave_a_bounded_number_of_sessions(command, relay, call) -> None:
    command.start(relay.dsn, *TABLE, "--timeout=1")
    port, relay.port, began, accepted = relay.port, None, time.monotonic(), relay.accepted
    wait_until(lambda: not relay.open, 30, "the crash")
    before, relay.hangs_at, relay.port = relay.sent.count(call), call, port
    wait_until(lambda: relay.sent.count(call) - before > MAX_ABANDONED, 120, "the last attempt")
    deliberate_sleep(6)
    assert relay.sent.count(call) - before == MAX_ABANDONED + 1
    assert relay.most_open <= 3 + 1  # the relay sees a close late
    assert relay.accepted - accepted < 2 * (time.monotonic() - began)
    assert command.interrupt() == 1


def test_an_aliass_own_retries_are_used(command, relay) -> None:
    entry = f"HIS=(DESCRIPTION=(RETRY_COUNT=2)(RETRY_DELAY=1){relay.address}(CONNECT_DATA=(SERVICE_NAME=ABSENT)))"
    (command.folder / "tnsnames.ora").write_text(entry)
    relay.port = None
    assert command.measure("HIS").wait() == 2
    assert relay.accepted == 3


def test_missing_grants_are_named(command, other) -> None:
    as_dba(other, "REVOKE SELECT ON sys.gv_$session FROM probe")
    assert command.measure(other.dsn, "--for=3", "--rto=60").wait() == 0
    assert "clients (not checked): GV$" in command.output
    as_dba(other, "REVOKE SELECT ON sys.v_$database FROM probe")
    assert command.measure(other.dsn, "--for=3").wait() == 2
    assert "GRANT SELECT" in command.output
