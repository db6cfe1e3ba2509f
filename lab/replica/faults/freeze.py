"""A blue screen: the server is powered on and answers nothing, but keeps everything that it holds."""

from docker.errors import APIError
from docker.models.containers import Container

from lab.core.errors import StepFailed
from lab.core.text import _
from lab.core.wait import wait_until
from lab.replica.faults.fault import Fault, RepairerRole
from lab.replica.faults.processes import get_container_status
from lab.replica.handle import Replica

FREEZE_SECONDS = 10.0


class Freeze(Fault):
    """A fault that simulates a hung operating system by pausing every process in the server's container."""

    def inject(self, replica: Replica, host: str) -> None:
        """Pause the server's container."""
        container = replica.container(host)
        refused = wait_until(
            lambda: _try_pause_container(container), FREEZE_SECONDS, _("{} to freeze").format(host), interval=0.05
        )
        if isinstance(refused, APIError):
            raise StepFailed(
                _("{} did not take effect on {}").format(self.name, host), where=str(refused.explanation or refused)
            )

    def heal(self, replica: Replica, host: str) -> None:
        """Unpause the server's container."""
        container = replica.container(host)
        if container.status != "paused":
            return
        try:
            container.unpause()
        except APIError as error:
            if "not paused" not in str(error) and "not running" not in str(error):
                raise

    def describe_if_present(self, replica: Replica, host: str) -> str:
        """Return a message if the server's container is paused, or an empty string otherwise."""
        return _("power on, every process frozen") if get_container_status(replica, host) == "paused" else ""


def _try_pause_container(container: Container) -> bool | APIError:
    """Try once to pause a container, and return True if it is now paused.

    Return False if a process could not be frozen yet; the caller should retry. Any other Docker error
    is returned instead of raised.
    """
    try:
        container.pause()
    except APIError as error:
        if "unable to freeze" in str(error):
            return False
        return True if "already paused" in str(error) else error
    return True


FAULT = Freeze(
    name="freeze",
    description=_("the server freezes (blue screen): powered on, but doing nothing"),
    symptom="server-state",
    mended_by=RepairerRole.ENGINEER,
    clauses=(
        "3.1-one-trigger-crash",
        "3.1-one-trigger-bluescreen",
        "3.1-both-trigger",
        "3.1.1-trigger-disk",
        "3.1.1-trigger-controller",
        "3.1.2-trigger-server",
    ),
)
