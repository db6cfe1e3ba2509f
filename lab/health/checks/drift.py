"""Checks of drift: does the last verdict still apply to these servers?"""

from lab.core.problems import Code
from lab.core.text import _
from lab.health.check import Check, Problems
from lab.health.server import HealthCheckTarget
from lab.health.versions import get_inventory_timeouts, read_server_versions_and_timeouts
from lab.plan.catalogue import read_emergency_plan
from lab.plan.procedure import Procedure


@Check(history=True, name="as_described")
def check_versions_match_inventory(server: HealthCheckTarget) -> Problems:
    """Check that the server's software versions and time-outs match the production inventory."""
    actual, versions = read_server_versions_and_timeouts(server), server.described.versions
    for name, value in (get_inventory_timeouts(server.described) | versions).items():
        if actual.get(name, value) != value and not (name in versions and actual[name].startswith(f"{value}.")):
            yield Code.NOT_AS_DESCRIBED(name, actual[name], value)


@Check(history=True, name="as_rehearsed")
def check_unchanged_since_rehearsal(server: HealthCheckTarget, procedure: Procedure) -> Problems:
    """Check that the plan, the versions and the time-outs are as in the last rehearsal that passed.

    A procedure without a successful rehearsal is also reported.
    """
    run = server.rehearsed.get(procedure.id)
    if run and run.plan_hash != read_emergency_plan().hash:
        yield Code.PLAN_CHANGED()
    if run is None or (rehearsed := (run.facts or {}).get(server.described.group)) is None:
        yield Code.NOT_REHEARSED()
        return
    rehearsed = dict.fromkeys(get_inventory_timeouts(server.described), _("the default")) | dict(rehearsed)
    for name, value in read_server_versions_and_timeouts(server).items():
        if name == "token" and value.isdecimal() and int(value) < run.timing_profile.misscount_s * 1000:
            continue  # the timing profile lengthened it for that rehearsal only
        if rehearsed.get(name, value) != value:
            yield Code.NOT_AS_REHEARSED(name, value, rehearsed[name])
