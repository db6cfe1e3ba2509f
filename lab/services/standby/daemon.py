"""The broker's service on a database server or on the witness."""

from __future__ import annotations

import json
import os
import socket
import ssl
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from lab.core.atomic import write_atomically
from lab.services.standby import link
from lab.services.standby.site import PROBES, STEPS, BrokerManagedDatabase, run_program
from lab.services.standby.state import OTHER_SITE, WITNESS, BrokerError, BrokerSettings, Role

INTERVAL_S = 1.0
ALERT_INTERVAL_S = 5.0
TUNNEL = "peer.sock"  # in the run folder; it leads to the socket that the other site's `dbstandby socket` names


class BrokerDaemon:
    """The service that manages one site's primary or standby database, like Oracle's Data Guard broker.

    It answers requests from `lab-standby` and from the other site, with a thread for each connection.
    """

    def __init__(self, settings: BrokerSettings) -> None:
        self._settings, self._database = settings, BrokerManagedDatabase(settings)

    def serve_forever(self) -> None:
        """Accept requests, and once a second make sure that the local database runs in its stored role."""
        settings, database = self._settings, self._database
        # they would wake a relay without data
        link.make_tls_context(settings.key_file, server_side=True).num_tickets = 0
        port = int(settings.addresses[settings.site].split(":")[1])
        _accept_in_background(socket.create_server((settings.listen, port)), self._answer_request)
        if settings.site == WITNESS:
            threading.Event().wait()
        _accept_in_background(self._open_local_tunnel_socket(), self._forward_to_other_site)
        threading.Thread(target=self._update_alert_log_forever, daemon=True).start()
        while True:
            began, error = time.monotonic(), ""
            try:
                database.keep_in_stored_role()
            except (BrokerError, OSError, ValueError) as failure:
                error = str(failure)
            if error and error != database.last_error:
                print(error, flush=True)
            database.last_error = error
            time.sleep(max(0.2, began + INTERVAL_S - time.monotonic()))

    def _update_alert_log_forever(self) -> None:
        while True:
            time.sleep(ALERT_INTERVAL_S)
            with suppress(BrokerError, OSError, ValueError):  # the instance is down, which the main loop reports
                self._database.update_alert_log()

    def _open_local_tunnel_socket(self) -> socket.socket:
        path, listener = Path(self._settings.run_folder, TUNNEL), socket.socket(socket.AF_UNIX)
        path.unlink(missing_ok=True)
        listener.bind(str(path))
        os.chown(path, -1, path.parent.stat().st_gid)  # the database's group
        path.chmod(0o660)
        listener.listen()
        return listener

    def _forward_to_other_site(self, local_socket: socket.socket) -> None:
        with link.open_request(self._settings, OTHER_SITE[self._settings.site], "tunnel") as remote:
            link.relay_until_closed(remote, local_socket)

    def _answer_request(self, tcp_connection: socket.socket) -> None:
        link.enable_keepalive_and_nodelay(tcp_connection)
        tcp_connection.settimeout(6 * link.DEAD_PEER_S)
        with link.make_tls_context(self._settings.key_file, server_side=True).wrap_socket(
            tcp_connection, server_side=True
        ) as peer:
            if (peer.getpeercert() or {}).get("subjectAltName") != (("DNS", link.DATABASE),):
                return
            verb, *arguments = json.loads(link.receive_frame(peer))
            if verb == "tunnel" and self._settings.site != WITNESS:
                with socket.socket(socket.AF_UNIX) as local:
                    local.connect(run_program(self._settings.engine_command, "socket"))
                    link.relay_until_closed(peer, local)
                return
            try:
                reply = {"result": self._perform_request(peer, verb, arguments)}
            except (BrokerError, OSError, ValueError) as error:
                reply = {"error": str(error)}
            link.send_frame(peer, json.dumps(reply).encode())

    def _perform_request(self, tls_connection: ssl.SSLSocket, request_name: str, arguments: list[Any]) -> Any:
        database = self._database
        if request_name == "exchange_epoch":
            return self._exchange_epoch(*arguments)
        if (self._settings.site, request_name) == (WITNESS, "store_epochs"):  # to show that it can
            with database.lock:
                return write_atomically(
                    Path(self._settings.state_file), json.dumps(self._read_epochs()), only_writer=True
                )
        if self._settings.site == WITNESS or request_name not in ("status", "send", *PROBES, *STEPS):
            raise BrokerError(f"Unknown request {request_name!r}")
        if request_name == "status":
            return database.read_status()
        if request_name in PROBES:
            return getattr(database, request_name)(*arguments)
        if request_name == "send":
            return self._stream_dbstandby_output(tls_connection, arguments)
        with database.lock:
            print(request_name, *arguments, flush=True)
            return getattr(database, request_name)(*arguments)

    def _exchange_epoch(self, configuration_id: str, epoch: int, caller: str) -> int:
        """Return the highest epoch that this server knows for a primary database and its standby.

        The epoch is a number that grows with each switchover or failover. It tells an old primary that it was replaced.
        The witness (a third server without a database) also stores the caller's `epoch` if that is higher.
        It does so by site too, because a database that is restored from a backup has forgotten its configuration.
        """
        if self._settings.site != WITNESS:
            state = self._database.state
            serves = state.role in (Role.PRIMARY, Role.ACTIVATING)  # this also supersedes a database from a backup
            return state.epoch if serves or state.configuration == configuration_id else 0
        with self._database.lock:
            stored = self._read_epochs()
            epochs = stored | {key: max(epoch, stored.get(key, 0)) for key in (configuration_id, caller)}
            if epochs != stored and epoch:
                write_atomically(Path(self._settings.state_file), json.dumps(epochs), only_writer=True)
            other = epochs.get(OTHER_SITE[caller], 0)
            return max(epochs[configuration_id], other if other > epochs[caller] else 0)

    def _read_epochs(self) -> dict[str, int]:
        path = Path(self._settings.state_file)
        return json.loads(path.read_text()) if path.exists() else {}

    def _stream_dbstandby_output(self, tls_connection: ssl.SSLSocket, arguments: list[str]) -> None:
        command = [self._settings.engine_command, "send", *arguments]
        with tempfile.TemporaryFile("w+", errors="replace") as errors:
            with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=errors) as process:
                while process.stdout and (chunk := process.stdout.read(link.CHUNK_BYTES)):
                    link.send_frame(tls_connection, chunk)
            link.send_frame(tls_connection, b"")
            if process.returncode:
                errors.seek(0)
                raise BrokerError(errors.read().strip().rpartition("\n")[2] or "The engine could not send its files")


def _accept_in_background(listener: socket.socket, handle_connection: Callable[[socket.socket], None]) -> None:
    def serve(connection: socket.socket) -> None:
        with connection, suppress(OSError, BrokerError):  # the caller sees its connection close
            handle_connection(connection)

    def accept() -> None:
        while True:
            with suppress(ConnectionError):
                threading.Thread(target=serve, args=listener.accept()[:1], daemon=True).start()

    threading.Thread(target=accept, daemon=True).start()
