"""Checks of the machine before anything is created on it."""

import shutil
import tomllib
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

import docker

from lab.core.errors import MachineNotReady
from lab.core.privileges import require_privileges
from lab.core.settings import WORKING_FOLDER, LabSettings
from lab.core.text import Say, _
from lab.replica.docker import programs
from lab.replica.docker.cleanup import list_lab_containers
from lab.replica.docker.containers import RUNNING
from lab.replica.docker.labels import NAME, ROOT

GIB = 1 << 30
OWN_DISK, OWN_MEMORY = 4 * GIB, 2 * GIB  # a whole cold build and a rehearsal, measured with the stand-in
# What an engine adds: its image, one database's files, one instance's memory. Estimates; see docs/how-to/oracle.md.
FREE_EDITION_SIZES = (4 * GIB, 4 * GIB, 2 * GIB)
ENGINE_SIZES = {"standin": (0, 0, 0), "oracle-xe": FREE_EDITION_SIZES, "oracle-free": FREE_EDITION_SIZES}
IMAGES = 2  # the published one, and its copy in the servers' image
DATABASES = 6  # the golden image, a temporary copy of it, two mirrored disks, the emergency server, the standby
# Of a site's data: two mirrored disks with room for two restored backups, three emergency copies, and three dumps.
DATA_COPIES = 12
INSTANCES = 3  # the active node, the emergency server, the standby
TRIAL_INSTANCES = 2  # `lab doctor` has one node, and beside it first the emergency server and then the standby
INOTIFY_PER_SERVER = 5  # systemd's own and its managers', measured on a booted server
INOTIFY_LIMIT = Path("/proc/sys/fs/inotify/max_user_instances")
INOTIFY_WANTED = 1024  # the default, 128, is too low for two replicas
CONTAINERD_SETTINGS = Path("/etc/containerd/config.toml")
ARRAY_DEVICES = ("/dev/fuse", "/dev/loop-control")


class Needs(NamedTuple):
    """The bytes of disk space and of memory that must be free."""

    disk: int
    memory: int


@dataclass(frozen=True)
class MachineResources:
    """The free resources of the machine that runs the lab.

    Attributes:
        disk: The number of free bytes in the fuller one of Docker's folders.
        memory: The available memory in bytes.
        inotify: The number of inotify instances that root can still open, or None if unknown.
        missing_devices: The device files that the disk array needs but that are missing, such as /dev/fuse.
    """

    disk: int
    docker_data_folder: str
    memory: int
    cgroups: bool
    inotify: int | None = None
    missing_devices: tuple[str, ...] = ()


def install_tools_and_raise_inotify_limit(say: Say) -> None:
    """Install the programs that every replica needs, and raise the kernel's inotify limit until the next boot.

    Raises:
        MachineNotReady: This process has no root rights, or a program cannot be installed.
    """
    require_privileges()
    programs.install_missing_programs(*programs.FOR_EVERY_REPLICA, say=say)
    with suppress(OSError):  # `find_resource_shortages` reports a limit that stays too low
        if int(INOTIFY_LIMIT.read_text()) < INOTIFY_WANTED:
            INOTIFY_LIMIT.write_text(str(INOTIFY_WANTED))
            say(_("set {} until the next boot").format(f"{INOTIFY_LIMIT}={INOTIFY_WANTED}"))


def measure_free_resources(client: docker.DockerClient) -> MachineResources:
    """Measure this machine's free disk space and memory, and check the kernel features that the lab needs."""
    folders = [folder if Path(folder).exists() else "/" for folder in list_data_folders(client.info())]
    existing = min(folders, key=lambda folder: shutil.disk_usage(folder).free)
    cgroups = Path("/sys/fs/cgroup/cgroup.controllers").exists() or Path("/sys/fs/cgroup/systemd").is_dir()
    lacking = tuple(device for device in ARRAY_DEVICES if not Path(device).exists())
    free = shutil.disk_usage(existing).free
    return MachineResources(free, existing, _available_memory(), cgroups, count_free_inotify_instances(), lacking)


def list_data_folders(info: Mapping[str, Any]) -> list[str]:
    """List the folders that Docker fills, from `docker info`. Since Docker 29, images lie in containerd's."""
    folders = [str(info.get("DockerRootDir") or "/var/lib/docker")]
    has_own_containerd = "/docker/" in (info.get("Containerd") or {}).get("Address", "")  # below Docker's folder
    if "containerd.snapshotter" in str(info.get("DriverStatus")) and not has_own_containerd:
        settings = {}
        with suppress(OSError, ValueError), CONTAINERD_SETTINGS.open("rb") as file:
            settings = tomllib.load(file)
        folders.append(settings.get("root") or "/var/lib/containerd")
    return folders


def estimate_total_needs(engine: str) -> Needs:
    """Estimate what the default suite needs, with its standby, on a machine where nothing is built yet."""
    image, database, instance = ENGINE_SIZES[engine]
    return Needs(OWN_DISK + IMAGES * image + DATABASES * database, OWN_MEMORY + INSTANCES * instance)


def describe_total_needs(engine: str) -> str:
    """Return a line with the total of disk space and memory that this engine needs."""
    text = _("{} needs about {:g} GiB of disk space and {:g} GiB of memory in total, with the standby")
    return text.format(engine, *(size / GIB for size in estimate_total_needs(engine)))


def estimate_remaining_needs(
    client: docker.DockerClient, settings: LabSettings, *, before_trial: bool = False
) -> Needs:
    """Estimate the total without what the lab has already taken.

    `before_trial` keeps room for the images that `lab doctor` builds, so that `lab up` accepts the machine afterwards.
    """
    image, database, instance = ENGINE_SIZES[settings.engine]
    disk, memory = estimate_total_needs(settings.engine)
    if servers := list_lab_containers(client, settings, "server"):  # at most the standby is still to come
        is_running = any(server.status == RUNNING for server in servers)
        return Needs(OWN_DISK // 2 + database, max(instance, OWN_MEMORY // 4) if is_running else memory)
    if client.images.list(name=f"lab-{settings.engine}"):
        disk -= IMAGES * image + (0 if before_trial else OWN_DISK // 2)
        disk -= database if client.images.list(name=f"lab-oradata-{settings.engine}-*") else 0
    return Needs(disk, memory)


def estimate_trial_memory(engine: str) -> int:
    """Estimate the bytes of memory that `lab doctor` uses to try an Oracle engine on its temporary servers."""
    _image, _database, instance = ENGINE_SIZES[engine]
    return OWN_MEMORY // 2 + TRIAL_INSTANCES * instance  # it has no cluster, array, application or clients


def require_room_for_data(machine: MachineResources, data_gib: int) -> None:
    """Raise MachineNotReady if the disk cannot hold all copies of a site's data."""
    if machine.disk < DATA_COPIES * data_gib * GIB:
        what = _("{} GiB of data need {} GiB of disk space, and {} GiB are free")
        raise MachineNotReady(
            what.format(data_gib, DATA_COPIES * data_gib, machine.disk // GIB),
            where=machine.docker_data_folder,
            todo=_("Load fewer rows, or free some space"),
        )


def require_enough_resources(
    machine: MachineResources, settings: LabSettings, server_count: int = 0, needs: Needs | None = None
) -> None:
    """Raise MachineNotReady for the first resource that the machine lacks."""
    for shortage in find_resource_shortages(machine, settings, server_count, needs):
        raise shortage


def find_resource_shortages(
    machine: MachineResources, settings: LabSettings, server_count: int = 0, needs: Needs | None = None
) -> Iterator[MachineNotReady]:
    """Yield an error for each resource that is insufficient for this number of servers. `needs` replaces the total."""
    disk, memory = needs or estimate_total_needs(settings.engine)
    if machine.disk < disk:
        yield MachineNotReady(
            _("The disk is nearly full"),
            where=_("{:.1f} GiB free at {}, {:.0f} GiB needed").format(
                machine.disk / GIB, machine.docker_data_folder, disk / GIB
            ),
            todo=_("Free some space, e.g. with `lab down --purge`"),
        )
    if machine.memory < memory:
        yield MachineNotReady(
            _("Not enough memory is available"),
            where=_("{:.1f} GiB, {:g} GiB needed").format(machine.memory / GIB, memory / GIB),
            todo=_("Stop a large program"),
        )
    inotify = INOTIFY_PER_SERVER * server_count
    if machine.inotify is not None and machine.inotify < inotify:
        yield MachineNotReady(
            _("The servers' systemd needs more inotify instances than are left"),
            where=_("{} left of fs.inotify.max_user_instances, {} needed").format(machine.inotify, inotify),
            todo=_("Run `sysctl fs.inotify.max_user_instances=1024`, or take down another lab"),
        )
    if machine.missing_devices:
        yield MachineNotReady(
            _("The kernel lacks modules that the disk array needs"),
            where=", ".join(machine.missing_devices),
            todo=_("Run `modprobe -a fuse loop`, or use a machine whose kernel has them"),
        )
    if not machine.cgroups:
        yield MachineNotReady(
            _("The kernel provides no cgroups for systemd"),
            where="/sys/fs/cgroup",
            todo=_("Mount cgroup2, or cgroup v1's systemd"),
        )


def require_lab_name_unused(client: docker.DockerClient, settings: LabSettings) -> None:
    """Raise MachineNotReady if another copy of this project already has containers with the same lab name."""
    same_name: dict[str, str | list[str] | bool] = {"label": f"{NAME}={settings.name}"}
    for container in client.containers.list(all=True, filters=same_name, ignore_removed=True):
        other = container.labels.get(ROOT, "")
        if other != str(WORKING_FOLDER):
            hint = (
                _(", or work in that folder")
                if Path(other).exists()
                else _(", or remove its containers, whose checkout is gone")
            )
            raise MachineNotReady(
                _("Another lab is called {!r}").format(settings.name),
                where=other,
                todo=_("Choose another name with --lab{}").format(hint),
            )


def count_free_inotify_instances() -> int | None:
    """Return how many more inotify instances (file change monitors) the user root can open.

    All containers share this Linux kernel limit. Return None if the limit cannot be read.
    """
    try:
        limit = int(INOTIFY_LIMIT.read_text())
    except OSError, ValueError:
        return None
    return limit - sum(_count_inotify_instances(process) for process in Path("/proc").glob("[0-9]*"))


def _count_inotify_instances(process: Path) -> int:
    try:
        return (
            sum(_is_inotify_file_descriptor(fd) for fd in (process / "fd").iterdir())
            if process.stat().st_uid == 0
            else 0
        )
    except OSError:  # it ended meanwhile, or is not ours to see
        return 0


def _is_inotify_file_descriptor(fd: Path) -> bool:
    try:
        return str(fd.readlink()) == "anon_inode:inotify"
    except OSError:
        return False


def _available_memory() -> int:
    for line in Path("/proc/meminfo").read_text().splitlines():
        if line.startswith("MemAvailable:"):
            return int(line.split()[1]) * 1024
    return 0
