"""A hospital whose application is a jar, with Oracle's JDBC driver and HikariCP."""

import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest

from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.site.loader import read_site
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site
from standin.tests.wire.test_java_and_go import class_path
from tests.conftest import NAME, say

from .test_own_site import OWN_APPLICATION, WORKLOAD, rehearsed

pytestmark = [pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(1800)]
LIBRARIES = ("ojdbc", "HikariCP", "slf4j-api")
APPLICATION = """
application:
  start: java -XX:TieredStopAtLevel=1 -Doracle.jdbc.ReadTimeout=1500 -cp '*' Postings
  health: /health
  packages: [default-jre-headless]
"""


def build(application: Path, scratch: Path) -> None:
    """Build the jar with its libraries."""
    path, source = class_path(scratch), Path(__file__).with_name("Postings.java")
    subprocess.run(["javac", "--release", "17", "-cp", path, "-d", scratch, source], check=True)
    create = ["jar", "--create", "--date=2026-01-01T00:00:00Z", "--file"]  # an equal jar needs no new images
    subprocess.run([*create, application / "postings.jar", "-C", scratch, "Postings.class"], check=True)
    for library in map(Path, path.split(":")):
        if library.name.startswith(LIBRARIES):
            shutil.copy(library, application)


def create_site_with_jar(tmp_path: Path, sections: str) -> Path:
    """Create a site with the jar and with these further sections of site.yml, and return its folder."""
    folder = tmp_path / "clinic"
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    shutil.copytree(
        OWN_APPLICATION, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("server.py", "__pycache__")
    )
    build(folder / "application", tmp_path)
    with (folder / "site.yml").open("a", encoding="utf-8") as file:
        file.write(sections)
    return folder


@pytest.fixture
def lab(tmp_path: Path) -> Iterator[SiteReplica]:
    folder = create_site_with_jar(tmp_path, APPLICATION + WORKLOAD)
    own = SiteReplica(read_site(folder).apply_to_settings(make_settings(f"{NAME[:16]}-jar", size="tiny")))
    replicas.up(own, say, new_data=True)
    yield own
    replicas.down(own)


def test_the_jar_reconnects_and_loses_nothing_when_the_database_server_loses_its_power(
    lab: SiteReplica, runs: Path
) -> None:
    counted = rehearsed(lab, "3.1-one-node", "power-loss", "active").verdict.finding_of_checker("workload-ran")
    assert counted
    assert {"appserver-1 POST posting", "appserver-2 POST posting"} <= set(counted.figures)
