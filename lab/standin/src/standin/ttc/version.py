"""VERSION (59): the server's banner and release. Source: go-ora `db_version.go`."""

from __future__ import annotations

from ..tns.primitives import clr, ub
from .capabilities import RELEASE, VERSION_NUMBER, WireCapabilities
from .constants import MessageType

_BANNER = f"Oracle Database {RELEASE[0]}c Stand-in Release {RELEASE[0]}.0.0.0.0 - PostgreSQL behind it".encode()


def make_version(caps: WireCapabilities) -> bytes:
    """The PARAMETER message that answers it."""
    text = _BANNER if caps.bare_texts else clr(_BANNER)
    return bytes((MessageType.PARAMETER,)) + ub(len(_BANNER)) + text + ub(VERSION_NUMBER)
