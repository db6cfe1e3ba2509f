"""Passwords that a real BMC or database has refused. Trying one again every morning would lock the account."""

from pathlib import Path

from lab.core.digest import short_hash
from lab.core.errors import BadInput
from lab.core.settings import state_root_folder
from lab.core.text import _


def record_rejected_password(account: str, password_file: Path | None) -> None:
    """Record that the account's password was rejected, so that retries do not lock the account.

    The record applies until the password file is modified. Nothing derived from the password is stored.

    Raises:
        OSError: The record cannot be written.
    """
    if marker := _rejected_password_marker_path(account, password_file):
        marker.parent.mkdir(parents=True, exist_ok=True)
        marker.touch()


def raise_if_password_rejected_before(account: str, password_file: Path | None) -> None:
    """Raise BadInput if the account's password was rejected earlier and the password file is unchanged."""
    if (marker := _rejected_password_marker_path(account, password_file)) and marker.exists():
        raise BadInput(
            _("it refused the password before, so it is not tried again"),
            todo=_("Correct {}, or `touch` it").format(password_file),
        )


def _rejected_password_marker_path(account: str, password_file: Path | None) -> Path | None:
    if password_file is None or not password_file.is_file():  # a replica has no password files
        return None
    version = f"{account} {password_file.resolve()} {password_file.stat().st_mtime_ns}"
    return state_root_folder() / ".refused" / short_hash(version.encode())
