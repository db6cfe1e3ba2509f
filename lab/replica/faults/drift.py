"""Configuration drift: a file differs between two servers of a pair, and the next start fails."""

from zlib import crc32

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.faults.shell import MARKER_DIRECTORY, ShellFault

SCRIPT = ShellScript(__file__, "drift.sh")
AGENTS = "/usr/lib/ocf/resource.d/lab"


def _make_file_edit_fault(
    name: str, path: str, edit_command: str, description: str, fits: str = "dbserver", symptom: str = ""
) -> ShellFault:
    """Define a fault that changes or deletes the file `path` with the shell command `edit_command`.

    The fault first makes a backup of the file. Healing the fault restores that backup.
    """
    backup = f"{MARKER_DIRECTORY}/.{crc32(name.encode()):08x}.orig"
    return ShellFault(
        name=name,
        description=description,
        fits=(fits,),
        symptom=symptom or f"servers-differ:{path}",
        inject=f"{SCRIPT.command('inject', backup)} {path} {edit_command}",
        heal=f"{SCRIPT.command('heal', backup)} {path}",
        shows=f"{SCRIPT.command('shows', backup)} {path}",
    )


FAULTS = (
    _make_file_edit_fault(
        "cluster-key-differs",
        "/etc/corosync/authkey",
        "shred --exact --iterations 1",
        _("the cluster's key was renewed on this node alone: it could not join again"),
    ),
    _make_file_edit_fault(
        "cluster-name-differs",
        "/etc/corosync/corosync.conf",
        "sed -i 's/cluster_name: .*/&-test/'",
        _("the node has the configuration of a test cluster: it could not join again"),
    ),
    _make_file_edit_fault(
        "agent-missing",
        f"{AGENTS}/database",
        "rm",
        _("an update has removed the cluster's agent for the database"),
        symptom=f"agent-missing:{AGENTS}/database",
    ),
    _make_file_edit_fault(
        "agent-not-executable",
        f"{AGENTS}/storage",
        "chmod a-x",
        _("the cluster's agent for the storage is no longer executable"),
    ),
    _make_file_edit_fault(
        "fence-agent-missing", "/usr/sbin/fence_redfish", "rm", _("an update has removed the fence agent")
    ),
    _make_file_edit_fault(
        "bmc-password-stale",
        "$(ls /etc/pacemaker/bmc-password-* | grep -v $node)",
        "sed -i 's/^/old-/'",
        _("the node knows only an old password of its partner's BMC"),
        symptom="cannot-fence",
    ),
    _make_file_edit_fault(
        "bmc-not-trusted",
        "/etc/pacemaker/bmc-authority.pem",
        "truncate --size 0",
        _("the node no longer trusts the BMCs' certificates"),
        symptom="cannot-fence",
    ),
    _make_file_edit_fault(
        "oracle-home-moved",
        "/etc/lab-engine.env",
        "sed -i 's|^ENGINE_START=|&/old|'",
        _("the node would start the database from a home that no longer exists"),
        symptom="engine-missing",
    ),
    _make_file_edit_fault(
        "mount-type-wrong",
        "/etc/lab-storage.json",
        "sed -i s/ext4/xfs/",
        _("the node would mount the shared disk with the wrong type of file system"),
    ),
    *(
        _make_file_edit_fault(
            f"{kind}-in-utc",
            "/etc/localtime",
            "ln -sf /usr/share/zoneinfo/UTC",
            _("the {}'s time zone is UTC, unlike its peer's").format(description),
            kind,
        )
        for kind, description in (("dbserver", _("database server")), ("appserver", _("server", context="faults")))
    ),
    _make_file_edit_fault(
        "connect-string-stale",
        "/etc/his/ce.env",
        "sed -i s/PORT=1521/PORT=1522/",
        _("the application's connect string names the wrong port: it fails at the next restart"),
        "appserver",
    ),
    _make_file_edit_fault(
        "password-file-stale",
        "/etc/his/password",
        "sed -i 's/^/old-/'",
        _("the application server has an old database password: it fails at the next restart"),
        "appserver",
    ),
    _make_file_edit_fault(
        "httpserver-misconfigured",
        "/etc/haproxy/haproxy.cfg",
        "sed -i 's/^backend/back_end/'",
        _("the HttpServer's configuration has a typing error: it fails at the next restart"),
        "appserver",
        "http-configuration",
    ),
)
