"""The calls of a session that is logged on: how each is parsed and who answers it."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from ..interface import OraError
from ..tns.primitives import Reader
from ..ttc.constants import Function
from ..ttc.describe import parse_describe_call
from ..ttc.describetable import parse_describe_table
from ..ttc.execute import parse_execute
from ..ttc.fetch import parse_fetch
from ..ttc.lobop import parse_lob_request
from ..ttc.piggybacks import Piggyback
from ..ttc.reexecute import parse_reexecute
from ..ttc.version import make_version
from .context import Context
from .lobcalls import lob_operation
from .logon import user_name
from .queries import describe, describe_table
from .statements import cursor_shape, execute, fetch, reexecute, statement_shape


@dataclass(frozen=True)
class CallHandler:
    """parse: pure, from the request's bytes; run: gives the reply. ends: the session is over after it."""

    parse: Callable[[Context, Reader], Any]
    run: Callable[[Context, Any], Awaitable[bytes]]
    ends: bool = False


def _nothing(context: Context, reader: Reader) -> None:
    return None


async def _commit(context: Context, request: None) -> bytes:
    context.identity.activity.commits += 1
    await context.session.commit()
    return context.done()


async def _rollback(context: Context, request: None) -> bytes:
    context.identity.activity.rollbacks += 1
    await context.session.rollback()
    return context.done()


async def _ping(context: Context, request: None) -> bytes:
    await context.session.ping()
    return context.done()


async def _version(context: Context, request: None) -> bytes:
    return make_version(context.caps) + context.done()


async def _release(context: Context, request: None) -> bytes:
    await context.cursors.close_all()
    await context.session.rollback()
    return b""


def _parse_release(context: Context, reader: Reader) -> None:
    reader.skip(2)  # pointer (tag), its length
    reader.ub()  # mode


def _reexecute_call(with_fetch: bool) -> CallHandler:
    return CallHandler(
        lambda context, reader: parse_reexecute(reader, partial(cursor_shape, context)),
        lambda context, request: reexecute(context, request, with_fetch),
    )


CALLS: dict[int, CallHandler] = {
    Function.EXECUTE: CallHandler(
        lambda context, reader: parse_execute(reader, context.caps, partial(statement_shape, context)), execute
    ),
    Function.REEXECUTE: _reexecute_call(False),
    Function.REEXECUTE_AND_FETCH: _reexecute_call(True),
    Function.FETCH: CallHandler(lambda context, reader: parse_fetch(reader), fetch),
    Function.DESCRIBE: CallHandler(lambda context, reader: parse_describe_call(reader), describe),
    Function.DESCRIBE_ANY: CallHandler(lambda context, reader: parse_describe_table(reader), describe_table),
    Function.LOB_OP: CallHandler(lambda context, reader: parse_lob_request(reader), lob_operation),
    Function.COMMIT: CallHandler(_nothing, _commit),
    Function.ROLLBACK: CallHandler(_nothing, _rollback),
    Function.VERSION: CallHandler(_nothing, _version),
    Function.PING: CallHandler(_nothing, _ping),
    Function.LOGOFF: CallHandler(_nothing, _rollback, ends=True),
    Function.SESSION_RELEASE: CallHandler(_parse_release, _release),
}


def unsupported(function: int) -> OraError:
    """The named refusal of a call this server does not know."""
    return OraError(3120, f"two-task conversion routine: call {function} is not supported by the stand-in")


async def run_piggyback(context: Context, piggyback: Piggyback) -> None:
    """What came ahead of the call."""
    if piggyback.function == Function.CLOSE_CURSORS:
        await context.cursors.close(piggyback.cursors)
    elif piggyback.function == Function.CANCEL_CURSORS:
        for cursor in filter(None, map(context.cursors.find, piggyback.cursors)):
            await cursor.drop_rows()
    elif piggyback.function == Function.LOB_OP:
        for locator in piggyback.locators:
            context.lobs.free(locator)
    elif piggyback.function == Function.SET_SCHEMA:
        await context.session.set_schema(user_name(piggyback.schema))
    elif piggyback.function == Function.SET_END_TO_END:
        await context.session.set_client_info(piggyback.client_info)
    elif piggyback.function == Function.APP_CONTEXT:
        await context.session.set_context(piggyback.namespace, piggyback.context or None)
