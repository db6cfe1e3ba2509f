"""DESCRIBE: a table's or view's columns."""

from __future__ import annotations

from standin.interface import Column, OraError, Session
from standin.ttc.constants import OracleType

SIZED = {OracleType.VARCHAR: "VARCHAR2", OracleType.CHAR: "CHAR", OracleType.RAW: "RAW"}
NAMED = {
    OracleType.TIMESTAMP: "TIMESTAMP(6)", OracleType.TIMESTAMP_TZ: "TIMESTAMP(6) WITH TIME ZONE",
    OracleType.TIMESTAMP_LTZ: "TIMESTAMP(6) WITH LOCAL TIME ZONE", OracleType.INTERVAL_DS: "INTERVAL DAY TO SECOND",
    OracleType.INTERVAL_YM: "INTERVAL YEAR TO MONTH",
}  # fmt: skip
NO_TABLE = 942


async def described(session: Session, name: str) -> list[str]:
    """The lines. Raises OraError (04043) where there is no such object."""
    try:
        columns = await session.describe(session.parse(f"SELECT * FROM {name}"))
    except OraError as error:
        if error.code == NO_TABLE:
            raise OraError(4043, f"object {name} does not exist") from None
        raise
    lines = [f" {'Name':<41} {'Null?':<8} Type", f" {'-' * 41} {'-' * 8} {'-' * 28}"]
    return [*lines, *(f" {one.name:<41} {'' if one.nullable else 'NOT NULL':<8} {type_of(one)}" for one in columns)]


def type_of(column: Column) -> str:
    """As it stands in CREATE TABLE."""
    kind = OracleType(column.oracle_type)
    if column.object_type is not None:
        return column.object_type.name
    if kind in SIZED:
        return f"{'N' if column.national else ''}{SIZED[kind]}({column.size})"
    if kind is OracleType.NUMBER and column.precision:
        return f"NUMBER({column.precision}{f',{column.scale}' if column.scale > 0 else ''})"
    return NAMED.get(kind, kind.name)
