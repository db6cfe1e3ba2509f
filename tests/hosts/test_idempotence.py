"""Configuring one server of each class again changes nothing. tests/replica/test_a_bad_day.py applies all roles."""

import pytest

from lab.core.settings import ANSIBLE
from lab.provision import replicas
from lab.provision.hospital import SiteReplica

pytestmark = [pytest.mark.lab, pytest.mark.thorough]


@pytest.mark.catalogue
@pytest.mark.parametrize(
    "server", ["dbserver-a", "appserver-1", "emergency-server", "array-controller-1", "array-disk-1", "bmc-dbserver-a"]
)
def test_without_mitogen_it_changes_nothing(lab: SiteReplica, monkeypatch: pytest.MonkeyPatch, server: str) -> None:
    monkeypatch.setenv("LAB_MITOGEN", "0")
    result = replicas.apply(lab, ANSIBLE / "site.yml", tags=("configure", "run"), limit=server)
    assert {task.host for task in result.tasks} == {server}
    assert [task.name for task in result.tasks if task.status == "changed"] == []
