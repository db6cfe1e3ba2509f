"""The refusal on a machine that cannot run a replica."""

from pathlib import Path

import pytest

from lab.core import privileges
from lab.core.errors import MachineNotReady


@pytest.mark.parametrize(("system", "advice"), [("Linux", "Mount /proc"), ("Darwin", "macOS"), ("Windows", "Windows")])
def test_a_machine_without_proc_gets_advice(system: str, advice: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("platform.system", lambda: system)
    monkeypatch.setattr(privileges, "STATUS", tmp_path / "missing")
    with pytest.raises(MachineNotReady, match=f"{advice}.*virtual machine"):
        privileges.require_privileges()
