"""Test the Ansible module `pacemaker_cib` against a fake `cibadmin`."""

import json
import runpy
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible.module_utils.basic import AnsibleModule
from ansible.module_utils.testing import patch_module_args

from lab.core.settings import ANSIBLE

MAIN = runpy.run_path(str(ANSIBLE / "roles" / "db_cluster" / "library" / "pacemaker_cib.py"))["main"]
CIB = """<cib dc-uuid="1"><configuration>
  <crm_config><cluster_property_set id="lab"/><cluster_property_set id="bootstrap"/></crm_config>
  <nodes><node id="1"/></nodes>
  <resources><group><primitive id="storage" class="ocf"/><primitive id="vip"/></group></resources>
</configuration></cib>"""
TEMPLATE = """<configuration><resources><group>{}</group></resources>
<crm_config><cluster_property_set id="lab"/></crm_config></configuration>"""
EQUIVALENT = TEMPLATE.format('<primitive class="ocf" id="storage"/> <primitive id="vip"/>')
REORDERED = TEMPLATE.format('<primitive id="vip"/><primitive class="ocf" id="storage"/>')


@pytest.fixture(autouse=True)
def cibadmin(monkeypatch: pytest.MonkeyPatch) -> Mock:
    command = Mock(return_value=(0, CIB, ""))
    monkeypatch.setattr(AnsibleModule, "run_command", command)
    return command


@pytest.fixture
def run(capsys: pytest.CaptureFixture[str]):
    def run_module(content: str, check: bool = False, **options: object) -> dict:
        modes = {"_ansible_check_mode": check, "_ansible_diff": True, "_ansible_no_log": True}
        with patch_module_args({"content": content, "timeout": 0, **options, **modes}), pytest.raises(SystemExit):
            MAIN()
        return json.loads(capsys.readouterr().out)

    return run_module


def test_equivalent_configuration_is_not_written(run, cibadmin: Mock) -> None:
    assert not run(EQUIVALENT)["changed"]
    assert cibadmin.call_count == 1


def test_change_is_written_and_keeps_pacemakers_own_entries(run, cibadmin: Mock) -> None:
    assert run(REORDERED)["changed"]
    written = cibadmin.call_args.kwargs["data"]
    assert written.index("vip") < written.index("storage")
    assert [written.count(f'id="{name}"') for name in ("bootstrap", "1", "lab", "vip")] == [1, 1, 1, 1]


def test_check_mode_shows_the_diff_and_writes_nothing(run, cibadmin: Mock) -> None:
    result = run(REORDERED, check=True)
    assert result["changed"]
    assert cibadmin.call_count == 1
    assert result["diff"]["after"].index("vip") < result["diff"]["before"].index("vip")


@pytest.mark.parametrize(
    ("content", "answers", "message"),
    [
        ("<configuration>", [], "not valid XML"),
        (CIB, [], "not <cib>"),
        (REORDERED, [(102, "", "not connected")], "does not answer: not connected"),
        (REORDERED, [(0, "<cib/>", "")], "no DC"),
        (REORDERED, [(0, CIB, ""), (78, "", "invalid")], "refused the configuration: invalid"),
    ],
)
def test_failure_names_its_cause(run, cibadmin: Mock, content: str, answers: list, message: str) -> None:
    cibadmin.side_effect = answers
    result = run(content)
    assert result["failed"]
    assert message in result["msg"]


def test_initialization_needs_no_cluster_and_never_overwrites(run, cibadmin: Mock, tmp_path: Path, monkeypatch) -> None:
    file = tmp_path / "cib.xml"
    monkeypatch.setitem(MAIN.__globals__, "CIB_FILE", file)
    monkeypatch.setattr("shutil.chown", Mock())
    assert run(EQUIVALENT, check=True, state="initialized")["changed"]
    assert not file.exists()
    assert run(EQUIVALENT, state="initialized")["changed"]
    assert not run(REORDERED, state="initialized")["changed"]
    assert file.read_text().index("storage") < file.read_text().index("vip")
    cibadmin.assert_not_called()
