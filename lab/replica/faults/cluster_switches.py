"""Faults in which a Pacemaker setting was changed for maintenance and never restored."""

from typing import Any

from lab.core.text import _
from lab.replica.faults.shell import ShellFault


def _make_cluster_fault(**fields: Any) -> ShellFault:
    return ShellFault(fits=("dbserver",), cluster=True, **fields)


def _make_crm_attribute_fault(selector_options: str, value: str, healed_value: str = "", **fields: Any) -> ShellFault:
    """Define a fault that sets a Pacemaker attribute to `value` with the command `crm_attribute`.

    `selector_options` holds the command options that select the attribute. Healing the fault sets the attribute to
    `healed_value`, or deletes the attribute if `healed_value` is empty.
    """
    tool = f"crm_attribute {selector_options}"
    back = f"--update {healed_value}" if healed_value else "--delete"
    return _make_cluster_fault(
        inject=f"{tool} --update {value}", heal=f"{tool} {back}", shows=f"{tool} --query | grep value={value}", **fields
    )


def _make_meta_attribute_fault(resource: str, attribute: str, value: str, **fields: Any) -> ShellFault:
    """Make a fault that sets a resource's meta-attribute."""
    tool = f"crm_resource --resource {resource} --meta"
    return _make_cluster_fault(
        inject=f"{tool} --set-parameter {attribute} --parameter-value {value}",
        heal=f"{tool} --delete-parameter {attribute}",
        shows=f"{tool} --get-parameter {attribute} | grep -x {value}",
        **fields,
    )


def _make_location_constraint_fault(constraint: str, score: str, **fields: Any) -> ShellFault:
    """Define a fault that adds a Pacemaker location constraint with the id `constraint`.

    Depending on `score`, the constraint forces the database onto a node or bans it from that node.
    """
    xml = f"<rsc_location id='{constraint}' rsc='g-db' role='Started' node='$node' score='{score}'/>"
    return _make_cluster_fault(
        inject=f'cibadmin --create --scope constraints --xml-text "{xml}"',
        heal="crm_resource --resource g-db --clear --node $node",
        shows=f'cibadmin --query --scope constraints | grep "{constraint}.*$node"',
        **fields,
    )


MONITORS = ("database-monitor", "database-monitor-again")
FAULTS = (
    _make_crm_attribute_fault(
        "--type crm_config --name maintenance-mode",
        "true",
        name="maintenance-mode",
        description=_("the cluster was left in maintenance mode: it manages no resources"),
        symptom="maintenance-mode",
    ),
    _make_crm_attribute_fault(
        "--node $node --name standby",
        "on",
        name="node-standby",
        description=_("the server was left in standby: the cluster starts nothing on it"),
        symptom="node-state:standby",
    ),
    _make_crm_attribute_fault(
        "--node $node --name maintenance",
        "on",
        name="node-maintenance",
        description=_("the server was left in maintenance: the cluster manages no resources on it"),
        symptom="node-state:maintenance",
    ),
    _make_crm_attribute_fault(
        "--type crm_config --name no-quorum-policy",
        "ignore",
        "stop",
        name="quorum-ignored",
        description=_("the cluster was told to ignore the quorum"),
        symptom="quorum-ignored",
    ),
    _make_crm_attribute_fault(
        "--type crm_config --name stonith-enabled",
        "false",
        "true",
        name="fencing-off",
        description=_("fencing was switched off for a repair, and not on again"),
        symptom="fencing-off",
    ),
    _make_crm_attribute_fault(
        "--type crm_config --name stop-all-resources",
        "true",
        name="resources-stopped",
        description=_("the cluster was told to stop all resources"),
        symptom="all-stopped",
    ),
    _make_meta_attribute_fault(
        "database",
        "is-managed",
        "false",
        name="database-unmanaged",
        description=_("the database was left unmanaged by the cluster after a patch"),
        symptom="resource-unmanaged:database",
    ),
    _make_meta_attribute_fault(
        "database",
        "target-role",
        "Stopped",
        name="database-disabled",
        description=_("the cluster was told to keep the database stopped"),
        symptom="resource-stopped:database",
    ),
    _make_meta_attribute_fault(
        "vip",
        "target-role",
        "Stopped",
        name="address-disabled",
        description=_("the cluster was told to keep the service address down"),
        symptom="resource-stopped:vip",
    ),
    _make_meta_attribute_fault(
        "scan-listener",
        "target-role",
        "Stopped",
        name="scan-listeners-disabled",
        description=_("the cluster was told to keep the SCAN listeners stopped: only new logons fail"),
        symptom="resource-stopped:scan-listener*",
    ),
    _make_meta_attribute_fault(
        "fence-$node",
        "target-role",
        "Stopped",
        name="fence-device-disabled",
        description=_("the device that fences the server was disabled"),
        symptom="resource-stopped:fence-*",
    ),
    _make_location_constraint_fault(
        "cli-ban-g-db-on-$node",
        "-INFINITY",
        name="database-banned",
        description=_("a ban keeps the database off the server"),
        symptom="resource-banned:g-db",
    ),
    _make_location_constraint_fault(
        "cli-prefer-g-db",
        "INFINITY",
        name="database-pinned",
        description=_("the database was moved to the server, and the constraint was left behind"),
        symptom="resource-pinned:g-db",
    ),
    _make_cluster_fault(
        name="monitor-off",
        description=_("the cluster's check of the database was switched off"),
        symptom="monitor-off:database",
        inject="\n".join(f"""cibadmin --modify --xml-text '<op id="{op}" enabled="false"/>'""" for op in MONITORS),
        heal="\n".join(
            f"op=$(cibadmin --query --xpath \"//op[@id='{op}']\")\n"
            'cibadmin --replace --xml-text "${op/ enabled=\\"false\\"/}"'
            for op in MONITORS
        ),
        shows="cibadmin --query --scope resources | grep 'database-monitor.*enabled=\"false\"'",
    ),
)
