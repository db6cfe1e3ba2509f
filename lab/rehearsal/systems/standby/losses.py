"""The operations that a failover to the other site loses. See `lab.results.failovers` for how they are judged."""

from dataclasses import dataclass, field
from functools import partial

import httpx

from lab.core.errors import BadInput, LabError, StepFailed, TimedOut
from lab.core.text import _
from lab.core.wait import deliberate_sleep, wait_until
from lab.provision.binds import make_alias
from lab.provision.connections import find_dsn_of_site
from lab.provision.hospital import HospitalDatabase, make_hospital_database
from lab.rehearsal.run.clients import app_server_url
from lab.rehearsal.run.context import RunContext, once_per_run
from lab.rehearsal.run.people import RETRY_TIMEOUT_S
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.details import OldPrimaryDetail, SiteFailoverDetail
from lab.results.failovers import idempotency_key_for_reentry
from lab.results.history import (
    LOCUST_USER,
    REENTRY_CLIENT,
    ClientRequestState,
    LedgerRecord,
    first_success_per_keyed_operation,
    load_write_request_records,
)
from lab.results.timeline import Kind, select_entries
from lab.workload.outcome import RepeatedOperation

READ_TIMEOUT_S = 60.0
SHORT_RETRY_S = 1.0  # once a second entry has failed, the run cannot pass, and hundreds more may fail


@dataclass
class FailoverLosses:
    """A recorder that finds the committed operations that a failover lost, using the clients' request log.

    Attributes:
        lost: The acknowledgements of the operations that the last failover lost, oldest first.
    """

    context: RunContext
    lost: list[LedgerRecord] = field(default_factory=list)
    _sites: tuple[str, str] | None = None
    _kept_keys: set[str] = field(default_factory=set)
    _ledger: list[LedgerRecord] = field(default_factory=list)

    def record_failover(self, old_site: str, new_site: str) -> list[LedgerRecord]:
        """Find, record and return the committed client operations that are missing after a failover.

        Call it when the new primary is open, but still in restricted mode. The clients stop each patient visit that
        has lost an operation, because its ids do not exist on the new primary. Raises TimedOut.
        """
        record = self.context.record
        self._sites, self._kept_keys = (old_site, new_site), self._read_idempotency_keys(new_site)
        self._ledger = load_write_request_records(record.folder.ledger_path)
        failovers = select_entries(record.folder.timeline, Kind.SITE_FAILOVER)
        earlier = (key for entry in failovers for key in entry.detail.lost)
        explained = self._kept_keys.union(earlier)
        self.lost = [
            answer for answer in first_success_per_keyed_operation(self._ledger) if answer.key not in explained
        ]
        keys = [answer.key for answer in self.lost]
        detail = SiteFailoverDetail(to=new_site, lost=keys)
        record.add_timeline_entry(Kind.SITE_FAILOVER, record.now(), detail, name=f"{old_site} to {new_site}")
        if keys:
            self.context.clients.process.abandon_visits(keys)
        record.say(_("the new primary lacks {} acknowledged operations").format(len(keys)))
        return self.lost

    def enter_lost_operations(self, server_name: str) -> str:
        """Enter each lost operation again at an application server, as staff do from the receipts.

        The requests of a locustfile are left out, because their contents are not recorded.
        Return a message. Staff go on after an operation that fails, which the checker `failover-losses` reports.
        A drill has no such checker, so there the first StepFailed or TimedOut is raised at the end.
        """
        url, repeated = app_server_url(self.context.replica, server_name), list[RepeatedOperation]()
        database = self._database_of_site(self._get_sites()[1], {server_name: url})
        requests = {sent.key: sent.request for sent in self._ledger if sent.phase is ClientRequestState.INVOKE}
        errors: list[LabError] = []
        with httpx.Client(base_url=url, timeout=10, trust_env=False) as client:
            for old in (old for old in self.lost if LOCUST_USER not in old.desk):
                key, body = idempotency_key_for_reentry(old.key), database.renumber_request(requests[old.key], repeated)
                send = partial(database.send_operation, client, old.operation, key, body)
                timeout_s = SHORT_RETRY_S if errors else RETRY_TIMEOUT_S
                try:
                    answer = self.context.staff_ledger.retry_until_outcome_known(
                        REENTRY_CLIENT, old.operation, key, server_name, body, send, timeout_s
                    )
                    repeated.append(RepeatedOperation(old.operation, old.response or {}, answer))
                except (StepFailed, TimedOut) as error:
                    deliberate_sleep(0)  # raises after Ctrl-C
                    errors.append(error)
        if errors and self.context.scenario.purpose in WITH_PEOPLE:
            raise errors[0]
        if errors:
            self.context.record.say(errors[0].format_one_line())
        return _("{} lost operations were entered again").format(len(repeated))

    def compare_with_old_primary(self) -> str:
        """Compare the operations stored in the old primary with those that reached the standby before the failover.

        Record the differences, and return a message. The old primary must be open read-only. Raises TimedOut.
        """
        keys, record = self._read_idempotency_keys(self._get_sites()[0]), self.context.record
        extra, missing = self._list_keys(keys - self._kept_keys), self._list_keys(self._kept_keys - keys)
        record.add_timeline_entry(Kind.OLD_PRIMARY, record.now(), OldPrimaryDetail(extra=extra, missing=missing))
        return _("the old primary has {} operations that the standby lacked").format(len(extra))

    def _list_keys(self, keys: set[str]) -> list[str]:
        """Sort keys for the timeline. A value of a site's SELECT `kept` that no client has sent may be real data."""
        if not self.context.record.folder.run.locustfile:
            return sorted(keys)
        sent = {record.key for record in load_write_request_records(self.context.record.folder.ledger_path)}
        return sorted(key if key in sent else make_alias(key) for key in keys)

    def _get_sites(self) -> tuple[str, str]:
        """Return the old and the new primary site. Raises BadInput if no failover was recorded."""
        if self._sites is None:
            raise BadInput(_("No failover to the other site was recorded"))
        return self._sites

    def _read_idempotency_keys(self, site: str) -> set[str]:
        def read() -> list[set[str]]:  # in a list, because an empty set is an answer too
            return [self._database_of_site(site).read_operation_keys()]

        return wait_until(read, READ_TIMEOUT_S, _("the database to answer"), interval=0.3)[0]

    def _database_of_site(self, site: str, appservers: dict[str, str] | None = None) -> HospitalDatabase:
        replica = self.context.replica
        return make_hospital_database(replica, find_dsn_of_site(replica, site), appservers)


@once_per_run
def get_losses(context: RunContext) -> FailoverLosses:
    """Return the run's record of the operations that a failover to the other site has lost."""
    return FailoverLosses(context)
