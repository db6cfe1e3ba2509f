"""The console's screen marks the servers that `lab status` reports, for a fault of each group."""

import json
import re

import pytest
from starlette.testclient import TestClient

from lab.cli import main
from lab.core.wait import wait_until
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.faults.catalogue import load_fault_definitions
from lab.training.console.app import ConsoleAccessTokens, make_app
from lab.training.console.fault_groups import group_faults
from lab.training.console.view import CachedLabStatusView

pytestmark = [pytest.mark.lab, pytest.mark.thorough]
CASES = {
    "cluster-stopped": "passive",
    "cut-lan": "passive",
    "cut-fabric1": "passive",
    "ce00-stopped": "appserver-1",
    "cut-all-networks": "emergency-server",
    "power-loss": "appserver-2",
    "controller-disabled": "array-controller-2",
    "copy-database-disabled": "emergency-server",
    "redfish-disabled": "bmc-appserver-1",
    "node-standby": "passive",
    "connect-string-no-timeout": "appserver-2",
    "appserver-in-utc": "appserver-2",
    "timer-off": "emergency-server",
    "standby-apply-stopped": "standby-server",
}


def test_the_cases_cover_each_group_of_faults() -> None:
    faults = load_fault_definitions()
    assert group_faults(faults[name] for name in CASES).keys() == group_faults(faults.values()).keys()


@pytest.mark.parametrize(("fault", "target"), CASES.items())
def test_the_screen_agrees_with_lab_status(
    steady_lab: SiteReplica, needs_reset, capsys, fault: str, target: str
) -> None:
    def run_lab(*arguments: str) -> dict:
        capsys.readouterr()
        main([*arguments, "--lab", steady_lab.settings.name, "--json"])
        return json.loads(capsys.readouterr().out)

    def read_screen() -> tuple[str, set[str]]:
        page = browser.get("/").text
        marked = re.findall(r'<li class="(?:warn|ill)">.*<small>(.*)</small>', page)
        return re.findall(r'<h1 class="(\w+)"', page)[0], set(marked)

    def agrees() -> bool:
        screen = read_screen()
        if view.look().doubt:
            assert screen[0] != "well"
            return False
        reported = {problem["host"].removeprefix("bmc-") for problem in run_lab("status")["problems"]}
        seen.append((screen, reported))
        return screen == ("warn", reported) and host.removeprefix("bmc-") in reported

    if load_fault_definitions()[fault].needs_second_site:
        needs_reset.set()
        replicas.add_second_site(steady_lab)
    view, seen = CachedLabStatusView(steady_lab), []
    browser = TestClient(make_app(view, ConsoleAccessTokens("look", "break"), ["testserver"]))
    browser.get("/?token=break")
    wait_until(
        lambda: read_screen() == ("well", set()), 120, "a green screen", interval=1, context=lambda: str(view.look())
    )
    try:
        (host,) = run_lab("faults", "inject", fault, target)["hosts"]
        view.look.seconds = -1
        assert f"{fault} on {host}" in browser.get("/desk?live=true").text
        wait_until(agrees, 120, "the screen to agree with `lab status`", interval=1, context=lambda: str(seen))
        assert run_lab("faults", "heal", "freeze", "appserver-1")["healed"] == []
    finally:
        healed = run_lab("faults", "heal", "--all")
        view.monitor.thread.join()
    assert healed["healed"] == [f"{fault} on {host}"]
    print(fault, seen)
