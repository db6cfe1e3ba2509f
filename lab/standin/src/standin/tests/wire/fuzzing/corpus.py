"""Captures: what real clients sent, as plain concatenated packets, one file a conversation (`python -m
standin.tests.wire.fuzzing.record` makes them anew). Those of `logon` begin with CONNECT, the others after the logon."""

from __future__ import annotations

from dataclasses import dataclass, field
from pathlib import Path

from standin.tns.packets import PacketReader

PLACE = Path(__file__).parent.parent / "corpus"
_LIMIT = 1 << 22


@dataclass(frozen=True)
class Capture:
    """name: what it shows; packets: each with its header."""

    name: str
    packets: tuple[bytes, ...] = field(repr=False)

    @property
    def before_logon(self) -> bool:
        """It begins with CONNECT."""
        return self.name.startswith("logon")


def packets_of(stream: bytes, wide: bool) -> tuple[bytes, ...]:
    """The packets of a client's stream. wide: it begins after ACCEPT."""
    reader = PacketReader(_LIMIT)
    reader.large = wide
    reader.feed(stream)
    packets = []
    while packet := reader.next():
        packets.append(packet.raw)
        reader.large = True
    return tuple(packets)


def captures() -> list[Capture]:
    """All of them, by name."""
    return [
        Capture(path.stem, packets_of(path.read_bytes(), not path.stem.startswith("logon")))
        for path in sorted(PLACE.glob("*.tns"))
    ]
