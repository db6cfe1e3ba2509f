"""A database server with the files of Oracle's published image, as far as a double of that image can tell."""

import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

import docker
import oracledb
import pytest

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE
from lab.replica import burst_table
from lab.replica.docker.boot import wait_booted
from lab.replica.docker.containers import ContainerSpec, create_container, remove_containers
from lab.replica.docker.dictionary import read_data_dictionary
from lab.replica.docker.execution import run_in_container
from lab.replica.docker.servers import ORADATA, SERVER_REQUIREMENTS
from lab.replica.faults.processes import database_process_pattern
from lab.replica.images.base import ensure_base_image
from lab.replica.images.engines.engine import Engine
from lab.replica.images.engines.registry import get_engine
from lab.results.state_diff import diff_replica_snapshots
from lab.services.emergency import datapump
from tests.oracle_double import FREE, VARIANTS, build_double

pytestmark = [pytest.mark.machine, pytest.mark.thorough, pytest.mark.timeout(1800)]
HERE = "/usr/local/lib/lab-oracle"
PROGRAM = ANSIBLE / "roles" / "db_engine" / "files" / "lab-engine"
SYSDBA = "sqlplus -s / as sysdba"
ROOT_CONTAINER = "ALTER SESSION SET CONTAINER = CDB$ROOT;"
LOGON = shlex.quote(datapump.SYSDBA)
CRASH = "while pkill -KILL -u oracle; do :; done"
OWNER = """CREATE USER his IDENTIFIED BY "x";
GRANT CREATE SESSION, CREATE TABLE, UNLIMITED TABLESPACE TO his;
CREATE TABLE his.patients (id NUMBER PRIMARY KEY);
INSERT INTO his.patients VALUES (1);
COMMIT;"""


@dataclass
class Server:
    """One container by itself, with a volume instead of the array's LUN."""

    name: str

    def run(self, script: str, text: str = "") -> str:
        """Run a script that must succeed and return its output."""
        done = run_in_container(self.name, ["bash", "-c", script], stdin=text, timeout=900, check=False, user="root")
        assert done.status == 0, f"{script}: {done.stdout[-500:]}{done.stderr[-500:]}"
        return done.stdout

    def sql(self, *statements: str, who: str = SYSDBA) -> str:
        return self.run(who, "\n".join(["SET HEADING OFF FEEDBACK OFF PAGESIZE 0", *statements, "EXIT", ""]))


@pytest.fixture(
    scope="module",
    params=[
        ("oracle-xe", {"DOUBLE_SECONDS": "register=3 recover=2 stop=12"}),
        pytest.param(("oracle-xe", {"DATABASE_UID": "1000"}), marks=pytest.mark.catalogue),
        pytest.param(("oracle-free", FREE), marks=pytest.mark.catalogue),
    ],
)
def server(request: pytest.FixtureRequest) -> Iterator[Server]:
    """Of the published image, whose instance tells its listener late and closes slowly; of one with another user's
    number; and of the newer edition's."""
    name, arguments = request.param
    client = docker.from_env()
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_ORACLE_IMAGE", build_double(client, **arguments))
        image = image_of(get_engine(name), client)
    with boot_server(client, "lab-test-oracle", image) as db_server:
        db_server.run(f"{HERE}/dbstart")
        db_server.sql(OWNER)
        yield db_server


@contextmanager
def boot_server(client: docker.DockerClient, name: str, image: str, *binds: str) -> Iterator[Server]:
    """Boot a server with an empty volume and these further mounts, and remove it afterwards."""
    volume = client.volumes.create(labels={"lab.test": "oracle"})
    needs, binds = SERVER_REQUIREMENTS["dbserver"], (f"{volume.name}:{ORADATA}:rw", *binds)
    rights = {"capabilities": needs.capabilities, "mounts": needs.mounts, "binds": binds}
    container = create_container(client, ContainerSpec(name, image, {"lab.test": "oracle"}, **rights))
    try:
        container.start()
        wait_booted(name)
        yield Server(name)
    finally:
        remove_containers(client, [container])
        volume.remove(force=True)


def image_of(db_engine: Engine, client: docker.DockerClient) -> str:
    return db_engine.ensure_image(client, ensure_base_image(client, print), print)


def test_root_and_the_database_user_are_in_the_hospitals_database(server: Server) -> None:
    for who in (SYSDBA, f"runuser -u oracle -- {SYSDBA}"):
        assert server.sql("SELECT COUNT(*) FROM his.patients;", who=who).strip() == "1"
    assert "ORA-00942" in server.sql(ROOT_CONTAINER, "SELECT COUNT(*) FROM his.patients;")


def test_automatic_maintenance_is_off_in_both_containers(server: Server) -> None:
    containers = server.run(f"cat {ORADATA}/*/no-maintenance").split()
    assert len(containers) == 2
    assert "CDB$ROOT" in containers


def test_nobody_else_may_enter_the_images_files(server: Server) -> None:
    assert "Permission denied" in server.run(f"runuser -u nobody -- {HERE}/chroot /oracle /bin/true 2>&1 || true")


def test_a_password_is_no_argument(server: Server) -> None:
    assert "User altered" in server.run("resetPassword", "new-password\n")
    assert "as resetPassword wrote it" in server.run(f"{HERE}/dbsettings")


@pytest.mark.parametrize("name", ["listener.ora", "sqlnet.ora", "tnsnames.ora", "spfile", "orapw"])
def test_a_change_behind_a_configuration_link_is_seen(server: Server, name: str) -> None:
    file, show = f"{ORADATA}/dbconfig/*/{name}*", f"{HERE}/dbsettings"
    before = server.run(show).splitlines()
    after = server.run(f"echo a=1 >>{file} && {show} && truncate -s -4 {file}").splitlines()
    (changed,) = set(after) - set(before)
    assert changed.startswith(f"file {name}")


def test_a_parameter_in_the_roots_spfile_is_seen_but_a_restart_is_not(server: Server) -> None:
    before = server.run(f"{HERE}/dbsettings").splitlines()
    server.sql(ROOT_CONTAINER, "ALTER SYSTEM SET processes = 20 SCOPE = SPFILE;")
    after = server.run(f"{CRASH}; {HERE}/dbstart && {HERE}/dbsettings").splitlines()
    server.sql(ROOT_CONTAINER, "ALTER SYSTEM RESET processes SCOPE = SPFILE;")
    assert set(after) ^ set(before) == {"SPFILE CDB$ROOT.processes\t20"}


def test_a_new_database_has_only_the_larger_redo_logs(server: Server) -> None:
    assert server.run(f"basename -a {ORADATA}/*/redo*").split() == ["redo04.log", "redo05.log", "redo06.log"]


@pytest.mark.parametrize("start", [f"{HERE}/dbstart", f"(. {HERE}/instance.sh; mount_database)"])
def test_a_start_gets_only_one_more_attempt_after_ora_00442(server: Server, start: str) -> None:
    marker, program = "/oracle/var/tmp/double/attempted", "/oracle/usr/lib/double/programs"
    server.run(f"""{CRASH}; rm {marker}; sed -i.kept '/"attempted").touch/d' {program}""")  # now every attempt fails
    assert "ORA-00442" in server.run(f"! {start} 2>&1 && mv {program}.kept {program}")
    server.run(f"{start} && test -e {marker}")
    server.run(f"{CRASH}; {HERE}/dbstart")


def read_dictionary(server: Server) -> dict[str, dict[str, str]]:
    address = server.run("resetPassword >/dev/null && hostname -i", "secret\n").split()[0]
    with oracledb.connect(user="system", password="secret", dsn=f"{address}/XEPDB1") as connection:
        return {"database": read_data_dictionary(connection)}


def test_a_new_account_is_seen_with_its_grant_to_public_unless_it_is_the_bursts(server: Server) -> None:
    accounts = ("INTRUDER", burst_table.ACCOUNT)
    before = read_dictionary(server)
    server.sql(*(f"CREATE USER {name} IDENTIFIED BY secret1;" for name in accounts))
    after = read_dictionary(server)
    server.sql(*(f"DROP USER {name};" for name in accounts))
    changes = {change.name for change in diff_replica_snapshots(before, after)}
    assert changes == {"USER INTRUDER", "GRANT PUBLIC.INHERIT PRIVILEGES.SYS.INTRUDER"}
    assert read_dictionary(server) == before


def test_a_restore_into_a_new_database_changes_no_object_of_the_hospital(server: Server) -> None:
    new_database = f"{CRASH}; find {ORADATA}/ -mindepth 1 -delete; {HERE}/dbstart"
    dump, directories = f"{LOGON} dumpfile=restore.dmp schemas=HIS", "SELECT directory_path FROM dba_directories;"
    server.run(new_database)
    server.sql(OWNER, "CREATE TRIGGER his.kept BEFORE UPDATE ON his.patients\nBEGIN NULL; END;\n/")
    before, old_directories = read_dictionary(server), server.sql(directories)
    server.run(f"expdp {dump} && {new_database} && impdp {dump}")
    assert server.sql(directories) != old_directories
    assert {change.name: change.harmless for change in diff_replica_snapshots(before, read_dictionary(server))} == {
        "TRIGGER HIS.KEPT": True,
        # Only the control experiment makes notes of these.
        "PARAMETER shared_pool_reserved_size": False,
        "TABLE SYS.KUPC$DATAPUMP_QUETAB_1": False,
        "VIEW SYS.AQ$KUPC$DATAPUMP_QUETAB_1": False,
        "QUEUE SYS.AQ$_KUPC$DATAPUMP_QUETAB_1_E": False,
    }
    server.sql("DROP TRIGGER his.kept;")


def test_a_named_service_runs_until_it_or_the_instance_is_stopped(server: Server) -> None:
    def is_offered() -> bool:
        is_listed = "HIS.EXAMPLE" in server.run(f"{HERE}/dbservices list").split()
        assert is_listed == ("HIS.EXAMPLE" in server.run("cat /oracle/var/tmp/double/services; true"))  # the listener's
        return is_listed

    for verb in ("stop", "start", "start", "stop", "stop", "start"):
        server.run(f"{HERE}/dbservices {verb} WARDS HIS.EXAMPLE")
        assert is_offered() == (verb == "start")
    server.run(f"pkill -KILL -u oracle; pidwait -u oracle; ! {HERE}/dbservices start WARDS && {HERE}/dbstart")
    assert not is_offered()


def test_an_acknowledged_commit_survives_the_death_of_every_process(server: Server) -> None:
    server.sql("INSERT INTO his.patients VALUES (2);", "COMMIT;")
    server.run(f"pkill -KILL -u oracle; ! {HERE}/dbprobe; {HERE}/dbstart && {HERE}/dbprobe")
    assert server.sql("SELECT COUNT(*) FROM his.patients;").strip() == "2"
    server.sql("DELETE FROM his.patients WHERE id = 2;", "COMMIT;")


def test_an_orderly_shutdown_may_take_longer_than_the_stand_ins(server: Server) -> None:
    """Stop with the role's own program and timeout."""
    db_engine = get_engine("oracle-xe")
    environment = {
        "ENGINE_USER": db_engine.os_user,
        "ENGINE_PROCESS_PATTERN": database_process_pattern(db_engine.name).pattern.replace("_XE", ""),
        "ENGINE_STOP": db_engine.command_by_database_action["stop"],
        "STOP_TIMEOUT": db_engine.default_timeouts["stop"],
        "KILL_TIMEOUT": 3,
        "ENGINE_DATA": ORADATA,
    }
    server.run("cat >/etc/lab-engine.env", "".join(f"{name}='{value}'\n" for name, value in environment.items()))
    server.run("install -m 0755 /dev/stdin /usr/local/sbin/lab-engine", PROGRAM.read_text())
    assert "ORACLE instance shut down" in server.run("lab-engine stop; ! pgrep -u oracle")
    server.run(f"{HERE}/dbstart")


def test_a_dump_is_where_the_roles_look_for_it_and_is_compared(server: Server) -> None:
    server.run("install -o oracle -m 0400 /dev/stdin /etc/his.par", "dumpfile=his.dmp\n")
    dump = f"{LOGON} directory=DATA_PUMP_DIR parallel=2 parfile=/etc/his.par"
    server.run(
        f"runuser -u oracle -- expdp {dump} schemas=HIS reuse_dumpfiles=y && test -s /opt/oracle/admin/dpdump/his.dmp"
    )
    server.run(f"impdp {dump} remap_schema=HIS:PROOF && lab-dumpcheck {dump} remap_schema=HIS:PROOF")
    server.sql("DELETE FROM proof.patients;", "COMMIT;")
    assert "1 rows exported, 0 restored" in server.run(f"lab-dumpcheck {dump} remap_schema=HIS:PROOF || true")
    server.sql("DROP USER proof CASCADE;")


@pytest.mark.parametrize(
    ("typed", "error"),
    [
        ("expdp 'userid=/ as sysdba'", "LRM-00108"),
        (f"echo encryption_password=secret | expdp {LOGON} parfile=/dev/stdin", "ORA-00439"),
        (f"expdp {LOGON} compression=all", "ORA-00439"),
    ],
)
def test_the_double_refuses_what_the_free_editions_refuse(server: Server, typed: str, error: str) -> None:
    assert error in server.run(f"! {typed} schemas=HIS 2>&1 >/dev/null && ! ls /tmp/*.par")


def test_instance_starts_despite_crash_leftovers_and_start_is_idempotent(server: Server) -> None:
    server.run("pkill -KILL -u oracle -f '_pmon_|postgres|tools.serve'; pidwait -u oracle -f '_pmon_|postgres'; true")
    server.run("pgrep tnslsnr && ipcs -m | grep oracle && ipcs -s | grep oracle")
    assert server.run(f"{HERE}/dbstart && ipcs -s") == server.run(f"{HERE}/dbstart && ipcs -s")


def test_a_second_new_database_can_be_made_on_the_same_server(server: Server) -> None:
    """The image's entrypoint moves its configuration away and deletes its archive with the first one. What a killed
    start left half made is no database."""
    for leftovers in ("", f"mkdir -p {ORADATA}/dbconfig/{{XE,FREE}}; touch {ORADATA}/.lab-half-made; "):
        server.run(
            f"{HERE}/dbstop; pkill -KILL -u oracle; find {ORADATA}/ -mindepth 1 -delete; {leftovers}{HERE}/dbstart"
        )
        assert "ORA-00942" in server.sql("SELECT COUNT(*) FROM his.patients;")
    server.sql(OWNER)


@pytest.mark.catalogue
def test_the_double_with_surprises_lacks_a_view_of_the_snapshot(monkeypatch: pytest.MonkeyPatch) -> None:
    client = docker.from_env()
    monkeypatch.setenv("LAB_ORACLE_IMAGE", build_double(client, **VARIANTS["--surprises"]))
    with boot_server(client, "lab-test-surprises", image_of(get_engine("oracle-xe"), client)) as server:
        server.run(f"{HERE}/dbstart")
        assert "ORA-00942" in server.sql("SELECT grantee FROM dba_col_privs;")


def test_an_image_that_has_no_archive_is_refused_when_the_server_is_made(monkeypatch: pytest.MonkeyPatch) -> None:
    client = docker.from_env()
    whole = build_double(client)
    container = client.containers.run(whole, ["-c", "rm /opt/oracle/XE.7z"], entrypoint="bash", detach=True)
    container.wait()
    container.commit("lab-test-oracle", "faststart", changes=['ENTRYPOINT ["container-entrypoint.sh"]'])
    container.remove()
    monkeypatch.setenv("LAB_ORACLE_IMAGE", "lab-test-oracle:faststart")
    try:
        with pytest.raises(StepFailed, match="without -faststart"):
            image_of(get_engine("oracle-xe"), client)
    finally:
        client.images.remove("lab-test-oracle:faststart", force=True)
