"""Checks of the machine before anything is created on it."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import docker

from lab.core.errors import MachineNotReady
from lab.core.settings import PROJECT, LabSettings
from lab.core.text import Say, Text
from lab.replica.docker import programs
from lab.replica.docker.engine import USE_SUDO
from lab.replica.docker.labels import NAME, ROOT

GIB = 1 << 30
# Images of a whole cold build plus a rehearsal's writes, measured with the stand-in; the Oracle images are larger.
DISK_NEEDED = {"standin": 4 * GIB, "oracle-xe": 20 * GIB, "oracle-free": 20 * GIB}
INOTIFY_PER_SERVER = 5  # systemd's own and its managers', measured on a booted server
INOTIFY_LIMIT = Path("/proc/sys/fs/inotify/max_user_instances")
INOTIFY_WANTED = 1024  # the default, 128, is too low for two replicas
ARRAY_DEVICES = ("/dev/fuse", "/dev/loop-control")
MEMORY_NEEDED = {"standin": 2 * GIB, "oracle-xe": 6 * GIB, "oracle-free": 6 * GIB}


@dataclass(frozen=True)
class Machine:
    """The machine's free resources.

    Attributes:
        disk: Free bytes in Docker's data directory.
        memory: Available bytes.
        inotify: Instances that root may still open; None if unknown.
        lacking: Missing devices that the disk array needs.
    """

    disk: int
    disk_place: str
    memory: int
    cgroups: bool
    inotify: int | None = None
    lacking: tuple[str, ...] = ()


def prepare(say: Say) -> None:
    """Install the programs that every replica needs, and raise the kernel's inotify limit until the next boot.

    Raises:
        MachineNotReady: This process has no root rights, or a program cannot be installed.
    """
    if os.geteuid() != 0:
        raise MachineNotReady(Text("The lab needs root rights", "本环境需要 root 权限"), todo=USE_SUDO)
    programs.install(*programs.FOR_EVERY_REPLICA, say=say)
    with suppress(OSError):  # `shortages` reports a limit that stays too low
        if int(INOTIFY_LIMIT.read_text()) < INOTIFY_WANTED:
            INOTIFY_LIMIT.write_text(str(INOTIFY_WANTED))
            say(Text("set {} until the next boot", "已设置 {}，重启后失效").format(f"{INOTIFY_LIMIT}={INOTIFY_WANTED}"))


def measure_machine(client: docker.DockerClient) -> Machine:
    """Measure this machine."""
    docker_root = str(client.info().get("DockerRootDir") or "/var/lib/docker")
    existing = docker_root if Path(docker_root).exists() else "/"
    cgroups = Path("/sys/fs/cgroup/cgroup.controllers").exists() or Path("/sys/fs/cgroup/systemd").is_dir()
    lacking = tuple(device for device in ARRAY_DEVICES if not Path(device).exists())
    free = shutil.disk_usage(existing).free
    return Machine(free, existing, _available_memory(), cgroups, inotify_left(), lacking)


def check(machine: Machine, settings: LabSettings, servers: int = 0) -> None:
    """Raise MachineNotReady for the first resource that the machine lacks."""
    for shortage in shortages(machine, settings, servers):
        raise shortage


def shortages(machine: Machine, settings: LabSettings, servers: int = 0) -> Iterator[MachineNotReady]:
    """Yield an error for each resource that is insufficient to start this number of servers."""
    disk, memory = DISK_NEEDED[settings.engine], MEMORY_NEEDED[settings.engine]
    if machine.disk < disk:
        yield MachineNotReady(
            Text("The disk is nearly full", "磁盘空间不足"),
            where=Text("{:.1f} GiB free at {}, {:.0f} GiB needed", "{1} 剩余 {0:.1f} GiB，需要 {2:.0f} GiB").format(
                machine.disk / GIB, machine.disk_place, disk / GIB
            ),
            todo=Text("Free some space, e.g. with `lab down --purge`", "请腾出空间，例如运行 `lab down --purge`"),
        )
    if machine.memory < memory:
        yield MachineNotReady(
            Text("Not enough memory is available", "可用内存不足"),
            where=Text("{:.1f} GiB, {:.0f} GiB needed", "现有 {:.1f} GiB，需要 {:.0f} GiB").format(
                machine.memory / GIB, memory / GIB
            ),
            todo=Text("Stop a large program", "请关闭占用内存多的程序"),
        )
    inotify = INOTIFY_PER_SERVER * servers
    if machine.inotify is not None and machine.inotify < inotify:
        yield MachineNotReady(
            Text(
                "The servers' systemd needs more inotify instances than are left",
                "剩余的 inotify 实例不够服务器的 systemd 使用",
            ),
            where=Text(
                "{} left of fs.inotify.max_user_instances, {} needed", "fs.inotify.max_user_instances 剩余 {}，需要 {}"
            ).format(machine.inotify, inotify),
            todo=Text(
                "Run `sysctl fs.inotify.max_user_instances=1024`, or take down another lab",
                "请运行 `sysctl fs.inotify.max_user_instances=1024`，或删除另一套环境",
            ),
        )
    if machine.lacking:
        yield MachineNotReady(
            Text("The kernel lacks modules that the disk array needs", "内核缺少磁盘阵列所需的模块"),
            where=", ".join(machine.lacking),
            todo=Text(
                "Run `modprobe -a fuse loop`, or use a machine whose kernel has them",
                "请运行 `modprobe -a fuse loop`，或换用内核带这些模块的机器",
            ),
        )
    if not machine.cgroups:
        yield MachineNotReady(
            Text("The kernel provides no cgroups for systemd", "内核没有提供 systemd 所需的 cgroup"),
            where="/sys/fs/cgroup",
            todo=Text("Mount cgroup2, or cgroup v1's systemd", "请挂载 cgroup2，或 cgroup v1 的 systemd"),
        )


def check_name_unused(client: docker.DockerClient, settings: LabSettings) -> None:
    """Raise MachineNotReady if another checkout has a lab of this name."""
    same_name: dict[str, str | list[str] | bool] = {"label": f"{NAME}={settings.name}"}
    for container in client.containers.list(all=True, filters=same_name, ignore_removed=True):
        other = container.labels.get(ROOT, "")
        if other != str(PROJECT):
            hint = (
                ""
                if Path(other).exists()
                else Text(
                    ", or remove its containers, whose checkout is gone", "，或删除它的容器（其代码目录已不存在）"
                )
            )
            raise MachineNotReady(
                Text(f"Another lab is called {settings.name!r}", f"已有另一套环境名为 {settings.name!r}"),
                where=other,
                todo=Text("Choose another name with --lab{}", "请用 --lab 换一个名称{}").format(hint),
            )


def inotify_left() -> int | None:
    """Count root's free inotify instances, which all containers share; None if unknown."""
    try:
        limit = int(INOTIFY_LIMIT.read_text())
    except (OSError, ValueError):
        return None
    return limit - sum(_inotify_of(process) for process in Path("/proc").glob("[0-9]*"))


def _inotify_of(process: Path) -> int:
    try:
        return sum(_is_inotify(fd) for fd in (process / "fd").iterdir()) if process.stat().st_uid == 0 else 0
    except OSError:  # it ended meanwhile, or is not ours to see
        return 0


def _is_inotify(fd: Path) -> bool:
    try:
        return str(fd.readlink()) == "anon_inode:inotify"
    except OSError:
        return False


def _available_memory() -> int:
    for line in Path("/proc/meminfo").read_text().splitlines():
        if line.startswith("MemAvailable:"):
            return int(line.split()[1]) * 1024
    return 0
