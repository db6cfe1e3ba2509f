"""The standby database as the lab's machine sees it, through the brokers of both sites."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager

from lab.core.errors import StepFailed
from lab.core.problems import CODES, Problem
from lab.core.settings import ANSIBLE
from lab.core.text import COMMA, Say, Text, _
from lab.core.topology import LAN, Topology
from lab.core.wait import wait_until
from lab.replica.docker.execution import run_in_container
from lab.replica.playbook import run_playbook
from lab.services.standby.broker import UNREACHABLE, Broker, find_problems
from lab.services.standby.examination import BY_COMMIT, BY_POSITION, OBSTACLES, list_obstacles
from lab.services.standby.state import (
    ABANDONED,
    DR,
    MAIN,
    OTHER_SITE,
    PORT,
    WITNESS,
    BrokerError,
    BrokerSettings,
    Role,
    SiteStatus,
)

START_TIMEOUT_S = 180.0
KEY_FILE = "standby-key.pem"
ROLE_NAMES = {
    Role.PRIMARY: _("primary"),
    Role.STANDBY: _("standby", context="database role"),
    Role.EMPTY: _("no copy"),
    Role.CLOSED: _("closed for a switchover"),
    Role.ACTIVATING: _("becoming the primary"),
    Role.DISABLED: _("old primary, disabled"),
    UNREACHABLE: _("no answer"),
}
PROOF_NAMES = {BY_COMMIT: _("proved by a new commit"), BY_POSITION: _("only identity and position compared")}
DATABASE_GROUPS = {MAIN: "dbservers", DR: "standby"}
APPSERVER_GROUPS = {MAIN: "appservers", DR: "standby_appservers"}


def write_broker_key(topology: Topology, key: str) -> None:
    """Save the PEM key for talking to the brokers, the services that manage the standby database.

    The file is in the lab's state folder, and only its owner can read it.
    """
    path = topology.settings.state / KEY_FILE
    path.touch(mode=0o600)
    if path.read_text() != key:
        path.write_text(key)


def make_broker_client(topology: Topology) -> Broker:
    """Return a client for the services that manage the standby database, like Oracle's Data Guard broker.

    The client's commands raise BrokerError.
    """
    key_file = topology.settings.state / KEY_FILE
    hosts = {
        MAIN: topology.service_addresses["db_vip"],
        DR: topology.with_second_site.group("standby")[0].addresses[LAN],
    }
    addresses = {site: f"{host}:{PORT}" for site, host in hosts.items()}
    return Broker(BrokerSettings("", addresses, str(key_file)), say=lambda _step: None)


def find_primary_site(topology: Topology) -> str:
    """Return the site that has the primary database: DR (disaster recovery) if it says so, otherwise MAIN."""
    if not topology.settings.standby:
        return MAIN
    return DR if make_broker_client(topology).read_site_status(DR, timeout_s=2)["role"] == Role.PRIMARY else MAIN


def read_status_of_both_sites(topology: Topology, *, examine: bool = False) -> dict[str, SiteStatus]:
    """Return the database role and lag of the main site and the disaster-recovery site, by site name.

    The dict is empty if the lab has no standby database. Each status has a `host`. For a site that does not answer,
    that is its first database server. With `examine`, the standby's own report is tested; see `examine_standby`.
    """
    if not topology.settings.standby:
        return {}
    broker, witness = make_broker_client(topology), topology.group("emergency")[0].name
    sites = broker.examine_both_sites() if examine else broker.read_both_sites()
    return {
        site: {"host": topology.group(group)[0].name, WITNESS: witness} | sites[site]
        for site, group in DATABASE_GROUPS.items()
    }


def choose_site_to_serve_clients(status_by_site: dict[str, SiteStatus]) -> str:
    """Return the site whose database the clients should use: MAIN, or DR (disaster recovery).

    It is DR if DR reports the primary role, or if DR does not answer and MAIN has given up that role.
    """
    main, dr = (status_by_site.get(site, {}).get("role") for site in (MAIN, DR))
    handed_over = main in (Role.STANDBY, Role.DISABLED, Role.EMPTY)
    return DR if dr == Role.PRIMARY or (dr == UNREACHABLE and handed_over) else MAIN


def format_role_and_lag(status: SiteStatus) -> Text:
    """Return a site's role, with a standby's lag and delay, such as `standby, lag 0.4 s`."""
    parts = [ROLE_NAMES[status["role"]]]
    if status["role"] == Role.STANDBY:
        parts.append(_("lag unknown") if status["lag_s"] is None else _("lag {:.1f} s").format(status["lag_s"]))
        parts += [_("delay {} s").format(status["delay_s"])] if status["delay_s"] else []
        parts += [PROOF_NAMES[status["proof"]]] if status.get("proof") else []
    return COMMA.join(parts + ([_("read-only")] if status.get("read_only") else []))


def list_standby_problems(status_by_site: dict[str, SiteStatus]) -> list[Problem]:
    """List the replication problems, such as an archive log gap, that the status of the two sites shows."""
    problems = [
        CODES[code](subject, host=status_by_site[MAIN][WITNESS] if site == WITNESS else status_by_site[site]["host"])
        for site, code, subject in list_obstacles(status_by_site)
    ]
    for site, code, _text in find_problems(status_by_site):
        if code in OBSTACLES:
            continue
        status = status_by_site[site]
        detail = status["lag_s"] if code == "lag" else status["error"] or _("it has applied no redo since its start")
        problems.append(CODES[f"standby-{code}"](site, detail, host=status["host"]))
    return problems


@contextmanager
def convert_broker_errors() -> Iterator[None]:
    """Convert a BrokerError in the block to StepFailed."""
    try:
        yield
    except BrokerError as error:
        todo = _("See `lab status`. `lab reset` builds both data centres again")
        raise StepFailed(_("A command for the standby failed"), where=str(error), todo=todo) from None


def _wait_until_both_sites_started(broker: Broker) -> dict[str, SiteStatus]:
    sites: dict[str, SiteStatus] = {}

    def have_started() -> bool:
        sites.update(broker.read_both_sites())
        return not any(
            code in (UNREACHABLE, "primary-closed", "two-primaries") for _site, code, _text in find_problems(sites)
        )

    def describe() -> str:
        return "; ".join(text for _site, _code, text in find_problems(sites))

    wait_until(have_started, START_TIMEOUT_S, _("both data centres to start"), interval=0.5, context=describe)
    return sites


@convert_broker_errors()
def complete_standby_setup(topology: Topology, say: Say) -> None:
    """Finish an interrupted switchover or failover, and create the standby database if missing. Raises LabError."""
    broker = make_broker_client(topology)
    sites = _wait_until_both_sites_started(broker)
    site_with = {status["role"]: site for site, status in sites.items()}
    if site_with.keys() & {Role.CLOSED, Role.ACTIVATING} or Role.PRIMARY not in site_with:
        to = next((site_with[role] for role in (Role.PRIMARY, Role.ACTIVATING, Role.STANDBY) if role in site_with), DR)
        to = OTHER_SITE[to] if sites[to]["activation"] == ABANDONED else to
        say(_("finishing the interrupted change of roles: site {} becomes the primary").format(to))
        after_failover = sites[to]["role"] not in (Role.STANDBY, Role.CLOSED) and sites[to]["activation"].startswith(
            "failover"
        )
        (broker.failover if after_failover or Role.DISABLED in site_with else broker.switchover)(to)
        if not after_failover and Role.DISABLED not in site_with:
            move_application(topology, to, "restart")
    elif {code for _site, code, _text in find_problems(sites)} & {"gap", "not-created"}:
        say(_("copying the database to the standby"))
        run_playbook(topology.settings, ANSIBLE / "standby.yml")


def move_application(topology: Topology, primary_site: str, verb: str) -> None:
    """Make the application stand by in the other site, and `start` or `restart` it in this one. Raises LabError."""

    def run(container: str, argument: str) -> None:
        run_in_container(container, ["/opt/his/programs", argument], timeout=3600)  # it has its own time limit

    with ThreadPoolExecutor() as pool:
        for site, argument in ((OTHER_SITE[primary_site], "stand-by"), (primary_site, verb)):
            for done in [pool.submit(run, host.container, argument) for host in topology.group(APPSERVER_GROUPS[site])]:
                done.result()


@convert_broker_errors()
def return_to_main_site(topology: Topology, say: Say) -> None:
    """Make the main site's database the primary, and the disaster-recovery site's database its standby.

    It works from any state, but all servers must be on. An old primary is reinstated, which deletes the
    transactions that only it has. Raises LabError.
    """
    complete_standby_setup(topology, say)
    broker, primary = make_broker_client(topology), find_primary_site(topology)
    sites = broker.read_both_sites()
    if sites[primary].get("restricted"):
        broker.open_for_clients(primary)
    if not any(status["role"] == Role.STANDBY for status in sites.values()):
        say(_("reinstating the old primary; transactions that only it has are deleted"))
        broker.reinstate()
    if primary == DR:
        say(_("switching over to the main site"))
        broker.edit(transport=True, apply=True, delay_s=0)
        wait_until(
            lambda: not any(find_problems(broker.read_both_sites())),
            START_TIMEOUT_S + topology.settings.data_allowance_s,
            _("the standby to catch up"),
        )
        broker.switchover(MAIN)
    move_application(topology, MAIN, "restart" if primary == DR else "start")
