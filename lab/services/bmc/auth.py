"""HTTP basic authentication (RFC 7617), compared in constant time."""

from __future__ import annotations

import base64
import binascii
import hmac


def is_authorized(header: str | None, user: str, password: str) -> bool:
    """Check an Authorization header against a user and password, in constant time. Never raises."""
    scheme, _, token = (header or "").partition(" ")
    try:
        credentials = base64.b64decode(token.strip(), validate=True) if scheme.lower() == "basic" else b""
    except (binascii.Error, ValueError):
        credentials = b""
    return hmac.compare_digest(credentials, f"{user}:{password}".encode())
