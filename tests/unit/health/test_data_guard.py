"""The check of a Data Guard standby, on rows in the form that Oracle's manual and public reports show."""

from datetime import datetime
from types import SimpleNamespace

import oracledb
import pytest

from lab.core.problems import Code
from lab.health.checks.data_guard import APPLY, GAPS, LAGS, PRIMARY, ROLE, data_guard, read_data_guard_status
from lab.health.server import HealthCheckTarget
from lab.plan.production import ProductionServerSettings
from tests.unit.health.driver import make_connection

NOW = datetime(2026, 3, 4, 8, 0, 1)


def lag_rows(transport="+00 00:00:00", apply="+00 00:00:02", received="03/04/2026 08:00:00") -> list[tuple]:
    return [("transport lag", transport, received, NOW), ("apply lag", apply, received, NOW)]


HEALTHY = {
    ROLE: [("PHYSICAL STANDBY", "MOUNTED", 7, 1, 500)],
    PRIMARY: [(7, 1, 510, "YES")],
    LAGS: lag_rows(),
    APPLY: [("APPLYING_LOG",)],
    GAPS: [],
}


@pytest.fixture
def standby(monkeypatch: pytest.MonkeyPatch, tmp_path):
    """Return a function that makes a mounted standby. An answer is a list of rows, or an error's code."""
    monkeypatch.setenv("LAB_STATE", str(tmp_path))

    def make(answers: dict, **settings) -> HealthCheckTarget:
        def fetchall(query: str) -> list:
            if isinstance(answer := (HEALTHY | answers)[query], str):
                raise oracledb.DatabaseError(SimpleNamespace(full_code=answer))
            return answer

        def connect(dsn: str, *, mode: int, **_logon):
            if dsn == "dr/HIS" and mode != oracledb.AUTH_MODE_SYSDGD:
                raise oracledb.DatabaseError("ORA-01033: ORACLE initialization or shutdown in progress")
            return make_connection(fetchall)

        monkeypatch.setattr(oracledb, "connect", connect)
        logon = {"dsn": "dr/HIS", "user": "readiness", "sysdg": True} | settings
        described = ProductionServerSettings(
            name="standby-server", group="standby", ansible_host="dr", data_guard=logon, passwords={"database": "x"}
        )
        database = {"dsn": "main/HIS", "user": "readiness"}
        pair = ProductionServerSettings(
            name="dbserver-a", group="dbservers", ansible_host="a", database=database, passwords={"database": "x"}
        )
        site: list[HealthCheckTarget] = []
        site.append(HealthCheckTarget(pair, None, site))
        site[0].compute_once("database", lambda: ("19", answers.get("primary's problems", [])))
        return HealthCheckTarget(described, None, site)  # no SSH connection

    return make


@pytest.mark.parametrize(
    ("answers", "settings", "expected"),
    [
        ({}, {}, ""),
        ({LAGS: lag_rows(None, None, None) + lag_rows()}, {}, ""),  # a RAC instance that does not apply
        ({LAGS: lag_rows(received="03/01/2026 08:00:00")}, {}, "standby-transport-off standby-lag"),
        ({LAGS: lag_rows(apply="+01 00:00:00")}, {}, "standby-lag"),
        ({LAGS: lag_rows(apply="+00 01:00:09")}, {"delay": 3600}, ""),
        ({LAGS: lag_rows("+00 00:10:00", "+00 01:00:09")}, {"delay": 3600}, "standby-lag"),
        ({LAGS: lag_rows(apply=None), APPLY: []}, {}, "standby-lag-unknown standby-apply-off"),
        ({LAGS: lag_rows(received=None)}, {}, "standby-lag-unknown"),
        ({LAGS: lag_rows(received="04-MAR-2026 08:00:00")}, {}, "standby-lag-unknown"),
        ({LAGS: []}, {}, "standby-lag-unknown"),
        ({GAPS: [(1, 90, 92)]}, {}, "standby-gap"),
        ({APPLY: [("WAIT_FOR_GAP",)]}, {}, "standby-gap"),
        ({ROLE: [("PRIMARY", "READ WRITE", 7, 1, 500)]}, {}, "data-guard-role"),
        ({APPLY: "ORA-00942", GAPS: [(1, 90, 92)]}, {}, "no-right standby-gap"),
        ({GAPS: "ORA-03113"}, {}, "database-unreachable"),
        ({PRIMARY: [(8, 1, 510, "YES")]}, {}, "standby-diverged"),
        ({PRIMARY: [(7, 2, 510, "YES")]}, {}, "standby-diverged"),
        ({PRIMARY: [(7, 1, 499, "NO")]}, {}, "standby-diverged no-force-logging"),
        ({PRIMARY: "ORA-00942"}, {}, "no-right"),
        ({"primary's problems": [Code.DATABASE_UNREACHABLE()]}, {}, "primary-not-read"),
        ({}, {"sysdg": False}, "no-right"),
    ],
)
def test_a_standby_problem_has_its_code(standby, answers: dict, settings: dict, expected: str) -> None:
    assert " ".join(str(problem.code) for problem in data_guard(standby(answers, **settings))) == expected


def test_an_undescribed_primary_is_no_missing_answer(standby) -> None:
    server = standby({})
    server.site.clear()
    assert [(problem.code, problem.subject) for problem in data_guard(server)] == [(Code.NOT_DESCRIBED, "database")]


def test_the_summary_shows_an_unread_value_as_unknown(standby) -> None:
    summary = read_data_guard_status(standby({GAPS: "ORA-01031"})).format_summary()
    assert "PHYSICAL STANDBY, MOUNTED; transport lag 1 s, apply lag 3 s, archive gaps: ?" in summary
