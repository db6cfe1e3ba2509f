"""Users: a user is a PostgreSQL role and a schema of the same name; the verifier is stored, never the password."""

from __future__ import annotations

import hashlib
import secrets
from typing import TYPE_CHECKING

from standin.interface import OraError, Verifier
from standin.sql.definitions import Action, User
from standin.sql.names import fold, literal, quote
from standin.sql.writing.dictionary import call

if TYPE_CHECKING:
    from standin.pg.session import PgSession

_ROUNDS = 4096


def make_verifier(password: str) -> Verifier:
    """The 12c verifier of a password (fact sheet, Authentication)."""
    salt = secrets.token_bytes(16)
    speedy = hashlib.pbkdf2_hmac("sha512", password.encode(), salt + b"AUTH_PBKDF2_SPEEDY_KEY", _ROUNDS, 64)
    return Verifier(salt, hashlib.sha512(speedy + salt).digest()[:32])


def create_statements(name: str, verifier: Verifier, privileged: bool = False) -> list[str]:
    """What makes a user (Oracle spelling); an existing one is an error. The role logs on by PostgreSQL's own socket,
    which only the stand-in reaches."""
    role = quote(fold(name))
    kind = "SUPERUSER" if privileged else "NOSUPERUSER"
    return [
        f"CREATE ROLE {role} LOGIN {kind}",
        f"CREATE SCHEMA IF NOT EXISTS {role} AUTHORIZATION {role}",
        f"GRANT USAGE ON SCHEMA {role} TO PUBLIC",
        f"INSERT INTO sys.user$ (name, salt, hash) VALUES ({literal(name)}, "
        f"'\\x{verifier.salt.hex()}', '\\x{verifier.hash.hex()}')",
    ]


async def change_user(session: PgSession, change: User | Action, definer: str | None = None) -> None:
    """CREATE, ALTER and DROP USER; without the system privilege ORA-01031, but everybody may change its password.
    definer: whose rights apply, if not the session's."""
    name, admin = change.path[0], session.database.admin
    if not (name == (definer or session.identity.user).upper() and _only_password(change)):
        await require_held(session, f"{change.verb} USER", definer)
    await _check(session, change, name)
    if isinstance(change, Action):
        await _drop(session, name, bool(change.options))
        return
    if change.verb == "CREATE":
        await admin.text(*create_statements(name, make_verifier(change.password or secrets.token_hex(16))))
    elif change.password is not None:
        await session.database.set_password(name, make_verifier(change.password))
    if statements := [*_attributes(change), *_quotas(change)]:
        await admin.text(*statements)
    if change.proxy is not None:
        await admin.text(_proxy(name, *change.proxy))


async def _check(session: PgSession, change: User | Action, name: str) -> None:
    exists = (await session.database.admin.text(f"SELECT sys.is_account({literal(name)})")).get_value(0, 0)
    known = await session.database.verifier_row(name) is not None
    if change.verb == "CREATE" and exists == b"t":
        raise OraError(1920, f"user name '{name}' conflicts with another user or role name")
    if change.verb != "CREATE" and not known:
        raise OraError(1918, f"user '{name}' does not exist")
    if isinstance(change, User):
        await _check_places(session, change)
    elif name in ("SYS", "SYSTEM"):
        raise OraError(28050, "specified user or role cannot be dropped")
    elif session.database.connected(name):
        raise OraError(1940, "cannot drop a user that is currently connected")


def _only_password(change: User | Action) -> bool:
    """What everybody may change of itself."""
    return isinstance(change, User) and change == User(
        "ALTER", "USER", change.path, change.password, change.old_password
    )


async def _check_places(session: PgSession, change: User) -> None:
    """Its tablespaces and its profile are there."""
    spaces = {change.default_tablespace, change.temporary_tablespace, *(space for space, _ in change.quotas)} - {None}
    for space in sorted(str(space) for space in spaces):
        await session.database.admin.text(f"SELECT sys.require_tablespace({literal(space)})")
    if change.profile is not None:
        result = await session.database.admin.text(
            f"SELECT 1 FROM sys.profile$ WHERE profile = {literal(change.profile)}"
        )
        if not result.ntuples:
            raise OraError(2380, f"profile {change.profile} does not exist")


def _attributes(change: User) -> list[str]:
    """What is recorded of an account; a password from another makes an expired one usable again."""
    values: dict[str, str] = {}
    if change.locked is not None:
        values |= {"locked": str(change.locked), "timed": "false", "failed": "0", "locked_at": "now()"}
    if change.expired or change.password is not None:
        values["expired"] = str(change.expired)
    for column, value in (
        ("default_ts", change.default_tablespace),
        ("temp_ts", change.temporary_tablespace),
        ("profile", change.profile),
    ):
        if value is not None:
            values[column] = literal(value)
    if not values:
        return []
    assignments = ", ".join(f"{column} = {value}" for column, value in values.items())
    return [f"UPDATE sys.user$ SET {assignments} WHERE name = {literal(change.path[0])}"]


def _quotas(change: User) -> list[str]:
    return [
        f"INSERT INTO sys.quota$ VALUES ({literal(change.path[0])}, {literal(space)}, {size}) "
        "ON CONFLICT (owner, tablespace) DO UPDATE SET bytes = excluded.bytes"
        for space, size in change.quotas
    ]


async def require_held(session: PgSession, privilege: str, definer: str | None = None) -> None:
    """Raises ORA-01031 without this system privilege, if one is named. The session's own connection is not asked: a
    program may be running there."""
    question = call("holds_directly" if definer else "holds", (definer or session.identity.user).upper(), privilege)
    if privilege and (await session.database.admin.text(question)).get_value(0, 0) != b"t":
        raise OraError(1031, "insufficient privileges")


def _proxy(client: str, proxy: str, allowed: bool) -> str:
    if allowed:
        return f"INSERT INTO sys.proxy$ VALUES ({literal(proxy)}, {literal(client)}) ON CONFLICT DO NOTHING"
    return f"DELETE FROM sys.proxy$ WHERE proxy = {literal(proxy)} AND client = {literal(client)}"


async def _drop(session: PgSession, name: str, cascade: bool) -> None:
    role = quote(fold(name))
    objects = await session.database.admin.text(
        f"SELECT 1 FROM pg_class WHERE relnamespace = {literal(role)}::regnamespace UNION ALL "
        f"SELECT 1 FROM pg_proc WHERE pronamespace = {literal(role)}::regnamespace UNION ALL "
        f"SELECT 1 FROM sys.synonym$ WHERE owner = {literal(fold(name))} LIMIT 1"
    )
    if objects.ntuples and not cascade:
        raise OraError(1922, f"CASCADE must be specified to drop '{name}'")
    await session.database.backends.forget(fold(name))
    # A large schema takes many seconds, and every logon and the cluster's probe would wait for the shared connection.
    superuser = await session.database.open_superuser_connection()
    try:
        await superuser.text(*_drop_statements(name))
    finally:
        await superuser.connection.close()


def _drop_statements(name: str) -> tuple[str, ...]:
    role = quote(fold(name))
    return (
        "SELECT set_config('lock_timeout', '10s', true)",
        f"SELECT sys.release_schema({literal(fold(name))})",
        f"DROP SCHEMA {role} CASCADE",
        f"DROP OWNED BY {role} CASCADE",
        f"DROP ROLE {role}",
        "SELECT sys.attach_views()",
        f"DELETE FROM sys.user$ WHERE name = {literal(name)}",
        f"DELETE FROM sys.sysauth$ WHERE grantee = {literal(name)}",
        f"DELETE FROM sys.source$ WHERE owner IN ({literal(name)}, {literal(fold(name))})",
        f"DELETE FROM sys.package$ WHERE owner = {literal(fold(name))}",
        f"DELETE FROM sys.synonym$ WHERE owner = {literal(fold(name))}",
        f"DELETE FROM sys.temporary$ WHERE owner = {literal(fold(name))}",
        f"DELETE FROM sys.quota$ WHERE owner = {literal(name)}",
        f"DELETE FROM sys.objauth$ WHERE {literal(name)} IN (owner, grantee)",
        f"DELETE FROM sys.proxy$ WHERE {literal(name)} IN (proxy, client)",
    )
