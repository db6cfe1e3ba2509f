"""Configuring one server of each class again changes nothing. tests/replica/test_a_bad_day.py applies all roles."""

import pytest

from lab.core.settings import ANSIBLE
from lab.replica.provision import Lab

pytestmark = [pytest.mark.lab, pytest.mark.thorough]


def test_without_mitogen_it_changes_nothing(lab: Lab, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("LAB_MITOGEN", "0")
    hosts = {host.server_class: host.name for host in lab.topology.hosts_without_cold_spares}.values()
    result = lab.apply(ANSIBLE / "site.yml", tags=("configure", "run"), limit=",".join(hosts))
    assert set(result.stats) == set(hosts)
    assert [(task.host, task.name) for task in result.tasks if task.status == "changed"] == []
