"""Giving up root once the port is bound and the secrets are read."""

from __future__ import annotations

import os
import pwd


def drop_privileges(user: str) -> None:
    """Become `user`, in no other group. Raises KeyError, OSError."""
    account = pwd.getpwnam(user)
    os.setgroups([])
    os.setgid(account.pw_gid)
    os.setuid(account.pw_uid)
