"""The broker's settings, and the role of a site, which is stored beside the database's files."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Any

MAIN, DR, WITNESS = "main", "dr", "witness"  # the pair, the disaster-recovery centre, and the quorum device's server
OTHER_SITE = {MAIN: DR, DR: MAIN}
PORT = 1530
ABANDONED = "abandoned"  # the `activation` of a site whose switchover was given up before it admitted a client
SiteStatus = dict[str, Any]  # see `BrokerManagedDatabase.read_status`


class BrokerError(Exception):
    """A command was refused or has failed. The message is one line for the operator."""


class Role(StrEnum):
    """The role of a site's database, such as primary or standby. A normal startup opens only a primary."""

    PRIMARY = "primary"
    STANDBY = "standby"
    EMPTY = "empty"  # it has no complete copy
    CLOSED = "closed"  # the old primary, during a switchover
    ACTIVATING = "activating"  # the new primary, during a switchover or failover
    DISABLED = "disabled"  # the old primary after a failover, until it is reinstated


@dataclass(frozen=True)
class SiteState:
    """What a site remembers across restarts.

    Attributes:
        configuration: An id that a primary and its standby share. It is empty before `create`.
        epoch: A number that grows with each change of roles. A primary that learns of a higher one closes.
        end_of_redo: The engine's position of the last redo, once a switchover has closed this database.
        activation: The arguments of the engine's verb `activate`, so that it can be repeated after a crash.
        restricted: Whether only administrators can connect.
        transport: Whether this site, as a standby, receives redo.
        apply: Whether it applies the redo.
        delay_s: How long it waits before it applies a transaction.
        read_only: Whether it accepts queries while it is not the primary.
    """

    role: str
    configuration: str = ""
    epoch: int = 0
    end_of_redo: str = ""
    activation: str = ""
    restricted: bool = False
    transport: bool = True
    apply: bool = True
    delay_s: int = 0
    read_only: bool = False


@dataclass(frozen=True)
class BrokerSettings:
    """The settings of one server's broker, from the role db_standby.

    Attributes:
        site: MAIN, DR or WITNESS.
        addresses: The `host:port` of each of the three.
        key_file: A PEM file with this server's private key, its certificate, and the CA's certificate.
        engine_command: The engine's `dbstandby`.
        administrators: Hosts that can connect to a restricted database.
        max_lag_s: The lag, beyond a configured delay, above which the standby is reported and a switchover refused.
        delay_s: The delay of apply for a new standby on this site.
        listen: The address to listen on; by default, all of the server's.
        run_folder: The folder for the tunnel's socket and the flag `held`.
    """

    site: str
    addresses: dict[str, str]
    key_file: str
    state_file: str = ""
    engine_command: str = ""
    administrators: tuple[str, ...] = ()
    max_lag_s: float = 8.0
    delay_s: int = 0
    database_port: int = 1521
    listen: str = ""
    run_folder: str = "/run/lab-standby"
