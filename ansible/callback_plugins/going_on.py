"""When a procedure stops half-way: says which steps are done, which are not, and which command continues it."""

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
    """Follows the plays of one run."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "notification"
    CALLBACK_NAME = "going_on"

    def __init__(self) -> None:
        super().__init__()
        self._steps: list[Any] = []
        self._begun = 0  # how many of the steps
        self._under_way = False  # a run that the guard refuses never is, and cannot be continued

    def v2_playbook_on_start(self, playbook: Any) -> None:
        """Which steps were asked for. The end is told at the program's exit, since nothing else follows a Ctrl-C."""
        wanted, passed_over = set(CLIARGS["tags"]), set(CLIARGS["skip_tags"])
        plays = [play for play in playbook.get_plays() if play.tags and ALWAYS not in play.tags]
        self._steps = [p for p in plays if wanted & {"all", *p.tags} and not passed_over & set(p.tags)]
        if self._steps:
            atexit.register(self._tell, os.getpid())

    def v2_playbook_on_play_start(self, play: Any) -> None:
        names = [step.name for step in self._steps]
        if play.name in names:
            self._begun = names.index(play.name) + 1

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        self._under_way = True

    def v2_playbook_on_stats(self, stats: Any) -> None:
        self._under_way = bool(stats.failures or stats.dark)

    def _tell(self, process: int) -> None:
        if not self._under_way or os.getpid() != process:  # a worker's exit is not the end
            return
        done, left = self._steps[: max(self._begun - 1, 0)], self._steps[max(self._begun - 1, 0) :]
        lines = ["", "The procedure stopped before its first step; nothing was changed."]
        if self._begun:
            lines = ["", "The procedure stopped half-way."]
            lines += [f"  done       {step.name}" for step in done]
            lines += [f"  unfinished {left[0].name}", *(f"  to do      {step.name}" for step in left[1:])]
        lines += ["When the cause is fixed, continue with:", f"  {self._command(left)}"]
        self._display.display("\n".join(lines))

    def _command(self, left: list[Any]) -> str:
        """What was typed, with the steps that are left."""
        words = [os.path.basename(sys.argv[0]), *_without_tags(sys.argv[1:])]
        tags = ",".join(dict.fromkeys(step.tags[0] for step in left))
        complete = len(left) == len(self._steps) and "all" in CLIARGS["tags"]
        return shlex.join(words if complete else [*words, "--tags", tags])


def _without_tags(words: list[str]) -> list[str]:
    kept, skip = [], False
    for word in words:
        if not skip and word not in ("-t", "--tags") and not word.startswith("--tags="):
            kept.append(word)
        skip = not skip and word in ("-t", "--tags")
    return kept
