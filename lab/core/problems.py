"""Everything that a health check can report. Programs compare a problem's code and subject, never its text."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from enum import Enum, StrEnum, unique
from fnmatch import fnmatchcase

from lab.core.errors import BadInput, suggest_names
from lab.core.text import Text, _, labelled


class Severity(StrEnum):
    """The severity of a problem that a health check found.

    An error means that an emergency procedure cannot run, and it fails a rehearsal. A warning is only
    reported. NOT_CHECKED means that the check could not be made.
    """

    ERROR = "error"
    WARNING = "warning"
    NOT_CHECKED = "not checked"


@dataclass(frozen=True)
class Problem:
    """One result of a health check.

    Attributes:
        host: The affected server's name in the inventory.
        subject: The affected unit, file, resource or account; empty if it is the server itself.
    """

    code: Code
    host: str
    severity: Severity
    text: str
    subject: str = ""

    def matches(self, symptom: str) -> bool:
        """Return whether this problem matches the pattern `symptom`.

        A pattern is `code` or `code:subject`, such as `unit-stopped:corosync*`. The subject may contain
        wildcards. Alternative patterns are separated by `|`.
        """
        return any(
            self.code is code and fnmatchcase(self.subject, subject) for code, subject in parse_problem_pattern(symptom)
        )

    def as_dict(self) -> dict[str, str]:
        """Return plain values for JSON."""
        return vars(self) | {"code": str(self.code)}


@unique
class Code(Enum):
    """The kinds of problem that a health check can report.

    Each member has a message template and a severity, which is "error" by default. As a string, a member
    such as UNIT_STOPPED is written `unit-stopped`.
    """

    def __init__(self, message: Text, severity: str = "error") -> None:
        self.message, self.severity = message, Severity(severity)

    def __str__(self) -> str:
        return self.name.lower().replace("_", "-")

    def __call__(self, subject: object = "", *values: object, host: str = "") -> Problem:
        """Create a `Problem` of this kind.

        `subject` (the affected item, such as a file) and `values` fill the placeholders of the message.
        An empty `host` means the server that is being checked.
        """
        return Problem(self, host, self.severity, self.message.format(subject, *values), str(subject))

    # The check itself
    NO_RIGHT = _("the account needs this right: {}"), "not checked"
    QUERY_REJECTED = _("a query of the lab failed: {}"), "not checked"
    QUERY_TIMED_OUT = _("the logon worked, but the queries did not finish in {} s"), "not checked"
    VIEW_TOO_SLOW = _("the query of {} did not finish in {} s"), "not checked"
    NOT_DESCRIBED = _("not described: {}"), "not checked"
    NO_SSH = _("everything that needs SSH (`ssh: false`)"), "not checked"
    NOT_REHEARSED = _("no rehearsal to compare with"), "not checked"
    NOT_REACHED = _("no answer"), "not checked"
    FILES_NOT_VERIFIED = _("this engine's data files are not read"), "not checked"
    PRIMARY_NOT_READ = _("the standby was not compared with the primary: {}"), "not checked"
    CAPACITY_NOT_READ = _("the usage of {}: {}"), "not checked"
    CONTENT_NOT_CHECKED = _("the content of {1}; only an import shows that its rows are there: {0}"), "not checked"
    JOB_END_NOT_KNOWN = _("whether {1} is complete; describe the `log` of the job that wrote {0}"), "not checked"
    NOT_ASKED = _("{} could not be asked: {}"), "not checked"
    ANSWER_NOT_UNDERSTOOD = _("the answer of {} was not understood"), "not checked"
    TIE_NOT_KNOWN = _("corosync-quorumtool does not say which node wins a tie"), "not checked"
    PROGRAM_TOO_OLD = _("{} is too old to be asked"), "not checked"
    FENCE_TARGET_NOT_KNOWN = _("which server {} would switch off; it is no described BMC"), "not checked"
    PATHS_NOT_KNOWN = _("the paths to the disk array: {}"), "not checked"
    RAC_MOVE_NOT_KNOWN = _("RAC: service {} runs only on {}, and nothing shows that it could move"), "not checked"
    EXPIRY_NOT_READ = _("the expiry of the account {}, which is not a local one"), "not checked"
    CHECK_FAILED = _("`{}` failed: {}")
    # Servers
    SERVER_STATE = _("the server is {}")
    UNREACHABLE = _("no logon: {}")
    CLOCK_WRONG = _("its clock is {1:.0f} s {0}"), "warning"
    DISK_FULL = _("{} is {}% full")
    INODES_USED_UP = _("{} has used {}% of its inodes: delete small files, such as old audit files")
    UNIT_FAILED = _("the unit {} has failed")
    UNIT_STOPPED = _("{} is stopped")
    UNIT_DISABLED = _("{} does not start at boot")
    UNIT_HANGS = _("{} hangs", context="problems")
    UNIT_CRASHED = _("{} crashed {:.0f} s ago (restarts: {})"), "warning"
    SERVERS_DIFFER = _("{} differs between {} and {}")
    FILE_INVALID = _("{} has a mistake, so {} would not start again: {}")
    FILE_NOT_LOADED = _("{} differs from what runs: {} is {} in the file, and {} now")
    EXPIRED = _("{} has expired")
    EXPIRING = _("{} expires on {}"), "warning"
    BMC_UNREACHABLE = _("the BMC cannot be queried: {}")
    BMC_REFUSES = _("the BMC refuses the password")
    # Networks
    UNPLUGGED = _("not plugged into {}")
    LAN_UNREACHABLE = _("{} reaches no client: check its switch port and VLAN")
    MTU_WRONG = _("loses its large packets on the LAN: check the MTU")
    PACKET_LOSS = _("loses {:.0%} of its packets on the LAN"), "warning"
    PORT_BLOCKED = _("drops connections to port {}: check its firewall and connection table")
    ADDRESS_CONFLICT = _("another machine has the service address too")
    # The cluster
    CLUSTER_STOPPED = _("the cluster is stopped: run `systemctl start pacemaker`")
    CLUSTER_TOO_SMALL = _("the cluster has fewer than two nodes")
    NO_QUORUM = _("the cluster has no quorum")
    QUORUM_IGNORED = _("the cluster ignores the quorum")
    QUORUM_DEVICE_LOST = _("the quorum device (corosync-qnetd) is unreachable")
    RING_DOWN = _("the cluster's ring {} is down")
    MAINTENANCE_MODE = _("the cluster is in maintenance mode")
    ALL_STOPPED = _("the cluster is set to stop all resources")
    FENCING_OFF = _("fencing is switched off")
    NO_FENCE_DEVICE = _("the cluster has no fence device")
    CANNOT_FENCE = _("cannot fence the other node: check the fence agent, the BMC, its password and its certificate")
    FENCES_SURVIVOR = _("{}, the fence device for {}, reaches the BMC of {}: the surviving node would be switched off")
    FENCES_OTHER_SERVER = _("{}, the fence device for {}, reaches {}, and not that node's BMC {}")
    NODE_OFFLINE = _("{} is not online")
    NODE_STATE = _("{1} is {0}")
    NODE_HEALTH = _("the health attribute {} of {} is {}: remove its cause, and then reset the attribute")
    NODE_GETS_NO_ANSWER = _("{} gets no answer from the database")
    NODE_DID_NOT_SERVE = _("{} did not answer its clients")
    AGENT_MISSING = _("the cluster's agent {} is missing or not executable")
    MONITOR_OFF = _("the cluster runs no monitor for {}, so it would not notice its failure")
    RESOURCE_MISSING = _("the cluster has no resource {}")
    RESOURCE_UNMANAGED = _("{} is not managed")
    RESOURCE_STOPPED = _("{} is not running")
    RESOURCE_FAILED = _("recorded failure: {}")
    RESOURCE_TWICE = _("{} runs on more than one node")
    RESOURCES_APART = _("the service's resources run on different nodes: {}")
    WOULD_RUN_APART = _(
        "after a crash, the service's resources would run on different nodes: {}. Put them in one group"
    )
    ADDRESS_CANNOT_START = _("the address {} cannot start on this node: {}")
    SCAN_MISLEADS = _("SCAN sends the clients of the database on {} to {}, which does not have it ({})")
    MOVES_BACK = (
        _("after a repair, {} would move back to {} by itself: the preference {:g} is above the stickiness {:g}"),
        "warning",
    )
    VIP_MOVED = _("the VIP of {} is on the other node, where it refuses clients")
    RESOURCE_BANNED = _("{} is banned from {}")
    RESOURCE_PINNED = _("{} is pinned to {}, and would move back there")
    FAILOVER_BLOCKED = _("if {1} failed, Pacemaker would not start {0} on the other node: {2}")
    CRASH_NOT_RECOVERED = _("if {} crashed, Pacemaker would not recover it: {}")
    FAILOVER_WITHOUT_FENCING = _(
        "if {} failed, Pacemaker could not fence it: check the fence devices' hosts, constraints and levels"
    )
    FAILOVER_WITHOUT_QUORUM = _("if {} failed, the cluster would have only {} of the {} votes for its quorum")
    # The database
    DATABASE_UNREACHABLE = _("the database cannot be queried: {}")
    ACCOUNT_CLOSED = _("the database account {} is {}")
    SEQUENCE_EXHAUSTED = _("the sequence {} has run out (ORA-08004)")
    DATA_CORRUPT = _("data files are damaged (ORA-01578): {}")
    LOCK_HELD = (_("{} is locked by session {},{} of {} ({} on {}), for {} s now, in instance {}"), "warning")
    LONG_RUNNING = (
        _("long-running sessions in the database: {4} of {1} ({0} on {2}), for up to {5} s now, in instance {3}"),
        "warning",
    )
    TABLESPACE_FULL = _("the tablespace {} is {}% full")
    RECOVERY_AREA_FULL = _("the recovery area {} is {}% full, without the files that Oracle may delete")
    ASM_GROUP_FULL = _("the ASM disk group {} is {}% full")
    PROCESS_LIMIT = _("the instance's limit {} is {}% used")
    SERVICE_STOPPED = _("the database service {} is stopped (ORA-12514): run `lab-engine services start`")
    OLD_PASSWORD = _("{} does not have the database password that the application uses")
    ENGINE_MISSING = _("the program that starts the database is missing: {}")
    ENGINE_FORBIDDEN = _("the database's account cannot start it here, because it cannot use {}")
    LISTENER_ADDRESS = _("the listener's address {} is not this server's: correct the listener's file")
    LISTENER_ELSEWHERE = _("the listener would not listen on {}, where its clients connect: correct its file")
    LISTENER_FILE = _("the listener's file cannot be used: {}")
    PORT_TAKEN = _("the database's port is taken by {}")
    ARCHIVE_FULL = _("the archive area is full, and the database has stopped (ORA-00257)")
    # The standby: one for each code of the broker's `find_problems`. The subject is the site, `main` or `dr`.
    STANDBY_LAG = _("the standby is {1:.0f} s behind")
    STANDBY_LAG_UNKNOWN = _("the standby's lag is not known: {1}")
    STANDBY_GAP = _("archive gap: the standby lacks redo that it needs")
    STANDBY_OTHER_DATABASE = _(
        "the primary was restored, so the standby may be newer: fail over, or run `lab-standby create --replace`"
    )
    STANDBY_TRANSPORT_OFF = _("redo transport to the standby is stopped")
    STANDBY_APPLY_OFF = _("redo apply on the standby is stopped")
    STANDBY_UNREACHABLE = _("the role of site {} is not known: {}")
    STANDBY_NOT_CREATED = _("site {} has no complete copy of the database: run `lab-standby create`")
    STANDBY_NEEDS_REINSTATEMENT = _("site {} was the primary before a failover: follow the runbook dr-reinstate")
    STANDBY_INTERRUPTED = _("site {} has not finished a switchover or failover: run the same command again")
    STANDBY_PRIMARY_CLOSED = _("site {} is the primary, but its database is not open")
    STANDBY_RESTRICTED = _("only administrators can connect to site {}: finish the runbook dr-failover")
    STANDBY_TWO_PRIMARIES = _("both data centres have a primary")
    STANDBY_DIVERGED = _(
        "the standby does not follow this primary, whatever lag it reports: find out which has the right data"
    )
    STANDBY_NOT_EXAMINED = _("the standby could not be examined: {}")
    WITNESS_LOST = _("the witness could not record a failover: {}")
    NO_FORCE_LOGGING = _("the primary's FORCE_LOGGING is off: NOLOGGING loads do not reach the standby"), "warning"
    DATA_GUARD_ROLE = _("the database that `data_guard` names has the role {}, not PHYSICAL STANDBY")
    # A real RAC
    RAC_INSTANCE_DOWN = _("RAC: only {} of {} instances are running")
    RAC_INSTANCE_STATE = _("RAC: instance {} is {}")
    RAC_SERVICE_STOPPED = _("RAC: service {} runs on no open instance")
    RAC_SERVICE_MISPLACED = _("RAC: service {} runs on {}, but not on {}"), "warning"
    RAC_SESSIONS_ON_ONE_NODE = _("RAC: all {1} sessions of service {0} are on instance {2}"), "warning"
    RAC_SCAN_UNKNOWN = _("RAC: the SCAN name {} cannot be resolved")
    RAC_SCAN_TOO_FEW = _("RAC: the SCAN name {} has only {} of {} addresses; is it in a hosts file?"), "warning"
    RAC_SCAN_FAILS = _("RAC: SCAN address {} does not lead to service {} on instance {}: {}")
    # Storage
    STORAGE_UNREACHABLE = _("the storage cannot be reached: {}")
    STORAGE_SLOW = (_("the shared storage is slow; a failover would not help"), "warning")
    ARRAY_CONTROLLER = _("array: controller {} does not answer")
    ARRAY_DISK = _("array: disk {} is {}")
    ARRAY_DOWN = _("array: no controller owns the disks")
    ARRAY_RESYNC = _("array: {} regions differ")
    ARRAY_PATH = _("array: {1}'s path by {0} has failed")
    PATHS_ON_ONE_FABRIC = _("array: all of this node's paths use one switch ({})")
    PATHS_TO_ONE_CONTROLLER = _("array: all of this node's paths lead to one controller ({})")
    PATHS_FAILED = _("array: these paths of {} have failed: {}")
    NO_PATH = _("array: the multipath disk {} has no working path")
    # The application
    COMMIT_FAILS = _("the test transaction failed")
    HTTP_SILENT = _("does not answer clients on port 80: check the HttpServer and the firewall")
    CANNOT_SERVE = _("could not serve after a change of site: {}")
    LOGON_REFUSED = _("the application cannot log on again: {}")
    OPERATION_FAILS = _("the operation {} keeps failing with {}"), "warning"
    SLOW = _("{} is slow: it takes {:.1f} s or more"), "warning"
    OLD_RELEASE = _("runs release {} instead of {}")
    HTTP_CONFIGURATION = _("{} has a mistake: the HttpServer would not start again")
    HTTP_RELOAD_FAILED = _("HAProxy does not run its saved configuration: its reload failed. Correct {}, and reload it")
    HTTP_NOT_RELOADED = _("HAProxy does not run its saved configuration: {} has changed since"), "warning"
    HTTP_PROGRAM_DOWN = _("HAProxy does not use {}, whose health check fails: {}")
    HTTP_NO_HEALTH_CHECK = _("HAProxy does not check {}, so its clients would stay with it if it hung")
    HTTP_NOT_USED = _("HAProxy does not use {}: {}")
    # An application server's way to the database
    CONNECT_STRING_WEAK = _("check the application's connect string: {1}"), "warning"  # subject: the review's code
    NAME_RESOLVES_WRONGLY = _("the name {} resolves to [{}] instead of [{}]: check /etc/hosts")
    WRONG_DATABASE = _("its connect string does not lead to its own site's database: {}")
    STANDBY_SERVER_UNREACHABLE = _("gets no answer from the database's port at {}: check the firewalls between them")
    SCAN_LISTENER_UNREACHABLE = _("gets no answer from the SCAN listener at {}")
    VIP_UNREACHABLE = _("cannot reach the VIP of {}, to which SCAN may redirect it")
    DEAD_CONNECTIONS = _("has dead connections to the database at {}: check the firewalls between them"), "warning"
    # Backups and copies
    PATH_MISSING = _("there is no {}")
    NO_ROOM = _("{} has {} MiB free, but the data take {} MiB")
    JOB_MISSING = _("{1} is missing or unreadable: {0}")
    JOB_OLD = _("{1} is {2:.0f} hours old: {0}")
    JOB_EMPTY = _("{1} is empty: {0}")
    JOB_DAMAGED = _("{1} is no dump, or not a complete one: {0}")
    JOB_UNKNOWN_FORMAT = _("{1} does not begin like a dump; try to import it: {0}"), "warning"
    JOB_FAILED = _("{1} did not succeed: {0}")
    NIGHTLY_COPY = Text("{1}", "{1}"), "warning"  # subject: the stage that failed; `stored` for an old or damaged copy
    # Runbooks
    ACCOUNT_MISSING = _("there is no account {}")
    NO_SHELL = _("{} has no login shell")
    PROGRAM_MISSING = _("the program {} is missing, or hidden from the reading account")
    PROGRAM_FORBIDDEN = _("{1} may not run {0}")
    UNIT_NOT_LOADED = _("the unit {} is {}")
    # Drift
    NOT_AS_DESCRIBED = _("drift: {} is {}, described as {}"), "warning"
    NOT_AS_REHEARSED = _("drift: {} is {}, rehearsed with {}"), "warning"
    PLAN_CHANGED = (_("drift: the plan has changed since the last rehearsal"), "warning")


CODES = {str(code): code for code in Code}


def parse_problem_pattern(symptom: str) -> list[tuple[Code, str]]:
    """Split a problem pattern, such as `unit-stopped:coro*|no-quorum`, into (code, subject) pairs.

    A missing subject becomes the wildcard `*`. Raises BadInput for an unknown problem code.
    """
    alternatives = [part.partition(":")[::2] for part in symptom.split("|") if part]
    for name, _subject in alternatives:
        if name not in CODES:
            raise BadInput(_("Unknown problem code {!r}").format(name), todo=suggest_names(name, CODES))
    return [(CODES[name], subject or "*") for name, subject in alternatives]


def format_problem_lines(problems: Iterable[Problem]) -> list[str]:
    """Format problems as `servers: text`, with one line for a problem that several servers share."""
    hosts: dict[str, set[str]] = {}
    for problem in problems:
        hosts.setdefault(problem.text, set()).add(problem.host)
    return [labelled(", ".join(sorted(names)), text) for text, names in hosts.items()]
