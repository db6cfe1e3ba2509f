"""When the agent `service_check` reports that the LAN has returned."""

import os
import subprocess

import pytest

from lab.core.settings import PROJECT

AGENT = PROJECT / "ansible/roles/db_cluster/files/service_check"
SERVICE, OTHER = "192.0.2.10", "192.0.2.11"


@pytest.mark.parametrize(
    ("own_address", "during_the_wait", "reports"),
    [
        pytest.param(SERVICE, "rm lan", True, id="the active node does not wait"),
        pytest.param(OTHER, ":", True, id="the LAN stays"),
        pytest.param(OTHER, "rm lan", False, id="the LAN fails again"),
    ],
)
def test_the_passive_node_reports_only_a_return_that_lasts(tmp_path, own_address, during_the_wait, reports):
    programs = {
        "ip": f"echo 'inet {own_address}/24'",
        "ping": "test -e lan",
        "sleep": during_the_wait,
        "attrd_updater": 'echo "$@" >>reports',
    }
    for name, script in programs.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{script}\n")
        (tmp_path / name).chmod(0o755)
    for name, text in {"lan": "", "reports": "", "service_check": "", "service_check.reach": "none"}.items():
        (tmp_path / name).write_text(text)
    environment = {
        "PATH": f"{tmp_path}:{os.environ['PATH']}",
        "HA_RSCTMP": str(tmp_path),
        "OCF_RESKEY_ip": SERVICE,
        "OCF_RESKEY_reach": "192.0.2.101",
    }
    subprocess.run(["bash", AGENT, "monitor"], cwd=tmp_path, env=environment, check=True)
    assert (tmp_path / "reports").read_text() == ("--name reach --update 1\n" if reports else "")
