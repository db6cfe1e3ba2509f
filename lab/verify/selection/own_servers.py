"""The rehearsals for a site's own servers: those that the site has written, and a power loss that the lab supplies."""

from collections.abc import Collection, Sequence
from dataclasses import replace

from lab.core.site_servers import APPSERVERS, CLIENT_ADDRESS, OWN_GROUPS
from lab.core.topology import Host, Topology
from lab.core.wait import deliberate_sleep
from lab.plan.limits import Limits
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.suites.marks import SUITES, Rehearsal
from lab.rehearsal.suites.session import collect_rehearsals
from lab.site.site import Site

PROCEDURE, FAULT = "own-servers", "power-loss"
REPAIR_S = 120  # for a server without a partner to boot, and for its clients to come back


def list_offered_rehearsals(site: Site) -> list[Rehearsal]:
    """List the rehearsals from which `lab verify` chooses for the selected site. Raise BadInput."""
    topology = site.topology
    own = [host for host in topology.hosts.values() if host.groups[0] in OWN_GROUPS]
    return [*collect_rehearsals(), *(_make_power_loss(site, host) for host in (*own, *_list_balanced(topology)))]


def select_for_servers(servers: Collection[str], offered: Sequence[Rehearsal], topology: Topology) -> list[Rehearsal]:
    """Return the site's rehearsals of these servers, and then the power losses for those that are its own."""
    hosts = [host for host in topology.hosts.values() if host.name in servers]
    own = [host for host in hosts if host.groups[0] in OWN_GROUPS]
    targets = {name for host in hosts for name in (host.name, *host.groups)}
    if own:
        targets.add(CLIENT_ADDRESS)
    lost = {_list_partners(host, topology)[0] for host in (*own, *_list_balanced(topology))} if own else set()
    supplied = [item for item in offered if item.function is lose_power and item.target in lost]
    # A rehearsal that names neither a target nor a clause of the plan may mean any of the site's own servers.
    meant = (item for item in offered if item.target in targets or (own and not (item.target or item.clauses)))
    return [*filter(is_written_by_site, meant), *supplied]


def is_written_by_site(rehearsal: Rehearsal) -> bool:
    """Tell whether a rehearsal is from a site's rehearsals/."""
    return rehearsal.function is not lose_power and SUITES not in rehearsal.file.parents


def depends_on_chance(rehearsal: Rehearsal, topology: Topology) -> bool:
    """Tell whether a site's rehearsal names one of several partners, which may be the active one or not."""
    host = topology.hosts.get(rehearsal.target)
    return bool(host and is_written_by_site(rehearsal) and _list_partners(host, topology)[1:])


def lose_power(hospital: Hospital, servers: Sequence[str], seconds: float) -> None:
    """Switch each server off for longer than a failover may take, and then on again. It gets as long to rejoin."""
    for number, name in enumerate(servers):
        if number:
            deliberate_sleep(seconds)
        server = hospital.server(name)
        server.inject(FAULT)
        deliberate_sleep(seconds)
        server.heal()
        hospital.wait_for_service()


def _list_partners(host: Host, topology: Topology) -> list[str]:
    """List the site's own servers that are in the same groups as this one. The list includes it."""
    if host.groups[0] not in OWN_GROUPS:
        return [host.name]
    return [other.name for other in topology.hosts.values() if other.groups == host.groups]


def _list_balanced(topology: Topology) -> list[Host]:
    """List one of the servers behind a site's balancer, whose loss that balancer must notice."""
    return list(topology.group(APPSERVERS)[:1]) if topology.client_address else []


def _make_power_loss(site: Site, host: Host) -> Rehearsal:
    """Make the power loss of a server. One without a partner only has to come back; partners are held to the RTO.

    Which partner is active is chance. So one run takes each in turn, and the first once more: whichever is active
    at its start, the work then moves in both directions, and two runs can be compared.
    """
    limits = site.limits_with_site_overrides(Limits(), PROCEDURE)
    others = [name for name in _list_partners(host, site.topology) if name != host.name]
    parameters = {"servers": [host.name, *others, host.name] if others else [host.name], "seconds": limits.rto_s + 1}
    if not others:
        limits = replace(limits, rto_s=limits.rto_s + REPAIR_S)
    return Rehearsal(
        PROCEDURE, FAULT, host.name, limits, idle=True, test=__name__, function=lose_power, parameters=parameters
    )
