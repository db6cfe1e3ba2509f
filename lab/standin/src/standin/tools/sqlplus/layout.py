"""Rows as SQL*Plus prints them: a width for each column, numbers at the right, headings again on each page."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from decimal import ROUND_HALF_UP, Decimal, InvalidOperation
from itertools import zip_longest

from standin.interface import Column, Value
from standin.tools.sqlplus.settings import SetOptions
from standin.ttc.constants import OracleType

NUMBERS = {OracleType.NUMBER, OracleType.BINARY_INTEGER, OracleType.BINARY_FLOAT, OracleType.BINARY_DOUBLE}
BYTES = {OracleType.RAW, OracleType.LONG_RAW, OracleType.BLOB}
LONG = {OracleType.CLOB, OracleType.LONG, OracleType.LONG_RAW, OracleType.BLOB, OracleType.JSON}
UNKNOWN = 4000  # the size of a text that is computed
# Elements of Oracle's date formats, the longer ones first.
ELEMENTS = {
    "YYYY": "%Y", "RRRR": "%Y", "MONTH": "%B", "HH24": "%H", "HH12": "%I", "MON": "%b", "DAY": "%A", "YY": "%y",
    "RR": "%y", "MM": "%m", "DD": "%d", "HH": "%I", "MI": "%M", "SS": "%S", "AM": "%p", "PM": "%p", "DY": "%a",
}  # fmt: skip


@dataclass
class Format:
    """What COLUMN said of a column. width: 0 for its usual one; number: a format such as 999,990.99; new_value: the
    variable that gets its last value."""

    width: int = 0
    number: str = ""
    heading: str = ""
    hidden: bool = False
    new_value: str = ""


@dataclass(frozen=True)
class ColumnLayout:
    """One column as it is printed. dates: the session's NLS_DATE_FORMAT; fits: the width of its longest value, for
    texts whose size the stand-in does not know."""

    column: Column
    format: Format
    settings: SetOptions
    dates: str
    fits: int = 0

    @property
    def right(self) -> bool:
        """Whether its values stand at the right."""
        return self.column.oracle_type in NUMBERS

    @property
    def heading(self) -> str:
        """Its name, if nothing else was said."""
        return self.format.heading or self.column.name

    @property
    def width(self) -> int:
        """In places of a terminal."""
        kind, values = self.column.oracle_type, self.settings.values
        if self.format.width:
            width = self.format.width
        elif kind in NUMBERS:
            width = len(self.format.number) + 1 if self.format.number else max(values["numwidth"], len(self.heading))
        elif kind == OracleType.DATE:
            width = max(len(date("2026-12-20 00:00:00", self.dates)), len(self.heading))
        elif kind in LONG:
            width = values["long"]
        elif self.fits and self.column.size >= UNKNOWN:
            width = self.fits
        else:
            width = self.column.size * (2 if kind in BYTES else 1) or 75
        return min(width, values["linesize"])

    def title(self) -> str:
        """The heading, cut to the width."""
        return self._filled(self.heading[: self.width])

    def lines(self, value: Value) -> list[str]:
        """The value in as many lines as it takes, each as wide as the column."""
        text = self.text(value)
        if self.right and cells(text) > self.width:
            return ["#" * self.width]
        return [self._filled(part) for line in text.split("\n") for part in _folded(line, self.width)]

    def text(self, value: Value) -> str:
        """The value in words."""
        if not isinstance(value, bytes):
            return self.settings.null if value is None else "(...)"
        kind = self.column.oracle_type
        if kind in BYTES:
            return value.hex().upper()[: self.settings.values["long"]]
        text = value.decode(errors="replace")
        if kind in NUMBERS:
            return picture(text, self.format.number) if self.format.number else number(text, self.width)
        if kind == OracleType.DATE:
            return date(text, self.dates)
        return text[: self.settings.values["long"]] if kind in LONG else text

    def _filled(self, text: str) -> str:
        blanks = " " * (self.width - cells(text))
        return blanks + text if self.right else text + blanks


def table(shapes: Sequence[ColumnLayout], rows: Sequence[Sequence[Value]], settings: SetOptions) -> Iterator[str]:
    """The lines of a result. What does not fit beside the other columns stands below them."""
    groups, page, used = _across(shapes, settings), settings.values["pagesize"], 0
    for row in rows:
        block = [line for group in groups for line in _row([shapes[i].lines(row[i]) for i in group], group, shapes)]
        if settings.on["heading"] and page and (used == 0 or used + len(block) > page):
            yield ""
            for group in groups:
                yield settings.colsep.join(shapes[index].title() for index in group).rstrip()
                yield settings.colsep.join("-" * shapes[index].width for index in group)
            used = 1 + 2 * len(groups)
        yield from (settings.colsep.join(parts).rstrip() for parts in block)
        used += len(block)


def _row(cells_of: list[list[str]], group: Sequence[int], shapes: Sequence[ColumnLayout]) -> list[tuple[str, ...]]:
    """Values side by side; those that take fewer lines than others are followed by blanks."""
    blank = [" " * shapes[index].width for index in group]
    lines = zip_longest(*cells_of)
    return [tuple(part if part is not None else blank[at] for at, part in enumerate(line)) for line in lines]


def _across(shapes: Sequence[ColumnLayout], settings: SetOptions) -> list[list[int]]:
    """The numbers of the columns that stand side by side, line by line."""
    groups: list[list[int]] = []
    room = 0
    for index, shape in enumerate(shapes):
        needed = shape.width + (len(settings.colsep) if groups else 0)
        if needed > room or not groups:
            groups.append([])
            room, needed = settings.values["linesize"], shape.width
        groups[-1].append(index)
        room -= needed
    return groups


def longest(values: Iterable[object]) -> int:
    """The width of the longest text among the values."""
    return max((cells(one.decode(errors="replace")) for one in values if isinstance(one, bytes)), default=0)


def cells(text: str) -> int:
    """Places that a text takes on a terminal: a Chinese character takes two."""
    return sum(2 if unicodedata.east_asian_width(one) in "WF" else 1 for one in text)


def _folded(line: str, width: int) -> Iterator[str]:
    part, used = "", 0
    for one in line:
        if used + cells(one) > width:
            yield part
            part, used = "", 0
        part, used = part + one, used + cells(one)
    yield part


def number(text: str, width: int) -> str:
    """Without the zero before the point, and rounded to the width."""
    short = re.sub(r"^(-?)0(?=\.)", r"\1", text)
    if len(short) <= width or "E" in short:
        return short
    whole = len(short.partition(".")[0])
    if "." in short and whole <= width:
        places = max(width - whole - 1, 0)
        rounded = Decimal(text).quantize(Decimal(1).scaleb(-places), ROUND_HALF_UP)
        return re.sub(r"^(-?)0(?=\.)", r"\1", f"{rounded.normalize():f}")
    digits = width - 6 - text.startswith("-")
    return f"{Decimal(text):.{max(digits, 0)}E}"


def picture(text: str, form: str) -> str:
    """A number by a format of 9, 0, comma, point and $. Signs of # where it does not fit."""
    whole, _, fraction = form.upper().partition(".")
    try:
        value = Decimal(text).quantize(Decimal(1).scaleb(-len(fraction)), ROUND_HALF_UP)
    except InvalidOperation:
        return text
    digits = [one for one in whole if one in "90"]
    least = len(digits) - digits.index("0") if "0" in digits else 0
    before, _, after = f"{abs(value):f}".partition(".")
    before = (before.lstrip("0") or ("" if fraction else "0")).rjust(least, "0")
    if len(before) > len(digits):
        return "#" * (len(form) + 1)
    if "," in whole:
        before = re.sub(r"(?<=\d)(?=(\d{3})+$)", ",", before)
    return ("-" if value < 0 else "") + ("$" if "$" in whole else "") + before + (f".{after}" if fraction else "")


def date(text: str, form: str) -> str:
    """A DATE by an NLS_DATE_FORMAT; as it came where that has elements that are not known here."""
    pattern = re.sub("|".join(ELEMENTS), lambda match: ELEMENTS[match[0]], form.upper())
    try:
        return datetime.strptime(text, "%Y-%m-%d %H:%M:%S").strftime(pattern).upper()
    except ValueError:
        return text
