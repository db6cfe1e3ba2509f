"""Shutdown and start of the disk array, as its administrators do them."""

from __future__ import annotations

from docker.models.containers import Container

from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.docker.array import read_controller_status, rebuild_failed_disks
from lab.replica.docker.containers import RUNNING
from lab.replica.site.hospital import SiteReplica

STOP_SECONDS = 10
OWNER_SECONDS = 60.0


def shut_down_array(replica: SiteReplica) -> str:
    """Stop the containers of the disk array: first the controllers, then the disks.

    A paused container is killed. Return a message that says that the array is off.
    """
    for container in [*_get_group_containers(replica, "controllers"), *_get_group_containers(replica, "disks")]:
        if container.status == RUNNING:
            container.stop(timeout=STOP_SECONDS)
        elif container.status == "paused":
            container.kill()
    return _("the controllers and disks are off")


def start_array(replica: SiteReplica) -> str:
    """Start the disk array, and wait until one of its controllers has taken control of the disks.

    Then start to rebuild any failed disks, and return a status message. Raises TimedOut or StepFailed.
    """
    for container in [*_get_group_containers(replica, "disks"), *_get_group_containers(replica, "controllers")]:
        container.start()
    wait_until(
        lambda: read_controller_status(replica.topology).disks, OWNER_SECONDS, _("a controller to own the disks")
    )
    replaced = rebuild_failed_disks(replica.topology)
    return _("the array serves again; {} disks are being rebuilt").format(len(replaced))


def _get_group_containers(replica: SiteReplica, group: str) -> list[Container]:
    return [replica.container(host.name) for host in replica.topology.group(group)]
