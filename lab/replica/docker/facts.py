"""The servers' files and running settings, for comparison before and after a rehearsal."""

import re
import xml.etree.ElementTree as ET
from collections.abc import Callable, Collection
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from pathlib import Path

import docker
from docker.errors import DockerException, NotFound
from docker.models.containers import Container

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import LabError
from lab.core.topology import Host, Topology
from lab.replica.docker.array import FAILED, array_status
from lab.replica.docker.changes import find_files_differing_from_image, hash_with_salt, read_original_and_current
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.standby import read_status_of_both_sites
from lab.replica.docker.status import active_node
from lab.results.state_diff import DELETED, MISSING_CALLS, NOTE, UP
from lab.services.standby.broker import UNREACHABLE
from lab.services.standby.state import DR
from standin.api import missing_built_in

RELEASE = "/opt/his/lib"
CIB_FILE = "/var/lib/pacemaker/cib/cib.xml"
FIRST_BOOT = "first-boot"  # the id of the cluster properties that only a new replica has; see the role db_cluster
RUNNING_SETTINGS = Path(__file__).with_name("running_settings.sh")
SECRET = "?"  # a value that begins with this is stored as a hash
LINE_END = "\x1f"  # stands for a line break within a value
MOUNT = r"printf 'mount options\t%s\n' $(findmnt -no OPTIONS --target /opt/oracle/oradata/)"
PACEMAKER_NOTES = ("last-lrm-refresh", "dc-version", "have-watchdog", "cluster-infrastructure", "cluster-name")
# These switches stay in the configuration once used. The health checks read their effect.
VOLATILE = (*PACEMAKER_NOTES, "standby", "maintenance", "maintenance-mode", "target-role", "is-managed")
SWITCHED_BACK = re.compile(
    r"name=((standby|maintenance.*) value=(off|false)|target-role value=Started|is-managed value=true)"
)


def read_settings_of_all_components(client: docker.DockerClient, topology: Topology) -> dict[str, dict[str, str]]:
    """Read the current configuration of each server, the cluster, the array and the database instance.

    Return the settings by component name. A component that cannot be read is omitted.
    """
    readers: dict[str, Callable[[], dict[str, str]]] = {
        **{
            name: partial(_read_changed_files_and_settings, client, topology, host)
            for name, host in topology.hosts.items()
        },
        "cluster": partial(read_pacemaker_config, topology),
        "array": partial(_read_working_storage_paths, topology),
        "instance": lambda: _read_db_instance_settings(topology, topology.host(active_node(client, topology) or "")),
    }
    if topology.settings.standby:
        readers["standby"] = partial(_read_site_roles_and_properties, topology)
    facts = {}
    with ThreadPoolExecutor(4) as pool:
        for part, future in {part: pool.submit(read) for part, read in readers.items()}.items():
            with suppress(LabError, DockerException, OSError):
                facts[part] = future.result()
    return facts


def list_replica_components(topology: Topology) -> list[str]:
    """List the components whose configuration is read: all hosts, `cluster`, `array`, `instance`, any `standby`."""
    return [*topology.hosts, "cluster", "array", "instance", *(["standby"] if topology.settings.standby else [])]


def _read_site_roles_and_properties(topology: Topology) -> dict[str, str]:
    sites = read_status_of_both_sites(topology)
    facts = {f"site {site} as {status['role']}": UP for site, status in sites.items() if status["role"] != UNREACHABLE}
    return facts | {name: str(sites[DR].get(name)) for name in ("transport", "apply", "delay_s", "read_only")}


def _read_changed_files_and_settings(client: docker.DockerClient, topology: Topology, host: Host) -> dict[str, str]:
    container = client.containers.get(host.container)
    facts = find_files_differing_from_image(container)
    if not host.is_cold_spare:
        facts |= run_script_and_parse_settings(host, RUNNING_SETTINGS.read_text())
        has_own_instance = host.server_class in ("emergency", "standby")
        return facts | (_read_db_instance_settings(topology, host) if has_own_instance else {})
    with suppress(NotFound):
        archive, link = container.get_archive(RELEASE)
        b"".join(archive)
        facts["release"] = (link or {})["linkTarget"].rpartition("/")[2]
    return facts


def _read_db_instance_settings(topology: Topology, host: Host) -> dict[str, str]:
    facts = run_script_and_parse_settings(host, f"{MOUNT}; {CAPABILITIES[topology.settings.engine].show_settings}")
    if calls := facts.get(MISSING_CALLS):
        count, number = calls.split()
        facts[MISSING_CALLS] = f"{count} {missing_built_in(int(number))}"
    return facts


def run_script_and_parse_settings(host: Host, script: str) -> dict[str, str]:
    """Run a shell script on a server, and return its `name<tab>value` output lines as a dict.

    A value that begins with `?` is secret, and is replaced by its hash.
    """
    lines = run_in_container(host.container, ["bash", "-c", script]).stdout.splitlines()
    facts = (line.replace(LINE_END, "\n").partition("\t")[::2] for line in lines)
    return {name: hash_with_salt(value.encode()) if value.startswith(SECRET) else value for name, value in facts}


def _read_working_storage_paths(topology: Topology) -> dict[str, str]:
    array = array_status(topology)
    paths = (array.paths or {}).get(array.reserved_by, {})
    return {f"path by {path}": UP for path, state in paths.items() if state != FAILED}


def read_pacemaker_config(topology: Topology) -> dict[str, str]:
    """Read the nodes, resources, time-outs, constraints and fencing levels from Pacemaker's configuration."""
    node = topology.group("dbservers")[0]
    configuration = run_in_container(node.container, ["cibadmin", "--query", "--scope", "configuration"]).stdout
    return _list_pacemaker_settings(ET.fromstring(configuration))


def _list_pacemaker_settings(configuration: ET.Element, ignored: Collection[str] = VOLATILE) -> dict[str, str]:
    facts = {}
    for element in configuration.iter():
        values = [f"{name}={value}" for name, value in sorted(element.items()) if name not in ("id", "description")]
        if element.tag == "group":  # its members start in this order
            values += [member.attrib["id"] for member in element.findall("primitive")]
        if values and element.get("name") not in ignored:
            facts[f"{element.tag} {element.get('id')}"] = " ".join(values)
    return facts


def find_changes_since_build(client: docker.DockerClient, topology: Topology) -> dict[str, dict[str, str]]:
    """Return the files and the cluster's settings that differ from the servers' images, by server or `cluster`.

    No command runs on a server, so it may be off or frozen. What only runs in memory, and the data, are not seen.
    """
    changes: dict[str, dict[str, str]] = {}
    for host in topology.hosts.values():
        with suppress(DockerException, OSError, ET.ParseError):  # a reset must work in any state
            container = client.containers.get(host.container)
            files = find_files_differing_from_image(container)
            changes[host.name] = {name.removeprefix(NOTE): value for name, value in files.items()}
            if host.server_class == "dbserver":  # each node has a copy, and one of them may be out of date
                changes["cluster"] = changes.get("cluster", {}) | _find_changed_pacemaker_settings(container)
    return changes


def _find_changed_pacemaker_settings(node: Container) -> dict[str, str]:
    original, current = (
        _list_pacemaker_settings(ET.fromstring(cib)[0], PACEMAKER_NOTES)
        for cib in read_original_and_current(node, CIB_FILE)
    )
    changes = {}
    for name in original | current:
        value = current.get(name, DELETED)
        is_automatic = name.startswith(("node ", f"cluster_property_set {FIRST_BOOT}", f"nvpair {FIRST_BOOT}-"))
        if value != original.get(name) and not is_automatic and not SWITCHED_BACK.fullmatch(value):
            changes[name] = value
    return changes
