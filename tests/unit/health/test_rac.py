"""`lab ready` for a RAC without SSH, on rows in the form that Oracle's manual shows."""

import json
import re
import socket
from types import SimpleNamespace

import oracledb
import pytest

from lab.cli import main
from lab.health.checks.database import ACCOUNTS
from lab.health.checks.rac import INSTANCES, SERVICES, SESSIONS
from tests.unit.health.driver import make_connection

pytestmark = pytest.mark.slow
FIRST, SECOND = ((number, f"his{number}", f"NODE{number}", "OPEN", "ALLOWED", "ACTIVE", "NORMAL") for number in (1, 2))
HEALTHY: dict = {
    ACCOUNTS: [("READINESS", "OPEN", None)],
    INSTANCES: [FIRST, SECOND],
    SERVICES: [(1, "HIS"), (2, "HIS"), (1, "SYS$USERS"), (2, "SYS$USERS")],
    SESSIONS: [(1, "HIS", 40), (2, "HIS", 31)],
    "addresses": ["192.0.2.21", "192.0.2.22", "192.0.2.23"],
    "refused": "nothing",  # a pattern for the connect strings that fail
}
RAC = {"scan": "his-scan", "services": {"his": []}}
MISPLACED = "rac-service-misplaced"


@pytest.fixture
def ready(monkeypatch: pytest.MonkeyPatch, tmp_path, capsys):
    """Return a function that runs `lab ready` without any program on the path.

    An answer's key is a query or a part of it. An answer may be an error's code.
    """
    for name in ("LAB_RUNS", "LAB_STATE", "PATH"):
        monkeypatch.setenv(name, str(tmp_path))
    (tmp_path / "password").touch(0o600)

    def run(changes: dict, *options: str, **described) -> tuple[int, str]:
        answers = HEALTHY | changes

        def fetchall(query: str, *_binds) -> list:
            answer = next((rows for text, rows in answers.items() if text in query), [])
            if isinstance(answer, str):
                raise oracledb.DatabaseError(SimpleNamespace(full_code=answer))
            return answer

        def connect(dsn: str, **_logon):
            if re.search(answers["refused"], dsn):
                raise oracledb.DatabaseError("ORA-12514")
            return make_connection(fetchall)

        monkeypatch.setattr(oracledb, "connect", connect)
        monkeypatch.setattr(
            socket, "getaddrinfo", lambda *_: [(0, 0, 0, "", (ip, 0)) for ip in answers["addresses"] * 3]
        )
        database = {"dsn": "his-scan/HIS", "user": "readiness", "password_file": "password"}
        values = {"ssh": False, "database": database, "rac": RAC} | described
        pair = {"vars": values, "hosts": {"dbserver-a": {}, "dbserver-b": {}}}
        (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"children": {"dbservers": pair}}}))
        return main(["ready", "--inventory", str(tmp_path), *options]), "".join(capsys.readouterr())

    return run


@pytest.mark.parametrize(
    ("answers", "settings", "state", "code"),
    [
        ({}, {"services": {"his.hospital.example": []}}, "ready", ""),
        ({INSTANCES: [FIRST]}, {}, "not ready", "rac-instance-down"),
        ({INSTANCES: [FIRST]}, {"instances": 1}, "not checked", ""),
        ({INSTANCES: [FIRST]}, {"instances": 1, "services": {"HIS": ["HIS1", "HIS2"]}}, "not checked", MISPLACED),
        ({INSTANCES: [FIRST], SESSIONS: "ORA-00942"}, {}, "not ready", "rac-instance-down"),
        ({INSTANCES: [FIRST], SERVICES: "ORA-00942"}, {}, "not ready", "rac-instance-down"),
        ({SERVICES: [], SESSIONS: "ORA-00942"}, {}, "not ready", "rac-service-stopped"),
        ({INSTANCES: [FIRST, (*SECOND[:4], "RESTRICTED", *SECOND[5:])]}, {}, "not ready", "rac-instance-state"),
        ({SERVICES: []}, {}, "not ready", "rac-service-stopped"),
        ({SERVICES: [(2, "HIS")]}, {}, "warning", "rac-service-misplaced"),
        ({SERVICES: [(2, "HIS")]}, {"services": {"HIS": ["HIS1"]}}, "warning", "rac-service-misplaced"),
        ({SERVICES: [(2, "HIS")]}, {"services": {"HIS": ["HIS2"]}}, "not checked", ""),
        ({}, {"services": {"HIS": ["HIS2"]}}, "ready", ""),
        ({SESSIONS: [(2, "HIS", 71)]}, {}, "warning", "rac-sessions-on-one-node"),
        ({SESSIONS: [(1, "SYS$USERS", 71)]}, {}, "warning", "rac-sessions-on-one-node"),
        ({SESSIONS: [(2, "HIS", 2)]}, {}, "ready", ""),
        ({SESSIONS: "ORA-00942"}, {}, "not checked", ""),
        ({SESSIONS: "ORA-03113"}, {}, "not ready", "database-unreachable"),
        ({"addresses": []}, {}, "not ready", "rac-scan-unknown"),
        ({"addresses": ["192.0.2.21"]}, {}, "warning", "rac-scan-too-few"),
        ({"refused": r"192\.0\.2\.23.*his2"}, {}, "not ready", "rac-scan-fails"),
    ],
)
def test_a_rac_problem_has_its_code(ready, answers: dict, settings: dict, state: str, code: str) -> None:
    status, output = ready(answers, "--json", rac=RAC | settings)
    result = json.loads(output)["procedures"]["3.1-one-node"]
    assert {problem["code"] for problem in result["problems"] + result["warnings"]} == set(code.split())
    assert (result["state"], status) == (state, {"not ready": 1, "not checked": 2}.get(state, 0))


def test_without_ssh_only_what_sql_has_shown_is_ready(ready) -> None:
    output = ready({})[1]
    assert "sessions his@his1 40, his@his2 31 (these checks have not yet been tried on a real RAC)" in output
    assert re.findall(r"(\S+)  +ready", output) == ["3.1-one-node"]
    assert not re.findall(r"  +ready", ready({}, rac=None)[1])


def test_a_logon_alone_checks_no_procedure(ready) -> None:
    status, output = ready({}, "--json", rac=None)
    answer = json.loads(output)
    assert {procedure["state"] for procedure in answer["procedures"].values()} == {"not checked"}
    assert (status, answer["ready"], answer["unanswered"]) == (2, False, [])


def test_a_rac_without_a_logon_is_bad_input(ready) -> None:
    status, output = ready({}, database=None)
    assert status == 2
    assert "`database`" in output


ON_ASM = {"v$datafile": [("+DATA/his/users.1",)]}


@pytest.mark.parametrize(
    ("answers", "state", "text"),
    [
        ({"usage_metrics": [("USERS", 99.2), ("SYSTEM", 3)]}, "not ready", "tablespace USERS is 99% full"),
        ({"usage_metrics": [("USERS", 91)]}, "warning", "tablespace USERS is 91% full"),
        ({"usage_metrics": [("USERS", None)]}, "ready", "DBA_TABLESPACE_USAGE_METRICS has no figure"),
        ({"usage_metrics": "ORA-00942"}, "not checked", "SELECT ON DBA_TABLESPACE_USAGE_METRICS"),
        ({"space_reclaimable": [("/fra", 99)]}, "not ready", "recovery area /fra is 99% full"),
        (ON_ASM | {"v$asm": [("DATA", 98)]}, "not ready", "ASM disk group DATA is 98% full"),
        (ON_ASM, "ready", "V$ASM_DISKGROUP_STAT has no figure"),
        ({"resource_limit": [("PROCESSES@2", 99)]}, "not ready", "PROCESSES@2 is 99% used"),
        ({}, "ready", "GV$RESOURCE_LIMIT has no figure"),
        ({"SUM(last_call_et)": [("report", "HIS", "pc7", 2, 12, 25)]}, "warning", "12 of HIS (report on pc7)"),
    ],
)
def test_the_databases_limits_are_read_or_named_as_not_checked(ready, answers: dict, state: str, text: str) -> None:
    status, output = ready(answers)
    assert status == {"not ready": 1, "not checked": 2}.get(state, 0)
    assert text in output, output
    assert re.search(f"3.1-one-node  +{state}", output), output
