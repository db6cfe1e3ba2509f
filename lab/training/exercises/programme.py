"""The model of `exercise.yml`, and the participants' seats."""

from dataclasses import dataclass, replace
from enum import StrEnum
from ipaddress import IPv4Address
from typing import Annotated, Literal, Self

from pydantic import Field, model_validator

from lab.core.dates import Date
from lab.core.errors import BadInput
from lab.core.text import Language, _
from lab.core.yamlfile import NonBlankText, StrictYamlModel, make_pydantic_validator
from lab.plan.areas import HospitalArea
from lab.rehearsal.run.scenario import Scenario
from lab.results.analysis.exercise_timeline import REPAIR, TO_EMERGENCY, TO_PAPER
from lab.results.checkers.checker import EXERCISE
from lab.results.metadata import ExerciseSetting
from lab.site.site import Site
from lab.training.dossier.words import department_display_name
from lab.training.drills.drill import Drill, get_drill_by_name, read_drills, require_known_name
from lab.training.drills.fallback import FALLBACK_PROCEDURES
from lab.training.drills.session import build_drill_scenario
from lab.training.exercises.workplace import load_department_app_interfaces
from lab.workload.config import RateAndTimeouts

CENTRE = "information-centre"
FALLBACK_DRILL, DEFAULT_REPAIR_DRILL = "not-before-tomorrow", "both-dark"  # drills
# Beside the people, simulated desks keep every kind of operation going. They are slow, because they run for hours.
BACKGROUND_PACE = RateAndTimeouts(visits_per_second=0.25, windows=1, retry_after=2.0)
Minutes = Annotated[float, Field(gt=0, le=600)]


class ParticipantRole(StrEnum):
    """A participant's role in an exercise. It determines which web page they see after signing in."""

    DESK = "desk"
    COMMAND = "command"
    CENTRE = "centre"
    OBSERVER = "observer"
    INSTRUCTOR = "instructor"
    SCREEN = "screen"


@dataclass(frozen=True)
class ParticipantPosition:
    """One participant's position in an exercise, such as the second cashier.

    Attributes:
        department: The department's id in the emergency plan, or the role's name if there is none.
        number: The position's number within the department, starting at 1.
    """

    role: ParticipantRole
    department: str
    number: int = 1

    @property
    def name(self) -> str:
        """The id of this participant's position: the department and a number, such as `cashier-2`."""
        return f"{self.department}-{self.number}"

    @property
    def title(self) -> str:
        """The display name of this participant's position, such as `cashiers 2`.

        The number is omitted for the first participant of a department.
        """
        return department_display_name(self.department) + (f" {self.number}" if self.number > 1 else "")


def _validate_ip_address(text: str) -> str:
    try:
        if not (address := IPv4Address(text.strip())).is_unspecified and not address.is_multicast:
            return str(address)
    except ValueError:
        pass
    raise BadInput(
        _("{!r} is not the IPv4 address of a machine").format(text), todo=_("`hostname -I` lists this machine's")
    )


def _require_drill_without_fallback(name: str) -> str:
    in_main_site = (drill for drill in read_drills() if not drill.needs_second_site)
    return get_drill_by_name(name, [drill for drill in in_main_site if drill.procedure not in FALLBACK_PROCEDURES]).id


class TimeLimits(StrictYamlModel):
    """The time limits of an exercise, in minutes.

    `served` limits the time from a fault until each department serves a patient again. Each other field
    limits one phase of the response, such as noticing the fault.
    """

    served: Minutes = 15
    notice: Minutes = 2
    decide: Minutes = 5
    declare: Minutes = 2
    switch: Minutes = 5
    tell: Minutes = 3


class ExerciseConfig(StrictYamlModel):
    """The configuration of an emergency exercise, read from exercise.yml.

    Attributes:
        level: The most serious emergency level to practise: 3 (repair the main system), 2 (use the
            emergency server) or 1 (work on paper).
        departments: The number of service desks in each participating department.
        address: The IP address of the exercise's web server.
        calm: The maximum minutes until the next fault, counted from the start or from the last switch
            to another system. The actual delay is random, and at least half of this value.
        pause: The seconds between two patients at a desk.
        drill: The name of the drill whose fault is injected if `level` is 3.
    """

    hospital: NonBlankText
    date: Date
    place: NonBlankText
    level: Literal[1, 2, 3] = 1
    departments: dict[str, Annotated[int, Field(ge=1, le=20)]]
    commander: NonBlankText
    centre: NonBlankText
    observers: int = Field(default=2, ge=0, le=12)
    address: Annotated[str, make_pydantic_validator(_validate_ip_address)] = "127.0.0.1"
    port: int = Field(default=8443, ge=1, le=65535)
    language: Language = Language.EN
    calm: Minutes = 15
    pause: float = Field(default=15, ge=0, le=600)
    drill: Annotated[str, make_pydantic_validator(_require_drill_without_fallback)] = DEFAULT_REPAIR_DRILL
    minutes: TimeLimits = TimeLimits()

    @model_validator(mode="after")
    def _require_at_least_one_department(self) -> Self:
        if not self.departments:
            raise ValueError(_("name at least one department"))
        return self

    def require_departments_known_to_site(self, site: Site, where: str = "") -> Self:
        """Raise BadInput if the exercise names a department that the hospital (`site`) does not define.

        Otherwise, return this object.
        """
        for name in self.departments:
            require_known_name(name, list(load_department_app_interfaces(site)), _("department"), where)
        return self

    @property
    def url(self) -> str:
        """The base URL of the exercise's pages."""
        return f"https://{self.address}:{self.port}"

    @property
    def seats(self) -> list[ParticipantPosition]:
        """All participants' positions in the exercise, in the order in which their role cards are printed."""
        desks = [
            ParticipantPosition(ParticipantRole.DESK, name, at + 1)
            for name, count in self.departments.items()
            for at in range(count)
        ]
        observers = [
            ParticipantPosition(ParticipantRole.OBSERVER, ParticipantRole.OBSERVER, at + 1)
            for at in range(self.observers)
        ]
        leading = [
            ParticipantPosition(role, role)
            for role in (ParticipantRole.INSTRUCTOR, ParticipantRole.SCREEN, ParticipantRole.COMMAND)
        ]
        return [*leading, ParticipantPosition(ParticipantRole.CENTRE, CENTRE), *desks, *observers]

    def departments_observed_by(self, observer: ParticipantPosition) -> list[str]:
        """Return the departments that this observer must watch during the exercise.

        The departments are divided evenly among the observers.
        """
        everybody = [ParticipantRole.COMMAND.value, CENTRE, *self.departments]
        return everybody[(observer.number - 1) % len(everybody) :: self.observers]

    @property
    def required_outage_responses(self) -> list[str]:
        """What the participants must do about each fault of the exercise, in the order of the faults.

        Each item means one of these: repair the main system, switch to the emergency server, or work on paper.
        """
        return [REPAIR] if self.level == 3 else [TO_EMERGENCY, TO_PAPER][: 3 - self.level]

    @property
    def drill_to_solve(self) -> Drill:
        """The drill that the IT department must solve."""
        return get_drill_by_name(self.drill if self.level == 3 else FALLBACK_DRILL)

    def build_scenario(self, site: Site) -> Scenario:
        """Build the `Scenario` (the run settings) for this exercise, with the time limits from exercise.yml."""
        drill, minutes = build_drill_scenario(self.drill_to_solve, site), self.minutes
        budgets = {"rto": minutes.served, "verify": minutes.served, "detect": minutes.notice, "announce": minutes.tell}
        budgets |= {"decide": minutes.decide, "declare": minutes.declare, "switch": minutes.switch, "return": 60}
        changes = [] if self.level == 3 else [*self.required_outage_responses, f"{self.level} to 3"]
        limits = drill.limits.with_overrides({f"{name}_s": 60.0 * most for name, most in budgets.items()})
        label = f"exercise, level {self.level}"
        limits = replace(limits, level_changes=tuple(changes))
        return replace(drill, trigger=label, limits=limits, purpose=EXERCISE, pace=BACKGROUND_PACE)

    def build_run_json_entry(self, site: Site, *, trial: bool) -> ExerciseSetting:
        """Return the exercise's details, such as place and departments, to be stored in the file run.json.

        `trial` says whether the participants are simulated.
        """
        inpatient = [
            name
            for name, workplace in load_department_app_interfaces(site).items()
            if workplace.area is HospitalArea.INPATIENT
        ]
        return ExerciseSetting(
            hospital=self.hospital,
            place=self.place,
            level=self.level,
            departments=list(self.departments),
            inpatient=inpatient,
            trial=trial,
        )
