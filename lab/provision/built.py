"""The record of what a running replica is made of: `images.json`, from `lab up` until `lab down`."""

import json
from dataclasses import asdict, dataclass, field
from importlib.metadata import version
from pathlib import Path

from lab.core.atomic import write_atomically
from lab.core.errors import LabNotRunning
from lab.core.settings import DISTRIBUTION, LabSettings
from lab.core.text import _

FILE = "images.json"


@dataclass
class BuildRecord:
    """What a replica's servers are made of.

    Attributes:
        hosts: The image from which each server was started.
        golden: The image with the initial database.
        release: The release of the lab that has built the replica.
        sources: The ids of the base image and the engine's, by the kind of server.
        frame: A hash of all that went into the servers besides their roles.
        roles: For each server, a hash of each role as the server has it.
        installed: The same for only the files that a role installs, and its code.
        converged: The servers that `lab converge` has changed. Each has its container's id and, if it has all edits,
            the image that it equals; see `describe_converged`.
    """

    hosts: dict[str, str] = field(default_factory=dict)
    golden: str = ""
    release: str = ""
    sources: dict[str, str] = field(default_factory=dict)
    frame: str = ""
    roles: dict[str, dict[str, str]] = field(default_factory=dict)
    installed: dict[str, dict[str, str]] = field(default_factory=dict)
    converged: dict[str, str] = field(default_factory=dict)

    @property
    def is_of_another_release(self) -> bool:
        """Whether another release of the lab has built the replica."""
        return bool(self.golden) and self.release != version(DISTRIBUTION)

    def require_up(self, settings: LabSettings, hosts: list[str]) -> None:
        """Raise LabNotRunning unless all these servers were started."""
        if not self.hosts.keys() >= set(hosts):
            raise LabNotRunning(_("Lab {!r} is not up").format(settings.name), todo=_("Run `lab up`"))

    def save(self, settings: LabSettings) -> None:
        """Store the record in the lab's state folder."""
        write_atomically(record_path(settings), json.dumps(asdict(self)).encode())


def describe_converged(container_id: str | None, image: str) -> str:
    """Return the entry of `BuildRecord.converged` for a container that equals this image."""
    return f"{container_id} {image}"


def read_build_record(settings: LabSettings) -> BuildRecord:
    """Read a lab's record. It is empty if the lab is not up."""
    try:
        values = json.loads(record_path(settings).read_text())
    except OSError, ValueError:
        return BuildRecord()
    return BuildRecord(**{name: values[name] for name in vars(BuildRecord()) if name in values})


def record_path(settings: LabSettings) -> Path:
    """Return the file of a lab's record."""
    return settings.state / FILE
