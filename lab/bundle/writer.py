"""The creation of a bundle, which is a zip file that Python can run."""

import base64
import gzip
import json
import platform
import re
import shutil
import zipfile
from collections.abc import Collection, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from typing import Any

from lab.bundle import installer, interpreter, packages, scan
from lab.core.atomic import open_atomically
from lab.core.errors import BadInput, MachineNotReady
from lab.core.installation import SAMPLE_PYTHON
from lab.core.settings import PROJECT, LabSettings
from lab.core.text import Say, _
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker import programs
from lab.replica.docker.lock import lab_lock
from lab.replica.docker.secrets import read_secrets
from lab.replica.handle import convert_docker_errors
from lab.replica.images.apt import temporary_apt_config
from lab.replica.images.payload import PROCESSOR, ensure_python_libraries_tarball
from lab.verify.change.tool_container import ensure_java_image

Versions = dict[str, dict[str, str]]  # part of the bundle -> package -> version


def create_bundle(target: Path, settings: LabSettings, say: Say) -> None:
    """Write a bundle for the site in `settings`. A running replica is not touched. Raises LabError."""
    if not shutil.which("apt-get"):
        raise MachineNotReady(_("The bundle cannot be written"), todo=_("Create it on Debian or Ubuntu"))
    if not platform.python_version().startswith(f"{SAMPLE_PYTHON}."):
        say(_("this bundle will lack the sample hospital's cashier PCs, which need Python {}").format(SAMPLE_PYTHON))
    programs.install_missing_programs(programs.DEBIAN_KEYRING, say=say)
    replica = SiteReplica(replace(settings, name="for-bundle", engine="standin"))
    scratch = replica.settings.state / "scratch"
    with lab_lock(replica.settings), convert_docker_errors():
        shutil.rmtree(scratch, ignore_errors=True)  # a killed command may have left it
        (scratch / "bundle/wheels").mkdir(parents=True)
        try:
            manifest = _collect_files(replica, scratch / "bundle", scratch, say)
            write_archive(target, scratch / "bundle", manifest)
        finally:
            shutil.rmtree(scratch)


def write_archive(target: Path, folder: Path, manifest: Mapping[str, Any]) -> None:
    """Pack the folder's files, the installer and the manifest with all checksums. `target` appears only when whole."""
    files = {"__main__.py": Path(installer.__file__)}
    files |= {str(path.relative_to(folder)): path for path in sorted(folder.rglob("*")) if path.is_file()}
    checksums = {}
    try:
        # Python before 3.13 cannot run a file in the ZIP64 format.
        with (
            open_atomically(target, only_writer=True) as output,
            zipfile.ZipFile(output, "w", allowZip64=False, strict_timestamps=False) as archive,
        ):
            for name, path in files.items():
                archive.write(path, name)
                with path.open("rb") as file:
                    checksums[name] = installer.compute_checksum(file)
            archive.writestr(installer.MANIFEST, json.dumps({**manifest, "checksums": checksums}, indent=1))
    except zipfile.LargeZipFile:
        raise BadInput(
            _("A bundle cannot be larger than 2 GB"), todo=_("Carry the application's image with `docker save`")
        ) from None


def _collect_files(replica: SiteReplica, folder: Path, scratch: Path, say: Say) -> dict[str, Any]:
    """Fill `folder` with the bundle's files, and return the manifest without checksums."""
    interpreter.write_tarball(folder / installer.PYTHON, interpreter.list_files())
    tags = [*replicas.prepare_image_store(replica, say).build_shared_images(), ensure_java_image(replica.client, say)]
    versions = {f"image {tag}": _read_image_packages(tag) for tag in tags}
    tags += _list_application_images(replica.settings)
    versions["images"] = {tag: str(replica.client.images.get(tag).id) for tag in tags}
    state = replica.settings.state
    secret_files = state.parent.glob(f"*/{replica.settings.secrets.relative_to(state)}")
    secrets = scan.list_secret_texts({path: read_secrets(path) for path in secret_files})
    say(_("downloading the packages, and packing the images"))
    with temporary_apt_config() as apt, ThreadPoolExecutor() as pool:
        images = pool.submit(_save_images, tags, folder, scratch, secrets)
        wheels = pool.submit(packages.download_wheels, folder / "wheels")
        downloads = {
            suite: pool.submit(packages.download_debian_packages, suite, apt, folder / "debian" / suite, scratch)
            for suite in packages.DEBIAN_SUITES
        }
        packages.write_own_wheel(folder / "wheels", scratch)
        for wheel in folder.glob("wheels/failover_lab-*"):
            scan.require_nothing_private(scan.read_wheel_files(wheel), secrets)
        versions |= _copy_container_libraries(folder / "libraries")
        versions |= {f"debian/{suite}": download.result() for suite, download in downloads.items()}
        images.result()
        wheels.result()
    versions["python"] = {"python": platform.python_version()}
    versions["wheels"] = dict(path.name.split("-")[:2] for path in folder.glob("wheels/*.whl"))
    return {
        "version": versions["wheels"]["failover_lab"],
        "machine": f"Linux {PROCESSOR}",
        "images": tags,
        "contents": [
            {"part": part, "name": name, "version": version}
            for part in sorted(versions)
            for name, version in sorted(versions[part].items())
        ],
    }


def _list_application_images(settings: LabSettings) -> list[str]:
    application = settings.variables.get("appservers", {}).get("app_server_own", {})
    image = json.loads(base64.b64decode(application["settings"])).get("image") if "settings" in application else ""
    if not image:
        return []
    return [image if ":" in image.rpartition("/")[2] else f"{image}:latest"]  # else Docker saves all its tags


def _read_image_packages(tag: str) -> dict[str, str]:
    output = packages.run_program("docker", "run", "--rm", "--network=none", "--entrypoint=dpkg-query", tag, "--show")
    return dict(line.split("\t") for line in output.splitlines())


def _save_images(tags: Collection[str], folder: Path, scratch: Path, secrets: Collection[bytes]) -> None:
    saved = scratch / "images.tar"
    packages.run_program("docker", "save", "--output", saved, *tags)
    with ThreadPoolExecutor() as pool:
        search = pool.submit(scan.require_nothing_private, scan.read_image_files(saved), secrets)
        with saved.open("rb") as plain, gzip.open(folder / installer.IMAGES, "wb", compresslevel=1) as packed:
            shutil.copyfileobj(plain, packed, 1 << 24)
        search.result()


def _copy_container_libraries(folder: Path) -> Versions:
    """Copy the Python libraries of every lock file below lab/, so that images can be rebuilt without a network."""
    folder.mkdir()
    versions = {}
    for lock in PROJECT.glob("lab/[!_]*/**/requirements.lock"):
        shutil.copy(ensure_python_libraries_tarball(lock), folder)
        part = f"libraries {lock.parent.relative_to(PROJECT / 'lab')}"
        versions[part] = dict(re.findall(r"(?m)^(\S+)==(\S+)", lock.read_text()))
    return versions
