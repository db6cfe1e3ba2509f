"""A comparison of two commits passes an interruption on to the process that rehearses."""

from pathlib import Path

import pytest

from lab.core.settings import LabSettings
from lab.verify.against.checkouts import PERFORMER, ComparedGitCheckout

# Like the performer of any commit, it knows only Ctrl-C, and reads no input during a rehearsal.
PROGRAM = """
import pathlib, signal, time
signal.signal(signal.SIGINT, signal.default_int_handler)
input()
try:
    print("{}", flush=True)
    for _ in range(300):  # a signal just before a sleep is handled only after it
        time.sleep(0.1)
except KeyboardInterrupt:
    pathlib.Path("healed").touch()
"""


def test_the_rehearsing_process_heals_although_only_the_command_is_interrupted(tmp_path: Path) -> None:
    (tmp_path / PERFORMER).parent.mkdir(parents=True)
    (tmp_path / PERFORMER).write_text(PROGRAM)
    checkout = ComparedGitCheckout("new", tmp_path, print, tmp_path / "log", tmp_path / "runs")
    with pytest.raises(KeyboardInterrupt), checkout.running_replica(LabSettings(), keep=True):
        raise KeyboardInterrupt
    assert (tmp_path / "healed").exists()
