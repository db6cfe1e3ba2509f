"""The idle emergency server: its own database, no application, and restricted access to the main database."""

import json
from collections.abc import Iterator
from functools import partial

import oracledb
import pytest

from lab.cli import main
from lab.provision.hospital import SiteReplica
from lab.replica.docker.servers import COPIES

pytestmark = pytest.mark.lab
testinfra_hosts = ["lab://emergency"]
SSH = ["ssh", "-p", "2222", "-i", "/etc/emergency/source.key", "-o", "BatchMode=yes", "-o", "StrictHostKeyChecking=yes"]
KNOWN = ["-o", "UserKnownHostsFile=/etc/emergency/known_hosts"]


def test_its_database_runs_and_its_application_does_not(host) -> None:
    assert host.service("emergency-database").is_running
    assert host.service("emergency-nightly.timer").is_running
    for name in ("ce@00", "ce@01", "haproxy"):
        service = host.service(name)
        assert not service.is_running
        assert not service.is_enabled
    assert host.run("lab-engine probe").rc == 0


def test_the_copy_is_made_at_night(host) -> None:
    output = host.check_output("systemctl show emergency-nightly.timer --property TimersCalendar")
    assert "OnCalendar=*-*-* 01:00:00" in output


def test_replica_does_not_catch_up_on_missed_nightly_copies(host) -> None:
    assert host.check_output("systemctl show emergency-nightly.timer --property Persistent") == "Persistent=no"


def test_morning_watchdog_does_not_run_on_a_replica(host) -> None:
    timer = host.service("emergency-watch.timer")
    assert "OnCalendar=*-*-* 07:00:00" in host.check_output("systemctl show emergency-watch.timer -p TimersCalendar")
    assert not timer.is_running
    assert not timer.is_enabled


@pytest.mark.parametrize("name", ["password", "main-password", "source.key", "known_hosts", "emergency.json"])
def test_only_root_can_read_the_secrets(host, name: str) -> None:
    file = host.file(f"/etc/emergency/{name}")
    assert (file.user, file.mode) == ("root", 0o600)


def test_only_the_database_user_can_read_the_dump_key(host) -> None:
    file = host.file("/etc/lab-emergency.par")
    assert (file.user, file.mode) == ("oracle", 0o400)
    assert file.content_string.startswith("ENCRYPTION_PASSWORD=")


@pytest.fixture
def before_the_first_night(lab: SiteReplica) -> Iterator[None]:
    """A replica that is used as it is may have copies."""
    known, aside = f"{COPIES}/copies.json", f"{COPIES}/copies.aside"
    lab.exec("emergency-server", ["sh", "-c", f"! [ -e {known} ] || mv {known} {aside}"])
    yield
    lab.exec("emergency-server", ["sh", "-c", f"! [ -e {aside} ] || mv {aside} {known}"])


@pytest.mark.usefixtures("before_the_first_night")
def test_opening_is_refused_before_the_first_nightly_copy(host) -> None:
    done = host.run("lab-emergency status")
    assert done.rc == 1
    assert json.loads(done.stdout)["concerns"] == ["there is no verified copy"]
    refused = host.run("lab-emergency declare --by Zhao")
    assert refused.rc == 2
    assert "There is no verified copy" in refused.stderr
    assert len(refused.stderr.splitlines()) == 1


def test_the_application_does_not_start_without_an_opening(host) -> None:
    assert host.run("systemctl start ce@00").rc != 0
    host.run("systemctl stop ce@00; systemctl reset-failed ce@00")


@pytest.mark.parametrize(
    "words", [["id"], ["export", "../x.dmp"], ["export", "x.dmp", "a;id"], ["fetch", "/etc/passwd"], []]
)
def test_ssh_key_allows_only_the_export(lab: SiteReplica, words: list[str]) -> None:
    name = lab.topology.group("emergency")[0].name
    done = lab.exec(name, [*SSH, *KNOWN, "oracle@db-vip", *words], check=False)
    assert done.status == 2
    assert "lab-dump-source: " in done.stderr
    assert done.stdout == ""


def test_other_logins_are_refused(lab: SiteReplica) -> None:
    name = lab.topology.group("emergency")[0].name
    done = lab.exec(name, [*SSH, *KNOWN, "root@db-vip", "id"], check=False)
    assert done.status == 255
    assert "Permission denied" in done.stderr


def test_no_other_server_reaches_the_closed_copies(lab: SiteReplica) -> None:
    def connects(address: str) -> bool:
        connect = ["timeout", "2", "bash", "-c", f": </dev/tcp/{address}/1521"]
        return not lab.exec("appserver-1", connect, check=False).status

    assert connects("db-vip")
    assert not any(map(connects, lab.topology.host("emergency-server").addresses.values()))


@pytest.mark.thorough  # two nights each
@pytest.mark.parametrize("attack", ["UPDATE patients SET name = 'x'", "CREATE VIEW ransom AS SELECT 1 n FROM dual"])
@pytest.mark.catalogue
def test_a_changed_copy_is_reported_and_the_older_one_is_declared(lab: SiteReplica, host, attack: str) -> None:
    while not (copies := json.loads(host.run("lab-emergency status").stdout))["kept"]:
        host.check_output("lab-emergency nightly")
    dsn = f"{lab.topology.host('emergency-server').addresses['management']}/XEPDB1"
    logon = partial(oracledb.connect, dsn, user=copies["current"]["schema"])
    with pytest.raises(oracledb.Error, match="ORA-01017"):
        logon(password=lab.secrets["his_password"])
    try:
        with logon(password=lab.secrets["copy_password"]) as connection:
            connection.cursor().execute(attack)
            connection.commit()
        assert main(["status", "--lab", lab.settings.name]) == 1
        opening = json.loads(host.check_output("lab-emergency declare --by Zhao --main-is-up"))
        assert opening["schema"] == copies["kept"][0]["schema"]
    finally:
        host.check_output(f"rm -f {COPIES}/opening.json {COPIES}/copies.json")
