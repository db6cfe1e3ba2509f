"""The environment of a run: package versions, the machine, this checkout, and the workload's database clients."""

import os
import platform
import re
import subprocess
from contextlib import suppress
from functools import cache
from importlib.metadata import PackageNotFoundError, version

from lab.core.errors import LabError
from lab.core.settings import DISTRIBUTION, IS_INSTALLED, PROJECT
from lab.core.text import _
from lab.provision.database import SiteDatabase
from lab.provision.hospital import SiteReplica
from lab.results.metadata import DatabaseClient
from lab.services.dbclient.settings import HisSettings
from lab.workload.config import RateAndTimeouts

PACKAGES = ("lab", "ansible-core", "oracledb", "docker")


@cache
def package_versions() -> dict[str, str]:
    """Return the versions of Python and the main packages, by name."""
    numbers = {"python": platform.python_version()}
    for name in PACKAGES:
        try:
            numbers[name] = version(DISTRIBUTION if name == "lab" else name)
        except PackageNotFoundError:
            numbers[name] = "not installed"
    return numbers


def describe_machine() -> str:
    """Describe this machine, such as `2 processors, 24 GiB`."""
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    return _("{} processors, {:.0f} GiB").format(os.cpu_count(), memory)


def read_git_state() -> dict[str, str | bool]:
    """Return the current commit and whether there are uncommitted changes; empty outside a checkout."""
    if IS_INSTALLED:  # the Python environment may lie in another project's repository
        return {}
    try:
        commit = _run_git("rev-parse", "HEAD")
        return {"commit": commit, "changed": bool(_run_git("status", "--porcelain"))}
    except OSError, subprocess.SubprocessError:
        return {}


def _run_git(*args: str) -> str:
    process = subprocess.run(["git", "-C", str(PROJECT), *args], capture_output=True, text=True, timeout=20, check=True)
    return process.stdout.strip()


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
