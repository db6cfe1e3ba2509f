"""How a change file names Flyway migrations or a Liquibase changelog."""

from pathlib import Path

import pytest

from lab.core.errors import BadInput
from lab.verify.change.migrations import Migration
from lab.verify.change.planned import PlannedProductionChange, read_planned_change_file

FILES = "tool/flyway-commandline.jar tool/liquibase.jar tool/ojdbc8.jar db/V1_9__a.sql db/V1.10__b.sql"


def read(folder: Path, keys: str, back: str = "back: none") -> PlannedProductionChange:
    for name in FILES.split():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).touch()
    (folder / "change.yml").write_text(f"migration: {{folder: db, {keys}}}\n{back}")
    return read_planned_change_file(folder / "change.yml")


def test_applied_versions_are_compared_as_numbers(tmp_path: Path) -> None:
    migration = read(tmp_path, "tool: tool, applied: '1.9'").migration
    assert migration
    assert [path.name for path in migration.scripts] == ["V1.10__b.sql"]


def test_only_the_variables_of_a_change_are_read_by_ansibles_rules(tmp_path: Path) -> None:
    more = "back: none\ntitle: 1.10\nvariables: {appservers: {app_server_call_timeout: 010}}"
    change = read(tmp_path, "tool: tool, applied: 001", back=more)
    assert (change.title, change.migration.applied) == ("1.10", "001")
    assert change.variables == {"appservers": {"app_server_call_timeout": 8}}


def test_an_applied_version_keeps_its_last_zero(tmp_path: Path) -> None:
    with pytest.raises(BadInput, match="no new migration"):
        read(tmp_path, "tool: tool, applied: 1.10")


def test_a_file_that_is_edited_later_does_not_count(tmp_path: Path) -> None:
    (tmp_path / "undo.sql").write_text("DROP TABLE a;")
    change = read(tmp_path, "tool: tool, applied: '1.9'", back="back: {sql: undo.sql}")
    for name in ("undo.sql", "db/V1.10__b.sql", "db/V2__c.sql"):
        (tmp_path / name).write_text("DROP TABLE b;")
    texts = {path.name: text for path, text in change.script_texts.items()}
    assert texts == {"V1.10__b.sql": "", "undo.sql": "DROP TABLE a"}


def test_only_flyway_needs_a_rollback_script(tmp_path: Path) -> None:
    with pytest.raises(BadInput, match="`back: {sql: FILE}`, or `back: none`"):
        read(tmp_path, "tool: tool", back="")
    assert read(tmp_path, "tool: tool, changelog: V1_9__a.sql", back="").has_liquibase_rollback


@pytest.mark.parametrize(
    ("keys", "error"),
    [
        ("tool: db", "has no flyway-commandline"),
        ("tool: tool, applied: 2", "no new migration"),
        ("tool: tool, applied: 1.10", "applied"),  # YAML reads this as 1.1
        ("tool: tool, changelog: ../change.yml", "no new migration ../change.yml"),
    ],
)
def test_a_migration_that_cannot_run_is_refused(tmp_path: Path, keys: str, error: str) -> None:
    with pytest.raises(BadInput, match=error):
        read(tmp_path, keys)


def test_a_linked_migration_is_refused(tmp_path: Path) -> None:
    (tmp_path / "db").mkdir()
    (tmp_path / "db" / "V2__c.sql").symlink_to("../change.yml")
    with pytest.raises(BadInput, match="symbolic link"):
        read(tmp_path, "tool: tool")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "gbk"])
def test_a_migration_is_searched_in_its_own_encoding(tmp_path: Path, encoding: str) -> None:
    (tmp_path / "site.yml").write_text("encoding: GBK")
    (tmp_path / "V2__a.sql").write_text(sql := "ALTER TABLE 急诊科 DROP COLUMN a;", encoding)
    assert Migration(tmp_path, tmp_path).text == sql
