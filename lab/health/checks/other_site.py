"""Checks of a replica with two sites: has a change in the primary's site also reached the other one?"""

from dataclasses import replace

from lab.core.problems import Code
from lab.core.text import _
from lab.health.check import (
    APPSERVERS,
    DATABASE_SERVERS,
    FAILOVER,
    STANDBY,
    SWITCHOVER,
    Check,
    HealthCheckAborted,
    Problems,
)
from lab.health.checks.system import list_differing_files
from lab.health.server import HealthCheckTarget
from lab.replica.handle import Replica

PASSWORD, SETTINGS, FAILOVER_SETTINGS = "/etc/his/password", "/etc/his/ce.env", "/etc/lab-standby/failover.json"
SAME_IN_BOTH_SITES = {
    APPSERVERS: f"{PASSWORD} /etc/default /etc/haproxy/errors /etc/systemd/system /opt/his/own/application",
    DATABASE_SERVERS: """/etc/lab-standby/key.pem /opt/oracle/bin /usr/local/bin/sqlplus /usr/local/lib/lab-oracle
        /usr/local/sbin/lab-engine /usr/local/sbin/lab-standby /usr/local/sbin/lab-storage""",
}
SETTINGS_WITHOUT_ADDRESS = rf"grep -vE '^\s*(#|$|HIS_DSN=)' {SETTINGS}"
ENGINE_SETTINGS = "/etc/lab-engine.env"
HASH_PASSWORD = f'printf %s "$(cat {PASSWORD})" | sha256sum'
HASH_FAILOVER_PASSWORD = (
    f"""python3 -IS -c 'import json; print(end=json.load(open("{FAILOVER_SETTINGS}"))["password"])' | sha256sum"""
)


@Check((*DATABASE_SERVERS, *APPSERVERS), [SWITCHOVER, FAILOVER], name="same_in_both_sites")
def check_files_equal_across_sites(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that a server of the standby's site has the same files as the servers of its kind in the primary's."""
    groups = APPSERVERS if server.described.group in APPSERVERS else DATABASE_SERVERS
    if server.in_primary_site:
        return
    peers, roots = _list_serving(server, groups), tuple(SAME_IN_BOTH_SITES[groups].split())
    differing = set.intersection(
        *({item.subject for item in list_differing_files(server, peer, roots)} for peer in peers)
    )
    yield from (Code.SERVERS_DIFFER(path, peers[0].name, server.name) for path in sorted(differing))
    for path, name, command in (
        (SETTINGS, SETTINGS, SETTINGS_WITHOUT_ADDRESS),
        (ENGINE_SETTINGS, ENGINE_SETTINGS, f"grep -E '^(ENGINE_|SERVICE_NAMES)' {ENGINE_SETTINGS}"),
        ("/etc/localtime", _("the time zone"), "date +%z"),
    ):
        if server.run(command).stdout not in (peer.run(command).stdout for peer in peers):
            yield replace(Code.SERVERS_DIFFER(name, peers[0].name, server.name), subject=path)


@Check(STANDBY, [FAILOVER], name="failover_password")
def check_failover_has_current_password(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that `lab-failover` has the application's password. A logon with an old one could lock the account."""
    used = {peer.read_command_output(HASH_PASSWORD) for peer in _list_serving(server, APPSERVERS)}
    if server.read_command_output(HASH_FAILOVER_PASSWORD) not in used:
        yield Code.OLD_PASSWORD(FAILOVER_SETTINGS)


def _list_serving(server: HealthCheckTarget, groups: tuple[str, ...]) -> list[HealthCheckTarget]:
    peers = (peer for peer in server.site if peer.in_primary_site and peer.described.group in groups)
    if not (serving := [peer for peer in peers if not peer.unreachable_reason]):
        raise HealthCheckAborted(Code.PRIMARY_NOT_READ(Code.NOT_REACHED.message))
    return serving
