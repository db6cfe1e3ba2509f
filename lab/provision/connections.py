"""Where the replica's database runs now, and connections to it with Oracle's driver."""

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any

import oracledb

from lab.core.errors import ServiceFailedPermanently
from lab.core.topology import Host
from lab.provision.hospital import HospitalDatabase, SiteReplica, make_hospital_database
from lab.replica.docker.containers import find_container
from lab.replica.docker.execution import find_container_id_by_pid
from lab.replica.docker.standby import DATABASE_GROUPS, find_primary_site
from lab.replica.faults.processes import PROC, database_process_pattern, read_process_command_line
from lab.replica.handle import Replica
from lab.replica.images.golden import find_schema_owner
from lab.services.standby.state import DR, MAIN

# Keep-alives, in minutes: without them, a long call waits for ever if the service address moves meanwhile.
DIALLING: dict[str, Any] = {"tcp_connect_timeout": 3, "expire_time": 1}
LOGON_DENIED = ("ORA-01017", "ORA-01045", "ORA-28000", "ORA-28001")  # waiting does not help


def connect_as_schema_owner(replica: SiteReplica, dsn: str = "") -> oracledb.Connection:
    """Connect to the main database, or to `dsn`, as the schema's owner. Raises oracledb.Error."""
    owner, password = replica.database.account
    return oracledb.connect(user=owner, password=password, dsn=dsn or replica.database.dsn, **DIALLING)


def connect_as_system(replica: SiteReplica, dsn: str = "") -> oracledb.Connection:
    """Connect to the main database, or to `dsn`, as SYSTEM."""
    password = replica.secrets["oracle_password"]
    return oracledb.connect(user="system", password=password, dsn=dsn or replica.database.dsn, **DIALLING)


def set_own_passwords(replica: SiteReplica) -> bool:
    """Give the accounts of the initial database the lab's passwords, and return True. Raises on a failure."""
    node, owner = replica.find_active_node() or "", find_schema_owner(replica.topology)
    replica.exec(node, ["resetPassword"], timeout=60, stdin=replica.secrets["oracle_password"] + "\n")
    with connect_as_system(replica) as connection, connection.cursor() as cursor:
        cursor.execute(f'ALTER USER {owner} IDENTIFIED BY "{replica.secrets["his_password"]}"')
        cursor.execute(f"ALTER USER {owner} ACCOUNT UNLOCK")  # the application has been trying its password
    return True


@contextmanager
def stop_on_denied_logon() -> Iterator[None]:
    """Raise ServiceFailedPermanently, which ends any wait, if the database rejects an account in this block."""
    try:
        yield
    except oracledb.Error as error:
        if str(error).startswith(LOGON_DENIED):
            raise ServiceFailedPermanently(str(error).splitlines()[0]) from None
        raise


def dsn_on_management_network(replica: SiteReplica, host: Host) -> str:
    """Return the connect string of a server's database on the management network.

    It also works while the database is in restricted mode, which keeps the clients out.
    """
    return f"{host.addresses['management']}:{replica.database.dsn.partition(':')[2]}"


def find_dsn_of_site(replica: SiteReplica, site: str) -> str:
    """Return the connect string, on the management network, of the server that runs a site's database now."""
    hosts = replica.topology.group(DATABASE_GROUPS[site])
    running = find_nodes_running_database(replica) if site == MAIN else ()
    return dsn_on_management_network(replica, next((host for host in hosts if host.name in running), hosts[0]))


def find_primary_database(replica: SiteReplica) -> HospitalDatabase:
    """Return the database that is the primary now. After a procedure that failed, it may be the second site's."""
    if find_primary_site(replica.topology) == DR:
        return make_hospital_database(replica, find_dsn_of_site(replica, DR))
    return replica.database


def find_nodes_running_database(replica: Replica) -> tuple[str, ...]:
    """Return the nodes that have a database process now, even a stopped or frozen one."""
    return DatabaseProcessScanner(replica).find_nodes_running_database()


class DatabaseProcessScanner:
    """A scanner that reads this machine's /proc to find out which nodes run database processes.

    It does not ask Docker, because Docker blocks queries about a container that is starting.
    """

    def __init__(self, replica: Replica, groups: Iterable[str] = ("dbservers",)) -> None:
        hosts = (host for group in groups for host in replica.topology.group(group))
        servers = {host.name: find_container(replica.client, host.container) for host in hosts}
        self._hosts = {container.id: name for name, container in servers.items() if container is not None}
        self._pattern = database_process_pattern(replica.settings.engine)
        self._containers: dict[int, str] = {}  # of every process of the machine at the last sample

    def find_nodes_running_database(self) -> tuple[str, ...]:
        """Return the nodes that have a database process now, even a stopped or frozen one."""
        cached = self._containers
        processes = [int(name) for name in os.listdir(PROC) if name.isdigit()]
        self._containers = {pid: cached[pid] if pid in cached else find_container_id_by_pid(pid) for pid in processes}
        running = {
            container
            for pid, container in self._containers.items()
            if container in self._hosts and self._pattern.search(read_process_command_line(pid))
        }
        return tuple(name for container, name in self._hosts.items() if container in running)
