"""EXECUTE (94): parse, bind, define, execute, fetch and scroll in one call. Source: `messages/execute.pyx`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from ..tns.errors import ProtocolError
from ..tns.primitives import Reader
from .bindmeta import BindMeta, parse_bind_meta
from .bindrows import Row, parse_bind_rows
from .capabilities import WireCapabilities
from .constants import ExecuteFlag, ExecuteOption

MAX_BINDS = 65535
MAX_EMPTY_ROWS = 1 << 20
_I4_ITERATIONS, _I4_FLAGS, _I4_ORIENTATION, _I4_POSITION = 1, 9, 10, 11
_I4_COUNT = 13
_MAX_I4 = 64


@dataclass(frozen=True)
class StatementShape:
    """What parsing bind values needs. returning: per bind, whether it is in RETURNING ... INTO (no value is sent)."""

    is_query: bool = False
    is_plsql: bool = False
    returning: tuple[bool, ...] = ()
    binds: tuple[BindMeta, ...] = ()  # as declared before: JDBC executes again with the values alone

    def sent(self, metas: Sequence[BindMeta]) -> list[BindMeta | None]:
        """The binds for which the client sends values."""
        if len(metas) != len(self.returning):
            return list(metas)
        return [None if returned else meta for meta, returned in zip(metas, self.returning, strict=True)]


ShapeOf = Callable[[str | None, int], StatementShape]


@dataclass(frozen=True)
class ExecuteRequest:
    """sql: None when the cursor is executed again; count: rows to fetch; rows: None when no binds came."""

    options: int
    cursor: int
    sql: str | None
    count: int
    i4: tuple[int, ...]
    defines: tuple[BindMeta, ...]
    binds: tuple[BindMeta, ...]
    rows: list[Row] | None

    def wants(self, option: ExecuteOption) -> bool:
        """Whether an option bit is set."""
        return bool(self.options & option)

    def flagged(self, flag: ExecuteFlag) -> bool:
        """Whether a flag of i4[9] is set."""
        return bool(self.i4[_I4_FLAGS] & flag)

    @property
    def iterations(self) -> int:
        """How often to run a statement that is no query."""
        return max(1, self.i4[_I4_ITERATIONS])

    @property
    def wanted_rows(self) -> int:
        """Of a query. JDBC and go-ora ask for the first ones without the FETCH option, and later by the iterations."""
        if self.wants(ExecuteOption.FETCH):
            return self.count or self.i4[_I4_ITERATIONS]
        return self.count if self.wants(ExecuteOption.PARSE) and self.wants(ExecuteOption.EXECUTE) else 0

    @property
    def orientation(self) -> int:
        """Of a scroll operation."""
        return self.i4[_I4_ORIENTATION]

    @property
    def position(self) -> int:
        """Of a scroll operation: 1-based."""
        return self.i4[_I4_POSITION]


@dataclass(frozen=True)
class _Header:
    options: int
    cursor: int
    sql_size: int | None
    i4_count: int
    count: int
    binds: int
    defines: int


def _parse_header(reader: Reader, caps: WireCapabilities) -> _Header:
    options = reader.count()
    cursor = reader.count()
    has_sql = bool(reader.u8())
    size = reader.count()  # of the statement
    reader.u8()  # pointer (i4)
    i4_count = reader.count()
    reader.skip(2)  # pointers (al8o4, al8o4l)
    reader.ub()  # prefetch buffer size
    count = reader.count()  # rows to prefetch
    reader.ub()  # maximum LONG size
    reader.u8()  # pointer (binds)
    binds = reader.count()
    reader.skip(5)  # pointers (al8app, al8txn, al8txl, al8kv, al8kvl)
    reader.u8()  # pointer (defines)
    defines = reader.count()
    reader.ub()  # registration id
    reader.skip(3)  # pointers (objects, row count arrays)
    reader.ub()  # registration id, high half
    reader.u8()  # pointer (al8pidmlrc)
    reader.ub()  # length of al8pidmlrcbl
    reader.ub()
    reader.u8()  # pointer (al8pidmlrcl)
    reader.ub()
    reader.u8()
    if caps.field_version >= 8:
        reader.u8()  # pointer (SQL signature)
        reader.ub()  # its length
        reader.u8()  # pointer (SQL id)
        reader.ub()  # its length
        reader.u8()  # pointer (its length)
    if caps.field_version >= 9:
        reader.u8()  # pointer (chunk ids)
        reader.ub()  # number of chunk ids
    if binds > MAX_BINDS or defines > MAX_BINDS or i4_count > _MAX_I4:
        raise ProtocolError(f"{binds} binds, {defines} defines, {i4_count} numbers")
    return _Header(options, cursor, size if has_sql else None, i4_count, count, binds, defines)


def parse_execute(reader: Reader, caps: WireCapabilities, shape_of: ShapeOf) -> ExecuteRequest:
    """The whole request. `shape_of(sql, cursor)` says what the bind values look like."""
    head = _parse_header(reader, caps)
    sql = None if head.sql_size is None else reader.text(head.sql_size).decode("utf-8", "replace")
    i4 = [reader.ub() for _ in range(head.i4_count)]
    i4 += [0] * (_I4_COUNT - len(i4))
    defines = tuple(parse_bind_meta(reader, caps) for _ in range(head.defines))
    binds = tuple(parse_bind_meta(reader, caps) for _ in range(head.binds))
    rows = None
    if sql is None and not binds and head.options & ExecuteOption.EXECUTE and caps.classic:
        binds = shape_of(sql, head.cursor).binds
    if binds:
        shape = shape_of(sql, head.cursor)
        executes = 1 if head.options & ExecuteOption.EXECUTE else 0  # a scroll operation carries no values
        count = executes if shape.is_query else i4[_I4_ITERATIONS]
        sent = binds if caps.bare_texts else shape.sent(binds)  # JDBC sends NULL for what is to be returned
        check_iterations(count, sent)
        rows = parse_bind_rows(reader, sent, count, shape.is_plsql)
    return ExecuteRequest(head.options, head.cursor, sql, head.count, tuple(i4), defines, binds, rows)


def check_iterations(count: int, sent: Sequence[BindMeta | None]) -> None:
    """Refuse a count that would fill memory without a byte sent for it."""
    if count < 0 or (count > MAX_EMPTY_ROWS and all(meta is None for meta in sent)):
        raise ProtocolError(f"{count} iterations")
