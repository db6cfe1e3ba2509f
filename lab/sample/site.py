"""The sample hospital's releases and settings."""

from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.settings import PROJECT, RESOURCES, LabSettings
from lab.core.text import _
from lab.site.site import Site

PROGRAMS = (
    "__init__.py",
    "sample/his/__main__.py",
    "sample/his/requirements.lock",
    "services/dbclient/__init__.py",
)  # of every release


@dataclass(frozen=True)
class GitCheckoutReleaseFiles:
    """A helper that lists and checks the files of a release (version) of the sample application.

    Each release is a folder with a Git checkout of this project.
    """

    def list_release_files(self, site: Site, release: Path | None) -> dict[str, Path]:
        """Return relative path -> full path for the application's code and Ansible files in a release.

        `release` is the release's folder; None means this project's folder. The database schema files and
        `audit.py` are not included.
        """
        patterns = {
            "lab/sample/his/*.py": release or PROJECT,
            "lab/services/dbclient/*.py": release or PROJECT,
            "ansible/roles/app_server/*/*.*": release or RESOURCES,
        }
        return {
            str(path.relative_to(folder)): path
            for pattern, folder in patterns.items()
            for path in folder.glob(pattern)
            if path.name != "audit.py"
        }

    def deployment_variables(self, site: Site, release: Path) -> dict[str, Any]:
        """Check that the folder `release` has the application's files, and return an empty dict.

        The sample application needs no extra Ansible variables. Raises BadInput if a file is missing.
        """
        if missing := [name for name in PROGRAMS if not (release / "lab" / name).is_file()]:
            raise BadInput(_("{}/lab has no {}").format(release, missing[0]), todo=_("Name a checkout of this project"))
        return {}


def use_inventory_as_it_is(site: Site, stored: LabSettings) -> LabSettings:
    """Return a lab's settings without the overrides that earlier experiments stored: the inventory has all values.

    Raises:
        BadInput: The lab was built from a site folder that no longer exists.
    """
    if stored.site:
        raise BadInput(
            _("Lab {!r} belongs to {}, which is gone").format(stored.name, stored.site),
            todo=_("Name its new place with --site"),
        )
    return replace(stored, variables={}, addresses={})
