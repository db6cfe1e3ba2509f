"""The sequences and row counts of the emergency server's copy, read with Oracle's driver."""

from dataclasses import dataclass

import oracledb

from lab.core.errors import StepFailed
from lab.core.plugins import find_package
from lab.core.text import _
from lab.replica.handle import Replica
from lab.replica.images.engines.registry import get_engine
from lab.services.emergency.tables import list_transaction_tables

SEQUENCES = """
SELECT sequence_name, last_number, increment_by FROM user_sequences
WHERE cycle_flag = 'N' AND sequence_name NOT LIKE 'ISEQ$$%'"""


@dataclass(frozen=True)
class ActivatedCopySummary:
    """A summary of the database copy that is in use on the emergency server.

    Attributes:
        sequences: The last number and the increment of each sequence, by sequence name.
        business: The total number of rows in the business tables.
    """

    sequences: dict[str, tuple[int, int]]
    business: int

    def sequence_advances_since(self, before: ActivatedCopySummary) -> dict[str, float]:
        """Return by how many increments each sequence has advanced since `before`."""
        return {
            name: (number - before.sequences[name][0]) / step
            for name, (number, step) in self.sequences.items()
            if name in before.sequences
        }


def read_copy_summary(replica: Replica, schema: str) -> ActivatedCopySummary:
    """Read the sequence values and the total row count of a database copy on the emergency server.

    Only rows of the application's tables are counted. Raises StepFailed if the copy cannot be read.
    """
    with connect_to_emergency_schema(replica, schema) as connection:
        try:
            return _read_summary(connection, find_package(replica.settings.site))
        except oracledb.Error as error:
            raise StepFailed(_("The emergency server's copy cannot be read"), where=str(error)) from None


def emergency_connect_string(replica: Replica, network: str = "lan") -> str:
    """Return the Oracle connect string (`address:port/service`) of the emergency server's database.

    The LAN address accepts connections only while the emergency system is activated.
    """
    address = replica.topology.group("emergency")[0].addresses[network]
    return f"{address}:1521/{get_engine(replica.settings.engine).service}"


def connect_to_emergency_schema(replica: Replica, schema: str) -> oracledb.Connection:
    """Connect to the emergency server's database as the user `schema`, who owns a nightly copy.

    Raises StepFailed if the connection fails.
    """
    dsn, password = emergency_connect_string(replica, "management"), replica.secrets["copy_password"]
    try:
        return oracledb.connect(user=schema, password=password, dsn=dsn, tcp_connect_timeout=3)
    except oracledb.Error as error:
        raise StepFailed(_("The emergency server's copy cannot be read"), where=f"{dsn}: {error}") from None


def _read_summary(connection: oracledb.Connection, package: str) -> ActivatedCopySummary:
    with connection.cursor() as cursor:
        cursor.execute(SEQUENCES)
        sequences = {str(name): (int(number), int(step)) for name, number, step in cursor}
        business = 0
        for table in list_transaction_tables(connection, package):
            cursor.execute(f'SELECT COUNT(*) FROM "{table}"')
            (rows,) = cursor.fetchone() or (0,)
            business += int(rows)
    return ActivatedCopySummary(sequences, business)
