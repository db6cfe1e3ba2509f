"""Who is logged on, by a token in the browser's cookie."""

from __future__ import annotations

import secrets
import time

from lab.core.text import Text
from lab.sample.cashier.refusal import Refusal
from lab.sample.cashier.users import PcUser

IDLE = 1800.0  # seconds after which a page must log on again


class Sessions:
    """Tokens and their users, in memory: a restart logs everybody off."""

    def __init__(self) -> None:
        self._users: dict[str, tuple[PcUser, float]] = {}

    def begin(self, user: PcUser) -> str:
        """A new token."""
        token = secrets.token_urlsafe(24)
        self._users[token] = (user, time.monotonic())
        return token

    def user(self, token: str | None) -> PcUser:
        """Whose token it is. Raises Refusal for none, a foreign or an old one."""
        user, seen = self._users.get(token or "", (None, 0.0))
        if user is None or token is None or time.monotonic() - seen > IDLE:
            self._users.pop(token or "", None)
            raise Refusal("locked", Text("Log on first", "请先登录"))
        self._users[token] = (user, time.monotonic())
        return user

    def forget(self, name: str) -> None:
        """Log a user off everywhere: the account is gone."""
        self._users = {token: (user, seen) for token, (user, seen) in self._users.items() if user.name != name}

    def end(self, token: str | None) -> int:
        """Log off; how many are still logged on."""
        self._users.pop(token or "", None)
        return len(self._users)
