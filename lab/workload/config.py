"""The workload's configuration and control messages."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from enum import StrEnum
from typing import Any

from lab.core.errors import BadInput
from lab.core.text import _
from lab.plan.areas import PROBE_INTERVAL_S, HospitalArea

FULL_RATE = 1.0  # visits a second
MIN_LOAD_SHARE = 0.25  # fewer probes could not show a pause of one second


@dataclass(frozen=True)
class RateAndTimeouts:
    """The request rate and the time-outs of the simulated clients of one application server.

    Attributes:
        visits_per_second: The mean rate of patient visits. Each visit has five or more operations.
        windows: How many clients work in parallel on each step of a visit.
        retry_after: The seconds to wait before a failed request is sent again.
        patience: The seconds after which a client stops retrying an operation.
        known_patients: The fraction of patients who already have a patient card.
        probe_interval: The seconds between two availability probes.
    """

    visits_per_second: float = FULL_RATE
    windows: int = 3
    request_timeout: float = 2.5
    retry_after: float = 0.2
    patience: float = 120.0
    known_patients: float = 0.5
    probe_interval: float = PROBE_INTERVAL_S

    def __post_init__(self) -> None:
        for name, value in asdict(self).items():
            if value <= 0:
                raise BadInput(
                    _("The workload's {} cannot be {!r}").format(name, value), todo=_("Use a number above zero")
                )

    @property
    def sql_request_timeout(self) -> float:
        """The seconds for a site's SQL operation. It must end before the client stops waiting for it."""
        return self.request_timeout * 0.8

    def limit_to_share(self, share: float) -> RateAndTimeouts:
        """Return a copy with at most this share of the full rate of patients and probes. From 1, there is no limit."""
        if share >= 1:
            return self
        visits = min(self.visits_per_second, share * FULL_RATE)
        interval = round(PROBE_INTERVAL_S / max(share, MIN_LOAD_SHARE), 3)
        return replace(self, visits_per_second=visits, probe_interval=interval)

    def stretch_wait(self, seconds: float) -> float:
        """Return how long it takes until as many patients have come as in `seconds` at the full rate; never less."""
        return seconds * max(1.0, FULL_RATE / self.visits_per_second)


@dataclass(frozen=True)
class WorkloadControlMessage:
    """The base class of the JSON messages sent to the process that runs the simulated clients."""

    def as_json(self) -> str:
        """Serialise the message as one line of JSON."""
        return json.dumps(asdict(self))


@dataclass(frozen=True)
class WorkloadConfig(WorkloadControlMessage):
    """The configuration of the process that runs the simulated clients.

    Attributes:
        servers: The base URL of each application server.
        epoch: The value of `time.monotonic()` when the run began.
        history: The path of the ledger, the file that logs all requests and responses.
        run: A prefix that makes the idempotency keys of this run unique.
        areas: The hospital area that each application server serves, if the site's clients belong to areas.
        every_visit: The operations that are sure to be sent to each server.
        has_lookups: Whether the clients have read requests.
        own: Further settings, for the site's module.
        probed: Whether to send availability probes and read requests too.
    """

    servers: Mapping[str, str]
    epoch: float
    history: str
    run: str = "run"
    seed: int = 1
    pace: RateAndTimeouts = field(default_factory=RateAndTimeouts)
    areas: Mapping[str, HospitalArea] = field(default_factory=dict)
    every_visit: Mapping[str, Sequence[str]] = field(default_factory=dict)
    has_lookups: bool = False
    own: Mapping[str, Any] = field(default_factory=dict, repr=False)  # with a password
    probed: bool = False

    def client_group(self, server: str) -> str:
        """Return the name of the group of clients that use this server: its area, or `own` if it has none."""
        return str(self.areas.get(server, "own"))


@dataclass(frozen=True)
class RedirectClientsMessage(WorkloadControlMessage):
    """A message that tells a group of simulated clients to use a different application server.

    Attributes:
        desks_of: The name of the server that these clients normally use.
        server: The name of the new server.
        url: The base URL of the new server.
    """

    desks_of: str
    server: str
    url: str


@dataclass(frozen=True)
class UseProgramMessage(WorkloadControlMessage):
    """A message that moves half of a server's clients, or `all_clients`, to one of its programs.

    `cookie` is the `NAME=value` with which HAProxy keeps a client with that program.
    """

    server: str
    cookie: str
    all_clients: bool = False


@dataclass(frozen=True)
class PauseClientsMessage(WorkloadControlMessage):
    """A message that tells the simulated clients to stop sending requests until they are resumed.

    The client process confirms it on standard output. If the run `is_over`, it first closes its request log.
    """

    is_over: bool = True


@dataclass(frozen=True)
class ResumeClientsMessage(WorkloadControlMessage):
    """A message that tells the paused clients to continue, and to log requests to a new ledger file.

    If `seed` differs from the previous seed, the clients generate different random patients.
    """

    history: str
    epoch: float
    run: str
    seed: int = 1


@dataclass(frozen=True)
class AbandonVisitsMessage(WorkloadControlMessage):
    """A message that tells the clients to stop each patient visit that has lost an operation in a failover.

    `lost_keys` holds the idempotency keys of the lost operations.
    """

    lost_keys: list[str]


class RushPhase(StrEnum):
    """What the extra patients of a `RushMessage` do."""

    QUEUE = "queue"  # they arrive, and go as far as the payment
    SERVE = "serve"  # they go on, because the fault comes now


@dataclass(frozen=True)
class RushMessage(WorkloadControlMessage):
    """A message that brings a few extra patients, so that a fault meets operations at any rate."""

    rush: RushPhase


MESSAGES = (
    RushMessage,
    RedirectClientsMessage,
    UseProgramMessage,
    PauseClientsMessage,
    ResumeClientsMessage,
    AbandonVisitsMessage,
)


def parse_message(text: str) -> WorkloadControlMessage:
    """Parse a control message from its JSON line."""
    values = json.loads(text)
    return next(kind(**values) for kind in MESSAGES if values.keys() == {attribute.name for attribute in fields(kind)})


def parse_workload_config_json(text: str) -> WorkloadConfig:
    """Parse the workload's configuration from its JSON line."""
    values: dict[str, Any] = json.loads(text)
    return WorkloadConfig(**{**values, "pace": RateAndTimeouts(**values["pace"])})
