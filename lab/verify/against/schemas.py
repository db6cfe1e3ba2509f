"""The databases of two versions of a site."""

import time
from collections.abc import Iterator
from dataclasses import dataclass, field

from lab.provision.hospital import SiteReplica
from lab.verify.against.untried import find_untried_jobs, find_untried_schema_changes
from lab.verify.answer.report import ChangeVerificationReport
from lab.verify.checks.foreign_keys import query_foreign_keys
from lab.verify.checks.schema_versions import LoadedSchema, check_new_version, read_loaded_schema
from lab.verify.checks.sequences import (
    ShortSequences,
    describe_short_sequences,
    read_short_sequences,
    select_inherited,
    widen_sequences,
)
from lab.verify.findings import Finding
from lab.verify.replica.usage.jobs import read_database_jobs
from lab.verify.steps.apply import judge_error
from lab.verify.steps.build import find_schema_gaps
from lab.verify.steps.difference import compare_foreign_keys


@dataclass
class SchemaComparison:
    """Keeps what the old version's database had, because its replica is removed before the new one is built."""

    report: ChangeVerificationReport
    start_time: float = field(default_factory=time.time)
    old: LoadedSchema = field(init=False)
    old_jobs: dict[str, str] = field(init=False)
    old_sequences: ShortSequences = field(init=False)

    def read_old(self, replica: SiteReplica) -> None:
        """Read the old version's schema, jobs and sequences."""
        self.old = read_loaded_schema(replica.database, query_foreign_keys(replica))
        self.old_jobs = read_database_jobs(replica)
        self.old_sequences = read_short_sequences(replica)

    def check_new(self, replica: SiteReplica) -> Iterator[Finding]:
        """Yield what is wrong with the new version's schema, and what its loading did not try."""
        new = read_loaded_schema(replica.database, query_foreign_keys(replica))
        error, notes = check_new_version(self.old, new)
        if error:
            yield judge_error(error)
        else:
            yield from compare_foreign_keys(self.report, self.old.foreign_keys, new.foreign_keys)
            yield from find_untried_schema_changes(self.old, new, replica.database)
            short = read_short_sequences(replica)
            yield from describe_short_sequences(short)
            yield from widen_sequences(replica, select_inherited(self.old_sequences, short))
        yield from map(Finding.not_tried, notes)
        yield from find_schema_gaps(new.load)

    def check_jobs(self, replica: SiteReplica) -> Iterator[Finding]:
        """Yield the new or edited jobs that have not run."""
        return find_untried_jobs(self.old_jobs, replica, self.start_time)
