"""The sample hospital as a site: the one that the plan's files speak of."""

from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.settings import DEFAULT_NAME, PROJECT, RESOURCES
from lab.core.text import _
from lab.sample.forms import FORMS
from lab.sample.operations import PATHS
from lab.site.operation import MAX_INTERVAL_S, ClientOperation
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


SAMPLE = Site(
    folder=RESOURCES,
    name=DEFAULT_NAME,
    owner="HIS",
    title=_("Sample Hospital"),
    # Its own clients decide when each is sent, and with which body.
    operations=tuple(ClientOperation(name, every=MAX_INTERVAL_S, binds={}) for name in PATHS),
    package="lab.sample",
    releases=GitCheckoutReleaseFiles(),
    printed_forms=FORMS,
    more_features=("departments", "standby"),
)
