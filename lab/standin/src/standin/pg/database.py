"""The database behind the listener: one PostgreSQL database, a superuser connection for its own housekeeping."""

from __future__ import annotations

import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress

from standin.identity import DatabaseNames, SessionIdentity
from standin.interface import OraError, Verifier
from standin.pg.activity import publish
from standin.pg.backends import Backends
from standin.pg.binds import BindTable
from standin.pg.columns import OWN, ColumnTable
from standin.pg.connection import ConnectionLost, PgConnection
from standin.pg.logon import admitted, settings_of
from standin.pg.objects import NamedType, TypeBook
from standin.pg.revalidation import Revalidation
from standin.pg.session import PgSession
from standin.pg.standby import READ_ONLY_TRANSACTION, ArchiveLimit
from standin.pg.statements import Statements
from standin.sql.catalog import Catalog, catalog_of
from standin.sql.names import fold, literal, search_path


class PgDatabase:
    """Implements interface.Database. epoch counts DDL, so that sessions know when what they learnt is stale."""

    def __init__(self, dsn: str, services: frozenset[str], admin: PgConnection, own: dict[str, int]) -> None:
        self._dsn, self._services = dsn, services
        self._admin = Statements(admin)
        self.backends = Backends(dsn)
        self.columns = ColumnTable(own)
        self.binds = BindTable(own)
        self.not_null: dict[int, frozenset[int]] = {}
        self.epoch = 0
        self.read_only = False  # a change of roles restarts the listener
        self.archive_limit = ArchiveLimit(self)
        self.revalidation = Revalidation(self)
        self.catalog: Catalog | None = None
        self._types: tuple[int, TypeBook] | None = None
        self._outside: bytes | None = None
        self._sessions: set[PgSession] = set()

    @classmethod
    async def open(cls, dsn: str, services: frozenset[str]) -> PgDatabase:
        """Raises OraError 1034 / 1033 when PostgreSQL cannot be reached, 1507 when it was never bootstrapped."""
        admin = await PgConnection.open(dsn)
        statements = Statements(admin)
        names = ", ".join(literal(name) for name in OWN)
        result = await statements.text(
            f"SELECT typname, oid FROM pg_type WHERE typnamespace = 'sys'::regnamespace AND typname IN ({names})"
        )
        own = {
            (result.get_value(i, 0) or b"").decode(): int(result.get_value(i, 1) or 0) for i in range(result.ntuples)
        }
        database = cls(dsn, services, admin, own)
        database.read_only = bool((await statements.text("SELECT 1 WHERE pg_is_in_recovery()")).ntuples)
        return database

    @property
    def services(self) -> frozenset[str]:
        return self._services

    @property
    def admin(self) -> Statements:
        return self._admin

    @property
    def names(self) -> DatabaseNames:
        return DatabaseNames()

    @property
    def sessions(self) -> frozenset[PgSession]:
        """All that are open in this server."""
        return frozenset(self._sessions)

    def session_of(self, sid: int, serial: int) -> PgSession | None:
        """By its numbers."""
        numbers = (sid, serial)
        return next((one for one in self._sessions if (one.identity.sid, one.identity.serial) == numbers), None)

    async def has_privilege(self, user: str, privilege: str) -> bool:
        """Whether a system privilege was granted to a user."""
        admin = await self.housekeeping()
        name, what = literal(user.upper()), literal(privilege)
        result = await admin.text(f"SELECT 1 FROM sys.sysauth$ WHERE grantee = {name} AND privilege = {what}")
        return bool(result.ntuples)

    async def housekeeping(self) -> Statements:
        """The superuser connection, opened again when it was lost."""
        if self._admin.connection.dead:
            self._admin = await self.open_superuser_connection()
        return self._admin

    async def open_superuser_connection(self) -> Statements:
        """Open a new superuser connection, which the caller must close."""
        return Statements(await PgConnection.open(self._dsn))

    async def verifier_row(self, user: str) -> tuple[Verifier, bool] | None:
        admin = await self.housekeeping()
        row = await admin.text(
            "SELECT encode(salt, 'hex'), encode(hash, 'hex'), sys.account_status(u) ~ 'LOCKED' FROM sys.user$ u "
            f"WHERE name = {literal(user)}"
        )
        if not row.ntuples:
            return None
        salt, digest, locked = (row.get_value(0, i) or b"" for i in range(3))
        return Verifier(bytes.fromhex(salt.decode()), bytes.fromhex(digest.decode())), locked == b"t"

    async def verifier(self, user: str) -> Verifier | None:
        row = await self.verifier_row(user.upper())
        if row is None:
            return None
        if row[1]:
            raise OraError(28000, "The account is locked.")
        return row[0]

    async def logon_failed(self, user: str) -> None:
        if self.read_only:
            return
        admin = await self.housekeeping()
        await admin.text(f"SELECT sys.logon_failed({literal(user.upper())})")

    async def set_password(self, user: str, verifier: Verifier) -> None:
        admin = await self.housekeeping()
        await admin.text(
            f"UPDATE sys.user$ SET salt = '\\x{verifier.salt.hex()}', hash = '\\x{verifier.hash.hex()}', failed = 0, "
            "expired = false, password_at = now(), grace_from = NULL "
            f"WHERE name = {literal(user.upper())}"
        )

    def connected(self, user: str) -> int:
        """How many sessions a user (Oracle's spelling) has."""
        return sum(session.identity.user.upper() == user for session in self._sessions)

    async def connect(self, identity: SessionIdentity, first: bool = False) -> PgConnection:
        """A connection that is this user's; first: its session begins with it. Raises OraError 1045 for one who may not
        log on, 28001 and 2391 for what the account's state and profile forbid."""
        role = fold(identity.user.upper())
        if first:
            identity.activity.grace_days = await self._admitted(identity.user.upper())
        try:
            return await self._as_user(await self.backends.take(role), identity, first)
        except ConnectionLost:  # PostgreSQL was restarted since it was opened
            return await self._as_user(await self.backends.opened(role), identity, first)

    async def _admitted(self, user: str) -> int:
        """Days until the password must have been changed; 0: it need not be."""
        begin = f"SELECT sys.begin_logon({literal(user)}, {self.connected(user)})"
        try:
            result = await (await self.housekeeping()).text(begin, "SELECT current_setting('ora.grace', true)")
        except OraError as error:
            if self.read_only and error.code == READ_ONLY_TRANSACTION:  # it writes only after all its checks
                return 0
            raise
        return int(result.get_value(0, 0) or 0)

    async def _as_user(self, connection: PgConnection, identity: SessionIdentity, first: bool) -> PgConnection:
        allowed = ", sys.require('CREATE SESSION')" if first else ""
        try:
            changed = await Statements(connection).text(
                f"SELECT {settings_of(identity)}",
                f"SET application_name TO 'sid {identity.sid}'",
                f"SET search_path TO {search_path(fold(identity.user.upper()))}",
                f"SELECT last_value{allowed} FROM sys.outside$",
            )
        except OraError:
            await connection.close()
            raise
        self.notice(changed.get_value(0, 0))
        return connection

    async def open_session(self, identity: SessionIdentity) -> PgSession:
        identity = await admitted(self, identity)
        await self.archive_limit.require_space(identity)
        if self.read_only:  # redo may have changed definitions
            self.forget_definitions()
        session = PgSession(self, await self.connect(identity, first=True), identity)
        if identity.sid:  # sqlplus is another process, and sees only what the listener has published
            with suppress(OraError):
                await publish([session], complete=False)
        self._sessions.add(session)
        return session

    def notice(self, outside: bytes | None) -> None:
        """Another program changed the dictionary since the last look: what was learnt of it is stale."""
        if outside != self._outside:
            self._outside = outside
            self.forget_definitions()

    def forget_definitions(self, catalog: bool = True) -> None:
        """After DDL. catalog: it may have changed what the catalog tells."""
        self.epoch += 1
        self.not_null.clear()
        self.revalidation.due = 0
        if catalog:
            self.catalog = None

    @asynccontextmanager
    async def own_session(self, identity: SessionIdentity) -> AsyncIterator[PgSession]:
        """A session for the server's own work as a user, who need not be allowed to log on."""
        role = fold(identity.user)
        session = PgSession(self, await self.backends.take(role), identity)
        try:
            await session.statements.text(f"SELECT {settings_of(identity)}", f"SET search_path TO {search_path(role)}")
            yield session
        finally:
            await session.close()

    def closed(self, session: PgSession) -> None:
        self._sessions.discard(session)

    async def learn_not_null(self, statements: Statements, tables: set[int]) -> None:
        """Read which columns of these tables may be null, once per table and DDL."""
        missing = [table for table in tables if table not in self.not_null]
        if not missing:
            return
        admin = await self.housekeeping()
        listed = ", ".join(map(str, missing))
        rows = await admin.text(
            "SELECT attrelid, attnum, 'N' FROM pg_attribute WHERE attnum > 0 AND attnotnull "
            f"AND attrelid IN ({listed}) UNION ALL SELECT conrelid, conkey[1], upper(substring(pg_get_expr(conbin, "
            "conrelid) FROM '^(?:sys\\.)?is_(json|oson)\\(')) FROM pg_constraint WHERE contype = 'c' "
            f"AND cardinality(conkey) = 1 AND conrelid IN ({listed})"
        )
        constrained: dict[int, set[int]] = {table: set() for table in missing}
        for row in range(rows.ntuples):
            table, column, what = (rows.get_value(row, place) or b"" for place in range(3))
            if what == b"N":
                constrained[int(table)].add(int(column))
            elif what:
                self.columns.documents[int(table), int(column)] = what.decode()
        self.not_null |= {table: frozenset(columns) for table, columns in constrained.items()}

    async def current_catalog(self) -> Catalog:
        """What the front end must know; read anew after DDL that changes it."""
        if self.catalog is not None:
            return self.catalog
        epoch = self.epoch
        answer = await (await self.housekeeping()).text("SELECT sys.catalog()")
        catalog = catalog_of(json.loads(answer.get_value(0, 0) or b"{}"))
        if epoch == self.epoch:
            self.catalog = catalog
        return catalog

    async def current_types(self) -> TypeBook:
        """The types that have a name; read anew after any DDL."""
        if self._types is None or self._types[0] != self.epoch:
            admin = await self.housekeeping()
            answer = await admin.text("SELECT sys.type_book()")
            self._types = (self.epoch, TypeBook(self.columns, json.loads(answer.get_value(0, 0) or b"[]")))
        return self._types[1]

    async def named_type(self, oid: bytes) -> NamedType | None:
        """The type of an Oracle OID, the rows of tables included."""
        book = await self.current_types()
        type_ = book.by_oid(oid)
        if type_ is None:
            answer = await (await self.housekeeping()).text(f"SELECT sys.row_type('{oid.hex()}')")
            row = answer.get_value(0, 0) if answer.ntuples else None
            if row:
                book.add(json.loads(row))
                type_ = book.by_oid(oid)
        return type_

    async def probe(self) -> None:
        admin = await self.housekeeping()
        await admin.text(
            "SELECT 1" if self.read_only else "UPDATE sys.heartbeat$ SET at = clock_timestamp() WHERE id = 1"
        )

    async def close(self) -> None:
        for session in list(self._sessions):
            await session.close()
        await self.backends.close()
        await self._admin.connection.close()
