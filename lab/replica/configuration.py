"""The configuration that a run was made with, as digests: a run proves nothing about another one."""

from __future__ import annotations

from pathlib import Path

from lab.core.settings import ANSIBLE, LabSettings
from lab.replica.images.content import digest, source_files, tree_digest


def configuration(settings: LabSettings) -> dict[str, str]:
    """Part -> digest. A lab's name, subnet and amount of data are no part of it."""
    return {
        "engine": settings.engine,
        "settings": digest(settings.variables, settings.addresses),
        "servers": digest(*(tree_digest(ANSIBLE / name) for name in ("roles", "procedures", "inventory/lab"))),
        "site": _site(Path(settings.site)) if settings.site else "",
    }


def _site(folder: Path) -> str:
    """A Data Pump file may be too large to be read for every run, so its size stands for it."""
    files = [*folder.glob("site.yml"), *source_files(folder / "schema")]
    schema = [path.stat().st_size if ".dmp" in path.suffixes else path.read_bytes() for path in files]
    return digest(
        schema, *(tree_digest(folder / name) for name in ("operations", "application", "emergency", "checks"))
    )
