"""DATA_TYPES (2): which representations the client wants. Source: python-oracledb `messages/data_types.pyx`."""

from __future__ import annotations

import struct
from dataclasses import dataclass, replace

from ..tns.errors import ProtocolError
from ..tns.primitives import Reader
from .capabilities import FIELD_VERSION_INDEX, WireCapabilities
from .constants import CHARSET_UTF16, MessageType

_REPEATS_SIZES = 0x02  # in the encoding flags
_UNIVERSAL_BYTE = (27, 27, 1)  # a signed byte as a universal integer
_NATIONAL = CHARSET_UTF16.to_bytes(2, "little")
_TIME_ZONE_FOLLOWS = 0x01  # in the second run-time capability; our own say that none comes back


@dataclass(frozen=True)
class DataTypes:
    """field_version: the client's; types: (type, conversion type, representation)."""

    field_version: int
    types: tuple[tuple[int, int, int], ...]
    flags: int

    def agreed(self, caps: WireCapabilities) -> WireCapabilities:
        """The capabilities with this client."""
        bare, classic = not self.flags & _REPEATS_SIZES, _UNIVERSAL_BYTE in self.types
        return replace(caps.negotiated(self.field_version), bare_texts=bare, classic=classic)


def parse_data_types(reader: Reader) -> DataTypes:
    """The client's capabilities and type list."""
    reader.skip(4)  # charset twice
    flags = reader.u8()
    caps = reader.clr()  # compile-time capabilities
    runtime = reader.clr() or b""  # run-time capabilities
    if runtime[1:2] and runtime[1] & _TIME_ZONE_FOLLOWS:
        reader.skip(11)  # the client's time zone, as an INTERVAL DAY TO SECOND
    if not caps or len(caps) <= FIELD_VERSION_INDEX:
        raise ProtocolError("client capabilities too short")
    if reader.data.startswith(_NATIONAL, reader.position):  # go-ora names it here
        reader.skip(2)
    types = []
    while number := reader.u16():
        if conversion := reader.u16():
            types.append((number, conversion, reader.u16()))
            reader.skip(2)  # end of entry
    return DataTypes(caps[FIELD_VERSION_INDEX], tuple(types), flags)


def make_data_types(request: DataTypes) -> bytes:
    """Agree to everything the client asked for."""
    entries = b"".join(struct.pack(">HHHH", *entry, 0) for entry in request.types)
    return bytes((MessageType.DATA_TYPES,)) + entries + b"\0\0"
