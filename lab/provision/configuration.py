"""Digests of the configuration that a run is valid for."""

from pathlib import Path

from lab.core.settings import ANSIBLE, LabSettings
from lab.core.suffixes import find_file
from lab.replica.images.application_files import hash_application_folder
from lab.replica.images.content import hash_directory, hash_values, list_files_except_caches_tests
from lab.site.loader import read_site
from lab.workload.locust_users import list_locust_files


def hash_configuration_parts(settings: LabSettings) -> dict[str, str]:
    """Return a digest for each part of the configuration, ignoring the lab's name, subnet and data size."""
    playbook = read_site(settings.site).playbook if settings.site else None
    return {
        "engine": settings.engine,
        "settings": hash_values(settings.variables, settings.addresses),
        "servers": hash_values(*(hash_directory(ANSIBLE / name) for name in ("roles", "procedures", "inventory/lab"))),
        "site": _hash_site_folder(Path(settings.site)) if settings.site else "",
        **({"playbook": playbook.hash_inputs()} if playbook else {}),
        **({"inventory": hash_values(settings.servers)} if settings.servers else {}),
    }


def _hash_site_folder(folder: Path) -> str:
    """Return a hash of a hospital's configuration files, so that later changes can be detected.

    For Data Pump dump files, which can be large, the file size is hashed instead of the content.
    """
    files = [
        *filter(Path.exists, [find_file(folder / "site.yml")]),
        *list_files_except_caches_tests(folder / "schema"),
        *list_locust_files(folder),
    ]
    schema = [path.stat().st_size if ".dmp" in map(str.lower, path.suffixes) else path.read_bytes() for path in files]
    return hash_values(
        schema,
        hash_directory(folder / "operations"),
        hash_application_folder(folder / "application"),
        *(hash_directory(folder / name) for name in ("emergency", "checks")),
    )
