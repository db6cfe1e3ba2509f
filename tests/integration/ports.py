"""A port for a server that starts later, or is killed and started again."""

import socket
import weakref


def reserve_port(owner: object) -> int:
    """Return a loopback port that the kernel gives to nobody else for as long as `owner` exists.

    A port that is only free now can become the source port of any connection before its server has started.
    So a socket stays bound to it, without listening. A server with SO_REUSEADDR, such as asyncio's, can still
    listen there, and connections are refused while none does.
    """
    holder = socket.socket()
    weakref.finalize(owner, holder.close)
    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    holder.bind(("127.0.0.1", 0))
    return int(holder.getsockname()[1])
