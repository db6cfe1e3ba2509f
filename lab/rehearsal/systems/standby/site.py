"""`hospital.standby`: the three procedures of the disaster-recovery centre, with simulated staff."""

from collections import Counter
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cache, partial

from lab.core.errors import LabError
from lab.core.text import SEMICOLON, _
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.run.people import REPAIRED, SEQUENCES_NOT_RAISED
from lab.rehearsal.run.runbook import Steps
from lab.rehearsal.run.targets import Target
from lab.rehearsal.systems.standby.counters import get_counters
from lab.rehearsal.systems.standby.losses import get_losses
from lab.rehearsal.systems.standby.readings import get_new_primary
from lab.replica.docker.standby import find_primary_site, make_broker_client
from lab.results.details import DecisionDetail
from lab.results.history import LedgerRecord
from lab.results.timeline import Kind
from lab.services.standby.state import DR, MAIN
from lab.site.site import DATABASE

FAILOVER_DECISION = "fail over to the standby"


@dataclass
class StandbySite:
    """A helper that runs the standby database's playbooks: switchover, failover and reinstate. They raise StepFailed.

    Attributes:
        set_invoice_numbers: The simulated cashiers' step after a failover. It returns their reply.
    """

    context: RunContext
    set_invoice_numbers: Callable[[RunContext], str]
    _times_run: Counter[str] = field(default_factory=Counter)

    @property
    def roles(self) -> dict[str, str]:
        """The current role of the sites `main` and `dr`, such as `primary`, `standby` or `unreachable`."""
        sites = make_broker_client(self.context.replica.topology).read_both_sites()
        return {site: status["role"] for site, status in sites.items()}

    @property
    def lost_operations(self) -> list[LedgerRecord]:
        """The acknowledged operations that the last failover lost, oldest first. Each has a `key` and a `time`."""
        return get_losses(self.context).lost

    @property
    def can_find_losses(self) -> bool:
        """Whether lost operations are known. Those of a locustfile are not, unless site.yml has `workload.kept`."""
        workload = self.context.replica.site.workload
        return not workload or bool(workload.kept)

    def switch_over(self, to: str) -> None:
        """Make the site `main` or `dr` the primary without loss, and redirect the clients to it."""
        self._run_playbook("dr-switchover", {"dr-switchover-C": partial(self._redirect_clients, to)}, switch_to=to)
        get_new_primary(self.context).record_new_primary(to)

    def fail_over(self, steps: Steps | None = None, **variables: str) -> None:
        """Run the failover playbook, which makes the standby database the primary and redirects the clients to it.

        It also resets sequences and invoice numbers. Staff enter the lost operations again. `steps` replaces what
        they do, by clause id. `variables` are described in the playbook.
        """
        losses = get_losses(self.context)
        record_losses_once = cache(partial(losses.record_failover, MAIN, DR))

        def set_invoice_numbers() -> str:
            record_losses_once()
            return self.set_invoice_numbers(self.context)

        def redirect_clients() -> str:
            record_losses_once()  # a hospital without invoices may have excluded the step before
            return self._redirect_clients(DR)

        staff: Steps = {
            "dr-failover-A": self._record_failover_decision,
            "dr-failover-B": self._power_off_pair,
            "dr-failover-D": lambda: SEQUENCES_NOT_RAISED,
            "dr-failover-E": set_invoice_numbers,
            "dr-failover-G": redirect_clients,
            "dr-failover-H": lambda: losses.enter_lost_operations(self._first_host("standby_appservers")),
        }
        try:
            self._run_playbook("dr-failover", {**staff, **(steps or {})}, **variables)
        except LabError, AssertionError:
            with suppress(LabError):  # the playbook's error is the one to report
                if find_primary_site(self.context.replica.topology) == DR:
                    record_losses_once()
            raise
        get_new_primary(self.context).record_raised_sequences(self.context.runbook.asked.pop("dr-failover-D", ""))
        get_new_primary(self.context).record_new_primary(DR)

    def reinstate(self) -> None:
        """Turn the old primary database into the standby after a failover.

        First repair and power on the main site's servers, and save the rows that only the old primary has.
        """

        def repair() -> str:
            self.context.faults.heal(power_on=True)
            return REPAIRED

        def compare() -> str:
            reply = get_losses(self.context).compare_with_old_primary()
            get_counters(self.context).compare_with_old_primary()
            get_new_primary(self.context).read_old_primary()
            return reply

        self._run_playbook("dr-reinstate", {"dr-reinstate-A": repair, "dr-reinstate-C": compare})

    def _run_playbook(self, procedure: str, steps: Steps, **variables: str) -> None:
        self.context.runbook.run(procedure, steps, repetition=self._times_run[procedure], variables=variables)
        self._times_run[procedure] += 1

    def _record_failover_decision(self) -> str:
        record, silent_s = self.context.record, round(self.context.clients.seconds_since_last_success(), 1)
        detail = DecisionDetail(who="information-centre", silent_s=silent_s)
        record.add_timeline_entry(Kind.DECISION, record.now(), detail, name=FAILOVER_DECISION)
        return "done"

    def _power_off_pair(self) -> str:
        pair = self.context.faults.resolve(Target.PAIR)
        if powered := [name for name in pair if self.context.replica.container(name).status in ("running", "paused")]:
            self.context.faults.inject("power-loss", Target.PAIR, powered, kind="loss")
        return _("both database servers are without power")

    def _redirect_clients(self, site: str) -> str:
        """Redirect all clients to the site `main` or `dr`, wait until their requests succeed, and return a message."""
        replies = []
        for home in list(self.context.clients.process.used):
            in_second_site = self._first_host("standby" if home == DATABASE else "standby_appservers")
            replies.append(self.context.clients.redirect(home, home if site == MAIN else in_second_site))
        self.context.clients.wait_for_service(settle_in_background=True)
        return SEMICOLON.join(replies)

    def _first_host(self, group: str) -> str:
        return self.context.replica.topology.group(group)[0].name
