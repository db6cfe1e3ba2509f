"""Every error that the lab raises on purpose.

The command line prints such an error as one line, "what (where). To do", and ends with the error's exit status. Any
other exception gets one line too, and its traceback goes to a log file.
"""

from __future__ import annotations

import tempfile
import traceback
from collections.abc import Iterable
from difflib import get_close_matches
from typing import ClassVar

from lab.core.text import Language, Text, _, escaped, local

MOST_CHOICES_SHOWN = 25


class LabError(Exception):
    """An error that the user can fix. Its message says what happened, where, and what to do."""

    exit_status: ClassVar[int] = 2

    def __init__(self, what: str, *, where: str = "", todo: str = "", log: str = "") -> None:
        """Create the error from the parts of its message.

        Args:
            what: What went wrong.
            where: The file, server or other detail that helps to find the problem.
            todo: What the user should do about it.
            log: The last lines of a log file, which are printed above the message.
        """
        self.what, self.where, self.todo, self.log = what, where, todo, log
        super().__init__(self.format_one_line())

    def format_one_line(self) -> Text:
        """Return the whole error message on one line."""
        text = _("{} ({})").format(self.what, self.where) if self.where else self.what
        text = _("{}. {}").format(text, self.todo) if self.todo else text
        return escaped(Text(*(" ".join(local(text, language).split()) for language in Language)))


class BadInput(LabError):
    """An error raised when a name, file, option or setting from the user is invalid.

    Nothing was changed, so the user can correct the input and try again.
    """


class MachineNotReady(LabError):
    """An error raised when this machine lacks something that the lab needs.

    Examples are Docker, permissions, disk space and a free subnet.
    """


class LabBusy(LabError):
    """An error raised when another command holds this lab's lock.

    Wait for that command or stop it, and then try again.
    """


class LabNotRunning(LabError):
    """An error raised when a command needs the replica's servers, but they are not running."""


class TimedOut(LabError):
    """An error raised when a condition does not become true before the time-out.

    The message names the condition and the last value that was seen.
    """


class StepFailed(LabError):
    """An error raised when a playbook, an image build or a command on a server fails.

    The message names the log file to read.
    """


class ServiceFailedPermanently(StepFailed):
    """An error raised when a cluster resource, a systemd unit or the workload has failed and will not recover.

    It makes `wait_until` stop waiting at once. The attached log lines show the cause.
    """


class QueryRejected(ServiceFailedPermanently):
    """An error raised when the database rejects one of the lab's own queries, for example of a view that it lacks.

    Send a bug report: the lab must be adapted to this database.
    """


class RunDataIncomplete(LabError):
    """An error raised when a stored run lacks the data needed to decide whether it passed.

    The ledger, the timeline or the final database contents are missing. Run the rehearsal again.
    """


class Interrupted(LabError):
    """An error raised in place of KeyboardInterrupt, to tell the user how to go on."""

    exit_status = 130


def format_valid_choices_hint(choices: Iterable[object]) -> Text:
    """Return the hint "Use one of ..." for an error about an invalid choice."""
    return _("Use one of {}").format(", ".join(map(str, choices)))


def suggest_names(name: object, choices: Iterable[object], otherwise: str = "") -> str:
    """Return a hint with the valid names that are nearest to an unknown one.

    If none is near, return `otherwise`, or else the first of the valid names.
    """
    names = {str(choice).lower(): str(choice) for choice in choices}
    typed = str(name).lower()
    nearest = get_close_matches(typed, names) or [key for key in names if typed and typed in key][:3]
    if nearest:
        return _("Did you mean {possibility}?").format(possibility=", ".join(repr(names[key]) for key in nearest))
    shown = list(names.values())
    if len(shown) > MOST_CHOICES_SHOWN:
        shown[MOST_CHOICES_SHOWN:] = ["..."]
    return otherwise or format_valid_choices_hint(shown)


def wrap_unexpected_error(error: Exception) -> LabError:
    """Convert an unexpected exception to a LabError, and write its traceback to a private temporary file."""
    try:
        with tempfile.NamedTemporaryFile(
            "w", errors="replace", prefix="lab-error-", suffix=".log", delete=False
        ) as log:
            traceback.print_exception(error, file=log)
        todo = _("If the cause is not clear, report it with {}").format(log.name)
    except OSError:
        todo = _("No log file could be written: check the free disk space")
    return LabError(_("Unexpected error"), where=f"{type(error).__name__}: {str(error)[-300:]}", todo=todo)
