"""The groups in which the instructor's page offers the faults."""

from collections.abc import Iterable

from lab.core.text import Text, _
from lab.replica.faults import (
    address_conflict,
    cluster_switches,
    cut_networks,
    drift,
    filters,
    nightly_copy,
    node_parts,
    rac,
    standby,
    switchover,
)
from lab.replica.faults.catalogue import list_module_faults
from lab.replica.faults.fault import Fault

ANY_SERVER = _("Power and whole server")
# A fault of these modules belongs to their topic. Every other one, a site's too, belongs to its class of server.
MODULES_BY_TOPIC = {
    _("Cables and firewalls"): (cut_networks, filters, address_conflict),
    _("Cluster", context="group of faults"): (cluster_switches, node_parts, switchover),
    _("SCAN, VIPs and connect strings"): (rac,),
    _("Configuration drift"): (drift,),
    _("Nightly copy", context="group of faults"): (nightly_copy,),
    _("Standby"): (standby,),
}
DISK_ARRAY = _("Disk array", context="group of faults")
GROUP_BY_SERVER_CLASS = {
    "dbserver": _("Database servers", context="group of faults"),
    "appserver": _("Application servers", context="group of faults"),
    "controller": DISK_ARRAY,
    "disk": DISK_ARRAY,
    "emergency": _("Emergency server"),
    "standby": _("Standby"),
    "bmc": _("Remote power switch"),
}


def group_faults(faults: Iterable[Fault]) -> dict[Text, list[Fault]]:
    """Return the faults by the title of their group. Empty groups are left out."""
    topics: dict[str, Text] = {}
    for topic, modules in MODULES_BY_TOPIC.items():
        for module in modules:
            topics |= {fault.name: topic for fault in list_module_faults(module)}
    titles = (ANY_SERVER, *GROUP_BY_SERVER_CLASS.values(), *MODULES_BY_TOPIC)
    groups: dict[Text, list[Fault]] = {title: [] for title in titles}
    for fault in faults:
        by_class = GROUP_BY_SERVER_CLASS.get(fault.fits[0], ANY_SERVER) if fault.fits else ANY_SERVER
        groups[topics.get(fault.name, by_class)].append(fault)
    return {title: members for title, members in groups.items() if members}
