"""An Ansible callback that lists the finished steps of a stopped procedure, and the command to continue it."""

from __future__ import annotations

import atexit
import os
import shlex
import sys
from typing import Any

from ansible.context import CLIARGS
from ansible.plugins.callback import CallbackBase

DOCUMENTATION = """
name: going_on
type: notification
short_description: What a procedure that stopped half-way has done, and how to continue it
description:
  - A playbook is a procedure if its plays have tags of their own; the first tag of a play is the name of its step.
  - After Ctrl-C it says the same as after a failed step.
"""
ALWAYS = "always"


class CallbackModule(CallbackBase):  # type: ignore[misc]
    """A callback that tracks which steps of a procedure have started."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "going_on"

    def __init__(self) -> None:
        super().__init__()
        self._steps: list[Any] = []
        self._started_steps = 0
        self._unfinished = False  # stays False if the guard refuses the run, which cannot be continued

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Record the selected steps, and register the summary with `atexit`, since no callback runs after Ctrl-C."""
        wanted, skipped = set(CLIARGS["tags"]), set(CLIARGS["skip_tags"])
        plays = [play for play in playbook.get_plays() if play.tags and ALWAYS not in play.tags]
        self._steps = [p for p in plays if wanted & {"all", *p.tags} and not skipped & set(p.tags)]
        if self._steps:
            atexit.register(self._print_summary, os.getpid())

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Record which step has started."""
        names = [step.name for step in self._steps]
        if play.name in names:
            self._started_steps = names.index(play.name) + 1

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Record that a task has started, so the procedure may be left half done."""
        self._unfinished = True

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Record whether any host failed or was unreachable."""
        self._unfinished = bool(stats.failures or stats.dark)

    def _print_summary(self, main_pid: int) -> None:
        if not self._unfinished or os.getpid() != main_pid:  # a worker's exit is not the end
            return
        finished, remaining = (
            self._steps[: max(self._started_steps - 1, 0)],
            self._steps[max(self._started_steps - 1, 0) :],
        )
        lines = ["", "The procedure stopped before its first step; nothing was changed."]
        if self._started_steps:
            lines = ["", "The procedure stopped half-way."]
            lines += [f"  done       {step.name}" for step in finished]
            lines += [f"  unfinished {remaining[0].name}", *(f"  to do      {step.name}" for step in remaining[1:])]
        lines += ["When the cause is fixed, continue with:", f"  {self._command(remaining)}"]
        self._display.display("\n".join(lines))

    def _command(self, remaining: list[Any]) -> str:
        """Return the original command line, limited to the remaining steps."""
        arguments = [os.path.basename(sys.argv[0]), *_without_tags(sys.argv[1:])]
        tags = ",".join(dict.fromkeys(step.tags[0] for step in remaining))
        complete = len(remaining) == len(self._steps) and "all" in CLIARGS["tags"]
        return shlex.join(arguments if complete else [*arguments, "--tags", tags])


def _without_tags(arguments: list[str]) -> list[str]:
    kept, skip = [], False
    for argument in arguments:
        if not skip and argument not in ("-t", "--tags") and not argument.startswith("--tags="):
            kept.append(argument)
        skip = not skip and argument in ("-t", "--tags")
    return kept
