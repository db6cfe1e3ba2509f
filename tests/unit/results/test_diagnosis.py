"""The diagnosis of a late application, from made-up runs, sockets and configuration files."""

import zipfile
from pathlib import Path

import pytest

from lab.core.archives import read_text_of_files_and_archives
from lab.plan.limits import Limits
from lab.rehearsal.systems.application_recovery import count_connections
from lab.results.checkers.judge import compute_run_verdict
from lab.results.diagnosis.pools import list_recommended_settings, read_pool_measurements, read_recommended_settings
from lab.results.diagnosis.recovery import MEASURED_FAULTS, ApplicationPool, diagnose_recovery
from lab.results.diagnosis.settings import SEARCHED_SUFFIXES, find_pool_names, find_pool_settings
from lab.results.history import ClientRequestState, LedgerRecord
from lab.results.metadata import parse_metadata
from lab.results.report.page import render_report_html
from lab.results.run_data import RunData
from lab.results.timeline import TimelineEntry
from tests.bench.pools.measurement import PoolClient, Request
from tests.bench.pools.table import format_tables
from tests.bench.recording import PAGE
from tests.stored_values import make_entry, with_metadata


def make_run(outage_s: int, connections: dict[str, int] | None, *more: TimelineEntry) -> RunData:
    """Return a run of 100 s with Druid. The fault is at second 10, and the database is back at second 15."""
    history = tuple(
        LedgerRecord(time=second, desk="app 1", server="app", operation="pay", key=str(second), attempt=1, phase=phase)
        for second in (*range(11), *range(10 + outage_s, 100))
        for phase in (ClientRequestState.INVOKE, ClientRequestState.OK)
    )
    timeline = (
        make_entry(0, "workload", until=100),
        make_entry(10, "fault", "power-loss"),
        make_entry(10.2, "database_outage", until=15),
        make_entry(20, "connections", detail={"servers": {} if connections is None else {"app": connections}}),
    )
    pool = {"names": ["Druid"], "settings": [["borrow", "maxWait=45000 (db.yml)", 45]]}
    return RunData(
        parse_metadata({"pool": pool, "engine": "standin"}), Limits(servers=("app",)), history, (*timeline, *more)
    )


@pytest.mark.parametrize(
    "outage_s, connections, expected, unexpected",
    [
        (55, {"waiting": 2}, "Druid: socketTimeout=3000); no such setting", "Hikari"),
        (60, {"waiting": 2}, "socketTimeout", "connect time-out"),
        (55, {"idle": 2}, "testOnBorrow=true", "socketTimeout"),
        (55, {"connecting": 1}, "connectTimeout=1000", "refilled"),
        (99, {}, "had not refilled", "socketTimeout"),
        (99, None, "still not back 85.0 s later", "look at"),
        (46, {"working": 1}, "your application has maxWait=45000 (db.yml)", "socketTimeout"),
        (21, {"working": 1}, "default connect time-out", "maxWait"),
        (30, {"working": 1}, "saw no cause", "look at"),
        (6, {"idle": 3}, "back after 5.0 s, your application 1.0 s later", "look at"),
        (6, {"waiting": 1, "working": 1}, "socketTimeout", "no cause"),
    ],
)
def test_only_settings_with_evidence_are_named(outage_s, connections, expected, unexpected) -> None:
    text = "\n".join(diagnose_recovery(make_run(outage_s, connections)))
    assert expected in text, text
    assert unexpected not in text, text


def test_the_pool_is_not_blamed_while_a_runbook_holds_the_application_back() -> None:
    steps = make_entry(12, "step", until=13), make_entry(30, "step", until=39)
    assert "look at" not in "".join(diagnose_recovery(make_run(30, {}, *steps)))
    assert "look at" not in "".join(diagnose_recovery(make_run(60, {}, *steps)))
    still_empty = make_entry(50, "connections", detail={"servers": {"app": {}}})
    assert "look at" in "".join(diagnose_recovery(make_run(60, {}, *steps, still_empty)))


@pytest.mark.parametrize(
    "entries",
    [
        [make_entry(12, "step", until=18), make_entry(39, "runbook_end")],
        [make_entry(16, "step", until=39)],
        [make_entry(12, "step", until=39), make_entry(30, "planned_stop", until=39)],
    ],
    ids=["the last play is no step", "it begins when the database is back", "a planned stop follows"],
)
def test_a_delay_that_ends_with_the_runbook_gets_no_advice(entries: list[TimelineEntry]) -> None:
    assert "nothing about the pool" in list(diagnose_recovery(make_run(30, {}, *entries)))[-1]


def test_steps_before_the_fault_and_after_the_recovery_do_not_excuse_the_pool() -> None:
    steps = make_entry(2, "step", until=3), make_entry(80, "step", until=81)
    assert "look at" in "".join(diagnose_recovery(make_run(30, {}, *steps)))


def test_a_restart_by_the_lab_is_no_recovery() -> None:
    run = make_run(8, {}, make_entry(17, "application_restart"))
    verdict = compute_run_verdict(run, checkers=["outage"])
    assert (verdict.verdict, verdict.figures["outage_s"]) == ("fail", None)
    assert "the lab then restarted it" in render_report_html(run, verdict)
    assert compute_run_verdict(make_run(8, {}), checkers=["outage"]).verdict == "pass"


@pytest.mark.parametrize(
    "line, kinds",
    [
        ("ESTAB 0 0 a:1 [::ffff:10.0.0.5]:1521 lastsnd:9000 lastrcv:9400 lastack:9000", ["waiting"]),
        ("ESTAB 0 0 a:1 10.0.0.5:1521 lastsnd:9000 lastrcv:9000 lastack:8960", ["waiting"]),
        ("ESTAB 0 80 a:1 10.0.0.5:1521 lastsnd:9000 lastrcv:9000 lastack:9000", ["waiting"]),
        ("ESTAB 0 0 a:1 10.0.0.5:1521 lastsnd:90004 lastrcv:90000 lastack:30000", ["idle"]),
        ("ESTAB 0 0 a:1 10.0.0.5:1521 lastsnd:4", ["working"]),
        ("SYN-SENT 0 1 a:1 10.0.0.5:1521", ["connecting"]),
        ("FIN-WAIT-1 0 81 a:1 10.0.0.5:1521 lastrcv:9000", []),
        ("ESTAB 0 0 a:1 110.0.0.5:1521", []),
    ],
)
def test_connections_are_counted_by_kind(line: str, kinds: list[str]) -> None:
    assert list(count_connections(line, {"10.0.0.5"}, since_failover_s=5)) == kinds


@pytest.mark.parametrize(
    "text, expected",
    [
        ("java -Doracle.jdbc.ReadTimeout=60000 -jar a.jar", [("read", 60)]),
        ("SPRING_DATASOURCE_HIKARI_CONNECTIONTIMEOUT=2500", [("borrow", 2.5)]),
        ("spring:\n  druid:\n    max-wait: 6000\n  redis:\n    max-wait: 9000", [("borrow", 6)]),
        ('<bean id="dataSource">\n <property name="testOnBorrow" value="false"/>', [("validate", 0)]),
        ("# druid.socketTimeout=1\n<!--\ndruid.maxWait=1 -->\ndruid.password=123", []),
        ("jdbc.url=(DESCRIPTION=(CONNECT_TIMEOUT=5))\ndruid.maxWait=60 * 1000", []),
    ],
)
def test_only_settings_of_the_database_are_read(text: str, expected: list[tuple[str, float]]) -> None:
    assert [(setting.purpose, setting.seconds) for setting in find_pool_settings({"a.yml": text})] == expected


@pytest.mark.parametrize(
    "xml, seconds",
    [
        ('<Resource\nmaxWaitMillis="6000"\nname="jdbc/his"/>', [6]),
        ('<bean id="dataSource"><property value="6000" name="maxWait"/></bean>', [6]),
        ('<bean id="dataSource"><property name="maxWait"><value>\n6000\n</value></property></bean>', [6]),
        ('<bean xmlns:p="urn:p" id="dataSource" p:maxWait="6000"/>', [6]),
        ('<prop key="oracle.jdbc.ReadTimeout">6000</prop>', [6]),
        ('<property xmlns="urn:w"><name>oracle.jdbc.ReadTimeout</name><value>6000</value></property>', [6]),
        ('<Resource connectionProperties="a=b;oracle.jdbc.ReadTimeout=6000"/>', [6]),
        ('<Resource name="jdbc/his"/><Connector connectionTimeout="6000"/><!-- <jdbc maxWait="1"/> -->', []),
        ('<b xmlns:x="http://www.w3.org/2001/XMLSchema-instance" x:schemaLocation="jdbc"><redis maxWait="1"/></b>', []),
        ('&other; <Resource name="jdbc/his" maxWait="6000"/>', [6]),
    ],
)
def test_xml_is_read_by_its_elements_not_its_lines(xml: str, seconds: list[float]) -> None:
    text = f'\ufeff<?xml version="1.0" encoding="GBK"?><Server>{xml}</Server>'
    assert [setting.seconds for setting in find_pool_settings({"a.xml": text})] == seconds


@pytest.mark.parametrize(
    "placeholder, others, seconds",
    [
        ("${WAIT:6000}", {}, [6]),
        ('"${WAIT:-6000}"', {"b.sh": "NO_WAIT=1\n# WAIT=2"}, [6]),
        ("${WAIT:6000}", {"b.sh": "WAIT=1000", "site.yml": "java -DWAIT=2000"}, [2]),
        ("${his.wait:6000}", {"b.yml": "his:\n  wait: 1000\nlis:\n  wait: 9", "c.properties": "his.wait=2000"}, [1, 2]),
    ],
)
def test_a_placeholder_is_resolved(placeholder: str, others: dict[str, str], seconds: list[float]) -> None:
    assert [
        item.seconds for item in find_pool_settings({"a.yml": f"druid.maxWait: {placeholder}", **others})
    ] == seconds


@pytest.mark.parametrize("placeholder", ["${WAIT}", "$WAIT", "@WAIT@", "{{ WAIT }}", "${WAIT:tiger}"])
def test_a_placeholder_without_a_value_is_named_as_unread(placeholder: str) -> None:
    pool = ApplicationPool([], [*find_pool_settings({"a.yml": f"druid.maxWait: {placeholder}"})])
    assert pool.format_advice("borrow").endswith("has maxWait=${WAIT} (a.yml), whose value the lab cannot read")


def test_the_configured_pool_in_a_jar_is_preferred_to_an_unused_library(tmp_path: Path) -> None:
    with zipfile.ZipFile(tmp_path / "a.jar", "w") as jar:
        jar.writestr("BOOT-INF/lib/HikariCP-5.jar", "hikari")
        jar.writestr("application.properties", "druid.maxWait=-1")
    texts = read_text_of_files_and_archives({"a.jar": tmp_path / "a.jar"}, SEARCHED_SUFFIXES)
    assert find_pool_names(texts) == ["Druid"]
    assert find_pool_names(dict.fromkeys(texts, "")) == ["HikariCP"]


def test_every_published_cell_was_measured_with_the_recommended_settings() -> None:
    columns = read_pool_measurements()
    assert set(columns) == set(MEASURED_FAULTS.values())
    for column in columns.values():
        assert column["settings"] == {pool: list_recommended_settings(pool) for pool in read_recommended_settings()}
        assert [cell["commits"] > 0 for cell in column["cells"].values()] == [True] * 8
    assert format_tables(columns) in PAGE.read_text(encoding="utf-8")


def test_the_benchmark_notices_a_lost_row_and_a_pool_that_hangs() -> None:
    client = PoolClient("UCP", "defaults", {1: Request("write", 9, 10.1, "ok"), 2: Request("write", 11)})
    cell = client.compute_figures(fault_at=10, stopped_at=60, stored_rows=[])
    assert (cell["outage_s"], cell["hanging"], cell["lost"]) == (None, 1, 1)


def test_a_weak_connect_string_is_not_blamed_for_a_hanging_call() -> None:
    run = make_run(60, {"waiting": 2})
    run = with_metadata(run, connect_string_weaknesses=["connect string [no-retry]"])  # as in older runs
    verdict = compute_run_verdict(run, checkers=["outage"])
    assert verdict.verdict == "fail"
    assert "connect string" not in repr(verdict)
