"""Faults and repairs of the disk array in a rehearsal of plan 3.1.1."""

import io
import json
import secrets
import tarfile
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

from docker.models.containers import Container

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.core.wait import deliberate_sleep, wait_until
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.record import Rows
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.run.targets import Target
from lab.rehearsal.systems.copies.audit import get_copy_audit
from lab.rehearsal.systems.copies.mirror import compare_disks
from lab.replica.docker.array import (
    HEALTHY,
    REBUILDING,
    ArrayStatus,
    array_status,
    read_controller_status,
    rebuild_failed_disks,
    scrub_and_repair_disks,
    set_rebuild_rate,
)
from lab.replica.docker.containers import RUNNING
from lab.replica.docker.servers import DISK_DIRECTORY
from lab.replica.faults import registry
from lab.replica.handle import Replica
from lab.results.details import ArrayDetail, ScrubDetail
from lab.results.timeline import NO_DETAIL, Kind, select_entries

NOTICE_SECONDS = 30.0
REBUILD_SECONDS = 600.0
SLOW_REBUILD = 4 << 20  # bytes a second: slow enough to inject a fault during the rebuild
CORRUPT = "corrupt-disk"
STOP_SECONDS = 10
OWNER_SECONDS = 60.0


@dataclass
class DiskArray:
    """A helper with which a rehearsal injects faults into the shared disk array and repairs it.

    It records the array's status in the run's timeline, which is checked after the run.
    """

    context: RunContext
    _before: ArrayStatus | None = None
    _target: str = ""

    def inject_fault(self, fault: str, target: str, *, serves: bool = True) -> None:
        """Inject a fault into the disk array, wait until the array detects it, and record the array's status.

        If `serves` is True, also wait until the operations of all clients succeed.
        """
        if self._before is None:
            self.record_status("before")
            self.context.after_test_actions.append(self._finish_repair)
        self._target = target
        self.context.faults.inject(fault, target)
        wait_until(lambda: self._list_symptoms(fault), NOTICE_SECONDS, _("the array to detect its fault"))
        if serves:
            self.context.clients.wait_for_service()
        self.record_status("failed", self._list_symptoms(fault))

    def replace_disk_and_start_slow_rebuild(self) -> None:
        """Replace the failed disk with a blank disk, and start rebuilding the mirror at a low speed.

        The low speed gives the test time to inject a second fault during the rebuild.
        """
        self._replace_failed_hardware()
        registry.start_stopped_servers(self.context.replica)
        set_rebuild_rate(self.context.replica.topology, SLOW_REBUILD)
        wait_until(self._try_rebuild, NOTICE_SECONDS, _("the rebuild to begin"), interval=0.2)
        self.record_status("rebuilding")

    def wait_then_heal_all_faults(self, seconds: float) -> None:
        """Let the outage continue for `seconds`, then repair all faults and wait until the clients can work."""
        deliberate_sleep(seconds)
        self.context.faults.heal(power_on=True)
        self.context.clients.wait_for_service()

    def _finish_repair(self) -> None:
        """Repair the disk array if the test has not done so, and have its disks compared with the final reads."""
        steps = select_entries(self.context.record.folder.timeline, Kind.STEP)
        completed = {step.clause for step in steps if step.detail.status == "ok"}
        if "3.1.1-K" not in completed:
            self.context.faults.heal(power_on=True)
            self.wait_until_healthy()
        if "3.1.1-L" not in completed:  # with step L, the clients used a fallback system
            self.context.clients.wait_for_service(settle_in_background=True)
        self.record_status("after")
        self.context.reads.append(lambda: self._compare_disks(scrub="3.1.1-L" not in completed))

    def _compare_disks(self, *, scrub: bool) -> Rows:
        """Compare the mirrored disks, first from outside and then by the array's scrub, which would repair them.

        The clients must have stopped. Reading every block is no step of the plan, and would slow their requests.
        """
        replica, record = self.context.replica, self.context.record
        at = record.folder.timeline[-1].time
        get_copy_audit(self.context).record_comparison("mirror", "LUN", lambda: compare_disks(replica), at)
        if scrub:
            detail = ScrubDetail.from_json(scrub_and_repair_disks(replica.topology))
            record.add_timeline_entry(Kind.SCRUB, at, detail, name="scrub")
        return {}

    def record_status(self, when: str, concerns: list[str] | None = None) -> None:
        """Add the disk array's current status to the run's timeline.

        Args:
            when: The name of the timeline entry, such as "before" or "failed".
            concerns: The problems to record. The default is the problems that the array reports now.
        """
        status = array_status(self.context.replica.topology)
        self._before = self._before or status
        concerns = status.concerns if concerns is None else concerns
        detail = ArrayDetail.from_json({**status.as_dict(), "concerns": concerns})
        self.context.record.add_timeline_entry(Kind.ARRAY, self.context.record.now(), detail, name=when)

    def staff_actions_by_clause(self) -> Steps:
        """Map the id of each manual step of the disk array's repair to a function that simulates the step."""
        return {
            "3.1.1-A": lambda: _("the spare part has arrived"),
            "3.1.1-B": lambda: "tonight",
            "3.1.1-C": lambda: "done",  # asked only if the backup is not proved; the verdict is then "unknown"
            "3.1.1-F": self.shut_down,
            "3.1.1-G": self._replace_failed_hardware,
            "3.1.1-H": self.start,
            "3.1.1-K": self.wait_until_healthy,
        }

    def shut_down(self) -> str:
        """Stop the controllers, then the disks. Return a message."""
        return shut_down_array(self.context.replica)

    def start(self) -> str:
        """Start the array, wait until a controller owns the disks, and rebuild any failed disk. Return a message."""
        return start_array(self.context.replica)

    def wait_until_healthy(self) -> str:
        """Add failed disks to the mirror again, and wait until the rebuild is complete. Raises TimedOut."""
        record, topology = self.context.record, self.context.replica.topology
        begin = record.now()

        def healthy() -> bool:
            status = array_status(topology)
            if any(disk.state == "failed" for disk in status.disks):
                rebuild_failed_disks(topology)
            return status.health == HEALTHY and not status.concerns

        timeout_s = REBUILD_SECONDS + self.context.replica.settings.data_allowance_s
        wait_until(healthy, timeout_s, _("the array to be healthy"), interval=0.5)
        record.add_timeline_entry(Kind.REBUILD, begin, NO_DETAIL, name="rebuild", until=record.now())
        return _("the array was healthy after {:.0f} s").format(record.now() - begin)

    def _replace_failed_hardware(self) -> str:
        """Simulate replacing the disk array's failed part, and return a message about the replacement.

        All injected faults are removed. If the part is a disk, it becomes blank and gets a new serial number.
        """
        self.context.faults.heal()
        if self._target != Target.DISK:
            return _("the part has been replaced")
        serial = f"D{secrets.token_hex(4).upper()}"
        disk = self.context.replica.topology.group("disks")[0].name
        label = _pack_json_as_tar("disk.json", {"serial": serial})
        self.context.replica.container(disk).put_archive(DISK_DIRECTORY, label)
        return _("disk 1 has been replaced by {}").format(serial)

    def _try_rebuild(self) -> bool:
        with suppress(StepFailed):  # the disk may still be starting
            rebuild_failed_disks(self.context.replica.topology)
        return read_controller_status(self.context.replica.topology).health == REBUILDING

    def _list_symptoms(self, fault: str) -> list[str]:
        """Return messages that show whether the disk array has detected the injected fault.

        They describe the array's current problems, and any controller failover or repair of corrupt data
        since the test began. For the fault `corrupt-disk`, a scrub (a comparison of the disks) is run first.
        """
        if fault == CORRUPT:  # undetected until the disks are compared
            scrub_and_repair_disks(self.context.replica.topology)
        status, before = array_status(self.context.replica.topology), self._before
        problems = status.concerns
        if before is not None and status.epoch > before.epoch:
            problems.append(_("array: {} has taken it over").format(status.owning_controller))
        if before is not None and status.corrected > before.corrected:
            problems.append(_("array: {} bytes corrected from the mirror").format(status.corrected - before.corrected))
        return problems


def _pack_json_as_tar(name: str, content: dict[str, Any]) -> bytes:
    text, archive = json.dumps(content).encode(), io.BytesIO()
    with tarfile.open(fileobj=archive, mode="w") as tar:
        entry = tarfile.TarInfo(name)
        entry.size, entry.mode = len(text), 0o600
        tar.addfile(entry, io.BytesIO(text))
    return archive.getvalue()


def shut_down_array(replica: Replica) -> str:
    """Stop the containers of the disk array: first the controllers, then the disks.

    A paused container is killed. Return a message that says that the array is off.
    """
    for container in [*_get_group_containers(replica, "controllers"), *_get_group_containers(replica, "disks")]:
        if container.status == RUNNING:
            container.stop(timeout=STOP_SECONDS)
        elif container.status == "paused":
            container.kill()
    return _("the controllers and disks are off")


def start_array(replica: Replica) -> str:
    """Start the disk array, and wait until one of its controllers has taken control of the disks.

    Then start to rebuild any failed disks, and return a status message. Raises TimedOut or StepFailed.
    """
    for container in [*_get_group_containers(replica, "disks"), *_get_group_containers(replica, "controllers")]:
        container.start()
    topology = replica.topology
    wait_until(lambda: read_controller_status(topology).disks, OWNER_SECONDS, _("a controller to own the disks"))
    replaced = rebuild_failed_disks(topology)
    return _("the array serves again; {} disks are being rebuilt").format(len(replaced))


def _get_group_containers(replica: Replica, group: str) -> list[Container]:
    return [replica.container(host.name) for host in replica.topology.group(group)]
