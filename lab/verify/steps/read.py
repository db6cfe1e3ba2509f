"""What can be said of a change without a replica."""

from collections.abc import Iterator
from functools import partial

from lab.core.text import _, labelled
from lab.plan.catalogue import read_emergency_plan
from lab.provision.sequence_room import find_short_sequences, predict_room
from lab.rehearsal.obstacles import find_obstacles
from lab.site.loader import read_site
from lab.verify.checks.engine_differences import describe_engine_differences
from lab.verify.checks.timeouts import describe_long_timeouts
from lab.verify.findings import Finding
from lab.verify.replica.deployment import prepare_change
from lab.verify.selection.impact import describe_missing_fallbacks
from lab.verify.steps.trial import Step, Trial, catch_failure


def check_change(trial: Trial) -> Iterator[Finding]:
    """Check the SQL, the playbooks and the time-outs, and download the change's packages."""
    change, settings = trial.report.change, trial.report.settings
    if error := catch_failure(partial(prepare_change, change, settings, trial.say)):
        yield Finding.refusal(error)
        return
    site = read_site(settings.site)
    programme = trial.report.programme
    planned = {
        read_emergency_plan().clause(clause).procedure
        for rehearsal in (*programme.fallbacks, *programme.rehearsals)
        for clause in rehearsal.clauses
    }
    sequences = set(find_short_sequences(site, predict_room(site)))  # the replica shows what the change does to them
    for obstacle in find_obstacles(site):
        if obstacle not in sequences:
            finding = Finding.refusal if obstacle.procedure in planned else Finding.caveat
            yield finding(labelled(*obstacle))
    yield from map(Finding.harm, describe_long_timeouts(change, site))
    yield from map(Finding.limit, describe_engine_differences(change, site, settings.engine))
    yield from map(Finding.limit, describe_missing_fallbacks(change, site))


STEP = Step(_("reading the change"), check_change)
