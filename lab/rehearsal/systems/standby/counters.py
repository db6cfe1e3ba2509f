"""Step dr-failover-E at a site: run its script, and see whether a number was handed out twice."""

from dataclasses import dataclass, field
from typing import Any

from lab.core.text import _
from lab.provision.binds import convert_database_errors
from lab.provision.connections import connect_as_schema_owner, find_dsn_of_site
from lab.rehearsal.run.context import RunContext, once_per_run
from lab.rehearsal.run.people import NO_INVOICES
from lab.results.checkers.new_primary import COUNTERS
from lab.services.standby.state import DR, MAIN
from lab.site.counters import COUNTERS_SCRIPT


@dataclass
class SiteCounters:
    """The numbers that both primaries have handed out. Only their counts are stored: they may be real data."""

    context: RunContext
    _kept: set[Any] | None = None
    _row: dict[str, int] = field(default_factory=dict)

    def run_script(self) -> str:
        """Set the counters on the new primary, before it is open for clients. Raises LabError."""
        replica = self.context.replica
        if not (script := replica.site.counters):
            return NO_INVOICES
        self._kept = self._read_numbers(DR)
        self.context.reads.append(lambda: {COUNTERS: [self._row]})
        with (
            convert_database_errors(COUNTERS_SCRIPT),
            connect_as_schema_owner(replica, find_dsn_of_site(replica, DR)) as connection,
        ):
            for statement in script.statements:
                connection.cursor().execute(statement)
            connection.commit()
        return _("{} has run").format(COUNTERS_SCRIPT)

    def compare_with_old_primary(self) -> None:
        """Count the numbers that only the old primary has, those of the new one, and those of both."""
        if self._kept is not None:
            lost, new = (self._read_numbers(site) - self._kept for site in (MAIN, DR))
            self._row |= {"lost": len(lost), "new": len(new), "repeated": len(lost & new)}

    def _read_numbers(self, site: str) -> set[Any]:
        replica = self.context.replica
        assert replica.site.counters
        with (
            convert_database_errors(COUNTERS_SCRIPT),
            connect_as_schema_owner(replica, find_dsn_of_site(replica, site)) as connection,
            connection.cursor() as cursor,
        ):
            cursor.arraysize = 2_000
            return set(cursor.execute(replica.site.counters.numbers))


@once_per_run
def get_counters(context: RunContext) -> SiteCounters:
    """Return the run's record of the site's counters."""
    return SiteCounters(context)
