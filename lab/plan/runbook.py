"""A procedure's runbook: what a person reads at night, made from the plan so that it never differs from it, and in one
language alone."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from lab.core.settings import LabSettings
from lab.core.text import COMMA
from lab.plan import runbook_words as words
from lab.plan.catalogue import Catalogue
from lab.plan.clause import Clause, Hand, Kind, Language, SimulatedAction, Text
from lab.plan.commands import Servers, in_a_drill, playbook_command, real_servers, replica, step_tag
from lab.plan.letterhead import read_letterhead
from lab.plan.procedure import Procedure, shown
from lab.plan.production import EXAMPLE


@dataclass(frozen=True)
class Runbook:
    """One procedure for readers of one language. on: whether its commands are for the real servers of `inventory`, for
    the replica `lab`, or for a trainee in a drill there. fault_titles: each fault's Chinese title, by its name."""

    catalogue: Catalogue
    procedure: Procedure
    language: Language = Language.EN
    lab: LabSettings = field(default_factory=LabSettings)
    inventory: Path = EXAMPLE
    on: str = "servers"
    fault_titles: Mapping[str, str] = field(default_factory=dict)

    def text(self, measured: str = "") -> str:
        """The Markdown. measured: the English text below "Measured times"; without it the file's in docs is kept."""
        title = f"# {self.procedure.id}: {self._say(self.procedure.title)}"
        bodies = (self._triggers(), self._who(), self._steps(), self._check(), self._back_out(), self._times(measured))
        parts = [title, self._head()]
        parts += [f"## {self._say(head)}\n\n{body}" for head, body in zip(words.HEADINGS, bodies, strict=True)]
        return "\n\n".join(parts) + "\n"

    def _say(self, text: Text) -> str:
        return text.in_(self.language)

    def _head(self) -> str:
        known = {name: value or "\\_" * 16 for name, value in read_letterhead()}
        return self._say(words.HEAD.format(**known))

    def _bullets(self, kinds: Iterable[Kind]) -> list[str]:
        clauses = [clause for clause in self.procedure.clauses if clause.kind in kinds and not clause.struck]
        return [f"- {clause.id}: {self._say(clause.text)}" for clause in clauses]

    def _triggers(self) -> str:
        return "\n".join(self._bullets((Kind.TRIGGER, Kind.LIMIT))) or self._say(words.NO_TRIGGER)

    def _who(self) -> str:
        roles = dict.fromkeys(clause.who for clause in self.procedure.clauses if clause.who != "automatic")
        return self._say(COMMA.join(self.catalogue.roles[role] for role in roles) or words.UNATTENDED)

    def _steps(self) -> str:
        playbook = playbook_command(self.procedure, self.lab.name) if self.on == "replica" else ""
        clauses = [clause for clause in self.procedure.clauses if clause.kind in (Kind.STEP, Kind.DUTY)]
        servers, hands = self._servers(), [hand for clause in clauses for hand in clause.hand if hand.at]
        notes = [
            self.procedure.first,
            *([words.PLACES[self.on].format(lab=self.lab.name, inventory=shown(self.inventory))] if hands else []),
        ]
        notes += [words.EXAMPLES] if "failed_server" in playbook_command(self.procedure, self.lab.name) else []
        notes += [words.BMC] if self.on != "drill" and any(hand.power for hand in hands) else []
        whole = [self._say(words.WHOLE), _block([playbook])] if playbook else []
        return "\n\n".join(
            [
                *map(self._say, filter(None, notes)),
                *whole,
                *(self._step(clause, playbook, servers) for clause in clauses),
            ]
        )

    def _servers(self) -> Servers:
        if self.on == "servers":
            return real_servers(self.inventory)
        return replica(self.lab) if self.on == "replica" else in_a_drill(self.lab)

    def _step(self, clause: Clause, playbook: str, servers: Servers) -> str:
        heading = self._say(words.STEP.format(clause.id, clause.text, self.catalogue.roles[clause.who]))
        if clause.struck:
            return f"{heading}\n\n{self._say(words.STRUCK).format(why=clause.struck)}"
        lines = [line for hand in clause.hand for line in self._typed(hand, servers) if line]
        if self.on == "drill" and clause.person is SimulatedAction.REPAIR:
            lines.append(self._say(words.CALL))
        if playbook and (tag := step_tag(self.procedure, clause)):
            lines += [f"# {self._say(words.OR_PLAYBOOK)}", f"{playbook} --tags {tag}"]
        if self.on == "servers" and any(hand.run.startswith("expdp ") for hand in clause.hand):
            heading += f"\n\n{self._say(words.EXPORT)}"
        return f"{heading}\n\n{_block(lines)}" if lines else heading

    def _typed(self, hand: Hand, servers: Servers) -> list[str]:
        if not hand.at:
            return [f"# {self._say(words.WHERE[hand.where])}", hand.run]
        return [servers[name].does(hand) for name in hand.at if name in servers]

    def _check(self) -> str:
        return "\n".join([*self._bullets((Kind.AUTOMATIC,)), f"- {self._say(words.CONFIRM)}"])

    def _back_out(self) -> str:
        return self._say(self.procedure.back_out) or self._say(words.NO_BACK_OUT)

    def _times(self, measured: str) -> str:
        if not self.procedure.steps:
            return self._say(words.NO_OWN_TIMES)
        kept = measured or _kept(self.procedure.runbook(Language.EN))
        for name, title in self.fault_titles.items() if self.language is Language.ZH else ():
            kept = re.sub(rf"(?<= ){name}(?= )", title, kept)
        return words.in_language(kept, self.language) if kept else self._say(words.NOT_MEASURED)


def _block(lines: Iterable[str]) -> str:
    return "\n".join(["```sh", *lines, "```"])


def _kept(existing: Path) -> str:
    text = existing.read_text(encoding="utf-8") if existing.is_file() else ""
    section = re.search(rf"^## {words.HEADINGS[-1].en}\n+(.*)\Z", text, re.DOTALL | re.MULTILINE)
    return section.group(1).strip() if section and section.group(1).strip() != words.NOT_MEASURED.en else ""
