"""Whether each of a site's SQL operations has changed a row. A commit alone does not show that."""

import json
from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from random import Random
from typing import Any

import oracledb

from lab.core.errors import BadInput
from lab.provision.reach import read_programs
from lab.schema.scripts.references import SchemaReferences, find_references
from lab.schema.scripts.sql_text import DML
from lab.schema.tables.large_tables import read_group_sums
from lab.schema.tables.queries import LEDGER
from lab.schema.tables.snapshot import TABLES
from lab.schema.tables.table_snapshot import Snapshot, TableSnapshot
from lab.services.emergency.row_hash import read_columns
from lab.site.operation import KEY, QUERY, ClientOperation
from lab.site.site import Site

PROGRESS = "(effects)"  # an entry of a snapshot that is not a table
ANSWERS = f"SELECT answer FROM {LEDGER} WHERE kind = :1 AND answer IS NOT NULL ORDER BY created_at, op_key"
COUNTS = f"SELECT kind, COUNT(answer) FROM {LEDGER} GROUP BY kind"
MAX_TRIALS = 10
BindValues = Mapping[str, Mapping[str, Sequence[Any]]]  # by operation and bind variable
Sums = dict[str, tuple[int, int]]


class OperationEffects:
    """The tables that the operations are meant to write, by their statements and the database's programs.

    All methods raise oracledb.Error.
    """

    def __init__(self, connection: oracledb.Connection, site: Site, read_binds: Callable[[], BindValues]) -> None:
        self._read_binds = read_binds
        self._cursor = connection.cursor()
        self._cursor.arraysize = self._cursor.prefetchrows = 2_000
        self._operations = [operation for operation in site.sql_operations if operation.writes]
        self._tables: dict[str, set[str]] = defaultdict(set)
        self._lookups: set[str] = set()  # operations whose code reads tables, and writes none
        if any(map(_calls_program, self._operations)):  # plain DML reports its own number of rows
            schema = SchemaReferences([*site.schema_statements, *read_programs(self._cursor)], is_complete=True)
            existing = {name for (name,) in self._cursor.execute(TABLES)} - {LEDGER.upper()}
            self._columns = read_columns(self._cursor)
            for operation in self._operations:
                sql = "\n;".join(text for text, _binds in operation.statements)
                reached = schema.follow(sql)
                self._tables[operation.name] = reached.written & existing if reached.is_complete else existing
                if not self._tables[operation.name] and any(find_references(text).relations for text in reached.texts):
                    self._lookups.add(operation.name)

    def snapshot(self) -> Snapshot:
        """Read how often each operation has run, and the checksums of the tables that programs write."""
        counts = self._cursor.execute(COUNTS).fetchall()
        tables = set[str]().union(*(self._tables[item.name] for item in self._operations if _calls_program(item)))
        return {PROGRESS: TableSnapshot({}, Counter([*counts, *self._read_sums(tables).items()]))}

    def compare(self, before: Snapshot, after: Snapshot) -> list[Mapping[str, Any]]:
        """Return `operation`, `runs` and `wrote` for each operation with DML or PL/SQL that ran in between.

        `wrote` is None if its code only reads. Code that neither reads nor writes is a stub, and counts as False.
        `used_up` is True if earlier runs on the same data may have left it nothing to change.
        """
        old: dict[str, Any] = dict(list(before[PROGRESS].rows)) if PROGRESS in before else {}
        changed = (
            {name for name, value in after[PROGRESS].rows if old.get(name) != value} if PROGRESS in after else set()
        )
        results: list[Mapping[str, Any]] = []
        for operation in self._operations:
            has_dml = any(DML.match(text) for text, _binds in operation.statements)
            stored = self._cursor.execute(ANSWERS, [operation.name]).fetchall()
            answers = [json.loads(answer) for (answer,) in stored[old.get(operation.name, 0) :]]
            if answers and not has_dml and _calls_program(operation) and operation.name in self._lookups:
                results.append({"operation": operation.name, "runs": len(answers), "wrote": None})
            elif answers and (has_dml or _calls_program(operation)):
                wrote = any(answer.get("rows") for answer in answers)
                wrote = wrote or (_calls_program(operation) and self._has_program_written(operation, changed, answers))
                used_up = not wrote and self._may_have_written(operation, stored[: -len(answers)])
                results.append({"operation": operation.name, "runs": len(answers), "wrote": wrote, "used_up": used_up})
        return results

    def _may_have_written(self, operation: ClientOperation, earlier: Sequence[tuple[str]]) -> bool:
        """Judge by the operation's earlier answers in the ledger. A program's answer has no number of rows."""
        if _calls_program(operation):
            return bool(earlier and self._tables[operation.name])
        return any(json.loads(answer).get("rows") for (answer,) in earlier)

    def _has_program_written(self, operation: ClientOperation, changed: set[str], answers: Sequence[Any]) -> bool:
        """Look for a changed table. If others write it too, run the operation again, look, and roll it back."""
        tables = self._tables[operation.name] & changed
        others = (written for name, written in self._tables.items() if name != operation.name)
        if not tables or tables.difference(*others):
            return bool(tables)
        trials = [answer["values"] for answer in answers[:MAX_TRIALS]]
        random = Random(0)
        with suppress(BadInput):  # values that the run has used may have no effect a second time
            choices = self._read_binds()[operation.name]
            for _number in range(MAX_TRIALS):
                trials.append({name: random.choice(values) for name, values in choices.items()})
        sums = self._read_sums(tables)
        try:
            for number, trial in enumerate(trials):
                values = {**trial, KEY: f"try-{operation.name}-{number}"}
                with suppress(oracledb.DatabaseError):  # the application may refuse the same values twice
                    for text, binds in operation.statements:
                        self._cursor.execute(text, {name: values[name] for name in binds})
            return self._read_sums(tables) != sums
        finally:
            self._cursor.connection.rollback()

    def _read_sums(self, tables: Iterable[str]) -> Sums:
        return {table: read_group_sums(self._cursor, table, self._columns[table], 1)[0] for table in tables}


def _calls_program(operation: ClientOperation) -> bool:
    return not all(DML.match(text) or QUERY.match(text) for text, _binds in operation.statements)
