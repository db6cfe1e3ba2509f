"""The base image: Debian with systemd and the packages that the roles need."""

import hashlib
import json
import os
import subprocess
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import docker
from docker.errors import DockerException, ImageNotFound
from docker.models.containers import Container

from lab.core.errors import BadInput, LabError, MachineNotReady, StepFailed
from lab.core.settings import state_root_folder
from lab.core.shell import ShellScript
from lab.core.text import SEMICOLON, Say, _, labelled
from lab.replica.docker import programs
from lab.replica.docker.containers import find_container, remove_containers
from lab.replica.docker.engine import save_as_image
from lab.replica.docker.labels import shared_image_labels
from lab.replica.images.apt import FORGET_CONFIG, SUITE, temporary_apt_config
from lab.replica.images.content import hash_values

REFERENCE = f"debian:{SUITE}-slim"
PULL_SECONDS = 60
PACKAGES = (
    # For a server that Ansible can configure.
    "ca-certificates",
    "dbus",
    "e2fsprogs",
    "iproute2",
    "iputils-arping",
    "iputils-ping",
    "nftables",
    "procps",
    "python3",
    "python3-apt",
    "systemd",
    "systemd-sysv",
    # For the stand-in and the roles; one apt transaction is faster than many.
    "corosync",
    "corosync-qdevice",
    "corosync-qnetd",
    "curl",
    "fence-agents",
    "fscrypt",
    "haproxy",
    "locales",
    "openssh-client",
    "openssh-server",
    "openssh-sftp-server",
    "openssl",
    "pacemaker",
    "pacemaker-cli-utils",
    "postgresql-15",
    "python3-packaging",
    "python3-venv",
    "resource-agents",
    "sshfs",
    # Troubleshooting tools (`lab shell`).
    "less",
    "vim-tiny",
)
# Files that a replica never uses: documentation, the database's just-in-time compiler, the fence agents'
# libraries for clouds.
UNUSED = (
    "/usr/share/doc/*",
    "/usr/share/man/*",
    "/usr/share/locale/*/*",
    "/usr/lib/*-linux-gnu/libLLVM-*",
    "/usr/lib/*-linux-gnu/libz3.*",
    "/usr/lib/postgresql/*/lib/llvmjit*",
    "/usr/lib/postgresql/*/lib/bitcode/*",
    *(
        f"/usr/lib/python3/dist-packages/{name}/*"
        for name in ("boto3", "botocore", "googleapiclient", "oauth2client", "s3transfer", "sqlalchemy", "suds")
    ),
)
# An interrupted build is discarded, so dpkg need not sync. Copyright files stay, since a bundle passes the images on.
DPKG = ("force-unsafe-io", *(f"path-exclude={path}" for path in UNUSED), "path-include=/usr/share/doc/*/copyright")
SCRIPT = ShellScript(__file__, "base.sh")
BEFORE = SCRIPT.command("before_installation", *DPKG)
AFTER = SCRIPT.command("after_installation")
INSTALL = " && ".join([BEFORE, SCRIPT.command("install_packages", *PACKAGES), AFTER])
INSPECT = SCRIPT.command("require_packages", *PACKAGES)
# mmdebstrap copies its options and sources into the image, and both may hold passwords.
FORGET_PASSWORDS = (
    'set -e; rm "$1/etc/apt/apt.conf.d/99mmdebstrap"; '
    """find "$1/etc/apt" -name '*.list' -exec sed -i 's|://[^/]*@|://|' {} +"""
)
# Unpacking in memory saves a sixth of the time. The mount ends with the process.
IN_MEMORY = (
    "unshare",
    "--mount",
    "sh",
    "-c",
    'mount -t tmpfs -o mode=1777 lab-base /tmp && export TMPDIR=/tmp && exec "$@"',
    "sh",
)
RECIPE_VERSION = 4


def hash_base_image_inputs() -> str:
    """Return a hash of the Debian release, package list and scripts that make the base Docker image.

    The image is rebuilt when this hash changes.
    """
    recipe = [RECIPE_VERSION, SUITE, PACKAGES, BEFORE, AFTER]
    return hashlib.sha256(json.dumps(recipe).encode()).hexdigest()[:16]


def ensure_base_image(client: docker.DockerClient, say: Say) -> str:
    """Return the base image's tag, and build the image first if it is missing.

    It is built from $LAB_BASE_IMAGE if that is set, else from Debian's published image, else with mmdebstrap.

    Raises:
        BadInput: $LAB_BASE_IMAGE is not on this machine.
        MachineNotReady: No method gave a complete image. Nothing is cached.
    """
    named = os.environ.get("LAB_BASE_IMAGE")
    tag = f"lab-base:{hash_base_image_inputs()}" + (f"-{_image_id(client, named)[-12:]}" if named else "")
    if client.images.list(name=tag):
        return tag
    methods: dict[str, Callable[[], str]] = (
        {named: lambda: _install_packages_on_image(client, named)}
        if named
        else {
            REFERENCE: lambda: _install_packages_on_image(client, _pull_debian_image()),
            "mmdebstrap": lambda: build_minimal_debian_image(PACKAGES, say, BEFORE, AFTER),
        }
    )
    failures = []
    for name, build in methods.items():
        say(_("building the base image with {}").format(name))
        try:
            _verify_and_tag_image(client, build(), tag)
            return tag
        except (LabError, DockerException, OSError, subprocess.SubprocessError) as error:
            failures.append(labelled(name, error))
    raise MachineNotReady(
        _("The base image cannot be built"),
        where=SEMICOLON.join(failures),
        todo=_("Check apt's mirror and proxy, or set LAB_APT_MIRROR; see docs/how-to/install.md"),
    )


def _image_id(client: docker.DockerClient, name: str) -> str:
    try:
        return str(client.images.get(name).id)
    except ImageNotFound:
        raise BadInput(
            _("LAB_BASE_IMAGE {!r} is not on this machine").format(name), todo=_("Pull or build it, or unset it")
        ) from None


def _verify_and_tag_image(client: docker.DockerClient, image: str, tag: str) -> None:
    try:
        with run_in_temp_container(client, image, INSPECT):
            client.images.get(image).tag(*tag.split(":"))
    except BaseException:
        client.images.remove(image, force=True)
        raise


def _pull_debian_image() -> str:
    result = subprocess.run(["docker", "pull", "-q", REFERENCE], capture_output=True, text=True, timeout=PULL_SECONDS)
    if result.returncode:
        raise StepFailed(_find_error_line(result.stderr))
    return REFERENCE


def _install_packages_on_image(client: docker.DockerClient, source_image: str) -> str:
    """Add any missing server packages to the Debian 12 image `source_image`, and return the new image's id."""
    script = f"{INSPECT} 2>/dev/null || ({INSTALL})"
    with (
        temporary_apt_config() as apt,
        run_in_temp_container(
            client, source_image, script, volumes=[*apt.bind_mounts], environment=apt.environment
        ) as container,
    ):
        return save_as_image(container, [*_dockerfile_labels_and_cmd(), FORGET_CONFIG])


def build_minimal_debian_image(
    packages: Sequence[str], say: Say, script_before: str = ":", script_after: str = ":"
) -> str:
    """Build a minimal Debian 12 with these packages, without a registry, and return the image's id.

    `script_before` and `script_after` are shell scripts around the installation, which find the image's files in $ROOT.
    """
    programs.install_missing_programs("mmdebstrap", "unshare", programs.DEBIAN_KEYRING, say=say)
    say(_("installing Debian's packages into the base image"))
    with temporary_apt_config() as apt, tempfile.TemporaryFile("w+") as log:
        command = [
            *IN_MEMORY,
            "mmdebstrap",
            "--variant=minbase",
            f"--include={','.join(packages)}",
            f"--aptopt={apt.options}",
            f"--essential-hook=export ROOT=$1; {script_before}",
            f"--customize-hook=export ROOT=$1; {script_after}",
            f"--customize-hook={FORGET_PASSWORDS}",
            SUITE,
            "-",
            *([str(apt.sources)] if apt.sources else []),
        ]
        load = ["docker", "import", *(f"--change={change}" for change in _dockerfile_labels_and_cmd()), "-"]
        with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=log) as builder:
            imported = subprocess.run(load, stdin=builder.stdout, capture_output=True, text=True)
        if builder.returncode or imported.returncode:
            subprocess.run(["docker", "rmi", imported.stdout.strip()], capture_output=True)
            log.seek(0)
            raise StepFailed(_find_error_line(imported.stderr or log.read()))
    return imported.stdout.strip()


def _dockerfile_labels_and_cmd() -> list[str]:
    labels = shared_image_labels("base", hash_base_image_inputs())
    return [*(f"LABEL {key}={json.dumps(value)}" for key, value in labels.items()), 'CMD ["/sbin/init"]']


@contextmanager
def run_in_temp_container(client: docker.DockerClient, image: str, script: str, **options: Any) -> Iterator[Container]:
    """Run a script in a temporary container, and yield the container. Raises StepFailed if any step fails.

    It uses this machine's network, so that it reaches a proxy on the loopback interface.
    """
    # fixed, so that the next build removes what a killed one left
    name = f"lab-base-{hash_values(state_root_folder())}"
    remove_containers(client, filter(None, [find_container(client, name)]))
    container = client.containers.create(
        image, ["sh", "-ec", script], name=name, network_mode="host", use_config_proxy=False, **options
    )
    try:
        container.start()
        if container.wait()["StatusCode"]:
            raise StepFailed(_find_error_line(container.logs(tail=200).decode(errors="replace")))
        yield container
    finally:
        container.remove(force=True, v=True)


def _find_error_line(log: str) -> str:
    """Return the first apt error line ("E: ...") in the log, or the last line if there is no such line."""
    lines = log.strip().splitlines() or ["failed"]
    return next((line for line in lines if line.startswith("E: ")), lines[-1])[:200]
