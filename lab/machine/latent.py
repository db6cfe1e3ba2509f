"""Latent faults: what does no harm today, and spoils the next takeover or the next start."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from xml.etree import ElementTree as ET

from lab.machine.execution import run_in_container
from lab.machine.facts import CONFIGURATION, UP, server_facts
from lab.text import Text, labelled
from lab.topology import Host

UNITS = """
cd /etc/systemd/system
units=$({ find multi-user.target.wants sockets.target.wants timers.target.wants -type l -printf '%f\\n'; ls $0
  systemctl list-units --state=running,exited --plain --no-legend | cut -d' ' -f1; } | sort -u)
systemctl show $units -p Id,Type,RemainAfterExit,ActiveState,UnitFileState,MainPID \\
  -p NRestarts,InactiveExitTimestampMonotonic
echo; echo "Stopped=$(pgrep -d' ' --runstates T)"
"""
# What the fence agent would do first. `stonith_admin --query` exits with 0 even if the agent fails (Pacemaker 2.1.5).
BMC = """
value() { crm_resource --resource fence-$0 --get-parameter $1; }
user=$(value username) || exit 0  # the cluster is stopped
printf 'user = "%s:%s"' "$user" "$(bmc-password $0)" | curl --config - --fail --silent --connect-timeout 3 \\
  --cacert /etc/pacemaker/bmc-authority.pem "https://$(value ip)/redfish/v1/Systems/$0"
"""
# systemd restarts these unaided, so that nothing else shows a crash. It is named until `systemctl reset-failed`, or for
# CRASH_NAMED_S at most.
RESTARTED, CRASH_NAMED_S = ("ce@", "haproxy."), 600
HELD = "emergency-nightly.timer"  # stopped during every rehearsal, but never disabled
OWN = ("/etc/array/host.json", "/etc/haproxy/haproxy.cfg")  # these name the server itself
# XPath in Pacemaker's configuration -> what it means, with the attributes of the element that is found.
CLUSTER = {
    ".//nvpair[@name='no-quorum-policy'][@value='ignore']": Text(
        "the cluster ignores the quorum: in a split, both nodes would be fenced",
        "集群忽略法定票数：脑裂时两个节点都会被隔离",
    ),
    ".//nvpair[@name='stop-all-resources'][@value='true']": Text(
        "the cluster is told to stop all resources", "集群被设置为停止所有资源"
    ),
    ".//op[@enabled='false']": Text("the cluster's check {id} is switched off", "集群的检查 {id} 已关闭"),
    ".//rsc_location[@score='INFINITY']": Text(
        "{rsc} is pinned to {node}, and would move back there by itself", "{rsc} 被固定在 {node} 上，会自行切回"
    ),
}


def unit_concerns(host: Host) -> Iterator[str]:
    """Units that should run and do not, that have just crashed, or that would not run after a reboot. Raises
    LabError."""
    said = run_in_container(host.container, ["sh", "-c", UNITS, HELD], timeout=15).stdout
    return (labelled(host.name, text) for text in read_units(said))


def read_units(said: str) -> Iterator[str]:
    """The same in the output of UNITS."""
    *units, rest = (dict(line.split("=", 1) for line in block.splitlines()) for block in said.split("\n\n"))
    for unit in units:
        state = unit["UnitFileState"], unit["ActiveState"]
        if (unit.get("Type"), unit.get("RemainAfterExit")) == ("oneshot", "no"):
            continue
        if state == ("enabled", "inactive") and unit["Id"] != HELD:
            yield Text("{} is stopped", "{} 已停止").format(unit["Id"])
        if state == ("disabled", "active") or (state[0], unit["Id"]) == ("disabled", HELD):
            yield Text("{} does not start at boot", "{} 不会随开机启动").format(unit["Id"])
        if unit.get("MainPID") in rest["Stopped"].split():
            yield Text("{} hangs", "{} 已卡死").format(unit["Id"])
        if unit["Id"].startswith(RESTARTED) and int(unit["NRestarts"]):
            ago = time.monotonic() - int(unit["InactiveExitTimestampMonotonic"]) / 1e6  # containers have our clock
            if ago < CRASH_NAMED_S:
                yield Text(
                    "{} crashed {:.0f} s ago, and was restarted (restarts: {})",
                    "{} 在 {:.0f} 秒前崩溃，已自动重启（共 {} 次）",
                ).format(unit["Id"], ago, unit["NRestarts"])


def drift(twins: Sequence[Host]) -> Iterator[str]:
    """Where servers that stand in for each other are set up differently. Raises LabError."""
    first, *others = map(server_facts, twins)
    for twin, facts in zip(twins[1:], others, strict=True):
        differing = {
            name.removeprefix("mode of ")
            for name, value in first.items() ^ facts.items()
            if value != UP and name not in OWN and ".wants/" not in name and name != "release"  # told elsewhere
        }
        words = Text("{} differs between {} and {}", "{1} 与 {2} 的 {0} 不一致")
        for name in sorted(differing):
            yield words.format(Text("the time zone", "时区") if name == "time zone" else name, twins[0].name, twin.name)


def node_concerns(node: Host, partner: Host) -> Iterator[str]:
    """What would keep this node from hearing or fencing its partner. Raises LabError."""
    rings = run_in_container(node.container, ["corosync-cfgtool", "-s"], check=False)
    if rings.status:
        return
    for ring in rings.stdout.split("LINK ID ")[1:]:
        if "disconnected" in ring:
            yield Text("{}: the cluster's ring {} is down", "{}：集群的 {} 号心跳链路中断").format(node.name, ring[0])
    if run_in_container(node.container, ["sh", "-c", BMC, partner.name], check=False).status:
        yield Text(
            "{} could not fence {}: check the BMC, its password and its certificate",
            "{} 无法隔离 {}：请检查 BMC 及其密码和证书",
        ).format(node.name, partner.name)


def configuration_concerns(node: Host) -> Iterator[str]:
    """Switches of the cluster that `crm_mon` does not complain of. Raises LabError."""
    configuration = ET.fromstring(run_in_container(node.container, CONFIGURATION).stdout)
    return (text.format(**one.attrib) for path, text in CLUSTER.items() for one in configuration.findall(path))


def http_server_concerns(host: Host) -> Iterator[str]:
    """A running HAProxy keeps its old configuration, so a mistake shows only at its next start. Raises LabError."""
    if run_in_container(host.container, ["haproxy", "-c", "-f", OWN[1]], check=False).status:
        words = Text("{} has a mistake: the HttpServer would not start again", "{} 有误：HttpServer 将无法再次启动")
        yield labelled(host.name, words.format(OWN[1]))
