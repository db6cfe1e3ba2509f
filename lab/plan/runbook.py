"""Runbooks in Markdown, generated from the plan."""

import re
import shlex
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path

from lab.core.settings import LabSettings
from lab.core.site_servers import SiteServers
from lab.core.text import COMMA, local
from lab.core.timing import TimingProfile
from lab.plan import runbook_words as words
from lab.plan.catalogue import EmergencyPlan
from lab.plan.clause import Clause, ClauseKind, Language, ManualStepSimulation, Text
from lab.plan.commands import (
    CommandFormatter,
    drill_command_formatters,
    is_manual_play,
    list_playbook_tags_of_step,
    playbook_command,
    production_command_formatters,
    replica_command_formatters,
    site_command_formatters,
)
from lab.plan.letterhead import read_letterhead
from lab.plan.limits import Limits
from lab.plan.markdown import escape_name, escape_paragraphs, escape_sentence
from lab.plan.oracle_notes import HEADING, NOT_RUN, read_oracle_notes
from lab.plan.procedure import Procedure, display_path
from lab.plan.production import EXAMPLE, describe_replica_shape
from lab.plan.runbook_step import RunbookStep, format_code_block

BLANK = "\\_" * 16


@dataclass(frozen=True)
class Runbook:
    """The runbook of one procedure in one language.

    Attributes:
        on: Where the commands will be run. `servers` means the production servers in `inventory`.
            `replica` means the containers of `lab`, and `drill` means a training drill in `lab`.
        fault_titles: The Chinese title of each fault, by fault name.
        failover_limits: The site's limits for the failure of one database node.
        schema: The owner of the site's tables.
        servers: The servers of `inventory`, if that is a site's inventory/ and no description for `lab ready`.
    """

    catalogue: EmergencyPlan
    procedure: Procedure
    language: Language = Language.EN
    lab: LabSettings = field(default_factory=LabSettings)
    inventory: Path = EXAMPLE
    on: str = "servers"
    fault_titles: Mapping[str, str] = field(default_factory=dict)
    failover_limits: Limits = field(default_factory=Limits)
    schema: str = "HIS"
    servers: SiteServers = field(default_factory=SiteServers)

    def render_markdown(self, measured_times: str = "") -> str:
        """Return the whole runbook as Markdown text.

        `measured_times` is the English text for the last section, "Measured times". Without it, there is none.
        """
        title = "# " + self._translate(escape_sentence(f"{self.procedure.id}: " + self.procedure.title))
        bodies = (
            self._render_triggers_section(),
            self._render_roles_section(),
            self._render_steps_section(),
            self._render_verification_section(),
            self._render_rollback_section(),
        )
        parts = [title, self._render_letterhead()]
        parts += [f"## {self._translate(head)}\n\n{body}" for head, body in zip(words.HEADINGS, bodies, strict=True)]
        parts += self._render_oracle_notes()
        if measured_times:
            parts += [f"## {self._translate(words.MEASURED_TIMES)}", self._translate_times(measured_times)]
        return "\n\n".join(parts) + "\n"

    def render_pdf(self, measured_times: str = "") -> bytes:
        """Return the PDF for the server room. See `render_markdown`."""
        from lab.plan.paper.runbook_pdf import markdown_to_pdf  # noqa: PLC0415 - slow to import

        return markdown_to_pdf(self.render_markdown(measured_times), self.language)

    def _render_oracle_notes(self) -> list[str]:
        notes = [note.format_markdown() for note in read_oracle_notes().values() if self.procedure.id in note.runbooks]
        if not notes or self.on != "servers":  # the replica does not have these commands
            return []
        return [self._translate(block) for block in ("## " + HEADING, NOT_RUN, *notes)]

    def _translate(self, text: str) -> str:
        """Return a text in the runbook's language, with the site's values for `{failover_s}` and `{schema}`."""
        # RAC's timing, whatever the replica uses: staff must not give up on a cluster that is still waiting.
        failover_s = self.failover_limits.for_timing(TimingProfile.RAC).rto_s
        return local(text, self.language).replace("{failover_s}", f"{failover_s:g}").replace("{schema}", self.schema)

    def _render_letterhead(self) -> str:
        values = {name: escape_sentence(str(value or "")) or BLANK for name, value in read_letterhead()}
        return self._translate(words.HEAD.format(**values) + "\n" + words.DRAFT.format(BLANK))

    def _render_clause_bullets(self, kinds: Iterable[ClauseKind]) -> list[str]:
        clauses = [clause for clause in self.procedure.clauses if clause.kind in kinds and not clause.struck]
        return ["- " + self._translate(escape_sentence(f"{clause.id}: " + clause.text)) for clause in clauses]

    def _render_triggers_section(self) -> str:
        return "\n".join(self._render_clause_bullets((ClauseKind.TRIGGER, ClauseKind.LIMIT))) or self._translate(
            escape_paragraphs(self.procedure.occasion) or words.NO_TRIGGER
        )

    def _render_roles_section(self) -> str:
        roles = dict.fromkeys(clause.who for clause in self.procedure.clauses if clause.who != "automatic")
        names = escape_sentence(COMMA.join(self.catalogue.roles[role] for role in roles))
        return self._translate(names or words.UNATTENDED)

    def _render_steps_section(self) -> str:
        playbook = playbook_command(self.procedure, self.lab.name) if self.on == "replica" else ""
        kinds = (ClauseKind.STEP, ClauseKind.DUTY)
        clauses = [clause for clause in self.procedure.clauses if clause.kind in kinds or clause.hand]
        blocks: list[str] = [escape_paragraphs(self.procedure.first), self._explain_commands()]
        if playbook:
            blocks += [
                words.RUN_PLAYBOOK_NOTE,
                words.EXAMPLES if " -e " in playbook else "",
                format_code_block([playbook]),
            ]
        servers = list(self._command_formatters_by_server().values())
        for clause in clauses:
            heading = (clause.id, clause.text, self.catalogue.roles[clause.who])
            blocks.append(words.STEP.format(*map(escape_sentence, heading)))
            blocks += self._list_blocks_of_step(clause, playbook, servers)
        return "\n\n".join(self._translate(block) for block in blocks if block)

    def _explain_commands(self) -> str:
        """Return the paragraph that says where the commands are typed, and what their marks mean."""
        commands = []
        for clause in self.procedure.steps:
            commands += clause.list_commands(self._page)
        notes = [words.LEGEND] if any(clause.hand for clause in self.procedure.steps) else []
        if any(command.at for command in commands):
            notes.append(words.TARGET_NOTES[self.on].format(lab=self.lab.name, inventory=display_path(self.inventory)))
            if self.on == "servers":
                notes += [words.REHEARSED, *describe_replica_shape(self.inventory)]
        if self.on != "drill" and any(command.power for command in commands):
            notes.append(words.BMC)
        return Text(" ", "").join(notes)

    @property
    def _page(self) -> str:
        return "servers" if self.on == "servers" else "replica"

    def _command_formatters_by_server(self) -> Mapping[str, CommandFormatter]:
        if self.on == "servers" and self.servers:
            return site_command_formatters(self.servers)
        if self.on == "servers":
            return production_command_formatters(self.inventory, self.catalogue)
        return replica_command_formatters(self.lab) if self.on == "replica" else drill_command_formatters(self.lab)

    def _list_blocks_of_step(self, clause: Clause, playbook: str, servers: list[CommandFormatter]) -> list[str]:
        if clause.struck:
            return [escape_paragraphs(words.EXCLUDED_NOTE.format(why=clause.struck))]
        blocks = list(RunbookStep(clause, self._page, servers).format_blocks())
        if self.on == "drill" and clause.person is ManualStepSimulation.REPAIR:
            blocks.append(format_code_block([words.CALL]))
        if not clause.hand and not all(map(is_manual_play, self.procedure.list_plays_of_step(clause))):
            blocks.append(words.NO_HAND)
        if playbook and (tags := list_playbook_tags_of_step(self.procedure, clause)):
            blocks += [words.OR_PLAYBOOK, format_code_block([f"{playbook} --tags {shlex.quote(','.join(tags))}"])]
        return blocks

    def _render_verification_section(self) -> str:
        return "\n".join([*self._render_clause_bullets((ClauseKind.AUTOMATIC,)), f"- {self._translate(words.CONFIRM)}"])

    def _render_rollback_section(self) -> str:
        return self._translate(escape_paragraphs(self.procedure.back_out) or words.NO_BACK_OUT)

    def _translate_times(self, times: str) -> str:
        for name, title in self.fault_titles.items() if self.language is Language.ZH else ():
            parts = re.split(rf"(?<= ){re.escape(escape_name(name))}(?= [|]| then )", times)
            times = escape_name(title).zh.join(parts)
        return words.translate_measured_times_section(times, self.language)
