"""Run ansible-lint with one syntax check for all playbooks and roles.

ansible-lint starts `ansible-playbook --syntax-check` for each of them, which takes most of its time. If the combined
check fails, the separate ones run as usual, so errors are reported as usual. All other rules are unaffected.
"""

import json
import subprocess
from tempfile import NamedTemporaryFile
from typing import Any
from unittest.mock import patch

from ansiblelint.__main__ import _run_cli_entrypoint
from ansiblelint.runner import Runner

check_separately = Runner._map_syntax_check_workers


def check_together(runner: Runner, worker: Any, files: list[Any]) -> list[Any]:
    """Return the syntax errors of the given playbooks and roles."""
    playbooks = [file.abspath for file in files if file.kind == "playbook"]
    tasks = [{"import_role": {"name": str(file.abspath)}} for file in files if file.kind == "role"]
    with NamedTemporaryFile("w", suffix=".yml") as roles:
        print(json.dumps([{"hosts": "localhost", "tasks": [task]} for task in tasks]), file=roles, flush=True)
        command = ["ansible-playbook", "--syntax-check", *playbooks, roles.name]
        result = subprocess.run(command, input=b"", capture_output=True, env=runner.app.runtime.environ)
    return check_separately(runner, worker, files) if result.returncode else []


if __name__ == "__main__":
    with patch.object(Runner, "_map_syntax_check_workers", check_together):
        _run_cli_entrypoint()
