"""Start and stop an exercise's background process."""

from __future__ import annotations

import os
import shutil
import signal
from contextlib import suppress
from pathlib import Path

from lab.core.errors import LabBusy, LabNotRunning, StepFailed
from lab.core.settings import LabSettings
from lab.core.text import Say, Text
from lab.core.wait import wait_until
from lab.replica.provision import Lab
from lab.training.drills.launcher import CLOSING, OPENING, launch
from lab.training.drills.state import EXERCISE_MODULE, REPLY, Room
from lab.training.exercises.folder import Folder
from lab.training.exercises.server import door


def room_of(settings: LabSettings) -> Room:
    """Return the state in which the process stores `doing`, `began`, `run`, `ended`, `result` and `problem`."""
    return Room(settings.state / "exercise")


def open_exercise(lab: Lab, folder: Folder, say: Say, *, trial: bool = False) -> None:
    """Start the lab if it is down, and return when the pages are served. Ctrl-C closes it again. Raises LabError."""
    room = room_of(lab.settings)
    if room.under_way() or Room.of(lab.settings).under_way():
        todo = Text(
            "`lab exercise close` or `lab drill stop` ends it", "可用 `lab exercise close` 或 `lab drill stop` 结束"
        )
        raise LabBusy(Text("An exercise or a drill is under way", "已有演练正在进行"), todo=todo)
    if not trial:
        door(folder).close()
        folder.certificate()
    lab.up(say)
    shutil.rmtree(room.folder, ignore_errors=True)
    room.note(folder=str(folder.path), lang=folder.programme.language, trial=trial)
    launch(room, EXERCISE_MODULE, lab.settings.name)
    _follow(room, "began", OPENING, say)


def await_run(room: Room, say: Say) -> Path:
    """Wait for the exercise to end, and return its run's folder. Ctrl-C closes the exercise."""
    _follow(room, "result", 2 * CLOSING, say)
    return Path(room.facts()["result"])


def close_exercise(room: Room, say: Say) -> Path:
    """End the exercise now, and return its run's folder. This is idempotent."""
    if not room.facts():
        todo = Text("Run `lab exercise open`", "请运行 `lab exercise open`")
        raise LabNotRunning(Text("No exercise was opened", "还没有开始过演练"), todo=todo)
    _ask_to_close(room)
    return await_run(room, say)


def _ask_to_close(room: Room) -> None:
    if room.under_way():
        with suppress(ProcessLookupError):
            os.kill(room.facts()["pid"], signal.SIGTERM)


def _follow(room: Room, fact: str, seconds: float, say: Say) -> None:
    last_progress = room.facts().get("doing")

    def noted() -> bool:
        nonlocal last_progress
        alive, facts = room.under_way(), room.facts()
        if facts.get("doing") != last_progress:
            say(last_progress := facts["doing"])
        return fact in facts or not alive

    try:
        wait_until(noted, seconds, REPLY, interval=0.5)
    except KeyboardInterrupt:
        _ask_to_close(room)
        raise
    if fact not in (facts := room.facts()):
        todo = Text(
            "See {}; `lab exercise open` starts anew, with the same cards",
            "请查看 {}；运行 `lab exercise open` 可重新开始，岗位卡仍然有效",
        )
        what = Text("The exercise ended unexpectedly", "演练意外中止")
        raise StepFailed(what, where=facts.get("problem", ""), todo=todo.format(room.log))
