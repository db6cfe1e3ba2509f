"""The figures of `lab measure` for faults between it and real stand-in databases."""

import threading
from contextlib import suppress
from functools import partial
from http.server import HTTPServer, SimpleHTTPRequestHandler

import oracledb
import pytest

from lab.core.wait import deliberate_sleep, wait_until

from .conftest import start_database
from .harness import PASSWORD, TABLE, assert_agreement, compared_with_plain_loops, run_sql

pytestmark = pytest.mark.thorough


def test_a_crash_takes_as_long_as_for_a_plain_loop(command, main, relay) -> None:
    with compared_with_plain_loops(command, relay.dsn, *TABLE, "--rto=1") as figures:
        command.process.stdin.write(b"cable <pulled>\n")
        relay.port = None
        deliberate_sleep(3)
        relay.port = main.port
    assert_agreement(figures)
    assert command.process.returncode == 1
    assert "NOT SERVED" in command.output
    assert "DPY-4011" in command.output
    assert command.assert_loss_is_what_a_select_finds(main.dsn) == 0
    assert "cable &lt;pulled&gt;" in (command.path / "report.html").read_text()


def test_both_clients_return_after_their_connections_went_silent_for_ever(command, relay) -> None:
    command.start(relay.dsn, *TABLE, "--rto=60")
    relay.silent = True
    deliberate_sleep(5)
    relay.silent = False
    command.wait_for_service()
    assert command.interrupt() == 0
    assert min(map(command.longest_outage_s, ("open session", "new logon"))) >= 4.5


def test_a_commit_without_an_answer_is_in_doubt_and_not_lost(command, relay) -> None:
    command.start(relay.dsn, *TABLE)
    relay.hangs_at = b"\x00\x03\x0e"  # the protocol's call COMMIT
    wait_until(lambda: "open session: NOT SERVED" in command.output, 30, "the hang")
    assert command.interrupt() == 1
    figures = command.finding("lost-rows")["figures"]
    assert figures["lost"] == 0
    assert figures["in_doubt"] >= 1


def test_a_failover_names_the_lost_rows_and_the_client_that_stayed_away(
    command, main, other, relay, second_relay
) -> None:
    connect = partial(oracledb.connect, user="probe", password=PASSWORD, machine="WARD-3")
    clients = [connect(relay.dsn, program=name) for name in ("pharmacy.exe", "cashier.exe")]
    command.start(relay.dsn, "or", second_relay.dsn, *TABLE, "--rto=60")
    shipped = run_sql(main.dsn, "SELECT * FROM lab_probe")
    command.wait_for_service()
    relay.port = None
    run_sql(other.dsn, *(f"INSERT INTO lab_probe VALUES {row}" for row in shipped))
    deliberate_sleep(1)
    second_relay.port = other.port
    with connect(other.dsn, program="cashier.exe"):
        command.wait_for_service("#2")
        assert command.interrupt() == 1
    for client in clients:
        with suppress(oracledb.Error):
            client.close()
    assert command.assert_loss_is_what_a_select_finds(other.dsn) > 0
    assert command.finding("clients")["details"] == ["pharmacy.exe (WARD-3)"]
    assert [command.finding(name)["verdict"] for name in ("outage", "split-brain")] == ["pass", "pass"]
    assert "its clients needed another target" in command.output


def test_two_databases_are_a_split_brain_but_two_ways_to_one_are_not(command, main, other, relay) -> None:
    for second, verdict in ((relay, "pass"), (other, "fail")):
        command.start(main.dsn, second.dsn, *TABLE)
        command.interrupt()
        assert command.finding("split-brain")["verdict"] == verdict


def test_a_read_only_standby_is_not_served_and_gets_no_insert(command, second_relay) -> None:
    with start_database(standby=True) as standby:
        second_relay.port = standby.port
        assert command.measure(second_relay.dsn, *TABLE, "--for=3", "--rto=60").wait() == 1
    assert "READ ONLY" in command.output
    assert "NOT ENDED" in command.output
    assert b"INSERT" not in second_relay.sent


def test_a_stopped_and_continued_command_reports_no_outage(command, main) -> None:
    command.start(main.dsn, *TABLE, "--rto=60")
    command.pause(6)
    assert command.interrupt() == 0
    assert "no outage" in command.output
    assert "not measured for" in command.output


def test_a_mistyped_second_string_does_not_rule_out_a_split_brain(command, main) -> None:
    command.measure(main.dsn, f"{main.dsn}x", *TABLE, "--for=2").wait()
    assert "split-brain (unknown): no logon ever succeeded at #2" in command.output
    assert "does not serve now" in command.output.partition("Type a line")[0]


def test_a_killed_run_is_judged_later_but_not_while_it_runs_or_twice(command, main) -> None:
    command.start(main.dsn, *TABLE, "--rto=60")
    assert command.finish_later() == 2
    assert "still runs" in command.output
    command.processes[0].kill()
    command.processes[0].wait()
    assert command.lab("report", "--check", str(command.path)).wait() == 2
    assert "--finish" in command.output
    assert command.finish_later() == 2
    assert "was killed" in command.output
    assert command.lab("report", "--check").wait() == 2
    assert "sealed with this machine's key" in command.output
    assert command.finish_later() == 2
    assert "Not an unfinished" in command.output


def test_without_a_database_at_the_end_the_loss_is_judged_later(command, main, relay) -> None:
    command.start(relay.dsn, *TABLE, "--rto=60")
    relay.port = None
    wait_until(lambda: "DPY-" in command.output, 30, "the error")
    assert command.interrupt() == 1
    assert command.finding("lost-rows")["verdict"] == "unknown"
    relay.port = main.port
    assert command.finish_later() == 1
    assert command.finding("lost-rows")["verdict"] == "pass"


def test_a_url_is_a_group_of_clients_and_its_query_is_not_stored(command, main, tmp_path) -> None:
    (tmp_path / "health").touch()
    with HTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        command.start(main.dsn, f"http://127.0.0.1:{server.server_port}/health?k=hidden9")
        (tmp_path / "health").unlink()
        wait_until(lambda: "HTTP 404" in command.output, 30, "the error")
        assert command.interrupt() == 1
        server.shutdown()
    assert "/health, GET" in command.finding("outage")["details"][0]
    assert not any("hidden9" in path.read_text() for path in command.path.glob("*.*"))
