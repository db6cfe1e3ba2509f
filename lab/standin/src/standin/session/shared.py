"""What the conversations of one server have in common."""

from __future__ import annotations

from dataclasses import dataclass

from ..config import ServerLimits
from ..interface import Database
from .listener import Listener
from .numbers import SessionNumbers


@dataclass(frozen=True)
class Shared:
    """What all conversations of a server share."""

    listener: Listener
    limits: ServerLimits
    database: Database
    numbers: SessionNumbers
