"""The hospital with the files of Oracle's published image, as far as a double of that image can tell.

Whatever the roles, the cluster and the emergency server ask of an engine is asked of this one. The full escalation runs
twice: its restored database is restored once more, on servers that have had one.
"""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import docker
import pytest

from lab.core.settings import make_settings
from lab.replica.provision import Lab
from lab.results.verdict import Outcome
from tests.oracle_double import EDITIONS, build_double
from tests.replica.conftest import perform

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(3600)]
SWITCHOVER = "dr-switchover: switchover and back"
DAYS = {
    "one node": [f"3.1-one-node: {case}" for case in ("power-loss, active", "power-loss, passive", "freeze, active")],
    "both nodes and a night": ["3.1-both-nodes: power-loss, pair", "3.2.1-nightly-copy: cut-lan, emergency-server"],
    "switchover": [SWITCHOVER],
    "escalation": ["3.1.1-array: full escalation"] * 2,
}


@pytest.fixture(scope="module", params=EDITIONS)
def lab(request: pytest.FixtureRequest, runs: Path) -> Iterator[Lab]:
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_ORACLE_IMAGE", build_double(docker.from_env(), **EDITIONS[request.param]))
        own = Lab(make_settings("on-oracle", engine=request.param, size="tiny"))
        yield own
        own.down()


@pytest.mark.parametrize("day", DAYS)
def test_service_recovers_without_data_loss(lab: Lab, day: str) -> None:
    for name in DAYS[day]:
        verdict = perform(lab, name)[0].verdict
        assert verdict.verdict is Outcome.PASS, [finding for finding in verdict.findings if finding.prevents_pass]
        assert verdict.engine == lab.settings.engine
        assert ("not yet run on Oracle" in str(verdict.caveats)) == (name == SWITCHOVER)
