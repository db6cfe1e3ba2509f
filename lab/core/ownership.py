"""Results are private, and belong to the user who called sudo."""

from __future__ import annotations

import atexit
import os
import stat
from contextlib import suppress
from pathlib import Path

_owner_by_folder: dict[Path, tuple[int, int]] = {}


def give_to_sudo_user(path: Path) -> None:
    """Give a file or folder to the user who called sudo now, and root's files in it when this process ends.

    Do nothing without sudo. Read access would not be enough: a confined browser opens only its user's own files.
    """
    user = os.environ.get("SUDO_UID", "")
    group = os.environ.get("SUDO_GID", "")
    if not (user.isdecimal() and group.isdecimal() and int(user) and os.geteuid() == 0):
        return
    with suppress(OSError):  # a shared folder of a virtual machine has no owners
        os.chown(path, int(user), int(group))
        if not path.is_symlink():  # its target may hold more than results
            _owner_by_folder[path.resolve()] = (int(user), int(group))


@atexit.register
def _give_contents() -> None:
    for folder, owner in _owner_by_folder.items():
        with suppress(OSError):  # it may have been removed
            for _path, folders, files, parent in os.fwalk(folder):
                for name in (*folders, *files):
                    _give_entry(parent, name, owner)


def _give_entry(parent: int, name: str, owner: tuple[int, int]) -> None:
    """Change the owner of one entry, but never that of a file elsewhere to which it is a link."""
    with suppress(OSError):
        status = os.lstat(name, dir_fd=parent)
        if status.st_uid == 0 and (stat.S_ISDIR(status.st_mode) or status.st_nlink == 1):
            os.chown(name, *owner, dir_fd=parent, follow_symlinks=False)
