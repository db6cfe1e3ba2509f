"""Digests of the configuration that a run is valid for."""

from __future__ import annotations

from pathlib import Path

from lab.core.settings import ANSIBLE, LabSettings
from lab.replica.images.content import digest, source_files, tree_digest


def configuration(settings: LabSettings) -> dict[str, str]:
    """Return a digest for each part of the configuration, ignoring the lab's name, subnet and data size."""
    return {
        "engine": settings.engine,
        "settings": digest(settings.variables, settings.addresses),
        "servers": digest(*(tree_digest(ANSIBLE / name) for name in ("roles", "procedures", "inventory/lab"))),
        "site": _site(Path(settings.site)) if settings.site else "",
    }


def _site(folder: Path) -> str:
    """Hash a site's folder. Data Pump files may be large, so only their size counts."""
    files = [*folder.glob("site.yml"), *source_files(folder / "schema")]
    schema = [path.stat().st_size if ".dmp" in path.suffixes else path.read_bytes() for path in files]
    return digest(
        schema, *(tree_digest(folder / name) for name in ("operations", "application", "emergency", "checks"))
    )
