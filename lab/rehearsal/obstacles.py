"""What a site's files show to be missing for its procedures, before any replica is built."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Any

from lab.core.errors import BadInput
from lab.core.text import _
from lab.core.textfile import read_user_file
from lab.plan.catalogue import read_base_plan, read_emergency_plan
from lab.provision.owner_obstacles import find_owner_obstacles
from lab.provision.sequence_room import Obstacle, find_short_sequences, predict_room
from lab.site.site import Site


def find_obstacles(site: Site) -> list[Obstacle]:
    """List the obstacles of the procedures that the site has kept. Raises BadInput if its plan is invalid."""
    procedures = read_emergency_plan(site_plan=site.folder / "plan").procedures
    obstacles = [*find_short_sequences(site, predict_room(site)), *_find_steps_without_person(site)]
    obstacles += find_owner_obstacles(site)
    return [obstacle for obstacle in obstacles if not procedures[obstacle.procedure].is_excluded_by_site]


def _find_steps_without_person(site: Site) -> Iterator[Obstacle]:
    """Find the site's own manual steps that neither the plan nor one of its rehearsals gives to simulated staff."""
    tests = ""
    for path in site.folder.glob("rehearsals/**/*.py"):
        with suppress(BadInput):  # collecting the rehearsals reports it
            tests += read_user_file(path)
    message = _("no simulated person performs the step {}. Give its clause a `person`")
    for procedure in read_emergency_plan(site_plan=site.folder / "plan").procedures.values():
        own = [clause for clause in procedure.clauses if clause.id not in read_base_plan().clauses]
        manual = set(_list_manual_steps(procedure.plays)) if own else ()
        for clause in own:
            if clause.id in manual and not (
                clause.person or clause.struck or f'{clause.id}":' in tests.replace("'", '"')
            ):
                yield Obstacle(procedure.id, message.format(clause.id))


def _list_manual_steps(part: Any) -> Iterator[str]:
    if isinstance(part, dict):
        yield str(part.get("human_step_clause", ""))
        part = list(part.values())
    if isinstance(part, list | tuple):
        for child in part:
            yield from _list_manual_steps(child)
