"""What a rollback must restore, and what it may leave."""

from unittest.mock import MagicMock, patch

import pytest

from lab.verify import verification
from lab.verify.leftovers import ROWS, ReplicaSnapshot, SchemaItem, Setting, diff_servers, find_shrunk_tables
from lab.verify.verification import ChangeTrial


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
        ("note /etc/corosync/corosync.conf.bak", None),
    ],
)
def test_a_difference_is_a_leftover_unless_no_program_uses_it(name: str, left: str | None) -> None:
    differences = diff_servers({"a": {"release": "used"}}, {"a": {"release": "used", name: "x"}}, "v1")
    assert list(differences) == ([Setting("a", left)] if left else [])


@pytest.mark.parametrize(("rows", "lost"), [("100 110 30", 1), ("100 100 99", 1), ("100 110 105", 0), ("100 90 30", 0)])
def test_rows_that_vanish_from_a_table_in_use_are_noticed(rows: str, lost: int) -> None:
    snapshots = ({SchemaItem(ROWS, "VISITS"): f"{count} 4711"} for count in rows.split())
    assert len(find_shrunk_tables(*snapshots)) == lost


def test_rows_that_the_workload_writes_and_a_migrations_history_are_no_leftovers() -> None:
    tables = [SchemaItem(ROWS, name) for name in ("PATIENTS", "PRICES", "flyway_schema_history")]
    report = MagicMock()
    report.change.migration.history_tables = [tables[2].name]
    replica = MagicMock(**{"settings.engine": "standin"})
    trial = ChangeTrial(report, replica, print, _changed_by_workload={tables[0]})
    trial._original, trial._schema_as_built = ReplicaSnapshot({}, dict.fromkeys(tables, "1 a")), {}
    assert list(trial._compare_with_original(ReplicaSnapshot({}, dict.fromkeys(tables, "2 b")))) == [tables[1]]


def test_only_rows_that_a_later_rehearsal_writes_are_excused_and_named() -> None:
    items = [SchemaItem(*item) for item in ((ROWS, "MERGED"), ("INDEX", "BY_DAY"), (ROWS, "PRICES"))]
    first = dict.fromkeys(items, "1 a")
    snapshots = [first, first | dict.fromkeys(items[:2], "2 b")]
    trial = ChangeTrial(MagicMock(must_stop=False, compared=["first", "later"], unexercised=[]), MagicMock(), print)
    with patch.multiple(verification, measure_steps=MagicMock(), read_schema=MagicMock(side_effect=snapshots)):
        trial._rehearse()
    assert trial._changed_by_workload == {items[0]}
    assert trial.report.unexercised[0].startswith("rows of MERGED were not compared")
