"""What a rollback must restore, and what it may leave."""

from unittest.mock import MagicMock

import pytest

from lab.verify.replica.original import OriginalState
from lab.verify.snapshots.leftovers import ROWS, ReplicaSnapshot, SchemaItem, Setting, diff_servers, find_shrunk_tables


@pytest.mark.parametrize(
    ("name", "left"),
    [
        ("/usr/lib/ocf/resource.d/heartbeat/IPaddr2", "/usr/lib/ocf/resource.d/heartbeat/IPaddr2"),
        ("/var/spool/cron/crontabs/oracle", "/var/spool/cron/crontabs/oracle"),
        ("firewall rules", "firewall rules"),
        ("/var/lib/dpkg/info/libjq1:amd64.md5sums", "package libjq1"),
        ("/opt/his/releases/used/app.py", "/opt/his/releases/used/app.py"),
        ("/opt/his/releases/next/app.py", None),
        ("/srv/application/v2.unpacked", None),
        ("/srv/application/v1/pool.xml", "/srv/application/v1/pool.xml"),
        ("/var/lib/dpkg/status-old", None),
        ("/etc/passwd-", None),
        ("/etc/passwd", "/etc/passwd"),
    ],
)
def test_a_difference_is_a_leftover_unless_no_program_uses_it(name: str, left: str | None) -> None:
    differences = diff_servers({"a": {"release": "used"}}, {"a": {"release": "used", name: "x"}}, "v1")
    assert list(differences.changed) == ([Setting("a", left)] if left else [])


@pytest.mark.parametrize(("rows", "lost"), [("100 110 30", 1), ("100 100 99", 1), ("100 110 105", 0), ("100 90 30", 0)])
def test_rows_that_vanish_from_a_table_in_use_are_noticed(rows: str, lost: int) -> None:
    snapshots = ({SchemaItem(ROWS, "VISITS"): f"{count} 4711"} for count in rows.split())
    assert len(find_shrunk_tables(*snapshots)) == lost


def test_rows_that_the_workload_writes_and_a_migrations_history_are_no_leftovers(replica) -> None:
    tables = [SchemaItem(ROWS, name) for name in ("PATIENTS", "PRICES", "flyway_schema_history")]
    replica.schema = dict.fromkeys(tables, "1 a")
    original = OriginalState(replica, MagicMock(**{"migration.history_tables": [tables[2].name]}))
    replica.schema[tables[0]] = "2 a"
    original.note_written_tables()
    original.take_snapshot()
    assert list(original.compare(ReplicaSnapshot({}, dict.fromkeys(tables, "3 b")))) == [tables[1]]
