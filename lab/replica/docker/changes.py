"""The files in which a server differs from its image, whether it runs or not."""

import hashlib
import io
import os
import re
import secrets
import stat
import tarfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from fnmatch import translate
from typing import NamedTuple

from docker.errors import NotFound
from docker.models.containers import Container

from lab.replica.docker.labels import HOST, KIND
from lab.results.state_diff import DELETED, NOTE

# Logs and state, which change in normal operation. Every other file is compared.
# Below /oracle: what each start of Oracle's image copies or unpacks.
IGNORED = """
/dev /proc /sys /run /tmp /var/tmp /var/log /var/cache /var/backups */__pycache__ */.ansible */.cache
/.dockerenv /etc/hostname /etc/hosts /etc/resolv.conf /etc/machine-id /etc/mtab /etc/.pwd.lock /etc/.updated
/var/.updated /var/lib/systemd /var/lib/private /var/lib/dbus /var/lib/logrotate /var/lib/misc/.*
/var/lib/corosync /var/lib/pacemaker /var/lib/array /var/lib/lab-standby /root/.lab-shell
*/oracle/oradata */oracle/admin/*dump */oracle/diag */oracle/audit */oracle/cfgtoollogs */oracle/*/log
*/oracle/*/audit */oracle/*/dbs/hc_* */oracle/*/dbs/lk* */oracle/*/dbs/snapcf_* */oradiag_*
/oracle/var/tmp /oracle/etc/hosts /oracle/etc/localtime /oracle/etc/resolv.conf /oracle/*.7z /oracle/opt/oracle/hc-*
"""
# No program reads these.
COPIES_AND_DOCUMENTS = """
*.bak *.bak[-._0-9]* *.backup *.orig *.old *.save *~ *.swp *.dpkg-* *.rpmsave *.rpmnew *.md */README* */[Nn]ote*.txt
/etc/motd /etc/issue /usr/share/doc/* */.*_history */.lesshst */.viminfo
"""
HARMLESS = f"{COPIES_AND_DOCUMENTS} /root/[!.]* /home/*.txt"  # a rehearsal may also leave something in a home directory
_IGNORED = re.compile("|".join(translate(pattern + below) for pattern in IGNORED.split() for below in ("", "/*")))
_HARMLESS = re.compile("|".join(map(translate, HARMLESS.split())))
COMMENT = re.compile(rb"\s*(#(?!!|include).*|; .*|<!--((?!-->).)*-->)?\s*")
SALT = secrets.token_bytes(16)


class FileAttributesAndContent(NamedTuple):
    """The permissions, owner and content of one file.

    Attributes:
        attributes: The permissions and owner in the format `mode uid:gid`, such as `644 0:0`.
        content: The file's bytes, the target of a symbolic link, or None for a directory.
    """

    attributes: str
    content: bytes | None


# path, in the image, now
FilePairs = Iterator[tuple[str, FileAttributesAndContent | None, FileAttributesAndContent | None]]


class SaltedHash(str):
    """A hash, which means nothing to a reader. Only its type tells it from a number of eight digits."""


def hash_with_salt(content: bytes) -> str:
    """Return a short hash of `content`, using a random salt that is different in each process.

    The salt prevents anyone from guessing a password from a hash in the saved results.
    """
    return SaltedHash(hashlib.blake2s(content, key=SALT, digest_size=4).hexdigest())


def is_ignored_file(path: str) -> bool:
    """Tell whether a file or folder holds logs or state, which change in normal operation."""
    return bool(_IGNORED.match(path))


def is_harmless_file(path: str) -> bool:
    """Tell whether a file is a backup copy, a document, or an administrator's own."""
    return bool(_HARMLESS.match(path))


def without_comments(content: bytes) -> bytes:
    """Return a file's content without blank lines and comment lines.

    Binary files, JSON files and cryptographic keys are returned unchanged.
    """
    lines = [line.rstrip(b" \t") for line in content.split(b"\n") if not COMMENT.fullmatch(line)]
    is_key = len(lines) == 1 and re.fullmatch(rb"[\w+/-]+=*", lines[0])
    misplaced_shebang = lines and lines[0].startswith(b"#!") and not content.startswith(b"#!")
    if b"\0" in content or is_key or misplaced_shebang or (lines and lines[0].startswith(b"{")):
        return content
    return b"\n".join(lines)


def find_files_differing_from_image(container: Container) -> dict[str, str]:
    """Return the permissions, owner and hash of each file that differs from the container's image.

    The result is keyed by path, in the format of `lab.results.state_diff`. The files of a running container keep
    their access times. Raises DockerException.
    """
    facts = {}
    for path, old, new in _read_changes(container):
        if old == new or (old is None and new and new.content is None):  # a new directory counts by its files
            continue
        if old and new and _is_link_to_shared_oracle_config(path, new):
            continue
        in_image, now = _format_attributes_and_hash(old), _format_attributes_and_hash(new)
        facts[NOTE + path] = ";".join((hash_with_salt(repr(new).encode()), in_image, now))
        if not is_harmless_file(path) and in_image != now:
            facts[path] = now
    return facts


def hash_changed_files(container: Container) -> dict[str, str]:
    """Return a hash of each file that differs from the image, by path. It has no salt, so it must stay private."""
    pairs = _read_changes(container)
    return {path: hashlib.sha256(repr(new).encode()).hexdigest()[:16] for path, old, new in pairs if old != new}


def _read_changes(container: Container) -> FilePairs:
    layers = _list_overlayfs_layers(container)
    if layers and os.path.isdir(layers[0]):
        return read_overlayfs_changes(layers[0], layers[1:])
    return read_docker_diff_changes(container)


def get_file_version(path: str, facts: Mapping[str, str], other: Mapping[str, str]) -> str:
    """Return a file's `mode uid:gid hash` in a server's `facts`, or DELETED if it is missing. Comments do not count.

    `other` is another result of `find_files_differing_from_image` for that server, in which the file differs.
    """
    if own := facts.get(path) or facts.get(NOTE + path):
        return own.split(";")[-1]
    return other[NOTE + path].split(";")[1] if NOTE + path in other else DELETED


def _list_overlayfs_layers(container: Container) -> list[str]:
    """List the folders of a container's layers, beginning with the writable one; none if they are not known."""
    layers = (container.attrs.get("GraphDriver") or {}).get("Data") or {}
    if "UpperDir" in layers:
        return [layers["UpperDir"], *layers["LowerDir"].split(":")]
    # With the containerd image store, only the mount of a running container names them.
    with suppress(OSError), open(f"/proc/{container.attrs['State']['Pid']}/mounts") as mounts:
        if root := re.search(r"^\S+ / overlay \S*lowerdir=(/[^,]+),upperdir=([^,]+)", mounts.read(), re.MULTILINE):
            return [root[2], *root[1].split(":")]
    return []


def _is_link_to_shared_oracle_config(path: str, entry: FileAttributesAndContent) -> bool:
    """Tell whether this is a link that Oracle's image makes at each start. `dbsettings` reads the file behind it."""
    target = rb"/opt/oracle/oradata/dbconfig/(XE|FREE)/" + re.escape(os.fsencode(os.path.basename(path)))
    return entry.attributes.startswith("777 ") and bool(re.fullmatch(target, entry.content or b""))


def _format_attributes_and_hash(entry: FileAttributesAndContent | None) -> str:
    return f"{entry.attributes} {hash_with_salt(without_comments(entry.content or b''))}" if entry else DELETED


def read_overlayfs_changes(
    upper_dir: str, lower_dirs: list[str], folder: str = "", *, opaque: bool = False
) -> FilePairs:
    """Yield the path, the original version and the current version of each changed file of a container.

    The overlayfs layers are read directly, which is much faster than `docker diff`. See the kernel's
    Documentation/filesystems/overlayfs.rst, section "whiteouts and opaque directories".
    """
    opaque = opaque or "trusted.overlay.opaque" in os.listxattr(upper_dir + folder)
    layers = [layer + folder for layer in (upper_dir, *(lower_dirs if opaque else ())) if os.path.isdir(layer + folder)]
    for path in sorted({f"{folder}/{name}" for layer in layers for name in os.listdir(layer)}):
        if not _IGNORED.match(path):
            old = next((_read_file_entry(layer + path) for layer in lower_dirs if os.path.lexists(layer + path)), None)
            yield path, old, (new := _read_file_entry(upper_dir + path))
            if new and new.content is None:
                yield from read_overlayfs_changes(upper_dir, lower_dirs, path, opaque=opaque)


def _read_file_entry(path: str) -> FileAttributesAndContent | None:
    with suppress(FileNotFoundError):
        info = os.lstat(path)
        attributes = f"{stat.S_IMODE(info.st_mode):o} {info.st_uid}:{info.st_gid}"
        match stat.S_IFMT(info.st_mode):
            case stat.S_IFDIR:
                return FileAttributesAndContent(attributes, None)
            case stat.S_IFLNK:
                return FileAttributesAndContent(attributes, os.fsencode(os.readlink(path)))
            case stat.S_IFREG:
                with open(os.open(path, os.O_RDONLY | os.O_NOATIME), "rb") as file:
                    return FileAttributesAndContent(attributes, file.read())
    return None  # also for a whiteout


def read_docker_diff_changes(container: Container) -> FilePairs:
    """Yield the path, the original version and the current version of each file that `docker diff` lists.

    It works with any storage driver, but it misses changes to a directory's permissions or owner.
    """
    changed = {str(change["Path"]) for change in container.diff() or ()}
    paths = sorted(path for path in changed - set(map(os.path.dirname, changed)) if not _IGNORED.match(path))
    if paths:
        pid = container.attrs["State"]["Pid"]  # 0 if it is off. Docker's own reading would alter the access times.
        with _create_unchanged_twin(container) as twin:
            for path in paths:
                now = _read_file_entry(f"/proc/{pid}/root{path}") if pid else _read_file_from_container(container, path)
                yield path, _read_file_from_container(twin, path), now


def read_original_and_current(container: Container, path: str) -> tuple[bytes, bytes]:
    """Return a file's content in the container's image and in the container. A missing file is empty."""
    with _create_unchanged_twin(container) as twin:
        original = _read_file_from_container(twin, path)
    current = _read_file_from_container(container, path)
    return (original and original.content) or b"", (current and current.content) or b""


@contextmanager
def _create_unchanged_twin(container: Container) -> Iterator[Container]:
    """Provide a container of the same image, which is never started."""
    assert container.client
    labels = container.labels | {KIND: "helper", HOST: ""}
    twin = container.client.containers.create(container.attrs["Image"], "true", labels=labels)
    try:
        yield twin
    finally:
        twin.remove(v=True)


def _read_file_from_container(container: Container, path: str) -> FileAttributesAndContent | None:
    try:
        archive = io.BytesIO(b"".join(container.get_archive(path)[0]))
    except NotFound:
        return None
    with tarfile.open(fileobj=archive) as tar:
        member = next(iter(tar))
        file = tar.extractfile(member) if member.isreg() else None
        content = file.read() if file else os.fsencode(member.linkname) or None
    return FileAttributesAndContent(f"{stat.S_IMODE(member.mode):o} {member.uid}:{member.gid}", content)
