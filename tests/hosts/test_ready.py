"""The health checks that no fault of the catalogue triggers: each reports a fault planted on the replica."""

from dataclasses import dataclass, field
from pathlib import Path

import pytest
from pydantic import SecretStr

from lab.core.text import Language, local
from lab.health.check import ONE_NODE
from lab.health.checks.expiry import check_bmc_access_and_certificate
from lab.health.checks.replica import HAPROXY
from lab.health.runner import list_checks_for_server, run_checks
from lab.health.targets import make_replica_health_check_targets
from lab.health.versions import read_versions_and_timeouts_by_group
from lab.plan.production import NightlyJobCheckSettings
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from lab.results.metadata import RunMetadata

pytestmark = pytest.mark.lab
FILE, SHIM = "/tmp/planted", "/usr/local/sbin/date"  # containers share the machine's clock
KEY = f"openssl genpkey -algorithm ed25519 -out {FILE}.key"
CERTIFY = f"{KEY}; openssl x509 -new -key {FILE}.key -subj /CN=his -out {FILE} -days"
SQL = "printf '%s;\\n' {} | sqlplus -s / as sysdba"
ROLE = "crm_resource -r database --meta"
UNIT = "/run/systemd/system/planted.service"
DISABLED_UNIT = (
    f"printf '[Service]\\nExecStart=sleep 9\\n[Install]\\nWantedBy=multi-user.target\\n' >{UNIT}",
    f"rm {UNIT}",
)
TAKEN_PORT = f"cp -p {HAPROXY} {FILE}; printf 'listen statistics\\n bind 127.0.0.1:8000\\n' >>{HAPROXY}"
RESTORE = f"mv {FILE} {HAPROXY}"
RELOAD = "systemctl reload haproxy; sleep 6"  # HAProxy tries a taken port for two seconds
JOB = NightlyJobCheckSettings(files=FILE, log=FILE)


@dataclass(frozen=True)
class Planted:
    """A fault on the active node, unless `on` names a server. described: what its description says meanwhile."""

    do: str = ":"
    undo: str = f"rm -f {FILE} {FILE}.key"
    described: dict = field(default_factory=dict)
    on: str = ""


PLANTED = {
    "unreachable": Planted("chmod -x /usr/bin/id", "chmod +x /usr/bin/id", on="appserver-1"),
    "maintenance-mode": Planted("crm_attribute -n maintenance-mode -v true", "crm_attribute -n maintenance-mode -D"),
    "unit-disabled:pacemaker*": Planted("systemctl disable pacemaker", "systemctl enable pacemaker"),
    "unit-stopped:planted.service": Planted(*DISABLED_UNIT, described={"units": ["planted"]}, on="appserver-1"),
    "unit-disabled:planted.service": Planted(*DISABLED_UNIT, described={"units": ["plant*"]}, on="appserver-1"),
    "unit-not-loaded:haprxy.service": Planted(described={"units": ["haprxy"]}, on="appserver-1"),
    "inodes-used-up:/mnt": Planted(
        "mount -t tmpfs -o size=16m,nr_inodes=200 audit /mnt; touch $(seq -f /mnt/%g.aud 199)", "umount /mnt"
    ),
    "engine-forbidden:*/postgres": Planted(*(f"chmod o{sign}rx /usr/lib/postgresql/*/bin" for sign in "-+")),
    "http-reload-failed": Planted(f"{TAKEN_PORT}; {RELOAD}", f"{RESTORE}; {RELOAD}", on="appserver-2"),
    "http-not-reloaded": Planted(TAKEN_PORT, RESTORE, on="appserver-2"),
    "account-closed:HIS": Planted(
        SQL.format("'ALTER USER his ACCOUNT LOCK'"), SQL.format("'ALTER USER his ACCOUNT UNLOCK'")
    ),
    "bmc-refuses": Planted(described={"passwords": {"bmc": SecretStr("old")}}),
    "expired:*oracle": Planted("chage -E 1 oracle", "chage -E -1 oracle"),
    "program-forbidden:*lab-emergency": Planted(
        *(f"chmod {mode} /usr/local/*bin/lab-emergency" for mode in ("-x", "+x")),
        on="emergency-server",
    ),
    "no-room": Planted("mount -t tmpfs -o size=1m small /opt/oracle/admin/dpdump", "umount /opt/oracle/admin/dpdump"),
    "job-failed": Planted(f"echo ORA- >{FILE}", described={"backup": JOB}),
    "job-old": Planted(f"touch -d '48 hours ago' {FILE}", described={"nightly_copy": JOB}, on="emergency-server"),
    "job-empty": Planted(f"touch {FILE}", described={"base_data": JOB}),
    "clock-wrong:slow": Planted(
        f"echo '/bin/date -d -5min $1' >{SHIM}; chmod +x {SHIM}", f"rm {SHIM}", on="appserver-1"
    ),
    "expired:*planted": Planted(f"{CERTIFY} -1", described={"certificates": [FILE]}),
    "expiring:*planted": Planted(f"{CERTIFY} 9", described={"certificates": [FILE]}),
    "expiring:*oracle": Planted("chage -E $(date -I -d 9days) oracle", "chage -E -1 oracle"),
    "expiring:HIS": Planted(
        SQL.format("'CREATE PROFILE brief LIMIT PASSWORD_LIFE_TIME 30' 'ALTER USER his PROFILE brief'"),
        SQL.format("'ALTER USER his PROFILE DEFAULT' 'DROP PROFILE brief'"),
    ),
    "not-as-described:pacemaker": Planted(described={"versions": {"pacemaker": "1"}}),
    "not-as-rehearsed:stonith-timeout": Planted(*(f"crm_attribute -n stonith-timeout -v {s}s" for s in (90, 30))),
    "plan-changed": Planted(),
    "resource-stopped:database": Planted(
        f"{ROLE} -p target-role -v Stopped; crm_resource --wait", f"{ROLE} -d target-role"
    ),
}


@pytest.fixture(scope="module")
def facts(lab: SiteReplica) -> dict:
    return read_versions_and_timeouts_by_group(lab)


def test_a_steady_replica_is_ready(lab: SiteReplica, facts: dict) -> None:
    assert wait_for_steady_state(lab) == []
    assert {"pacemaker", "database", "token", "probe_interval"} <= set(facts["dbservers"])


@pytest.mark.thorough
@pytest.mark.parametrize("symptom", PLANTED)
def test_a_planted_fault_is_reported(lab: SiteReplica, facts: dict, symptom: str) -> None:
    planted = PLANTED[symptom]
    rehearsed = RunMetadata(facts=facts, plan_hash="of another plan")
    host = planted.on or str(lab.find_active_node())
    (server,) = (
        server
        for server in make_replica_health_check_targets(lab, lab.status(), {ONE_NODE: rehearsed})
        if server.name == host
    )
    server.described = server.described.model_copy(update=planted.described)
    try:
        lab.exec(host, ["sh", "-ec", planted.do], timeout=120)
        problems = [p for result in run_checks([server], lambda check: not check.measures) for p in result.problems]
    finally:
        lab.exec(host, ["sh", "-ec", planted.undo])
    assert "crm_" not in planted.do or wait_for_steady_state(lab) == []
    assert any(p.matches(symptom) and local(p.text, Language.ZH) != p.text for p in problems), problems


def test_a_refused_bmc_password_is_not_sent_again_until_its_file_changes(lab: SiteReplica, tmp_path: Path) -> None:
    def codes() -> set[str]:
        server = next(
            server for server in make_replica_health_check_targets(lab, lab.status()) if server.name == "dbserver-a"
        )
        server.described = server.described.model_copy(update={"passwords": {}, "bmc_password_file": file})
        return {
            str(problem.code)
            for case in list_checks_for_server(server)
            if case.function is check_bmc_access_and_certificate
            for problem in case.run().problems
        }

    (file := tmp_path / "bmc.password").touch(0o600)
    for password in ("old", "older"):
        file.write_text(password)
        assert (codes(), codes()) == ({"bmc-refuses"}, {"bmc-unreachable"})
