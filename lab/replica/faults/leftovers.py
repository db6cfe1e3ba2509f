"""Faults left behind by maintenance: stopped services, a blocked port, a full disk."""

from __future__ import annotations

from lab.replica.docker.servers import ORADATA
from lab.replica.faults.shell import ShellFault

CLOSED = "pref 100 ipproto tcp sport 1521 blackhole"  # replies to anybody but the server itself get nowhere
FILLER = f"{ORADATA}/export.old"
PROGRAMS = "haproxy ce@00 ce@01"
FAULTS = (
    ShellFault(
        name="cluster-stopped",
        en="the cluster's programs were stopped on the server, and not started again",
        zh="服务器上的集群软件停止后没有再启动",
        symptom="cluster-stopped",
        fits=("dbserver",),
        inject="systemctl stop pacemaker corosync",
        heal="systemctl start corosync; timeout 10 systemctl start pacemaker || [ $? = 124 ]",  # it awaits its partner
        shows="! state=$(systemctl is-active pacemaker) && [ $state != activating ] && echo pacemaker is $state",
    ),
    ShellFault(
        name="port-closed",
        en="a firewall on the server drops what the database answers",
        zh="服务器上的防火墙丢弃了数据库的应答",
        symptom="node-did-not-serve|node-gets-no-answer",
        fits=("dbserver",),
        inject=f"ip rule add {CLOSED}",
        heal=f"! ip rule | grep -q 'sport 1521' || ip rule del {CLOSED}",
        shows="ip rule | grep 'sport 1521'",
    ),
    ShellFault(
        name="port-taken",
        en="another program has the database's port on the server: it could not take over",
        zh="数据库的端口被其他程序占用，这台服务器无法接管",
        symptom="port-taken",
        fits=("dbserver",),
        inject="systemd-run --quiet --collect --unit report-server python3 -m http.server 1521",
        heal="! systemctl is-active --quiet report-server || systemctl stop report-server",
        shows='ss -Hltnp sport = :1521 | grep "pid=$(systemctl show -p MainPID --value report-server),"',
    ),
    ShellFault(
        name="storage-full",
        en="an old export fills the disk that both database servers share",
        zh="旧的导出文件占满了两台数据库服务器的共享磁盘",
        symptom="disk-full:*oradata",
        fits=("dbserver",),
        inject=f"mountpoint {ORADATA} && fallocate -l $(df -B1 --output=avail {ORADATA} | tail -n 1) {FILLER}",
        heal=f"mountpoint {ORADATA} && rm -f {FILLER}",
        shows=f"df --output=target,pcent {FILLER} | grep ^/",
        cluster=True,
    ),
    ShellFault(
        name="programs-stopped",
        en="the application's programs were stopped on the server, and not started again",
        zh="服务器上的应用程序停止后没有再启动",
        symptom="unit-stopped:haproxy.service",
        fits=("appserver",),
        clauses=("3.1.2-trigger-server",),
        inject=f"systemctl stop {PROGRAMS}",
        heal=f"systemctl start {PROGRAMS}",
        shows="! state=$(systemctl is-active haproxy) && echo haproxy is $state",
    ),
)
