"""The readiness suite on the replica: green, and each of its tests red for a fault planted there."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from pathlib import Path

import pytest
from pydantic import SecretStr

from lab.plan.production import NightlyJob
from lab.provision import Lab
from lab.ready.check import CHECKS, ONE_NODE
from lab.ready.rehearsing import look
from lab.ready.running import ReadyState, cases
from lab.ready.targets import replica
from lab.rehearsals.steady import wait_steady
from lab.text import Language, local

pytestmark = pytest.mark.lab
FILE, SHIM = "/tmp/planted", "/usr/local/sbin/date"  # containers share the machine's clock
KEY = f"openssl genpkey -algorithm ed25519 -out {FILE}.key"
CERTIFY = f"{KEY}; openssl x509 -new -key {FILE}.key -subj /CN=his -out {FILE} -days"
SQL = "printf '%s;\\n' {} | sqlplus -s / as sysdba"
ROLE = "crm_resource -r database --meta"
JOB = NightlyJob(files=FILE, log=FILE)


@dataclass(frozen=True)
class Planted:
    """A fault on the active node, unless `on` names a server. described: what its description says meanwhile."""

    reason: str
    do: str = ":"
    undo: str = f"rm -f {FILE} {FILE}.key"
    described: dict = field(default_factory=dict)
    on: str = ""


PLANTED = {
    "the_server_answers": Planted("no logon", "chmod -x /usr/bin/id", "chmod +x /usr/bin/id", on="appserver-1"),
    "the_other_node_could_take_over": Planted(
        "maintenance mode", "crm_attribute -n maintenance-mode -v true", "crm_attribute -n maintenance-mode -D"
    ),
    "the_cluster_starts_with_the_server": Planted(
        "does not start at boot", "systemctl disable pacemaker", "systemctl enable pacemaker"
    ),
    "the_applications_could_log_on_again": Planted(
        "HIS is LOCKED", SQL.format("'ALTER USER his ACCOUNT LOCK'"), SQL.format("'ALTER USER his ACCOUNT UNLOCK'")
    ),
    "the_bmc_accepts_the_password": Planted("refuses the password", described={"passwords": {"bmc": SecretStr("old")}}),
    "the_accounts_can_log_on": Planted("account oracle has expired", "chage -E 1 oracle", "chage -E -1 oracle"),
    "the_programs_exist_and_may_be_called": Planted(
        "root may not run .*lab-emergency",
        *(f"chmod {mode} /usr/local/*bin/lab-emergency" for mode in ("-x", "+x")),
        on="emergency-server",
    ),
    "there_is_room_for_a_backup": Planted(
        "has 1 MiB free", "mount -t tmpfs -o size=1m small /opt/oracle/admin/dpdump", "umount /opt/oracle/admin/dpdump"
    ),
    "the_last_backup_is_recent_and_good": Planted("did not succeed", f"echo ORA- >{FILE}", described={"backup": JOB}),
    "the_nightly_copy_is_recent_and_good": Planted(
        "48 hours old", f"touch -d '48 hours ago' {FILE}", described={"nightly_copy": JOB}, on="emergency-server"
    ),
    "the_price_list_is_recent": Planted("is empty", f"touch {FILE}", described={"base_data": JOB}),
    "the_clock_agrees_with_this_machines": Planted(
        "s slow", f"echo '/bin/date -d -5min $1' >{SHIM}; chmod +x {SHIM}", f"rm {SHIM}", on="appserver-1"
    ),
    "the_certificates_are_valid": Planted("has expired", f"{CERTIFY} -1", described={"certificates": [FILE]}),
    "the_certificates_last_a_month": Planted("expires on", f"{CERTIFY} 9", described={"certificates": [FILE]}),
    "the_accounts_last_a_month": Planted("oracle expires", "chage -E $(date -I -d 9days) oracle", "chage -E -1 oracle"),
    "the_logons_to_bmc_and_database_last_a_month": Planted(
        "password of HIS expires",
        SQL.format("'CREATE PROFILE brief LIMIT PASSWORD_LIFE_TIME 30' 'ALTER USER his PROFILE brief'"),
        SQL.format("'ALTER USER his PROFILE DEFAULT' 'DROP PROFILE brief'"),
    ),
    "the_server_is_as_described": Planted("pacemaker is 2.*described as 1", described={"versions": {"pacemaker": "1"}}),
    "the_server_is_as_rehearsed": Planted(
        "stonith-timeout is 90, rehearsed with 30", *(f"crm_attribute -n stonith-timeout -v {s}s" for s in (90, 30))
    ),
    "the_plan_is_as_rehearsed": Planted("the plan has changed"),
    "one_node_holds_the_service": Planted(
        "0 nodes hold", f"{ROLE} -p target-role -v Stopped; crm_resource --wait", f"{ROLE} -d target-role"
    ),
}


@pytest.fixture(scope="module")
def facts(lab: Lab) -> dict:
    return look(lab)[1]


def test_a_steady_replica_is_ready(lab: Lab) -> None:
    assert wait_steady(lab) == []
    problems, facts = look(lab)
    assert problems == []
    assert {"pacemaker", "database", "token", "probe_interval"} <= set(facts["dbservers"])


def test_every_test_has_a_planted_fault() -> None:
    assert {f"test_{name}" for name in PLANTED} == {test.__name__ for test in CHECKS}


@pytest.mark.thorough
@pytest.mark.parametrize("name", PLANTED)
def test_a_planted_fault_makes_its_test_red(lab: Lab, facts: dict, name: str) -> None:
    planted, rehearsed = PLANTED[name], {"facts": facts, "plan_hash": "of another plan"}
    host = planted.on or str(lab.active())
    (server,) = (one for one in replica(lab, {ONE_NODE: rehearsed}) if one.described.name == host)
    server.described = server.described.model_copy(update=planted.described)
    try:
        lab.exec(host, ["sh", "-ec", planted.do], timeout=120)
        results = [case.run() for case in cases(server) if case.test.__name__ == f"test_{name}"]
    finally:
        lab.exec(host, ["sh", "-ec", planted.undo])
    reasons = [text for one in results if one.state in (ReadyState.BLOCKED, ReadyState.WARNING) for text in one.reasons]
    assert "crm_" not in planted.do or wait_steady(lab) == []
    assert any(re.search(planted.reason, text) and local(text, Language.ZH) != text for text in reasons), results


def test_a_refused_bmc_password_is_not_sent_again_until_its_file_changes(lab: Lab, tmp_path: Path) -> None:
    def problems() -> str:
        server = next(server for server in replica(lab, {}) if server.described.name == "dbserver-a")
        server.described = server.described.model_copy(update={"passwords": {}, "bmc_password_file": file})
        return str(server.bmc)

    (file := tmp_path / "bmc.password").touch(0o600)
    for password in ("old", "older"):
        file.write_text(password)
        assert "refuses the password" in problems() and "not tried again" in problems()
