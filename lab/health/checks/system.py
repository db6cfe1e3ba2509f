"""Checks of the operating system: logon, clock, disks, units, and equal files within a group."""

import time
from dataclasses import replace
from fnmatch import fnmatchcase

from lab.core.problems import Code, Severity
from lab.core.shell import ShellScript
from lab.core.site_servers import OWN_GROUPS
from lab.core.terms import translate_status_word
from lab.core.text import _
from lab.health.check import APPLIANCES, APPSERVERS, PAIR, RUNNING, Check, HealthCheckAborted, Problems
from lab.health.server import HealthCheckTarget
from lab.provision.built import list_applied_files
from lab.replica.docker.changes import is_harmless_file, without_comments

MAX_CLOCK_SKEW_S = 5.0
WARNING_PERCENT, ERROR_PERCENT = 90, 98
DISKS = ShellScript(__file__, "disks.sh").command()
NIGHTLY_TIMER = "emergency-nightly.timer"  # stopped during every rehearsal, but never disabled
UNITS = ShellScript(__file__, "units.sh").command(NIGHTLY_TIMER)
MATCHING_UNITS = "systemctl list-unit-files --no-legend -- %s; systemctl list-units --plain --no-legend -- %s"
ONE_UNIT = "systemctl show -p Id,Type,RemainAfterExit,ActiveState,UnitFileState,LoadState -- %s"
# systemd restarts these, so nothing else shows a crash. It is reported for a while, or until `systemctl reset-failed`.
RESTARTED, CRASH_REPORTED_S = ("ce@", "haproxy."), 600
CLUSTER_FILES = ("/etc/corosync/corosync.conf", "/etc/corosync/authkey")
# Per-server files, and links that the check of units covers.
SKIP = r"\( -name nssdb -o -name '*.wants' -o -name host.json -o -name __pycache__ \) -prune -o"
MODES = rf"""find "$@" {SKIP} ! -type d -printf '%p\t%m%l\n'"""
CHECKSUMS = rf"""find "$@" {SKIP} -type f -exec sha256sum {{}} +"""
# The same for a replica, where the access times show `lab verify` which files the programs read.
CHECKSUMS_WITHOUT_TRACE = rf"""find "$@" {SKIP} -type f -exec python3 -IS -c 'import hashlib, os, sys
for path in sys.argv[1:]:
    with open(os.open(path, os.O_NOATIME), "rb") as file:
        print(hashlib.sha256(file.read()).hexdigest(), path)' {{}} +"""


@Check((*RUNNING, *APPLIANCES), name="logon")
def check_server_accepts_commands(server: HealthCheckTarget) -> Problems:
    """Check that a command can be run on the server."""
    if not server.described.ssh:
        yield Code.NO_SSH()
    elif server.unreachable_reason and not server.is_down:
        yield Code.UNREACHABLE(server.unreachable_reason)


@Check(name="clock")
def check_clock_offset(server: HealthCheckTarget) -> Problems:
    """Check that the server's clock differs from this machine's by at most 5 seconds."""
    sent, reading, received = time.time(), float(server.read_command_output("date +%s.%N")), time.time()
    for direction, seconds in (("slow", sent - reading), ("fast", reading - received)):
        if seconds > MAX_CLOCK_SKEW_S:
            yield Code.CLOCK_WRONG(translate_status_word(direction), seconds)


@Check(name="disk_space")
def check_free_disk_space(server: HealthCheckTarget) -> Problems:
    """Check that no local file system is nearly out of space or of inodes."""
    for line in server.read_command_output(DISKS).splitlines():
        space, inodes, mount_point = line.split(maxsplit=2)
        for code, percent in ((Code.DISK_FULL, int(space)), (Code.INODES_USED_UP, int(inodes))):
            if percent >= WARNING_PERCENT:
                severity = Severity.ERROR if percent >= ERROR_PERCENT else Severity.WARNING
                yield replace(code(mount_point, percent), severity=severity)
                break  # XFS makes inodes from free space, so a full disk has none either


@Check((*RUNNING, *APPLIANCES), name="units")
def check_systemd_units_running(server: HealthCheckTarget) -> Problems:
    """Check that the systemd units listed in the inventory are running and would start at boot."""
    blocks = server.read_command_output(UNITS).split("\n\n")
    *states, system = (dict(line.split("=", 1) for line in block.splitlines()) for block in blocks)
    for unit in states:
        name, enabled, active = unit["Id"], unit.get("UnitFileState"), unit["ActiveState"]
        if not any(fnmatchcase(name, pattern) or name == f"{pattern}.service" for pattern in server.described.units):
            continue
        if active == "failed":
            yield Code.UNIT_FAILED(name)
        if _is_job(unit) or (server.described.group in OWN_GROUPS and _has_unmet_condition(unit)):
            continue
        if (enabled, active) == ("enabled", "inactive") and name != NIGHTLY_TIMER:
            yield Code.UNIT_STOPPED(name)
        on_demand = server.described.group == "emergency" and name.startswith(RESTARTED)  # the opening starts these
        if enabled in ("disabled", "masked") and (active == "active" or name == NIGHTLY_TIMER) and not on_demand:
            yield Code.UNIT_DISABLED(name)
        if unit.get("MainPID") in system["Stopped"].split():
            yield Code.UNIT_HANGS(name)
        if name.startswith(RESTARTED) and int(unit.get("NRestarts", 0)):
            age_s = float(system["Uptime"]) - int(unit["InactiveExitTimestampMonotonic"]) / 1e6
            if age_s < CRASH_REPORTED_S:
                yield Code.UNIT_CRASHED(name, age_s, unit["NRestarts"])
    if "units" in server.described.model_fields_set:  # the default names units that a server need not have
        for pattern in server.described.units:
            yield from _find_absent_units(server, pattern)


def _find_absent_units(server: HealthCheckTarget, pattern: str) -> Problems:
    """Report described units that do not run. UNITS does not list one that is also disabled, or is not installed."""
    if pattern == "*":  # whatever is enabled or runs
        return
    names = [pattern]
    if has_wildcard := bool(set(pattern) & set("*?[")):
        listed = server.run(MATCHING_UNITS, pattern, pattern).stdout.splitlines()
        names = sorted({line.split()[0] for line in listed if line.strip() and "@." not in line})
    if not names:
        yield Code.UNIT_NOT_LOADED(pattern, "not-found")
    for name in names:
        unit = dict(line.split("=", 1) for line in server.read_command_output(ONE_UNIT, name).splitlines())
        enabled = unit.get("UnitFileState")
        if unit["LoadState"] != "loaded":
            yield Code.UNIT_NOT_LOADED(unit["Id"], unit["LoadState"])
        elif unit["ActiveState"] == "inactive" and not _is_job(unit) and not (has_wildcard and enabled == "static"):
            yield Code.UNIT_STOPPED(unit["Id"])
            if enabled == "disabled":
                yield Code.UNIT_DISABLED(unit["Id"])


def _has_unmet_condition(unit: dict[str, str]) -> bool:
    """Tell whether a unit of a site's playbook does not start in a container, as a time service does not."""
    return unit.get("ConditionResult") == "no" and unit.get("ConditionTimestampMonotonic", "0") != "0"


def _is_job(unit: dict[str, str]) -> bool:
    return (unit.get("Type"), unit.get("RemainAfterExit")) == ("oneshot", "no")


@Check((*PAIR, *APPSERVERS), name="same_files")
def check_files_equal_across_group(server: HealthCheckTarget) -> Problems:
    """Check that the time zone and the files listed in the inventory are equal on all servers of the group."""
    for peer in (peer for peer in server.reachable_servers_in_same_group if peer is not server):
        names = sorted([server.name, peer.name])
        if server.read_command_output("date +%z") != peer.read_command_output("date +%z"):
            yield replace(Code.SERVERS_DIFFER(_("the time zone"), *names), subject="/etc/localtime")
        if not (roots := server.described.same_files + (CLUSTER_FILES if _is_cluster_node(server) else ())):
            yield Code.NOT_DESCRIBED("same_files")
            continue
        yield from list_differing_files(server, peer, roots)


def list_differing_files(server: HealthCheckTarget, peer: HealthCheckTarget, roots: tuple[str, ...]) -> Problems:
    """Report each file under `roots` whose mode or content, without comments, differs between two servers."""
    ours, theirs = _read_file_modes_and_checksums(server, roots), _read_file_modes_and_checksums(peer, roots)
    paths = ours.keys() | theirs.keys()
    paths |= {root for root in roots if not any(path.startswith(root) for path in paths)}  # missing, or hidden
    for path in sorted(path for path in paths if not is_harmless_file(path)):
        try:
            if not _is_file_same_on_peer(path, server, peer, ours.get(path, ("", "")), theirs.get(path, ("", ""))):
                names = sorted([server.name, peer.name])
                # A site's playbook may give each server values of its own.
                if not (server.replica and path in list_applied_files(server.replica, names)):
                    yield Code.SERVERS_DIFFER(path, *names)
        except HealthCheckAborted as stopped:
            yield stopped.problem


def _is_cluster_node(server: HealthCheckTarget) -> bool:
    return server.described.group in PAIR and bool(server.described.cluster_resources)


def _read_file_modes_and_checksums(server: HealthCheckTarget, roots: tuple[str, ...]) -> dict[str, tuple[str, str]]:
    """Return {path: (permissions, SHA-256 checksum)} for the server's files under the paths in `roots`.

    The checksum is "" for a file that the logged-on OS account cannot read.
    """
    command = "sh -c %s sh" + " %s" * len(roots)
    scripts = (MODES, CHECKSUMS_WITHOUT_TRACE if server.replica else CHECKSUMS)
    modes, sums = (server.run(command, script, *roots).stdout.splitlines() for script in scripts)
    checksums = {path: checksum for checksum, path in (line.split(maxsplit=1) for line in sums)}
    return {path: (mode, checksums.get(path, "")) for path, mode in (line.rsplit("\t", 1) for line in modes)}


def _is_file_same_on_peer(
    path: str,
    server: HealthCheckTarget,
    peer: HealthCheckTarget,
    mode_and_hash: tuple[str, str],
    peer_mode_and_hash: tuple[str, str],
) -> bool:
    if mode_and_hash[0] != peer_mode_and_hash[0]:
        return False
    if mode_and_hash[1] and peer_mode_and_hash[1]:
        if mode_and_hash == peer_mode_and_hash:
            return True
        ours, theirs = (side.run("cat %s", path) for side in (server, peer))
        is_read = not ours.rc and not theirs.rc
        return is_read and without_comments(ours.stdout_bytes) == without_comments(theirs.stdout_bytes)
    if server.logs_on_as_root:  # it is a link, or missing on both
        return True
    return len({side.run("sha256sum %s", path, root=True).stdout for side in (server, peer)}) == 1
