"""A site's SQL clients follow a redirection to the other site's database."""

import asyncio
from unittest.mock import AsyncMock, Mock

import httpx
import pytest

from lab.provision import clients


def test_sql_goes_to_the_database_at_the_requests_host(monkeypatch: pytest.MonkeyPatch) -> None:
    open_pool = AsyncMock(side_effect=lambda _, dsn, *__: httpx.MockTransport(lambda _: httpx.Response(200, text=dsn)))
    monkeypatch.setattr(clients, "_open_sql_transport", open_pool)
    client = httpx.AsyncClient(transport=clients.RedirectableSqlTransport(Mock(own={}), "pair:1521/X", {}, Mock()))
    used = [asyncio.run(client.get(f"http://{host}/")).text for host in (clients.NOT_REDIRECTED, "standby", "pair")]
    assert used == ["pair:1521/X", "standby:1521/X", "pair:1521/X"]
    assert open_pool.call_count == 2
