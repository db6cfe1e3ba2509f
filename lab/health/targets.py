"""The servers to check: the real ones over SSH, or a replica's."""

from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any

from testinfra.host import Host

from lab.core.errors import BadInput
from lab.core.settings import runs_root_folder
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.health.server import HealthCheckTarget
from lab.health.ssh import connect_over_ssh
from lab.plan import commands
from lab.plan.production import (
    TIMEOUT_SUFFIXES,
    ProductionServerSettings,
    default_production_inventory,
    read_production_inventory,
)
from lab.provision.hospital import SiteReplica
from lab.replica.docker.backend import LabBackend
from lab.replica.docker.servers import COPIES, ORADATA
from lab.replica.docker.standby import choose_site_to_serve_clients
from lab.replica.docker.status import LabStatus
from lab.replica.images.engines.registry import get_engine
from lab.results.metadata import RunMetadata
from lab.results.store import list_unverified_runs, read_stored_runs
from lab.results.verdict import Outcome
from lab.services.standby.state import DR

Runs = Mapping[str, RunMetadata]
RECORD = f"{COPIES}/copies.json"
SAME_FILES = """/etc/array /etc/corosync /etc/default /etc/haproxy/errors /etc/his /etc/lab-engine.env
/etc/lab-storage.json /etc/pacemaker /etc/systemd/system /usr/lib/ocf/resource.d/lab /usr/local/bin /usr/local/sbin
/usr/sbin/fence_lab_bmc /usr/sbin/fence_lab_storage /usr/sbin/fence_redfish /etc/lab-standby"""
FENCE_TEST = ShellScript(__file__, "fence_test.sh")


def find_last_passed_rehearsals() -> Runs:
    """Return the `run.json` data of each recovery procedure's last successful rehearsal, by procedure id."""
    passed: dict[str, RunMetadata] = {}
    newest_first = reversed(list_unverified_runs(runs_root_folder()))
    for stored in read_stored_runs(run.path for run in newest_first if run.run.procedure not in passed):
        if stored.verdict and stored.verdict.verdict is Outcome.PASS:
            passed[stored.run.procedure] = stored.run
    return passed


@contextmanager
def connect_production_servers(inventory: Path | None) -> Iterator[list[HealthCheckTarget]]:
    """Yield the production servers with SSH connections, and close the connections afterwards.

    If `inventory` is None, the default production inventory is used.

    Raises:
        BadInput: The inventory is missing or invalid.
    """
    if not (place := inventory or default_production_inventory()):
        raise BadInput(
            _("Your servers are not described yet"), todo=_("See docs/how-to/real-servers.md, or add --replica")
        )
    rehearsed, servers = find_last_passed_rehearsals(), list[HealthCheckTarget]()
    with ExitStack() as stack:
        for description in read_production_inventory(place):
            servers.append(
                HealthCheckTarget(description, stack.enter_context(connect_over_ssh(description)), servers, rehearsed)
            )
        yield servers


def make_replica_health_check_targets(
    replica: SiteReplica, status: LabStatus, last_passed_runs: Runs | None = None
) -> list[HealthCheckTarget]:
    """Create a `HealthCheckTarget` for each server of the replica, so that health checks can run on it.

    Each object also receives the problems that `status` already lists for that server.
    """
    servers: list[HealthCheckTarget] = []
    dr_is_primary = choose_site_to_serve_clients(status.sites) == DR
    for values in _replica_inventory_entries(replica, dr_is_primary):
        external = tuple(problem for problem in status.problems if problem.host == values["name"])
        host = Host(LabBackend(values["ansible_host"]))
        described = ProductionServerSettings(**values)
        in_primary_site = replica.topology.host(described.name).is_in_second_site == dr_is_primary
        servers.append(
            HealthCheckTarget(described, host, servers, last_passed_runs or {}, replica, external, in_primary_site)
        )
    return servers


def _replica_inventory_entries(replica: SiteReplica, dr_is_primary: bool) -> Iterator[dict[str, Any]]:
    secrets, containers = replica.secrets, commands.replica_command_formatters(replica.settings)
    address = replica.topology.service_addresses["db_vip"]
    if dr_is_primary:  # over this network, it also answers while it is restricted
        address = replica.topology.group("standby")[0].addresses["management"]
    dsn = f"{address}/{get_engine(replica.settings.engine).service}"
    for host in replica.topology.hosts.values():
        values = {"name": host.name, "group": host.groups[0], "ansible_host": host.container, "units": ["*"]}
        if "bmc" not in host.vars:
            yield values
            continue
        database = {"dsn": dsn, "user": "system", "accounts": [replica.database.account[0]]}
        partner = next(node.name for node in replica.topology.group("dbservers") if node is not host)
        yield values | {
            "timeouts": {name: value for name, value in host.vars.items() if name.endswith(TIMEOUT_SUFFIXES)},
            "passwords": {"bmc": secrets["bmc_passwords"][host.name], "database": secrets["oracle_password"]},
            "bmc": containers[host.name].bmc,
            "bmc_authority": replica.settings.bmc_ca_file,
            "fence_test": FENCE_TEST.command(partner),
            "same_files": SAME_FILES.split(),
            "database": database if "dbservers" in host.groups else None,
            "data": ORADATA,
            "backup": {"files": "/opt/oracle/admin/dpdump/*.dmp"},
            "nightly_copy": {"files": RECORD, "log": RECORD, "success": '"alarm": null'},
        }
