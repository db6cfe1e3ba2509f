"""A role reaches the running server that lacks its edit, and the shared initial database has no lab's passwords."""

import pytest

from lab.provision import replicas
from lab.provision.built import read_build_record
from lab.provision.converge import converge
from lab.replica.docker.labels import NAME
from lab.replica.docker.volume import run_in_temp_container
from tests.conftest import say

pytestmark = [pytest.mark.lab, pytest.mark.thorough, pytest.mark.timeout(1800)]
SERVER, FILE = "appserver-1", "/etc/haproxy/haproxy.cfg"


def test_a_server_with_an_older_role_gets_the_edit_and_is_not_made_again(steady_lab):
    lab, record = steady_lab, read_build_record(steady_lab.settings)
    wanted, container = lab.exec(SERVER, ["cat", FILE]).stdout, lab.container(SERVER).id
    lab.exec(SERVER, ["sed", "-i", "s/maxconn [0-9]*/maxconn 77/", FILE])
    record.roles[SERVER]["app_server"] = "older"
    record.save(lab.settings)

    report = converge(lab, (), say, idempotence=True)

    assert report.roles == {SERVER: ["app_server"]}
    assert report.changed == [f"{SERVER}: Configure the HttpServer", f"{SERVER}: Reload the HttpServer"]
    assert not report.changed_again
    assert lab.exec(SERVER, ["cat", FILE]).stdout == wanted
    assert replicas.up(lab, say, new_data=True).started == []
    assert lab.container(SERVER).id == container


def test_the_initial_database_belongs_to_no_lab(steady_lab):
    lab, image = steady_lab, read_build_record(steady_lab.settings).golden
    assert not lab.client.images.get(image).labels[NAME]
    patterns = " ".join(f"-e {lab.secrets[name]}" for name in ("his_password", "oracle_password"))
    search = f"grep -q HIS /golden/lun.tar; ! grep -rqF {patterns} /golden /etc /root /tmp"
    with run_in_temp_container(lab.client, lab.settings, image, [], search):  # raises if the script fails
        pass
