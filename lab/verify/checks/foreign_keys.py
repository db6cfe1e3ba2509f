"""Detection of foreign keys without an index.

Oracle then locks the whole child table whenever a parent row is deleted or its key is changed (Database Concepts,
"Locks and Foreign Keys"). A test with few rows and users does not show this.
"""

from collections import defaultdict
from collections.abc import Iterable, Set
from dataclasses import dataclass

from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica

KEYS = """SELECT c.constraint_name, k.position, c.table_name, k.column_name
          FROM user_constraints c JOIN user_cons_columns k ON k.constraint_name = c.constraint_name
          WHERE c.constraint_type = 'R'"""
INDEXES = "SELECT index_name, column_position, table_name, column_name FROM user_ind_columns"
Row = tuple[str, int, str, str]  # key or index name, position, table, column
GENERATED_NAME = "SYS_C"  # two builds may give such a name to different keys


@dataclass(frozen=True, order=True)
class ForeignKey:
    """A foreign key of `table`, and whether an index supports it."""

    table: str
    name: str
    columns: tuple[str, ...]
    has_index: bool

    def __str__(self) -> str:
        return f"{self.table}.{self.name} ({', '.join(self.columns)})"

    def is_same_as(self, other: ForeignKey) -> bool:
        """Tell whether both are one key, although a change has renamed it, its table or its columns."""
        has_same_name = self.name == other.name and not self.name.startswith(GENERATED_NAME)
        return has_same_name or (self.table == other.table and set(self.columns) == set(other.columns))


def query_foreign_keys(replica: SiteReplica) -> set[ForeignKey]:
    """Return the foreign keys of the hospital's schema. Raises LabError, oracledb.Error."""
    with connect_as_schema_owner(replica) as connection, connection.cursor() as cursor:
        keys: list[Row] = cursor.execute(KEYS).fetchall()
        indexes: list[Row] = cursor.execute(INDEXES).fetchall()
    return match_keys_with_indexes(keys, indexes)


def match_keys_with_indexes(key_columns: Iterable[Row], index_columns: Iterable[Row]) -> set[ForeignKey]:
    """Return the foreign keys. An index supports a key if its leading columns are the key's columns, in any order."""
    indexes = _group_columns(index_columns).values()
    keys = set()
    for name, (table, columns) in _group_columns(key_columns).items():
        leading = [set(indexed[: len(columns)]) for other, indexed in indexes if other == table]
        keys.add(ForeignKey(table, name, tuple(columns), set(columns) in leading))
    return keys


def find_new_keys(before: Set[ForeignKey], after: Set[ForeignKey]) -> list[ForeignKey]:
    """Return the keys that a change adds."""
    return [key for key in sorted(after - before) if not any(map(key.is_same_as, before))]


def find_lost_indexes(before: Set[ForeignKey], after: Set[ForeignKey]) -> list[ForeignKey]:
    """Return the keys that had an index before a change, and have none after it."""
    indexed = [key for key in before if key.has_index]
    return [key for key in sorted(after - before) if not key.has_index and any(map(key.is_same_as, indexed))]


def _group_columns(rows: Iterable[Row]) -> dict[str, tuple[str, list[str]]]:
    """Map each key or index name to its table and ordered columns."""
    columns: dict[str, dict[int, str]] = defaultdict(dict)
    tables = {}
    for name, position, table, column in rows:
        columns[name][position], tables[name] = column, table
    return {
        name: (tables[name], [by_position[position] for position in sorted(by_position)])
        for name, by_position in columns.items()
    }
