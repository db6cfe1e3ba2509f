"""What `make start` switches off."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from lab.cli.commands import rehearse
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
