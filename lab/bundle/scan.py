"""The search for secrets and database files in what goes into a bundle."""

import json
import re
import tarfile
import zipfile
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _

# Database files and exports, which hold patients, and SSH's private keys.
FORBIDDEN_NAME = re.compile(r"(^|/)(PG_VERSION|ssh_host_\w+_key|id_(rsa|ecdsa|ed25519))$|\.(dmp|dbf)$", re.IGNORECASE)
EMPTY_DATABASE = "/opt/oracle/standin/template/"  # the stand-in's image makes it, before any schema exists
SHORTEST_SECRET = 16  # shorter values in the secrets file are addresses and names


def list_secret_texts(secrets: object) -> set[bytes]:
    """Return the passwords and keys in a lab's secrets, at any depth."""
    if isinstance(secrets, dict):
        return {text for value in secrets.values() for text in list_secret_texts(value)}
    return {secrets.strip().encode()} if isinstance(secrets, str) and len(secrets) >= SHORTEST_SECRET else set()


def require_nothing_private(files: Iterable[tuple[str, bytes]], secrets: Collection[bytes]) -> None:
    """Raise BadInput if a file, given as name and content, is a database file or a vault, or holds a secret."""
    for name, content in files:
        is_forbidden = FORBIDDEN_NAME.search(name) and EMPTY_DATABASE not in name
        is_vault = content.startswith(b"$ANSIBLE_VAULT;")
        if content and (is_forbidden or is_vault or any(secret in content for secret in secrets)):
            raise BadInput(
                _("A secret or a database file would go into the bundle"),
                where=name,
                todo=_("Remove it from the image or the checkout"),
            )


def read_wheel_files(path: Path) -> Iterator[tuple[str, bytes]]:
    """Yield the name and content of every file in a wheel."""
    with zipfile.ZipFile(path) as wheel:
        yield from ((f"{path.name}/{name}", wheel.read(name)) for name in wheel.namelist())


def read_image_files(path: Path) -> Iterator[tuple[str, bytes]]:
    """Yield the images' settings and the files of all their layers, from an archive that `docker save` wrote."""
    with tarfile.open(path) as archive:
        layers = {}
        for image in json.loads(_read_member(archive, "manifest.json")):
            tag = (image["RepoTags"] or [image["Config"]])[0]
            layers.update(dict.fromkeys(image["Layers"], tag))
            yield tag, _read_member(archive, image["Config"])
        for name, tag in layers.items():
            with tarfile.open(fileobj=archive.extractfile(name)) as layer:
                yield from ((f"{tag}/{entry.name}", _read_member(layer, entry)) for entry in layer if entry.isfile())


def _read_member(archive: tarfile.TarFile, member: str | tarfile.TarInfo) -> bytes:
    file = archive.extractfile(member)
    assert file is not None
    return file.read()
