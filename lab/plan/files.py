"""The pydantic models of the plan's YAML files."""

import re
from dataclasses import fields
from typing import Annotated, Any, Literal, Self

from pydantic import AfterValidator, Field, StrictInt, ValidationInfo, field_validator, model_validator

from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.text import _
from lab.core.yamlfile import NOT_BLANK, BilingualTextEntry, NonBlankText, StrictYamlModel
from lab.plan.clause import Clause, ClauseKind, Condition, Instruction, ManualCommand, ManualStepSimulation
from lab.plan.limits import LimitValues
from lab.plan.runbook_words import PLANNED_STOP, WHERE

RolesFile = dict[str, BilingualTextEntry]
ExclusionsFile = dict[str, NonBlankText]
SENTENCES = ("check", "by_hand", "note")
ACTIONS = ("run", "power", *SENTENCES, "planned_stop")
CommandText = Annotated[str, Field(pattern=NOT_BLANK), AfterValidator(str.strip)]  # spaces inside quotes count


class ManualCommandEntry(StrictYamlModel):
    """A command that performs the step by hand, or a sentence among such commands."""

    at: tuple[str, ...] = Field((), description="The servers: groups, parts such as dbservers[0], or names.")
    run: CommandText = Field("", description="The command line. {host} is the server's name.")
    power: Literal["", "On", "Off"] = Field("", description="Or a BMC power action.", examples=['power: "On"'])
    check: BilingualTextEntry | None = Field(None, description="Or what must be true before staff go on.")
    otherwise: BilingualTextEntry | None = Field(None, description="What to do if the check fails.")
    by_hand: BilingualTextEntry | None = Field(None, description="Or an action that has no command.")
    note: BilingualTextEntry | None = Field(None, description="Or an explanation.")
    planned_stop: Literal["", "begin", "end"] = Field("", description="Or the beginning or end of a planned stop.")
    where: str = Field("pc", description="The place, if not a server.", json_schema_extra={"enum": [*WHERE]})
    user: NonBlankText = Field("root", description="The account that types it.")
    only: Condition | None = Field(None, description="The condition under which it is typed.")
    expect: Literal["success", "retry", "any"] = Field(
        "success", description="retry: repeat it until it succeeds. any: only read its answer."
    )
    added: bool = Field(False, description="Marks the command as the lab's own, not the hospital plan's.")
    page: Literal["", "replica", "servers", "pacemaker"] = Field("", description="The only runbooks that have it.")
    graceful: bool = Field(False, description="Shut the server down, instead of cutting its power.")
    destructive: bool = Field(False, description="Warn that the action deletes data, or cannot be undone.")

    @field_validator("run", mode="before")
    @classmethod
    def _require_one_line(cls, run: object) -> object:
        if "\n" in str(run).strip():
            raise ValueError(_("write one entry for each line"))
        return run

    def as_command_or_instruction(self) -> ManualCommand | Instruction:
        """Convert the entry to what a clause holds."""
        if self.planned_stop:
            return Instruction("planned_stop", PLANNED_STOP[self.planned_stop], page=self.page)
        for kind in SENTENCES:
            if sentence := getattr(self, kind):
                otherwise = self.otherwise.text if self.otherwise else None
                return Instruction(kind, sentence.text, self.at, self.page, otherwise, self.destructive)
        return ManualCommand(**{field.name: getattr(self, field.name) for field in fields(ManualCommand)})

    @model_validator(mode="after")
    def _validate_action_and_location(self) -> Self:
        if sum(bool(getattr(self, key)) for key in ACTIONS) != 1:
            raise ValueError(_("write exactly one of {}").format(", ".join(ACTIONS)))
        if (self.power or self.only) and not self.at:
            raise ValueError(_("`power` and `only` need the servers in `at`"))
        if not (self.run or self.power) and (
            unused := self.model_fields_set - {*ACTIONS, "at", "page", "otherwise", "destructive"}
        ):
            raise ValueError(_("`{}` belongs to `run` or `power`").format(min(unused)))
        if self.otherwise and not self.check:
            raise ValueError(_("`{}` belongs to `{}`").format("otherwise", "check"))
        if self.graceful and self.power != "Off":
            raise ValueError(_("`{}` belongs to `{}`").format("graceful", 'power: "Off"'))
        if self.page == "pacemaker" and (self.run or self.power):
            raise ValueError(_("`page: pacemaker` is for sentences; Pacemaker's commands are recognised without it"))
        if self.where not in WHERE:
            what = _("unknown place {!r}").format(self.where)
            raise ValueError(BadInput(what, todo=format_valid_choices_hint(WHERE)))
        return self


class ClauseEntry(BilingualTextEntry):
    """One clause of the plan."""

    id: NonBlankText = Field(
        description="Begins with the section; a step's ends in its letter.", examples=["id: 3.1-one-A"]
    )
    kind: ClauseKind
    letter: str = Field("", description="The letter of a clause that is not a step.")
    who: NonBlankText = Field(description="A role from roles.yml.")
    hand: tuple[ManualCommandEntry, ...] = ()
    same_hand_as: str = Field("", description="Or the id of a clause in this folder, whose `hand` is used.")
    person: ManualStepSimulation | None = None

    @field_validator("who")
    @classmethod
    def _require_known_staff_role(cls, who: str, info: ValidationInfo) -> str:
        if info.context and who not in info.context:
            raise ValueError(BadInput(_("unknown role {!r}").format(who), todo=format_valid_choices_hint(info.context)))
        return who

    @model_validator(mode="after")
    def _require_step_id_ends_in_letter(self) -> Self:
        if self.kind is ClauseKind.STEP and not (self.id[-2:-1] == "-" and self.id[-1].isupper()):
            raise ValueError(_("a step's id must end in its letter, as in 3.1-one-A"))
        return self

    @model_validator(mode="after")
    def _require_one_hand(self) -> Self:
        if self.same_hand_as and "hand" in self.model_fields_set:
            raise ValueError(_("write exactly one of {}").format("hand, same_hand_as"))
        return self


class ClausesFile(StrictYamlModel):
    """The clauses of one procedure."""

    section: NonBlankText = Field(description="The number in the plan, in quotes.")
    procedure: NonBlankText = Field(description="The id of a file in procedures/.")
    level: Literal[1, 2, 3] = Field(description="3 is the mildest, 1 the worst.")
    added_by_lab: bool = Field(False, description="Marks each clause as the lab's own, not the hospital plan's.")
    clauses: Annotated[list[ClauseEntry], Field(min_length=1)]

    @model_validator(mode="after")
    def _require_ids_start_with_section(self) -> Self:
        for clause in self.clauses:
            if not clause.id.startswith(self.section):
                message = _("{}: the id must begin with its section {}")
                raise ValueError(message.format(clause.id, self.section))
        return self

    def as_clauses(self, *, is_of_site: bool = False) -> list[Clause]:
        """Convert the file's entries to clauses, in order."""
        return [self._entry_to_clause(entry, order, is_of_site) for order, entry in enumerate(self.clauses, 1)]

    def _entry_to_clause(self, entry: ClauseEntry, order: int, is_of_site: bool) -> Clause:
        letter = entry.id[-1] if entry.kind is ClauseKind.STEP else entry.letter
        commands = tuple(item.as_command_or_instruction() for item in entry.hand)
        head = (self.section, self.level, self.procedure)
        text = _("{} [added by the lab]").format(entry.text) if self.added_by_lab else entry.text
        return Clause(
            entry.id,
            *head,
            entry.kind,
            letter,
            order,
            entry.who,
            text,
            commands,
            entry.person,
            has_own_hand=is_of_site and "hand" in entry.model_fields_set,
        )


class ClauseCoverageRequirements(StrictYamlModel):
    """The conditions that a rehearsal must meet to count as a test of one clause of the emergency plan.

    They say which limits apply, which faults may be injected, and which servers must fail.
    """

    limits: LimitValues | None = Field(None, description="Overrides of the procedure's limits for this clause.")
    faults: tuple[str, ...] = Field((), description="More faults that cause this trigger, besides those that list it.")
    hosts: tuple[re.Pattern[str], ...] = Field((), description="For a trigger: each must match a faulty server.")


class ProcedureFile(StrictYamlModel):
    """One procedure of the plan."""

    id: NonBlankText
    order: StrictInt = Field(description="Its place in the plan.")
    title: BilingualTextEntry
    occasion: BilingualTextEntry | None = Field(None, description="When it is used, if no failure triggers it.")
    first: BilingualTextEntry | list[BilingualTextEntry] | None = Field(
        None, description="What to do before the first step: one paragraph, or a list of them."
    )
    back_out: BilingualTextEntry | None = Field(None, description="What to do if the procedure fails.")
    limits: LimitValues | None = None
    checks: dict[str, tuple[str, ...]] = Field({}, description="For each clause, the checkers that verify it.")
    proofs: dict[str, ClauseCoverageRequirements] = Field(
        {}, description="For some clauses, what a rehearsal needs to prove them."
    )

    @model_validator(mode="before")
    @classmethod
    def _reject_obsolete_rehearsals_key(cls, values: Any) -> Any:
        if isinstance(values, dict) and "rehearsals" in values:
            message = _("rehearsals are tests now. Move them to {}; see {}")
            raise ValueError(message.format("rehearsals/test_*.py", "docs/how-to/extending.md"))
        return values
