"""A procedure of the plan: its clauses, its limits, and the checkers that check them."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path
from typing import Any

from lab.core.settings import ANSIBLE, RESOURCES, WORKING_FOLDER
from lab.core.suffixes import find_file
from lab.core.text import Language, Text
from lab.core.yamlfile import load_yaml_unvalidated, validate_as_type
from lab.plan.clause import CLAUSE_ID, Clause, ClauseKind
from lab.plan.files import ClauseCoverageRequirements
from lab.plan.limits import Limits

EMPTY_TEXT = Text("", "")


@dataclass(frozen=True)
class Procedure:
    """One procedure of the emergency plan, such as the response to the failure of a database node.

    Attributes:
        order: The procedure's position in the plan.
        checks: For each clause id, the names of the checkers that verify the clause.
        first: What staff should try before the first step. It may make the steps unnecessary.
        own: The folder with the hospital's own changes to the plan.
        proofs: For some clause ids, the conditions under which a rehearsal counts as testing the clause.
        occasion: When the procedure is used, if no failure triggers it.
    """

    id: str
    order: int
    title: Text
    clauses: tuple[Clause, ...]
    back_out: Text = EMPTY_TEXT
    checks: Mapping[str, tuple[str, ...]] = field(default_factory=dict)
    limits: Limits = field(default_factory=Limits)
    first: Text = EMPTY_TEXT
    own: Path | None = None
    proofs: Mapping[str, ClauseCoverageRequirements] = field(default_factory=dict)
    occasion: Text = EMPTY_TEXT

    @property
    def level(self) -> int:
        """The severity of the emergency that this procedure handles, from 3 (mildest) to 1 (worst)."""
        return min(clause.level for clause in self.clauses)

    @property
    def steps(self) -> tuple[Clause, ...]:
        """The procedure's steps (A, B, C and so on), except steps that the hospital removed from its plan."""
        return tuple(clause for clause in self.clauses if clause.kind is ClauseKind.STEP and not clause.struck)

    @property
    def has_own_playbook(self) -> bool:
        """Whether the playbook is a site's."""
        return self.own is not None and self.playbook.is_relative_to(self.own)

    @property
    def playbook(self) -> Path:
        """The path of the Ansible playbook that performs this procedure, with one play for each step.

        The site's own playbook is preferred. The file may be missing if the procedure has no rehearsal yet.
        """
        override = find_file(self.own / "playbooks" / f"{self.id}.yml") if self.own else None
        return override if override and override.is_file() else ANSIBLE / "procedures" / f"{self.id}.yml"

    @property
    def is_excluded_by_site(self) -> bool:
        """Whether the site excludes the whole procedure from its plan."""
        return all(clause.struck for clause in self.clauses)

    @cached_property
    def plays(self) -> list[dict[str, Any]]:
        """The plays of the procedure's playbook, as written; none if it has none. Raises BadInput."""
        plays = (load_yaml_unvalidated(self.playbook) or []) if self.playbook.is_file() else []
        return validate_as_type(list[dict[str, Any]], plays, str(self.playbook))

    def list_plays_of_step(self, step: Clause) -> list[dict[str, Any]]:
        """List the plays that are named after a step, and those without a clause that follow them directly.

        A preflight belongs to no step.
        """
        plays = []
        current = ""
        for play in self.plays:
            name = str(play.get("name", ""))
            if match := CLAUSE_ID.match(name):
                current = match.group()
            if current == step.id and not name.startswith("Preflight"):
                plays.append(play)
        return plays

    @cached_property
    def playbook_clause_ids(self) -> frozenset[str]:
        """The ids of the emergency plan's clauses that this procedure's Ansible playbook implements.

        Each id is read from the start of a play's name. Raises BadInput if the playbook is invalid.
        """
        names = [str(play.get("name", "")) for play in self.plays]
        return frozenset(match.group() for name in names if (match := CLAUSE_ID.match(name)))

    def runbook_path(self, language: Language) -> Path:
        """Return the path of the procedure's runbook in this language."""
        folder = (self.own or RESOURCES / "docs") / "runbooks"
        return (folder if language is Language.EN else folder / language) / f"{self.id}.md"

    def as_dict(self) -> dict[str, Any]:
        """Return the procedure as a dictionary that can be written as JSON."""
        return {
            "id": self.id,
            "title": self.title.as_dict(),
            "level": self.level,
            "playbook": display_path(self.playbook),
            "runbook": display_path(self.runbook_path(Language.EN)),
            "clauses": [clause.id for clause in self.clauses],
        }


def display_path(path: Path) -> str:
    """Format a path for display, relative to the working folder if it is inside it."""
    return str(path.relative_to(WORKING_FOLDER) if path.is_relative_to(WORKING_FOLDER) else path)
