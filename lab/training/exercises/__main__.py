"""The process that keeps an exercise going: `python -m lab.training.exercises LAB`. SIGTERM closes it in good order."""

from __future__ import annotations

import os
import signal
import sys
from pathlib import Path

from lab.core.errors import LabError
from lab.core.settings import load
from lab.core.text import VARIABLE
from lab.replica.provision import Lab
from lab.training.drills.state import Room
from lab.training.exercises.folder import Folder
from lab.training.exercises.launcher import room_of
from lab.training.exercises.session import ExerciseSession


def main() -> int:
    """Exit status: 0 its run is stored, 2 it is not."""
    lab = Lab(load(sys.argv[1]))
    own = room_of(lab.settings)
    facts = own.facts()
    os.environ[VARIABLE] = facts["lang"]

    def say(text: str) -> None:
        print(text, flush=True)
        own.note(doing=text)

    try:
        folder = Folder.read(Path(facts["folder"]), lab.hospital.site)
        drill, room = folder.programme.trouble, Room.of(lab.settings)
        session = ExerciseSession(lab, drill, room, folder=folder, own=own, trial=facts["trial"])
        signal.signal(signal.SIGTERM, lambda *_: session.over.set())
        done = session.hold(say)
    except LabError as error:
        own.note(problem=error.line())
        return error.exit_status
    own.note(result=str(done.path), problem=str(done.error or ""))
    return 0


if __name__ == "__main__":
    sys.exit(main())
