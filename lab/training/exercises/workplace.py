"""What an exercise needs to know of a department's desk."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from lab.core.errors import BadInput
from lab.core.plugins import Plugin
from lab.core.text import Text
from lab.plan.areas import Area
from lab.replica.site.site import Site

Values = dict[str, Any]
Carry = Callable[[str, Values], Awaitable[Values]]  # operation, request -> answer; raises StepFailed


@dataclass(frozen=True)
class WaitingPatient:
    """A simulated patient. number: counts the patients of one desk."""

    number: int
    name: str
    sex: str
    complaint: str


@dataclass(frozen=True)
class Errand:
    """What a patient needs at a desk. step: the title of the form on the desk's page. fields: its labels, and what the
    patient's papers say. path, body: the request that serves the patient; a look-up has no body."""

    step: str
    fields: Sequence[tuple[str, object]]
    path: str
    body: Values | None


class Workplace(Protocol):
    """One department's desk in the hospital's application."""

    @property
    def page(self) -> str:
        """The path of its page."""

    @property
    def area(self) -> Area:
        """Whose application server it uses."""

    @property
    def task(self) -> Text:
        """What its patients come for."""

    def reads(self, path: str) -> bool:
        """Whether its page loads or looks up this path."""

    def operation(self, path: str) -> str | None:
        """The operation that its page posts to this path, if it does."""

    def lists(self, url: str) -> Values:
        """Staff, schedules and catalogues, from the application at this URL. Raises httpx.HTTPError."""

    async def errand(self, patient: WaitingPatient, lists: Values, carry: Carry) -> Errand:
        """Take the patient through the desks before this one. Raises StepFailed."""


@dataclass(frozen=True)
class ExercisesPlugin(Plugin):
    """A site's desks by department, and the department or role that gets each prepared inject."""

    module = "exercises"
    workplaces: Mapping[str, Workplace]
    injects: Mapping[str, str]


def workplaces(site: Site) -> Mapping[str, Workplace]:
    """By department. Raises BadInput for a hospital whose application has no pages that the lab knows."""
    desks = site.plugin(ExercisesPlugin({}, {})).workplaces
    if not desks:
        what = Text("An exercise needs the sample hospital's desk pages", "全院演练需要使用示例医院的窗口页面")
        raise BadInput(what, where=str(site.folder), todo=Text("Leave out --site", "请去掉 --site"))
    return desks
