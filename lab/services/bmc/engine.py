"""A minimal Docker client for power control. A BMC connects through lab.services.bmc.proxy."""

from __future__ import annotations

import http.client
import json
import socket
import struct
from contextlib import closing
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote


class DockerEngineError(Exception):
    """The Docker engine refused or did not answer; the text is for the log and the Redfish error body."""


@dataclass(frozen=True)
class ContainerState:
    """A container's power state. A `frozen` (paused) container also counts as `running`."""

    running: bool
    frozen: bool


class UnixConnection(http.client.HTTPConnection):
    """An HTTP connection over a Unix socket."""

    def __init__(self, path: str, timeout: float) -> None:
        super().__init__("docker", timeout=timeout)
        self._path = path

    def connect(self) -> None:
        """Connect to the Unix socket."""
        self.sock = socket.socket(socket.AF_UNIX)
        # A socket with a time-out of Python's own does not wait for room in the engine's queue: it fails at once.
        self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, struct.pack("ll", int(self.timeout or 0), 0))
        self.sock.connect(self._path)
        self.sock.settimeout(self.timeout)


def negotiate_api_prefix(socket_path: str) -> str:
    """Ask Docker for its API version, and return the start of each request's path, such as `/v1.52`.

    No fixed version suits all engines: Docker 20.10 knows none above 1.41, and 29.1 refuses all below 1.44.
    The few calls that a BMC makes are the same in all versions. Raises DockerEngineError.
    """
    try:
        with closing(UnixConnection(socket_path, 120)) as connection:
            connection.request("GET", "/_ping")
            version = connection.getresponse().getheader("Api-Version")
    except (OSError, http.client.HTTPException) as error:
        raise DockerEngineError(f"the Docker engine does not answer: {error}") from None
    if not version:
        raise DockerEngineError("the Docker engine does not report its API version")
    return f"/v{version}"


class DockerEngine:
    """A Docker client for one container. Every method raises DockerEngineError.

    `api` comes from `negotiate_api_prefix`. A BMC leaves it empty, because the proxy adds it.
    """

    def __init__(self, socket_path: str, container: str, timeout: float = 20.0, *, api: str = "") -> None:
        self._socket, self._timeout = socket_path, timeout
        self._path = f"{api}/containers/{quote(container, safe='')}"

    def state(self) -> ContainerState:
        """Ask Docker whether the container is running and whether it is paused.

        Raise DockerEngineError if the reply is incomplete, so that a running server is never reported as off.
        """
        match self.read_docker_state():
            case {"Running": bool(running), "Paused": bool(paused)}:
                return ContainerState(running, paused)
        raise DockerEngineError("the Docker engine does not report the container's state")

    def read_docker_state(self) -> Any:
        """Return the container's `State` as Docker reports it."""
        return self._call_docker_api("GET", "/json", (200,)).get("State")

    def kill(self) -> None:
        """Kill the container, even if it is paused, and wait until it has stopped.

        It is not an error if the container is already stopped (HTTP status 409).
        """
        self._call_docker_api("POST", "/kill?signal=KILL", (204, 409))
        self._call_docker_api("POST", "/wait?condition=not-running", (200,))

    def stop(self, timeout_s: int) -> None:
        """Shut the container down, kill it after `timeout_s`, and wait until it has stopped."""
        self._call_docker_api("POST", f"/stop?t={timeout_s}", (204, 304), timeout=timeout_s + self._timeout)

    def start(self) -> None:
        """Start the container. It is not an error if the container is already running (HTTP status 304)."""
        self._call_docker_api("POST", "/start", (204, 304))

    def _call_docker_api(
        self, method: str, path: str, accepted_statuses: tuple[int, ...], timeout: float | None = None
    ) -> dict[str, Any]:
        connection = UnixConnection(self._socket, timeout or self._timeout)
        try:
            connection.request(method, self._path + path)
            response = connection.getresponse()
            body = response.read()
        except (OSError, http.client.HTTPException) as error:
            raise DockerEngineError(f"the Docker engine does not answer: {error or type(error).__name__}") from None
        finally:
            connection.close()
        if response.status not in accepted_statuses:
            raise DockerEngineError(
                f"the Docker engine refused {path.partition('?')[0]}: {response.status} {_extract_error_message(body)}"
            )
        return _parse_json_reply(body)


def _parse_json_reply(body: bytes) -> dict[str, Any]:
    try:
        document = json.loads(body or b"{}")
    except ValueError:
        raise DockerEngineError("the Docker engine did not answer in JSON") from None
    return document if isinstance(document, dict) else {}


def _extract_error_message(body: bytes) -> str:
    try:
        return str(json.loads(body)["message"])
    except (ValueError, KeyError, TypeError):
        return body[:200].decode("utf-8", "replace")
