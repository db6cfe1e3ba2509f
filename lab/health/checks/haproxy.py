"""A check that asks the running HAProxy to which programs it would send requests."""

import csv
from collections import Counter
from collections.abc import Collection

from lab.core.problems import Code
from lab.core.text import _
from lab.health.check import APPSERVERS, Check, HealthCheckAborted, Problems, run_part
from lab.health.checks.replica import HAPROXY
from lab.health.needed import as_warning
from lab.health.server import HealthCheckTarget
from lab.provision.hospital import SiteReplica
from lab.replica.faults.application_programs import PROGRAMS

Row = dict[str, str]  # a frontend, backend or server in `show stat`; see section 9.1 of HAProxy's management guide
COLUMNS = ("# pxname", "svname", "status", "weight", "type")
FRONTEND = "0"  # values of the column `type`
SERVER = "2"
IN_USE = ("OPEN", "FULL", "UP", "no check")  # how a status begins; "UP 1/2" has failed one check, and is still used
STOPPED = ("DOWN", "DRAIN")  # the statuses of a program whose unit is stopped
# Bits of `srv_admin_state` in `show servers state`; see section 9.3 of the management guide.
DISABLED_IN_FILE = 0x04
UNRESOLVED = 0x20
VALIDATE = f"haproxy -c -f {HAPROXY}"  # docs/how-to/real-servers.md allows it in sudoers
MORE_FILES = "/etc/haproxy/conf.d"  # Red Hat's unit reads this folder too
REPLICA_SOCKET = "/run/haproxy/admin.sock"
READ_FIXED_PORT = "sed -n 2p /opt/his/own/health"  # of a site's application; empty if the lab chooses the ports
# Prints only names, because the file may hold passwords.
NAMES_IN_FILE = """$1 == "stats" && $2 == "socket" { print "socket", $3 }
$1 == "backend" || $1 == "listen" { backend = $2 }
$1 == "listen" || $1 == "default_backend" || $1 == "use_backend" { print "routed", $2 }
$1 == "peers" || $1 == "ring" { backend = "" }
$1 == "server" && backend { print "server", backend "/" $2 }"""
SHOW_STAT = """import socket, sys
for path in sys.argv[1:]:
    try:
        console = socket.socket(socket.AF_UNIX)
        console.settimeout(5)
        console.connect(path)
        console.sendall(b"show stat; show servers state\\n")
        print(console.makefile().read())
        sys.exit()
    except OSError as error:
        reason = "{}: {}".format(path, error)
sys.exit(reason)"""


@Check(APPSERVERS, name="haproxy")
def check_haproxy_uses_every_program(server: HealthCheckTarget) -> Problems:
    """Check that HAProxy, where it runs, has a valid file, uses every program, and would notice one that fails."""
    if server.replica:
        yield from _check_replica(server, server.replica)
    elif not (state := server.run("systemctl is-active haproxy || pgrep -x haproxy")).rc:
        yield from _check_real_server(server)
    elif state.stdout.strip() == "failed":
        yield Code.UNIT_FAILED("haproxy.service")


def _check_replica(server: HealthCheckTarget, replica: SiteReplica) -> Problems:
    """Compare HAProxy's answer with the programs that the site has, whatever its configuration file says."""
    application = replica.site.application_settings
    numbers = application.program_numbers if application else [program.removeprefix("CE") for program in PROGRAMS]
    fixed_port = server.run(READ_FIXED_PORT).stdout.strip() if application else ""
    ports = {f"ce/ce{number}": fixed_port or f"80{number}" for number in numbers}
    rows, states = _ask_haproxy(server, [REPLICA_SOCKET])
    spares = _find_spares(rows, states, ports) - ports.keys()
    is_stopped = application is not None and not server.in_primary_site  # a site's application needs its database
    yield from (problem for problem in _find_unused(rows, list(ports), is_stopped) if problem.subject not in spares)
    yield from _find_unchecked(rows)
    for name, port in ports.items():
        address = rows.get(name, {}).get("addr")
        if address and not address.endswith(f":{port}"):
            yield Code.HTTP_NOT_USED(
                name, _("it has the address {}, but the program's port is {}").format(address, port)
            )


def _check_real_server(server: HealthCheckTarget) -> Problems:
    """Compare HAProxy's answer with the servers in its configuration file."""
    yield from run_part(_validate_files(server))
    lines = server.ask("HAProxy", "awk %s %s", NAMES_IN_FILE, HAPROXY).splitlines()
    entries = [line.split(" ", 1) for line in lines]
    sockets = [name.removeprefix("unix@") for kind, name in entries if kind == "socket"]
    if not sockets:
        raise HealthCheckAborted(Code.NOT_ASKED("HAProxy", _("{} has no `stats socket`").format(HAPROXY)))
    expected = [name for kind, name in entries if kind == "server"]
    rows, states = _ask_haproxy(server, sockets)
    yield from _find_unchecked(rows)
    cold = [peer.described for peer in server.site if peer.described.group == "spares"]
    spares = _find_spares(rows, states, expected, {name for spare in cold for name in (spare.name, spare.ansible_host)})
    routed = {name for kind, name in entries if kind == "routed"}
    for backend in ("", *(f"{name}/" for name in routed)):  # "" stands for all backends together
        programs = {name for name, row in rows.items() if row["type"] == SERVER and name.startswith(backend)}
        if programs <= spares:  # none is left for its clients
            spares = spares - programs
    for problem in _find_unused(rows, expected, server.described.group == "standby_appservers"):
        if problem.subject in spares:  # it may also be a program that was forgotten there
            yield as_warning(Code.HTTP_NOT_USED(problem.subject, _("its configuration file says so")))
        else:
            yield problem


def _validate_files(server: HealthCheckTarget) -> Problems:
    more = "" if server.run("test -d %s", MORE_FILES).rc else f" -f {MORE_FILES}"
    if server.run_validator(VALIDATE + more):
        yield Code.HTTP_CONFIGURATION(HAPROXY)


def _ask_haproxy(server: HealthCheckTarget, sockets: list[str]) -> tuple[dict[str, Row], dict[str, Row]]:
    """Return the rows of `show stat` and of `show servers state` by `proxy/name`. One of the sockets must answer."""
    answer = server.ask("HAProxy", "python3 -IS -c %s" + " %s" * len(sockets), SHOW_STAT, *sockets)
    statistics, _blank, state = answer.partition("\n\n")
    rows = list(csv.DictReader(statistics.splitlines()))
    if not rows or any(row.get(column) is None for row in rows for column in COLUMNS):
        raise HealthCheckAborted(Code.ANSWER_NOT_UNDERSTOOD("HAProxy"))
    states = csv.DictReader(state.partition("\n# ")[2].splitlines(), delimiter=" ")  # after a line with its version
    return (
        {f"{row['# pxname']}/{row['svname']}": row for row in rows if row["type"] in (FRONTEND, SERVER)},
        {f"{row['be_name']}/{row['srv_name']}": row for row in states},
    )


def _find_spares(
    rows: dict[str, Row], states: dict[str, Row], named: Collection[str], cold: Collection[str] = ()
) -> set[str]:
    """Return the servers that are unused because the configuration file says so, or that are off as planned.

    `named` are those with a line of their own; the others are slots of a `server-template`.
    `cold` has the names and addresses of the cold spares.
    """
    spares = set()
    for name, state in states.items():
        flags = int(state["srv_admin_state"])
        is_backend_disabled = name not in rows
        is_disabled = not is_backend_disabled and flags & DISABLED_IN_FILE and rows[name]["status"] == "MAINT"
        is_empty_slot = flags & UNRESOLVED and name not in named
        has_no_weight = state["srv_iweight"] == state["srv_uweight"] == "0"
        row = rows.get(name, {})
        is_reserve = row.get("bck") == "1" or state["srv_name"] in cold or state.get("srv_addr") in cold
        is_off_as_planned = is_reserve and row.get("status", "").startswith("DOWN")
        if is_backend_disabled or is_disabled or is_empty_slot or has_no_weight or is_off_as_planned:
            spares.add(name)
    return spares


def _find_unchecked(rows: dict[str, Row]) -> Problems:
    """Report the programs that would keep their clients while they hang, although their backend has another."""
    programs = [name for name, row in rows.items() if row["type"] == SERVER and row["status"].startswith(IN_USE)]
    backends = Counter(rows[name]["# pxname"] for name in programs)
    for name in programs:
        row = rows[name]
        is_unchecked = row["status"] == "no check" and not row.get("agent_status")
        if is_unchecked and row.get("bck") != "1" and backends[row["# pxname"]] > 1:
            yield Code.HTTP_NO_HEALTH_CHECK(name)


def _find_unused(rows: dict[str, Row], expected: list[str], may_be_stopped: bool) -> Problems:
    """Report what is missing or not in use. With `may_be_stopped`, report only what a start would not correct."""
    for name in expected:
        if name not in rows:
            yield Code.HTTP_NOT_USED(name, _("it is not in the running configuration"))
    for name, row in rows.items():
        status = row["status"]
        if row.get("uweight", row["weight"]) == "0":  # `weight` is also 0 early in a slow start
            yield Code.HTTP_NOT_USED(name, _("its weight is 0"))
        elif status.startswith(IN_USE) or (may_be_stopped and status.startswith(STOPPED)):
            continue
        elif status.startswith("DOWN"):
            yield Code.HTTP_PROGRAM_DOWN(name, row.get("check_desc") or status)
        else:
            yield Code.HTTP_NOT_USED(name, _("its status is {}").format(status))
