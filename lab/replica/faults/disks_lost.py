"""Both copies of the array's data are lost: every disk comes back blank, as after a fire or a wrong command."""

from __future__ import annotations

from lab.core.text import Text
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import RUNNING, find
from lab.replica.docker.servers import CONTROLLER_STATE, PLATTERS
from lab.replica.faults.fault import Fault, Mender, Replica
from lab.replica.faults.power_loss import cut_power
from lab.replica.faults.processes import exists, is_running

UNIT = "disk-array.service"
ASIDE = f"{PLATTERS}/lost"
FILES = "disk.json platters checksums"
LOSE = f"""
systemctl stop {UNIT}
mkdir -p {ASIDE}; cd {PLATTERS}
for file in {FILES}; do [ -e lost/$file ] || mv $file lost/; done
systemctl start {UNIT}
"""
PUT_BACK = f"cd {PLATTERS}; [ ! -d lost ] || {{ mv -f lost/* .; rmdir lost; }}"


class DisksLost(Fault):
    """One disk of the array loses everything; if this happens to all disks, the data are lost. Only a safety copy of
    the lab, which no server can read, brings them back: `heal` restores it, unless a new array has replaced the old one
    for good (`bury`)."""

    def inject(self, lab: Replica, host: str) -> None:
        lab.exec(host, ["sh", "-ec", LOSE], timeout=60)

    def heal(self, lab: Replica, host: str) -> None:
        """Restores the whole array, whichever disk is named, because two disks of different times are no mirror.
        Switches its parts on for this."""
        disks = [disk.name for disk in lab.topology.group("disks")]
        controllers = [controller.name for controller in lab.topology.group("controllers")]
        for name in (*disks, *controllers):
            container = find(lab.client, lab.topology.host(name).container)
            if container is not None and container.status != RUNNING:
                container.start()
                wait_booted(lab.topology.host(name).container)
        if not self.left(lab):
            return
        for server in lab.topology.group("dbservers"):
            cut_power(lab, server.name)
        for name in (*controllers, *disks):
            lab.exec(name, ["systemctl", "stop", UNIT], timeout=60)
        for name in disks:
            lab.exec(name, ["sh", "-ec", PUT_BACK], timeout=60)
        forget_array(lab)
        for name in (*disks, *controllers):
            lab.exec(name, ["systemctl", "start", UNIT], timeout=60)

    def shows(self, lab: Replica, host: str) -> str:
        lost = is_running(lab, host) and exists(lab, host, f"{ASIDE}/platters")
        return Text("the disk's data have been moved out of its reach", "磁盘的数据已被移走") if lost else ""

    def left(self, lab: Replica) -> list[str]:
        """Also a disk whose loss was interrupted half-way."""
        return [disk for disk in self.hosts(lab.topology) if is_running(lab, disk) and exists(lab, disk, ASIDE)]


def forget_array(lab: Replica) -> None:
    """Makes the controllers forget the array: they accept what the disks say, or set up a new array on blank disks.
    This stops their programs."""
    for controller in lab.topology.group("controllers"):
        words = f"systemctl stop {UNIT}; rm -f {CONTROLLER_STATE}/nvram.json"
        lab.exec(controller.name, ["sh", "-ec", words], timeout=60)


def set_up_anew(lab: Replica) -> None:
    """What the vendor does with new, blank disks: set up a new array."""
    forget_array(lab)
    for controller in lab.topology.group("controllers"):
        lab.exec(controller.name, ["systemctl", "start", UNIT], timeout=60)


def bury(lab: Replica) -> None:
    """The data have been restored on the new array: delete the safety copy."""
    for disk in lab.topology.group("disks"):
        lab.exec(disk.name, ["rm", "-rf", ASIDE], timeout=60)


FAULT = DisksLost(
    name="disks-lost",
    en="a disk of the array comes back blank; if all do, the data are lost for good",
    zh="阵列中的磁盘变成空盘；若全部如此，数据将永久丢失",
    symptom="array-disk",
    fits=("disk",),
    mended_by=Mender.ENGINEER,
    clauses=("3.1.1-L", "3.2.1-trigger"),
)
