"""Which drills a hospital can have, and which one a trainee takes next."""

from collections.abc import Collection, Sequence

from lab.core.site_servers import APPSERVERS
from lab.core.text import _
from lab.plan.catalogue import read_emergency_plan
from lab.rehearsal.run.targets import Target
from lab.site.site import FEATURES, Site
from lab.training.drills.drill import Drill, list_built_in_drill_ids, read_drills
from lab.training.drills.fallback import uses_fallback_system
from lab.training.drills.server_names import BOTH


def supported_drills(site: Site) -> list[Drill]:
    """Return the drills that can run with this hospital's configuration, in training course order."""
    return [drill for drill in read_drills() if not explain_missing(drill, site)]


def explain_missing(drill: Drill, site: Site) -> str:
    """Return what the hospital lacks for the drill, or "" if it can run there."""
    plan = read_emergency_plan()
    needed = plan.traits(drill.procedure).drill_needs
    if needed and needed not in site.features:
        return _("it needs {}").format(FEATURES[needed])
    if plan.procedure(drill.procedure).is_excluded_by_site:
        return _("your plan does not have this procedure")
    if not all(site.supports_fault(fault, in_drill=True) for fault, _target in drill.faults_with_targets):
        return _("its fault needs the sample application, or two programs on a server")
    return _explain_other_servers(drill, site) if site.servers else ""


def _explain_other_servers(drill: Drill, site: Site) -> str:
    """Return why a drill does not fit the application servers of a site's inventory, or ""."""
    names = [host.name for host in site.topology.group(APPSERVERS)]
    targets = {target for _fault, target in drill.faults_with_targets}
    if Target.INPATIENT in targets and len(names) == 1:
        return _("it needs {}").format(FEATURES["appservers"])
    if drill.id not in list_built_in_drill_ids():
        return ""
    if site.client_address and targets.intersection(names):
        return _("its ticket says that one server's clients fail, but yours all use `client_address`")
    if any(action.tell for action in drill.solution) and len(site.client_homes) != len(BOTH.split()):
        return _("the trainee redirects two groups of clients, each with its own application server")
    return ""


def goes_through_appservers(drill: Drill, site: Site) -> bool:
    """Return whether the site's SQL operations must pass the application servers, for its desks to feel the drill."""
    traits = read_emergency_plan().traits(drill.procedure)
    is_about_appservers = traits.application_fails or not all(
        site.supports_fault(x.fault) for x in drill.faults_with_targets
    )
    moves_desks = drill.needs_second_site or uses_fallback_system(drill.procedure)
    return bool(site.sql_operations) and (moves_desks or (is_about_appservers and not site.has_http_operations))


def first_drill_not_passed(drills: Sequence[Drill], passed_ids: Collection[str]) -> Drill | None:
    """Return the first drill whose id is not in `passed_ids`, or None if the trainee has passed all drills."""
    return next((drill for drill in drills if drill.id not in passed_ids), None)
