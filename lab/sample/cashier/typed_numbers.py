"""Numbers as people type them: with a Chinese input method's full-width characters, in groups, without leading zeros.

Text that could mean two numbers, such as `1,20`, is refused and never guessed.
"""

from __future__ import annotations

import re
from collections.abc import Iterable

from lab.sample.cashier.reference_data import Employee

HALF_WIDTH = {code: code - 0xFEE0 for code in range(0xFF01, 0xFF5F)} | {0x3000: " ", 0x3002: ".", 0xFFE5: "¥"}
WHOLE = r"(?:[1-9][0-9]{0,2}(?:[, ][0-9]{3})+|[0-9]+)"
AMOUNT = rf"{WHOLE}(?:\.[0-9]*)?|\.[0-9]+"


def to_half_width(text: str) -> str:
    """Replace full-width letters, digits and signs with those of ASCII, and strip the text."""
    return text.translate(HALF_WIDTH).strip()


def clean_identifier(text: str) -> str:
    """Return the number of a card, a form or a code in half-width, and without spaces or invisible characters."""
    return "".join(filter(str.isprintable, to_half_width(text))).replace(" ", "")


def clean_check_code(text: str) -> str:
    """Return a code that was read from paper in small letters, and without its hyphens."""
    return clean_identifier(text).replace("-", "").lower()


def clean_amount(text: str) -> str:
    """Return an amount in yuan as a plain decimal number. Raises ValueError if it is none."""
    return _remove_separators(AMOUNT, to_half_width(text).removeprefix("¥").removesuffix("\u5143").strip())


def clean_balance(text: str) -> str:
    """Return an amount that may be negative as a plain decimal number. Raises ValueError if it is none."""
    typed = to_half_width(text)
    return f"-{clean_amount(typed[1:])}" if typed.startswith("-") else clean_amount(typed)


def clean_quantity(text: str) -> str:
    """Return a whole number as plain digits. Raises ValueError if it is none."""
    return _remove_separators(WHOLE, to_half_width(text))


def clean_serial_number(text: str) -> str:
    """Return an invoice number or an id as plain digits; spaces may stand anywhere. Raises ValueError if it is none."""
    return clean_quantity(clean_identifier(text))


def is_same_identifier(first: str, second: str) -> bool:
    """Compare two typed numbers, ignoring spaces, the case of letters and leading zeros."""
    return clean_identifier(first).upper().lstrip("0") == clean_identifier(second).upper().lstrip("0")


def find_employee(employees: Iterable[Employee], staff_no: str) -> Employee | None:
    """Return the employee with this typed staff number. If several fit, only the exact number finds one."""
    matches = [employee for employee in employees if staff_no and is_same_identifier(employee.staff_no, staff_no)]
    if len(matches) > 1:
        matches = [employee for employee in matches if employee.staff_no == clean_identifier(staff_no)]
    return matches[0] if matches else None


def _remove_separators(pattern: str, text: str) -> str:
    if not re.fullmatch(pattern, text):
        raise ValueError(text)
    return re.sub("[, ]", "", text)
