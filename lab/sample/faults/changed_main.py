"""Faults inside the sample's main database. They survive a failover, and are healed on the active node."""

from shlex import quote
from typing import Any

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.docker.secrets import read_secrets
from lab.replica.faults.fault import Fault
from lab.replica.faults.processes import list_database_pids, require_database_pids
from lab.replica.faults.shell import ShellFault
from lab.replica.handle import Replica

CHANGE = """ALTER TABLE HIS.DRUGS ADD (changed_yesterday VARCHAR2(20));
CREATE TABLE HIS.CHANGED_YESTERDAY (id NUMBER(9) PRIMARY KEY, note VARCHAR2(40));"""
CHANGE_BACK = """ALTER TABLE HIS.DRUGS DROP COLUMN changed_yesterday;
DROP TABLE HIS.CHANGED_YESTERDAY;"""
# Ten characters: twenty bytes in the main database's GBK, which fit, and thirty in the UTF-8 of the copy, which do not.
GBK = r"""ALTER DATABASE CHARACTER SET INTERNAL_USE ZHS16GBK;
CREATE TABLE HIS.FROM_GBK (id NUMBER(9) PRIMARY KEY, note VARCHAR2(20 BYTE));
INSERT INTO HIS.FROM_GBK VALUES (1, UNISTR('\5E94\6025\670D\52A1\5668\591C\95F4\526F\672C\4E00'));
COMMIT;"""
GBK_BACK = """DROP TABLE HIS.FROM_GBK;
ALTER DATABASE CHARACTER SET INTERNAL_USE AL32UTF8;"""
LOCKING = """
import os, signal, oracledb
secret = open(os.environ["HIS_PASSWORD_FILE"]).read().strip()
job = oracledb.connect(user=os.environ["HIS_USER"], password=secret, dsn=os.environ["HIS_DSN"], program="report")
job.cursor().execute("LOCK TABLE registrations IN EXCLUSIVE MODE")
print("REGISTRATIONS is locked", file=open("/run/report/state", "w"), flush=True)
signal.pause()
"""
JOB = "systemd-run --quiet --collect --unit report -p EnvironmentFile=/etc/his/ce.env -p RuntimeDirectory=report"
SYSDBA = ShellScript(__file__, "sysdba.sh")
GREP_EVIDENCE = r" | grep -oP '^seen: \K.*'"
TABLE = "SELECT 'seen: table HIS.{0}, rows: ' || COUNT(*) AS proof FROM HIS.{0};"


def _build_sysdba_script(statements: str) -> str:
    return f"{SYSDBA.command()} <<<{quote(statements)}"


def _build_fault_from_sql(*, inject_sql: str, heal_sql: str, detection_query: str, **fault_fields: Any) -> ShellFault:
    """Build a fault that is injected and repaired by running SQL as SYSDBA.

    While the fault is present, the query `detection_query` must return text that begins with `seen: `.
    """
    return ShellFault(
        fits=("dbserver",),
        sample_only=True,
        cluster=True,
        inject=_build_sysdba_script(inject_sql),
        heal=_build_sysdba_script(heal_sql),
        shows=_build_sysdba_script(detection_query) + GREP_EVIDENCE,
        **fault_fields,
    )


class PasswordExpired(Fault):
    """A fault that expires the password of the application's database account, HIS."""

    def inject(self, replica: Replica, host: str) -> None:
        """Expire the password of HIS."""
        require_database_pids(replica, host)
        self._run_as_sysdba(replica, "ALTER USER his PASSWORD EXPIRE;")

    def heal(self, replica: Replica, host: str) -> None:
        """Reset the password of the database account HIS to its usual value, so that it is no longer expired."""
        self._run_as_sysdba(
            replica, f'ALTER USER his IDENTIFIED BY "{read_secrets(replica.settings.secrets)["his_password"]}";'
        )

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return evidence that the password has expired, or ""."""
        status = self._run_as_sysdba(replica, "SELECT account_status FROM dba_users WHERE username = 'HIS';")
        expired = "EXPIRED" in status
        return "HIS: EXPIRED" if expired else ""

    def leftovers(self, replica: Replica) -> list[str]:
        """Return an empty list instead of searching for hosts that still have this fault.

        The lab's general health check already detects an expired password, and needs no SYSDBA logon.
        """
        return []

    def _run_as_sysdba(self, replica: Replica, statement: str) -> str:
        holders = (host for host in self.applicable_hosts(replica.topology) if list_database_pids(replica, host))
        return "".join(replica.exec(host, SYSDBA.argv(), stdin=statement).stdout for host in holders)


FAULTS = (
    PasswordExpired(
        name="password-expired",
        description=_("the application's password in the database has expired; open sessions continue"),
        symptom="account-closed:HIS",
        fits=("dbserver",),
        sample_only=True,
    ),
    ShellFault(
        name="table-locked",
        description=_("a job has locked the table of registrations, and does not end"),
        symptom="lock-held:HIS.REGISTRATIONS",
        fits=("appserver",),
        sample_only=True,
        inject=f"{JOB} /opt/his/venv/bin/python -c {quote(LOCKING)}",
        heal="! systemctl is-active --quiet report || systemctl stop report",
        shows="grep locked /run/report/state",
    ),
    _build_fault_from_sql(
        name="account-locked",
        description=_("the application's account in the database was locked; open sessions continue"),
        symptom="account-closed:HIS",
        inject_sql="ALTER USER his ACCOUNT LOCK;",
        heal_sql="ALTER USER his ACCOUNT UNLOCK;",
        detection_query="SELECT 'seen: account HIS is ' || account_status AS proof FROM dba_users"
        " WHERE username = 'HIS' AND account_status LIKE '%LOCKED%';",
    ),
    _build_fault_from_sql(
        name="logon-revoked",
        description=_("an audit has revoked CREATE SESSION from the application's account; open sessions continue"),
        symptom="logon-refused:*ORA-01045*",
        inject_sql="REVOKE CREATE SESSION FROM his;",
        heal_sql="GRANT CREATE SESSION TO his;",
        detection_query="SELECT 'seen: HIS lacks CREATE SESSION' AS proof FROM dual WHERE NOT EXISTS"
        " (SELECT 1 FROM dba_sys_privs WHERE grantee = 'HIS' AND privilege = 'CREATE SESSION');",
    ),
    _build_fault_from_sql(
        name="password-expiring",
        description=_("a new policy lets the application's password expire within days"),
        symptom="expiring:HIS",
        inject_sql="CREATE PROFILE audited LIMIT PASSWORD_LIFE_TIME 10;\nALTER USER his PROFILE audited;",
        heal_sql="ALTER USER his PROFILE DEFAULT;\nDROP PROFILE audited;",
        detection_query="SELECT 'seen: HIS has the profile ' || profile AS proof FROM dba_users"
        " WHERE username = 'HIS' AND profile = 'AUDITED';",
    ),
    _build_fault_from_sql(
        name="text-too-long",
        description=_("the main database uses GBK, so that some of its texts are too long for the copy's columns"),
        symptom="nightly-copy:verify",  # impdp skips such rows and goes on
        clauses=("3.2.1-C",),
        inject_sql=GBK,
        heal_sql=GBK_BACK,
        detection_query=TABLE.format("FROM_GBK"),
    ),
    _build_fault_from_sql(
        name="schema-changed",
        description=_("the main database has a new table and a new column since yesterday"),
        clauses=("3.2.1-C",),
        inject_sql=CHANGE,
        heal_sql=CHANGE_BACK,
        detection_query=TABLE.format("CHANGED_YESTERDAY"),
    ),
)
