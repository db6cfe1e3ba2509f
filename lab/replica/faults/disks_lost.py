"""Both copies of the array's data are lost: every disk comes back blank, as after a fire or a wrong command."""

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import RUNNING, find_container
from lab.replica.docker.servers import CONTROLLER_STATE, DISK_DIRECTORY
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.power_loss import cut_power
from lab.replica.faults.processes import file_exists_on_server, is_running
from lab.replica.handle import Replica

UNIT = "disk-array.service"
LOST_DIRECTORY = f"{DISK_DIRECTORY}/lost"
SCRIPT = ShellScript(__file__, "disks_lost.sh")


class DiskDataLossFault(Fault):
    """A fault that makes a disk of the array lose all its data.

    The data are only moved to a hidden folder, so that `heal` can restore them.
    `delete_backups_of_wiped_disks` deletes that folder.
    """

    def inject(self, replica: Replica, host: str) -> None:
        """Simulate data loss: move the disk's data files to a backup folder, and restart the disk with no data."""
        replica.exec(host, SCRIPT.argv("inject", DISK_DIRECTORY, UNIT), timeout=60)

    def heal(self, replica: Replica, host: str) -> None:
        """Power on the disk array, and restore the data files that this fault moved to a backup folder.

        All disks are restored together, so that the mirror is consistent. The database servers are powered
        off before any files are restored.
        """
        disks = [disk.name for disk in replica.topology.group("disks")]
        controllers = [controller.name for controller in replica.topology.group("controllers")]
        for name in (*disks, *controllers):
            container = find_container(replica.client, replica.topology.host(name).container)
            if container is not None and container.status != RUNNING:
                container.start()
                wait_booted(replica.topology.host(name).container)
        if not self.leftovers(replica):
            return
        for server in replica.topology.group("dbservers"):
            cut_power(replica, server.name)
        for name in (*controllers, *disks):
            replica.exec(name, ["systemctl", "stop", UNIT], timeout=60)
        for name in disks:
            replica.exec(name, SCRIPT.argv("heal", DISK_DIRECTORY), timeout=60)
        stop_controllers_and_erase_nvram(replica)
        for name in (*disks, *controllers):
            replica.exec(name, ["systemctl", "start", UNIT], timeout=60)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if this fault has moved the disk's data to a backup folder, or else an empty string."""
        lost = is_running(replica, host) and file_exists_on_server(replica, host, f"{LOST_DIRECTORY}/platters")
        return _("the disk's data have been moved out of its reach") if lost else ""

    def leftovers(self, replica: Replica) -> list[str]:
        """List the disks that still have the hidden folder into which this fault moves their data."""
        return [
            disk
            for disk in self.applicable_hosts(replica.topology)
            if is_running(replica, disk) and file_exists_on_server(replica, disk, LOST_DIRECTORY)
        ]


def stop_controllers_and_erase_nvram(replica: Replica) -> None:
    """Stop the disk array's controllers, and delete their saved configuration (NVRAM).

    At their next start, the controllers use the existing disks, or create a new array on empty disks.
    """
    for controller in replica.topology.group("controllers"):
        script = f"systemctl stop {UNIT}; rm -f {CONTROLLER_STATE}/nvram.json"
        replica.exec(controller.name, ["sh", "-ec", script], timeout=60)


def initialise_array(replica: Replica) -> None:
    """Initialise a new array on blank disks, as the vendor would."""
    stop_controllers_and_erase_nvram(replica)
    for controller in replica.topology.group("controllers"):
        replica.exec(controller.name, ["systemctl", "start", UNIT], timeout=60)


def delete_backups_of_wiped_disks(replica: Replica) -> None:
    """Delete the backup folders in which the fault `disks-lost` saved the original data of each disk.

    The folders are no longer needed after the database has been restored onto a new array.
    """
    for disk in replica.topology.group("disks"):
        replica.exec(disk.name, ["rm", "-rf", LOST_DIRECTORY], timeout=60)


FAULT = DiskDataLossFault(
    name="disks-lost",
    description=_("everything on the disk is erased"),
    symptom="array-disk",
    fits=("disk",),
    mended_by=RepairerRole.ENGINEER,
    clauses=("3.1.1-L", "3.2.1-trigger"),
)
