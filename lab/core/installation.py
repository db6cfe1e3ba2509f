"""What differs when the lab is installed from its wheel: optional packages, and the paths of its own files."""

from __future__ import annotations

import re
import shlex
import sys
from collections.abc import Callable
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

from lab.core.errors import BadInput, MachineNotReady
from lab.core.privileges import ON_OTHER_SYSTEMS, point_to_samples
from lab.core.settings import DISTRIBUTION, IS_INSTALLED, RESOURCES
from lab.core.text import _

PAPERS_MODULES = ("docx", "docxtpl", "icalendar")
SAMPLE_MODULES = ("pypinyin", "sqlcipher3")
SAMPLE_PYTHON = "3.14"  # the newest for which the locked sqlcipher3 has a wheel
RELATIVE_PATH = re.compile(r"(?<![\w./-])(?:docs|ansible)/[\w./-]*\w", re.ASCII)


def require_papers_extra() -> None:
    """Raise MachineNotReady unless the optional packages for Word and calendar files are installed."""
    if not all(map(find_spec, PAPERS_MODULES)):
        raise MachineNotReady(
            _("Word and calendar files need the extra {}").format(f"{DISTRIBUTION}[papers]"),
            todo=_("Install it as docs/how-to/install.md describes"),
        )


class CashierPcsMissing(MachineNotReady):
    """An error raised when this Python lacks the optional packages of the sample hospital's cashier program."""


def require_sample_extra() -> None:
    """Raise CashierPcsMissing unless the optional packages of the sample hospital's cashier program are installed."""
    if all(map(find_spec, SAMPLE_MODULES)):
        return
    if IS_INSTALLED:
        raise CashierPcsMissing(
            _("The sample hospital's cashier PCs need Python {} and the extra {}").format(
                SAMPLE_PYTHON, f"{DISTRIBUTION}[sample]"
            ),
            todo=_("Install it as docs/how-to/install.md describes"),
        )
    raise CashierPcsMissing(
        _("The sample hospital's cashier PCs need sqlcipher3, which is installed only with Python {}").format(
            SAMPLE_PYTHON
        ),
        todo=_("Get that Python as docs/how-to/install.md describes"),
    )


def is_unix() -> bool:
    """Return whether Python has the Unix modules that Ansible and the replica's code import."""
    try:
        import_module("fcntl")
    except ImportError:
        return False
    return True


def require_linux(command: str) -> None:
    """Raise MachineNotReady on Windows, where this command would fail at its first import."""
    if not is_unix():
        todo = _("{}. {}").format(
            _("Here, only `lab measure` and its `lab report` work"), point_to_samples(ON_OTHER_SYSTEMS)
        )
        raise MachineNotReady(_("`lab {}` needs Linux").format(command), todo=todo)


def require_checkout(option: str) -> None:
    """Raise BadInput if the lab is installed, because this command-line option works on the lab's own source."""
    if IS_INSTALLED:
        raise BadInput(
            _("An installed lab can do this only for a site's own files"),
            where=option,
            todo=_("Name your site with --site, or use a checkout of the lab"),
        )


def expand_resource_paths(text: str, quote: Callable[[str], str] = str) -> str:
    """Replace paths such as `docs/how-to/site.md` with the full paths of the installed files.

    Nothing changes in a checkout. A path that exists in the current folder is the user's, and is kept too.
    """

    def expand(match: re.Match[str]) -> str:
        installed = RESOURCES / match[0]
        return quote(str(installed)) if installed.exists() and not Path(match[0]).exists() else match[0]

    return RELATIVE_PATH.sub(expand, text) if IS_INSTALLED else text


def adapt_playbook_command(command: str) -> str:
    """Make an `ansible-playbook` command that was written for a checkout work in an installed lab's working folder."""
    program, _space, arguments = command.partition(" ")
    if not IS_INSTALLED or program != "ansible-playbook":
        return command
    words = ["env", f"ANSIBLE_CONFIG={RESOURCES / 'ansible.cfg'}", str(Path(sys.executable).with_name(program))]
    return f"{shlex.join(words)} {expand_resource_paths(arguments, shlex.quote)}"
