"""Faulty clients that retry with a new idempotency key, so that the operation is executed twice."""

import asyncio
from collections import Counter as Tally
from typing import Any

from lab.sample.clients.client_pools import create_client_pools
from lab.workload.clients import main
from lab.workload.executor import RequestExecutor
from lab.workload.outcome import RequestOutcome

tried: Tally[str] = Tally()
plain = RequestExecutor._post


async def forget(self: RequestExecutor, operation: str, key: str, body: dict[str, Any]) -> RequestOutcome:
    """Send a request, with a new key for each retry."""
    tried[key] += 1
    return await plain(self, operation, key if tried[key] == 1 else f"{key}~{tried[key]}", body)


RequestExecutor._post = forget  # type: ignore[method-assign]

if __name__ == "__main__":
    asyncio.run(main(create_client_pools))
