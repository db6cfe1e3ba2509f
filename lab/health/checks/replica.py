"""Checks that need the lab's own programs or networks, and so run only on a replica."""

import json
import re
import socket
import time
from contextlib import suppress
from http import HTTPStatus
from statistics import median

from lab.core.capabilities import CAPABILITIES
from lab.core.ownership import replace_file
from lab.core.problems import CODES, Code, Problem
from lab.core.shell import ShellScript
from lab.core.topology import LAN
from lab.health.check import APPLIANCES, APPSERVERS, DATABASE_SERVERS, RUNNING, Check, Problems
from lab.health.server import HealthCheckTarget
from lab.replica.docker.changes import without_comments
from lab.replica.docker.status import can_appserver_commit_transaction, http_get, read_emergency_server_status
from lab.replica.faults.application_programs import PROGRAMS
from lab.replica.faults.cables import list_unplugged_networks
from lab.replica.handle import Replica

HAPROXY = "/etc/haproxy/haproxy.cfg"
HAPROXY_AS_LOADED = "/run/haproxy/loaded.cfg"
# systemd only sends a signal for a reload. Whether it failed is in the master process's answer to `show proc`.
ASK_HAPROXY = """import socket
master = socket.socket(socket.AF_UNIX)
master.settimeout(2)
master.connect("/run/haproxy-master.sock")
master.sendall(b"show proc; quit\\n")
print(master.makefile().read())"""
LISTENER_PORT = 1521
SLOW_STORAGE = 3  # exit status of `lab-engine probe`
SLOW_S, SLOW_FACTOR, COMMITS_KEPT = 0.4, 10, 100  # a commit is slow if it takes this long, and so many times the usual
FAILURES, FAILURES_REPORTED_S = 3, 600  # so many operations of one kind in a row, the last of them this recent
NETWORK = ShellScript(__file__, "network.sh")
LOSS_REPORTED = 0.05


@Check((*RUNNING, *APPLIANCES, "spares"), name="hardware")
def check_cables_and_server_status(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the server's cables are plugged in, and that the lab's status has found no problem.

    Those problems concern the server's power, the disk array, the standby or a failed test transaction.
    """
    yield from server.external
    yield from map(Code.UNPLUGGED, list_unplugged_networks(replica, server.name))


@Check(DATABASE_SERVERS, name="engine")
def check_database_can_start_here(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the database could be started on this node, and that the primary's data files are intact.

    The standby's files are read by `examine_standby`.
    """
    command = "lab-engine ready --codes"  # it fails if it has found something; without a line, it has crashed
    for line in (server.run(command).stdout or server.read_command_output(command)).splitlines():
        code, subject = line.split(maxsplit=1)
        yield CODES[code](subject)
    if server.runs_primary_database:
        if not (verify := CAPABILITIES[replica.settings.engine].verify_files):
            yield Code.FILES_NOT_VERIFIED()
        elif damaged := server.read_command_output(f"timeout 20 {verify}").split():
            yield Code.DATA_CORRUPT(", ".join(damaged[:3]) + (f" (+{len(damaged) - 3})" if damaged[3:] else ""))


@Check(DATABASE_SERVERS, name="services")
def check_database_services_run(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the primary offers each of its named services."""
    if server.runs_primary_database:
        listed = server.read_command_output("lab-engine services status || [ $? = 5 -o $? = 7 ]")
        yield from map(Code.SERVICE_STOPPED, re.findall(r"(\S+) stopped", listed))


@Check(DATABASE_SERVERS, measures=True, name="active_node")
def check_storage_speed_and_vip(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the primary's storage is not slow, and that no other machine has an address of this server."""
    if server.runs_primary_database and server.run("lab-engine probe").rc == SLOW_STORAGE:
        yield Code.STORAGE_SLOW()
    addresses = [*replica.topology.service_addresses.values(), replica.topology.host(server.name).addresses[LAN]]
    if not server.is_down and "Unicast reply" in server.run(NETWORK.command("find_duplicates", *addresses)).stdout:
        yield Code.ADDRESS_CONFLICT()


@Check(DATABASE_SERVERS, measures=True, name="network")
def check_packet_loss_mtu_and_port(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the node's LAN has no packet loss, no wrong MTU and no blocked listener port.

    A ping problem is reported only if it occurs with every running application server.
    """
    problem = None
    for client in (peer for peer in server.site if peer.described.group in APPSERVERS and not peer.is_down):
        if not (problem := _find_ping_problem(server, replica.topology.host(client.name).addresses[LAN])):
            break
    if problem:
        yield problem
    elif not server.is_down:
        try:
            address = replica.topology.host(server.name).addresses[LAN]
            socket.create_connection((address, LISTENER_PORT), timeout=2).close()
        except TimeoutError:
            yield Code.PORT_BLOCKED(LISTENER_PORT)
        except OSError:
            pass  # the passive node refuses the connection


def _find_ping_problem(server: HealthCheckTarget, address: str) -> Problem | None:
    counts = re.findall(
        r"(\d+) packets transmitted, (\d+)", server.run(NETWORK.command("ping_small_and_large", address)).stdout
    )
    small, large = [1 - int(received) / max(1, int(sent)) for sent, received in counts] or (1, 1)
    if 1 in (small, large):
        return Code.LAN_UNREACHABLE(server.name) if small == 1 else Code.MTU_WRONG()
    return Code.PACKET_LOSS(loss) if (loss := (small + large) / 2) >= LOSS_REPORTED else None


@Check((*APPSERVERS, "emergency"), name="application")
def check_application_health(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the release and HAProxy's file are current and valid, and that logons and operations work."""
    release = server.run("readlink /opt/his/lib").stdout.strip().rpartition("/")[2]
    if release != (latest := server.run("cat /opt/his/releases/.latest").stdout.strip()):
        yield Code.OLD_RELEASE(release, latest)
    if server.run("haproxy -c -f %s", HAPROXY).rc:
        yield Code.HTTP_CONFIGURATION(HAPROXY)
    else:
        yield from _compare_haproxy_with_its_file(server)
    if server.described.group in APPSERVERS and not server.in_primary_site:
        if not http_get(replica.topology, server.name, "/alive")[0]:
            yield Code.HTTP_SILENT()
        elif (result := server.run("/opt/his/programs check")).rc:
            yield Code.CANNOT_SERVE(result.stderr.rpartition(": ")[2].rstrip(")\n"))
        return  # its database refuses clients on purpose
    for line in server.run(
        "cat /run/his-*/failures.json"
    ).stdout.splitlines():  # from lab/services/dbclient/failures.py
        for operation, streak in json.loads(line).items():
            if len(streak["keys"]) >= FAILURES and time.time() - streak["time"] < FAILURES_REPORTED_S:
                yield Code.OPERATION_FAILS(operation, streak["code"])
    if server.described.group in APPSERVERS and not server.external:
        status, body = http_get(replica.topology, server.name, "/health/logon")
        with suppress(ValueError, LookupError, TypeError):  # a site's application does not have this page
            if status == HTTPStatus.SERVICE_UNAVAILABLE:
                yield Code.LOGON_REFUSED(json.loads(body)["error"]["message"].split(": ", 1)[-1])


def _compare_haproxy_with_its_file(server: HealthCheckTarget) -> Problems:
    processes = server.run("python3 -IS -c %s", ASK_HAPROXY).stdout
    if re.search(r"\[failed: [1-9]", processes):
        yield Code.HTTP_RELOAD_FAILED(HAPROXY)
    elif processes:  # the check of units reports a stopped one
        contents = {without_comments(server.run("cat %s", path).stdout_bytes) for path in (HAPROXY, HAPROXY_AS_LOADED)}
        if len(contents) > 1:
            yield Code.HTTP_NOT_RELOADED(HAPROXY)


@Check(APPSERVERS, measures=True, name="speed")
def check_application_response_time(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the application server's recent operations and its commits are not slow.

    The fastest of three test commits is compared with the median time from earlier checks.
    """
    if server.external or not server.in_primary_site:
        return
    for program in PROGRAMS:
        body = http_get(replica.topology, server.name, "/health/business", Cookie=f"HIS_CE={program.lower()}")[1]
        with suppress(ValueError, LookupError, TypeError):  # it is idle, or does not have this page
            if (answer := json.loads(body))["instance"] == program and answer["quickest_s"] > SLOW_S:
                yield Code.SLOW(program, answer["quickest_s"])
    path, earlier = replica.settings.state / f"commits-{server.name}.json", []
    with suppress(OSError, ValueError):
        earlier = json.loads(path.read_text())
    seconds = min(_measure_test_commit_seconds(replica, server.name) for _attempt in range(3))
    if seconds > max(SLOW_S, SLOW_FACTOR * median(earlier or [0])):
        yield Code.SLOW("COMMIT", seconds)
    elif server.saves_times:
        with suppress(OSError):  # another check writes at the same moment
            replace_file(path, json.dumps([*earlier[-COMMITS_KEPT:], seconds]))


def _measure_test_commit_seconds(replica: Replica, appserver: str) -> float:
    start = time.monotonic()
    can_appserver_commit_transaction(replica.topology, appserver)
    return time.monotonic() - start


@Check(["emergency"], measures=True, name="emergency_copy")
def check_emergency_server_db_copy(server: HealthCheckTarget, replica: Replica) -> Problems:
    """Check that the emergency server reports no problem, such as a failed or outdated nightly copy."""
    if not server.unreachable_reason:
        status = read_emergency_server_status(replica.topology)
        yield from status.problems if status else [Code.CHECK_FAILED("lab-emergency", Code.NOT_REACHED.message)]
