"""Write a file so that a reader, even after a power loss, finds the old content or the new, and never a part.

The servers and the cashiers' PCs get this module too, so it needs only Python 3.11.
In a folder that the caller of sudo can change, use `lab.core.ownership.replace_file`.
"""

import errno
import os
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO

Publish = Callable[[Path, Path], None]


@contextmanager
def open_atomically(
    path: Path, mode: int = 0o666, *, publish: Publish = os.replace, only_writer: bool = False
) -> Iterator[BinaryIO]:
    """Yield a new file, which gets the name `path` when the block has ended and the file is on the disk.

    Args:
        mode: The file's mode from its first byte on, less the umask.
        publish: Gives the file its name. With `os.link`, an existing file stays, and FileExistsError is raised.
        only_writer: Nothing else writes `path` meanwhile, so what a killed call has left can be removed.
    """
    part = path.with_name(f".{path.name}.part" if only_writer else f".{path.name}.{threading.get_native_id()}.part")
    part.unlink(missing_ok=True)
    try:
        with open(part, "xb", opener=lambda name, flags: os.open(name, flags, mode)) as file:
            yield file
            file.flush()
            os.fsync(file.fileno())
        publish(part, path)
    finally:
        part.unlink(missing_ok=True)
    _sync_folder(path.parent)


def write_atomically(
    path: Path, content: str | bytes, mode: int = 0o666, *, publish: Publish = os.replace, only_writer: bool = False
) -> None:
    """Write a whole file with `open_atomically`. Text becomes UTF-8, and keeps its line ends on Windows too."""
    with open_atomically(path, mode, publish=publish, only_writer=only_writer) as file:
        file.write(content.encode() if isinstance(content, str) else content)


def _sync_folder(folder: Path) -> None:
    try:
        descriptor = os.open(folder, os.O_RDONLY)
    except PermissionError:  # Windows opens no folder, and a drop box may not be read
        return
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno != errno.EINVAL:  # a shared folder of a virtual machine cannot be synced
            raise
    finally:
        os.close(descriptor)
