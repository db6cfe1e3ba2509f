"""What the change has altered on the replica, however it was written."""

from collections.abc import Iterator, Set

from lab.core.text import COMMA, _
from lab.provision.connections import connect_as_schema_owner
from lab.results.checkers.cleanup import join_first
from lab.verify.answer.changed import describe_difference
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.checks.coverage import describe_untested_parts
from lab.verify.checks.empty_tables import find_untried_alters, read_tables
from lab.verify.checks.foreign_keys import ForeignKey, find_lost_indexes, find_new_keys, query_foreign_keys
from lab.verify.checks.indexes import find_untried_index_losses, without_invisible_indexes
from lab.verify.checks.missing_calls import find_added_calls
from lab.verify.checks.sequences import describe_short_sequences, read_short_sequences, select_inherited
from lab.verify.findings import Finding
from lab.verify.replica.usage.tracker import UsageTracker
from lab.verify.snapshots.config_keys import read_config_keys
from lab.verify.snapshots.leftovers import DATABASE_SETTINGS, SchemaItem, snapshot_replica
from lab.verify.snapshots.trace import NOTHING_DONE
from lab.verify.steps.trial import Step, Trial

LOST_INDEX = _("the foreign key {} loses its index: Oracle locks the whole table")
NO_INDEX = _("a new foreign key has no index, so Oracle locks its table when a parent row is deleted: {}")
NO_INDEX_BRIEF = _("a new foreign key has no index")


def examine_difference(trial: Trial) -> Iterator[Finding]:
    """Compare the replica with its snapshot from before the change."""
    report, replica, original, change = trial.report, trial.replica, trial.original, trial.report.change
    now = snapshot_replica(replica, {})
    changed = original.changed_at_once = original.compare(now)
    original.config_keys_at_once = read_config_keys(replica)
    keys = (original.config_keys, original.config_keys_at_once)
    report.changed = describe_difference(original.changed_at_once, (original.snapshot, now), keys, replica.site.owner)
    has_release = bool(change.release or change.programs)
    if not (changed or change.sql or change.migration or has_release or original.has_restarted()):
        yield Finding.doubt(NOTHING_DONE)
        if inert := original.compare_servers(now).inert:
            yield Finding.caveat(_("logs, copies and the like are no change: {}").format(join_first(list(inert))))
    trial.usage = UsageTracker(replica, original.snapshot_time)
    trial.usage.watch(changed, original.snapshot.servers, now.servers, has_release=has_release)
    if change.is_irreversible and (removed := original.list_removed_data(now.schema)):  # else the rollback shows these
        message = _("the change removes or renames data: {}").format(COMMA.join(removed))
        yield Finding.caveat(message, _("it removes {}").format(join_first(removed)))
    yield from compare_foreign_keys(report, original.foreign_keys, query_foreign_keys(replica))
    in_dictionary = {item for item in changed if not isinstance(item, SchemaItem) and item.part == "database"}
    parts = {i: how for i, how in changed.items() if i not in in_dictionary or i.name.startswith(DATABASE_SETTINGS)}
    yield from describe_untested_parts(change, replica.site, parts, now.schema)
    script = change.sql.statements if change.sql else ()
    added = find_added_calls(report.settings.engine, original.snapshot.schema, now.schema, script)
    yield from (finding for finding, _code in added)
    yield from _examine_tables(trial)
    yield from _examine_sequences(trial)
    has_touched_database = in_dictionary or any(isinstance(item, SchemaItem) for item in changed)
    may_repair = any(run.failures for run in report.runs.latency.before)
    report.runs.latency.is_skipped = change.is_only_playbook and not (has_touched_database or may_repair)


def _examine_tables(trial: Trial) -> list[Finding]:
    """Return a finding for each part of the change that a table has too few rows to try."""
    original, change, schema = trial.original, trial.report.change, trial.replica.site.schema_statements
    statements = change.sql.statements if change.sql else ()
    before = without_invisible_indexes(original.tables, schema)
    with connect_as_schema_owner(trial.replica) as connection:
        after = without_invisible_indexes(read_tables(connection), (*schema, *statements))
        return [
            *find_untried_alters(connection, original.empty_tables, change.script_texts.values()),
            *find_untried_index_losses(connection, before, after),
        ]


def _examine_sequences(trial: Trial) -> Iterator[Finding]:
    """Name the sequences that are short with the change, and note the procedures that they stop without it too."""
    short = read_short_sequences(trial.replica)
    for sequence in select_inherited(trial.original.short_sequences, short).values():
        trial.original.obstacles.update(sequence.obstacles)
    return describe_short_sequences(short)


def compare_foreign_keys(
    report: ChangeVerificationReport, before: Set[ForeignKey], after: Set[ForeignKey]
) -> Iterator[Finding]:
    """Yield a harm for each key that loses its index, and a caveat for new keys without one."""
    report.new_keys = find_new_keys(before, after)
    yield from (Finding.harm(LOST_INDEX.format(str(key))) for key in find_lost_indexes(before, after))
    # Two builds may give a key different names, and only one finding shall name it.
    is_named = any(finding.brief == NO_INDEX_BRIEF for finding in report.findings)
    if (unindexed := [str(key) for key in report.new_keys if not key.has_index]) and not is_named:
        yield Finding.caveat(NO_INDEX.format(COMMA.join(unindexed)), NO_INDEX_BRIEF)


STEP = Step(_("finding what has changed"), examine_difference)
