"""A runbook on paper: numbered commands, boxes to tick, and the guarantees on a last page."""

import re
from dataclasses import dataclass, field, replace
from itertools import takewhile

from lab.core.text import Language, _, local
from lab.plan import runbook_words as words
from lab.plan.clause import CLAUSE_ID
from lab.plan.markdown import unescape
from lab.plan.paper.lines import CODE_FONT, Line, Style, choose_fonts, fits_as_code, wrap_text
from lab.plan.paper.sheet import GREY, PdfBuilder
from lab.plan.paper.shell_lines import split_commands

BOLD = "Helvetica-Bold"
BLOCK = re.compile(r"(```.*?\n```|.+?)(?:\n\n|\Z)", re.DOTALL)  # a site's command may contain an empty line
CELL = re.compile(r"((?:\\.|[^|])+)\|")
BODY = Style()
HEADINGS = {"#": Style(BOLD, 17), "##": Style(BOLD, 14, 10), "###": Style(BOLD, 12, 12)}
WARNING = Style(BOLD, colour="white", background="black")  # it must stand out in black and white too
COMMAND = Style(background=GREY, has_bar=True, space_before=3)
HOW_TO_TYPE = _(
    "Each grey field is one command; do not type its lines that begin with `#`. Where a line ends with `\\`, type that "
    "too, press Enter, and go on with the next line. Type spaces only where they are printed, also before `\\`. "
    "In a Windows terminal, join the lines instead, without the `\\`. Tick each box when it is done."
)
GUARANTEES = _("For the author of the scripts: what each command must guarantee")
FROM_COMMAND = _("{}, from command {}")


def markdown_to_pdf(text: str, language: Language) -> bytes:
    """Render a runbook's Markdown as a PDF. Blocks must be separated by empty lines."""
    title = unescape(text.partition("\n")[0].removeprefix("# "))
    sheet = PdfBuilder(title, language, footer_size=BODY.size, table_size=BODY.size)
    layout = _RunbookLayout(sheet)
    blocks = BLOCK.findall(text.strip())
    first_section = f"## {words.HEADINGS[0].in_(language)}"
    for number, block in enumerate(blocks, 1):
        if block == first_section and "```" in text:
            layout.add_text(HOW_TO_TYPE, BODY)
        layout.add_block(block, list(takewhile(lambda later: not later.startswith("#"), blocks[number:])))
    layout.add_guarantees()
    return sheet.render_pdf()


@dataclass
class _RunbookLayout:
    sheet: PdfBuilder
    step: str = ""
    next_command: int = 1
    guarantees: list[tuple[str, str]] = field(default_factory=list)  # where each applies, and its text

    def add_block(self, block: str, rest_of_section: list[str]) -> None:
        marks, _space, title = block.partition(" ")
        guarantee = self._get_label("guarantee")
        following = next((later for later in rest_of_section if not later.startswith(guarantee)), "")
        if block.startswith("```"):
            # A condition ends with a colon. The commands to choose from stay on one page, below their warning.
            self._add_commands("\n".join(block.splitlines()[1:-1]), keep_with_next=following.endswith((":", "：")))
        elif block.startswith(guarantee):
            has_command = any(later.startswith("```") for later in rest_of_section)
            place = FROM_COMMAND.format(self.step, self.next_command) if has_command else self.step
            self.guarantees.append((place, block.removeprefix(guarantee)))
        elif block.startswith("**"):
            self.add_text(block.removeprefix("**").removesuffix("**"), WARNING, keep_with_next=True)
        elif marks == "|":
            rows = [CELL.findall(line) for line in block.splitlines() if not line.startswith("|-")]
            self.sheet.add_table([[*map(unescape, row)] for row in rows])
        elif marks in HEADINGS:
            self.step = title.replace("：", ":").partition(":")[0]
            is_step = marks == "###" and bool(CLAUSE_ID.match(self.step))
            self.add_text(title, HEADINGS[marks], has_box=is_step, keep_with_next=bool(following) or not is_step)
        else:
            planned_stop = [text.in_(self.sheet.language) for text in words.PLANNED_STOP.values()]
            is_action = block.startswith((self._get_label("check"), self._get_label("by_hand"), *planned_stop))
            # A condition stays on the page of its command, and is nearer to it than to the command before.
            leads_on = following.startswith(("```", "**"))
            style = replace(BODY, space_before=9) if leads_on else BODY
            self.add_text(block, style, has_box=is_action, keep_with_next=leads_on)

    def add_text(self, text: str, style: Style, *, has_box: bool = False, keep_with_next: bool = False) -> None:
        lines = []
        for line in local(text, self.sheet.language).splitlines():
            lines += wrap_text(unescape(line).expandtabs(), style)
        self._add_lines(lines, has_box=has_box, keep_with_next=keep_with_next)

    def add_guarantees(self) -> None:
        if not self.guarantees:
            return
        self.sheet.new_page()
        self.add_text(GUARANTEES, HEADINGS["##"])
        for place, guarantee in self.guarantees:
            self.add_text(place, Style(BOLD), keep_with_next=True)
            self.add_text(guarantee, replace(BODY, space_before=0))

    def _add_commands(self, script: str, *, keep_with_next: bool) -> None:
        """Add the commands of one block, on one page. Remarks go above each, as comments that are safe to paste."""
        commands = split_commands(script)
        for command in commands:
            lines = wrap_text(f"{self.next_command}. {command.comment}", COMMAND, prefix="# ")
            lines += [Line(choose_fonts(text, CODE_FONT), COMMAND) for text in command.break_lines(fits_as_code)]
            self._add_lines(lines, has_box=True, keep_with_next=keep_with_next or command is not commands[-1])
            self.next_command += 1

    def _add_lines(self, lines: list[Line], *, has_box: bool, keep_with_next: bool) -> None:
        if lines:
            lines[0].has_box = has_box
            lines[0].spaceBefore = lines[0].look.space_before
            lines[-1].keepWithNext = keep_with_next
            self.sheet.add_flowables(lines)

    def _get_label(self, kind: str) -> str:
        return words.INSTRUCTIONS[kind].in_(self.sheet.language).format("")
