"""Three brokers as processes, over TLS, with a shell script in place of the database engine."""

import io
import json
import os
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, suppress
from dataclasses import asdict, replace
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.core.wait import wait_until
from lab.replica.docker.keys import CertificateAuthority
from lab.services.standby.broker import Broker, find_problems
from lab.services.standby.link import Unreachable, call_site, fetch_engine_output
from lab.services.standby.state import DR, MAIN, WITNESS, BrokerError, BrokerSettings

TOOL = [sys.executable, "-S", "-m", "lab.services.standby"]
# They run in the site's folder. The file `open` is the open database; `fail-VERB` makes a verb fail once, at its end.
PROGRAMS = {
    "nft": "cat >firewall",
    "lab-storage": 'shift; exec "$@"',
    "lab-engine": f"""case $1 in
        start) [ -e open ] || {{ {" ".join(TOOL)} may-open && touch open; }};;
        ready) ! cat not-ready 2>/dev/null && ! rm fail-ready 2>/dev/null;;
        kill) rm -f open;;
        status) [ -e open ];; esac""",
    "dbstandby": """case $1 in
        status) echo "{\\"applied_at\\": $(cat applied 2>/dev/null || date +%s), \\"gap\\": false}";;
        mark) echo $2 >../mark;;
        evidence) cat evidence 2>/dev/null ||
            printf '{"identity": "his", "position": 5, "marks": [%s]}' "$(cat ../mark 2>/dev/null)";;
        verify) cat damaged 2>/dev/null;;
        watch) echo $2 >watched;;
        role) echo standby;;
        close) rm -f open; echo 42;;
        activate) touch open; [ $(ls ../*/open | wc -l) = 1 ] || touch ../two-primaries;;
        send) head -c $2 /dev/zero;; esac
        ! rm fail-$1 2>/dev/null""",
}


class Sites:
    """The brokers of both sites and the witness, each with a folder."""

    def __init__(self, root: Path) -> None:
        self.root, self.processes, authority = root, dict[str, subprocess.Popen[bytes]](), CertificateAuthority()
        for name, script in PROGRAMS.items():
            (root / name).write_text(f"#!/bin/sh\n{script}\n")
            (root / name).chmod(0o755)
        with ExitStack() as stack:
            free = {site: stack.enter_context(socket.create_server(("127.0.0.1", 0))) for site in (WITNESS, DR, MAIN)}
            addresses = {site: "{}:{}".format(*listener.getsockname()) for site, listener in free.items()}
            port = stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1]
        for site in addresses:
            (root / site).mkdir()
            key = authority.issue_certificate(WITNESS if site == WITNESS else "database")
            (key_file := root / site / "key").write_text("".join(key) + authority.certificate)
            settings = BrokerSettings(
                site,
                addresses,
                str(key_file),
                "state",
                "dbstandby",
                database_port=port,
                run_folder=".",
                listen="127.0.0.1",
            )
            (root / site / "settings").write_text(json.dumps(asdict(settings)))
        self.broker = Broker(settings)

    def spawn(self, site: str, *argv: str) -> subprocess.Popen[bytes]:
        variables = {
            "PATH": f"{self.root}:{os.defpath}",
            "PYTHONPATH": str(PROJECT),
            "LAB_STANDBY_SETTINGS": "settings",
        }
        return subprocess.Popen(argv, cwd=self.root / site, env=variables, start_new_session=True)

    def start(self, site: str) -> None:
        self.processes[site] = self.spawn(site, *TOOL, "serve")

        def answers() -> bool:
            with suppress(Unreachable):
                return call_site(self.broker.settings, site, "exchange_epoch", "", 0, MAIN) is not None
            return False

        wait_until(answers, 60, site, interval=0.05)

    def power_off(self, site: str) -> None:
        os.killpg(self.processes[site].pid, signal.SIGKILL)
        self.processes.pop(site).wait()
        (self.root / site / "open").unlink(missing_ok=True)

    def opens(self, site: str) -> bool:
        return self.spawn(site, "lab-engine", "start").wait() == 0

    @property
    def open(self) -> list[str]:
        return sorted(path.parent.name for path in self.root.glob("*/open"))

    @property
    def problems(self) -> list[str]:
        return [code for _site, code, _text in find_problems(self.broker.read_both_sites())]


@pytest.fixture
def sites(tmp_path: Path) -> Iterator[Sites]:
    sites = Sites(tmp_path)
    try:
        for site in (MAIN, DR, WITNESS):
            sites.start(site)
        sites.broker.create()
        yield sites
        assert not (tmp_path / "two-primaries").exists()
    finally:
        for site in list(sites.processes):
            sites.power_off(site)


def test_a_switchover_continues_after_a_crash_in_every_step(sites: Sites) -> None:
    for site, verb in ((MAIN, "close"), (DR, "catch-up"), (DR, "activate"), (MAIN, "demote")):
        (sites.root / site / f"fail-{verb}").touch()
        with pytest.raises(BrokerError, match=verb):
            sites.broker.switchover(DR)
        sites.power_off(site)
        sites.start(site)
        assert not sites.opens(site)
        assert "interrupted" in sites.problems
    for primary in (DR, DR, MAIN):
        sites.broker.switchover(primary)
        assert (sites.open, sites.problems) == ([primary], [])


def test_a_standby_that_only_claims_to_be_well_stops_a_switchover_but_no_failover(sites: Sites) -> None:
    assert sites.broker.examine_both_sites()[DR]["proof"] == "commit"
    mounted = {"identity": "his", "position": 5, "marks": None}
    for name, content, reason in (
        ("damaged", "his.patients", "damaged: his.patients"),
        ("fail-ready", "", "could not be examined"),
        ("fail-verify", "", "could not be examined"),
        *(
            ("evidence", json.dumps(mounted | clone), "does not follow")
            for clone in ({"marks": [1]}, {"identity": "test"}, {"position": 6})
        ),
    ):
        (sites.root / DR / name).write_text(content)
        with pytest.raises(BrokerError, match=reason):
            sites.broker.switchover(DR)
        assert sites.open == [MAIN]
    (sites.root / DR / "evidence").write_text(json.dumps(mounted))
    assert sites.broker.examine_both_sites()[DR]["proof"] == "position"
    said: list[str] = []
    replace(sites.broker, say=said.append).failover(DR)
    assert sites.open == [DR]
    assert "the lag is" in said[0]
    assert "switchover --to dr" in said[1]


def test_a_listener_on_another_servers_address_stops_a_switchover_before_it_closes_anything(sites: Sites) -> None:
    (sites.root / DR / "not-ready").write_bytes(b"listener-address " + "主库".encode("gbk"))
    with pytest.raises(BrokerError, match=r"Not ready for a switchover .* is not this server's"):
        sites.broker.switchover(DR)
    assert (sites.open, sites.problems) == ([MAIN], [])


def test_a_witness_that_cannot_store_is_named_and_stops_no_switchover(sites: Sites) -> None:
    (sites.root / WITNESS / ".state.part").mkdir()
    assert [problem[:2] for problem in find_problems(sites.broker.examine_both_sites())] == [(WITNESS, "witness-lost")]
    sites.broker.switchover(DR)


def test_one_command_returns_from_a_switchover_that_failed_at_any_step(sites: Sites) -> None:
    for site, verb in ((MAIN, "close"), (DR, "catch-up"), (DR, "activate"), (MAIN, "demote")):
        (sites.root / site / f"fail-{verb}").touch()
        with pytest.raises(BrokerError, match=verb):
            sites.broker.switchover(DR)
        if verb == "activate":
            assert "{ 127.0.0.1 }" in (sites.root / DR / "firewall").read_text()
            call_site(sites.broker.settings, DR, "abandon")  # as if the way back was interrupted after this step
        sites.broker.switchover(MAIN)
        assert (sites.open, sites.problems) == ([MAIN], [])
        assert not any("reject" in rules.read_text() for rules in sites.root.glob("*/firewall"))


def test_an_abandoned_site_can_still_take_a_failover(sites: Sites) -> None:
    for site in (DR, MAIN):
        (sites.root / site / "fail-activate").touch()
        with pytest.raises(BrokerError, match="activate"):
            sites.broker.switchover(site)
    sites.power_off(MAIN)
    sites.broker.failover(DR, fenced=True)
    assert not sites.opens(MAIN)
    assert sites.open == [DR]


def test_a_new_copy_over_a_mounted_standby_is_mounted_again(sites: Sites) -> None:
    (sites.root / DR / "fail-mount").touch()
    with pytest.raises(BrokerError, match="mount"):
        sites.broker.create(replace=True)


def test_a_cancelled_switchover_cannot_activate_the_standby(sites: Sites) -> None:
    def cancel_meanwhile(step: str) -> None:
        if step == "dr: activate":
            sites.broker.switchover(MAIN)

    with pytest.raises(BrokerError, match="Another command"):
        replace(sites.broker, say=cancel_meanwhile).switchover(DR)
    assert (sites.open, sites.problems) == ([MAIN], [])


def test_refused_commands_leave_the_primary_open(sites: Sites) -> None:
    (sites.root / DR / "applied").write_text(str(time.time() - 600))
    with pytest.raises(BrokerError, match="behind"):
        sites.broker.switchover(DR)
    with pytest.raises(BrokerError, match="--apply off"):
        sites.broker.failover(DR, until=time.time() - 300)
    sites.broker.edit(apply=False)
    with pytest.raises(BrokerError, match="has applied later"):
        sites.broker.failover(DR, until=time.time() - 900)
    with pytest.raises(BrokerError, match="role is primary"):
        call_site(sites.broker.settings, MAIN, "copy", "", 0)
    (sites.root / DR / "fail-copy").touch()
    with pytest.raises(BrokerError, match="copy"):
        sites.broker.create(replace=True)
    assert (sites.open, sites.problems) == ([MAIN], ["apply-off", "lag"])


def test_a_failover_to_the_old_primary_needs_the_new_one_to_be_lost(sites: Sites) -> None:
    sites.broker.switchover(DR, follow=False)
    with pytest.raises(BrokerError, match="received nothing"):
        sites.broker.failover(MAIN)
    sites.power_off(DR)
    sites.broker.failover(MAIN, fenced=True)
    assert not sites.opens(DR)
    assert sites.open == [MAIN]


@pytest.mark.parametrize("silent", [DR, WITNESS])
def test_a_restored_pair_is_reported_and_does_not_open_after_a_failover(sites: Sites, silent: str) -> None:
    for site in (DR, MAIN):
        sites.broker.switchover(site)
    (sites.root / MAIN / "state").write_text('{"role": "primary", "configuration": "restored"}')
    assert sites.problems == ["other-database"]
    sites.power_off(MAIN)
    assert sites.opens(MAIN), "an earlier switchover does not count"
    (sites.root / MAIN / "open").unlink()
    sites.broker.failover(DR, fenced=True)
    sites.power_off(silent)
    assert not sites.opens(MAIN)


@pytest.mark.parametrize("silent", [DR, WITNESS])
def test_the_old_primary_learns_of_a_failover_from_either(sites: Sites, silent: str) -> None:
    sites.power_off(MAIN)
    with pytest.raises(BrokerError, match="--fenced"):
        sites.broker.failover(DR)
    sites.broker.failover(DR, fenced=True)
    assert "reject" in (sites.root / DR / "firewall").read_text()
    sites.power_off(silent)
    assert not sites.opens(MAIN)


def test_silence_does_not_stop_the_primary_and_a_late_answer_does(sites: Sites) -> None:
    sites.power_off(MAIN)
    sites.broker.failover(DR, fenced=True)
    sites.power_off(DR)
    sites.power_off(WITNESS)
    sites.start(MAIN)
    assert sites.opens(MAIN)
    sites.start(WITNESS)
    wait_until(lambda: not sites.open, 60, "the old primary to close")
    sites.start(DR)
    with pytest.raises(BrokerError, match="data of its own"):
        sites.broker.create(replace=True)
    sites.broker.reinstate()
    assert (sites.open, sites.problems) == ([DR], ["restricted"])


def test_only_a_database_server_can_fetch_and_sees_failures(sites: Sites) -> None:
    settings, output, stranger = sites.broker.settings, io.BytesIO(), sites.root / "stranger"
    (sites.root / MAIN / "fail-send").touch()
    with pytest.raises(BrokerError, match="could not send"):
        fetch_engine_output(settings, MAIN, ["1000000"], output)
    assert output.tell() == 1_000_000
    trusted = "".join(Path(settings.key_file).read_text().rpartition("-----BEGIN")[1:])
    stranger.write_text("".join(CertificateAuthority().issue_certificate("database")) + trusted)
    for key in (stranger, sites.root / WITNESS / "key"):
        with pytest.raises(Unreachable):
            fetch_engine_output(replace(settings, key_file=str(key)), MAIN, ["1"], output)


@pytest.mark.thorough
def test_a_failed_release_can_be_repeated_and_returns_the_primary_to_the_cluster(sites: Sites) -> None:
    sites.power_off(DR)
    (sites.root / MAIN / "fail-release").touch()
    with pytest.raises(BrokerError):
        sites.broker.release_main_site()
    for _ in range(2):
        sites.broker.release_main_site()
        assert sites.open == [MAIN]
        assert not {"held", "state"} & set(os.listdir(sites.root / MAIN))


@pytest.mark.thorough
def test_each_engine_updates_its_alert_log_also_after_a_failed_attempt(sites: Sites) -> None:
    (failure := sites.root / DR / "fail-watch").touch()
    wait_until(lambda: not failure.exists(), 60, "the failed attempt")
    (sites.root / DR / "watched").unlink()
    wait_until(
        lambda: {path.read_text() for path in sites.root.glob("*/watched")} == {"primary\n", "standby\n"}, 60, "both"
    )
