"""What hardware and firmware do for a real server: start it again after `reboot`, and prepare each boot.

In a container, reboot(2) ends only the first process: with SIGHUP for a restart, and with SIGINT for `poweroff` and
`halt`. A container that ended with SIGHUP therefore counts as powered on, and is started again. Any other stays off.
This module runs in the proxy's container, so it works while no `lab` command is running.
"""

from __future__ import annotations

import ctypes
import json
import logging
import os
import re
import signal
import subprocess
import threading
import uuid
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import quote

from lab.services.bmc.engine import DockerEngine, DockerEngineError, UnixConnection

BOOT_ID = "/proc/sys/kernel/random/boot_id"
BOOT_PREPARED = "/run/.boot-prepared"  # a server waits for this file before it starts systemd
CLONE_FS, CLONE_NEWNS, MS_REMOUNT, MS_BIND = 0x200, 0x20000, 0x20, 0x1000
LINK_EVENT = re.compile(r"(\d+): veth\S+ <(\S*)>")
LIBC = ctypes.CDLL(None, use_errno=True)
ONE_START_AT_A_TIME = threading.Lock()  # before 28.1, Docker miscounts endpoints that change concurrently
log = logging.getLogger("bmc")


def is_rebooting(state: Mapping[str, Any]) -> bool:
    """Tell from a container's `State` in Docker whether it has stopped only in order to reboot."""
    return not state.get("Running") and state.get("ExitCode") == 128 + signal.SIGHUP


class ServerFirmware:
    """The part of one server that keeps working while its operating system is down."""

    def __init__(self, engine: DockerEngine) -> None:
        self._engine, self._lock, self._pid = engine, threading.Lock(), 0
        self._address_by_cable: dict[int, str] = {}  # by the interface index of the machine's end
        self._unplugged_addresses: set[str] = set()

    def continue_boot(self) -> None:
        """Start the server if it is rebooting, and prepare a boot that has just begun. Errors are logged."""
        with self._lock:
            try:
                if rebooting := is_rebooting(state := self._engine.read_docker_state()):
                    with ONE_START_AT_A_TIME:
                        self._engine.start()
                    state = self._engine.read_docker_state()
                if state["Pid"] not in (0, self._pid):
                    self._pid = state["Pid"]
                    self._find_cables(unplug=set(self._unplugged_addresses) if rebooting else set())
                    with ThreadPoolExecutor(1) as pool:
                        pool.submit(_prepare_proc_and_allow_boot, self._pid).result()
            except (DockerEngineError, OSError, subprocess.SubprocessError) as error:
                log.warning("the boot was not prepared: %s", error)

    def stay_off(self) -> None:
        """Make sure that a server that was just switched off stays off, even if it was rebooting at that moment.

        Raises DockerEngineError.
        """
        with self._lock:
            if is_rebooting(state := self._engine.read_docker_state()):
                self._engine.start()  # it does not boot, and the kill replaces its exit status
            if is_rebooting(state) or state["Running"]:
                self._engine.kill()

    def record_cable_state(self, interface_index: int, *, plugged: bool) -> None:
        """Remember whether a cable of the running server is plugged in. Ignore the cables of other servers."""
        address = self._address_by_cable.get(interface_index)
        if address and os.path.exists(f"/proc/{self._pid}/ns/net"):  # Docker removes a stopped server's cables
            (self._unplugged_addresses.discard if plugged else self._unplugged_addresses.add)(address)

    def _find_cables(self, unplug: set[str]) -> None:
        """Find the new cables that Docker makes at each start, and unplug those with an address in `unplug`."""
        links = (link for link in _run_ip(self._pid, "-4", "address") if "link_index" in link)
        self._address_by_cable = {link["link_index"]: link["addr_info"][0]["local"] for link in links}
        self._unplugged_addresses = set(unplug)
        for end in _run_ip(os.getppid(), "link", "show", "type", "veth") if unplug else ():
            if self._address_by_cable.get(end.get("ifindex", 0)) in unplug:
                _run_ip(os.getppid(), "link", "set", end["ifname"], "down")


class FirmwareOfAllServers:
    """The firmware of every container that has all the given Docker labels (`name=value`)."""

    def __init__(self, engine_socket: str, api: str, labels: Sequence[str]) -> None:
        self._socket, self._labels = engine_socket, list(labels)
        self._api = api
        self._servers: dict[str, ServerFirmware] = {}

    def for_container(self, name: str) -> ServerFirmware:
        """Return the firmware of one container."""
        engine = DockerEngine(self._socket, name, timeout=120, api=self._api)
        return self._servers.setdefault(name, ServerFirmware(engine))

    def watch_containers(self) -> None:
        """Continue the boot of each server that starts or stops, until Docker closes the connection."""
        with closing(UnixConnection(self._socket, 120)) as events, closing(UnixConnection(self._socket, 120)) as query:
            events.request("GET", self._format_url("events", type=["container"], event=["start", "die"]))
            events.sock.settimeout(None)
            stream = events.getresponse()
            query.request("GET", self._format_url("containers/json"))
            for container in json.load(query.getresponse()):
                self._continue_boot_in_background(container["Names"][0].lstrip("/"))
            for line in stream:
                self._continue_boot_in_background(json.loads(line)["Actor"]["Attributes"]["name"])

    def watch_cables(self) -> None:
        """Tell the servers' firmware about each cable that is unplugged or plugged in. This never returns."""
        # The parent of a container's first process is in the machine's network namespace.
        command = ["nsenter", "--target", str(os.getppid()), "--net", "ip", "-oneline", "monitor", "link"]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as monitor:
            for event in filter(None, map(LINK_EVENT.match, monitor.stdout or ())):
                for server in list(self._servers.values()):
                    server.record_cable_state(int(event[1]), plugged="UP" in event[2].split(","))

    def _continue_boot_in_background(self, container: str) -> None:
        threading.Thread(target=self.for_container(container).continue_boot, daemon=True).start()

    def _format_url(self, path: str, **filters: list[str]) -> str:
        return f"{self._api}/{path}?filters={quote(json.dumps({'label': self._labels, **filters}))}"


def _prepare_proc_and_allow_boot(pid: int) -> None:
    """Give a server its own boot id and writable `net.*` kernel settings, as systemd-nspawn does.

    The calling thread stays in the server's file system, and must end afterwards. System calls are used so
    that none of the server's programs runs with this container's privileges.
    """
    with open(f"/proc/{pid}/ns/mnt", "rb") as namespace:
        _call_libc("unshare", CLONE_FS)
        _call_libc("setns", namespace.fileno(), CLONE_NEWNS)
    if os.path.exists(BOOT_PREPARED) or os.path.exists("/run/systemd"):
        return
    try:
        with open("/run/.boot-id", "xb") as file:
            file.write(f"{uuid.uuid4()}\n".encode())
        _call_libc("mount", b"/run/.boot-id", BOOT_ID.encode(), None, ctypes.c_ulong(MS_BIND), None)
        for flags in (MS_BIND, MS_BIND | MS_REMOUNT):
            _call_libc("mount", b"/proc/sys/net", b"/proc/sys/net", None, ctypes.c_ulong(flags), None)
    finally:
        Path(BOOT_PREPARED).touch(exist_ok=False)


def _call_libc(function: str, *arguments: object) -> None:
    if getattr(LIBC, function)(*arguments):
        raise OSError(ctypes.get_errno(), f"{function}: {os.strerror(ctypes.get_errno())}")


def _run_ip(namespace_pid: int, *arguments: str) -> list[dict[str, Any]]:
    command = ["nsenter", "--target", str(namespace_pid), "--net", "ip", "-json", *arguments]
    return list(json.loads(subprocess.run(command, capture_output=True, check=True, timeout=30).stdout or "[]"))
