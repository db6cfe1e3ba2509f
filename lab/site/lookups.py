"""Which of a site's operations only read. Such a lookup has no row in the ledger's table, and cannot be lost."""

from collections.abc import Sequence
from functools import cache

from lab.schema.scripts.references import SchemaReferences, find_references
from lab.schema.scripts.sql_text import DML
from lab.site.dump_file import is_data_pump_file_name
from lab.site.operation import QUERY, ClientOperation
from lab.site.site import Site


def list_lookups(site: Site) -> Sequence[ClientOperation]:
    """Return the operations that are queries, or that call code which reads tables and writes none.

    If no SQL operation would be left, there are none: only a commit shows that the database serves.
    """

    @cache
    def read_schema() -> SchemaReferences:
        has_more_code = site.application.get("creates_schema") or any(map(is_data_pump_file_name, site.schema))
        return SchemaReferences(site.schema_statements, is_complete=not has_more_code)

    def only_reads(sql: str) -> bool:
        if QUERY.match(sql) or DML.match(sql):
            return bool(QUERY.match(sql))
        reached = read_schema().follow(sql)
        reads = any(find_references(text).relations for text in reached.texts)
        return reads and reached.is_complete and not reached.written

    lookups = [
        operation
        for operation in site.sql_operations
        if not operation.paper and all(only_reads(sql) for sql, _binds in operation.statements)
    ]
    return lookups if len(lookups) < len(site.sql_operations) else []
