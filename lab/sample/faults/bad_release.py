"""A broken release of the application is deployed on a server, with the server's own command."""

from lab.core.shell import ShellScript
from lab.core.text import _
from lab.replica.faults.fault import Fault
from lab.replica.faults.processes import file_exists_on_server
from lab.replica.handle import Replica

RELEASES = "/opt/his/releases"
BROKEN = f"{RELEASES}/broken-on-purpose"
SCRIPT = ShellScript(__file__, "bad_release.sh")


class BrokenReleaseFault(Fault):
    """A fault that deploys a deliberately broken version of the application, which cannot start."""

    def inject(self, replica: Replica, host: str) -> str:
        """Deploy the broken release and report the server's response."""
        result = replica.exec(host, SCRIPT.argv("inject", BROKEN), timeout=180)
        answer = (result.stdout + result.stderr).strip().rpartition("\n")[2]
        return self.describe_if_present(replica, host) and _("deployed, and the server answered: {}").format(answer)

    def heal(self, replica: Replica, host: str) -> None:
        """Restore the previous release and delete the broken one."""
        if file_exists_on_server(replica, host, f"{BROKEN}/.before"):
            replica.exec(host, SCRIPT.argv("heal", BROKEN), timeout=180)

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the broken application release exists on the host. Otherwise return ""."""
        return _("{} exists").format(BROKEN) if file_exists_on_server(replica, host, BROKEN) else ""


FAULT = BrokenReleaseFault(
    name="bad-release",
    description=_("a broken release of the application is deployed"),
    symptom="old-release",
    fits=("appserver",),
    clauses=("3.1.2-trigger-program",),
    sample_only=True,
)
