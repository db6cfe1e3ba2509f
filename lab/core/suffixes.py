"""Finding users' files by their suffix, which Windows and its tools write in any letter case."""

from __future__ import annotations

from pathlib import Path


def list_by_suffix(folder: Path, *suffixes: str) -> list[Path]:
    """List what lies directly in the folder, is not hidden, and has one of these lower-case suffixes. Sort it."""
    return sorted(path for path in folder.glob("[!.]*") if path.suffix.lower() in suffixes)
