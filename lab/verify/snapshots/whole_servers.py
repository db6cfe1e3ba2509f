"""All files of a replica's servers, to compare two builds. An ordinary snapshot has only what differs from an image."""

import hashlib
import os
import stat
from collections.abc import Iterator
from dataclasses import dataclass, field

from lab.provision.hospital import SiteReplica
from lab.replica.docker.changes import hash_with_salt, is_ignored_file, without_comments
from lab.results.state_diff import NOTE
from lab.verify.snapshots.config_keys import ConfigKeys, read_config_keys
from lab.verify.snapshots.leftovers import ROWS, ReplicaSnapshot, Setting, snapshot_replica

MAX_TEXT_BYTES = 100_000
# Large, and in an image only packages write there. The package manager's records show that they differ.
LIBRARIES = ("/usr/share", "/usr/include", "/usr/lib/x86_64-linux-gnu", "/usr/lib/python3.11", "/var/lib/apt")
# Each build writes the quorum device's certificates into these folders with other random bytes.
SALTED = ("/etc/corosync/qnetd/nssdb/", "/etc/corosync/qdevice/net/nssdb/")


@dataclass
class WholeReplica:
    """A new replica as it was built.

    Attributes:
        snapshot: It has every file of the running servers, and no rows: the servers write some while they start.
        groups: The lab's group of each server.
        texts: The content of each file in /etc, without comments. It may be secret.
    """

    snapshot: ReplicaSnapshot
    keys: ConfigKeys
    groups: dict[str, str]
    texts: dict[Setting, bytes] = field(default_factory=dict)


def read_whole_replica(replica: SiteReplica) -> WholeReplica:
    """Read an idle replica. Raise StepFailed if a part cannot be read."""
    facts, schema = snapshot_replica(replica, {})
    servers = {part: dict(values) for part, values in facts.items()}
    structure = {item: text for item, text in schema.items() if item.kind != ROWS}
    groups = {name: host.groups[0] for name, host in replica.topology.hosts.items()}
    whole = WholeReplica(ReplicaSnapshot(servers, structure), read_config_keys(replica), groups)
    hashes: dict[tuple[object, ...], str] = {}  # most files are in an image that the servers share
    for host in replica.topology.hosts_without_cold_spares:
        own = {name: value for name, value in facts[host.name].items() if not name.startswith(f"{NOTE}/")}
        root = f"/proc/{replica.container(host.name).attrs['State']['Pid']}/root"
        for path, info in _walk(root, "", _list_mount_points(root)):
            identity = (path, info.st_ino, info.st_size, info.st_mtime_ns, info.st_ctime_ns)
            if path.startswith("/etc/") or identity not in hashes:
                content = b"" if path.startswith(SALTED) else _read_content(root + path, info)
                hashes[identity] = hash_with_salt(content)
                if path.startswith("/etc/"):
                    whole.texts[Setting(host.name, path)] = content
            own[path] = f"{stat.S_IMODE(info.st_mode):o} {info.st_uid}:{info.st_gid} {hashes[identity]}"
        servers[host.name] = own
    return whole


def _list_mount_points(root: str) -> set[str]:
    with open(f"{os.path.dirname(root)}/mounts", "rb") as mounts:
        return {os.fsdecode(line.split()[1]) for line in mounts}


def _walk(root: str, folder: str, mount_points: set[str]) -> Iterator[tuple[str, os.stat_result]]:
    """Yield the files and links on a server's own disk. No link is followed."""
    for entry in os.scandir(f"{root}{folder}/"):
        path = f"{folder}/{entry.name}"
        if path in mount_points or path in LIBRARIES or is_ignored_file(path):
            continue
        if entry.is_dir(follow_symlinks=False):
            yield from _walk(root, path, mount_points)
        elif entry.is_symlink() or entry.is_file(follow_symlinks=False):
            yield path, entry.stat(follow_symlinks=False)


def _read_content(path: str, info: os.stat_result) -> bytes:
    """Return a link's target, a text without its comments, or a digest of a large file. The access time stays."""
    if stat.S_ISLNK(info.st_mode):
        return os.fsencode(os.readlink(path))
    with open(os.open(path, os.O_RDONLY | os.O_NOATIME | os.O_NOFOLLOW), "rb") as file:
        if info.st_size > MAX_TEXT_BYTES:
            return b"\0" + hashlib.file_digest(file, "sha1").digest()
        return without_comments(file.read())
