"""Hatchling's build step that adds the stand-in, Ansible's files and the documentation site to the wheel."""

from __future__ import annotations

import os
import shutil
import tempfile
from importlib.metadata import distribution
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

# PyPI offers these only inside the package `ansible`, which is fifteen times as large.
COLLECTIONS = ("ansible/posix", "community/docker", "community/general", "community/library_inventory_filtering_v1")
COLLECTIONS_FOLDER = "lab/_resources/collections"
STANDIN = "lab/standin/src/standin"


class AnsibleFilesHook(BuildHookInterface[Any]):
    """A hook that copies the collections unchanged, with their licences, from the package `ansible`."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        """Add the files to the wheel's list. An editable installation uses the package `ansible` itself."""
        if version == "editable":
            return
        files = build_data["force_include"]
        files.update({name: f"lab/_resources/{name}" for name in ("ansible.cfg", "requirements.lock")})
        if html := os.environ.get("LAB_WHEEL_HTML"):  # `make wheels` and `lab bundle create` have just built it
            files[html] = "lab/_resources/html"
        for name in COLLECTIONS:
            folder = f"ansible_collections/{name}"
            files[str(distribution("ansible").locate_file(folder))] = f"{COLLECTIONS_FOLDER}/{folder}"
        # Every Ansible program looks for collections on Python's path, which a .pth file extends.
        self._temporary_folder = tempfile.TemporaryDirectory()
        path_file = Path(self._temporary_folder.name, "failover_lab_collections.pth")
        path_file.write_text(f"{COLLECTIONS_FOLDER}\n")
        files[str(path_file)] = path_file.name
        # The lab imports `standin.api`. It is a copy, because hatchling takes each file only once.
        leave_out = shutil.ignore_patterns("tests", "__pycache__")
        copy = shutil.copytree(Path(self.root, STANDIN), path_file.with_name("standin"), ignore=leave_out)
        files[str(copy)] = "standin"
