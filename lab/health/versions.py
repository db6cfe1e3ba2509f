"""The versions and time-outs on which a verdict rests, measured in the same way on a replica and on a real server."""

import re
from contextlib import suppress

from lab.health.check import RUNNING, HealthCheckAborted
from lab.health.checks.database import read_db_version_and_problems
from lab.health.server import HealthCheckTarget
from lab.health.targets import make_replica_health_check_targets
from lab.plan.production import ProductionServerSettings
from lab.provision.hospital import SiteReplica

TOTEM = "corosync-cmapctl runtime.config.totem"
VERSION = "dpkg-query -W -f '${Version}' %s 2>/dev/null || rpm -q --qf '%%{VERSION}' %s"


def get_inventory_timeouts(server_settings: ProductionServerSettings) -> dict[str, str]:
    """Return the time-outs that the inventory sets for a server, as a flat mapping from name to value.

    Nested cluster time-outs appear under their inner key, such as `token`.
    """
    groups = (value if isinstance(value, dict) else {name: value} for name, value in server_settings.timeouts.items())
    return {name: str(value).removesuffix(".0") for group in groups for name, value in group.items()}


def read_server_versions_and_timeouts(server: HealthCheckTarget) -> dict[str, str]:
    """Read a server's software versions and time-outs, and return them by name.

    Time-outs that cannot be read from the server are taken from the inventory.

    Raises:
        HealthCheckAborted: The server or its cluster cannot be queried.
    """
    description = server.described
    clustered = description.group == "dbservers" and description.cluster_resources
    packages = {*description.versions, *(("pacemaker", "corosync") if clustered else ())} - {"database"}
    values = get_inventory_timeouts(description) | {
        name: _read_package_version(server, name) for name in sorted(packages)
    }
    values |= {"database": version} if (version := read_db_version_and_problems(server)[0]) else {}
    return values | (_read_cluster_timeouts(server) if clustered else {})


def read_versions_and_timeouts_by_group(replica: SiteReplica) -> dict[str, dict[str, str]]:
    """Return the software versions and time-outs of each server group in the replica.

    A rehearsal stores these values, so that `lab ready` can later report servers that differ from them.
    """
    groups: dict[str, dict[str, str]] = {}
    for server in make_replica_health_check_targets(replica, replica.status(ask_servers=False)):
        if server.described.group in RUNNING:
            with suppress(HealthCheckAborted):  # the health checks report it
                groups.setdefault(server.described.group, {}).update(read_server_versions_and_timeouts(server))
    return groups


def _read_package_version(server: HealthCheckTarget, package: str) -> str:
    """Return an installed package's version, such as "2.1.5" for "1:2.1.5-1", or the text "missing"."""
    result = server.run(VERSION, package, package)
    return re.sub(r"^\d+:|-[^-]*$", "", result.stdout) if result.rc == 0 and result.stdout else "missing"


def _read_cluster_timeouts(server: HealthCheckTarget) -> dict[str, str]:
    """Read the current Corosync and Pacemaker time-outs from the server, and return them by name.

    Corosync's `token` and `consensus` are in milliseconds. The database's monitor interval and the
    fencing time-out are in seconds.
    """
    cluster, database = server.cluster_status_xml, server.described.cluster_resources[0]
    timings = dict(
        re.findall(r"totem\.(token|consensus) \(u32\) = (\d+)", server.read_command_output(TOTEM, root=True))
    )
    for node in server.active_database_nodes:
        if intervals_ms := server.list_monitor_intervals(database, node):
            timings["probe_interval"] = f"{intervals_ms[0] / 1000:g}"
    for options in cluster.findall("./summary/cluster_options[@stonith-timeout-ms]"):
        timings["stonith-timeout"] = f"{int(options.attrib['stonith-timeout-ms']) / 1000:g}"
    return timings
