"""Faults of the standby database: its redo does not arrive or is not applied, or a switchover stops half-way."""

from lab.core.capabilities import CAPABILITIES
from lab.core.errors import BadInput
from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.docker.standby import convert_broker_errors, make_broker_client
from lab.replica.faults.fault import RepairerRole
from lab.replica.faults.processes import require_database_pids
from lab.replica.faults.shell import ShellFault
from lab.replica.handle import Replica
from lab.services.standby.broker import UNREACHABLE
from lab.services.standby.state import DR, MAIN, PORT, Role

SCRIPT = ShellScript(__file__, "standby.sh")
INPUT = "type filter hook input priority 0;"
SHORT_REPLY_BYTES = 6000  # enough for a TLS handshake and the answer to a broker's command
# A connection that is older than these rules has no mark.
DROP_LONG_TRANSFERS = f"""tcp sport != {PORT} accept; tcp flags syn ct mark set 1;
ct mark 1 ct reply bytes < {SHORT_REPLY_BYTES} accept; counter drop;"""


class StandbyFault(ShellFault):
    """A replication fault, which can be injected only while the main site has the primary database.

    The disaster-recovery site must have the standby role.
    """

    needs_second_site = True

    def inject(self, replica: Replica, host: str) -> None:
        """Cause the fault, unless it is already present.

        Raises BadInput unless the main site is the primary and the disaster-recovery site is its standby.
        """
        if host in self.leftovers(replica):
            return
        sites = make_broker_client(replica.topology).read_both_sites()
        if (sites[MAIN]["role"], sites[DR]["role"]) != (Role.PRIMARY, Role.STANDBY):
            raise BadInput(
                _("{} needs the pair as the primary, and a running standby").format(self.name),
                where=", ".join(f"{site}: {status['role']}" for site, status in sites.items()),
                todo=_("See `lab status`"),
            )
        super().inject(replica, host)
        self._inject_on_primary(replica, sites[MAIN]["host"])

    def _inject_on_primary(self, replica: Replica, active_node: str) -> None:
        """Do nothing; a subclass can override this to act on the primary database after the fault's script ran."""


class ArchiveLogGapFault(StandbyFault):
    """A fault that deletes archived redo logs on the primary before the standby has received them.

    The only repair is to create the standby again from the primary.
    """

    def _inject_on_primary(self, replica: Replica, active_node: str) -> None:
        try:
            self._run_script(
                replica, active_node, active_node, SCRIPT.command("engine", "delete-logs"), _("cannot be injected")
            )
        finally:
            with convert_broker_errors():
                make_broker_client(replica.topology).edit(transport=True)

    def heal(self, replica: Replica, host: str) -> None:
        """Recreate the standby from the primary if it lacks archived logs. Both sites must be reachable."""
        broker = make_broker_client(replica.topology)
        sites = broker.read_both_sites()
        if sites[MAIN].get("open") and sites[DR].get("gap"):
            with convert_broker_errors():
                broker.create(replace=True)
        if sites[DR]["role"] != UNREACHABLE:
            super().heal(replica, host)


class ArchiveLogSpaceFullFault(StandbyFault):
    """A fault that leaves the primary no space for more archived redo."""

    def inject(self, replica: Replica, host: str) -> None:
        """Limit the space for archived redo logs, so that the primary database cannot archive any more.

        Raises BadInput if the database is not open on this node, or does not support this fault.
        """
        if not CAPABILITIES[replica.settings.engine].limits_archive:
            raise BadInput(_("{} cannot have {}").format(replica.settings.engine, self.name))
        require_database_pids(replica, host)
        super().inject(replica, host)

    def heal(self, replica: Replica, host: str) -> None:
        """Remove the limit on the space for archived redo logs.

        The limit is stored with the database, so it stays while no node has mounted the shared storage.
        """
        nodes = self._running_affected_servers(replica, host)
        if any(not replica.exec(node, ["lab-storage", "status"], check=False).status for node in nodes):
            super().heal(replica, host)


class InterSiteLinkCutFault(ShellFault):
    """A fault that drops all packets between the main computer room and the second site.

    The servers at both ends drop them, so the link stays cut when one server restarts.
    """

    needs_second_site = True

    def inject(self, replica: Replica, host: str) -> None:
        """Make the main database nodes and the disaster-recovery servers drop all packets from the other site."""
        super().inject(replica, host)
        topology = replica.topology
        main_room = [address for server in topology.main_room_hosts for address in server.addresses.values()]
        main_room += topology.service_addresses.values()
        second_site = [
            address
            for server in topology.hosts.values()
            if server.is_in_second_site
            for address in server.addresses.values()
        ]
        for server in self._running_affected_servers(replica, host):
            sources = ", ".join(main_room if topology.host(server).is_in_second_site else second_site)
            rules = f"table inet wan {{ chain c0 {{ {INPUT} ip saddr {{ {sources} }} drop; }}; }}"
            replica.exec(server, ["nft", rules])

    def _list_affected_servers(self, replica: Replica, host: str) -> list[str]:
        groups = ("dbservers", "standby", "standby_appservers")
        return [server.name for group in groups for server in replica.topology.group(group)]


FAULTS = (
    StandbyFault(
        name="standby-transport-stopped",
        description=_("a firewall silently stops the redo transport to the standby, while short requests still pass"),
        symptom="standby-lag",
        fits=("standby",),
        inject=f'nft "table inet inspection {{ chain c0 {{ {INPUT} {DROP_LONG_TRANSFERS} }}; }}"',
        heal='nft "add table inet inspection; delete table inet inspection"',
        shows="nft list table inet inspection | grep -o 'packets [1-9].* drop'",
    ),
    StandbyFault(
        name="standby-apply-stopped",
        description=_("redo apply was stopped on the standby, and not started again"),
        symptom="standby-apply-off",
        fits=("standby",),
        inject="lab-standby edit --apply off",
        heal=SCRIPT.command("switch_on", "apply"),
        shows=SCRIPT.command("is_off", "apply"),
    ),
    InterSiteLinkCutFault(
        name="cut-site-link",
        description=_("the line between the main and the standby's data centre is cut; clients reach both"),
        symptom="standby-lag|standby-unreachable",
        fits=("standby",),
        mended_by=RepairerRole.ENGINEER,
        inject="nft add table inet wan",
        heal='nft "add table inet wan; delete table inet wan"',
        shows="nft list table inet wan | grep drop",
    ),
    ArchiveLogGapFault(
        name="archive-gap",
        description=_("archived logs were deleted on the primary before they were shipped to the standby"),
        symptom="standby-gap",
        fits=("standby",),
        inject="lab-standby edit --transport off",
        heal=SCRIPT.command("switch_on", "transport"),
        shows="lab-standby status | grep -o 'the primary no longer has redo[^;]*'",
    ),
    ArchiveLogSpaceFullFault(
        name="archive-full",
        description=_("the primary's archive area is full, and the database stops working (ORA-00257)"),
        symptom="archive-full",
        fits=("dbserver",),
        inject=SCRIPT.command("engine", "archive-limit", 0),
        heal=SCRIPT.command("free_archive"),
        shows=SCRIPT.command("is_archive_full"),
        cluster=True,
    ),
    StandbyFault(
        name="switchover-interrupted",
        description=_("a switchover stops half-way: the old primary is closed, and the new one is not open"),
        symptom="standby-interrupted",
        fits=("standby",),
        # The command ends when it cannot print its second step, as when its terminal is lost.
        inject="lab-standby switchover --to dr | grep -m 1 close",
        heal=SCRIPT.command("switch_back"),
        shows=SCRIPT.command("is_half_switched"),
    ),
)
