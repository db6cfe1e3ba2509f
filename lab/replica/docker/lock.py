"""One command at a time per lab: a lock that the kernel releases when its holder dies."""

import fcntl
import json
import os
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, TextIO

from lab.core.errors import LabBusy
from lab.core.interruption import env_entry_marking_lab_processes, kill_processes_with_env
from lab.core.settings import LabSettings, make_state_folder, state_root_folder
from lab.core.text import Say, _

_holders: dict[Path, int] = {}  # threads of this process


@contextmanager
def lab_lock(settings: LabSettings) -> Iterator[None]:
    """Lock the lab during the `with` block, so that only one command uses it at a time.

    The same thread may lock it again. Playbook processes left by an earlier command are killed.
    Raises LabBusy at once if another command holds the lock.
    """
    make_state_folder(settings.state)
    path = settings.state / "lock"
    if _holders.get(path) == threading.get_ident():
        yield
        return
    with path.open("a+") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise LabBusy(
                _("Lab {!r} is in use").format(settings.name),
                where=_describe_lock_owner(path),
                todo=_("Wait for that command, or stop it"),
            ) from None
        kill_processes_with_env(f"{env_entry_marking_lab_processes(settings.state)}\0")
        _write_lock_owner(file)
        _holders[path] = threading.get_ident()
        try:
            yield
        finally:
            del _holders[path]
            file.truncate(0)


def list_other_locked_labs(settings: LabSettings) -> list[str]:
    """List the other labs of this checkout that a running command has locked."""
    folders = (path.parent for path in state_root_folder().glob("*/lock"))
    return sorted(folder.name for folder in folders if folder != settings.state and find_lock_holder(folder))


def find_lock_holder(state_folder: Path) -> int | None:
    """Return the process id of the command that has locked the lab with this state folder, or None."""
    pid = _read_lock_owner(state_folder / "lock").get("pid")
    return pid if pid and Path(f"/proc/{pid}").exists() else None


@contextmanager
def lock_image_cache(say: Say) -> Iterator[None]:
    """Lock the shared image cache, waiting for another lab's build if necessary."""
    directory = state_root_folder() / "cache"
    make_state_folder(directory)
    with (directory / "lock").open("a") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            say(_("waiting for another lab of this checkout to build its images"))
            fcntl.flock(file, fcntl.LOCK_EX)
        yield


def _write_lock_owner(file: TextIO) -> None:
    file.seek(0)
    file.truncate()
    json.dump({"pid": os.getpid(), "command": " ".join([Path(sys.argv[0]).name, *sys.argv[1:]])}, file)
    file.flush()


def _read_lock_owner(path: Path) -> dict[str, Any]:
    """Read the holder's PID and command from a lock file; empty if there is none."""
    try:
        return dict(json.loads(path.read_text()))
    except OSError, ValueError, TypeError:
        return {}


def _describe_lock_owner(path: Path) -> str:
    holder = _read_lock_owner(path)
    return _("process {}: {}").format(holder["pid"], holder["command"]) if holder else str(path)
