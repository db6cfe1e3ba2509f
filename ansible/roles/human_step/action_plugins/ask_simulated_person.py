"""Ask a simulated person to do a step, through files in a folder. `lab/rehearsal/run/people.py` answers.

As an action plugin, this takes one task and starts no program. The default suite has over seventy such steps.
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from ansible.plugins.action import ActionBase

from lab.core.errors import TimedOut
from lab.core.wait import wait_until


class ActionModule(ActionBase):  # type: ignore[misc]
    """The class that Ansible runs for the task."""

    def run(self, tmp: object = None, task_vars: object = None) -> dict[str, Any]:
        """Write the request, wait up to `timeout` seconds for the answer, and fail unless the step was done."""
        arguments = self._task.args
        clause = arguments["clause"]
        request = {"clause": clause, "who": arguments["who"], "what": arguments["what"]}
        Path(arguments["desk"], f"{clause}.ask.json").write_text(json.dumps(request))
        answer_file = Path(arguments["desk"], f"{clause}.done.json")
        try:
            wait_until(answer_file.exists, float(arguments["timeout"]), f"the answer to {clause}", interval=0.02)
        except TimedOut as error:
            return {"failed": True, "msg": error.format_one_line()}
        answer = json.loads(answer_file.read_text(encoding="utf-8"))
        if answer["status"] != "ok":
            return {"failed": True, "msg": f"{clause} was not done: {answer['said']}"}
        return {"changed": False}
