"""The files in an application's folder: all of them, and nothing from outside it."""

import hashlib
import os
import shutil
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.text import _
from lab.replica.images.content import hash_values


def list_application_entries(folder: Path) -> list[Path]:
    """List the files, symbolic links and empty folders in `folder`, recursively and sorted.

    Raises:
        BadInput: A link leads out of the folder, or an entry is not a readable file or folder.
    """
    _require_link_stays_inside(folder, folder.parent)
    entries = []
    for path in sorted(folder.rglob("*")):
        _require_link_stays_inside(path, folder)
        if not path.is_symlink() and not ((path.is_file() or path.is_dir()) and os.access(path, os.R_OK)):
            raise BadInput(
                _("{} is not a readable file or folder").format(path), todo=_("Replace it with a copy, or remove it")
            )
        if path.is_symlink() or path.is_file() or not any(path.iterdir()):
            entries.append(path)
    return entries


def _require_link_stays_inside(path: Path, folder: Path) -> None:
    if path.is_symlink() and not Path(os.path.realpath(path)).is_relative_to(folder.resolve()):
        raise BadInput(
            _("The symbolic link {} leads out of its folder").format(path),
            todo=_("Replace it with a copy, or remove it"),
        )


def read_relative_link_target(link: Path) -> str:
    """Return a link's final target as a relative path, which stays correct when the application is moved."""
    return os.path.relpath(os.path.realpath(link), link.parent.resolve())


def hash_application_folder(folder: Path) -> str:
    """Hash all that is packed from an application's folder; empty if it does not exist. Raises BadInput."""

    def describe(path: Path) -> object:
        if path.is_symlink():
            return read_relative_link_target(path)
        return path.is_file() and (path.stat().st_mode & 0o100, hashlib.sha256(path.read_bytes()).hexdigest())

    entries = [(path.relative_to(folder), describe(path)) for path in list_application_entries(folder)]
    return hash_values(entries) if folder.is_dir() else ""


def copy_application_entry(path: Path, copy: Path) -> None:
    """Copy a file, a folder or a symbolic link. A link stays a link, so its target is not read."""
    copy.parent.mkdir(parents=True, exist_ok=True)
    if path.is_symlink():
        copy.symlink_to(read_relative_link_target(path))
    elif path.is_dir():
        shutil.copytree(path, copy, symlinks=True)
    else:
        shutil.copy2(path, copy)
