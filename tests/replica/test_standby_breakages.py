"""`lab status` names what is broken in the second site, and a switchover then closes nothing, or can be taken back."""

from collections.abc import Iterator
from threading import Event

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE
from lab.core.wait import deliberate_sleep, wait_until
from lab.health.checks.database import IDLE_ON_REPLICA_S
from lab.health.runner import run_replica_health_checks
from lab.provision import replicas
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from lab.replica.docker.facts import read_settings_of_all_components
from lab.replica.docker.standby import find_primary_site, make_broker_client
from lab.replica.playbook import run_playbook
from tests.conftest import say

from .conftest import reset_if_needed
from .test_whole_state import DBSQL, plant

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue]
DATABASE, APPLICATION, WITNESS = "standby-server", "standby-appserver", "emergency-server"
COPY, START, SETTINGS = "lab-standby create --replace", "/opt/oracle/bin/dbstart", "/etc/his/ce.env"
FILE = f"""/opt/oracle/oradata/standin/$({DBSQL} "SELECT pg_relation_filepath('his.{{}}')")"""
# A copy of the primary commits on its own, and the standby gets its redo.
CLONE = rf"""lab-standby edit --transport off; runuser -u oracle -- bash -ec '. /opt/oracle/bin/standin-env.sh; cd /
cp -a $PGDATA /tmp/clone; rm /tmp/clone/postmaster.pid
cp $CONFIG/pg_hba.conf /tmp/clone/
$PGBIN/pg_ctl -D /tmp/clone -l /tmp/log start -o "-k /tmp/clone --config-file=$CONFIG/postgresql.conf -c hot_standby=on"
$PGBIN/pg_ctl -D /tmp/clone promote
sql() {{ $PGBIN/psql -h /tmp/clone -U postgres -d standin -c "$1"; }}
sql "SELECT pg_create_physical_replication_slot(\$\$standby\$\$, true)"
sql "CREATE TABLE t AS SELECT generate_series(1, 9999)"
while sql "UPDATE sys.heartbeat\$ SET at = now()"; do sleep 0.5; done >/dev/null 2>&1 &'
{DBSQL} "ALTER SYSTEM SET primary_conninfo = 'host=/tmp/clone user=postgres'"; lab-standby edit --transport on"""


def firewall(rule: str, hook: str = "input") -> tuple[str, str]:
    chain = f"chain c {{ type filter hook {hook} priority 0; {rule}; }}"
    return f"nft 'table inet planted {{ {chain}; }}'", "nft delete table inet planted"


def edit(path: str, script: str) -> tuple[str, str]:
    return f"cp -p {path} /tmp/saved; sed -i '{script}' {path}", f"cp -p /tmp/saved {path}"


# Name -> the server, what `lab status` must say of it, the breakage, and its repair.
BREAKAGES = {
    "clone": (DATABASE, "standby-diverged", CLONE, f"{COPY}; rm -r /tmp/clone"),
    "overwritten": (DATABASE, "data-corrupt:*schedules*", f"shred -n 1 -x {FILE.format('schedules')}", COPY),
    "empty-blocks": (
        DATABASE,
        "data-corrupt:*patients*",
        f"f={FILE.format('patients')}; s=$(stat -c %s $f); truncate -s $((s / 16384 * 8192)) $f; truncate -s $s $f",
        COPY,
    ),
    "port-dropped": (DATABASE, "port-blocked", *firewall("iif != lo tcp dport 1521 drop")),
    "port-rejected": (DATABASE, "port-blocked", *firewall("iif != lo tcp dport 1521 reject with tcp reset")),
    "port-taken": (DATABASE, "port-taken", "systemd-run -u web python3 -m http.server 1521", "systemctl stop web"),
    "no-engine": (DATABASE, "engine-missing", f"chmod -x {START}", f"chmod +x {START}"),
    "edited-program": (DATABASE, "servers-differ:*lab-engine", *edit("/usr/local/sbin/lab-engine", "s/=200/=9/")),
    "mtu": (DATABASE, "mtu-wrong", *firewall("meta l4proto icmp meta length gt 1000 drop")),
    "no-boot": (DATABASE, "unit-disabled", "systemctl disable lab-standby", "systemctl enable lab-standby"),
    "old-address": (APPLICATION, "wrong-database", *edit(SETTINGS, "s/HOST=[^)]*/HOST=db-scan/")),
    "other-pool": (APPLICATION, f"servers-differ:{SETTINGS}", *edit(SETTINGS, "s/SIZE=.*/SIZE=1/")),
    "no-program": (APPLICATION, "cannot-serve", "systemctl disable --now ce@01", "systemctl enable --now ce@01"),
    "no-clients": (APPLICATION, "http-silent", *firewall("tcp dport 80 drop")),
    "no-way-out": (APPLICATION, "standby-server-unreachable", *firewall("tcp dport 1521 drop", "output")),
    "no-witness": (WITNESS, "witness-lost", *firewall("tcp dport 1530 drop")),
}
COULD_SERVE = ("edited-program", "mtu", "no-boot", "other-pool", "no-witness")


@pytest.fixture(scope="module")
def lab(replica: SiteReplica, needs_reset: Event) -> Iterator[SiteReplica]:
    reset_if_needed(replica, needs_reset)
    # Otherwise the first autovacuum may send whole pages, which repair a planted damage.
    plant(replica, "active", f"{DBSQL} 'VACUUM (FREEZE, ANALYZE)'")
    replicas.add_second_site(replica, say)
    yield replica
    needs_reset.set()


@pytest.fixture(autouse=True)
def _starts_healthy(lab: SiteReplica) -> None:
    assert wait_for_steady_state(lab, 60) == []
    assert find_primary_site(lab.topology) == "main"


def assert_named(lab: SiteReplica, host: str | None, symptom: str) -> None:
    problems = run_replica_health_checks(lab).problems
    assert any(problem.host == host and problem.matches(symptom) for problem in problems), problems


def switch_over(lab: SiteReplica, site: str) -> None:
    """Run the playbook without step C, which people do."""
    run_playbook(lab.settings, ANSIBLE / "procedures/dr-switchover.yml", {"switch_to": site}, tags="ABDE")


def assert_switchover_closes_nothing(lab: SiteReplica) -> None:
    with connect_as_schema_owner(lab) as session:
        with pytest.raises(StepFailed, match="Not ready for a switchover"):
            switch_over(lab, "dr")
        session.ping()


@pytest.mark.table
@pytest.mark.parametrize("name", BREAKAGES)
def test_a_breakage_is_named_and_stops_the_switchover(lab: SiteReplica, name: str) -> None:
    host, symptom, breakage, repair = BREAKAGES[name]
    try:
        plant(lab, host, breakage)
        deliberate_sleep(2)
        wait_until(lambda: not lab.exec(DATABASE, ["lab-standby", "status"], check=False).status, 30, "a good report")
        assert_named(lab, host, symptom)
        if name not in COULD_SERVE:
            assert_switchover_closes_nothing(lab)
    finally:
        plant(lab, host, repair)


def test_a_new_index_and_a_delay_are_no_breakages(lab: SiteReplica) -> None:
    plant(lab, "sql", "CREATE INDEX his.planted ON his.patients (id, name)")
    for delay_s, proof in ((0, "commit"), (600, "position"), (0, "commit")):
        make_broker_client(lab.topology).edit(delay_s=delay_s)
        assert wait_for_steady_state(lab, 30, quick=True) == []
        status = run_replica_health_checks(lab)
        assert (status.errors, status.sites["dr"]["proof"]) == ([], proof)


def test_the_standbys_settings_are_read_for_the_comparison(lab: SiteReplica) -> None:
    plant(lab, DATABASE, f"{DBSQL} 'ALTER SYSTEM SET fsync = off'")
    facts = read_settings_of_all_components(lab.client, lab.topology)
    plant(lab, DATABASE, f"{DBSQL} 'ALTER SYSTEM RESET fsync'")
    assert facts[DATABASE]["stored setting fsync"] == "off"


def test_a_row_lock_is_named_while_no_request_waits(lab: SiteReplica) -> None:
    with connect_as_schema_owner(lab) as session:
        session.cursor().execute("SELECT * FROM schedules FOR UPDATE").fetchall()
        deliberate_sleep(IDLE_ON_REPLICA_S + 1)
        assert_named(lab, lab.find_active_node(), "lock-held:HIS.SCHEDULES")


def test_a_switchover_whose_database_does_not_open_is_taken_back(lab: SiteReplica) -> None:
    breakage, repair = edit(START, "1a exit 1")
    plant(lab, DATABASE, breakage)
    assert lab.exec(DATABASE, ["lab-standby", "switchover", "--to", "dr"], check=False, timeout=300).status == 2
    assert [site["role"] for site in lab.status().sites.values()] == ["closed", "activating"]
    switch_over(lab, "main")
    plant(lab, DATABASE, repair)
    assert wait_for_steady_state(lab, 60) == []


def test_the_same_checks_run_while_the_second_site_is_the_primary(lab: SiteReplica) -> None:
    switch_over(lab, "dr")
    assert wait_for_steady_state(lab, 60) == []
    plant(lab, DATABASE, "lab-engine services stop")
    deliberate_sleep(3)
    assert_named(lab, DATABASE, "service-stopped:HIS")
    plant(lab, DATABASE, "lab-engine services start")
    switch_over(lab, "main")


def test_both_old_copies_of_a_changed_password_are_named(lab: SiteReplica) -> None:
    """This is the last test, because it is not undone."""
    plant(lab, "sql", 'ALTER USER his IDENTIFIED BY "Rotated_2026x"')
    for host in lab.topology.group("appservers"):
        plant(lab, host.name, "printf %s Rotated_2026x >/etc/his/password; systemctl restart 'ce@*'")
    assert_named(lab, DATABASE, "old-password:*/failover.json")
    assert_named(lab, APPLICATION, "servers-differ:/etc/his/password")
    with pytest.raises(StepFailed, match="/etc/his/password"):
        switch_over(lab, "dr")
    assert lab.status().sites["main"]["open"]
