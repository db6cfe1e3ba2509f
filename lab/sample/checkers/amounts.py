"""Money as it is stored in a run: decimal strings, compared to the cent and never as floats."""

from __future__ import annotations

from decimal import Decimal, InvalidOperation
from typing import Any

from lab.core.errors import CannotJudge
from lab.core.text import Text


def amount(value: Any) -> Decimal:
    """The exact amount in yuan. Raises CannotJudge for a float (already inexact) or anything that is no amount."""
    if isinstance(value, float) or value is None:
        raise CannotJudge(
            Text(f"{value!r} is not an exact amount", f"{value!r} 不是精确金额"),
            todo=Text("Money is stored as decimal strings", "金额应存为十进制字符串"),
        )
    try:
        return Decimal(str(value))
    except InvalidOperation:
        raise CannotJudge(Text(f"{value!r} is not an amount", f"{value!r} 不是金额")) from None
