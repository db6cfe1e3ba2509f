"""An exercise's background process: `python -m lab.training.exercises LAB`. SIGTERM closes it cleanly."""

import os
import signal
import sys
from pathlib import Path

from lab.core.errors import LabError
from lab.core.settings import load_lab_settings
from lab.core.text import VARIABLE
from lab.provision.hospital import SiteReplica
from lab.training.drills.state import DrillState
from lab.training.exercises.folder import ExerciseFolder
from lab.training.exercises.launcher import exercise_process_state
from lab.training.exercises.session import ExerciseSession


def main() -> int:
    """Run the exercise. Return the exit status: 0 if its run was stored, else 2."""
    replica = SiteReplica(load_lab_settings(sys.argv[1]))
    state = exercise_process_state(replica.settings)
    facts = state.read_drill_json()
    os.environ[VARIABLE] = facts["lang"]

    def say(text: str) -> None:
        print(text, flush=True)
        state.update_drill_json(doing=text)

    try:
        folder = ExerciseFolder.read(Path(facts["folder"]), replica.site)
        drill, drill_state = folder.programme.drill_to_solve, DrillState.for_lab(replica.settings)
        session = ExerciseSession(replica, drill, drill_state, folder=folder, own=state, trial=facts["trial"])
        signal.signal(signal.SIGTERM, lambda *_: session.over.set())
        rehearsed = session.run_exercise_and_sign_records(say)
    except LabError as error:
        state.update_drill_json(problem=error.format_one_line())
        return error.exit_status
    state.update_drill_json(result=str(rehearsed.path), problem=str(rehearsed.error or ""))
    return 0


if __name__ == "__main__":
    sys.exit(main())
