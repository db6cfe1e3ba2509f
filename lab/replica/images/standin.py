"""The stand-in's image: the base, PostgreSQL, the locked libraries and lab/standin, made once per content."""

import tarfile
import tempfile
from pathlib import Path
from typing import IO

import docker
from docker.errors import APIError, BuildError

from lab.core.errors import StepFailed
from lab.core.settings import PROJECT
from lab.core.text import Say, _
from lab.replica.docker.labels import shared_image_labels
from lab.replica.images.content import (
    add_file_to_tar,
    extract_build_log_tail,
    hash_directory,
    hash_values,
    list_files_except_caches_tests,
)
from lab.replica.images.payload import ensure_python_libraries_tarball

STANDIN = PROJECT / "lab" / "standin" / "src" / "standin"
IMAGE = PROJECT / "lab" / "standin" / "image"


def build_standin_image(client: docker.DockerClient, base_image: str, say: Say = lambda line: None) -> str:
    """Build the Docker image of the PostgreSQL-based substitute for Oracle, and return its tag.

    An existing image with the same content is reused.

    Raises:
        StepFailed: The build failed.
    """
    content = hash_values(client.images.get(base_image).id, hash_directory(STANDIN), hash_directory(IMAGE))
    tag = f"lab-standin:{content}"
    if client.images.list(name=tag):
        return tag
    say(_("building the stand-in's image"))
    with tempfile.TemporaryFile() as context:
        write_build_context(context, ensure_python_libraries_tarball(IMAGE / "requirements.lock"))
        context.seek(0)
        try:
            client.images.build(
                fileobj=context,
                custom_context=True,
                tag=tag,
                buildargs={"BASE_IMAGE": base_image},
                labels=shared_image_labels("standin", content),
                rm=True,
                forcerm=True,
            )
        except (BuildError, APIError) as error:
            raise StepFailed(
                _("The stand-in's image could not be built"), where=extract_build_log_tail(error)
            ) from None
    return tag


def write_build_context(target: IO[bytes], libraries: Path) -> None:
    """Write to `target` a tar archive of the files that Docker needs to build the Oracle substitute."""
    with tarfile.open(fileobj=target, mode="w", format=tarfile.PAX_FORMAT) as archive:
        add_file_to_tar(archive, "Dockerfile", (IMAGE / "Dockerfile").read_bytes())
        for path in list_files_except_caches_tests(IMAGE / "files"):
            add_file_to_tar(
                archive, f"files/{path.relative_to(IMAGE / 'files')}", path.read_bytes(), path.stat().st_mode & 0o111
            )
        for path in list_files_except_caches_tests(STANDIN):
            add_file_to_tar(archive, f"standin/{path.relative_to(STANDIN)}", path.read_bytes())
        add_file_to_tar(archive, "libraries.tar.gz", libraries.read_bytes())
