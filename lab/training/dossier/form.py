"""A form as plain content, which is laid out both as a Word file and as pages of the PDF."""

import io
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from PIL import Image, ImageOps
from reportlab.graphics.barcode import qrencoder

from lab.core.text import Text, _, local
from lab.training.dossier.exercise import ExerciseAuditFormData
from lab.training.dossier.words import format_message, join_unique, split_row_into_cells

MAX_ROW_LINES = 15
QR_MM = 45
UNPRINTABLE = re.compile("[\x00-\x08\x0b-\x1f\x7f\ud800-\udfff\ufffe\uffff]")


@dataclass(frozen=True)
class Heading:
    """A heading, kept on the same page as the next block."""

    text: str


@dataclass(frozen=True)
class FormTable:
    """A table in a printed form.

    Attributes:
        widths: The column widths, in per cent.
        head: The header row, repeated on every page. If it is empty, the first column contains labels.
    """

    widths: Sequence[int]
    rows: Sequence[Sequence[str]]
    head: Sequence[str] = ()

    @property
    def rows_split_for_pages(self) -> Iterator[Sequence[str]]:
        """The table's rows, prepared for printing.

        A row with more than MAX_ROW_LINES lines of text is split, so that it can continue on the next page.
        """
        for row in self.rows:
            lines = [to_printable_text(cell).split("\n") for cell in row]
            for first in range(0, max(map(len, lines)), MAX_ROW_LINES):
                label, *rest = ("\n".join(cell[first : first + MAX_ROW_LINES]) for cell in lines)
                yield to_printable_text(_("{} (continued)").format(row[0])) if first else label, *rest


@dataclass(frozen=True)
class QrCode:
    """A QR code for a URL."""

    address: str

    def png(self) -> io.BytesIO:
        """Render the QR code as a black-on-white PNG with a margin."""
        code, stream = qrencoder.QRCode(None, qrencoder.QRErrorCorrectLevel.M), io.BytesIO()
        code.addData(self.address)
        code.make()
        side = len(code.modules)
        image = Image.frombytes("L", (side, side), bytes(0 if dark else 255 for row in code.modules for dark in row))
        ImageOps.scale(ImageOps.expand(image, 4, 255), 12, Image.Resampling.NEAREST).save(stream, "PNG")
        stream.seek(0)
        return stream


Block = str | Heading | FormTable | QrCode


@dataclass(frozen=True)
class PrintableDocument:
    """The content of one printable document.

    Its title is `name`. If `name` is empty, the title is looked up by the two-digit form `number`.
    """

    number: str
    blocks: Sequence[Block]
    name: str = ""

    @property
    def title(self) -> str:
        """The title that is printed at the top of the form.

        It is `name`, if set. Otherwise it is the form's number and standard title. The cover has no number.
        """
        if self.name:
            return self.name
        return f"{self.number} " + format_message(f"form.{self.number}") if int(self.number) else _("Exercise dossier")


def form_docx_file_name(number: str) -> str:
    """Return the name of a form's Word file, in the reader's language."""
    return f"{number}-{local(format_message(f'form.{number}')).lower().replace(' ', '-')}.docx"


def to_printable_text(text: str) -> str:
    """Translate a text, and remove the control characters that XML forbids."""
    return UNPRINTABLE.sub("", local(text))


def build_label_value_table(names: Text, *values: str) -> FormTable:
    """Build a two-column table of field names and values.

    `names` is separated by `|`. If there are more names than values, the remaining cells stay empty.
    """
    labels = split_row_into_cells(names)
    return FormTable((24, 76), [*zip(labels, [*values, *[""] * (len(labels) - len(values))], strict=True)])


def build_table(
    columns: Text, widths: Sequence[int], rows: Iterable[Sequence[object]], blank_rows: int = 0
) -> FormTable:
    """Build a table for a form. `columns` contains the column titles, separated by `|`.

    Short rows are filled with empty cells. `blank_rows` is the number of empty rows to add for handwriting.
    """
    every = [*rows, *[()] * blank_rows]
    return FormTable(
        widths, [[*map(str, row), *[""] * (len(widths) - len(row))] for row in every], split_row_into_cells(columns)
    )


def build_overview_section(form_data: ExerciseAuditFormData) -> list[Block]:
    """Build the heading and table that state an exercise's time, place, purpose, scenario and departments.

    Several audit forms (GB/T 38645-2020, annex A) begin with this section.
    """
    details, procedures = form_data.details, join_unique(procedure.title for procedure in form_data.procedures)
    scenario = (
        _("{} runs: {}").format(len(form_data.summaries), procedures)
        if form_data.summaries[1:]
        else form_data.summaries[0].title
    )
    kind = format_message("kind.whole" if form_data.has_staff_or_many_procedures else "kind.single")
    departments = join_unique(person.department for person in form_data.participants)
    values = (
        form_data.time_range_text,
        details.place,
        format_message("purpose"),
        scenario,
        kind,
        details.department,
        departments,
    )
    return [Heading(_("Overview")), build_label_value_table(format_message("overview.fields"), *values)]


def build_signature_table(roles: Text) -> FormTable:
    """Build a table in which people sign a printed form, with one row for each role.

    `roles` contains the role names separated by `|`, such as `Prepared by|Approved by`.
    """
    return build_table(
        _("Role|Name|Signature|Date"), (24, 24, 30, 22), [(role,) for role in split_row_into_cells(roles)]
    )
