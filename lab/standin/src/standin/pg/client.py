"""What a client tells of itself, which SYS_CONTEXT and V$SESSION show."""

from __future__ import annotations

import time
from collections.abc import Mapping
from datetime import UTC, datetime

from standin.identity import SessionIdentity
from standin.pg.logon import check_namespace, contexts_text, merged, told
from standin.pg.statements import Statements


class Client:
    """info: module, action and the like. last_call: of the monotonic clock."""

    def __init__(self, identity: SessionIdentity, statements: Statements) -> None:
        self._statements = statements
        self._contexts = merged({}, identity.contexts)
        self.info: dict[str, str] = {}
        self.logged_on, self.last_call = datetime.now(UTC), time.monotonic()

    async def set_context(self, namespace: str, values: Mapping[str, str] | None) -> None:
        """Further attributes; None clears the namespace."""
        check_namespace(namespace)
        kept = {name: attributes for name, attributes in self._contexts.items() if values is not None}
        self._contexts = merged(kept, ((namespace, name, text) for name, text in (values or {}).items()))
        await self._statements.guarded_text(f"SELECT {told({'contexts': contexts_text(self._contexts)})}")

    async def set_info(self, values: dict[str, str]) -> None:
        self.info |= values
        if values:
            await self._statements.guarded_text(f"SELECT {told(values)}")
