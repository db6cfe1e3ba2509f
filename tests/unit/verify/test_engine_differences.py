"""`lab verify` names the stand-in's differences from Oracle that a change touches."""

from pathlib import Path

import pytest

from lab.site.loader import read_site
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.change.sql import read_change_script
from lab.verify.checks.engine_differences import (
    BLOCKING_DDL,
    GBK_ORDER,
    RESTART,
    ROWID,
    describe_engine_differences,
    find_differences,
)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("select t.rowid from t", [ROWID]),
        ("select row_id from t where a = 1 for update -- not by rowid", []),
        ("update beds b\nset free = 0 where rownum = 1", [RESTART]),
        ("begin execute immediate 'delete t where rowid = :1'; end;", [ROWID, RESTART]),
        ("update t set a = 1; select a from t where b = 1", []),
        ("create index i on t (a)\n/\ncreate index j on t (b) online", [BLOCKING_DDL]),
        ("alter table t add (checked number); create index i on t (a) online", []),
        ("update t set phone = '--', fax = ';' where rowid = :1", [ROWID, RESTART]),
        ("update t set a = q'[it's /*]' where b = '*/' -- rowid", [RESTART]),
        ("select name from t order by name", [GBK_ORDER]),
    ],
)
def test_differences_are_found_in_sql(text: str, expected: list[str]) -> None:
    assert find_differences(text, "ZHS16GBK") == expected
    assert GBK_ORDER not in find_differences(text, "AL32UTF8")


def test_the_file_is_named_only_on_the_standin(tmp_path: Path) -> None:
    (tmp_path / "back.sql").write_text("select rowid from t")
    site = read_site(None)
    change = PlannedProductionChange(back_sql=read_change_script(tmp_path / "back.sql", site))
    assert describe_engine_differences(change, site, "standin") == [ROWID.format("back.sql")]
    assert describe_engine_differences(change, site, "oracle-xe") == []
