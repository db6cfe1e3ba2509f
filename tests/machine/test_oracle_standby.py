"""The verbs of Oracle's `dbstandby` on two servers with a double of the published image, without a broker."""

import json
import time
from collections.abc import Iterator
from itertools import count

import docker
import pytest

from lab.core.wait import deliberate_sleep
from lab.replica.docker.servers import ORADATA
from lab.replica.images.engines.registry import get_engine
from tests.machine.test_oracle_servers import CRASH, HERE, OWNER, ROOT_CONTAINER, Server, boot_server, image_of
from tests.oracle_double import EDITIONS, build_double

pytestmark = [pytest.mark.machine, pytest.mark.thorough, pytest.mark.timeout(1800)]
Sites = tuple[Server, Server]  # the primary and the standby
VERB = f"{HERE}/dbstandby"
SHIP_NOW = f"rm -f /run/lab-oracle.shipped; {VERB} ship"
# In place of the brokers, named pipes in a shared folder carry `fetch` to the other server's `send`.
SERVE = f"""#!/bin/bash
while read -r reply words <>/link/$1; do {VERB} send $words >$reply.out 2>$reply.err; echo $? >$reply; done
"""
FETCH = """#!/bin/bash
reply=$(mktemp -up /link); trap 'rm $reply*' EXIT; mkfifo $reply; shift; echo $reply "$@" >/link/{}
read -r status <$reply; cat $reply.out; cat $reply.err >&2; exit $status
"""
PATIENT_IDS = count(2)


@pytest.fixture(scope="module")
def servers(tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[Server]]:
    client, link = docker.from_env(), f"{tmp_path_factory.mktemp('link')}:/link:rw"
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_ORACLE_IMAGE", build_double(client, **EDITIONS["oracle-xe"]))
        image = image_of(get_engine("oracle-xe"), client)
    with (
        boot_server(client, "lab-test-main", image, link) as main,
        boot_server(client, "lab-test-dr", image, link) as dr,
    ):
        for server, other in ((main, dr), (dr, main)):
            server.run("install /dev/stdin /usr/local/sbin/lab-standby", FETCH.format(other.name))
            server.run(
                f"install /dev/stdin /serve && mkfifo /link/{server.name} && systemd-run /serve {server.name}", SERVE
            )
        main.run(f"{HERE}/dbstart")
        main.sql(OWNER)
        yield [main, dr]


@pytest.fixture
def sites(servers: list[Server]) -> Sites:
    """Copy the open database to the other server. After a test with a failover, this reinstates the old primary."""
    primary, standby = sorted(servers, key=lambda server: server.run(f"{HERE}/dbprobe; echo $?"))
    primary.run(f"{VERB} prepare")
    standby.run(f"{VERB} copy && {VERB} mount")
    return primary, standby


def add_patient(server: Server) -> int:
    patient_id = next(PATIENT_IDS)
    assert not server.sql(f"INSERT INTO his.patients VALUES ({patient_id});", "COMMIT;").strip()
    return patient_id


def newest_patient(server: Server) -> int:
    return int(server.sql("SELECT MAX(id) FROM his.patients;"))


def run_twice(server: Server, verb: str) -> str:
    """Run a verb, crash the instance, and return the output of a second run."""
    return server.run(f"{VERB} {verb} >/dev/null && {CRASH} && {VERB} {verb}").strip()


def test_switchover_and_back_lose_nothing_even_if_each_verb_is_repeated(sites: Sites) -> None:
    for old, new in (sites, sites[::-1]):
        patient_id = add_patient(old)
        position = run_twice(old, "close")
        assert "have changed" in new.run(f"! {VERB} catch-up another-position 2>&1")
        assert "not caught up" in new.run(f"! {VERB} activate switchover 2>&1")
        run_twice(new, f"catch-up {position}")
        run_twice(new, "activate switchover")
        run_twice(old, "demote")
        began = int(time.time())
        status = json.loads(old.run(f"{VERB} mount && {SHIP_NOW} && {VERB} status"))
        assert newest_patient(new) == patient_id
        assert status["applied_at"] >= began
        assert not status["gap"]


def test_failover_after_a_cancelled_switchover_loses_only_unshipped_rows(sites: Sites) -> None:
    old, new = sites
    new.run(f"{VERB} catch-up {old.run(f'{VERB} close')}")
    old.run(f"{VERB} activate reopen")
    shipped = add_patient(old)
    new.run(f"export STANDBY_APPLY=0; {SHIP_NOW}")
    lost = add_patient(old)
    new.run(f"export STANDBY_TRANSPORT=0 STANDBY_APPLY=0; {SHIP_NOW}")
    old.run(CRASH)
    run_twice(new, "activate failover")
    run_twice(old, "inspect")
    assert (newest_patient(new), newest_patient(old)) == (shipped, lost)
    assert "ORA-16000" in old.sql("DELETE FROM his.patients;")
    old.run(CRASH)


def test_a_delayed_standby_is_activated_at_a_point_in_time(sites: Sites) -> None:
    old, new = sites
    patient_id = add_patient(old)
    deliberate_sleep(1)  # UNTIL TIME has whole seconds
    until = time.time()
    add_patient(old)
    new.run(f"export STANDBY_DELAY_S=3600; {SHIP_NOW}")
    old.run(CRASH)
    new.run(f"{VERB} activate failover {until}")
    assert newest_patient(new) == patient_id


def test_a_standby_opens_only_read_only_and_without_apply(sites: Sites) -> None:
    primary, standby = sites
    assert "ORA-00439" in standby.sql(ROOT_CONTAINER, "ALTER DATABASE RECOVER MANAGED STANDBY DATABASE DISCONNECT;")
    assert "--apply off" in standby.run(f"! STANDBY_READ_ONLY=1 {VERB} mount 2>&1")
    assert "files of a standby" in standby.run(f"{CRASH}; ! {HERE}/dbstart 2>&1")
    entrypoint = f'. {HERE}/instance.sh; prepare_server; ! (inside "$ENTRYPOINT" --nowait)'
    assert "STARTUP FAILED" in standby.run(entrypoint)
    patient_id = add_patient(primary)
    standby.run(f"{VERB} mount && {SHIP_NOW} && STANDBY_READ_ONLY=1 STANDBY_APPLY=0 {VERB} mount")
    assert newest_patient(standby) == patient_id
    standby.run(CRASH)


def test_shipping_never_waits_for_a_checkpoint_although_bare_switches_do(sites: Sites) -> None:
    primary, standby = sites
    standby.run("; ".join([SHIP_NOW] * 3))
    assert "Checkpoint not complete" not in primary.run(f"{HERE}/dblog")
    primary.sql(ROOT_CONTAINER, *["ALTER SYSTEM ARCHIVE LOG CURRENT;"] * 3)
    assert "Checkpoint not complete" in primary.run(f"{HERE}/dblog")


def test_deleted_logs_are_a_gap_that_prevents_a_switchover(sites: Sites) -> None:
    primary, standby = sites
    primary.run(f"{VERB} delete-logs")
    assert json.loads(standby.run(f"{SHIP_NOW} && {VERB} status"))["gap"]
    assert "no longer has log" in standby.run(f"! {VERB} catch-up any 2>&1")


def test_the_primary_survives_a_crash_during_a_copy_and_limits_its_archive(sites: Sites) -> None:
    primary, _ = sites
    interrupt = f"head -c 100000 >/dev/null; {CRASH}"
    primary.run(f"{VERB} send data_files | ({interrupt}); test -e {ORADATA}/.lab-backup && {HERE}/dbstart")
    primary.run(f"cd {ORADATA}/shipping/archive; truncate -s 1G 0_1_1.arc; {HERE}/dbprobe; ! ls 0_* && ls *.arc")


def test_a_released_primary_has_the_settings_of_a_new_database(sites: Sites) -> None:
    primary, _standby = sites
    patient_id = add_patient(primary)
    run_twice(primary, "release")
    assert primary.run(f"{HERE}/dbsettings | grep ^SPFILE") == "SPFILE CDB$ROOT.open_cursors\t300\n"
    modes = primary.sql(ROOT_CONTAINER, "SELECT '= ' || log_mode || force_logging FROM v$database;")
    assert modes.strip() == "= NOARCHIVELOGNO"
    assert newest_patient(primary) == patient_id
