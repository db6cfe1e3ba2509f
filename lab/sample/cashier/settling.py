"""What the information centre decides about an invoice that the import cannot match by itself."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Mapping

from lab.core.errors import BadInput
from lab.sample.cashier.typed_numbers import clean_identifier

Decisions = Mapping[str, str]  # a subject of CHOICES -> its value
NONE = "none"
CHOICES = {
    "card": r".{1,16}",
    "prescription": r"none|[0-9]{1,12}",
    "examination": r"none|[0-9]{1,12}(,[0-9]{1,12})*",
    "insurance": r"unchecked",
    "number": r"[0-9]{1,12}",
    "refund": r"twice",
}
USAGE = (
    "Use card=CARD or none, prescription=ID or none, examination=ID,ID… or none, insurance=unchecked, number=NUMBER, "
    "or refund=twice"
)


class ImportConflict(Exception):
    """A PC's record contradicts the main database, and is not imported. A person must decide.

    `choices` are the decisions that would settle it, such as `card=CARD`.
    """

    def __init__(self, why: str, *choices: str) -> None:
        super().__init__(why)
        self.choices = choices


def parse_decisions(options: Iterable[tuple[int, str]]) -> dict[int, Decisions]:
    """Group the values of `--settle` by invoice number. Raises BadInput for an unknown or contradictory one."""
    decisions: dict[int, dict[str, str]] = defaultdict(dict)
    for invoice_no, text in options:
        subject, _, value = clean_identifier(text).lower().partition("=")
        if subject not in CHOICES or not re.fullmatch(CHOICES[subject], value):
            raise BadInput(f"--settle {invoice_no} cannot take {text!r}", todo=USAGE)
        if decisions[invoice_no].setdefault(subject, value) != value:
            raise BadInput(f"--settle {invoice_no} has two values for {subject}", todo="Give one")
    return dict(decisions)
