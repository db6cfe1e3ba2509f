"""A Docker socket proxy that limits each BMC to one container.

Usage: python -m lab.services.bmc.proxy ENGINE FOLDER LABEL...

Each folder in FOLDER is named after a container and gets a socket `engine`. That socket can only inspect, kill, stop
and start the container, so a compromised BMC cannot control the machine.
The same process is the firmware (`firmware.py`) of the containers that have every LABEL.
"""

from __future__ import annotations

import json
import logging
import re
import signal
import socketserver
import sys
import threading
from contextlib import closing
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from urllib.parse import quote

from lab.services.bmc.engine import DockerEngineError, UnixConnection, negotiate_api_prefix
from lab.services.bmc.firmware import FirmwareOfAllServers, ServerFirmware, is_rebooting
from lab.services.bmc.silence import drop_all_packets

SOCKET = "engine"
POWER = re.compile(r"GET /json|POST /(kill\?signal=KILL|wait\?condition=not-running|start|stop\?t=\d{1,4})", re.ASCII)
STATE = ("Running", "Paused")
SWITCHED_OFF = (204, 304, 409)  # Docker's answers to a kill or a stop: done, or not running
ENGINE_TIMEOUT_S = 10_000.0  # longer than any stop; the BMC itself times out earlier
STOP_SIGNALS = {signal.SIGTERM, signal.SIGINT, signal.SIGRTMIN + 3}
log = logging.getLogger("bmc")


class PowerOnlyDockerProxy(socketserver.ThreadingUnixStreamServer):
    """A proxy that forwards only the power requests for one container to Docker, with the API version `api`."""

    daemon_threads = True
    request_queue_size = 32

    def __init__(self, engine: str, api: str, folder: Path, firmware: ServerFirmware | None = None) -> None:
        self.firmware = firmware
        self.engine = engine
        self.api = api
        self.prefix = f"/containers/{quote(folder.name, safe='')}"
        path = folder / SOCKET
        path.unlink(missing_ok=True)  # a proxy that was killed leaves it
        super().__init__(str(path), _ProxyHandler)
        path.chmod(0o666)  # only this BMC has the folder


class _ProxyHandler(BaseHTTPRequestHandler):
    server: PowerOnlyDockerProxy

    def _forward_to_docker(self) -> None:
        """Forward a power control request to Docker, and send Docker's filtered reply to the client.

        Any other request gets HTTP status 403. Request headers and bodies are never forwarded.
        Before a kill request, block the container's network traffic to simulate a power loss.
        """
        call = self.path.removeprefix(self.server.prefix)
        if call == self.path or not POWER.fullmatch(f"{self.command} {call}"):
            log.warning("refused: %s %s", self.command, self.path)
            self._send_json_response(403, {"message": "a BMC may only switch its own server"})
            return
        if call.startswith("/kill"):
            self._drop_server_packets()
        connection = UnixConnection(self.server.engine, ENGINE_TIMEOUT_S)
        try:
            connection.request(self.command, self.server.api + self.server.prefix + call)
            response = connection.getresponse()
            if self.server.firmware and call.startswith(("/kill", "/stop")) and response.status in SWITCHED_OFF:
                self.server.firmware.stay_off()
            self._send_json_response(response.status, _filter_docker_reply(json.loads(response.read() or b"{}")))
        except (OSError, ValueError, DockerEngineError) as error:
            self._send_json_response(502, {"message": str(error)})
        finally:
            connection.close()

    do_GET = do_POST = _forward_to_docker  # noqa: N815 - names set by http.server

    def _drop_server_packets(self) -> None:
        """Block the server's network traffic before its container is killed, to simulate a power loss.

        A failure is only logged, so that the container is still killed.
        """
        with closing(UnixConnection(self.server.engine, ENGINE_TIMEOUT_S)) as connection:
            try:
                connection.request("GET", f"{self.server.api}{self.server.prefix}/json")
                drop_all_packets(json.load(connection.getresponse())["State"]["Pid"])
            except (OSError, ValueError, KeyError) as error:
                log.error("not silenced, so its peers will see its sockets close: %s: %s", self.server.prefix, error)

    def _send_json_response(self, status: int, document: dict[str, object]) -> None:
        body = b"" if status in (204, 304) else json.dumps(document).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: object) -> None:
        log.debug(format, *args)


def _filter_docker_reply(document: dict[str, object]) -> dict[str, object]:
    """Reduce a Docker reply to the power state or status, hiding the container's environment and mounts."""
    state = document.get("State")
    if isinstance(state, dict):
        if is_rebooting(state):  # a fence agent that saw "off" would do nothing, and the server would come back
            state = {**state, "Running": True}
        return {"State": {name: state.get(name) for name in STATE}}
    return {name: document[name] for name in ("message", "StatusCode") if name in document}


def main(arguments: list[str]) -> int:
    """Run one Docker socket proxy per container until a stop signal arrives. Return the exit status.

    The arguments are Docker's socket path, a folder that has one subfolder named after each container, and the
    labels of the lab's servers.
    """
    logging.basicConfig(level=logging.INFO, format="%(levelname)s %(message)s")
    if len(arguments) < 3:
        print("usage: python -m lab.services.bmc.proxy ENGINE FOLDER LABEL...", file=sys.stderr)
        return 2
    signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
    api = negotiate_api_prefix(arguments[0])
    firmware = FirmwareOfAllServers(arguments[0], api, arguments[2:])
    for watch in (firmware.watch_cables, firmware.watch_containers):
        threading.Thread(target=watch, daemon=True).start()
    for folder in sorted(Path(arguments[1]).iterdir()):
        proxy = PowerOnlyDockerProxy(arguments[0], api, folder, firmware.for_container(folder.name))
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
    signal.sigwait(STOP_SIGNALS)
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
