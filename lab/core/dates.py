"""Dates as people write them."""

from __future__ import annotations

import datetime
import re
import unicodedata
from contextlib import suppress
from typing import Annotated

from pydantic import BeforeValidator

from lab.core.text import _

# Of a date's three parts, with spaces between them.
ORDERS = ("%Y %m %d", "%d %m %Y", "%m %d %Y", "%d %B %Y", "%d %b %Y", "%B %d %Y", "%b %d %Y")
MIDNIGHT = re.compile(r"[T ]0?0:00(:00)?$")  # as a spreadsheet adds it
SEPARATOR = re.compile(
    r"(?<=\d)(?:st|nd|rd|th)\b|[-/.,\u5e74\u6708\u65e5\u53f7]"
)  # the Chinese for year, month and day


def _read_date(value: object) -> object:
    """Convert a text to a date. Raise ValueError unless it can mean exactly one day."""
    if not isinstance(value, str):
        return value
    text = MIDNIGHT.sub("", unicodedata.normalize("NFKC", value).strip())
    text = re.sub(r"^(\d{4})(\d\d)(\d\d)$", r"\1 \2 \3", text)
    parts = " ".join(SEPARATOR.sub(" ", text).split())
    days = set()
    for order in ORDERS:
        with suppress(ValueError):
            days.add(datetime.datetime.strptime(parts, order).date())
    if not days:
        raise ValueError(_("{!r} is not a date. Write e.g. 2027-01-31").format(value[:40]))
    if len(days) > 1:
        raise ValueError(_("{!r} may be {} or {}. Write one of these").format(value, *sorted(days)))
    return days.pop()


Date = Annotated[datetime.date, BeforeValidator(_read_date)]
