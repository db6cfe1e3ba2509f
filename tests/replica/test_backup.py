"""A backup that is incomplete fails the rehearsal. One that cannot be proved does not stop the repair of a node."""

import re
import shlex
from pathlib import Path

import pytest

from lab.core.errors import StepFailed
from lab.core.settings import ANSIBLE
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.people import ManualStepResponder
from lab.replica.playbook import run_playbook
from lab.results.verdict import Outcome
from tests.mutants.copies import wrap
from tests.replica.conftest import perform
from tests.replica.printed.test_pages import list_complaints

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.timeout(900)]


@pytest.mark.parametrize(
    ("excluded", "complaint"),
    [
        ("trigger", r"restored backup.*\(triggers\)"),
        ("""table:"='DISPENSING_LINES'\"""", "not match.*DISPENSING_LINES"),
    ],
    ids=["trigger", "table"],
)
def test_an_incomplete_backup_fails_the_rehearsal(lab: SiteReplica, excluded: str, complaint: str) -> None:
    wrap("dbservers", "expdp", f'"$real" "$@" exclude={shlex.quote(excluded)}')(lab)
    (run,) = perform(lab, "3.1-one-node: power-loss, active")
    assert run.verdict.verdict is Outcome.FAIL
    assert re.search(complaint, list_complaints(run)), list_complaints(run)


def test_without_the_proofs_server_one_procedure_goes_on_and_the_other_asks(lab: SiteReplica, tmp_path: Path) -> None:
    (passive,) = {host.name for host in lab.topology.group("dbservers")} - {lab.find_active_node()}
    lab.container("emergency-server").kill()
    result = run_playbook(lab.settings, ANSIBLE / "procedures/3.1-one-node.yml", {"failed_server": passive}, tags=["A"])
    assert "is not proved" in " ".join(result.log.read_text().split())

    def postpone(_request: object) -> str:
        raise StepFailed("postponed")

    array = ANSIBLE / "procedures/3.1.1-array.yml"
    with ManualStepResponder(tmp_path / "no", postpone) as people, pytest.raises(StepFailed, match="postponed"):
        run_playbook(lab.settings, array, {"human_step_desk": people.desk}, tags=["C", "D"])
    lab.exec("appserver-1", ["systemctl", "is-active", "haproxy"])
    with ManualStepResponder(tmp_path / "yes", lambda request: str(request["what"])) as people:
        run_playbook(lab.settings, array, {"human_step_desk": people.desk}, tags=["C"])
    assert "is not proved" in people.answers["3.1.1-C"]["said"]
