"""The command lines of Flyway and Liquibase, as an account without administrator's rights. Maven fetches them."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import oracledb
import pytest

from .server_thread import ServerThread
from .test_java_and_go import fetch
from .test_scripts import PRIVILEGES

pytestmark = [pytest.mark.thorough, pytest.mark.timeout(900)]
PROJECTS = Path(__file__).with_name("migration_tools")
MAIN_CLASSES = {
    "flyway": "org.flywaydb.commandline.Main",
    "liquibase": "liquibase.integration.commandline.LiquibaseCommandLine",
}
OBJECTS = "select object_type, object_name from user_objects where object_name like 'MIG%' order by 1, 2"


def fetch_class_path(scratch: Path) -> str:
    """Fetch both tools and Oracle's driver, and return their class path."""
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
    fetch(PROJECTS, "mvn", "-q", "-B", goal, f"-Dmdep.outputFile={scratch / 'jars'}")
    return (scratch / "jars").read_text()


@pytest.fixture
def owner(standin: ServerThread, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[oracledb.Cursor]:
    """Yield a cursor of a new account, and point both tools at that account and at a copy of the migrations."""
    monkeypatch.setenv("CLASSPATH", fetch_class_path(tmp_path))
    monkeypatch.chdir(shutil.copytree(PROJECTS, tmp_path / "projects"))
    for prefix, user in (("FLYWAY", "USER"), ("LIQUIBASE_COMMAND", "USERNAME")):
        for name, value in {"URL": f"jdbc:oracle:thin:@{standin.dsn}", user: "zz_tool", "PASSWORD": "secret"}.items():
            monkeypatch.setenv(f"{prefix}_{name}", value)
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as system:
        system.cursor().execute("create user zz_tool identified by secret")
        system.cursor().execute(f"grant {PRIVILEGES} to zz_tool")
        with oracledb.connect(user="zz_tool", password="secret", dsn=standin.dsn) as connection:
            yield connection.cursor()
        system.cursor().execute("drop user zz_tool cascade")


def run(tool: str, *arguments: str, status: int = 0) -> str:
    """Run a tool in the folder of its migrations, and return its output. It cannot call its maker's servers."""
    java = ["java", "-XX:TieredStopAtLevel=1", f"-Djdk.net.hosts.file={os.devnull}", MAIN_CLASSES[tool]]
    environment = os.environ | {"LIQUIBASE_ANALYTICS_ENABLED": "false", "FLYWAY_LOCATIONS": "filesystem:."}
    result = subprocess.run([*java, *arguments], cwd=tool, env=environment, capture_output=True, text=True)
    assert result.returncode == status, result.stdout + result.stderr
    return result.stdout + result.stderr


def test_flyway_migrates_validates_and_cleans(owner: oracledb.Cursor) -> None:
    run("flyway", "migrate", "validate")
    assert owner.execute("select code from mig_open").fetchall() == [("心血管内科",)]
    Path("flyway/V2__wider_code.sql").write_text("DROP TABLE mig_bed;")
    assert "checksum mismatch" in run("flyway", "validate", status=1)
    run("flyway", "-cleanDisabled=false", "clean")
    assert owner.execute("select object_name from user_objects").fetchall() == []


def test_liquibase_updates_rolls_back_and_generates_the_same_schema(owner: oracledb.Cursor) -> None:
    run("liquibase", "update", "--changelog-file=changelog.yaml")
    assert owner.execute("select code from mig_open").fetchall() == [("心血管内科",)]
    objects = owner.execute(OBJECTS).fetchall()
    run("liquibase", "generate-changelog", "--changelog-file=generated.xml")
    run("liquibase", "rollback-count", "--count=2", "--changelog-file=changelog.yaml")
    assert owner.execute(OBJECTS).fetchall() == []
    run("liquibase", "update", "--changelog-file=generated.xml")
    assert owner.execute(OBJECTS).fetchall() == objects
