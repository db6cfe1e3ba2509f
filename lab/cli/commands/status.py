"""`lab status`."""

from dataclasses import asdict

import click
from rich.box import SIMPLE_HEAD
from rich.console import Console
from rich.table import Table

from lab.cli.bilingual import echo, option
from lab.cli.options import Options, add_common_options
from lab.cli.output import wrap_to_terminal
from lab.cli.progress import progress
from lab.core.errors import LabNotRunning
from lab.core.problems import format_problem_lines
from lab.core.site_servers import CLIENT_ADDRESS
from lab.core.terms import translate_status_word
from lab.core.text import COMMA, NEWLINE, SEMICOLON, Text, _, labelled, local
from lab.core.topology import Topology
from lab.health.runner import check_replica_and_copy
from lab.provision.hospital import SiteReplica
from lab.replica.docker.array import ArrayDisk, ArrayStatus
from lab.replica.docker.standby import choose_site_to_serve_clients, format_role_and_lag
from lab.replica.docker.status import EmergencyServerStatus, LabStatus, find_server_with_client_address
from lab.services.emergency.copies import STALE_MESSAGE
from lab.services.standby.state import MAIN, Role
from lab.training.drills.state import DrillState


@click.command(
    help=_(
        "Show every server's state, the active node, the disk array, and the age of the emergency server's copy.\n\n"
        "Exit status: 0 healthy, 1 something is unhealthy, 2 the lab is not up."
    ),
    epilog="\b\nExample:\n  lab status --json",
)
@option("--metrics", is_flag=True, help=_("Print metrics in Prometheus' text format."))
@add_common_options("lang", "json")
def command(options: Options, metrics: bool) -> int:
    """Print the replica's status. Return 1 if it is unhealthy."""
    replica = SiteReplica(options.load_saved_lab_settings())
    if DrillState.for_lab(replica.settings).is_attempt_in_progress() and not metrics:
        from lab.cli.commands.drill.display import print_server_states_during_drill  # slow to import

        return print_server_states_during_drill(options)
    with progress(_("checking the servers"), quiet=options.json or metrics):
        # Verifying the copy is too heavy for every scrape.
        status, emergency = check_replica_and_copy(replica, verify_copy=not metrics)
    if status.is_switched_off:
        raise LabNotRunning(_("Lab {!r} is not up").format(status.lab), todo=_("Run `lab up`"))
    if metrics:
        echo(format_prometheus_metrics(status, emergency))
    elif options.json:
        values = {name: value for name, value in asdict(status).items() if name != "checked"} | {
            "emergency": {"age_s": emergency.age_s, "in_use": emergency.in_use} if emergency else None,
            "healthy": not status.problems,
            "problems": [problem.as_dict() for problem in status.problems],
            "not_checked": [problem.as_dict() for problem in status.not_checked],
            "addresses": {name: host.addresses for name, host in replica.topology.hosts.items()},
            "pages": web_page_urls(replica.topology),
        }
        options.print_json_or_text(values, "")
    else:
        topology = replica.topology
        door = find_server_with_client_address(replica.client, topology) if topology.client_address else None
        Console(markup=False, emoji=False).print(_build_server_table(status, emergency, topology, door))
        lines = [labelled(*line) for line in _build_status_summary(status, emergency, replica.topology).items()]
        findings = {translate_status_word("not checked"): status.not_checked, _("not healthy"): status.problems}
        for label, problems in findings.items():
            lines += [labelled(label, line) for line in format_problem_lines(problems)]
        echo(wrap_to_terminal(NEWLINE.join(lines)))
    return 1 if status.problems else 0


def format_prometheus_metrics(status: LabStatus, emergency_status: EmergencyServerStatus | None) -> str:
    """Return the status in Prometheus' text format."""
    from prometheus_client import CollectorRegistry, Gauge, generate_latest  # slow to import

    registry, unhealthy = CollectorRegistry(), {problem.host for problem in status.problems}

    def gauge(name: str, meaning: str, *labels: str) -> Gauge:
        return Gauge(name, meaning, ["lab", *labels], registry=registry)

    gauge("lab_problems", "Number of problems that `lab status` reports.").labels(status.lab).set(len(status.problems))
    healthy = gauge("lab_server_healthy", "Whether the server runs without a problem.", "server")
    commits = gauge("lab_server_commits", "Whether a commit through this application server succeeds.", "server")
    active = gauge("lab_database_active", "Whether this database server has the database open.", "server")
    for name in (host.name for host in status.hosts):
        healthy.labels(status.lab, name).set(name not in unhealthy)
        if name in status.expected:
            commits.labels(status.lab, name).set(name in status.serving)
        if name.startswith("dbserver"):
            active.labels(status.lab, name).set(
                name == status.active and choose_site_to_serve_clients(status.sites) == MAIN
            )
    primary = gauge("lab_site_primary", "Whether this site says that it is the primary.", "site")
    lag = gauge("lab_standby_lag_seconds", "Age of the standby's last applied commit; absent if unknown.", "site")
    for site, state in status.sites.items():
        primary.labels(status.lab, site).set(state["role"] == Role.PRIMARY)
        if state.get("lag_s") is not None:
            lag.labels(status.lab, site).set(state["lag_s"])
    if emergency_status and emergency_status.age_s is not None:
        age = gauge("lab_emergency_copy_age_seconds", "Age of the emergency server's copy.")
        age.labels(status.lab).set(emergency_status.age_s)
    return generate_latest(registry).decode().rstrip()


def web_page_urls(topology: Topology) -> dict[str, str]:
    """Map each application server to the URL of its web pages."""
    hosts = (host for host in topology.hosts.values() if "serves" in host.vars or "standby_appservers" in host.groups)
    names = [*([CLIENT_ADDRESS] if topology.client_address else []), *(host.name for host in hosts)]
    return {name: f"{topology.url_of(name)}/" for name in names}


def _build_server_table(
    status: LabStatus, emergency_status: EmergencyServerStatus | None, topology: Topology, door: str | None = None
) -> Table:
    """Return a row for each server. `door` is the one that has the address of a site's clients."""
    in_use = emergency_status is not None and emergency_status.in_use
    table = Table(box=SIMPLE_HEAD, padding=(0, 1), pad_edge=False)
    for title in (_("server"), _("address"), _("state"), _("serves")):
        table.add_column(local(title), no_wrap=True)
    if status.problems:
        table.add_column(local(_("problems")))
    for host in status.hosts:
        definition = topology.host(host.name)
        address = next(iter(definition.addresses.values()))
        state = _("cold spare") if host.cold and host.is_in_expected_state else translate_status_word(host.state)
        serves = definition.vars.get("serves", "") if definition.server_class != "emergency" or in_use else ""
        count = sum(problem.host == host.name for problem in status.problems)  # their texts follow the table
        problems = [str(count)] if count else []
        serves = CLIENT_ADDRESS if host.name == door else translate_status_word(serves)
        table.add_row(host.name, address, *map(local, (state, serves, *problems)))
    return table


def _build_status_summary(
    status: LabStatus, emergency_status: EmergencyServerStatus | None, topology: Topology
) -> dict[Text, str]:
    none, address = _("none"), topology.service_addresses["db_vip"]
    if choose_site_to_serve_clients(status.sites) != MAIN:
        address = topology.group("standby")[0].addresses["lan"]
    return {
        _("desk pages"): "\n  ".join(f"{url} ({name})" for name, url in web_page_urls(topology).items()),
        _("database"): f"{address}:1521/XEPDB1",
        _("engine"): status.engine,
        _("active"): status.active or none,
        **{_("site {}").format(site): format_role_and_lag(state) for site, state in status.sites.items()},
        _("application servers that commit"): ", ".join(status.serving) or none,
        _("disk array"): _format_array_status(status.array),
        _("emergency server"): _format_emergency_status(emergency_status),
    }


def _format_array_status(array: ArrayStatus) -> Text:
    disks = COMMA.join(_("disk {} {}").format(disk.slot + 1, _format_disk_state(disk)) for disk in array.disks)
    head = SEMICOLON.join(
        filter(None, (translate_status_word(array.health), _format_array_component_states(array.controllers), disks))
    )
    paths = [labelled(server, _format_array_component_states(states)) for server, states in (array.paths or {}).items()]
    return (NEWLINE + "  ").join([head, *paths, *array.concerns])


def _format_array_component_states(state_by_component: dict[str, str]) -> Text:
    return COMMA.join(name + " " + translate_status_word(state) for name, state in state_by_component.items())


def _format_disk_state(disk: ArrayDisk) -> Text:
    if disk.rebuilt is None:
        return translate_status_word(disk.state) + (f" ({disk.why})" if disk.why else "")
    remaining = [] if disk.left_s is None else [_("{:.0f} s left").format(disk.left_s)]
    return COMMA.join([translate_status_word("rebuilding"), f"{disk.rebuilt:g} %", *remaining])


def _format_emergency_status(emergency_status: EmergencyServerStatus | None) -> Text:
    if emergency_status is None:
        return _("no answer")
    use = [_("in use")] if emergency_status.in_use else []
    if emergency_status.age_s is None:
        return _("there is no verified copy")
    return SEMICOLON.join([*use, STALE_MESSAGE.format(emergency_status.age_s / 3600)])
