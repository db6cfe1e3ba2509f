"""A clause of the emergency plan, the unit in which the plan is performed and checked."""

import re
from dataclasses import asdict, dataclass
from enum import StrEnum

from lab.core.text import Language as Language
from lab.core.text import Text as Text

STANDBY_SECTION = "dr"  # of the lab's own clauses for the disaster-recovery centre
CLAUSE_ID = re.compile(rf"([\d.]+|{STANDBY_SECTION})(-[A-Za-z0-9]+)+")


class ClauseKind(StrEnum):
    """The kind of a clause in the emergency plan.

    Attributes:
        TRIGGER: A failure that starts the procedure.
        AUTOMATIC: Something that the system must do without help from staff.
        STEP: A step (A, B, C and so on) that a person performs.
        DUTY: Something that a department must do.
        LIMIT: A time limit or a condition that must be met.
    """

    TRIGGER = "trigger"
    AUTOMATIC = "automatic"
    STEP = "step"
    DUTY = "duty"
    LIMIT = "limit"


class Condition(StrEnum):
    """When a command applies. `runbook_words.CONDITIONS` has the sentence that a runbook prints for each."""

    FAILED = "failed"
    SURVIVOR = "survivor"
    ACTIVE = "active"
    PASSIVE = "passive"
    REACHABLE = "reachable"
    TO_DR = "to-dr"
    TO_MAIN = "to-main"


@dataclass(frozen=True)
class ManualCommand:
    """A command that a person types to perform a step of the emergency plan without Ansible.

    Attributes:
        at: The servers on which the command runs, as patterns for `lab.plan.servers.select_servers`.
        run: The command line, which is run under the account `user`. `{host}` stands for the server's name.
        power: `On` or `Off`, to switch the server's power through its BMC instead of running a command.
        where: Where to type the command if `at` is empty, such as `pc`. See `runbook_words.WHERE`.
        only: The condition under which it is typed.
        expect: `success`; `retry` if it is repeated until it succeeds; `any` if staff go on whatever it answers.
        added: Whether the lab adds this action to the hospital's plan.
        page: `replica` or `servers`, if only that runbook has it. A drill uses the replica's.
        graceful: Whether `Off` shuts the operating system down, instead of cutting the power.
        destructive: Whether it deletes data, or cannot be undone.
    """

    at: tuple[str, ...]
    run: str = ""
    power: str = ""
    where: str = "pc"
    user: str = "root"
    only: Condition | None = None
    expect: str = "success"
    added: bool = False
    page: str = ""
    graceful: bool = False
    destructive: bool = False

    @property
    def cuts_power(self) -> bool:
        """Whether it switches a server off without a shutdown."""
        return self.power == "Off" and not self.graceful


@dataclass(frozen=True)
class Instruction:
    """A sentence among the commands of a step.

    Attributes:
        kind: `check` (a condition for going on), `by_hand` (an action without a command), `note`, `planned_stop`,
            or `guarantee` (of the commands that a site has put in place of the step's).
        at: The servers that `{servers}` in the text stands for.
        page: As in `ManualCommand`; or `pacemaker`, if only runbooks for a pair with Pacemaker have it.
        otherwise: What to do if a check fails.
        destructive: As in `ManualCommand`.
    """

    kind: str
    text: Text
    at: tuple[str, ...] = ()
    page: str = ""
    otherwise: Text | None = None
    destructive: bool = False


class ManualStepSimulation(StrEnum):
    """The action that a rehearsal takes for a plan step that a person would normally perform.

    REPAIR removes the injected faults. CONFIRM only answers that the step is done.
    """

    REPAIR = "repair"
    CONFIRM = "confirm"


@dataclass(frozen=True)
class Clause:
    """One clause of the emergency plan, such as a single step or a time limit.

    Attributes:
        section: The number of the plan's section that contains the clause, such as 3.1.
        level: The severity of the emergency, from 3 (mildest) to 1 (worst).
        order: The clause's position in its procedure, counted from 1.
        who: The responsible staff role, as named in roles.yml.
        hand: The commands and instructions that perform the step manually, in order.
        has_own_hand: Whether a site has written `hand`. The lab's tests have then never typed it.
        person: What simulated staff do for this step. It is None if the rehearsal defines the action,
            or if no person is needed.
        struck: The reason why the hospital excludes the clause. It is empty if the clause applies.
    """

    id: str
    section: str
    level: int
    procedure: str
    kind: ClauseKind
    letter: str
    order: int
    who: str
    text: Text
    hand: tuple[ManualCommand | Instruction, ...] = ()
    person: ManualStepSimulation | None = None
    struck: str = ""
    has_own_hand: bool = False

    @property
    def checks(self) -> list[Instruction]:
        """The conditions that staff confirm in this step."""
        return [entry for entry in self.hand if isinstance(entry, Instruction) and entry.kind == "check"]

    def list_commands(self, page: str) -> list[ManualCommand]:
        """List the step's commands in the runbook for the `replica`, or in that for the real `servers`."""
        return [entry for entry in self.hand if isinstance(entry, ManualCommand) and entry.page in ("", page)]

    def as_dict(self) -> dict[str, object]:
        """Return the clause as a dictionary that can be written as JSON."""
        return {**asdict(self), "text": self.text.as_dict()}
