"""The readings of both databases by which a rehearsal judges a site's `merge.sql`."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from tempfile import TemporaryFile
from typing import Any

import oracledb

from lab.core.errors import LabError
from lab.provision.connections import connect_as_schema_owner
from lab.provision.reach import find_writable_tables_and_columns
from lab.rehearsal.run.context import RunContext
from lab.rehearsal.systems.copies.audit import ERROR_CODE, call_timeout_ms
from lab.rehearsal.systems.copies.nightly import connect_to_emergency_schema
from lab.schema.merge.changes import MOMENTS
from lab.schema.merge.comparison import compare_merge
from lab.schema.merge.readings import Reading, TableReader, read_keys
from lab.schema.tables.large_tables import choose_summed_tables
from lab.site.operation import ClientOperation


class MergeAudit:
    """The readings of one emergency. If one fails, the rehearsal goes on, and the merge is not compared."""

    def __init__(self, context: RunContext) -> None:
        self._context = context
        file = TemporaryFile(dir=context.replica.settings.state)  # noqa: SIM115
        self._reader = TableReader(context.cleanups.enter_context(file))
        self._readings: dict[str, Reading] = {}
        self._error = ""
        site = context.replica.site
        script = ClientOperation("", 0, {}, tuple((statement, ()) for statement in site.merge))
        with self._keeping_error(), connect_as_schema_owner(context.replica) as connection:
            if writable := find_writable_tables_and_columns(connection, (*site.all_writers, script)):
                self._reader.summed = choose_summed_tables(connection, writable.tables)

    def begin_reading(self, moment: str, schema: str = "") -> Callable[[], None]:
        """Fix a moment in a copy's `schema`, or else in the main database. Return what reads its rows later.

        It is one of the `MOMENTS`, or `again`, after the second merge.
        """
        replica = self._context.replica

        def finish(read: Callable[[], Reading]) -> None:
            with self._keeping_error(), connection:
                self._readings[moment] = read()

        with self._keeping_error():
            connection = connect_to_emergency_schema(replica, schema) if schema else connect_as_schema_owner(replica)
            connection.call_timeout = call_timeout_ms(replica)
            return partial(finish, self._reader.begin(connection))
        return lambda: None

    def compare(self) -> dict[str, Any]:
        """Return the record for the checker `emergency-merged`: of the first merge if it is wrong, or of the second."""
        header, readings = self._context.replica.site.merge_header, self._readings
        with self._keeping_error(), connect_as_schema_owner(self._context.replica) as connection:
            if not self._error and readings.keys() == {*MOMENTS, "again"}:
                first = compare_merge(readings, keys := read_keys(connection, header), header)
                if first["differences"] or readings["again"].tables == readings["after"].tables:
                    return first
                return compare_merge(readings | {"after": readings["again"]}, keys, header) | {"is_second": True}
        return {"unread": True, "error": self._error}

    @contextmanager
    def _keeping_error(self) -> Iterator[None]:
        try:
            with self._context.record.own_checks():
                yield
        except (LabError, oracledb.Error, OSError) as error:  # its text may quote patients' data
            self._error = ", ".join(ERROR_CODE.findall(str(error))) or type(error).__name__
