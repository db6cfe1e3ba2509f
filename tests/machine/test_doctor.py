"""`lab doctor` on the doubles of Oracle's images: yes for both, and one report for several planted breakages."""

import json
from collections.abc import Iterator
from typing import Any

import docker
import pytest
from click.testing import CliRunner

from lab.cli import cli
from lab.core.capabilities import UNENCRYPTED_DUMPS_WARNING
from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.replica.docker.execution import run_in_container
from lab.replica.images.golden import GoldenImageBuilder
from tests.oracle_double import EDITIONS, build_double

pytestmark = [pytest.mark.machine, pytest.mark.thorough, pytest.mark.timeout(1800)]
LAB = "doctor"
BREAKAGES = """
sed -i 's/|xe)/)/' /etc/lab-engine.env
echo ENCRYPTION_PASSWORD=secret | tee -a /etc/lab-dump-source.par /etc/lab-backup.par
sed -i 's/in -m -s/in -m/' /usr/local/lib/lab-oracle/instance.sh
"""


@pytest.fixture(autouse=True)
def tidy() -> Iterator[None]:
    yield
    replicas.down(SiteReplica(make_settings(LAB)))


def doctor(engine: str) -> dict[str, Any]:
    image = build_double(docker.from_env(), **EDITIONS[engine])
    words = ["doctor", "--engine", engine, "--lab", LAB, "--size", "tiny", "--json"]
    done = CliRunner().invoke(cli, words, env={"LAB_ORACLE_IMAGE": image}, catch_exceptions=False)
    return dict(json.loads(done.stdout))


@pytest.mark.parametrize("engine", EDITIONS)
@pytest.mark.catalogue
def test_a_valid_engine_passes_every_step_and_its_warnings_are_reported(engine: str) -> None:
    report = doctor(engine)
    assert report["problems"] == []
    assert report["skipped"] == []
    assert report["ready"]
    assert "backup" in report["seconds"]
    assert report["standby"], report["warnings"]
    assert UNENCRYPTED_DUMPS_WARNING in report["warnings"]
    assert str(report["warnings"]).count("ORA-39127") == (3 if "DOUBLE_WARNS" in EDITIONS[engine] else 0)


def test_three_breakages_make_one_report(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        GoldenImageBuilder,
        "load_schema_and_data",
        lambda _, server, _owner: run_in_container(server, ["sh", "-c", BREAKAGES]),
    )
    report = doctor("oracle-xe")
    failed = report["failed"]
    assert "xe_pmon_XE" in failed["status"]
    assert "ORA-00439" in failed["export"]
    assert "ORA-27154" in failed["recover"]
    assert "ORA-00439" in failed["backup"]
    assert not report["ready"]
    assert report["skipped"] == ["import"]
    assert "alert_XE.log <==" in str(report["log"])
