"""What `make start` and `lab stop` switch off."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from lab.cli import main
from lab.cli.commands import rehearse, stop
from lab.core.settings import LabSettings


@pytest.mark.parametrize(("running", "switched_off"), [(set(), True), ({"other"}, True), ({"hospital"}, False)])
def test_only_a_replica_that_it_started_is_switched_off_even_after_ctrl_c(
    running: set[str], switched_off: bool, tmp_path: Path, monkeypatch, capsys
) -> None:
    switch_off = Mock()
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr(rehearse, "connect", Mock())
    monkeypatch.setattr(rehearse, "list_running_labs", lambda client: running)
    monkeypatch.setattr(rehearse, "switch_off_servers", switch_off)
    options = Mock(json=True, add_options_to_command_hints=str)
    with pytest.raises(KeyboardInterrupt), rehearse._switch_off_afterwards(Mock(settings=LabSettings()), options):
        raise KeyboardInterrupt
    assert switch_off.called is switched_off
    output = capsys.readouterr().err
    assert all(f"lab {name} " in output for name in {"hospital", *running})


@pytest.mark.parametrize(
    ("containers", "in_drill", "text"),
    [(3, False, "`lab up --lab second`"), (0, False, "Nothing was"), (3, True, "`lab drill stop --lab second`")],
)
def test_stop_switches_off_unless_a_drill_runs(
    containers: int, in_drill: bool, text: str, tmp_path: Path, monkeypatch, capsys
) -> None:
    switch_off = Mock(return_value=containers)
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    monkeypatch.setattr("lab.provision.hospital.SiteReplica.client", Mock())
    monkeypatch.setattr("lab.training.drills.state.DrillState.is_process_active", lambda _: in_drill)
    monkeypatch.setattr(stop, "switch_off_servers", switch_off)
    assert main(["stop", "--lab", "second"]) == (2 if in_drill else 0)
    assert switch_off.called is not in_drill
    assert text in "".join(capsys.readouterr())
