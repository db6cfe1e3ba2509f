"""Try on one throwaway server what a replica needs of this machine."""

import socket
import threading
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory

import docker
from docker.errors import DockerException
from docker.models.containers import Container

from lab.core.errors import LabError, MachineNotReady
from lab.core.settings import LabSettings
from lab.core.text import Say, _
from lab.replica.docker.engine import find_local_docker_socket_path
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.labels import docker_labels_for_lab_object
from lab.replica.docker.lock import lock_image_cache
from lab.replica.docker.servers import SERVER_REQUIREMENTS
from lab.replica.images.base import ensure_base_image
from lab.replica.images.builder import temporary_booted_container
from lab.replica.images.payload import pack_code_for_ansible_role
from lab.services.bmc.engine import DockerEngine, DockerEngineError, negotiate_api_prefix
from lab.services.bmc.power import PowerActionRefused, ResetType, ServerPowerControl
from lab.services.bmc.proxy import SOCKET, PowerOnlyDockerProxy
from lab.services.bmc.silence import drop_all_packets

PORT = 1521
BOOT = _("boot a server")
TODO = _("Correct that, or use the virtual machine: `vagrant up`")


def find_machine_problems(client: docker.DockerClient, settings: LabSettings, say: Say) -> Iterator[LabError]:
    """Test this machine with a temporary container, and yield an error for each unmet requirement of the lab.

    Raises:
        LabError: The base image cannot be built.
    """
    with lock_image_cache(say):
        image = ensure_base_image(client, say)
    with ExitStack() as stack:
        try:
            with _announce_test_and_convert_errors(BOOT, say):
                server = stack.enter_context(_boot_test_server(client, settings, image))
        except MachineNotReady as error:
            yield error
            return
        for ability, attempt in ABILITIES.items():
            try:
                with _announce_test_and_convert_errors(ability, say):
                    attempt(server)
            except MachineNotReady as error:
                yield error


@contextmanager
def _announce_test_and_convert_errors(tested_feature: str, say: Say) -> Iterator[None]:
    say(_("trying to {}").format(tested_feature))
    try:
        yield
    except (LabError, DockerException, DockerEngineError, PowerActionRefused, OSError) as error:
        cause = error.where or error.what if isinstance(error, LabError) else str(error)
        raise MachineNotReady(_("This machine cannot {}").format(tested_feature), where=cause, todo=TODO) from None


@contextmanager
def _boot_test_server(client: docker.DockerClient, settings: LabSettings, image: str) -> Iterator[Container]:
    """Yield a temporary container with a database server's Linux capabilities, on an internal Docker network."""
    name = f"{settings.name}-doctor"
    leftovers = [network for network in client.networks.list() if network.name == name]
    network = (
        leftovers[0]
        if leftovers
        else client.networks.create(name, internal=True, labels=docker_labels_for_lab_object(settings, "build"))
    )
    rights = {"capabilities": SERVER_REQUIREMENTS["dbserver"].capabilities, "mounts": True, "networks": ((name, ""),)}
    try:
        with temporary_booted_container(client, settings, "doctor", image, **rights) as server:
            server.reload()
            yield server
    finally:
        network.remove()


def _require_container_exec_works(server: Container) -> None:
    for user in (None, "root"):  # with nsenter, as the lab does, and with `docker exec`, as Ansible does
        run_in_container(str(server.name), ["true"], user=user)


def _require_container_tcp_reachable(server: Container) -> None:
    run_in_container(str(server.name), ["systemd-run", f"--socket-property=ListenStream=0.0.0.0:{PORT}", "sleep", "60"])
    (network,) = server.attrs["NetworkSettings"]["Networks"].values()
    socket.create_connection((network["IPAddress"], PORT), timeout=5).close()


def _require_packet_filtering_works(server: Container) -> None:
    drop_all_packets(server.attrs["State"]["Pid"])


def _require_storage_mount_works(server: Container) -> None:
    payload = pack_code_for_ansible_role("db_storage")
    assert payload
    server.put_archive("/opt", payload.tarball.read_bytes())
    command = ["unshare", "--mount", "env", "PYTHONPATH=/opt", "python3", "-m", "lab.services.array.selftest"]
    run_in_container(str(server.name), command, user="root")  # with a user, it has only the container's own rights


def _require_bmc_cuts_power(server: Container) -> None:
    """Switch the server off as fencing does: with a BMC's power control, through the proxy."""
    engine_socket = find_local_docker_socket_path()
    with TemporaryDirectory(dir="/run") as temporary:  # a socket's path must be short
        folder = Path(temporary, str(server.name))
        folder.mkdir()
        with PowerOnlyDockerProxy(engine_socket, negotiate_api_prefix(engine_socket), folder) as proxy:
            threading.Thread(target=proxy.serve_forever, daemon=True).start()
            try:
                power = ServerPowerControl(DockerEngine(str(folder / SOCKET), folder.name), stop_timeout=1)
                power.press(ResetType.FORCE_OFF)
            finally:
                proxy.shutdown()


ABILITIES: dict[str, Callable[[Container], None]] = {
    _("run a command on a server"): _require_container_exec_works,
    _("reach a server's address"): _require_container_tcp_reachable,
    _("filter a server's packets"): _require_packet_filtering_works,
    _("mount a loop device over FUSE"): _require_storage_mount_works,
    _("switch a server off through its BMC"): _require_bmc_cuts_power,  # last: the others need the server
}
