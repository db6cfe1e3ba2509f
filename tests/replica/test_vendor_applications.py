"""Applications as vendors deliver them, from `lab site new` to a verdict: a whole server, a war and a Docker image."""

import shutil
import subprocess
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml

from lab.cli import main
from lab.core.errors import TimedOut
from lab.core.settings import PROJECT, load_lab_settings, make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.runner import RunResult
from lab.replica.docker.engine import connect
from lab.replica.faults.application_programs import list_application_pids
from lab.replica.faults.registry import get_fault_by_name
from lab.replica.images.base import ensure_base_image
from lab.replica.images.payload import ensure_python_libraries_tarball
from lab.results.verdict import Outcome
from lab.site.loader import read_site
from standin.tests.wire.test_java_and_go import fetch
from tests.conftest import NAME, say

from .conftest import perform
from .test_own_site import OWN_APPLICATION, WORKLOAD, rehearsed

pytestmark = [
    pytest.mark.thorough,
    pytest.mark.catalogue,
    pytest.mark.timeout(1800),
    pytest.mark.usefixtures("runs"),
]
VENDORS = Path(__file__).parent / "vendors"
DRIVER = "com.oracle.database.jdbc:ojdbc11:23.5.0.24.07"
IMAGE, SERVER = "vendor.example/postings:1", "appserver-1"
DOCKERFILE = """FROM {}
ADD --chown=1234 server.py libraries.tar.gz /app/
RUN install -d -o 1234 /data
WORKDIR /app
USER 1234
EXPOSE 8080
ENTRYPOINT ["sh", "-ec", "echo started >/dev/stdout; echo password=$DB_PASSWORD $$ >>/data/start.log; exec $0 $1"]
CMD ["python3", "server.py"]
"""


def download(artifact: str, folder: Path) -> None:
    """Copy a file from Maven Central into the folder, without the version in its name."""
    goal = "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy"
    fetch(
        folder, "mvn", "-q", "-B", goal, f"-Dartifact={artifact}", f"-DoutputDirectory={folder}", "-Dmdep.stripVersion"
    )


def create_site(folder: Path, application: Path) -> Path:
    """Run `lab site new`, and add the settings and the files of the vendor after which the folder is named."""
    assert main(["site", "new", str(folder), "--yes", "--application", str(application)]) == 0
    proposed, edited = (yaml.safe_load((place / "site.yml").read_bytes()) for place in (folder, VENDORS / folder.name))
    (folder / "site.yml").write_text(yaml.safe_dump(proposed | edited))
    shutil.copytree(VENDORS / folder.name, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("site.yml"))
    return folder


def create_keycloak_site(scratch: Path) -> Path:
    download("org.keycloak:keycloak-quarkus-dist:26.4.7:tar.gz", scratch)
    subprocess.run(["tar", "-xf", "keycloak-quarkus-dist.tar.gz"], cwd=scratch, check=True)
    home = scratch / "keycloak-26.4.7"
    for library in (DRIVER, DRIVER.replace("jdbc:ojdbc11", "nls:orai18n")):
        download(library, home / "providers")
    subprocess.run([home / "bin/kc.sh", "build", "--db=oracle"], check=True)
    return create_site(scratch / "keycloak", home)


def create_war_site(scratch: Path) -> Path:
    download("org.activiti:activiti-webapp-rest2:5.22.0:war", scratch)
    folder = create_site(scratch / "activiti", scratch / "activiti-webapp-rest2.war")
    download(DRIVER, folder / "application/lib")
    return folder


def create_image_site(scratch: Path) -> Path:
    client, context, folder = connect(), scratch / "context", scratch / "clinic"
    shutil.copytree(OWN_APPLICATION / "application", context)
    shutil.copy(
        ensure_python_libraries_tarball(PROJECT / "lab/sample/his/requirements.lock"), context / "libraries.tar.gz"
    )
    (context / "Dockerfile").write_text(DOCKERFILE.format(ensure_base_image(client, say)))
    client.images.build(path=str(context), tag=IMAGE, rm=True, network_mode="none")
    assert main(["site", "new", str(folder), "--yes"]) == 0
    shutil.copytree(OWN_APPLICATION, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("application"))
    application = {"image": IMAGE, "environment": {"DB_PASSWORD": "${DATABASE_PASSWORD}"}, "logs": ["/data/*.log"]}
    with (folder / "site.yml").open("a", encoding="utf-8") as file:
        file.write(yaml.safe_dump({"application": application}) + WORKLOAD)
    return folder


@contextmanager
def running_replica(folder: Path) -> Iterator[SiteReplica]:
    lab = SiteReplica(read_site(folder).apply_to_settings(make_settings(f"{NAME[:13]}-vendor", size="tiny")))
    try:
        replicas.up(lab, say, new_data=True)
        yield lab
    finally:
        replicas.down(lab)


def read_log(run: RunResult, server: str) -> str:
    logs = load_lab_settings(run.run.lab).private_logs / run.path.parent.name / run.path.name
    return (logs / f"{server}.log").read_text()


def assert_measured_and_logged(run: RunResult, logged_at_start: str) -> None:
    assert run.verdict.figures["outage_s"] > 0
    assert (lost := run.verdict.finding_of_checker("lost-operations"))
    assert lost.verdict is Outcome.PASS
    assert logged_at_start in read_log(run, SERVER)


def test_keycloak_loses_nothing_in_a_failover(tmp_path: Path) -> None:
    with running_replica(create_keycloak_site(tmp_path)) as lab:
        assert_measured_and_logged(rehearsed(lab, "3.1-one-node", "power-loss", "active"), "Keycloak 26")


def test_a_war_loses_nothing_in_a_failover(tmp_path: Path) -> None:
    with running_replica(create_war_site(tmp_path)) as lab:
        assert_measured_and_logged(rehearsed(lab, "3.1-one-node", "power-loss", "active"), "Apache Tomcat/9")


@pytest.mark.table
@pytest.mark.parametrize("create", [create_war_site, create_keycloak_site], ids=["war", "keycloak"])
def test_a_server_that_needs_its_database_to_start_moves_with_it(
    create: Callable[[Path], Path], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    settings = (folder := create(tmp_path)) / "site.yml"
    settings.write_text(yaml.safe_dump(yaml.safe_load(settings.read_bytes()) | {"standby": True}))
    monkeypatch.setenv("LAB_SITE", str(folder))
    with running_replica(folder) as lab:
        for name in ("dr-switchover: switchover and back", "dr-failover: power-loss, main-room"):
            (run,) = perform(lab, name)
            assert [(item.checker, item.summary) for item in run.verdict.findings if item.prevents_pass] == []


@pytest.mark.table
@pytest.mark.parametrize("expected", [Outcome.PASS, Outcome.FAIL, Outcome.NOT_CHECKED], ids=["all", "drops", "none"])
def test_a_war_runs_on_last_nights_copy_and_its_merge_script_is_judged(
    expected: Outcome, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    script = (folder := create_war_site(tmp_path)) / "emergency/merge.sql"
    if expected is Outcome.FAIL:
        all_but_one = "WHERE e.id_ > (SELECT MIN(id_) FROM act_ru_task@emergency) AND"
        script.write_text(script.read_text().replace("WHERE", all_but_one, 1))
    elif expected is Outcome.NOT_CHECKED:
        script.unlink()
    monkeypatch.setenv("LAB_SITE", str(folder))
    with running_replica(folder) as lab:
        (run,) = perform(lab, "3.2.1-emergency-server: power-loss, everything")
    red = {item.checker for item in run.verdict.findings if item.prevents_pass}
    assert red == ({"emergency-merged", "lost-operations"} if expected is Outcome.FAIL else set())
    assert run.verdict.figures["lost"] == {Outcome.PASS: 0, Outcome.FAIL: 1, Outcome.NOT_CHECKED: None}[expected]
    assert (merged := run.verdict.finding_of_checker("emergency-merged"))
    assert merged.verdict is expected
    assert "Apache Tomcat/9" in read_log(run, "emergency-server")


@pytest.fixture(scope="module")
def image_lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[SiteReplica]:
    with running_replica(create_image_site(tmp_path_factory.mktemp("image"))) as lab:
        yield lab
    lab.client.images.remove(IMAGE)


def test_an_image_fails_with_its_server_has_no_route_out_and_can_be_killed(image_lab: SiteReplica) -> None:
    run = rehearsed(image_lab, "3.1.2-appservers", "power-loss", SERVER)
    assert_measured_and_logged(run, "start.log: password=***")
    processes = (Path(f"/proc/{pid}") for pid in list_application_pids(image_lab, SERVER, "CE00"))
    (process,) = (path for path in processes if "server.py" in (path / "cmdline").read_text())
    assert {"Uid:\t1234\t1234\t1234\t1234", "CapBnd:\t00000000200005fb"} <= {
        *(process / "status").read_text().splitlines()
    }
    server = image_lab.container(SERVER).attrs
    assert (process / "ns/net").readlink() == Path(f"/proc/{server['State']['Pid']}/ns/net").readlink()
    assert all(image_lab.client.networks.get(name).attrs["Internal"] for name in server["NetworkSettings"]["Networks"])
    assert get_fault_by_name("kill-ce00").inject(image_lab, SERVER)


def test_an_image_that_keeps_exiting_shows_its_last_lines_and_a_reset_repairs_it(image_lab: SiteReplica) -> None:
    image_lab.exec(SERVER, ["sh", "-c", "rm -r /srv/application/*/app/oracledb; systemctl restart ce@00"])
    with pytest.raises(TimedOut, match="exited 3 times") as raised:
        replicas.up(image_lab, say)
    assert "No module named 'oracledb'" in raised.value.log
    replicas.reset(image_lab, say)
