"""Everything that a health check can report. Programs compare a problem's code and subject, never its text."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum, StrEnum, unique
from fnmatch import fnmatchcase

from lab.core.errors import BadInput, choices_hint
from lab.core.text import Text, labelled


class Severity(StrEnum):
    """An error blocks a procedure and fails a rehearsal. A warning does neither."""

    ERROR = "error"
    WARNING = "warning"
    NOT_CHECKED = "not checked"


@dataclass(frozen=True)
class Problem:
    """One result of a health check.

    Attributes:
        host: The affected server's name in the inventory.
        subject: The affected unit, file, resource or account; empty if it is the server itself.
    """

    code: Code
    host: str
    severity: Severity
    text: str
    subject: str = ""

    def matches(self, symptom: str) -> bool:
        """Test for a symptom: `code` or `code:subject`, with wildcards in the subject and `|` between alternatives."""
        return any(self.code is code and fnmatchcase(self.subject, subject) for code, subject in parse_symptom(symptom))

    def as_dict(self) -> dict[str, str]:
        """Return plain values for JSON."""
        return vars(self) | {"code": str(self.code)}


@unique
class Code(Enum):
    """A kind of problem: its message, and its severity unless that is "error". It is written as `unit-stopped`."""

    def __init__(self, message: Text, severity: str = "error") -> None:
        self.message, self.severity = message, Severity(severity)

    def __str__(self) -> str:
        return self.name.lower().replace("_", "-")

    def __call__(self, subject: object = "", *values: object, host: str = "") -> Problem:
        """Make a problem. The subject and the values fill the message; the host defaults to the checked server."""
        return Problem(self, host, self.severity, self.message.format(subject, *values), str(subject))

    # The check itself
    NO_RIGHT = Text("the account needs this right: {}", "账号缺少此权限：{}"), "not checked"
    NOT_DESCRIBED = Text("not described: {}", "描述文件中没有 {}"), "not checked"
    NOT_REHEARSED = Text("no rehearsal to compare with", "没有可供比较的演练记录"), "not checked"
    NOT_REACHED = Text("no answer", "没有应答"), "not checked"
    FILES_NOT_VERIFIED = Text("this engine's data files are not read", "未读取此引擎的数据文件"), "not checked"
    CHECK_FAILED = Text("`{}` failed: {}", "`{}` 执行失败：{}")
    # Servers
    SERVER_STATE = Text("the server is {}", "服务器{}")
    UNREACHABLE = Text("no logon: {}", "无法登录：{}")
    CLOCK_WRONG = Text("its clock is {1:.0f} s {0}", "时钟{0}了 {1:.0f} 秒"), "warning"
    DISK_FULL = Text("{} is {}% full", "{} 已用 {}%")
    UNIT_FAILED = Text("the unit {} has failed", "服务单元 {} 已失败")
    UNIT_STOPPED = Text("{} is stopped", "{} 已停止")
    UNIT_DISABLED = Text("{} does not start at boot", "{} 不会随开机启动")
    UNIT_HANGS = Text("{} hangs", "{} 已卡死")
    UNIT_CRASHED = Text("{} crashed {:.0f} s ago (restarts: {})", "{} 在 {:.0f} 秒前崩溃（已重启 {} 次）"), "warning"
    SERVERS_DIFFER = Text("{} differs between {} and {}", "{1} 与 {2} 的 {0} 不一致")
    EXPIRED = Text("{} has expired", "{} 已过期")
    EXPIRING = Text("{} expires on {}", "{} 将于 {} 过期"), "warning"
    BMC_UNREACHABLE = Text("the BMC cannot be queried: {}", "无法查询 BMC：{}")
    BMC_REFUSES = Text("the BMC refuses the password", "BMC 不接受该密码")
    # Networks
    UNPLUGGED = Text("not plugged into {}", "{} 网线没有接通")
    LAN_UNREACHABLE = Text(
        "{} reaches no client: check its switch port and VLAN", "{} 连不上客户端，请检查交换机端口和 VLAN"
    )
    MTU_WRONG = Text("loses its large packets on the LAN: check the MTU", "在局域网上丢失大数据包，请检查 MTU")
    PACKET_LOSS = Text("loses {:.0%} of its packets on the LAN", "在局域网上丢包 {:.0%}"), "warning"
    PORT_BLOCKED = Text(
        "drops connections to port {}: check its firewall and connection table",
        "丢弃发往 {} 端口的新连接，请检查防火墙和连接表",
    )
    ADDRESS_CONFLICT = Text("another machine has the service address too", "另一台机器也占用了服务地址")
    # The cluster
    CLUSTER_STOPPED = Text(
        "the cluster is stopped: run `systemctl start pacemaker`", "集群已停止：请运行 `systemctl start pacemaker`"
    )
    CLUSTER_TOO_SMALL = Text("the cluster has fewer than two nodes", "集群不足两个节点")
    NO_QUORUM = Text("the cluster has no quorum", "集群未达到法定票数")
    QUORUM_IGNORED = Text("the cluster ignores the quorum", "集群忽略法定票数")
    QUORUM_DEVICE_LOST = Text("the quorum device (corosync-qnetd) is unreachable", "连不上仲裁设备（corosync-qnetd）")
    RING_DOWN = Text("the cluster's ring {} is down", "集群的 {} 号心跳链路中断")
    MAINTENANCE_MODE = Text("the cluster is in maintenance mode", "集群处于维护模式")
    ALL_STOPPED = Text("the cluster is set to stop all resources", "集群被设置为停止所有资源")
    FENCING_OFF = Text("fencing is switched off", "隔离（fencing）已关闭")
    NO_FENCE_DEVICE = Text("the cluster has no fence device", "集群没有隔离设备")
    CANNOT_FENCE = Text(
        "cannot fence the other node: check the fence agent, the BMC, its password and its certificate",
        "无法隔离另一个节点：请检查隔离代理、BMC 及其密码和证书",
    )
    NODE_OFFLINE = Text("{} is not online", "{} 不在线")
    NODE_STATE = Text("{1} is {0}", "{1} {0}")
    NODE_GETS_NO_ANSWER = Text("{} gets no answer from the database", "{} 得不到数据库的应答")
    NODE_DID_NOT_SERVE = Text("{} did not answer its clients", "{} 未能应答客户端")
    AGENT_MISSING = Text("the cluster's agent {} is missing or not executable", "集群代理 {} 不存在或不可执行")
    MONITOR_OFF = Text("the cluster's monitor {} is switched off", "集群的检查 {} 已关闭")
    RESOURCE_MISSING = Text("the cluster has no resource {}", "集群中没有资源 {}")
    RESOURCE_UNMANAGED = Text("{} is not managed", "{} 不受集群管理")
    RESOURCE_STOPPED = Text("{} is not running", "{} 没有运行")
    RESOURCE_FAILED = Text("recorded failure: {}", "有失败记录：{}")
    RESOURCE_TWICE = Text("{} runs on more than one node", "{} 同时在多个节点上运行")
    RESOURCE_BANNED = Text("{} is banned from {}", "{} 被禁止在 {} 上运行")
    RESOURCE_PINNED = Text("{} is pinned to {}, and would move back there", "{} 被固定在 {} 上，会自行切回")
    # The database
    DATABASE_UNREACHABLE = Text("the database cannot be queried: {}", "无法查询数据库：{}")
    ACCOUNT_CLOSED = Text("the database account {} is {}", "数据库账号 {} 的状态为 {}")
    SEQUENCE_EXHAUSTED = Text("the sequence {} has run out (ORA-08004)", "序列 {} 已用尽（ORA-08004）")
    DATA_CORRUPT = Text("data files are damaged (ORA-01578): {}", "数据文件已损坏（ORA-01578）：{}")
    LOCK_HELD = (
        Text(
            "{} is locked by session {},{} of {} ({} on {}), for {} s now",
            "{} 被会话 {},{}（用户 {}，程序 {}，位于 {}）锁住已 {} 秒",
        ),
        "warning",
    )
    ENGINE_MISSING = Text("the program that starts the database is missing: {}", "缺少启动数据库的程序：{}")
    PORT_TAKEN = Text("the database's port is taken by {}", "数据库的端口被占用：{}")
    # Storage
    STORAGE_UNREACHABLE = Text("the storage cannot be reached: {}", "存储连不上：{}")
    STORAGE_SLOW = (
        Text("the shared storage is slow; a failover would not help", "共享存储很慢，切换节点也无济于事"),
        "warning",
    )
    ARRAY_CONTROLLER = Text("array: controller {} does not answer", "磁盘阵列：控制器 {} 没有应答")
    ARRAY_DISK = Text("array: disk {} is {}", "磁盘阵列：{} 号盘{}")
    ARRAY_DOWN = Text("array: no controller owns the disks", "磁盘阵列：没有控制器接管磁盘")
    ARRAY_RESYNC = Text("array: {} regions differ", "磁盘阵列：有 {} 处两盘不一致")
    ARRAY_PATH = Text("array: {1}'s path by {0} has failed", "磁盘阵列：{1} 经 {0} 的路径中断")
    # The application
    COMMIT_FAILS = Text("the test transaction failed", "测试事务失败")
    LOGON_REFUSED = Text("the application cannot log on again: {}", "应用程序无法重新登录数据库：{}")
    OPERATION_FAILS = Text("the operation {} keeps failing with {}", "业务 {} 持续失败：{}"), "warning"
    SLOW = Text("{} is slow: it takes {:.1f} s or more", "{} 缓慢：至少需要 {:.1f} 秒"), "warning"
    OLD_RELEASE = Text("runs release {} instead of {}", "运行的版本是 {}，应为 {}")
    HTTP_CONFIGURATION = Text(
        "{} has a mistake: the HttpServer would not start again", "{} 有误：HttpServer 将无法再次启动"
    )
    # Backups and copies
    PATH_MISSING = Text("there is no {}", "{} 不存在")
    NO_ROOM = Text("{} has {} MiB free, but the data take {} MiB", "{} 仅剩 {} MiB，而数据有 {} MiB")
    JOB_MISSING = Text("{1} is missing or unreadable: {0}", "{1}不存在或无法读取：{0}")
    JOB_OLD = Text("{1} is {2:.0f} hours old: {0}", "{1}已有 {2:.0f} 小时未更新：{0}")
    JOB_EMPTY = Text("{1} is empty: {0}", "{1}为空：{0}")
    JOB_FAILED = Text("{1} did not succeed: {0}", "{1}未成功：{0}")
    NIGHTLY_COPY = Text("{1}", "{1}"), "warning"  # subject: the stage that failed; `stored` for an old or damaged copy
    # Runbooks
    ACCOUNT_MISSING = Text("there is no account {}", "账号 {} 不存在")
    NO_SHELL = Text("{} has no login shell", "{} 没有登录 shell")
    PROGRAM_MISSING = Text(
        "the program {} is missing, or hidden from the reading account", "程序 {} 不存在，或只读账号看不到它"
    )
    PROGRAM_FORBIDDEN = Text("{1} may not run {0}", "{1} 无权执行 {0}")
    UNIT_NOT_LOADED = Text("the unit {} is {}", "服务单元 {} 的状态为 {}")
    # Drift
    NOT_AS_DESCRIBED = Text("drift: {} is {}, described as {}", "配置漂移：{} 现为 {}，描述文件中为 {}"), "warning"
    NOT_AS_REHEARSED = Text("drift: {} is {}, rehearsed with {}", "配置漂移：{} 现为 {}，演练时为 {}"), "warning"
    PLAN_CHANGED = (
        Text("drift: the plan has changed since the last rehearsal", "配置漂移：预案在上次演练后有改动"),
        "warning",
    )


CODES = {str(code): code for code in Code}


def parse_symptom(symptom: str) -> list[tuple[Code, str]]:
    """Split a symptom into (code, subject pattern) alternatives. Raises BadInput for an unknown code."""
    alternatives = [part.partition(":")[::2] for part in symptom.split("|") if part]
    for name, _subject in alternatives:
        if name not in CODES:
            raise BadInput(
                Text("Unknown problem code {!r}", "没有问题代码 {!r}").format(name), todo=choices_hint(CODES)
            )
    return [(CODES[name], subject or "*") for name, subject in alternatives]


def problem_lines(problems: Iterable[Problem]) -> list[str]:
    """Format problems as `servers: text`, with one line for a problem that several servers share."""
    hosts: dict[str, set[str]] = {}
    for problem in problems:
        hosts.setdefault(problem.text, set()).add(problem.host)
    return [labelled(", ".join(sorted(names)), text) for text, names in hosts.items()]
