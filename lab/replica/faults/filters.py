"""Faults that drop packets while the link is up: firewalls and faulty switch ports."""

from __future__ import annotations

from typing import Any

from lab.replica.faults.fault import Repairer
from lab.replica.faults.shell import ShellFault

INPUT, OUTPUT = "type filter hook input priority 0; iif != lo", "type filter hook output priority 0; oif != lo"
PORT = "type filter hook ingress device $device priority 0;"  # before anything on the server sees a packet
DEVICE = "device=$(ip -o addr show to $address | cut -d' ' -f2)"


def _drop_fault(table: str, *chains: str, fits: str = "dbserver", **fields: Any) -> ShellFault:
    """Make a fault from an nftables table whose chains drop matching packets."""
    rules = " ".join(f"chain c{number} {{ {chain} drop; }};" for number, chain in enumerate(chains))
    return ShellFault(
        inject=f'{DEVICE}; nft "table {table} {{ {rules} }}"',
        heal=f'nft "add table {table}; delete table {table}"',
        shows=f"nft list table {table} | grep drop",
        fits=(fits,),
        **fields,
    )


FAULTS = (
    _drop_fault(
        "inet baseline",
        f"{INPUT} tcp dport 1521",
        f"{OUTPUT} tcp dport 1521",
        name="port-blocked",
        en="a firewall on the server closes the database's port, in both directions",
        zh="服务器上的防火墙双向封闭了数据库端口",
        symptom="port-blocked",
    ),
    _drop_fault(
        "inet allowlist",
        f"{INPUT} tcp dport 1521 ip saddr {{ $pair }}",
        name="port-restricted",
        en="a firewall opens the database's port to its clients, but not to the other database server",
        zh="防火墙只对客户端开放数据库端口，不对另一台数据库服务器开放",
        symptom="node-gets-no-answer",
    ),
    _drop_fault(
        "inet tracking",
        f"{INPUT} ip daddr {{ $address, $service_address }} tcp flags & (syn | ack) == syn",
        name="connections-full",
        en="the server takes no new connections, as when its connection table is full",
        zh="服务器不再接受新连接，如同连接表已满",
        symptom="port-blocked",
    ),
    *(
        _drop_fault(
            f"netdev loss{share}",
            f"{PORT} numgen random mod 100 < {share}",
            name=f"packet-loss-{share}",
            en=f"the server's port on the hospital's network loses {share} % of its packets",
            zh=f"服务器连接医院网络的端口丢包 {share}%",
            symptom="packet-loss",
            mended_by=Repairer.ENGINEER,
        )
        for share in (20, 40)
    ),
    _drop_fault(
        "netdev segment",
        PORT,
        name="wrong-vlan",
        en="the server's port is in the wrong VLAN: the link is up, and nothing arrives",
        zh="服务器的端口划错了 VLAN：链路正常，但收不到任何数据",
        symptom="lan-unreachable",
        mended_by=Repairer.ENGINEER,
    ),
    _drop_fault(
        "netdev frames",
        f"{PORT} meta length > 1400",
        name="big-packets-lost",
        en="the hospital's network drops the server's large packets (a wrong MTU)",
        zh="医院网络丢弃发往该服务器的大数据包（MTU 配置错误）",
        symptom="mtu-wrong",
        mended_by=Repairer.ENGINEER,
    ),
    *(
        _drop_fault(
            f"inet ring{ring}",
            f"{INPUT} udp dport {5405 + ring}",
            name=f"ring{ring}-blocked",
            en=f"a firewall on the server blocks the cluster's ring {ring}",
            zh=f"服务器上的防火墙阻断了集群的 {ring} 号心跳链路",
            symptom=f"ring-down:{ring}",
        )
        for ring in (0, 1)
    ),
    _drop_fault(
        "inet vote",
        f"{INPUT} tcp dport 5403",
        fits="emergency",
        name="third-vote-blocked",
        en="a firewall on the quorum device blocks the nodes",
        zh="仲裁服务器上的防火墙阻止了两个节点的连接",
        symptom="quorum-device-lost",
    ),
    _drop_fault(
        "inet management",
        f"{OUTPUT} tcp dport 443",
        name="bmc-blocked",
        en="a firewall on the server keeps it from reaching its partner's BMC",
        zh="服务器上的防火墙使其无法访问对方的 BMC",
        symptom="cannot-fence",
    ),
    _drop_fault(
        "inet web",
        f"{INPUT} tcp dport 80",
        fits="appserver",
        name="desks-blocked",
        en="a firewall on the application server blocks the clients",
        zh="应用服务器上的防火墙阻止了各窗口的访问",
        symptom="commit-fails",
    ),
    _drop_fault(
        "inet egress",
        f"{OUTPUT} tcp dport 1521",
        fits="appserver",
        name="database-blocked",
        en="a firewall keeps the application server from reaching the database",
        zh="防火墙使应用服务器无法访问数据库",
        symptom="commit-fails",
    ),
    _drop_fault(
        "inet zoning",
        f"{INPUT} tcp dport 4420",
        fits="controller",
        name="controller-zoned-out",
        en="a wrong zoning of the storage switches cuts the controller off",
        zh="存储交换机的分区配置有误，控制器被隔开",
        symptom="array-controller",
    ),
)
