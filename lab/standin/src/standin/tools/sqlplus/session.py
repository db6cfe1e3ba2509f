"""What SQL*Plus asks of the database: statements with bind variables, and a few questions of its own."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from standin.interface import BindType, ExecuteOptions, ExecuteResult, Session, StatementKind, Value
from standin.ttc.constants import OracleType

ROWS = 500
LONGEST = 32767
KINDS = {
    "number": OracleType.NUMBER, "binary_float": OracleType.BINARY_FLOAT, "binary_double": OracleType.BINARY_DOUBLE,
    "char": OracleType.CHAR, "nchar": OracleType.CHAR, "varchar2": OracleType.VARCHAR, "varchar": OracleType.VARCHAR,
    "nvarchar2": OracleType.VARCHAR, "clob": OracleType.CLOB, "nclob": OracleType.CLOB, "refcursor": OracleType.CURSOR,
}  # fmt: skip


@dataclass
class BindVariable:
    """A bind variable."""

    kind: OracleType
    size: int = LONGEST
    value: Value = None


@dataclass
class Asking:
    """One session, and the bind variables, which outlive it."""

    session: Session
    bound: dict[str, BindVariable] = field(default_factory=dict)

    async def execute(self, sql: str) -> tuple[StatementKind, ExecuteResult]:
        """Raises OraError, and KeyError with the name of a bind variable that was never declared."""
        parsed = self.session.parse(sql)
        variables = [self.bound[one.name.upper()] for one in parsed.binds]
        types = [BindType(one.kind, one.size) for one in variables]
        outcome = await self.session.execute(parsed, types, [[one.value for one in variables]], ExecuteOptions())
        for row in outcome.out[:1]:
            for variable, value, way in zip(variables, row, outcome.directions, strict=True):
                variable.value = variable.value if way == "in" else value
        return parsed.kind, outcome

    async def rows(self, sql: str) -> list[Sequence[Value]]:
        """All rows of a query without binds."""
        return await fetched((await self.execute(sql))[1])

    async def text(self, sql: str) -> str:
        """The first value of the first row; empty where there is none."""
        for row in await self.rows(sql):
            return row[0].decode(errors="replace") if isinstance(row[0], bytes) else ""
        return ""

    async def output(self) -> list[str]:
        """What programs have written with DBMS_OUTPUT."""
        own = Asking(self.session, {"LINE": BindVariable(OracleType.VARCHAR), "LEFT": BindVariable(OracleType.NUMBER)})
        lines: list[str] = []
        while True:
            await own.execute("BEGIN DBMS_OUTPUT.GET_LINE(:line, :left); END;")
            if own.bound["LEFT"].value != b"0":
                return lines
            line = own.bound["LINE"].value
            lines.append(line.decode(errors="replace") if isinstance(line, bytes) else "")


async def fetched(outcome: ExecuteResult) -> list[Sequence[Value]]:
    """All rows of a result."""
    rows: list[Sequence[Value]] = []
    if outcome.rows is not None:
        while not outcome.rows.exhausted:
            rows += zip(*await outcome.rows.fetch(ROWS), strict=True)
        await outcome.rows.close()
    return rows
