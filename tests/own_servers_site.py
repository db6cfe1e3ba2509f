"""A site with the guide's own servers: three application servers behind two balancers."""

import shutil
from pathlib import Path

from lab.core.settings import RESOURCES
from lab.site.scaffold import create_site_folder_from_example, default_settings_for_new_site

EXAMPLE = RESOURCES / "docs" / "examples" / "own-servers"
APPLICATION = Path(__file__).parent / "replica" / "own_application"
SETTINGS = "playbook: playbooks/site.yml\npackages: [haproxy, keepalived]\nclient_address: 192.0.2.100\n"
WORKLOAD = """application: {start: python3 server.py, health: /health}
workload: {users: 2, hosts: [staff.example.org], kept: SELECT file_no FROM postings}
"""


def write_site(folder, *, with_application=False):
    create_site_folder_from_example(folder, default_settings_for_new_site(folder))
    shutil.copytree(EXAMPLE, folder, dirs_exist_ok=True)
    if with_application:
        shutil.copytree(APPLICATION, folder, dirs_exist_ok=True)
        shutil.copy(APPLICATION.with_name("balanced_application") / "server.py", folder / "application")
        (folder / "checks" / "test_servers.py").unlink()  # the other set-ups have it
    with (folder / "site.yml").open("a", encoding="utf-8") as file:
        file.write(SETTINGS + WORKLOAD * with_application)
    return folder
