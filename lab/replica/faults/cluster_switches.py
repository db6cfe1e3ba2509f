"""Faults in which a Pacemaker setting was changed for maintenance and never restored."""

from __future__ import annotations

from typing import Any

from lab.replica.faults.shell import ShellFault


def _cluster_fault(**fields: Any) -> ShellFault:
    return ShellFault(fits=("dbserver",), cluster=True, **fields)


def _attribute(where: str, value: str, usual: str = "", **fields: Any) -> ShellFault:
    """Make a fault that sets a cluster or node attribute. `usual` is its configured value, if any."""
    tool = f"crm_attribute {where}"
    back = f"--update {usual}" if usual else "--delete"
    return _cluster_fault(
        inject=f"{tool} --update {value}", heal=f"{tool} {back}", shows=f"{tool} --query | grep value={value}", **fields
    )


def _meta(resource: str, attribute: str, value: str, **fields: Any) -> ShellFault:
    """Make a fault that sets a resource's meta-attribute."""
    tool = f"crm_resource --resource {resource} --meta"
    return _cluster_fault(
        inject=f"{tool} --set-parameter {attribute} --parameter-value {value}",
        heal=f"{tool} --delete-parameter {attribute}",
        shows=f"{tool} --get-parameter {attribute} | grep -x {value}",
        **fields,
    )


def _constraint(constraint: str, score: str, **fields: Any) -> ShellFault:
    """Make a fault that adds a location constraint with this id, as `crm_resource --ban` or `--move` does."""
    xml = f"<rsc_location id='{constraint}' rsc='g-db' role='Started' node='$node' score='{score}'/>"
    return _cluster_fault(
        inject=f'cibadmin --create --scope constraints --xml-text "{xml}"',
        heal="crm_resource --resource g-db --clear --node $node",
        shows=f'cibadmin --query --scope constraints | grep "{constraint}.*$node"',
        **fields,
    )


MONITOR = '<op id="database-monitor" enabled="false"/>'
FAULTS = (
    _attribute(
        "--type crm_config --name maintenance-mode",
        "true",
        name="maintenance-mode",
        en="the cluster was left in maintenance mode: it manages no resources",
        zh="集群被留在维护模式，不再管理任何资源",
        symptom="maintenance-mode",
    ),
    _attribute(
        "--node $node --name standby",
        "on",
        name="node-standby",
        en="the server was left in standby: the cluster starts nothing on it",
        zh="服务器被留在 standby 状态，集群不会在其上启动资源",
        symptom="node-state:standby",
    ),
    _attribute(
        "--node $node --name maintenance",
        "on",
        name="node-maintenance",
        en="the server was left in maintenance: the cluster manages no resources on it",
        zh="服务器被留在维护状态，集群不再管理其上的资源",
        symptom="node-state:maintenance",
    ),
    _attribute(
        "--type crm_config --name no-quorum-policy",
        "ignore",
        "stop",
        name="quorum-ignored",
        en="the cluster was told to ignore the quorum",
        zh="集群被设置为忽略法定票数",
        symptom="quorum-ignored",
    ),
    _attribute(
        "--type crm_config --name stonith-enabled",
        "false",
        "true",
        name="fencing-off",
        en="fencing was switched off for a repair, and not on again",
        zh="隔离（fencing）在维修时被关闭，之后没有恢复",
        symptom="fencing-off",
    ),
    _attribute(
        "--type crm_config --name stop-all-resources",
        "true",
        name="resources-stopped",
        en="the cluster was told to stop all resources",
        zh="集群被设置为停止所有资源",
        symptom="all-stopped",
    ),
    _meta(
        "database",
        "is-managed",
        "false",
        name="database-unmanaged",
        en="the database was left unmanaged by the cluster after a patch",
        zh="数据库为打补丁而脱离了集群管理，之后没有恢复",
        symptom="resource-unmanaged:database",
    ),
    _meta(
        "database",
        "target-role",
        "Stopped",
        name="database-disabled",
        en="the cluster was told to keep the database stopped",
        zh="集群被设置为不启动数据库",
        symptom="resource-stopped:database",
    ),
    _meta(
        "vip",
        "target-role",
        "Stopped",
        name="address-disabled",
        en="the cluster was told to keep the service address down",
        zh="集群被设置为不启用服务地址",
        symptom="resource-stopped:vip",
    ),
    _meta(
        "fence-$node",
        "target-role",
        "Stopped",
        name="fence-device-disabled",
        en="the device that fences the server was disabled",
        zh="用于隔离这台服务器的隔离设备被禁用",
        symptom="resource-stopped:fence-*",
    ),
    _constraint(
        "cli-ban-g-db-on-$node",
        "-INFINITY",
        name="database-banned",
        en="a ban keeps the database off the server",
        zh="一条禁止规则使数据库无法在这台服务器上运行",
        symptom="resource-banned:g-db",
    ),
    _constraint(
        "cli-prefer-g-db",
        "INFINITY",
        name="database-pinned",
        en="the database was moved to the server, and the constraint was left behind",
        zh="数据库被切换到这台服务器后，位置约束没有清除",
        symptom="resource-pinned:g-db",
    ),
    _cluster_fault(
        name="monitor-off",
        en="the cluster's check of the database was switched off",
        zh="集群对数据库的检查被关闭",
        symptom="monitor-off:database-monitor",
        inject=f"cibadmin --modify --xml-text '{MONITOR}'",
        heal="op=$(cibadmin --query --xpath \"//op[@id='database-monitor']\")\n"
        'cibadmin --replace --xml-text "${op/ enabled=\\"false\\"/}"',
        shows="cibadmin --query --scope resources | grep 'database-monitor.*enabled=\"false\"'",
    ),
)
