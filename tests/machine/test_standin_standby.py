"""The stand-in's `dbstandby` on two plain containers. Shared folders take the place of the broker's tunnel."""

import json
import shlex
import time
from collections.abc import Iterator
from contextlib import ExitStack

import docker
import oracledb
import pytest

from lab.replica.images.base import ensure_base_image
from lab.replica.images.standin import build_standin_image
from standin.tests.wait import wait_until
from standin.tests.wire.standin_container import StandinContainer

pytestmark = [pytest.mark.machine, pytest.mark.thorough]
CONNECT_TO_PEER = """mkdir /run/lab-standby; ln -s /peer/.s.PGSQL.5432 /run/lab-standby/peer.sock
echo 'cat /peer/redo.tar' >/usr/bin/lab-standby; chmod +x /usr/bin/lab-standby"""
ROLE = "select database_role, open_mode from v$database"
SWITCHOVER = "select database_role, open_mode, switchover_status from v$database"
DESTINATION = "select status, recovery_mode, gap_status from v$archive_dest_status where dest_id = 2"
LAGGING = "select name from v$dataguard_stats where name like '% lag' and nvl(value, 'x') > '+00 00:00:09'"
HEALTHY = "VALID MANAGED REAL TIME APPLY NO GAP"


class Site(StandinContainer):
    def shell(self, script: str) -> str:
        done = self.run("bash", "-ec", script)
        assert done.returncode == 0, f"{script}: {done.stderr}{self.read_logs()}"
        return done.stdout.strip()

    def read_logs(self) -> str:
        return self.run("sh", "-c", "tail -n 15 /var/log/standin/*.log").stdout

    def execute(self, statement: str, user: str = "app") -> list[tuple[object, ...]]:
        with self.connect(user, f"{user}-pw") as connection:
            connection.autocommit = True
            return list(connection.cursor().execute(statement) or ())

    def ask(self, query: str) -> str:
        """Return the words of the answer that SYSDBA gets on the server."""
        script = shlex.quote(f"whenever sqlerror exit 1\nset heading off feedback off linesize 3000\n{query};")
        return " ".join(self.shell(f"sqlplus -s / as sysdba <<<{script}").split())

    def read_alert_log(self) -> str:
        folder = self.ask("select value from v$diag_info where name = 'Diag Trace'")
        return self.shell(f"cat {folder}/alert_XE.log")

    def insert(self, number: int) -> None:
        self.execute(f"insert into t values ({number})")

    def wait_for(self, script: str, output: str) -> None:
        wait_until(lambda: self.shell(script) == output, 30, f"{script}: {output}", context=self.read_logs)

    def wait_for_rows(self, numbers: str) -> None:
        self.wait_for("dbsql 'SELECT n FROM app.t ORDER BY n' | xargs", numbers)

    def has_shipped_all(self) -> bool:
        return self.shell("dbsql 'SELECT restart_lsn >= pg_current_wal_flush_lsn() FROM pg_replication_slots'") == "t"


@pytest.fixture
def sites() -> Iterator[list[Site]]:
    """Yield a primary that has the empty table T, and its mounted standby."""
    client, pair = docker.from_env(), []
    image = build_standin_image(client, ensure_base_image(client, print))
    with ExitStack() as stack:
        volumes = [client.volumes.create(labels={"lab.test": "standby"}) for _ in range(2)]
        for volume in volumes:
            stack.callback(volume.remove, force=True)
        for own, other in (volumes, volumes[::-1]):
            mounts = [f"{own.name}:/run/standin", f"{other.name}:/peer"]
            container = client.containers.run(image, "sleep 600", detach=True, init=True, volumes=mounts)
            stack.callback(container.remove, force=True)
            pair.append(Site(container.name))
            pair[-1].shell(CONNECT_TO_PEER)
        pair[0].shell("dbstart; resetPassword system-pw; createAppUser app app-pw; dbstandby prepare")
        pair[0].execute("create table t (n number)")
        pair[0].execute("create sequence s")
        pair[1].shell("dbstandby copy; install -o oracle /dev/null /run/standin/promote; dbstandby mount")
        yield pair


def test_switchover_and_back_keeps_all_rows_and_settings(sites: list[Site]) -> None:
    main, dr = sites
    settings = main.shell("dbsettings")
    main.shell("dbkill; dbstart")  # a new timeline
    main.insert(1)
    dr.wait_for_rows("1")
    end = main.shell("dbstandby close")
    assert main.shell("dbstandby close") == end
    dr.shell(f"dbstandby catch-up {end}; dbstandby activate switchover")
    dr.shell("dbstandby activate switchover")
    dr.insert(2)
    main.shell("dbstandby demote; dbstandby demote")
    assert "files of a standby" in main.run("dbstart").stderr
    main.shell("dbstandby mount")
    main.wait_for_rows("1 2")

    main.shell("STANDBY_TRANSPORT=0 dbstandby mount")
    dr.insert(3)
    end = dr.shell("dbkill; dbstandby close; dbstandby send 0 >/run/standin/redo.tar")
    assert "does not end where" in main.run("dbstandby", "catch-up", "FF/0").stderr
    main.shell(f"dbstandby catch-up {end}; dbkill; dbstandby activate switchover")
    dr.shell("dbstandby demote; dbstandby mount")
    main.insert(4)
    dr.wait_for_rows("1 2 3 4")
    assert main.shell("dbsettings") == settings

    dr.shell("pkill -STOP -f '^postgres: walreceiver'")  # the primary must stop without it
    main.shell("dbsql 'ALTER SYSTEM SET wal_sender_timeout = 0'; dbsql 'SELECT pg_reload_conf()'")
    main.shell("dbsql \"SELECT pg_logical_emit_message(true, '', repeat('x', 9000000))\"; dbstop")


def test_read_only_standby_then_full_archive_then_gap(sites: list[Site]) -> None:
    main, dr = sites
    with pytest.raises(oracledb.Error, match="DPY-6005"):
        dr.connect()
    dr.shell("STANDBY_READ_ONLY=1 dbstandby mount")
    assert dr.execute("select table_name from user_tables") == [("T",)]
    assert dr.execute(ROLE, "system") == [("PHYSICAL STANDBY", "READ ONLY WITH APPLY")]
    for write in ("delete from t", "select s.nextval from dual", "drop table t", "begin delete from t; end;"):
        with pytest.raises(oracledb.Error, match="ORA-16000"):
            dr.execute(write)

    dr.shell("STANDBY_TRANSPORT=0 dbstandby mount")
    main.shell("dbstandby archive-limit 0.001")
    with pytest.raises(oracledb.Error, match="ORA-00257"):
        for number in range(500):
            main.insert(number)
    main.shell("dbprobe")
    dr.shell("dbstandby mount")
    assert wait_until(lambda: main.execute(ROLE, "system"), 30, "space in the archive") == [("PRIMARY", "READ WRITE")]
    assert not json.loads(dr.shell("dbstandby status; STANDBY_TRANSPORT=0 dbstandby mount"))["gap"]
    main.shell("dbstandby archive-limit default; dbstandby delete-logs")
    dr.shell("dbstandby mount")
    wait_until(lambda: json.loads(dr.shell("dbstandby status"))["gap"], 30, "the gap")
    assert not json.loads(dr.shell("dbkill; dbstandby copy; dbstandby mount; dbstandby status"))["gap"]


@pytest.mark.parametrize(
    ("setting", "until", "rows"),
    [("APPLY=0", "", "1 2"), ("DELAY_S=600", "{}", "1"), ("DELAY_S=600", "4000000000", "1 2")],
)
def test_failover_applies_redo_that_was_held_back(sites: list[Site], setting: str, until: str, rows: str) -> None:
    main, dr = sites
    dr.shell(f"STANDBY_{setting} dbstandby mount")
    main.insert(1)
    until = until.format(time.time())
    main.shell("dbsql 'SELECT pg_switch_wal()'; dbkill; dbstart")
    dr.shell(f"dbkill; STANDBY_{setting} dbstandby mount")
    main.insert(2)
    wait_until(lambda: dr.shell(f"STANDBY_{setting} dbstandby ship") or main.has_shipped_all(), 30, "the redo")
    dr.wait_for_rows("")
    dr.shell(f"dbstandby activate failover {until}")
    dr.wait_for_rows(rows)
    main.insert(3)
    main.shell("dbkill; dbstandby inspect; dbstandby inspect")
    assert main.execute("select count(*) from t") == [(3,)]
    assert main.execute(ROLE, "system") == [("PRIMARY", "READ ONLY")]


def test_views_and_alert_log_show_stopped_apply_and_transport(sites: list[Site]) -> None:
    main, dr = sites

    def expect(destination: str, lagging: str, setting: str = "") -> None:
        def read_views() -> tuple[str, str]:  # after what the cluster and the brokers do all the time
            main.shell("dbprobe; dbstandby watch primary")
            dr.shell(f"{setting} dbstandby ship; {setting} dbstandby watch standby")
            return main.ask(DESTINATION), dr.ask(LAGGING)

        wait_until(lambda: read_views() == (destination, lagging), 90, destination, context=lambda: str(read_views()))
        read_views()

    expect(HEALTHY, "")
    assert main.ask("select count(*) from v$dataguard_stats") == "0"
    assert "error" not in dr.read_alert_log()
    dr.shell("STANDBY_DELAY_S=600 dbstandby mount")
    expect("VALID MANAGED NO GAP", "apply lag", "STANDBY_DELAY_S=600")
    dr.shell("STANDBY_APPLY=0 dbstandby mount")
    expect("VALID IDLE NO GAP", "apply lag", "STANDBY_APPLY=0")
    assert dr.read_alert_log().count("Redo apply stopped") == 1

    main.shell("dbsql 'ALTER SYSTEM SET wal_sender_timeout = 0'; dbsql 'SELECT pg_reload_conf()'")
    dr.shell("pkill -STOP -x pg_receivewal")  # connected and silent, as behind a firewall
    expect("ERROR IDLE RESOLVABLE GAP", "transport lag apply lag", "STANDBY_APPLY=0")
    assert main.ask(SWITCHOVER) == "PRIMARY READ WRITE FAILED DESTINATION"
    assert main.read_alert_log().endswith("ERROR: the standby does not confirm new redo")
    assert dr.read_alert_log().count("Redo transport error") == 1
    dr.shell("dbkill; dbstandby mount")
    expect(HEALTHY, "")
    assert main.read_alert_log().endswith("VALID")
    assert dr.read_alert_log().endswith("redo arrives from the primary")

    dr.shell("STANDBY_TRANSPORT=0 dbstandby mount")
    expect("ERROR RESOLVABLE GAP", "transport lag apply lag", "STANDBY_TRANSPORT=0")
    assert dr.read_alert_log().endswith("Redo transport stopped by an administrator")
    main.shell("dbstandby archive-limit 0; dbstandby delete-logs")
    dr.shell("dbstandby mount")
    dr.wait_for("dbstandby watch standby; dblog | grep -c 'archive gap' || true", "1")
    expect("ERROR UNRESOLVABLE GAP", "transport lag apply lag")
    assert "FULL: ORA-00257" in main.read_alert_log()


def test_views_and_alert_log_follow_a_crash_and_role_changes(sites: list[Site]) -> None:
    main, dr = sites

    def expect_roles(primary: Site, standby: Site) -> None:
        wait_until(lambda: primary.ask(SWITCHOVER) == "PRIMARY READ WRITE TO STANDBY", 60, "a valid destination")
        assert standby.ask(SWITCHOVER) == "PHYSICAL STANDBY MOUNTED NOT ALLOWED"
        host = standby.shell("uname -n")
        assert standby.ask("select host_name, status from gv$instance") == f"{host} MOUNTED"
        assert primary.ask("select destination from v$archive_dest where target = 'STANDBY'") == host

    assert "recovery" not in main.read_alert_log()
    main.shell("dbkill; dbstart")
    assert "Completed crash recovery" in main.ask("select message_text from v$diag_alert_ext")
    expect_roles(main, dr)
    dr.shell(f"dbstandby catch-up {main.shell('dbstandby close')}")
    assert dr.ask(SWITCHOVER) == "PHYSICAL STANDBY MOUNTED TO PRIMARY"
    dr.shell("dbstandby activate switchover")
    main.shell("dbstandby demote; dbstandby mount")
    expect_roles(dr, main)
    assert "(switchover): PHYSICAL STANDBY to PRIMARY" in dr.read_alert_log()
    assert "must be reinstated" in dr.shell("dbkill; dbstandby watch disabled; dblog")
    main.shell("dbstandby activate failover")
    assert main.ask(SWITCHOVER) == "PRIMARY READ WRITE FAILED DESTINATION"
    log = main.read_alert_log()
    assert log.index("shutdown complete") < log.index("PRIMARY to PHYSICAL") < log.index("Role change (failover)")
