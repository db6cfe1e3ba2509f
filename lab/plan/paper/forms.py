"""Which paper forms a department needs, and their numbers."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from lab.core.errors import BadInput
from lab.plan.clause import Text

MOST_HOURS = 72


@dataclass(frozen=True)
class Grid:
    """The body of a half-page form. columns: heading and relative width; lines: how many are left to fill in; closing:
    fields below them; note: small print."""

    columns: Mapping[Text, int]
    lines: int
    closing: tuple[Text, ...]
    note: Text


@dataclass(frozen=True)
class PaperForm:
    """A kind of form. prefix: of its numbers, unique. fields: what is filled in by hand. per_hour: used in a busy
    hour."""

    prefix: str
    title: Text
    fields: tuple[Text, ...]
    per_hour: int
    grid: Grid | None = None

    @property
    def per_page(self) -> int:
        """How many fit on A4."""
        return 2 if self.grid else 4


Forms = Mapping[str, Sequence[PaperForm]]  # department -> what it fills in


def numbers(form: PaperForm, department: str, hours: int, first: int = 1, *, forms: Forms) -> list[str]:
    """Pre-assigned numbers for so many hours: form, department, number; no two forms of the hospital have the same one.
    Raises BadInput for hours or a start out of range."""
    if not 1 <= hours <= MOST_HOURS or first < 1:
        what = Text("A pack cannot be for {} hours from number {}", "无法生成 {} 小时、从 {} 号起的手工单").format(
            hours, first
        )
        raise BadInput(
            what,
            todo=Text("Use 1 to {} hours, from number 1 or later", "小时数须为 1 至 {}，起始号至少为 1").format(
                MOST_HOURS
            ),
        )
    place = list(forms).index(department) + 1
    return [f"{form.prefix}{place:02d}{number:06d}" for number in range(first, first + form.per_hour * hours)]
