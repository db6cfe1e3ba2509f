"""Ansible for tests that have no replica."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path

from lab.core.settings import ANSIBLE

FORKED = """
import atexit, json, os, sys
from ansible.cli.playbook import PlaybookCLI

for number, words in enumerate(json.loads(sys.argv[1])):
    if os.fork():
        os.wait()
        continue
    os.dup2(os.open(f"{sys.argv[2]}/{number}", os.O_WRONLY | os.O_CREAT), 1)
    os.dup2(1, 2)
    atexit._clear()  # the temporary directory is the parent's
    try:
        PlaybookCLI.cli_executor(words)
    except SystemExit as end:
        atexit._run_exitfuncs()
        print("status", int(end.code), flush=True)
    finally:
        os._exit(0)
"""


def outputs(commands: Sequence[Sequence[str]], cwd: Path, environment: Mapping[str, str] | None = None) -> list[str]:
    """Return what each ansible-playbook command prints, followed by `status N`.

    Ansible is loaded once for all of them.
    """
    env = {name: value for name, value in os.environ.items() if name != "ANSIBLE_CONFIG"} | dict(environment or {})
    with tempfile.TemporaryDirectory() as folder:
        command = [sys.executable, "-c", FORKED, json.dumps(commands), folder]
        subprocess.run(command, cwd=cwd, env=env, input=b"", capture_output=True, check=True)
        return [Path(folder, str(number)).read_text(encoding="utf-8") for number in range(len(commands))]


def unguarded(role: str, folder: Path) -> str:
    """A roles path with a copy of this role that lacks the guard, so that a test can apply it to this machine."""
    copy = shutil.copytree(ANSIBLE / "roles" / role, folder / "roles" / role, dirs_exist_ok=True)
    (copy / "meta" / "main.yml").unlink()
    return str(copy.parent)
