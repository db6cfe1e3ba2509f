"""The notes "On RAC / Data Guard", which the drills' debriefings, the runbooks and the reference share."""

from functools import cache
from pathlib import Path

from pydantic import Field

from lab.core.text import COMMA, NEWLINE, SEMICOLON, Text, _, labelled
from lab.core.yamlfile import BilingualText, StrictYamlModel, read_and_validate_yaml
from lab.plan.runbook_words import DESTROYS

HEADING = _("On RAC / Data Guard")
NOT_RUN = _(
    "Based on Oracle's manuals, and not run here. Check each command against the manual of your release: "
    "11g has short options such as `-d`, and no `VALIDATE DATABASE`."
)


class OracleNote(StrictYamlModel):
    """How one kind of fault shows on Oracle RAC or Data Guard, and how it is repaired there.

    Attributes:
        runbooks: The procedures whose runbooks include the note.
        find: The commands that find the fault. They change nothing.
        commands: The commands that belong to `repair`.
        destructive: Whether one of these deletes data, or cannot be undone.
        differs: Where Oracle's product behaves differently from the replica.
        sources: The titles of the sections, by Oracle's manual.
    """

    title: BilingualText
    runbooks: list[str] = []
    signs: BilingualText
    find: list[str] = Field(min_length=1)
    repair: BilingualText
    commands: list[str] = Field(min_length=1)
    destructive: bool = False
    differs: BilingualText
    sources: dict[str, list[str]] = Field(min_length=1)

    def format_lines(self) -> list[str]:
        """Return the note as indented lines for a terminal."""
        lines: list[str] = ["  " + self.title]
        for text, commands in self._list_paragraphs():
            lines += ["    " + text, *(f"      `{command}`" for command in commands)]
        return lines

    def format_markdown(self) -> Text:
        """Return the note as Markdown, below a heading of the third level."""
        blocks: list[str] = ["### " + self.title]
        for text, commands in self._list_paragraphs():
            if self.destructive and commands == self.commands:
                blocks.append(DESTROYS)
            blocks += [text, "\n".join(["```text", *commands, "```"])] if commands else [text]
        return (NEWLINE + NEWLINE).join(blocks)

    def _list_paragraphs(self) -> list[tuple[Text, list[str]]]:
        sources = (
            _("{} ({})").format(manual, COMMA.join(f"`{section}`" for section in sections))
            for manual, sections in self.sources.items()
        )
        return [
            (labelled(_("How it shows"), self.signs), self.find),
            (labelled(_("How to repair it"), self.repair), self.commands),
            (labelled(_("What is different"), self.differs), []),
            (labelled(_("Oracle's manuals"), SEMICOLON.join(sources)), []),
        ]


@cache
def read_oracle_notes() -> dict[str, OracleNote]:
    """Load the notes from oracle_notes.yml, and return them by name."""
    return read_and_validate_yaml(Path(__file__).with_suffix(".yml"), dict[str, OracleNote])
