"""An impostor who answers at a BMC's address without its certificate gets no password, and is not believed."""

import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest
import yaml

from lab.core.settings import PROJECT
from lab.replica.docker.keys import CertificateAuthority
from tests.playbooks import unguarded
from tests.unit.services.bmc.conftest import PASSWORD, SYSTEM, Client
from tests.unit.services.bmc.fake_engine import FakeEngine

pytestmark = pytest.mark.slow
ROLE = {"ansible.builtin.import_role": {"name": "server_power"}}


def switch_off(client: Client, authority: Path, folder: Path) -> subprocess.CompletedProcess[str]:
    """Power a server off as a procedure does."""
    request = {"address": f"127.0.0.1:{client.port}", "system": SYSTEM, "password": PASSWORD, "state": "Off"}
    variables = {f"server_power_{name}": value for name, value in request.items()}
    play = {"hosts": "localhost", "connection": "local", "gather_facts": False, "vars": variables, "tasks": [ROLE]}
    book = folder / "off.yml"
    book.write_text(yaml.safe_dump([play]))
    programme = [str(Path(sys.executable).with_name("ansible-playbook")), "-i", "localhost,", str(book)]
    places = {"ANSIBLE_CONFIG": str(PROJECT / "ansible.cfg"), "ANSIBLE_ROLES_PATH": unguarded("server_power", folder)}
    return subprocess.run(
        [*programme, "-e", f"server_power_authority={authority}"],
        env={**os.environ, **places, "ANSIBLE_VARS_PLUGINS": str(folder)},
        capture_output=True,
        text=True,
        timeout=300,
    )


def test_a_procedure_uses_only_a_bmc_with_a_trusted_certificate(
    serve: Callable[[float], Client], engine: FakeEngine, identity: Path, tmp_path: Path
) -> None:
    bmc = serve(60.0)
    other = tmp_path / "other.pem"
    other.write_text(CertificateAuthority().certificate)
    refused = switch_off(bmc, other, tmp_path)
    assert refused.returncode == 2
    assert "certificate verify failed" in refused.stdout.lower()
    assert not engine.asked  # not even the power state: no client logged on
    done = switch_off(bmc, identity / "authority.pem", tmp_path)
    assert done.returncode == 0, done.stdout
    assert engine.state == "exited"
