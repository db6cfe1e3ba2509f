"""A new checkout works in the folder of a deleted one, whose switched-off replica Docker still has."""

import shutil

import pytest

from lab.core.settings import make_settings
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.run.health import wait_for_steady_state
from lab.replica.docker.cleanup import switch_off_servers
from tests.conftest import NAME, say

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.timeout(3600)]


def test_a_replica_whose_state_folder_is_gone_starts_healthy_with_new_secrets() -> None:
    settings = make_settings(f"{NAME[:16]}-new", size="tiny")
    old = SiteReplica(settings)
    try:
        replicas.up(old, say)
        assert wait_for_steady_state(old) == []
        old_key = old.secrets["seal_key"]
        switch_off_servers(old.client, old.topology)
        shutil.rmtree(settings.state)

        new = SiteReplica(settings)
        replicas.up(new, say)
        assert new.secrets["seal_key"] != old_key
        assert wait_for_steady_state(new) == []
    finally:
        replicas.down(old)
