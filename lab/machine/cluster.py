"""The cluster of database servers, as its own nodes see it."""

from __future__ import annotations

import re
from xml.etree import ElementTree as ET

from lab.errors import LabError
from lab.machine.execution import run_in_container
from lab.terms import term
from lab.text import Text, labelled
from lab.topology import Host

PAIR = 2
VOTES = re.compile(r"^(Nodes|Expected votes|Total votes): +(\d+)", re.M)
NO_FENCING = Text("fencing is switched off", "隔离（fencing）已关闭")
SERVICE = ("storage", "database", "vip")  # what the cluster must have in hand
# How the lines of `lab-engine ready` begin, a shell script of the role db_engine.
ENGINE_CONCERNS = (
    Text("the program that starts the database is missing: ", "缺少启动数据库的程序："),
    Text("the database's port is taken by ", "数据库的端口被占用："),
    Text("the storage cannot be reached:", "存储连不上："),
)
NOT_CONNECTED = 102  # crm_mon's exit status
STOPPED = Text("the cluster is stopped", "集群已停止")
ALL_STOPPED = Text(
    "the cluster is stopped on both database servers: run `systemctl start corosync pacemaker` on each",
    "两台数据库服务器上的集群都已停止：请分别运行 `systemctl start corosync pacemaker`",
)
# Node attributes of the resource agent service_check, as XPath conditions.
ATTRIBUTES = {
    "[@name='reach'][@value='0']": Text("{} reaches no machine on the LAN", "{} 连不上局域网中的任何机器"),
    "[@name='no_answer']": Text("{} gets no answer from the database", "{} 得不到数据库的应答"),
    "[@name='unserved']": Text("{} did not answer its clients", "{} 未能应答客户端"),
}


def cluster_concerns(host: Host, *, brief: bool = False) -> list[str]:
    """The problems that this node reports, a few words each, beginning with the node's name. brief: only Pacemaker's,
    by a single command."""
    try:
        seen = run_in_container(host.container, ["crm_mon", "-1", "--output-as=xml"], timeout=15, check=False)
        if seen.status == NOT_CONNECTED:
            return [labelled(host.name, STOPPED)]
        concerns = read_concerns(seen.stdout)
        if not brief:
            votes = run_in_container(host.container, ["corosync-quorumtool", "-s"], timeout=15, check=False).stdout
            ready = run_in_container(host.container, ["lab-engine", "ready"], timeout=15, check=False).stdout
            concerns += [*read_votes(votes), *map(_engine_concern, ready.splitlines())]
        return [labelled(host.name, concern) for concern in concerns]
    except (LabError, ET.ParseError) as error:
        return [Text("{}: the cluster does not answer: {}", "{}：集群没有应答：{}").format(host.name, error)]


def read_concerns(text: str, service: tuple[str, ...] = SERVICE) -> list[str]:
    """The problems in the output of `crm_mon --output-as=xml`: nodes, resources, fencing devices, recorded failures."""
    root = ET.fromstring(text)
    nodes, resources = root.findall("./nodes/node"), root.findall("./resources//resource")
    concerns: list[str] = [] if nodes else [Text("the cluster has no nodes", "集群没有节点")]
    options = root.find("./summary/cluster_options")
    if options is not None and options.get("stonith-enabled") == "false":
        concerns.append(NO_FENCING)
    concerns += [
        Text("{} is not online", "{} 不在线").format(node.get("name")) for node in nodes if node.get("online") != "true"
    ]
    concerns += [
        Text("{} is {}", "{} {}").format(node.get("name"), term(word))
        for node in nodes
        for word in ("standby", "maintenance", "unclean", "pending")
        if _on(node, word)
    ]
    for node in root.findall("./node_attributes/node"):
        concerns += [
            text.format(node.get("name")) for when, text in ATTRIBUTES.items() if node.findall(f"attribute{when}")
        ]
    there = {item.get("id") for item in resources}
    concerns += [
        Text("the cluster does not manage {}", "集群没有管理 {}").format(name) for name in service if name not in there
    ]
    concerns += [
        Text("{} is banned from {}", "{} 被禁止在 {} 上运行").format(ban.get("resource"), ban.get("node"))
        for ban in root.findall("./bans/ban")
        if str(ban.get("id")).startswith("cli-ban-")
    ]
    concerns += [
        Text("{} is not managed", "{} 不受集群管理").format(item.get("id"))
        for item in resources
        if item.get("managed") == "false"
    ]
    concerns += [
        Text("{} is not running", "{} 没有运行").format(item.get("id"))
        for item in resources
        if item.get("role") != "Started"
    ]
    concerns += [Text("{} has failed", "{} 已失败").format(item.get("id")) for item in resources if _on(item, "failed")]
    return concerns + [
        Text("recorded failure: {}", "有失败记录：{}").format(item.get("op_key"))
        for item in root.findall("./failures/failure")
    ]


def read_votes(text: str) -> list[str]:
    """The same for the output of `corosync-quorumtool -s`: whether the third vote is there, if there is to be one."""
    numbers = {name: int(number) for name, number in VOTES.findall(text)}
    if numbers.get("Expected votes") != PAIR + 1 or numbers["Total votes"] > numbers["Nodes"]:
        return []
    return [
        Text(
            "the third vote is missing (corosync-qnetd); should a node fail now, the other one stops too",
            "缺少第三票（corosync-qnetd）：此时若一个节点故障，另一个也会停止",
        )
    ]


def _engine_concern(line: str) -> str:
    return next((start + line.removeprefix(start) for start in ENGINE_CONCERNS if line.startswith(start)), line)


def _on(item: ET.Element, name: str) -> bool:
    return item.get(name) == "true"
