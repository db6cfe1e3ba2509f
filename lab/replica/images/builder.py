"""Building images: start a container, let Ansible install and configure, keep it as an image."""

import copy
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import docker
import yaml
from docker.models.containers import Container

from lab.core.settings import LabSettings
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import ContainerSpec, create_container, find_container, remove_containers
from lab.replica.docker.engine import save_as_image
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.labels import docker_labels_for_lab_object
from lab.replica.images.apt import FORGET_CONFIG, AptConfig
from lab.replica.playbook import run_playbook

# Part of every image's hash: increase it when the build procedure changes.
BUILDING_VERSION = 4
BUILD_CAPABILITIES = ("NET_ADMIN", "SYS_NICE", "IPC_LOCK")
# Nothing boots while an image is built: systemctl then only enables and disables, as in a chroot.
IDLE, OFFLINE = ("sleep", "infinity"), "SYSTEMD_OFFLINE"
# Services that are enabled must not run, and write their state, where a database is filled.
QUIET_INIT = ("/sbin/init", "systemd.unit=basic.target")
CLEANUP_SCRIPT = (
    "rm -rf /var/lib/apt/lists/* /var/cache/apt/archives/*.deb /var/cache/apt/*.bin /root/.ansible; "
    "find /var/log -type f -exec truncate -s 0 {} +; : > /etc/machine-id; "
    "python3 -m compileall -q /opt"
)


@dataclass(frozen=True)
class DockerImageBuildSpec:
    """The specification of one Docker image to build with Ansible.

    Attributes:
        host: The inventory host that the build container represents.
        source: The image to start from.
        tag: The new image's tag.
        labels: The new image's Docker labels.
        group: The host's inventory group.
    """

    host: str
    source: str
    tag: str
    labels: dict[str, str]
    group: str


def build_container_name(settings: LabSettings, host: str) -> str:
    """Return the name of the temporary container in which the Docker image for `host` is built."""
    return f"{settings.name}-build-{host}"


def build_images(
    client: docker.DockerClient,
    settings: LabSettings,
    playbook: Path,
    build_specs: Sequence[DockerImageBuildSpec],
    *,
    inventory: Mapping[str, Any],
    tag: str,
    extra_vars: Mapping[str, Any] | None = None,
    apt: AptConfig | None = None,
) -> None:
    """Build one Docker image for each entry in `build_specs`, by running a playbook on temporary containers.

    Only tasks with the Ansible tag `tag` run. The hosts in `inventory` are redirected to the containers.
    If `apt` is given, the containers can download packages; otherwise they have no network.
    The containers are always removed afterwards.

    Raises:
        StepFailed: The build failed.
    """
    access: dict[str, Any] = {"networks": (("host" if apt else "none", ""),), "binds": apt.bind_mounts if apt else ()}
    access["environment"] = {OFFLINE: "1", **(apt.environment if apt else {})}
    specs = {
        plan.host: _make_container_spec(settings, plan.host, plan.source, IDLE, capabilities=(), **access)
        for plan in build_specs
    }
    name = f"{tag}-{build_specs[0].host}"
    with _temporary_containers(client, specs) as containers:
        run_playbook(
            settings,
            playbook,
            extra_vars,
            inventory=_write_image_build_inventory(settings, build_specs, inventory, name),
            limit=",".join(plan.host for plan in build_specs),
            tags=[tag],
            log_name=name,
        )
        with ThreadPoolExecutor(max_workers=4) as pool:
            list(
                pool.map(
                    lambda plan: _clean_and_save_container_as_image(containers[plan.host], plan.tag, plan.labels),
                    build_specs,
                )
            )


@contextmanager
def temporary_booted_container(
    client: docker.DockerClient, settings: LabSettings, host: str, image: str, **options: Any
) -> Iterator[Container]:
    """Start a temporary container, wait for systemd to boot, yield the container, and then remove it.

    systemd boots only to basic.target, so application services do not start. `options` are passed
    to `ContainerSpec`.
    """
    spec = _make_container_spec(settings, host, image, QUIET_INIT, **options)
    with _temporary_containers(client, {host: spec}) as containers:
        wait_booted(spec.name)
        yield containers[host]


def _make_container_spec(
    settings: LabSettings, host: str, image: str, command: tuple[str, ...], **options: Any
) -> ContainerSpec:
    name, labels = build_container_name(settings, host), docker_labels_for_lab_object(settings, "build")
    return ContainerSpec(
        name, image, labels, host, **{"capabilities": BUILD_CAPABILITIES, "command": command, **options}
    )


@contextmanager
def _temporary_containers(
    client: docker.DockerClient, specs: Mapping[str, ContainerSpec]
) -> Iterator[dict[str, Container]]:
    """Start a container for each entry in `specs`, yield {host name: container}, and then remove them."""
    _remove_build_containers(client, specs)
    try:
        with ThreadPoolExecutor(max_workers=4) as pool:
            started = pool.map(lambda spec: _start_container(client, spec), specs.values())
            containers = dict(zip(specs, started, strict=True))
        yield containers
    finally:
        _remove_build_containers(client, specs)


def _remove_build_containers(client: docker.DockerClient, specs: Mapping[str, ContainerSpec]) -> None:
    remove_containers(
        client, (c for c in (find_container(client, spec.name) for spec in specs.values()) if c is not None)
    )


def _start_container(client: docker.DockerClient, spec: ContainerSpec) -> Container:
    container = create_container(client, spec)
    container.start()
    return container


def _clean_and_save_container_as_image(container: Container, tag: str, labels: Mapping[str, str]) -> None:
    """Clear the container's caches and logs, and save it as a Docker image that starts systemd."""
    run_in_container(str(container.name), ["sh", "-ec", CLEANUP_SCRIPT], timeout=300)
    changes = [f'LABEL {key}="{value}"' for key, value in labels.items()]
    save_as_image(container, [*changes, 'CMD ["/sbin/init"]', f"ENV {OFFLINE}=0", FORGET_CONFIG], tag)


def _write_image_build_inventory(
    settings: LabSettings, build_specs: Sequence[DockerImageBuildSpec], inventory: Mapping[str, Any], name: str
) -> Path:
    """Write a copy of the Ansible inventory for an image build, and return the file's path.

    In the copy, each host in `build_specs` points to the temporary container in which its image is built.
    """
    changed = copy.deepcopy(dict(inventory))
    for plan in build_specs:
        changed["all"]["children"][plan.group]["hosts"][plan.host]["ansible_host"] = build_container_name(
            settings, plan.host
        )
    path = settings.state / f"{name}-inventory.yml"
    path.write_text(yaml.safe_dump(changed, sort_keys=False, allow_unicode=True))
    return path
