"""The HTTP connections of the simulated clients."""

import ssl

import httpx


class ExclusiveConnectionTransport(httpx.AsyncBaseTransport):
    """An httpx transport that reserves one keep-alive connection for each request, until its answer has been read.

    The pool of httpcore 1.0 offers the same idle connection to all waiting requests, and all but one must try again.
    With a backlog, some time out before they are sent, and the ledger would blame the server.
    See https://github.com/encode/httpcore/issues/822.
    """

    def __init__(self) -> None:
        self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)  # unused; httpx would otherwise load all CA certificates
        self._idle: list[httpx.AsyncHTTPTransport] = []

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """Send the request on the connection that became idle last, or on a new one. Raise httpx's usual errors."""
        transport = self._idle.pop() if self._idle else httpx.AsyncHTTPTransport(verify=self._tls)
        try:
            response = await transport.handle_async_request(request)
            await response.aread()
        except BaseException:
            await transport.aclose()
            raise
        self._idle.append(transport)
        return response

    async def aclose(self) -> None:
        """Close the idle connections."""
        while self._idle:
            await self._idle.pop().aclose()
