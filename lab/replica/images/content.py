"""Content hashes that decide when an image is rebuilt, and helpers for build contexts."""

import hashlib
import importlib.metadata
import io
import json
import tarfile
from pathlib import Path
from typing import Any

import yaml
from docker.errors import APIError, BuildError

from lab.core.errors import BadInput
from lab.core.settings import ANSIBLE
from lab.core.text import _
from lab.core.yamlsyntax import LOADER

IGNORED = {"__pycache__", "molecule", "tests", "README.md"}


def hash_values(*parts: Any) -> str:
    """Hash JSON-serialisable values to 16 hex digits."""
    return hashlib.sha256(json.dumps(parts, sort_keys=True, default=str).encode()).hexdigest()[:16]


def hash_directory(directory: Path) -> str:
    """Hash the names, modes and contents of a directory's files; empty if it does not exist."""
    if not directory.is_dir():
        return ""
    checksum = hashlib.sha256()
    for path in list_files_except_caches_tests(directory):
        checksum.update(f"{path.relative_to(directory)}\0{path.stat().st_mode & 0o111}\0".encode())
        checksum.update(hashlib.sha256(path.read_bytes()).digest())
    return checksum.hexdigest()[:16]


def list_files_except_caches_tests(directory: Path) -> list[Path]:
    """List a directory's files recursively and sorted, without caches and tests."""
    files = (path for path in directory.rglob("*") if path.is_file() and path.suffix != ".pyc")
    return sorted(path for path in files if not IGNORED & set(path.relative_to(directory).parts))


def read_plays(playbook: Path) -> list[dict[str, Any]]:
    """Read one of the lab's playbooks, with each play's `hosts` and `roles` as lists."""
    plays = yaml.load(playbook.read_text(), LOADER) or []
    for play in plays:
        hosts = play.get("hosts", [])
        play["hosts"] = [name.strip() for name in hosts.split(",")] if isinstance(hosts, str) else hosts
        play["roles"] = play.get("roles") or []
    return plays


def list_ansible_roles_for_group(playbook: Path, group: str) -> list[str]:
    """List the roles that a playbook applies to a group, in order. Raises BadInput."""
    names = [get_role_name(role) for play in read_plays(playbook) if group in play["hosts"] for role in play["roles"]]
    for name in names:
        if not (ANSIBLE / "roles" / name).is_dir():
            raise BadInput(_("The role {!r} is missing").format(name), where=str(playbook))
    return names


def get_role_name(role: str | dict[str, Any]) -> str:
    """Return the name in an entry of a play's `roles`."""
    return role if isinstance(role, str) else str(role.get("role") or role.get("name"))


def hash_playbook(playbook: Path) -> str:
    """Hash a playbook with what Ansible runs it with: its version and the lab's filters."""
    version = importlib.metadata.version("ansible-core")
    return hash_values(version, playbook.read_text(), hash_directory(ANSIBLE / "filter_plugins"))


def add_file_to_tar(archive: tarfile.TarFile, name: str, content: bytes, executable: int = 0) -> None:
    """Add a file with this name and content to an open tar archive."""
    entry = tarfile.TarInfo(name)
    entry.size, entry.mode = len(content), 0o755 if executable else 0o644
    archive.addfile(entry, io.BytesIO(content))


def extract_build_log_tail(error: BuildError | APIError) -> str:
    """Return the last lines of a failed build's log."""
    lines = [str(item.get("stream", "")).strip() for item in getattr(error, "build_log", [])]
    text = [line for line in lines if line] or [str(error)]
    return " | ".join(text[-3:])[-400:]
