"""Database server images that contain the files of a published Oracle image."""

import io
import os
import platform
import shlex
import subprocess
import tarfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import docker
from docker.errors import APIError, BuildError

from lab.core.errors import MachineNotReady, StepFailed
from lab.core.text import SEMICOLON, Say, _, labelled
from lab.replica.docker.labels import shared_image_labels
from lab.replica.images.content import (
    add_file_to_tar,
    extract_build_log_tail,
    hash_directory,
    hash_values,
    list_files_except_caches_tests,
)
from lab.replica.images.engines.engine import Engine

IMAGE_SOURCE = Path(__file__).resolve().parent / "oracle_image"
PULL_SECONDS = 1800


def list_oracle_docker_image_names(engine: Engine) -> tuple[str, ...]:
    """List the names of the Oracle Docker images that can be used for this engine.

    $LAB_ORACLE_IMAGE overrides the default names. The result is empty for the stand-in engine.
    """
    override = os.environ.get("LAB_ORACLE_IMAGE")
    return (override,) if override and engine.references else engine.references


def make_environment_script(engine: Engine, image_config: Mapping[str, Any]) -> str:
    """Return a Bash script that stores an Oracle image's environment and entry point in variables.

    `image_config` is the `Config` section that `docker inspect` shows for the image.
    """
    arrays = {
        "DECLARED": image_config.get("Env") or (),
        "ENTRYPOINT": [*(image_config.get("Entrypoint") or ()), *(image_config.get("Cmd") or ())],
        "NEW_DATABASE": [f"{key}={value}" for key, value in engine.environment.items()],
    }
    lines = [f"{name}=({' '.join(map(shlex.quote, values))})" for name, values in arrays.items()]
    return "\n".join([*lines, f"LAB_SERVICE={engine.service}", ""])


def build_oracle_image(engine: Engine, client: docker.DockerClient, base_image: str, say: Say) -> str:
    """Build the Oracle server image unless it is cached; return its tag. Raises MachineNotReady, StepFailed."""
    reference = find_or_pull_image(engine, client, say)
    published = client.images.get(reference)
    environment = make_environment_script(engine, published.attrs["Config"])
    content = hash_values(published.id, client.images.get(base_image).id, environment, hash_directory(IMAGE_SOURCE))
    tag = f"lab-{engine.name}:{content}"
    if not client.images.list(name=tag):
        say(_("building the database server's image from {}").format(reference))
        _build_image(engine, client, tag, content, environment, {"PUBLISHED": reference, "BASE_IMAGE": base_image})
    return tag


def find_or_pull_image(engine: Engine, client: docker.DockerClient, say: Say) -> str:
    """Return the name of an Oracle Docker image for this engine. Download one if none is on this machine."""
    candidates = list_oracle_docker_image_names(engine)
    for reference in candidates:
        if client.images.list(name=reference):
            return reference
    if mismatch := _describe_unsupported_cpu(engine):
        raise _make_unavailable_error(engine, mismatch)
    failures = []
    for reference in candidates:
        say(_("pulling {}").format(reference))
        failure = _pull_image_and_get_error(reference)
        if not failure:
            return reference
        failures.append(labelled(reference, failure))
    raise _make_unavailable_error(engine, SEMICOLON.join(failures))


def _describe_unsupported_cpu(engine: Engine) -> str:
    """Return an error message if the Oracle image does not support this machine's CPU, or "" otherwise."""
    architecture = platform.machine()
    fits = architecture in engine.processors or list_oracle_docker_image_names(engine) != engine.references
    return (
        ""
        if fits
        else _("it is published for {}, and this machine is {}").format(", ".join(engine.processors), architecture)
    )


def _make_unavailable_error(engine: Engine, why: str) -> MachineNotReady:
    """Return an exception that says why the database's Docker image is unavailable and what to do."""
    registry = _(
        "Give Docker a registry that has {}, or `docker load` it, or name another one in LAB_ORACLE_IMAGE, or use "
        "--engine standin"
    ).format(list_oracle_docker_image_names(engine)[0])
    return MachineNotReady(
        _("The image of the engine {} is not available").format(engine.name),
        where=why,
        todo=_("Use --engine oracle-free, or --engine standin") if _describe_unsupported_cpu(engine) else registry,
    )


def read_image_digest(engine: Engine, client: docker.DockerClient) -> str:
    """Return the digest that identifies the Oracle Docker image on this machine, or "" if it is missing.

    If the image has no registry digest, return its image id.
    """
    for reference in list_oracle_docker_image_names(engine):
        for image in client.images.list(name=reference):
            return str((image.attrs.get("RepoDigests") or [image.id])[0])
    return ""


def _pull_image_and_get_error(image_name: str) -> str:
    """Pull an image with the user's logons, and the engine's mirrors and proxy. Return the error, or "" on success."""
    command = ["docker", "pull", "--quiet", image_name]
    try:
        result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PULL_SECONDS)
    except (OSError, subprocess.TimeoutExpired) as error:
        return str(error)
    return (result.stderr.strip().splitlines() or [_("no output")])[-1][:200] if result.returncode else ""


def _build_image(
    engine: Engine,
    client: docker.DockerClient,
    tag: str,
    content_hash: str,
    environment_script: str,
    build_args: dict[str, str],
) -> None:
    with io.BytesIO(make_docker_build_context_tar(environment_script)) as context:
        try:
            client.images.build(
                fileobj=context,
                custom_context=True,
                tag=tag,
                buildargs=build_args,
                labels=shared_image_labels(engine.name, content_hash),
                rm=True,
                forcerm=True,
            )
        except (BuildError, APIError) as error:
            reference = build_args["PUBLISHED"]
            raise StepFailed(
                _("{} could not be made a database server").format(reference), where=extract_build_log_tail(error)
            ) from None


def make_docker_build_context_tar(environment_script: str) -> bytes:
    """Pack the Dockerfile, the lab's scripts and the environment file into a tar archive."""
    target = io.BytesIO()
    with tarfile.open(fileobj=target, mode="w") as archive:
        add_file_to_tar(archive, "Dockerfile", (IMAGE_SOURCE / "Dockerfile").read_bytes())
        add_file_to_tar(archive, "image.env", environment_script.encode())
        for path in list_files_except_caches_tests(IMAGE_SOURCE / "bin"):
            add_file_to_tar(archive, f"bin/{path.name}", path.read_bytes(), path.stat().st_mode & 0o111)
    return target.getvalue()
