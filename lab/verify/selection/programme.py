"""The rehearsals that `lab verify` is to run for a change."""

from collections.abc import Sequence
from dataclasses import dataclass

from lab.rehearsal.suites.marks import Rehearsal

RUN_S, OVERHEAD_S = 40, 240  # on two cores: one run; building, warming up, changing and removing the replica


@dataclass(frozen=True)
class RehearsalPlan:
    """The rehearsals to run without the change and with it.

    Attributes:
        scenarios: The rehearsals that the change can affect. Only the first one also runs before the change.
        once: One rehearsal of each further procedure, which takes longer.
        fallbacks: The rehearsals of the fallback systems, which come first if a change's text calls for them.
        offered: All rehearsals of the site, from which more are chosen after the change. If empty, the plan is fixed.
        procedures: The values of `--rehearse`. `trigger` is that of `--trigger`.
    """

    scenarios: Sequence[Rehearsal]
    once: Sequence[Rehearsal] = ()
    fallbacks: Sequence[Rehearsal] = ()
    offered: Sequence[Rehearsal] = ()
    procedures: Sequence[str] = ()
    trigger: str | None = None

    def allows(self, rehearsal: Rehearsal) -> bool:
        """Tell whether a rehearsal passes the command's filters."""
        return rehearsal.matches_filters(self.procedures, self.trigger)

    @property
    def rehearsals(self) -> list[Rehearsal]:
        """The rehearsals other than those of the fallback systems, in order."""
        return [*self.scenarios, *self.once]

    @property
    def has_options(self) -> bool:
        """Whether the user has said which rehearsals to run. The predicted ones then stay."""
        return bool(self.procedures or self.trigger or self.once)

    def estimate_minutes(self, timed: int = 1) -> int:
        """Return the minutes for a GO with two CPU cores, if so many rehearsals also run without the change."""
        runs = timed + len(self.scenarios) + 4 * (len(self.once) + len(self.fallbacks))
        return round((OVERHEAD_S + runs * RUN_S) / 60)
