"""The orders for the simulated departments: where to work, how fast, and how patiently."""

from __future__ import annotations

import json
from collections.abc import Mapping
from dataclasses import asdict, dataclass, field, fields
from typing import Any

from lab.core.errors import BadInput
from lab.core.plugins import load_plugin
from lab.core.text import Text
from lab.plan.areas import Area, OperationsPlugin


@dataclass(frozen=True)
class Pace:
    """How the desks of one application server work. Times are seconds.

    visits_per_second: new patients on average; each becomes five operations and more. windows: desks of each kind.
    request_timeout: silence after which a request counts as never answered. retry_after: pause before the same
    request is sent again. patience: how long one operation is tried at all. known_patients: share that has a card.
    """

    visits_per_second: float = 1.0
    windows: int = 3
    request_timeout: float = 2.5
    retry_after: float = 0.2
    patience: float = 120.0
    known_patients: float = 0.5

    def __post_init__(self) -> None:
        for name, value in asdict(self).items():
            if value <= 0:
                raise BadInput(
                    Text("The workload's {} cannot be {!r}", "业务负载的 {} 不能是 {!r}").format(name, value),
                    todo=Text("Use a number above zero", "请用大于零的数"),
                )


@dataclass(frozen=True)
class Message:
    """A message to the desks' process, one line each."""

    def as_json(self) -> str:
        """The line for the desks' process."""
        return json.dumps(asdict(self))


@dataclass(frozen=True)
class Orders(Message):
    """One workload. servers: application server -> base URL. epoch: the run's zero on the machine's monotonic clock.
    areas: application server -> whose desks it serves; outpatients' where nothing is said. history: the ledger's file.
    seed: the same seed sends the same patients.
    run: makes this run's keys unlike any other's. own: what your hospital's clients are told instead of the
    areas (`lab.replica.site.clients`), its `operations` by name among it. probed: the probe and the lookups run too."""

    servers: Mapping[str, str]
    epoch: float
    history: str
    run: str = "run"
    seed: int = 1
    pace: Pace = field(default_factory=Pace)
    areas: Mapping[str, Area] = field(default_factory=dict)
    own: Mapping[str, Any] = field(default_factory=dict, repr=False)  # with a password
    probed: bool = False

    def area(self, server: str) -> Area:
        """Whose desks this application server serves."""
        return Area(self.areas.get(server, Area.OUTPATIENT))

    def whose(self, server: str) -> str:
        """Whom it serves, in a word: an area, or `own` for your hospital's clients."""
        return "own" if self.own else str(self.area(server))

    def everybodys(self, server: str) -> tuple[str, ...]:
        """The operations that every patient of this server's desks goes through."""
        if self.own:
            return tuple(name for name, one in self.own["operations"].items() if server in one["at"])
        return load_plugin(OperationsPlugin).common[self.area(server)]


@dataclass(frozen=True)
class Notice(Message):
    """The desks that belong to the server `desks_of` use `server`, at this base URL, from now on."""

    desks_of: str
    server: str
    url: str


@dataclass(frozen=True)
class Rest(Message):
    """Pause until a `Page` comes; the process reports on standard output when the ledger is complete."""

    rest: bool = True


@dataclass(frozen=True)
class Page(Message):
    """The desks that rested work again, and write in the next run's ledger; the fields are those of `Orders`.
    Another seed than the last one sends other patients from now on."""

    history: str
    epoch: float
    run: str
    seed: int = 1


def read_notice(text: str) -> Notice | Rest | Page:
    """What `as_json` of one of these wrote."""
    values = json.loads(text)
    return next(kind(**values) for kind in (Notice, Rest, Page) if values.keys() == {one.name for one in fields(kind)})


def read_orders(text: str) -> Orders:
    """The orders that `as_json` wrote."""
    values: dict[str, Any] = json.loads(text)
    return Orders(**{**values, "pace": Pace(**values["pace"])})
