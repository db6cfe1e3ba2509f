"""Results are private, and belong to the user who called sudo. Read and write them with these functions.

That user can put a link anywhere in `runs/` at any time. So root opens a path folder by folder, and keeps the last
one open while it works there. Read access would not do: a confined browser opens only its user's own files.
"""

from __future__ import annotations

import atexit
import os
import shutil
import stat
import sys
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from pathlib import Path

from lab.core.atomic import open_atomically
from lab.core.errors import BadInput
from lab.core.text import _
from lab.core.wait import deliberate_sleep

SCAN_S = 0.3
_kept_folders: dict[Path, os.stat_result] = {}


@contextmanager
def open_folder(folder: Path, *, create: bool = False) -> Iterator[Path]:
    """Yield a path that leads to this folder even if it is replaced meanwhile. Only this process can use that path.

    Args:
        create: Create the missing folders, for the user who called sudo.

    Raises:
        BadInput: Root would follow another user's link to a folder that is not that user's.
    """
    if not _is_root():
        if create:
            folder.mkdir(parents=True, exist_ok=True)
        yield folder
        return
    with ExitStack() as stack:
        opened = walked = ""  # the root; strings, because every read of a run comes through here
        try:
            for name in folder.absolute().parts[1:]:
                descriptor = _open_subfolder(f"{opened}/{name}", f"{walked}/{name}", create)
                stack.callback(os.close, descriptor)
                opened = f"/proc/self/fd/{descriptor}"
                walked += f"/{name}"
            yield Path(opened or "/")
        except OSError as error:
            if str(error.filename).startswith(f"{opened}/"):  # a message must have the path that the user knows
                error.filename = walked + str(error.filename).removeprefix(opened)
            raise


def resolve_folder(folder: Path) -> Path:
    """Return a folder's real path. Raises BadInput as `open_folder` does; `Path.resolve` would hide such a link."""
    with open_folder(folder) as opened:
        return opened.resolve()


def make_folder(folder: Path) -> None:
    """Create a folder and its parents if they are missing. Raises BadInput for a link, as `open_folder` does."""
    with open_folder(folder, create=True):
        pass


def without_links(file: str | Path, flags: int, mode: int = 0o666) -> int:
    """Open a file, as in `open(path, "a", opener=without_links)`. Raises BadInput if root would follow a link."""
    if not _is_root():
        return os.open(file, flags, mode)
    path = Path(file)
    with open_folder(path.parent) as folder:
        if flags & os.O_CREAT:
            with suppress(FileExistsError):
                return _create_file(folder / path.name, flags, mode)
        return _open_existing(folder, path, f"{folder}/{path.name}", flags, mode)


def _open_existing(opened: Path, path: Path, entry: str, flags: int, mode: int = 0o666) -> int:
    """Open `entry` in an opened folder, unless it is a link. `path` is its name for the user."""
    if os.path.islink(entry):
        raise _make_link_error(path)
    descriptor = os.open(entry, flags & ~os.O_TRUNC | os.O_NOFOLLOW, mode)
    status = os.fstat(descriptor)
    if status.st_nlink != 1 and status.st_uid != opened.stat().st_uid:  # a hard link to another user's file
        os.close(descriptor)
        raise _make_link_error(path)
    if flags & os.O_TRUNC:
        os.ftruncate(descriptor, 0)
    return descriptor


def read_file(path: Path) -> bytes:
    """Read a file of `runs/`, or of a run or dossier elsewhere. Raises BadInput if root would follow a link."""
    with open(path, "rb", opener=without_links) as file:
        return file.read()


def read_files(folder: Path, names: Iterable[str]) -> dict[str, bytes]:
    """Read those of a folder's files that exist, as `read_file` does. The folder is opened only once."""
    contents = {}
    with suppress(FileNotFoundError, NotADirectoryError), open_folder(folder) as opened:
        for name in names:
            if os.path.isfile(f"{opened}/{name}"):
                opener = partial(_open_existing, opened, folder / name) if _is_root() else None
                with open(f"{opened}/{name}", "rb", buffering=0, opener=opener) as file:
                    contents[name] = file.read()
    return contents


def replace_file(path: Path, content: str | bytes, mode: int = 0o666, *, hand_over: bool = False) -> None:
    """Replace a file or a link atomically. With `hand_over`, sudo's caller gets the file even in a shared folder."""
    with open_folder(path.parent) as folder, open_atomically(folder / path.name, mode, publish=_rename) as file:
        if hand_over or _belongs_to_sudo_user(folder):
            give_to_sudo_user(file.fileno())
        file.write(content.encode() if isinstance(content, str) else content)


def _rename(source: Path, target: Path) -> None:
    try:
        os.replace(source, target)
    except PermissionError:  # on Windows, a virus scanner keeps a new file open for a moment
        deliberate_sleep(SCAN_S)
        os.replace(source, target)


def copy_folder(source: Path, destination: Path, skipped: tuple[str, ...] = ()) -> None:
    """Make a private copy for the user who called sudo, without the `skipped` patterns. It appears when complete."""
    part = destination.absolute().with_name(f".{destination.name}.part")
    with open_folder(part.parent, create=True) as parent:
        shutil.rmtree(parent / part.name, ignore_errors=True)
        try:
            with open_folder(part, create=True) as opened:
                opened.chmod(0o700)
            _copy_contents(source, part, skipped)
            (parent / part.name).rename(parent / destination.absolute().name)
        finally:
            shutil.rmtree(parent / part.name, ignore_errors=True)


def keep_until_handed_over(folder: Path) -> None:
    """Leave a new folder to root until `hand_over_folder`, or until this process ends. Do nothing without sudo."""
    if _find_sudo_user():
        with open_folder(folder) as opened:
            if not any(opened.iterdir()):
                _kept_folders[folder] = opened.stat()


@contextmanager
def open_kept_folder(folder: Path) -> Iterator[Path]:
    """Open a folder as `open_folder` does. Raises BadInput if it has replaced the one that root was keeping."""
    with open_folder(folder) as opened:
        status = opened.stat()
        kept = _kept_folders.get(folder, status)
        if not os.path.samestat(kept, status) or kept.st_uid != status.st_uid:
            raise BadInput(_("The folder was replaced while the lab was writing it"), where=str(folder))
        yield opened


def hand_over_folder(folder: Path) -> None:
    """Give a kept folder to the user who called sudo. Its contents go first, while that user cannot change them."""
    owner = _find_sudo_user()
    if not owner or folder not in _kept_folders:
        return
    with suppress(OSError, BadInput), open_kept_folder(folder) as opened:  # it may have been removed
        for _path, folders, files, parent in os.fwalk(f"{opened}/.", topdown=False):
            for name in (*folders, *files):
                _give_entry(parent, name, owner)
        give_to_sudo_user(opened)
    del _kept_folders[folder]


def give_to_sudo_user(opened: int | Path) -> None:
    """Give a file descriptor, or what `open_folder` yields, to the user who called sudo. Do nothing without sudo."""
    if owner := _find_sudo_user():
        with suppress(OSError):  # a shared folder of a virtual machine has no owners
            os.chown(opened, *owner)


@atexit.register
def _hand_over_remaining_folders() -> None:
    for folder in reversed(list(_kept_folders)):
        hand_over_folder(folder)


def _give_entry(parent: int, name: str, owner: tuple[int, int]) -> None:
    """Change the owner of one entry, but never that of a file elsewhere to which it is a link."""
    with suppress(OSError):
        status = os.lstat(name, dir_fd=parent)
        if status.st_uid == 0 and (stat.S_ISDIR(status.st_mode) or status.st_nlink == 1):
            os.chown(name, *owner, dir_fd=parent, follow_symlinks=False)


def _open_subfolder(entry: str, full_path: str, create: bool) -> int:
    """Open a folder in an opened one, and return its descriptor."""
    is_new = create and not os.path.lexists(entry)
    if is_new:
        Path(entry).mkdir(exist_ok=True)
    status = os.lstat(entry)
    if not stat.S_ISLNK(status.st_mode):
        descriptor = os.open(entry, os.O_DIRECTORY | os.O_NOFOLLOW)
        if is_new and not os.listdir(descriptor):
            give_to_sudo_user(descriptor)
        return descriptor
    # A home or a workspace may be a link. That is safe if only root or the target's owner can have put it there.
    descriptor = os.open(entry, os.O_DIRECTORY)
    if {status.st_uid, Path(entry).parent.stat().st_uid} <= {0, os.fstat(descriptor).st_uid}:
        return descriptor
    os.close(descriptor)
    raise _make_link_error(Path(full_path))


def _create_file(entry: Path, flags: int, mode: int) -> int:
    """Create a file in an opened folder, and return its descriptor. In a folder of sudo's caller, it is that user's."""
    descriptor = os.open(entry, flags | os.O_EXCL, mode)
    if _belongs_to_sudo_user(entry.parent):
        give_to_sudo_user(descriptor)
    return descriptor


def _belongs_to_sudo_user(folder: Path) -> bool:
    owner = _find_sudo_user()
    return owner is not None and folder.stat().st_uid == owner[0]


def _copy_contents(source: Path, destination: Path, skipped: tuple[str, ...]) -> None:
    for path in source.iterdir():
        if any(map(path.match, skipped)):
            continue
        if path.is_symlink():
            raise _make_link_error(path)
        if path.is_dir():
            make_folder(destination / path.name)
            _copy_contents(path, destination / path.name, skipped)
        else:
            replace_file(destination / path.name, read_file(path), path.stat().st_mode & 0o777)


def _make_link_error(path: Path) -> BadInput:
    return BadInput(
        _("The lab does not follow this symbolic link"), where=str(path), todo=_("Remove it, or name the real path")
    )


def _is_root() -> bool:
    return sys.platform == "linux" and hasattr(os, "geteuid") and os.geteuid() == 0


def _find_sudo_user() -> tuple[int, int] | None:
    user = os.environ.get("SUDO_UID", "")
    group = os.environ.get("SUDO_GID", "")
    if user.isdecimal() and group.isdecimal() and int(user) and _is_root():
        return int(user), int(group)
    return None
