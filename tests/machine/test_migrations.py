"""Flyway and Liquibase run in their container, against a stand-in that listens on this machine's end of a network."""

import shutil
import socket
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import make_settings
from lab.provision.connections import connect_as_schema_owner
from lab.provision.hospital import SiteReplica
from lab.replica.docker.cleanup import list_lab_containers, remove_lab
from lab.replica.docker.networks import ensure_networks
from lab.schema.scripts.left_out import SchemaLoad
from lab.site.loader import read_site
from lab.verify.change.migrations import Migration, apply_migration
from lab.verify.change.planned import read_planned_change_file
from lab.verify.replica.deployment import apply_change, roll_back
from standin.config import Settings
from standin.pg import open_database
from standin.tests.wire.conftest import postgres_dsn
from standin.tests.wire.server_thread import ServerThread
from standin.tests.wire.test_migration_tools import fetch_class_path

__all__ = ["postgres_dsn"]
pytestmark = [pytest.mark.thorough, pytest.mark.timeout(1200)]
COLUMNS = "SELECT column_name, char_length FROM user_tab_columns WHERE table_name = 'INVOICES' ORDER BY column_id"


def copy_changes_with_tools(folder: Path) -> Path:
    """Fill the folder with the example changes and the tools that they name, and return it."""
    shutil.copytree(Path(__file__).parents[1] / "replica" / "changes" / "migrations", folder, dirs_exist_ok=True)
    (folder / "tool").mkdir()
    for jar in fetch_class_path(folder).split(":"):
        shutil.copy(jar, folder / "tool")
    return folder


@pytest.fixture(scope="module")
def changes(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return copy_changes_with_tools(tmp_path_factory.mktemp("changes"))


@pytest.fixture(scope="module")
def small_lab(postgres_dsn: str) -> Iterator[SiteReplica]:
    """Yield a lab that has networks and a database, but no servers."""
    lab = SiteReplica(make_settings("migrations"))
    ensure_networks(lab.client, lab.topology)
    address = lab.topology.networks["lan"].address(1)
    try:
        with ServerThread(Settings(listen=address, port=0), lambda: open_database({"dsn": postgres_dsn})) as server:
            vars(lab)["database"] = SimpleNamespace(
                dsn=f"{address}:{server.port}/XEPDB1",
                account=("HIS", "secret"),
                site=read_site(None),
                read_schema_load=SchemaLoad,
            )
            with connect_as_schema_owner(lab) as connection:
                connection.cursor().execute("CREATE TABLE invoices (total NUMBER)")
            yield lab
        assert not list_lab_containers(lab.client, lab.settings)
    finally:
        remove_lab(lab.client, lab.settings)


@pytest.mark.parametrize("tool", ["flyway", "liquibase"])
def test_only_new_migrations_are_applied_and_rolled_back(small_lab: SiteReplica, changes: Path, tool: str) -> None:
    change = read_planned_change_file(changes / f"{tool}.yml")
    with connect_as_schema_owner(small_lab) as connection:
        apply_change(small_lab, change)
        assert connection.cursor().execute(COLUMNS).fetchall() == [("TOTAL", 0), ("REMINDER", 40)]
        roll_back(small_lab, change, {})
        assert connection.cursor().execute(COLUMNS).fetchall() == [("TOTAL", 0)]


@pytest.mark.parametrize(
    ("name", "text", "error"),
    [
        ("V2__typo.sql", "DROP TABLE invioces;", "^ORA-00942.*V2__typo.sql"),
        ("V2__program.sql", "CREATE PROCEDURE p IS BEGIN missing; END;\n/", "^PLS-00201.*PROCEDURE P"),
        ("V2_one_underscore.sql", "DROP TABLE invoices;", "^Flyway ran no migration"),
        ("log.sql", "--liquibase formatted sql\n--changeset dba:9\nDROP TABLE invioces;", "^ORA-00942.*::9::dba"),
    ],
)
def test_a_bad_migration_is_named(
    small_lab: SiteReplica, changes: Path, tmp_path: Path, name: str, text: str, error: str
) -> None:
    (tmp_path / name).write_text(text)
    (config := tmp_path / "flyway.toml").write_text(
        '[flyway]\nenvironment = "live"\n[environments.live]\nurl = "jdbc:oracle:thin:@x.invalid/HIS"\npassword = "x"'
    )
    migration = Migration(changes / "tool", tmp_path, changelog=name)
    if name.startswith("V"):
        migration = replace(migration, changelog="", applied="1", config=config)
    with pytest.raises(StepFailed, match=error):
        apply_migration(small_lab, migration)


@patch.object(SiteReplica, "secrets", {"oracle_password": "manager"})
def test_a_grant_to_another_system_is_named(small_lab: SiteReplica, changes: Path, tmp_path: Path) -> None:
    (tmp_path / "V2__grant.sql").write_text("GRANT SELECT ON invoices TO laboratory;")
    (tmp_path / "V3__revoke.sql").write_text("REVOKE SELECT, UPDATE ON invoices FROM laboratory;")
    revoked, remark = apply_migration(small_lab, Migration(changes / "tool", tmp_path, applied="1"))
    assert revoked.name == "REVOKE UPDATE ON INVOICES FROM LABORATORY"
    assert (remark.message, remark.name) == ("the replica does not set privileges of LABORATORY", "")


def test_a_failure_counts_even_if_flyway_exits_with_zero(small_lab: SiteReplica, changes: Path, tmp_path: Path) -> None:
    tool = shutil.copytree(changes / "tool", tmp_path / "tool", ignore=shutil.ignore_patterns("flyway-reports*"))
    (tmp_path / "V2__typo.sql").write_text("DROP TABLE invioces;")
    with pytest.raises(StepFailed, match='"2 - typo" failed'):
        apply_migration(small_lab, Migration(tool, tmp_path, applied="1"))


def test_a_tool_that_crashes_is_shown_with_its_exception(small_lab: SiteReplica, tmp_path: Path) -> None:
    trace = 'Exception in thread "main" java.lang.NoSuchMethodError: parse\n\tat Main.main(Main.java:120)'
    (tmp_path / "flyway").write_text(f"echo '{trace}' >&2; exit 1")
    with pytest.raises(StepFailed, match="^java.lang.NoSuchMethodError: parse"):
        apply_migration(small_lab, Migration(tmp_path, tmp_path))


def test_a_hostile_tool_reaches_only_the_database(small_lab: SiteReplica, tmp_path: Path) -> None:
    address, port = small_lab.database.dsn.partition("/")[0].split(":")
    with socket.create_server((address, 0)) as other_service:
        (tmp_path / "flyway").write_text(f"""
            /usr/sbin/nft flush ruleset; touch written
            for port in {port} {other_service.getsockname()[1]}; do
              timeout 5 bash -c ": </dev/tcp/{address}/$port" && reached+=" $port"
            done
            echo "ERROR: reached$reached with $FLYWAY_PASSWORD" >&2; exit 1
        """)
        with pytest.raises(StepFailed, match=rf"^reached {port} with \*\*\*"):
            apply_migration(small_lab, Migration(tmp_path, tmp_path))
    assert not (tmp_path / "written").exists()
