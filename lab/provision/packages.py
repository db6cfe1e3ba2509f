"""The packages of a change or a site: downloaded on this machine, and offered to the servers as an apt repository."""

import hashlib
import re
import shlex
import tarfile
import time
from collections.abc import Sequence, Set
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple

import docker
from docker.models.containers import Container
from docker.types import Mount

from lab.core.atomic import open_atomically
from lab.core.errors import StepFailed
from lab.core.settings import state_root_folder
from lab.core.shell import ShellScript
from lab.core.site_servers import IMAGE_SERVERS
from lab.core.text import Say, _
from lab.core.topology import Host
from lab.replica.docker.engine import connect
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.lock import lock_image_cache
from lab.replica.handle import Replica, convert_docker_errors
from lab.replica.images.apt import SUITE, temporary_apt_config
from lab.replica.images.base import ensure_base_image, run_in_temp_container
from lab.replica.images.content import hash_values

FETCH_SCRIPT = Path(__file__).with_name("fetch_packages.sh")
REPOSITORY = Path("/var/cache/lab-packages")  # on the servers
CACHE_LIFETIME_S = 24 * 3600  # after that, the mirror may have newer versions
USE_REPOSITORY = ShellScript(__file__, "use_repository.sh")


class PackageLists(NamedTuple):
    """Debian packages, each as `name` and as `name=version`, and the virtual packages that they provide.

    Attributes:
        offered: Those of the repository.
        installed: Those that the servers have.
        newer: The offered ones that have a higher version than the installed one.
    """

    offered: Set[str] = frozenset()
    installed: Set[str] = frozenset()
    newer: Set[str] = frozenset()


def fetch_package_repository(packages: Sequence[str | Path], say: Say) -> Path:
    """Download packages and their dependencies, and return a tar archive of an apt repository that holds them.

    apt runs in a container of the servers' base image, so this machine may have any Linux. The archive is cached.

    Args:
        packages: Each is `name`, `name=version`, or the path of a .deb file.

    Raises:
        StepFailed: A package or one of its dependencies is not available.
    """
    contents = [hashlib.sha256(item.read_bytes()).hexdigest() if isinstance(item, Path) else item for item in packages]
    folder, client = state_root_folder() / "cache" / "debian-packages", connect(say)
    with lock_image_cache(say), convert_docker_errors():
        image = str(client.images.get(ensure_base_image(client, say)).id)
        archive = folder / f"{hash_values(image, sorted(contents), FETCH_SCRIPT.read_text())}.tar"
        folder.mkdir(exist_ok=True)
        for file in folder.iterdir():  # another command may still use an archive that has only just expired
            if time.time() - file.stat().st_mtime > CACHE_LIFETIME_S * (1 if file == archive else 2):
                file.unlink()
        if not archive.exists():
            say(_("preparing the package repository"))
            try:
                _download_repository(client, image, packages, archive)
            except StepFailed as error:
                todo = _("Check that Debian {} has the `packages`, or name their .deb files").format(SUITE)
                raise StepFailed(error.what.removeprefix("E: "), todo=todo) from None
    return archive


def _download_repository(
    client: docker.DockerClient, image: str, packages: Sequence[str | Path], archive: Path
) -> None:
    names = [item for item in packages if isinstance(item, str)]
    script = shlex.join(["bash", "-c", FETCH_SCRIPT.read_text(), FETCH_SCRIPT.name, *names])
    mounts = [
        Mount(f"/given/{number}/{item.name}", str(item), "bind", read_only=True)
        for number, item in enumerate(packages)
        if isinstance(item, Path)
    ]
    with ExitStack() as stack:
        apt = stack.enter_context(temporary_apt_config()) if packages else None
        access = {"volumes": [*apt.bind_mounts], "environment": apt.environment} if apt else {}
        container = stack.enter_context(run_in_temp_container(client, image, script, mounts=mounts, **access))
        with open_atomically(archive, only_writer=True) as file:
            file.writelines(container.get_archive(str(REPOSITORY))[0])


def read_package_lists(archive: Path) -> PackageLists:
    """Read what the repository in an archive of `fetch_package_repository` offers, and what the servers have."""
    return PackageLists(*(_list_packages(archive, index) for index in ("Packages", "Installed", "Newer")))


def _list_packages(archive: Path, index_name: str) -> set[str]:
    with tarfile.open(archive) as tar:
        index = tar.extractfile(f"{REPOSITORY.name}/{index_name}")
        assert index is not None
        paragraphs = index.read().decode(errors="replace").split("\n\n")
    names = set[str]()
    for paragraph in filter(str.strip, paragraphs):
        fields = {name.lower(): value for name, value in re.findall(r"(?m)^(\w+): *(.*)", paragraph)}
        names.update((fields["package"], f"{fields['package']}={fields['version']}"))
        names.update(re.findall(r"(?:^|,) *([^ ,(]+)", fields.get("provides", "")))
    return names


def offer_repository_to_servers(replica: Replica, archive: Path, servers: Sequence[Host]) -> None:
    """Make the repository in `archive` the only source of packages for those running servers that have its Debian."""
    containers = [replica.container(host.name) for host in servers if IMAGE_SERVERS not in host.groups]
    with convert_docker_errors(), ThreadPoolExecutor(4) as pool:
        list(pool.map(lambda container: copy_repository_into_container(container, archive), containers))


def copy_repository_into_container(container: Container, archive: Path) -> None:
    """Unpack the repository in a running container, and configure apt there to use it. Raises LabError."""
    with archive.open("rb") as file:
        container.put_archive(str(REPOSITORY.parent), file)
    run_in_container(str(container.name), USE_REPOSITORY.argv(REPOSITORY), timeout=120)
