"""Finding users' files by their suffix, which Windows and its tools write in any letter case."""

from __future__ import annotations

import os
from pathlib import Path


def list_by_suffix(folder: Path, *suffixes: str) -> list[Path]:
    """List what lies directly in the folder, is not hidden, and has one of these lower-case suffixes. Sort it."""
    return sorted(path for path in folder.glob("[!.]*") if path.suffix.lower() in suffixes)


def find_file(path: Path) -> Path:
    """Return `path`, or if it is missing the file that differs from it only in the letter case of its suffix."""
    if os.path.exists(path):
        return path
    return next((other for other in list_by_suffix(path.parent, path.suffix) if other.stem == path.stem), path)
