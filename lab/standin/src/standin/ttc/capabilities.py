"""What both sides agreed on, fixed at the handshake."""

from __future__ import annotations

from dataclasses import dataclass, replace

RELEASE = (19, 3)
VERSION_NUMBER = RELEASE[0] << 24 | RELEASE[1] << 16
FIELD_VERSION = 12
FIELD_VERSION_INDEX = 7
MIN_FIELD_VERSION = 2


@dataclass(frozen=True)
class WireCapabilities:
    """field_version: which fields the messages have; sdu in bytes. bare_texts: the client does not repeat the size
    before a text. classic: it speaks as JDBC and go-ora do, which read a scale as a universal integer, get a LOB's
    sizes only when they ask, and never give back the locators of a result."""

    field_version: int = FIELD_VERSION
    sdu: int = 8192
    bare_texts: bool = False
    classic: bool = False

    def negotiated(self, client_field_version: int) -> WireCapabilities:
        """The lower of both field versions."""
        return replace(self, field_version=max(MIN_FIELD_VERSION, min(self.field_version, client_field_version)))

    def with_sdu(self, sdu: int) -> WireCapabilities:
        """After CONNECT."""
        return replace(self, sdu=sdu)
