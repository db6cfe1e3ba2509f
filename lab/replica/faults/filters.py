"""Faults that drop packets while the link is up: firewalls and faulty switch ports."""

from typing import Any

from lab.core.text import _
from lab.replica.faults.fault import RepairerRole
from lab.replica.faults.shell import ShellFault

INPUT, OUTPUT = "type filter hook input priority 0; iif != lo", "type filter hook output priority 0; oif != lo"
PORT = "type filter hook ingress device $device priority 0;"  # before anything on the server sees a packet
DEVICE = "device=$(ip -o addr show to $address | cut -d' ' -f2)"


def make_packet_drop_fault(
    table: str, *chains: str, fits: str = "dbserver", setup_script: str = DEVICE, **fields: Any
) -> ShellFault:
    """Define a fault that drops network packets with nftables firewall rules.

    `table` names the nftables table to create. Each item of `chains` selects packets to drop.
    `fits` is the type of server that can have the fault. `setup_script` sets the shell variables in `chains`.
    """
    rules = " ".join(f"chain c{number} {{ {chain} drop; }};" for number, chain in enumerate(chains))
    return ShellFault(
        inject=f'{setup_script}; nft "table {table} {{ {rules} }}"',
        heal=f'nft "add table {table}; delete table {table}"',
        shows=f"nft list table {table} | grep drop",
        fits=(fits,),
        **fields,
    )


FAULTS = (
    make_packet_drop_fault(
        "inet baseline",
        f"{INPUT} tcp dport 1521",
        f"{OUTPUT} tcp dport 1521",
        name="port-blocked",
        description=_("a firewall on the server closes the database's port, in both directions"),
        symptom="port-blocked",
    ),
    make_packet_drop_fault(
        "inet allowlist",
        f"{INPUT} tcp dport 1521 ip saddr {{ $pair }}",
        name="port-restricted",
        description=_("a firewall opens the database's port to its clients, but not to the other database server"),
        symptom="node-gets-no-answer",
    ),
    make_packet_drop_fault(
        "inet tracking",
        f"{INPUT} iifname $device tcp flags & (syn | ack) == syn",
        name="connections-full",
        description=_("the server takes no new connections, as when its connection table is full"),
        symptom="port-blocked",
    ),
    *(
        make_packet_drop_fault(
            f"netdev loss{share}",
            f"{PORT} numgen random mod 100 < {share}",
            name=f"packet-loss-{share}",
            description=_("the server's port on the hospital's network loses {} % of its packets").format(share),
            symptom="packet-loss",
            mended_by=RepairerRole.ENGINEER,
        )
        for share in (20, 40)
    ),
    make_packet_drop_fault(
        "netdev segment",
        PORT,
        name="wrong-vlan",
        description=_("the server's port is in the wrong VLAN: the link is up, and nothing arrives"),
        symptom="lan-unreachable",
        mended_by=RepairerRole.ENGINEER,
    ),
    make_packet_drop_fault(
        "netdev frames",
        f"{PORT} meta length > 1400",
        name="big-packets-lost",
        description=_("the hospital's network drops the server's large packets (a wrong MTU)"),
        symptom="mtu-wrong",
        mended_by=RepairerRole.ENGINEER,
    ),
    *(
        make_packet_drop_fault(
            f"inet ring{ring}",
            f"{INPUT} udp dport {5405 + ring}",
            name=f"ring{ring}-blocked",
            description=_("a firewall on the server blocks the cluster's ring {}").format(ring),
            symptom=f"ring-down:{ring}",
        )
        for ring in (0, 1)
    ),
    make_packet_drop_fault(
        "inet vote",
        f"{INPUT} tcp dport 5403",
        fits="emergency",
        name="third-vote-blocked",
        description=_("a firewall on the quorum device blocks the nodes"),
        symptom="quorum-device-lost",
    ),
    make_packet_drop_fault(
        "inet management",
        f"{OUTPUT} tcp dport 443",
        name="bmc-blocked",
        description=_("a firewall on the server keeps it from reaching its partner's BMC"),
        symptom="cannot-fence",
    ),
    make_packet_drop_fault(
        "inet web",
        f"{INPUT} tcp dport 80",
        fits="appserver",
        name="desks-blocked",
        description=_("a firewall on the application server blocks the clients"),
        symptom="commit-fails",
    ),
    make_packet_drop_fault(
        "inet egress",
        f"{OUTPUT} tcp dport 1521",
        fits="appserver",
        name="database-blocked",
        description=_("a firewall keeps the application server from reaching the database"),
        symptom="commit-fails",
    ),
    make_packet_drop_fault(
        "inet zoning",
        f"{INPUT} tcp dport 4420",
        fits="controller",
        name="controller-zoned-out",
        description=_("a wrong zoning of the storage switches cuts the controller off"),
        symptom="array-controller",
    ),
)
