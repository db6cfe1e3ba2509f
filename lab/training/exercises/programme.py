"""An exercise as its `exercise.yml` has it, and the seats that follow from that."""

from __future__ import annotations

import datetime
from dataclasses import dataclass, replace
from enum import StrEnum
from ipaddress import IPv4Address
from typing import Annotated, Any, Literal, Self

from pydantic import Field, model_validator

from lab.core.errors import BadInput
from lab.core.text import Language, Text
from lab.core.yamlfile import Model, Prose, rule
from lab.plan.areas import Area
from lab.rehearsal.scenario import Scenario
from lab.replica.site.site import Site
from lab.replica.workload.config import Pace
from lab.results.checkers.afternoon import REPAIR, TO_EMERGENCY, TO_PAPER
from lab.results.checkers.checker import EXERCISE
from lab.training.dossier.words import department_of
from lab.training.drills.drill import Drill, drill_named, read_drills, require
from lab.training.drills.fallback import OF_DEPARTMENTS
from lab.training.drills.session import scenario_of
from lab.training.exercises.workplace import workplaces

CENTRE = "information-centre"
LOST_FOR_TODAY, MENDABLE = "not-before-tomorrow", "both-dark"  # drills
# Beside the people, simulated desks keep every kind of operation going. They are slow, because they run for hours.
BACKGROUND = Pace(visits_per_second=0.25, windows=1, retry_after=2.0)
Minutes = Annotated[float, Field(gt=0, le=600)]


class Role(StrEnum):
    """Which page a card opens."""

    DESK = "desk"
    COMMAND = "command"
    CENTRE = "centre"
    OBSERVER = "observer"
    INSTRUCTOR = "instructor"
    SCREEN = "screen"


@dataclass(frozen=True)
class Seat:
    """What one card is for. department: of the plan, or else the role. number: from 1 among its like."""

    role: Role
    department: str
    number: int = 1

    @property
    def name(self) -> str:
        """`cashier-2`."""
        return f"{self.department}-{self.number}"

    @property
    def title(self) -> str:
        """`cashiers 2`; the first has no number."""
        return department_of(self.department) + (f" {self.number}" if self.number > 1 else "")


def _address(text: str) -> str:
    try:
        if not (address := IPv4Address(text.strip())).is_unspecified and not address.is_multicast:
            return str(address)
    except ValueError:
        pass
    raise BadInput(
        Text("{!r} is not the IPv4 address of a machine", "{!r} 不是一台主机的 IPv4 地址").format(text),
        todo=Text("`hostname -I` lists this machine's", "可用 `hostname -I` 查看本机地址"),
    )


def _mendable(name: str) -> str:
    return drill_named(name, [one for one in read_drills() if one.procedure not in OF_DEPARTMENTS]).id


class Budgets(Model):
    """Minutes. served: from a fault to each department's first patient; the others: each phase of a change of level."""

    served: Minutes = 15
    notice: Minutes = 2
    decide: Minutes = 5
    declare: Minutes = 2
    switch: Minutes = 5
    tell: Minutes = 3


class Programme(Model):
    """level: the worst one that is reached. departments: how many desks each has. address, port: where this machine
    serves the room. calm: a fault strikes between half of these minutes and all of them after the start, or after the
    change before it. pause: seconds between two patients at a desk. drill: the trouble of level 3."""

    hospital: Prose
    date: datetime.date
    place: Prose
    level: Literal[1, 2, 3] = 1
    departments: dict[str, Annotated[int, Field(ge=1, le=20)]]
    commander: Prose
    centre: Prose
    observers: int = Field(default=2, ge=0, le=12)
    address: Annotated[str, rule(_address)] = "127.0.0.1"
    port: int = Field(default=8443, ge=1, le=65535)
    language: Language = Language.EN
    calm: Minutes = 15
    pause: float = Field(default=15, ge=0, le=600)
    drill: Annotated[str, rule(_mendable)] = MENDABLE
    minutes: Budgets = Budgets()

    @model_validator(mode="after")
    def _has_desks(self) -> Self:
        if not self.departments:
            raise ValueError(Text("name at least one department", "至少要有一个科室"))
        return self

    def fits(self, site: Site, where: str = "") -> Self:
        """Itself. Raises BadInput for a department that the hospital does not have."""
        for name in self.departments:
            require(name, list(workplaces(site)), Text("department", "科室"), where)
        return self

    @property
    def url(self) -> str:
        """Where the room finds the exercise."""
        return f"https://{self.address}:{self.port}"

    @property
    def seats(self) -> list[Seat]:
        """In the order of the role cards."""
        desks = [Seat(Role.DESK, name, at + 1) for name, count in self.departments.items() for at in range(count)]
        observers = [Seat(Role.OBSERVER, Role.OBSERVER, at + 1) for at in range(self.observers)]
        leading = [Seat(one, one) for one in (Role.INSTRUCTOR, Role.SCREEN, Role.COMMAND)]
        return [*leading, Seat(Role.CENTRE, CENTRE), *desks, *observers]

    def watched_by(self, observer: Seat) -> list[str]:
        """The command group, the information department and the departments are dealt out in turn."""
        everybody = [Role.COMMAND.value, CENTRE, *self.departments]
        return everybody[(observer.number - 1) % len(everybody) :: self.observers]

    @property
    def outages(self) -> list[str]:
        """What each fault calls for, in order."""
        return [REPAIR] if self.level == 3 else [TO_EMERGENCY, TO_PAPER][: 3 - self.level]

    @property
    def trouble(self) -> Drill:
        """The information department's part."""
        return drill_named(self.drill if self.level == 3 else LOST_FOR_TODAY)

    def scenario(self, site: Site) -> Scenario:
        """The drill's, with this programme's limits. Raises BadInput."""
        drill, minutes = scenario_of(self.trouble, site), self.minutes
        budgets = {"rto": minutes.served, "verify": minutes.served, "detect": minutes.notice, "announce": minutes.tell}
        budgets |= {"decide": minutes.decide, "declare": minutes.declare, "switch": minutes.switch, "return": 60}
        changes = [] if self.level == 3 else [*self.outages, f"{self.level} to 3"]
        limits = drill.limits.with_({f"{name}_s": 60.0 * most for name, most in budgets.items()})
        label = f"exercise, level {self.level}"
        limits = replace(limits, level_changes=tuple(changes))
        return replace(drill, trigger=label, limits=limits, purpose=EXERCISE, pace=BACKGROUND)

    def setting(self, site: Site, *, trial: bool) -> dict[str, Any]:
        """`exercise` of run.json."""
        inpatient = [name for name, one in workplaces(site).items() if one.area is Area.INPATIENT]
        known = self.model_dump(include={"hospital", "place", "level"})
        return {**known, "departments": list(self.departments), "inpatient": inpatient, "trial": trial}
