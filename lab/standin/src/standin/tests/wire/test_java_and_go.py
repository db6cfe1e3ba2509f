"""Oracle's thin JDBC driver, with HikariCP, MyBatis and Hibernate, and go-ora. Maven and Go fetch them."""

from __future__ import annotations

import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import oracledb
import pytest

from standin.tests.paths import DOCS

from .server_thread import ServerThread

pytestmark = [pytest.mark.thorough, pytest.mark.timeout(900)]
JAVA, GO = Path(__file__).with_name("java_client"), Path(__file__).with_name("go_client")
DOCUMENT = DOCS / "java.md"
VISIT = "(id number primary key, name varchar2(30), fee number(8, 2), seen date, note clob, scan blob)"


@pytest.fixture
def account(standin: ServerThread) -> Iterator[list[str]]:
    """User, password and address."""
    with oracledb.connect(user="system", password="manager", dsn=standin.dsn) as system:
        cursor = system.cursor()
        cursor.execute("create user zz_client identified by secret")
        cursor.execute("grant connect, dba to zz_client")
        cursor.execute(f"create table zz_client.visit {VISIT}")
        yield ["zz_client", "secret", standin.dsn]
        cursor.execute("drop user zz_client cascade")


def fetch(folder: Path, *command: str) -> None:
    """Run a tool that downloads. Skip the test if the tool is missing."""
    if not shutil.which(command[0]):
        pytest.skip(f"{command[0]} is not installed")
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True)
    if done.returncode:
        pytest.fail(f"{command[0]} could not fetch the driver: {(done.stdout + done.stderr)[:300]}")


def results(folder: Path, *command: str) -> dict[str, str]:
    """Each check's result in the words of the document: `works`, or its error's number or text."""
    printed = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, text=True, check=True).stdout
    pairs = re.findall(r"^(.+?)\t(.*)$", printed, re.M)
    return {name: [*re.findall(r"ORA-\d+", error), error or "works"][0] for name, error in pairs}


def documented(driver: str) -> dict[str, str]:
    return dict(re.findall(rf"^\| {driver} \| (.+) \| (.+) \|$", DOCUMENT.read_text(encoding="utf-8"), re.M))


def class_path(scratch: Path, project: Path = JAVA) -> str:
    """The driver and the frameworks, fetched if need be."""
    if not shutil.which("javac"):
        pytest.skip("no JDK is installed")
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:build-classpath"
    fetch(project, "mvn", "-q", "-B", goal, f"-Dmdep.outputFile={scratch / 'jars'}")
    return (scratch / "jars").read_text()


def test_jdbc_does_what_the_document_says(account: list[str], tmp_path: Path) -> None:
    path = f"{tmp_path}:{class_path(tmp_path)}"
    subprocess.run(["javac", "--release", "25", "-cp", path, "-d", tmp_path, *JAVA.glob("*.java")], check=True)
    java = ("java", "-XX:TieredStopAtLevel=1", "-Doracle.jdbc.ReadTimeout=60000")
    assert results(tmp_path, *java, "-cp", path, "Checks", *account) == documented("JDBC")


def test_go_ora_does_what_the_document_says(account: list[str]) -> None:
    fetch(GO, "go", "mod", "download")
    assert results(GO, "go", "run", ".", *account) == documented("go-ora")
