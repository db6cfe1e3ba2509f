"""What every request begins with: piggybacks, then a function header. Source: `messages/base.pyx`."""

from __future__ import annotations

from typing import NamedTuple

from ..tns.errors import ProtocolError
from ..tns.primitives import Reader
from .constants import MessageType
from .piggybacks import Piggyback, parse_piggyback

_MAX_PIGGYBACKS = 64
_PIGGYBACK, _FUNCTION, _ONEWAY = MessageType.PIGGYBACK, MessageType.FUNCTION, MessageType.ONEWAY


class RequestHeader(NamedTuple):
    """one_way: the client waits for no reply. sequence: the number of the call, which its end repeats."""

    function: int
    one_way: bool
    piggybacks: tuple[Piggyback, ...]
    sequence: int


def parse_header(reader: Reader) -> RequestHeader:
    """ProtocolError when it is no call."""
    kind = reader.u8()
    if kind == _FUNCTION:
        return RequestHeader(reader.u8(), False, (), reader.u8())
    piggybacks: list[Piggyback] = []
    while kind == _PIGGYBACK:
        function, _sequence = reader.raw(2)
        piggybacks.append(parse_piggyback(function, reader))
        if len(piggybacks) > _MAX_PIGGYBACKS:
            raise ProtocolError("too many piggybacks")
        kind = reader.u8()
    if kind not in (_FUNCTION, _ONEWAY):
        raise ProtocolError(f"message {kind} where a call was expected")
    return RequestHeader(reader.u8(), kind == _ONEWAY, tuple(piggybacks), reader.u8())
