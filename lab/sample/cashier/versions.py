"""Files of reference data: the newest under one name, each version under its number beside it."""

from __future__ import annotations

from pathlib import Path


def versioned_file_path(newest_file: Path, version: int) -> Path:
    """Return the path of the file that stores one version of the reference data (such as prices).

    For example, if `newest_file` is base.data, version 1795395600 is base-1795395600.data in the same folder.
    """
    return newest_file.with_stem(f"{newest_file.stem}-{version}")


def delete_old_file_versions(newest_file: Path, copies_to_keep: int) -> None:
    """Delete old numbered copies of the file `newest_file`. `copies_to_keep` is the number of recent copies to keep."""
    former = sorted(
        newest_file.parent.glob(f"{newest_file.stem}-*{newest_file.suffix}"), key=lambda path: path.stat().st_mtime
    )
    for path in former[:-copies_to_keep]:
        path.unlink()
