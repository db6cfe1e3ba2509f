"""The model and loader of a drill's YAML file."""

from collections.abc import Iterator, Sequence
from functools import cache
from pathlib import Path
from typing import Literal, Self

from pydantic import Field, model_validator
from pydantic.json_schema import SkipJsonSchema

from lab.core.errors import BadInput, suggest_names
from lab.core.settings import selected_site_folder
from lab.core.suffixes import list_by_suffix
from lab.core.text import Text, _
from lab.core.topology import Topology
from lab.core.yamlfile import BilingualText, StrictYamlModel, read_and_validate_yaml
from lab.plan.catalogue import EmergencyPlan, read_emergency_plan
from lab.plan.oracle_notes import read_oracle_notes
from lab.plan.traits import AllowedStop
from lab.rehearsal.run.targets import FaultAndTarget, Target
from lab.replica.faults.registry import get_fault_by_name
from lab.site.inventory import FOLDER as INVENTORY
from lab.site.loader import read_site
from lab.training.drills.lesson import PostDrillExplanation, load_teaching_principles
from lab.training.drills.server_names import use_site_names
from lab.training.drills.spare_parts import PARTS

SCENARIOS = Path(__file__).with_name("scenarios")
SITE_DRILLS_FOLDER = "drills"  # in a site's folder


class TraineeAction(StrictYamlModel):
    """One action of a trainee, as written in a drill's YAML file.

    A server is given by its host name or by an alias: `struck` (the server with the first fault),
    `struck2` (with the last fault), `other` (the other database node) or `active` (the active node).

    Attributes:
        do: A command to run on the servers named in `at`.
        until: Like `do`, but the command is repeated until it succeeds.
        call: `SERVER PART` asks the simulated engineer to replace that part of the server.
        power: `SERVER… on|off` switches servers on or off.
        tell: `WHOM WHAT` gives users an instruction, for example to use another server.
        run: A command to run on the trainee's PC.
    """

    at: str = ""
    do: str = ""
    until: str = ""
    call: str = ""
    power: str = Field(default="", pattern=r"^.+ (on|off)$")
    tell: str = Field(default="", pattern=r"^\S+ \S+$")
    run: str = ""

    @model_validator(mode="after")
    def _require_single_action(self) -> Self:
        if len(self.model_fields_set - {"at"}) != 1 or bool(self.at) != bool(self.do or self.until):
            raise ValueError(_("give one of {}").format("at + do, at + until, call, power, tell, run"))
        if self.call and self.call.partition(" ")[2] not in PARTS:
            raise ValueError(_("call needs a server and one of {}").format(", ".join(PARTS)))
        return self


class GradedRunbookStep(StrictYamlModel):
    """A runbook step that the trainee must perform, and how the lab detects that it was done.

    Attributes:
        done: The event that must have happened on the servers named in `at`, such as `stopped`.
            The value `solved` means that solving the drill proves that the step was done.
        there: An alternative to `done`: a shell command that succeeds on those servers if the step was
            done. It may print the Unix time of the step. $SINCE holds the Unix time of the fault.
    """

    clause: str
    at: str = ""
    done: (
        Literal["backed-up", "stopped", "started", "switched-off", "switched-on", "repaired", "told", "solved"] | None
    ) = None
    there: str = ""

    @model_validator(mode="after")
    def _require_way_to_detect_step(self) -> Self:
        if bool(self.done) == bool(self.there) or not (self.at or self.done == "solved"):
            raise ValueError(_("a step needs `at`, and `done` or `there`"))
        return self


class Drill(StrictYamlModel):
    """A training scenario in which a trainee must recover from injected faults.

    Attributes:
        difficulty: From 1 (beginner) to 3 (advanced).
        course: The drill's position in the course for a trainee's first month.
        ticket: The incident report that the trainee gets.
        trouble: The faults to inject, written as `FAULT on TARGET then …`.
        par: The minutes that the trainee may take without losing points.
        standstill: The minutes that the outage may last before the trainee loses points.
        allowed_stops: The ways in which the trainee may stop working desks; by default, those of the runbook.
            `application`: all its programs stop on every server, or restart, while the database stays open.
            `shutdown`: anything after that stop. `node-switchover`, `site-switchover`: the database moves.
            `faulty-server-off`: the server with the fault is switched off. `any`: no stop fails the drill.
        repair: Whether the simulated engineer switches a repaired server on or leaves it off.
            `not-needed` means that no hardware is damaged.
        guide: Step-by-step instructions. Unlike hints, they do not reduce the score.
        wrong: Wrong actions. The self-test checks that they do not solve the drill.
        without: The `lab drill` commands that are disabled in this drill, each with the reason.
        on_oracle: The notes "On RAC / Data Guard" for the debriefing: keys of the lab's oracle_notes.yml.
    """

    id: SkipJsonSchema[str] = ""  # the file's name
    procedure: str
    difficulty: Literal[1, 2, 3] = 2
    course: int | None = Field(default=None, gt=0)
    title: BilingualText
    ticket: BilingualText
    trouble: str
    par: float = Field(gt=0)
    standstill: float | None = Field(default=None, gt=0)
    allowed_stops: list[AllowedStop] | None = None
    repair: Literal["switches-on", "leaves-off", "not-needed"] = "switches-on"
    guide: list[BilingualText] = []
    hints: list[BilingualText]
    solution: list[TraineeAction]
    wrong: list[TraineeAction]
    steps: list[GradedRunbookStep] = []
    without: dict[Literal["call", "tell"], BilingualText] = {}
    on_oracle: list[str] = []
    lesson: PostDrillExplanation | None = None

    @property
    def faults_with_targets(self) -> list[FaultAndTarget]:
        """The faults that the drill injects, in order, each with its target server.

        The service must recover from one fault before the next fault is injected. The default target is the
        active database node.
        """
        parts = (text.partition(" on ") for text in self.trouble.split(" then "))
        return [FaultAndTarget(fault, target or Target.ACTIVE) for fault, _, target in parts]

    @property
    def needs_second_site(self) -> bool:
        """Whether the drill needs the disaster-recovery site, because its procedure or a fault involves the standby."""
        return read_emergency_plan().traits(self.procedure).needs_standby or any(
            fault.target == Target.STANDBY for fault in self.faults_with_targets
        )

    @property
    def goes_unnoticed(self) -> bool:
        """Whether the fault causes no outage, so that the lesson has nothing to tell the departments."""
        return bool(self.lesson and self.lesson.notice.en.startswith("Nothing"))

    @property
    def allowed_outage_s(self) -> float:
        """The seconds that the outage may last before the trainee loses points.

        The default is half of the time allowed for the drill, but at most five minutes.
        """
        return 60 * (self.standstill or min(self.par / 2, 5))

    @property
    def allowed_stop_kinds(self) -> Sequence[AllowedStop]:
        """The kinds of stop that do not fail the drill: those of its file, or else those of its runbook."""
        if self.allowed_stops is None:
            return read_emergency_plan().traits(self.procedure).planned_stops
        return self.allowed_stops

    @property
    def required_steps(self) -> list[GradedRunbookStep]:
        """The runbook steps that the trainee must perform in this drill.

        Steps that the hospital has removed from its emergency plan are excluded.
        """
        return [step for step in self.steps if not read_emergency_plan().clause(step.clause).struck]


def read_drills() -> list[Drill]:
    """Load the built-in drills and the selected site's own drills.

    The drills of the training course come first, then the others by difficulty. Raise BadInput if a
    drill's file is invalid.
    """
    site = selected_site_folder()
    topology = _read_own_topology(site)
    drills = [
        *(use_site_names(drill, topology) if topology else drill for drill in _load_built_in_drills()),
        *(load_drills_from_folder(site / SITE_DRILLS_FOLDER, read_emergency_plan()) if site else ()),
    ]
    return sorted(
        drills, key=lambda drill: (not drill.course, drill.course or 0, drill.difficulty, drill.par, drill.id)
    )


def list_built_in_drill_ids() -> list[str]:
    """List the ids of the lab's own drills."""
    return [drill.id for drill in _load_built_in_drills()]


def load_drills_from_folder(folder: Path, plan: EmergencyPlan) -> Iterator[Drill]:
    """Load the drills in a folder. Raise BadInput for a bad file."""
    return (_read_drill_file(path, plan) for path in list_by_suffix(folder, ".yml"))


def get_drill_by_name(name: str, among: Sequence[Drill] | None = None) -> Drill:
    """Find a drill by its name or its number in the course, in `among` (default: all drills), or raise BadInput."""
    drills = {drill.id: drill for drill in (read_drills() if among is None else among)}
    if name.isdecimal() and name not in drills:
        drills = {str(drill.course): drill for drill in drills.values() if drill.course}
    require_known_name(name, list(drills), _("drill"))
    return drills[name]


def require_known_name(name: str, valid_names: Sequence[str], kind: Text, where: str = "") -> None:
    """Raise BadInput, suggesting valid names, if `name` is not in `valid_names`."""
    if name not in valid_names:
        raise BadInput(_("Unknown {} {!r}").format(kind, name), where=where, todo=suggest_names(name, valid_names))


def _read_own_topology(site: Path | None) -> Topology | None:
    """Return the servers of a site that has an inventory. Raises BadInput."""
    return read_site(site).topology if site and (site / INVENTORY).exists() else None


@cache
def _load_built_in_drills() -> list[Drill]:
    return list(load_drills_from_folder(SCENARIOS, read_emergency_plan()))


def _read_drill_file(path: Path, plan: EmergencyPlan) -> Drill:
    drill = read_and_validate_yaml(path, Drill).model_copy(update={"id": path.stem})
    require_known_name(drill.procedure, list(plan.procedures), _("procedure"), str(path))
    for fault, target in drill.faults_with_targets:
        get_fault_by_name(fault, None if path.parent == SCENARIOS else path.parent.parent)
        topology = None if path.parent == SCENARIOS or target in Target else _read_own_topology(path.parent.parent)
        own = [name for host in topology.hosts.values() for name in (host.name, *host.groups)] if topology else []
        require_known_name(target, [*Target, *own, *(topology.aliases if topology else ())], _("target"), str(path))
    runbook = [clause.id for clause in plan.procedure(drill.procedure).clauses]
    for step in drill.steps:  # no point may be lost for what the drill's runbook does not say
        require_known_name(step.clause, runbook, _("step"), str(path))
    for name in drill.on_oracle:
        require_known_name(name, list(read_oracle_notes()), _("note on Oracle"), str(path))
    if drill.lesson:
        require_known_name(drill.lesson.clause, list(plan.clauses), _("clause"), str(path))
        require_known_name(drill.lesson.principle, list(load_teaching_principles()), _("principle"), str(path))
    return drill
