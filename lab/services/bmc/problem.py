"""Redfish error bodies (DSP0266, section "Error responses") with messages of the Base registry."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

REGISTRY = "Base.1.8"


@dataclass(eq=False)
class RedfishError(Exception):
    """A Redfish error response: HTTP `status`, message `key` in the Base registry, and readable `text`."""

    status: int
    key: str
    text: str

    def body(self) -> dict[str, Any]:
        """Return the Redfish error document."""
        identity = f"{REGISTRY}.{self.key}"
        extended = {
            "@odata.type": "#Message.v1_1_0.Message",
            "MessageId": identity,
            "Message": self.text,
            "MessageSeverity": "Critical",
        }
        return {"error": {"code": identity, "message": self.text, "@Message.ExtendedInfo": [extended]}}
