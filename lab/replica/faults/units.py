"""Faults in which a systemd unit is stopped, disabled or hung."""

from __future__ import annotations

from dataclasses import dataclass

from lab.replica.faults.shell import ShellFault


@dataclass(frozen=True)
class Unit:
    """A systemd unit. name: how its faults' names begin; en, zh: what it is; fits: the classes of its servers."""

    name: str
    unit: str
    en: str
    zh: str
    fits: tuple[str, ...]

    def stopped(self) -> ShellFault:
        """Make the fault in which the unit is stopped cleanly."""
        return ShellFault(
            name=f"{self.name}-stopped",
            en=f"{self.en} was stopped, and not started again",
            zh=f"{self.zh}被停止后没有再启动",
            fits=self.fits,
            symptom=f"unit-stopped:{self.unit}",
            inject=f"systemctl stop {self.unit}",
            heal=f"systemctl start {self.unit}",
            shows=f"systemctl is-active {self.unit} | grep inactive",
        )

    def disabled(self) -> ShellFault:
        """Make the fault in which the unit runs but will not start at boot."""
        return ShellFault(
            name=f"{self.name}-disabled",
            en=f"{self.en} runs, but would not start at boot",
            zh=f"{self.zh}仍在运行，但不会随开机启动",
            fits=self.fits,
            symptom=f"unit-disabled:{self.unit}",
            inject=f"systemctl disable {self.unit}",
            heal=f"systemctl enable {self.unit}",
            shows=f"systemctl is-enabled {self.unit} | grep disabled",
        )

    def hung(self) -> ShellFault:
        """Make the fault in which the unit hangs with open sockets, and systemd reports it as active."""
        return ShellFault(
            name=f"{self.name}-hangs",
            en=f"{self.en} hangs",
            zh=f"{self.zh}卡死",
            fits=self.fits,
            symptom=f"unit-hangs:{self.unit}",
            inject=f"systemctl kill --signal STOP {self.unit}",
            heal=f"systemctl kill --signal CONT {self.unit}",
            shows=f"grep 'T (stopped)' /proc/$(systemctl show -p MainPID --value {self.unit})/status",
        )


NODE, APP, EMERGENCY = ("dbserver",), ("appserver",), ("emergency",)
VOTE = Unit("third-vote", "corosync-qnetd.service", "the quorum device", "第三票的仲裁服务", EMERGENCY)
VOTER = Unit("vote-client", "corosync-qdevice.service", "the node's quorum device client", "节点的仲裁客户端", NODE)
CLUSTER = Unit("cluster", "pacemaker.service", "the cluster", "集群软件", NODE)
DUMPS = Unit("dump-source", "dump-source.socket", "the source of the nightly dumps", "夜间拷贝的导出服务", NODE)
CHECK = Unit("standby-check", "standby-check.timer", "the passive node's daily check", "备用节点的每日检查", NODE)
COPY = Unit("copy-database", "emergency-database.service", "the emergency database", "应急服务器的数据库", EMERGENCY)
HTTP = Unit("httpserver", "haproxy.service", "the HttpServer", "HttpServer 服务", APP)
CE00, CE01 = (Unit(f"ce{n}", f"ce@{n}.service", f"CE{n}", f"应用程序 CE{n} ", APP) for n in ("00", "01"))
FIRMWARE = Unit("controller", "disk-array.service", "the controller's firmware", "控制器固件", ("controller",))
REDFISH = Unit("redfish", "bmc.service", "the BMC's Redfish service", "BMC 的 Redfish 服务", ("bmc",))
FAULTS = (
    *(unit.stopped() for unit in (VOTE, VOTER, DUMPS, CHECK, COPY, HTTP, CE00, CE01, FIRMWARE, REDFISH)),
    *(unit.disabled() for unit in (VOTE, CLUSTER, COPY, HTTP, CE00, CE01, FIRMWARE, REDFISH)),
    *(unit.hung() for unit in (VOTE, HTTP, FIRMWARE, REDFISH)),
)
