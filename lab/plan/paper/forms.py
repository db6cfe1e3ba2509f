"""Which paper forms a department needs, and their numbers."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from lab.core.errors import BadInput
from lab.core.text import _
from lab.plan.clause import Text

MAX_HOURS = 72


@dataclass(frozen=True)
class PaperFormTable:
    """The table on a half-page paper form.

    Attributes:
        columns: The relative width of each column, by heading.
        lines: The number of blank rows.
        closing: The labels of the fields below the table.
        note: A text in small print at the bottom of the form.
    """

    columns: Mapping[Text, int]
    lines: int
    closing: tuple[Text, ...]
    note: Text


@dataclass(frozen=True)
class PaperForm:
    """A kind of paper form that staff fill in during an outage.

    Attributes:
        prefix: The start of the form's serial numbers. Each kind of form has a different prefix.
        per_hour: How many copies of the form are used in a busy hour.
    """

    prefix: str
    title: Text
    fields: tuple[Text, ...]
    per_hour: int
    grid: PaperFormTable | None = None

    @property
    def forms_per_page(self) -> int:
        """The number of forms on an A4 page."""
        return 2 if self.grid else 4


Forms = Mapping[str, Sequence[PaperForm]]  # department -> what it fills in


def generate_form_serial_numbers(
    form: PaperForm, department: str, outage_hours: int, first_serial: int = 1, *, forms: Forms
) -> list[str]:
    """Return one serial number for each copy of a paper form that a department needs during an outage.

    `outage_hours` is the length of the outage, and the numbering starts at `first_serial`. Raises BadInput if one of
    these two values is out of range.
    """
    if not 1 <= outage_hours <= MAX_HOURS or first_serial < 1:
        message = _("A pack cannot be for {} hours from number {}").format(outage_hours, first_serial)
        raise BadInput(message, todo=_("Use 1 to {} hours, from number 1 or later").format(MAX_HOURS))
    department_number = list(forms).index(department) + 1
    return [
        f"{form.prefix}{department_number:02d}{number:06d}"
        for number in range(first_serial, first_serial + form.per_hour * outage_hours)
    ]
