"""The database clients through which a run's workload goes, and their time-outs."""

from __future__ import annotations

import re
from contextlib import suppress

from lab.core.errors import LabError
from lab.replica.site.database import SiteDatabase
from lab.replica.site.hospital import SiteReplica
from lab.replica.workload.config import RateAndTimeouts
from lab.results.metadata import DatabaseClient
from lab.services.dbclient.settings import HisSettings


def read_database_clients(replica: SiteReplica, pace: RateAndTimeouts) -> list[DatabaseClient]:
    """Return the workload's clients. A site with SQL operations and an application has two."""
    hospital = replica.database
    if not isinstance(hospital, SiteDatabase):
        return [_read_sample_client(replica, host.name) for host in replica.topology.group("appservers")]
    clients = []
    if hospital.site.sql_operations:
        timeouts_s = {
            "call_timeout": HisSettings.call_timeout,
            "connect_timeout": HisSettings.connect_timeout,
            "request_timeout": pace.sql_request_timeout,
        }
        if hospital.logon_config:
            timeouts_s["transport_connect_timeout"] = hospital.logon_config["timeout_s"]
        clients.append(DatabaseClient(is_site_application=False, timeouts_s=timeouts_s))
    if hospital.site.has_http_operations:
        clients.append(DatabaseClient(is_site_application=True))
    return clients


def _read_sample_client(replica: SiteReplica, server: str) -> DatabaseClient:
    """Read the time-outs from the server, because the inventory or a change may have replaced the defaults."""
    timeouts_s = {}
    with suppress(LabError, OSError, ValueError):  # the report then says that they are not known
        text = replica.exec(server, ["cat", "/etc/his/ce.env"]).stdout
        for name, seconds in re.findall(r"(?m)^HIS_(\w+_TIMEOUT)=(.+)", text):
            timeouts_s[name.lower()] = float(seconds)
        if match := re.search(r"TRANSPORT_CONNECT_TIMEOUT=([\d.]+)(ms)?\)", text):
            timeouts_s["transport_connect_timeout"] = float(match[1]) / (1000 if match[2] else 1)
    return DatabaseClient(is_site_application=False, timeouts_s=timeouts_s)
