"""The servers that a runbook's command is for, in the replica and in production."""

import re
from collections.abc import Iterable, Sequence
from functools import cache
from typing import Protocol

from lab.core.settings import LabSettings
from lab.core.topology import Host, read_topology

PART_OF_GROUP = re.compile(r"(.+)\[(\d+)(:?)\]")


class GroupMember(Protocol):
    """A server of an inventory."""

    @property
    def name(self) -> str:
        """Its name in the inventory."""

    @property
    def groups(self) -> tuple[str, ...]:
        """The groups that contain it."""


@cache
def list_replica_servers() -> list[Host]:
    """List the servers that every replica has, with those of the second site."""
    return list(read_topology(LabSettings()).all_hosts.values())


def name_replica_servers(patterns: Iterable[str]) -> list[str]:
    """Return the names of the replica's servers that these patterns select. One that selects none is kept as it is."""
    names = []
    for pattern in patterns:
        names += [server.name for server in select_servers(pattern, list_replica_servers())] or [pattern]
    return names


def select_servers[Server: GroupMember](pattern: str, servers: Sequence[Server]) -> list[Server]:
    """Return the servers that a pattern selects, in the inventory's order.

    A pattern is a group, a part of one as in Ansible (`dbservers[0]`, `dbservers[1:]`), or a server's name.
    Where production has its own names, a name of the replica selects the server at the same position of its group.
    """
    if part := PART_OF_GROUP.fullmatch(pattern):
        first = int(part[2])
        return select_servers(part[1], servers)[first : None if part[3] else first + 1]
    group_by_name = {host.name: host.groups[0] for host in list_replica_servers()}
    if pattern in group_by_name.values():  # a node that the hospital calls `standby` is not that group
        return [server for server in servers if pattern in server.groups]
    if selected := [server for server in servers if pattern in (server.name, *server.groups)]:
        return selected
    if group := group_by_name.get(pattern):
        position = name_replica_servers([group]).index(pattern)
        counterparts = select_servers(f"{group}[{position}]", servers)
        return [server for server in counterparts if server.name not in group_by_name]
    return []
