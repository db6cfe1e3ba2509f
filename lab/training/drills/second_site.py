"""The simulated staff's part in the drills of the disaster-recovery centre."""

from collections.abc import Callable, Collection
from dataclasses import dataclass
from typing import Any

from lab.core.errors import BadInput
from lab.core.text import _
from lab.provision import replicas
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.systems.standby.losses import get_losses
from lab.rehearsal.systems.standby.site import StandbySite
from lab.replica.docker.standby import APPSERVER_GROUPS, read_status_of_both_sites
from lab.services.standby.state import DR, MAIN


@dataclass
class SecondSiteFallbackSystem:
    """A `FallbackSystem` for the loss of the main computer room: the trainee fails over to the standby.

    Attributes:
        list_areas_without_service: A function that returns the hospital areas whose clients get no answer now.
    """

    site: StandbySite
    list_areas_without_service: Callable[[], Collection[str]]
    _are_invoice_numbers_set: bool = False

    @property
    def _second_site_appserver(self) -> str:
        return self.site.context.replica.topology.group(APPSERVER_GROUPS[DR])[0].name

    def find_unmet_requirements(self) -> dict[str, Any]:
        """Return the hospital areas that the second site does not serve yet, under the key `desks`."""
        clients = self.site.context.clients.process
        not_told = {
            clients.config.client_group(home)
            for home, used in clients.used.items()
            if used != self._second_site_appserver
        }
        return {"desks": sorted(not_told.union(self.list_areas_without_service()))}

    def handle_tell_command(self, recipient: str, instruction: str) -> None:
        """Prepare the second site when the trainee first redirects clients to it with `lab drill tell`.

        Record which operations the failover lost, and set the next invoice numbers. `instruction` names the server that
        the clients should use. Raises BadInput if the second site's database is not open for clients yet.
        """
        context = self.site.context
        if instruction != self._second_site_appserver or self._are_invoice_numbers_set:
            return
        if not (status := read_status_of_both_sites(context.replica.topology)[DR]).get("open") or status["restricted"]:
            raise BadInput(
                _("The clients of {} have tried {}: its database is not open for them").format(recipient, instruction)
            )
        get_losses(context).record_failover(MAIN, DR)
        context.record.say(self.site.set_invoice_numbers(context))
        self._are_invoice_numbers_set = True

    def restore_main_system(self) -> None:
        """Enter the lost operations again, repair the main site, and reinstate its database as the new standby."""
        get_losses(self.site.context).enter_lost_operations(self._second_site_appserver)
        self.site.reinstate()


def return_database_and_clients_to_main_site(context: RunContext) -> None:
    """Make the main site's database the primary again after a drill, and redirect the clients back to that site.

    Raises LabError if a step fails.
    """
    replicas.restore_site_roles(context.replica, context.record.say)
    second_site = {host.name for host in context.replica.topology.group(APPSERVER_GROUPS[DR])}
    if redirected := [home for home, used in context.clients.process.used.items() if used in second_site]:
        for home in redirected:
            context.clients.redirect(home, home)
        context.clients.wait_for_service(settle_s=0)
