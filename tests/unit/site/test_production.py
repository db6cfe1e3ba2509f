"""The description of the real servers: what a replica and a runbook take from it, and what is refused."""

import subprocess
from pathlib import Path

import pytest

from lab.cli.options import Options
from lab.core.errors import BadInput
from lab.core.topology import read_topology
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import ManualCommand
from lab.plan.commands import production_command_formatters
from lab.plan.production import EXAMPLE, read_production_inventory
from lab.plan.runbook import Runbook
from lab.site.production import production_timeout_variables

pytestmark = pytest.mark.slow


def edited(folder: Path, changes: dict[str, str]) -> Path:
    text = (EXAMPLE / "hosts.yml").read_text()
    for old, new in changes.items():
        assert old in text
        text = text.replace(old, new)
    (folder / "hosts.yml").write_text(text)
    return folder


def test_the_roles_get_the_timeouts_and_nothing_else() -> None:
    times = {"db_cluster_timing_overrides": {"token": 2000}, "db_engine_probe_timeout": 4}
    assert production_timeout_variables(EXAMPLE) == {"dbservers": {"db_cluster_timing": "production", **times}}


def test_a_new_replica_is_like_production_in_a_subnet_of_its_own(tmp_path: Path) -> None:
    changes = {"2.11,": "2.41,", "113.211": "113.141", "sudo: true": "lab_engine: oracle-xe"}
    settings = Options(
        lab="described", subnet="10.9.0.0/20", inventory=edited(tmp_path, changes)
    ).settings_for_new_lab()
    hosts = read_topology(settings).hosts
    assert settings.engine == "oracle-xe"
    assert hosts["dbserver-a"].vars["db_engine_probe_timeout"] == 4
    assert hosts["dbserver-a"].addresses["lan"] == "10.9.1.41"
    assert hosts["bmc-dbserver-a"].addresses == {"management": "10.9.5.141"}


def test_numbers_that_collide_are_not_copied(tmp_path: Path) -> None:
    settings = Options(lab="described", inventory=edited(tmp_path, {"2.101,": "7.11,"})).settings_for_new_lab()
    assert "appserver-1" not in settings.addresses


def test_a_runbook_has_the_hospitals_own_commands_and_accounts(tmp_path: Path) -> None:
    server = production_command_formatters(edited(tmp_path, {"root: root": "root: admin"}))["appserver-1"]
    typed = server.command_line(ManualCommand((), "systemctl stop haproxy ce@00"))
    assert typed.text == 'ssh -t admin@192.0.2.101 "sudo systemctl stop nginx his"'


def test_the_example_has_every_command_also_for_more_servers_with_own_names(tmp_path: Path) -> None:
    inventory = edited(tmp_path, {"dbserver-": "ora-", "appserver-1:": "web[1:3]:", "appserver-2:": "web4:"})
    plan = read_emergency_plan()
    for procedure in plan.procedures.values():
        page = Runbook(plan, procedure, inventory=inventory).render_markdown()
        assert "\n# " not in page  # a comment without a command
        assert len({page.count(f"# web{number}") for number in range(1, 5)}) == 1


def test_data_pump_gets_its_quotes_and_the_profile_of_the_account_oracle(tmp_path: Path) -> None:
    (tmp_path / ".bash_profile").write_text('expdp() { printf "%s\\n" "$@"; }')
    typed = production_command_formatters(EXAMPLE)["dbserver-a"].command_line(
        ManualCommand((), """expdp userid='"/ as sysdba"' full=y""", user="oracle")
    )
    ssh = 'ssh() { echo "$2"; shift 2; sh -c "$*"; }'
    output = subprocess.check_output(
        ["bash", "-c", f"export HOME={tmp_path}; {ssh}; {typed.text}"], text=True
    ).splitlines()
    assert [output[0], *output[-2:]] == ["oracle@192.0.2.11", 'userid="/ as sysdba"', "full=y"]


@pytest.mark.parametrize(
    ("old", "new", "expected_text"),
    [
        ("all:", "[dbservers]", "Invalid YAML in line"),
        ("bmc_user:", "bmc_password:", "unknown key 'bmc_password'"),
        ("hours: 30", "hours: soon", "backup.hours"),
        ("dbserver-b:", "dbserver-a:", "the key 'dbserver-a' is there twice"),
        ("      hosts:", "      host:", "unexpected key"),
        ("lab-engine probe:", "lab-engine prob:", "No command of the plan begins"),
        ("https://", "http://", "dbserver-a: `bmc`"),
        ("192.0.2.11,", "-oProxyCommand=x,", "ansible_host"),
        ("test-commit", "test-commit 'x", "No closing quotation"),
    ],
)
def test_a_mistake_is_reported(tmp_path: Path, old: str, new: str, expected_text: str) -> None:
    with pytest.raises(BadInput, match=f"{expected_text}.*{tmp_path}"):
        read_production_inventory(edited(tmp_path, {old: new}))
