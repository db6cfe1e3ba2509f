"""Tarballs of the lab's packages and their libraries, for the roles to install.

`python -m lab.replica.images.payload` builds them all, and prints their variables for `ansible/site.yml`.
"""

import gzip
import io
import json
import os
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import tempfile
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.atomic import write_atomically
from lab.core.errors import StepFailed
from lab.core.plugins import DEFAULT_SITE_FOLDER, LOADER_FILES
from lab.core.settings import PROJECT, make_state_folder, state_root_folder
from lab.core.text import CATALOGUE, _
from lab.replica.images import installer
from lab.replica.images.application_files import (
    hash_application_folder,
    list_application_entries,
    read_relative_link_target,
)
from lab.replica.images.content import hash_directory, hash_values, list_files_except_caches_tests

# role -> the package below lab/ that it installs, and modules beside it that the package imports.
PACKAGES = {
    "app_server": "sample/his",
    "his_schema": "sample/his",
    "bmc": "services/bmc",
    "db_cluster": "services/scan",
    "db_standby": "services/standby",
    "emergency_server": "services/emergency",
    "db_storage": "services/array",
    "disk_array": "services/array",
}
# What a package imports beside itself.
EXTRA_MODULES = {
    "services/emergency": (
        "core/atomic.py",
        "core/digest.py",
        "core/errors.py",
        "core/interruption.py",
        "core/text.py",
        "core/wait.py",
        "services/dbclient/script.py",
    ),
    "services/array": ("core/atomic.py",),
    "services/standby": ("core/atomic.py",),
    "services/scan": tuple(f"standin/src/standin/{name}.py" for name in ("api", "tns/*")),
    "sample/his": ("services/dbclient/*.py", "core/text.py"),
}
# The Python of the servers (Debian 12), whatever Python this machine has.
PIP_PLATFORMS = ("manylinux_2_28", "manylinux_2_17", "manylinux2014")
LOCKED = ("--python-version", "3.11", "--only-binary", ":all:", "--no-deps", "--require-hashes")
TARBALLS = (".tar", ".tar.gz", ".tgz", ".tar.xz", ".tar.bz2")
NOT_PACKED = ("bin", ".lock")
# Of the replica's servers, which are containers on this machine.
PROCESSOR = platform.machine()
BUNDLED_LIBRARIES = Path(sys.prefix, "lab-libraries")  # where a bundle's installer puts the libraries' tarballs


@dataclass(frozen=True)
class AnsibleRoleCodeArchives:
    """The tarballs that one Ansible role installs on a server.

    Attributes:
        role: The role's name.
        tarball: The lab's Python code. The role gets this path in the variable `<role>_payload`.
        libraries: Third-party libraries, if any. The role gets this path in `<role>_libraries`.
    """

    role: str
    tarball: Path
    libraries: Path | None

    def ansible_variables(self) -> dict[str, str]:
        """Return the Ansible variables that tell the role where to find the tar archives that it installs."""
        paths = {f"{self.role}_payload": str(self.tarball)}
        return {**paths, f"{self.role}_libraries": str(self.libraries)} if self.libraries else paths


def hash_code_installed_by_ansible_role(role: str) -> str:
    """Return a hash of the Python code and pinned dependencies that an Ansible role installs.

    Return "" if the role installs none of the lab's code.
    """
    package = PACKAGES.get(role)
    return _hash_package_and_its_imports(package) if package else ""


def pack_code_for_ansible_role(role: str, project: Path = PROJECT) -> AnsibleRoleCodeArchives | None:
    """Build or reuse the tarballs that an Ansible role installs, from the source code in `project`.

    Return None if the role installs none of the lab's code.

    Raises:
        StepFailed: The required libraries cannot be installed.
    """
    package = PACKAGES.get(role)
    if package is None:
        return None
    source = project / "lab" / package
    tarball = (
        _ensure_cache_folder("payloads") / f"lab-{source.name}-{_hash_package_and_its_imports(package, project)}.tar.gz"
    )
    if not tarball.exists():
        write_atomically(tarball, _pack_package_with_imports(package, project))
    lock = source / "requirements.lock"
    return AnsibleRoleCodeArchives(role, tarball, ensure_python_libraries_tarball(lock) if lock.exists() else None)


def pack_code_and_get_ansible_variables(roles: Iterable[str]) -> dict[str, str]:
    """Pack the Python code that these Ansible roles install, and return {variable name: archive path}.

    Existing archives are reused.

    Raises:
        StepFailed: The required libraries cannot be installed.
    """
    payloads = [pack_code_for_ansible_role(role) for role in roles]
    return {key: value for payload in payloads if payload for key, value in payload.ansible_variables().items()}


def ensure_python_libraries_tarball(requirements_file: Path) -> Path:
    """Pack the Python libraries listed in `requirements_file`, and return the archive's path.

    The libraries are downloaded for the servers' Python version. An existing archive is reused.

    Raises:
        StepFailed: The libraries cannot be installed.
    """
    tarball = _ensure_cache_folder("libraries") / f"{hash_values(requirements_file.read_text())}-{PROCESSOR}.tar.gz"
    if not tarball.exists() and (bundled := BUNDLED_LIBRARIES / tarball.name).exists():
        write_atomically(tarball, bundled.read_bytes())
    if not tarball.exists():
        with tempfile.TemporaryDirectory(prefix="lab-libraries-") as directory:
            root = Path(directory)
            _install_pinned_python_libraries(requirements_file, root)
            files = (path for path in sorted(root.rglob("*")) if path.is_file())
            write_atomically(
                tarball, _pack_tarball((f for f in files if f.relative_to(root).parts[0] not in NOT_PACKED), root)
            )
    return tarball


def ensure_python_libraries_folder(requirements_file: Path, image: str) -> Path:
    """Return a cached folder with the unpacked result of `ensure_python_libraries_tarball`. Raises StepFailed.

    Its bytecode is for the Python in `image`, whose containers cannot write their own. Without it they start slower.
    """
    tarball = ensure_python_libraries_tarball(requirements_file)
    folder = tarball.with_name(tarball.name.removesuffix(".tar.gz"))
    if not folder.exists():
        with tempfile.TemporaryDirectory(dir=folder.parent) as directory:
            unpacked = Path(directory, "libraries")
            shutil.unpack_archive(tarball, unpacked)
            command = ["docker", "run", "--rm", "--pull=never", "--network=none", f"--user={os.geteuid()}"]
            command += [f"--volume={unpacked}:/libraries", "--entrypoint=python3", image]
            command += ["-m", "compileall", "-qq", "-x", "/tests/", "/libraries"]
            subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True)
            with suppress(OSError):  # another lab was faster
                unpacked.rename(folder)
    return folder


def ensure_application_tarball(folder: Path, *, with_empty_folders: bool = True) -> Path:
    """Pack an application's folder into a cached tar archive, and return the archive's path.

    If the folder contains only one file and that file is a tar archive, return that file's path.
    The files keep their modification times, because applications such as Keycloak check them.

    Raises:
        BadInput: A link leads out of the folder, or a file cannot be read.
    """
    entries = list_application_entries(folder)
    files = [path for path in entries if path.is_symlink() or path.is_file()]
    programs = [path for path in files if path.name != "README.md"]
    if len(programs) == 1 and programs[0].name.lower().endswith(TARBALLS):
        return programs[0]
    version = hash_values(hash_application_folder(folder), with_empty_folders)
    tarball = _ensure_cache_folder("payloads") / f"application-{version}.tar.gz"
    if not tarball.exists():
        write_atomically(tarball, _pack_application(entries if with_empty_folders else files, folder))
    return tarball


def _pack_application(paths: Iterable[Path], folder: Path) -> bytes:
    plain = io.BytesIO()
    with tarfile.open(fileobj=plain, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for path in paths:
            entry = tarfile.TarInfo(str(path.relative_to(folder)))
            if path.is_symlink():
                entry.type, entry.linkname = tarfile.SYMTYPE, read_relative_link_target(path)
            elif path.is_dir():
                entry.type, entry.mode = tarfile.DIRTYPE, 0o755
            else:
                entry = _make_tar_entry(path, folder)
            entry.mtime = int(path.lstat().st_mtime)
            archive.addfile(entry, io.BytesIO(path.read_bytes()) if entry.isfile() else None)
    return gzip.compress(plain.getvalue(), compresslevel=1, mtime=0)


def write_sql_operations_json_file(operations: Mapping[str, Any]) -> Path:
    """Write the site's SQL operations to a JSON file for the emergency server, and return the file's path."""
    text = json.dumps(operations, ensure_ascii=False, indent=1)
    path = _ensure_cache_folder("payloads") / f"own-{hash_values(text)}.json"
    if not path.exists():
        write_atomically(path, text)
    return path


def _install_pinned_python_libraries(requirements_file: Path, directory: Path) -> None:
    platforms = [item for name in PIP_PLATFORMS for item in ("--platform", f"{name}_{PROCESSOR}")]
    result = installer.install_python_packages(
        [*LOCKED, "--target", str(directory), "-r", str(requirements_file)],
        for_uv=["--python-platform", f"{PROCESSOR}-manylinux_2_28"],
        for_pip=["--no-compile", *platforms],
    )
    if result.returncode:
        last = (result.stderr.strip().splitlines() or [_("no output")])[-1]
        raise StepFailed(
            _("pip could not install the locked packages"),
            where=f"{requirements_file}: {last}",
            todo=_("Check pip's index"),
        )


def _ensure_cache_folder(kind: str) -> Path:
    directory = state_root_folder() / "cache" / kind
    make_state_folder(directory)
    return directory


def _hash_package_and_its_imports(package: str, project: Path = PROJECT) -> str:
    root = project / "lab"
    outside = (path for path in _list_packed_files(package, root) if not path.is_relative_to(root / package))
    extras = [path.read_text(encoding="utf-8") for path in outside]
    extras += _extract_used_translations(package, project).values()
    package_hash = hash_directory(root / package)
    return hash_values(package_hash, extras) if extras else package_hash


def _list_sample_plugin_source_files(name: str) -> list[Path]:
    """List the source files needed to load the sample hospital's plug-in with this name.

    Return an empty list if there is no such plug-in.
    """
    plugin = DEFAULT_SITE_FOLDER / "plugins" / f"{name}.py"
    if not plugin.exists():
        return []
    packages = [folder / "__init__.py" for folder in (DEFAULT_SITE_FOLDER, plugin.parent)]
    return [*LOADER_FILES, *packages, plugin, *list_files_except_caches_tests(DEFAULT_SITE_FOLDER / name)]


def _list_imported_files(package: str, root: Path) -> list[Path]:
    imported = [path for pattern in EXTRA_MODULES.get(package, ()) for path in root.glob(pattern)]
    plugins = (
        root / path.relative_to(PROJECT / "lab") for path in _list_sample_plugin_source_files(Path(package).name)
    )
    return sorted(imported + [path for path in plugins if path.exists()])


def _extract_used_translations(package: str, project: Path) -> dict[Path, str]:
    """Return the translations that a package uses, as {path of the translation file: reduced text}.

    Other translations are omitted, so that changing them does not cause an image rebuild. All packages with texts
    get the same file, because the emergency server has them in one folder.
    """
    root, catalogue = project / "lab", project / CATALOGUE.relative_to(PROJECT)
    extras = _list_imported_files(package, root)
    if catalogue.with_name("text.py") not in extras or not catalogue.exists():
        return {}
    sharing = [name for name, modules in EXTRA_MODULES.items() if "core/text.py" in modules]
    shipped = [f" lab/{name}/" for name in sharing]
    shipped += [f" {path.relative_to(project)}" for name in sharing for path in _list_imported_files(name, root)]
    entries = catalogue.read_text(encoding="utf-8").split("\n\n")
    used = (entry for entry in entries if any(location in entry for location in shipped))
    return {catalogue: "".join(sorted(re.sub(r"\n#(?!,).*", "", f"\n{entry.strip()}\n") for entry in used))}


def _pack_package_with_imports(package: str, project: Path) -> bytes:
    """Return a .tar.gz archive of a Python package, with the lab modules and translations that it uses."""
    files = _list_packed_files(package, project / "lab")
    return _pack_tarball(files, project, _extract_used_translations(package, project))


def _list_packed_files(package: str, root: Path) -> list[Path]:
    files = {*_list_imported_files(package, root), *list_files_except_caches_tests(root / package)}
    markers = {root / folder / "__init__.py" for path in files for folder in path.relative_to(root).parents}
    files.update(filter(Path.exists, markers))
    return sorted(files)


def _pack_tarball(files: Iterable[Path], root: Path, text_by_path: Mapping[Path, str] | None = None) -> bytes:
    """Return a reproducible .tar.gz archive of the files, with paths relative to `root`.

    `text_by_path` maps additional files to the text that is packed instead of their content on disk.
    """
    plain = io.BytesIO()
    with tarfile.open(fileobj=plain, mode="w", format=tarfile.PAX_FORMAT) as archive:
        for path in files:
            entry = _make_tar_entry(path, root)
            archive.addfile(entry, io.BytesIO(path.read_bytes()))
        for path, text in (text_by_path or {}).items():
            entry = _make_tar_entry(path, root)
            entry.size = len(text.encode())
            archive.addfile(entry, io.BytesIO(text.encode()))
    return gzip.compress(plain.getvalue(), compresslevel=1, mtime=0)


def _make_tar_entry(path: Path, root: Path) -> tarfile.TarInfo:
    entry = tarfile.TarInfo(str(path.relative_to(root)))
    entry.size = path.stat().st_size
    entry.mode = 0o755 if path.stat().st_mode & 0o100 else 0o644
    return entry


if __name__ == "__main__":
    print(json.dumps(pack_code_and_get_ansible_variables(sorted(PACKAGES)), indent=1))
