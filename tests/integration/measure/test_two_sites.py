"""`lab measure` while the service moves between two sites, each with its own connect string and URL."""

import threading
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import cycle

import pytest

from lab.core.wait import deliberate_sleep, wait_until

from .conftest import start_database
from .harness import TABLE

pytestmark = pytest.mark.thorough


class Application(BaseHTTPRequestHandler):
    """Both sites' applications. Only the path `site` answers, after `seconds`."""

    site = ""
    seconds = 0.0

    def do_GET(self) -> None:  # noqa: N802
        if self.path == self.site:
            deliberate_sleep(self.seconds)
        with suppress(OSError):
            self.send_response(200 if self.path == self.site else 503)
            self.end_headers()

    def log_message(self, *_values) -> None:
        pass


@pytest.fixture
def urls() -> Iterator[list[str]]:
    Application.site = "/main"
    Application.seconds = 0.0
    with ThreadingHTTPServer(("127.0.0.1", 0), Application) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        address = f"http://127.0.0.1:{server.server_port}"
        yield [f"{address}/main", "or", f"{address}/dr"]
        server.shutdown()


@pytest.fixture(scope="module")
def standby():
    with start_database(standby=True) as database:
        yield database


def test_one_command_measures_a_switchover_and_the_switch_back(command, standby, relay, second_relay, urls) -> None:
    second_relay.port = standby.port
    for old, new, first, second, site in (
        (relay, second_relay, "#1", "#2", "/dr"),
        (second_relay, relay, "#2", "#1", "/main"),
    ):
        command.start(relay.dsn, "or", second_relay.dsn, *urls, *TABLE, "--rto=60", serving=first)
        primary_port = old.port
        old.port = standby.port
        Application.site = ""
        deliberate_sleep(3)
        new.port = primary_port
        Application.site = site
        command.wait_for_service(second)
        assert command.interrupt() == 0
        assert command.output.count("served instead") == 3
        assert "must serve" not in command.output


def test_a_standbys_application_that_never_starts_fails(command, main, urls) -> None:
    command.start(main.dsn, *urls, "--rto=60")
    Application.site = ""
    wait_until(lambda: "/main, GET: NOT SERVED" in command.output, 30, "the error")
    assert command.interrupt() == 1


def test_a_single_url_that_never_serves_gets_a_warning_and_fails(command, main, urls) -> None:
    assert command.measure(main.dsn, urls[2], "--rto=60", "--for=3").wait() == 1
    assert "write `or`" in command.output.partition("Type a line")[0]


def test_clients_that_stay_on_the_new_standby_fail(command, main, standby, relay, second_relay) -> None:
    second_relay.port = standby.port
    command.start(relay.dsn, relay.dsn, "or", second_relay.dsn, "--rto=60")
    relay.port = standby.port
    deliberate_sleep(1)
    second_relay.port = main.port
    command.wait_for_service("#3")
    assert command.interrupt() == 1
    assert "NOT ENDED" in command.output


def test_a_standby_that_has_received_nothing_is_no_pass(command, other, relay) -> None:
    command.start(relay.dsn, *TABLE, "--rto=60", "--rpo=5m")
    relay.port = other.port
    command.wait_for_service()
    assert command.interrupt() == 2
    assert "the loss spans at least" in command.output


def test_a_slow_page_does_not_prolong_the_outage(command, main, urls) -> None:
    Application.seconds = 0.6
    command.start(main.dsn, urls[0], "--rto=15", "--timeout=5")
    wait_until(lambda: sum(record["server"] == "#2" for record in command.ledger) >= 3, 30, "three answers")
    Application.site = ""
    deliberate_sleep(4)
    Application.seconds = 1.4
    Application.site = "/main"
    deliberate_sleep(19)
    assert command.interrupt() == 0
    assert "slow answers" in command.output


def test_a_return_to_the_untouched_primary_is_no_pass(command, main, other, relay) -> None:
    command.start(relay.dsn, *TABLE, "--rto=60", "--rpo=5m")
    for database in (other, main):
        relay.port = database.port
        command.wait_for_service()
    assert command.interrupt() == 2
    assert "verdict: unknown; the primary may have moved" in command.output


def test_the_verdicts_line_shows_an_abandoned_switchover(command, main, relay) -> None:
    command.start(relay.dsn, "--rto=60")
    relay.port = None
    deliberate_sleep(1)
    relay.port = main.port
    command.wait_for_service()
    assert command.interrupt() == 0
    assert "verdict: pass; the primary did not move" in command.output


def test_a_page_with_some_slow_answers_has_no_outage(command, main, urls, monkeypatch) -> None:
    seconds = cycle([0] * 9 + [2])
    monkeypatch.setattr(Application, "seconds", property(lambda _self: next(seconds)))
    assert command.measure(main.dsn, urls[0], "--rto=5", "--timeout=5", "--for=11").wait() == 0
    assert "slow answers" in command.output
    assert "GET: NOT SERVED for 1" not in command.output
