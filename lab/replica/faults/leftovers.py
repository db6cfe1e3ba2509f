"""Faults left behind by maintenance: stopped services, a blocked port, a full disk."""

from lab.core.text import _
from lab.replica.docker.servers import ORADATA
from lab.replica.faults.shell import ShellFault

CLOSED = "pref 100 ipproto tcp sport 1521 blackhole"  # replies to anybody but the server itself get nowhere
FILLER = f"{ORADATA}/export.old"
PROGRAMS = "haproxy ce@00 ce@01"
FAULTS = (
    ShellFault(
        name="cluster-stopped",
        description=_("the cluster's programs were stopped on the server, and not started again"),
        symptom="cluster-stopped",
        fits=("dbserver",),
        inject="systemctl stop pacemaker corosync",
        heal="systemctl start corosync; timeout 10 systemctl start pacemaker || [ $? = 124 ]",  # it awaits its partner
        shows="! state=$(systemctl is-active pacemaker) && [ $state != activating ] && echo pacemaker is $state",
    ),
    ShellFault(
        name="port-closed",
        description=_("a firewall on the server drops what the database answers"),
        symptom="node-did-not-serve|node-gets-no-answer",
        fits=("dbserver",),
        clauses=("3.1-one-trigger-database",),
        inject=f"ip rule add {CLOSED}",
        heal=f"! ip rule | grep -q 'sport 1521' || ip rule del {CLOSED}",
        shows="ip rule | grep 'sport 1521'",
    ),
    ShellFault(
        name="port-taken",
        description=_("another program has the database's port on the server: it could not take over"),
        symptom="port-taken",
        fits=("dbserver",),
        inject="systemd-run --quiet --collect --unit report-server python3 -m http.server 1521",
        heal="! systemctl is-active --quiet report-server || systemctl stop report-server",
        shows='ss -Hltnp sport = :1521 | grep "pid=$(systemctl show -p MainPID --value report-server),"',
    ),
    ShellFault(
        name="storage-full",
        description=_("an old export fills the disk that both database servers share"),
        symptom="disk-full:*oradata",
        fits=("dbserver",),
        inject=f"mountpoint {ORADATA} && fallocate -l $(df -B1 --output=avail {ORADATA} | tail -n 1) {FILLER}",
        heal=f"mountpoint {ORADATA} && rm -f {FILLER}",
        shows=f"find {FILLER} -size +1 -exec df --output=target,pcent {{}} + | grep ^/",
        cluster=True,
    ),
    ShellFault(
        name="programs-stopped",
        description=_("the application's programs were stopped on the server, and not started again"),
        symptom="unit-stopped:haproxy.service",
        fits=("appserver",),
        clauses=("3.1.2-trigger-server",),
        inject=f"systemctl stop {PROGRAMS}",
        heal=f"systemctl start {PROGRAMS}",
        shows="! state=$(systemctl is-active haproxy) && echo haproxy is $state",
    ),
)
