"""The record of what a running replica is made of: `images.json`, from `lab up` until `lab down`."""

import json
from collections.abc import Collection, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import asdict, dataclass, field
from importlib.metadata import version
from pathlib import Path

from docker.errors import DockerException

from lab.core.atomic import write_atomically
from lab.core.errors import LabError, LabNotRunning
from lab.core.settings import DISTRIBUTION, LabSettings
from lab.core.text import _
from lab.replica.docker.changes import hash_changed_files
from lab.replica.handle import Replica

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
        playbook: The same for the servers that have had the site's playbook, with a hash of its inputs.
        not_tried: What its tasks would have set that a container cannot have, each with the task's file and line.
        applied: For each server, a hash of each file that this playbook or `lab converge` has changed.
    """

    hosts: dict[str, str] = field(default_factory=dict)
    golden: str = ""
    release: str = ""
    sources: dict[str, str] = field(default_factory=dict)
    frame: str = ""
    roles: dict[str, dict[str, str]] = field(default_factory=dict)
    installed: dict[str, dict[str, str]] = field(default_factory=dict)
    converged: dict[str, str] = field(default_factory=dict)
    playbook: dict[str, str] = field(default_factory=dict)
    not_tried: list[list[str]] = field(default_factory=list)
    applied: dict[str, dict[str, str]] = field(default_factory=dict)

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


@contextmanager
def noting_applied_files(replica: Replica, record: BuildRecord, servers: Collection[str]) -> Iterator[None]:
    """Add to `record.applied` the files that change on these servers in the block. The caller saves the record."""
    before = {name: hash_changed_files(replica.container(name)) for name in servers}
    yield
    for name in servers:
        now = hash_changed_files(replica.container(name)).items()
        record.applied[name] = dict(now & record.applied.get(name, {}).items()) | dict(now - before[name].items())


def without_applied_files(replica: Replica, paths: Mapping[str, Collection[str]]) -> dict[str, list[str]]:
    """Return each server's changed files without those that are as Ansible has left them: no person has made these."""
    applied = read_build_record(replica.settings).applied
    others = {}
    for name, changed in paths.items():
        known = _sort_changed_files(replica, name, applied[name])[0] if name in applied else ()
        others[name] = [path for path in changed if path not in known]
    return {name: changed for name, changed in others.items() if changed}


def list_applied_files(replica: Replica, servers: Collection[str]) -> set[str]:
    """Return the files that only Ansible has changed on these servers, and that may therefore differ among them."""
    applied = read_build_record(replica.settings).applied
    by_ansible, by_others = set[str](), set[str]()
    for name in servers if applied else ():
        known, others = _sort_changed_files(replica, name, applied.get(name, {}))
        by_ansible |= known
        by_others |= others
    return by_ansible - by_others


def _sort_changed_files(replica: Replica, server: str, applied: Mapping[str, str]) -> tuple[set[str], set[str]]:
    """Return a server's changed files that are as Ansible has left them, and the others."""
    now = {}
    with suppress(LabError, DockerException, OSError):  # a reset must work in any state
        now = hash_changed_files(replica.container(server))
    known = {path for path, _hash in now.items() & applied.items()}
    return known, now.keys() - known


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
