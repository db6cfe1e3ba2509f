"""Who is logged on, by a token in the browser's cookie."""

from __future__ import annotations

import secrets
import time

from lab.sample.cashier.refusal import NotLoggedOn
from lab.sample.cashier.users import PcUser

IDLE_TIMEOUT_S = 1800.0  # seconds after which a page must log on again


class WebLogonSessions:
    """The logon sessions of the cashier's web page. They exist only in memory, so a restart ends them."""

    def __init__(self) -> None:
        self._users: dict[str, tuple[PcUser, float]] = {}

    def begin(self, user: PcUser) -> str:
        """Start a session and return its token."""
        token = secrets.token_urlsafe(24)
        self._users[token] = (user, time.monotonic())
        return token

    def user(self, token: str | None) -> PcUser:
        """Return a session's user. Raises NotLoggedOn if the token is missing, unknown or expired."""
        user, used_at = self._users.get(token or "", (None, 0.0))
        if user is None or token is None or time.monotonic() - used_at > IDLE_TIMEOUT_S:
            self._users.pop(token or "", None)
            raise NotLoggedOn
        self._users[token] = (user, time.monotonic())
        return user

    def end_sessions_of_user(self, name: str) -> None:
        """End all sessions of a user."""
        self._users = {token: (user, used_at) for token, (user, used_at) in self._users.items() if user.name != name}

    def end(self, token: str | None) -> int:
        """End a session and return how many remain."""
        self._users.pop(token or "", None)
        return len(self._users)
