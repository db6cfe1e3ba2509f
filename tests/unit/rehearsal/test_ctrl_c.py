"""Ctrl-C stops a nested procedure within seconds."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from lab.core.settings import PROJECT
from lab.core.wait import wait_until

pytestmark = pytest.mark.slow
OUTER = """
- name: 3.1.1-L bring up the emergency server
  hosts: localhost
  connection: local
  gather_facts: false
  roles:
    - {role: human_step, human_step_clause: 3.1.1-L, human_step_who: information-centre, human_step_what: start 3.2.1}
"""
INNER = """
- name: 3.2.1-F start the emergency server
  hosts: localhost
  connection: local
  gather_facts: false
  roles:
    - {role: human_step, human_step_clause: inner, human_step_who: information-centre, human_step_what: take long}
"""
PROGRAM = """
import sys
from pathlib import Path
from types import SimpleNamespace
from lab.replica.playbook import run_playbook
from lab.rehearsal.run.people import ManualStepResponder
from lab.core.settings import LabSettings

here = Path(sys.argv[1])
lab = SimpleNamespace(settings=LabSettings())
def play(name, desk=here):
    run_playbook(lab.settings, here / name, {"human_step_desk": str(desk)}, inventory=here / "hosts")
with ManualStepResponder(here, lambda asked: play("inner.yml", here / "unattended")):
    play("outer.yml")
"""


def test_ctrl_c_also_stops_a_nested_procedure(tmp_path: Path) -> None:
    for name, text in (("outer.yml", OUTER), ("inner.yml", INNER), ("hosts", "localhost\n")):
        (tmp_path / name).write_text(text)
    (tmp_path / "unattended").mkdir()
    environment = {**os.environ, "LAB_STATE": str(tmp_path / "state"), "LAB_MITOGEN": "0", "PYTHONPATH": str(PROJECT)}
    command = [sys.executable, "-c", PROGRAM, str(tmp_path)]
    process = subprocess.Popen(command, env=environment, stderr=subprocess.PIPE, text=True, start_new_session=True)
    try:
        wait_until((tmp_path / "unattended/inner.ask.json").exists, 120, "the inner procedure to run")
        begin = time.monotonic()
        os.kill(process.pid, signal.SIGINT)
        assert "KeyboardInterrupt" in process.communicate(timeout=28)[1]  # unheard, the inner one held it up for 30 s
        print(f"ended after {time.monotonic() - begin:.1f} s")
    finally:
        os.killpg(process.pid, signal.SIGKILL) if process.poll() is None else None
