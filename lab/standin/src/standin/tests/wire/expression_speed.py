"""A hospital's thirty commonest expressions, translated, against their nearest form in PostgreSQL's own SQL.

`python -m standin.tests.wire.expression_speed` prints the processor time of PostgreSQL's process for each, over 100,000
rows.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from statistics import median

import psycopg

from standin.pg.bootstrap import bootstrap
from standin.sql.translate import translate

from .postgres import running_postgres

TABLE = """CREATE TEMPORARY TABLE visit AS SELECT i::numeric AS id, ('Name ' || i::text)::varchar AS name,
(i % 9973)::text::varchar AS code, (i / 7.0)::numeric(9, 2) AS fee, d::sys.oradate AS seen, d AS stamp,
d::date::text::varchar AS written
FROM generate_series(1, {}) AS i, LATERAL (SELECT timestamp '2020-01-01' + i * interval '31 minutes') AS s(d)"""
SAME = (
    *("substr(name, 2, 1)", "substr(name, 3)", "length(name)", "upper(name)", "trim(name)", "ltrim(code, '1')"),
    *("lpad(code, 8, '0')", "replace(name, 'a', 'b')", "name || code", "name || id", "round(fee * 0.85, 2)"),
    *("fee / 3", "mod(id, 7)", "greatest(fee, 10)", "to_char(fee, 'FM999990.00')", "to_date(written, 'YYYY-MM-DD')"),
)
EXPRESSIONS = {text: text for text in SAME} | {
    "substr(name, -2)": "right(name, 2)",
    "instr(name, '7')": "strpos(name, '7')",
    "nvl(fee, 0)": "coalesce(fee, 0)",
    "decode(code, '1', 'a', '2', 'b', 'c')": "CASE code WHEN '1' THEN 'a' WHEN '2' THEN 'b' ELSE 'c' END",
    "to_char(id)": "id::text",
    "to_number(code)": "code::numeric",
    "to_char(seen, 'YYYY-MM-DD')": "to_char(stamp, 'YYYY-MM-DD')",
    "trunc(seen)": "date_trunc('day', stamp)",
    "trunc(seen, 'MM')": "date_trunc('month', stamp)",
    "seen + 1": "stamp + interval '1 day'",
    "sysdate - seen": "extract(epoch FROM localtimestamp - stamp) / 86400",
    "extract(year from seen)": "extract(year FROM stamp)",
    "add_months(seen, 3)": "stamp + interval '3 months'",
    "months_between(date '2026-02-03', seen)": "extract(epoch FROM age(timestamp '2026-02-03', stamp)) / 2629800",
}


def milliseconds(connection: psycopg.Connection, path: str, query: str) -> float:
    """The processor time of one run."""
    clock = Path(f"/proc/{connection.info.backend_pid}/schedstat")
    connection.execute(f"SET search_path TO {path}".encode())
    before = int(clock.read_text().split()[0])
    connection.execute(query.encode())
    return (int(clock.read_text().split()[0]) - before) / 1e6


def measure(dsn: str, rows: int = 100_000) -> Iterator[tuple[str, float, float]]:
    """Each expression with its milliseconds as translated and in PostgreSQL's form: medians of seven turns."""
    with psycopg.connect(dsn, autocommit=True, options="-c jit=off -c temp_buffers=32MB") as connection:
        connection.execute(TABLE.format(rows).encode())
        for oracles, own in EXPRESSIONS.items():
            sides = {
                "sys, pg_catalog": translate(f"select count({oracles}) from visit").text,
                "pg_catalog": f"SELECT count({own}) FROM visit",
            }
            turns = [[milliseconds(connection, *side) for side in sides.items()] for _ in range(7)]
            ours, native = map(median, zip(*turns, strict=True))
            yield oracles, ours, native


if __name__ == "__main__":
    with running_postgres() as address:
        bootstrap(address, "manager")
        for expression, translated, native in measure(address):
            print(f"{expression:42}{translated:7.0f} ms{native:7.0f} ms{translated / native:7.1f}")
