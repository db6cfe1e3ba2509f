"""The answer of `lab verify --against` for a site whose new version has something that was not tried."""

from collections.abc import Callable
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from lab.cli import main
from lab.schema.scripts.left_out import SchemaLoad
from lab.site.loader import read_site
from lab.verify.checks.schema_versions import LoadedSchema
from lab.verify.comparison.measurement import Measurement
from lab.verify.snapshots.leftovers import ReplicaSnapshot
from lab.verify.snapshots.whole_servers import WholeReplica

from .fake_replica import replace_everywhere
from .test_pull_request import commit, site

__all__ = ["site"]
pytestmark = pytest.mark.thorough
Verify = Callable[[str], tuple[int, str]]


@pytest.fixture
def verify(site: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> Verify:
    """Provide a function that commits a script's edits and compares. Each line of `jobs` is an idle job."""

    def make_replica(settings) -> MagicMock:
        own = read_site(settings.site)
        return MagicMock(site=own, database=MagicMock(site=own), topology=own.topology)

    checkout = MagicMock()

    def read_jobs(replica: MagicMock) -> dict[str, str]:
        file = replica.site.folder / "jobs"
        return dict(line.split() for line in file.read_text().splitlines()) if file.exists() else {}

    monkeypatch.setenv("LAB_RUNS", str(site.parent.parent / "runs"))
    replace_everywhere(
        monkeypatch,
        prepare_machine=MagicMock(),
        ComparedGitCheckout=checkout,
        load_lab_settings=lambda _name: checkout.return_value.running_replica.call_args.args[0],
        read_whole_replica=lambda _replica: WholeReplica(ReplicaSnapshot({}, {}), {}, {}),
        SiteReplica=make_replica,
        open_session=MagicMock(),
        measure=lambda _run: Measurement(outage_s=0.1),
        query_foreign_keys=lambda _replica: set(),
        read_loaded_schema=lambda database, keys: LoadedSchema(
            database.site.schema_statements, SchemaLoad(), set(), keys, {}, set(), set()
        ),
        read_database_jobs=read_jobs,
        find_idle_database_jobs=lambda replica, _since: read_jobs(replica).keys() - {"STAFF.BUSY"},
    )

    def run(script: str) -> tuple[int, str]:
        commit(site, script)
        status = main(["verify", "--against", "HEAD~", "--rehearse", "3.1-one-node", "--trigger", "power-loss"])
        return status, " ".join(capsys.readouterr().out.split())

    return run


def find_accepting_line(answer: str) -> str:
    return answer.partition("put this line into site.yml: ")[2].partition("]")[0] + "]"


@pytest.mark.parametrize("sql", ["DROP ROLE clerk", "ALTER USER lis IDENTIFIED BY tiger"])
def test_site_yml_accepts_a_passed_over_statement_only_once(verify: Verify, site: Path, sql: str) -> None:
    script = f"echo '{sql};' >>schema/030.sql"
    status, answer = verify(script)
    assert status == 2
    assert answer.startswith(f"CANNOT TELL not tried: {sql[:9].upper()}")
    assert "tiger" not in answer

    commit(site, "rm schema/030.sql")
    status, answer = verify(f"{script}; echo '{find_accepting_line(answer)}' >>site.yml")
    assert status == 0
    assert answer.startswith("GO accepted without a trial")
    assert "(accepted in site.yml)" in answer

    assert verify(script.replace("tiger", "lion"))[0] == 2


def test_old_statements_and_a_new_role_need_no_acceptance(verify: Verify, site: Path) -> None:
    commit(site, "echo 'DROP ROLE clerk;' >schema/030.sql")
    assert verify("mv schema/03{0,1}.sql; echo 'CREATE ROLE nurse;' >schema/040.sql")[0] == 0


def test_only_a_new_or_edited_job_must_have_run(verify: Verify, site: Path) -> None:
    commit(site, "printf 'STAFF.OLD a\\nSTAFF.EDITED a\\n' >jobs")
    assert verify("echo STAFF.BUSY a >>jobs")[0] == 0
    status, answer = verify("sed -i 's/EDITED a/EDITED b/' jobs; echo STAFF.NEW a >>jobs")
    assert status == 2
    assert "the scheduled job STAFF.EDITED did not run" in answer
    assert "the scheduled job STAFF.NEW did not run" in answer
    assert "STAFF.OLD" not in answer
