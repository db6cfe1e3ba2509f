"""Whether the rollback has restored the replica."""

from collections.abc import Iterator

from lab.core.text import COLON, COMMA, _
from lab.results.checkers.cleanup import join_first
from lab.verify.comparison.trial_runs import APPLYING, ROLLING_BACK
from lab.verify.findings import Finding
from lab.verify.snapshots.leftovers import ROWS, SchemaItem, Setting, snapshot_replica
from lab.verify.steps.reboot import reboot_after
from lab.verify.steps.roll_back import has_rollback
from lab.verify.steps.trial import Step, Trial
from lab.verify.steps.under_load import blame_unless_overloaded

MAX_LEFTOVERS_SHOWN = 10
STAYS = _("the rollback leaves {}")
MAY_STAY = _("the rollback leaves {}; logs, copies and the like may stay")


def find_leftovers(trial: Trial) -> Iterator[Finding]:
    """Compare the replica with its original state. What came only with a reboot may also go only with one."""
    report, replica, original = trial.report, trial.replica, trial.original
    now = snapshot_replica(replica, original.snapshot.servers)
    late = {item.part for item in original.compare(now).keys() - original.changed_at_once if isinstance(item, Setting)}
    if hosts := late.intersection(report.runs.modifications[APPLYING].rebooted) | trial.tracker.awaiting_boot:
        place, problems = reboot_after(trial, ROLLING_BACK, hosts)
        yield from (blame_unless_overloaded(trial, text, COLON.join((ROLLING_BACK, place))) for text in problems)
        if problems:
            return
        now = snapshot_replica(replica, original.snapshot.servers)
    # The dictionary has every object, but excuses new ones if the application creates its own schema.
    application = replica.site.application_settings
    objects = original.changed_at_once if application and application.creates_schema else {}
    leftovers = [
        (item.display_name, how)
        for item, how in original.compare(now).items()
        if not isinstance(item, SchemaItem) or item.kind == ROWS or item in objects
    ]
    report.leftovers = [name for name, _how in leftovers]
    report.compared_count = sum(map(len, original.snapshot.servers.values()))
    for name, how in leftovers[:MAX_LEFTOVERS_SHOWN]:
        yield Finding.harm(_("rolling it back leaves {} ({})").format(name, how))
    if leftovers[MAX_LEFTOVERS_SHOWN:]:
        yield Finding.harm(_("and {} more").format(len(leftovers) - MAX_LEFTOVERS_SHOWN))
    if inert := original.compare_servers(now).inert:
        places = [f"{name} ({COMMA.join(parts)})" for name, parts in inert.items()]
        yield Finding.caveat(MAY_STAY.format(join_first(places)), STAYS.format(join_first(list(inert))))


STEP = Step(_("comparing after the rollback"), find_leftovers, has_rollback)
