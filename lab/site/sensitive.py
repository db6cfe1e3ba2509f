"""Private files. They must not be in Git, or on a training machine, where a trainee's shell is as good as root."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

from lab.core.errors import BadInput
from lab.core.settings import selected_site_folder
from lab.core.text import Text, _, escaped
from lab.plan.production import EXAMPLE, read_production_inventory
from lab.site.dump_file import is_data_pump_file_name

WARNING = _("warning: a training machine must hold no production passwords and no real patients. These files may: {}")
PRIVATE_FOLDERS = (".lab/", "runs/")
PRIVATE_FILES = ("*.dmp", "*.password", "*.har")
# For each rule of .gitignore, a file that a site may get later.
EXAMPLE_BY_RULE = {
    ".lab/": ".lab/signing-key",
    "runs/": "runs/x",
    "*.dmp": "schema/x.dmp",
    "*.password": "production/x.password",
}


def readable_sensitive_file_warnings() -> list[Text]:
    """Return a warning if production passwords, SSH keys or Data Pump files are readable on this machine.

    Trainees must not have access to such files. The list is empty if none is found.
    """
    site = selected_site_folder()
    files = [
        file
        for folder in filter(None, (site, EXAMPLE.parent))
        for file in _find_credential_files(folder / "production")
    ]
    files += filter(is_data_pump_file_name, site.glob("schema/*")) if site else ()
    readable = sorted({str(file) for file in files if os.access(file, os.R_OK)})
    return [WARNING.format(escaped(", ".join(readable)))] if readable else []


def find_private_files_open_to_git(site: Path) -> Iterator[str]:
    """Yield a message for the private files that Git has or would take, and for missing rules in .gitignore."""
    if not shutil.which("git") or not _ask_git(site, "rev-parse", "--show-toplevel"):
        return
    examples = {rule: name for rule, name in EXAMPLE_BY_RULE.items() if not (site / name).parent.is_symlink()}
    ignored = _ask_git(site, "check-ignore", "--no-index", "--", *examples.values())
    if rules := [rule for rule, example in examples.items() if example not in ignored]:
        yield _(".gitignore: Git would take private files. Add a line for each of: {}").format(" ".join(rules))
    credentials = [path.resolve() for path in _find_credential_files(site / "production")]
    patterns = [*PRIVATE_FOLDERS, *(f":(icase){pattern}" for pattern in PRIVATE_FILES)]
    patterns += [f":(literal){path}" for path in credentials if path.is_relative_to(site)]
    messages = {
        "--cached": _("{}: this is private, but Git has it. Run `git rm -r --cached` on it; earlier commits keep it"),
        "--others": _("{}: this is private, but Git would take it. Add it to .gitignore"),
    }
    for option, message in messages.items():
        files = _ask_git(site, "ls-files", option, "--exclude-standard", "--", *patterns)
        names = {next(filter(file.startswith, PRIVATE_FOLDERS), file) for file in files}
        yield from (message.format(escaped(name)) for name in sorted(names))


def _ask_git(folder: Path, *arguments: str) -> list[str]:
    """Return the lines of Git's answer, also if root asks about a repository of another user."""
    options = ("-c", "safe.directory=*", "-c", "core.fsmonitor=false", "-c", "core.quotePath=false")
    result = subprocess.run(["git", *options, *arguments], cwd=folder, capture_output=True, text=True, errors="replace")
    return result.stdout.splitlines()


def _find_credential_files(inventory: Path) -> Iterator[Path]:
    yield from inventory.rglob("*.password")
    with suppress(BadInput):  # there is no description, or `lab ready` says what is wrong with it
        for server in read_production_inventory(inventory):
            passwords = [logon.password_file for logon in (server.database, server.data_guard) if logon]
            yield from filter(None, (server.bmc_password_file, server.ansible_ssh_private_key_file, *passwords))
