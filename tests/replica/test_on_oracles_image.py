"""The hospital with the files of Oracle's published image, as far as a double of that image can tell.

Whatever the roles, the cluster and the emergency server ask of an engine is asked of this one. The full escalation runs
twice: its restored database is restored once more, on servers that have had one. The time limits are in force.
"""

import json
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import docker
import pytest

from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.results.store import read_verdict_checking_signature
from lab.results.verdict import Outcome, Unchecked
from tests.oracle_double import EDITIONS, VARIANTS, build_double
from tests.replica.conftest import perform
from tests.replica.test_whole_state import rehearse_with

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.catalogue, pytest.mark.timeout(3600)]
LAB = "on-oracle"
SWITCHOVER = "dr-switchover: switchover and back"
DAYS = {
    "one node": [f"3.1-one-node: {case}" for case in ("power-loss, active", "power-loss, passive", "freeze, active")],
    "both nodes and a night": ["3.1-both-nodes: power-loss, pair", "3.2.1-nightly-copy: cut-lan, emergency-server"],
    "switchover": [SWITCHOVER],
    "escalation": ["3.1.1-array: full escalation"] * 2,
}


@contextmanager
def use_double(engine: str, arguments: dict[str, str]) -> Iterator[SiteReplica]:
    """Provide a lab on the double with these build arguments, and remove its replica afterwards."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("LAB_ORACLE_IMAGE", build_double(docker.from_env(), **arguments))
        own = SiteReplica(make_settings(LAB, engine=engine, size="tiny"))
        try:
            yield own
        finally:
            replicas.down(own)


def make_rehearse_oracle(variant: str, selection: str, runs: Path) -> tuple[int, str, dict[str, str]]:
    """Rehearse a part of the default suite. Return the exit status, the output, and each procedure's last verdict."""
    variables = [
        f"BIN={Path(sys.executable).parent}",
        "READY=",
        f"LAB_NAME={LAB}",
        f"ARGS=-k 'daily and ({selection})'",
    ]
    with use_double("oracle-xe", VARIANTS[variant]):
        result = subprocess.run(
            ["make", "-C", Path(__file__).parents[2], "rehearse-oracle", *variables],
            env=os.environ | {"LAB_RUNS": str(runs), "LAB_LANG": "en"},
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
    print(result.stdout)
    verdicts = (json.loads(path.read_text()) for path in sorted(runs.glob("*/2*/verdict.json")))
    return result.returncode, result.stdout, {verdict["procedure"]: verdict["verdict"] for verdict in verdicts}


@pytest.mark.catalogue
def test_a_slow_engine_meets_the_time_limits(tmp_path: Path) -> None:
    """Rehearse a failover, a backup under load, a planned stop, log shipping and a switchover."""
    status, _output, verdicts = make_rehearse_oracle("--slow", "power-loss and active or switchover", tmp_path)
    assert (status, verdicts) == (0, {"3.1-one-node": "pass", "dr-switchover": "pass"})


@pytest.mark.catalogue
def test_one_run_names_three_surprises_and_judges_the_independent_rehearsals(tmp_path: Path) -> None:
    status, output, verdicts = make_rehearse_oracle("--surprises", "kill-database or switchover or main-room", tmp_path)
    summary = output.partition("\nConfiguration\n")[2].lower()
    names = ("dba_col_privs", "ora-00942", "result_cache_max_size", "activate standby database", "not tried")
    assert [name for name in names if name not in summary] == []
    assert status != 0
    assert verdicts == {"3.1-one-node": "unknown", "dr-switchover": "unknown"}
    for path in tmp_path.glob("*/2*"):  # only the missing view keeps them from passing
        (finding,) = (item for item in read_verdict_checking_signature(path).findings if item.prevents_pass)
        assert (finding.checker, finding.unchecked) == ("as-before", Unchecked.COULD_NOT)
        assert finding.details[0].startswith("DBA_COL_PRIVS: ORA-00942")


@pytest.mark.catalogue
def test_a_dropped_index_fails_despite_noise_and_surprises(runs: Path) -> None:
    with use_double("oracle-xe", VARIANTS["--surprises"]) as own:
        replicas.up(own, print)
        verdict, finding = rehearse_with(
            own, {"INDEX HIS.CHARGES_INVOICE_IX": ("sql", "DROP INDEX his.charges_invoice_ix")}
        )
    assert verdict.verdict is finding.verdict is Outcome.FAIL
    assert "database: INDEX HIS.CHARGES_INVOICE_IX is gone" in finding.details
    assert ": 1 difference," in finding.summary


@pytest.fixture(scope="module", params=EDITIONS)
def lab(request: pytest.FixtureRequest, runs: Path) -> Iterator[SiteReplica]:
    with use_double(request.param, EDITIONS[request.param]) as own:
        yield own


@pytest.mark.table
@pytest.mark.parametrize("day", DAYS)
def test_service_recovers_without_data_loss(lab: SiteReplica, day: str) -> None:
    for name in DAYS[day]:
        verdict = perform(lab, name, adjust=lambda rehearsal: rehearsal)[0].verdict
        assert verdict.verdict is Outcome.PASS, [finding for finding in verdict.findings if finding.prevents_pass]
        assert verdict.engine == lab.settings.engine
        assert ("not yet run on Oracle" in str(verdict.caveats)) == (name == SWITCHOVER)
