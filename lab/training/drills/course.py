"""Which drills a hospital can have, and which one a trainee takes next."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from lab.plan.catalogue import read_catalogue
from lab.replica.site.site import Site
from lab.training.drills.drill import Drill, read_drills
from lab.training.drills.fallback import OF_DEPARTMENTS

# What a hospital must have for the drills of a procedure.
NEEDS = {"3.1.2-appservers": "application", "3.2.1-nightly-copy": "copy"} | dict.fromkeys(OF_DEPARTMENTS, "departments")


def drills_of(site: Site) -> list[Drill]:
    """Return the drills that the site supports, in course order."""
    return [drill for drill in read_drills() if fits(drill, site)]


def fits(drill: Drill, site: Site) -> bool:
    """Return whether the site has the procedure, features and faults that the drill needs."""
    in_the_plan = not read_catalogue().procedure(drill.procedure).struck
    equipped = drill.procedure not in NEEDS or NEEDS[drill.procedure] in site.features
    return in_the_plan and equipped and all(site.can_have(strike.fault) for strike in drill.strikes)


def next_drill(drills: Sequence[Drill], passed: Collection[str]) -> Drill | None:
    """Return the first drill that is not passed yet, or None."""
    return next((drill for drill in drills if drill.id not in passed), None)
