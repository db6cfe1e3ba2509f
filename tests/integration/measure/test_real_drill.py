"""What a hospital's own drill brings: a dark site, a RAC, a lost terminal, login pages, slow views, and Windows."""

import json
import os
import pty
import resource
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from unittest.mock import Mock

import oracledb
import pytest

from lab.cli import main as lab
from lab.core.wait import deliberate_sleep, wait_until

from . import like_windows
from .harness import TABLE, run_sql

thorough = pytest.mark.thorough
SERVICE = "(CONNECT_DATA=(SERVICE_NAME=XEPDB1))"


class Page(BaseHTTPRequestHandler):
    state = "well"

    def do_GET(self) -> None:  # noqa: N802
        state = "redirect" if self.path == "/private" else self.state
        self.send_response(302 if state == "redirect" else 200)
        self.send_header("Location", "/login")
        self.end_headers()
        with suppress(OSError):
            self.wfile.write(("系统繁忙" if state == "error page" else "挂号正常").encode("gbk"))
            while state == self.state and state in ("hangs", "drips"):
                self.wfile.write(b" " if state == "drips" else b"")
                deliberate_sleep(0.5)

    def log_message(self, *_values) -> None:
        pass


@pytest.fixture
def url() -> Iterator[str]:
    with ThreadingHTTPServer(("127.0.0.1", 0), Page) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


@thorough
def test_slow_logons_past_a_dark_site_are_named_and_pass(command, main, relay, second_relay) -> None:
    second_relay.port = main.port
    dsn = f"(DESCRIPTION=(TRANSPORT_CONNECT_TIMEOUT=9){relay.address}{second_relay.address}{SERVICE})"
    command.start(dsn, *TABLE, "--rto=60", "--timeout=5")
    with relay.dark():
        wait_until(lambda: second_relay.accepted >= 2, 90, "two slow logons")
        deliberate_sleep(7)
        assert command.interrupt() == 0
        assert "slow logons" in command.output


@thorough
def test_a_server_whose_logons_outlast_the_time_out_is_only_slow(command, relay) -> None:
    command.start(relay.dsn, *TABLE, "--rto=60")
    relay.logon_s = 4
    deliberate_sleep(20)
    assert command.interrupt() == 0
    assert "slow logons" in command.output


@thorough
@pytest.mark.parametrize("victim", [0, 1])
def test_the_failure_of_either_load_balanced_instance_is_seen(command, main, relay, second_relay, victim) -> None:
    second_relay.port = main.port
    second_relay.instance = b"X2"
    options = "(LOAD_BALANCE=on)(TRANSPORT_CONNECT_TIMEOUT=1)"
    command.start(f"(DESCRIPTION={options}{relay.address}{second_relay.address}{SERVICE})", *TABLE, "--rto=60")
    wait_until(lambda: "XE X2, XE XE" in command.output, 30, "a session on each instance")
    with (relay, second_relay)[victim].dark():
        deliberate_sleep(15)
        assert command.interrupt() == 0
        assert command.longest_outage_s("open session") >= 2
    assert command.assert_loss_is_what_a_select_finds(main.dsn) == 0
    assert len({record["request"].get("session") for record in command.ledger} - {None}) == 3


@thorough
def test_an_instance_that_no_logon_reaches_is_named_before_the_drill(command, relay) -> None:
    relay.instance = b"X2"
    assert command.measure(relay.dsn, "--rto=60", "--for=9").wait() == 2
    assert "instance XE has no session yet" in command.output
    assert "instance XE was not reached" in command.output


@thorough
def test_cuts_in_quick_succession_are_one_outage(command, main, relay) -> None:
    command.start(relay.dsn, *TABLE, "--rto=10", "--timeout=5")
    for _cut in range(5):
        relay.port = None
        deliberate_sleep(8)
        relay.port = main.port
        deliberate_sleep(0.8)
    command.wait_for_service()
    assert command.interrupt() == 1
    assert command.longest_outage_s("open session") > 40


@thorough
def test_a_loss_within_the_rpo_passes(command, main, other, relay) -> None:
    command.start(relay.dsn, *TABLE, "--rto=60", "--rpo=30")
    shipped = run_sql(main.dsn, "SELECT * FROM lab_probe WHERE lab_run = '{key}'".format(**command.run))
    deliberate_sleep(1.6)
    relay.port = None
    run_sql(other.dsn, *(f"INSERT INTO lab_probe VALUES {row}" for row in shipped))
    relay.port = other.port
    command.wait_for_service()
    assert command.interrupt() == 0
    assert command.assert_loss_is_what_a_select_finds(other.dsn) > 0


@thorough
def test_the_measurement_goes_on_when_its_terminal_hangs_up(command, main) -> None:
    ssh, terminal = pty.openpty()
    words = ["measure", main.dsn, "--user=probe", "--password-file=probe.password", "--rto=60", "--for=8"]
    streams: dict = dict.fromkeys(("stdin", "stdout", "stderr"), terminal)
    program = ["setsid", "--ctty", *command.program, *words]
    with subprocess.Popen(program, cwd=command.folder, env=command.environment, **streams) as process:
        os.close(terminal)
        with open(ssh, "rb") as screen:
            next(line for line in screen if b"served for 2 s" in line)
    assert process.returncode == 0
    assert command.lab("report", "--check").wait() == 0


@thorough
def test_a_run_that_could_not_be_written_is_no_pass(command, main) -> None:
    command.environment["PYTHONDONTWRITEBYTECODE"] = "1"  # the limit would cut .pyc files, and break later imports
    command.start(main.dsn, *TABLE, "--rto=60", "--for=30m")
    size = (command.path / "history.jsonl").stat().st_size + 5000
    resource.prlimit(command.process.pid, resource.RLIMIT_FSIZE, (size, size))
    assert command.wait() == 2
    assert "cannot be written" in command.output
    assert command.finish_later() == 2
    assert "verdict: unknown" in command.output


@thorough
def test_a_redirect_is_named_before_the_drill_and_the_other_targets_go_on(command, main, url) -> None:
    assert command.measure(main.dsn, f"{url}/private", "or", url, "--rto=60", "--for=3").wait() == 2
    assert "outage (unknown): no outage was seen" in command.output
    assert "HTTP 302" in command.output.partition("Type a line")[0]
    assert "/private never answered" in command.output
    assert "targets (unknown)" in command.output


@thorough
@pytest.mark.parametrize("state", ["error page", "hangs", "drips"])
def test_status_200_without_the_whole_page_is_no_service(command, main, url, monkeypatch, state: str) -> None:
    command.start(main.dsn, url, "--rto=60", *(["--expect=正常"] if state == "error page" else []))
    monkeypatch.setattr(Page, "state", state)
    wait_until(lambda: "last error" in command.output, 20, "the error")
    assert command.interrupt() == 1


def test_a_measurement_and_its_report_need_nothing_that_windows_lacks(command, relay) -> None:
    command.program = [sys.executable, "-X", "utf8=0", like_windows.__file__]
    taf = "(CONNECT_DATA=(SERVICE_NAME=XEPDB1)(FAILOVER_MODE=(TYPE=select)(METHOD=basic)))"
    entry = f"# 生产库\r\nHIS =\r\n  (DESCRIPTION =\r\n    {relay.address} # 一号机\r\n    {taf}\r\n  )\r\n"
    (command.folder / "tnsnames.ora").write_bytes(entry.encode("gbk"))
    (command.folder / "site.yml").write_text("name: clinic\ntitle: 诊所\nowner: STAFF\nlimits: {rto_s: 60}\n")
    command.environment["LAB_SITE"] = str(command.folder)
    assert command.measure("his", *TABLE, "--for=1").wait() == 0
    assert "the limit of an outage is 60 s, from site.yml" in command.output
    assert "thin mode ignores" in command.output.partition("Type a line")[0]
    for line in ("report --lang zh", "report --check measure"):
        assert command.lab(*line.split()).wait() == 0
    assert command.lab("rehearse").wait() == 2
    assert "needs Linux" in command.output
    assert command.output.count("\n") == 1


def test_oracle_11g_is_explained_and_the_option_loads_a_client(command, monkeypatch, capsys) -> None:
    monkeypatch.setattr(oracledb, "connect", Mock(side_effect=oracledb.Error("DPY-6005: no\nDPY-3010: not supported")))
    monkeypatch.setattr(oracledb, "init_oracle_client", Mock(side_effect=oracledb.Error("DPI-1047")))
    words = ["measure", "127.0.0.1/HIS", "--user=probe", f"--password-file={command.password_file}"]
    assert lab(words) == 2
    assert "11g or older. Install an Oracle client" in capsys.readouterr().err
    assert lab([*words, "--oracle-client"]) == 2
    assert "Instant Client" in capsys.readouterr().err


@thorough
@pytest.mark.parametrize(
    ("slow", "status", "expected"),
    [
        (b"gv$lock", 2, "the query of GV$LOCK"),
        (b"dba_users", 2, "the query of DBA_USERS"),
        (b"SELECT ", 1, "no answer"),
    ],
)
def test_lab_ready_leaves_only_a_slow_view_unchecked(command, relay, slow: bytes, status: int, expected: str) -> None:
    relay.hangs_at = slow
    command.password_file.write_text("manager")
    command.password_file.chmod(0o600)
    (command.folder / "tnsnames.ora").write_bytes(f"# 生产库\nHIS = {relay.dsn}".encode("gbk"))
    server = {"ssh": False, "database": {"dsn": "HIS", "user": "system", "password_file": "probe.password"}}
    (command.folder / "hosts.yml").write_text(json.dumps({"dbservers": {"hosts": {"db1": server}}}))
    assert command.lab("ready", "--inventory=hosts.yml").wait() == status
    assert expected in command.output
    assert b"dba_sequences" in relay.sent
