"""Start and stop an exercise's background process."""

import os
import shutil
import signal
from contextlib import suppress
from pathlib import Path

from lab.core.errors import LabBusy, LabNotRunning, StepFailed
from lab.core.settings import LabSettings
from lab.core.text import Say, _
from lab.core.wait import wait_until
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.training.drills.launcher import FINISH_TIMEOUT_S, START_TIMEOUT_S, start_detached_process
from lab.training.drills.state import EXERCISE_MODULE, REPLY, DrillState
from lab.training.exercises.folder import ExerciseFolder
from lab.training.exercises.server import bind_web_server_socket


def exercise_process_state(settings: LabSettings) -> DrillState:
    """Return the state store that the exercise's background process shares with the `lab` commands.

    The process records its progress, start and end times, run folder and any error there.
    """
    return DrillState(settings.state / "exercise")


def start_exercise_in_background(
    replica: SiteReplica, folder: ExerciseFolder, say: Say, *, trial: bool = False
) -> None:
    """Start an exercise in a background process, and wait until it is ready for the participants.

    The lab is started first if it is down. Ctrl-C during the wait stops the exercise. With `trial`, the
    participants are simulated. Raise LabError on failure.
    """
    drill_state = exercise_process_state(replica.settings)
    if drill_state.is_process_active() or DrillState.for_lab(replica.settings).is_process_active():
        todo = _("`lab exercise close` or `lab drill stop` ends it")
        raise LabBusy(_("An exercise or a drill is under way"), todo=todo)
    if not trial:
        bind_web_server_socket(folder).close()
        folder.certificate()
    replicas.up(replica, say)
    shutil.rmtree(drill_state.folder, ignore_errors=True)
    drill_state.update_drill_json(folder=str(folder.path), lang=folder.programme.language, trial=trial)
    start_detached_process(drill_state, EXERCISE_MODULE, replica.settings.name)
    _wait_and_show_progress(drill_state, "began", START_TIMEOUT_S, say)


def wait_for_exercise_end(drill_state: DrillState, say: Say) -> Path:
    """Wait for the exercise to end, and return its run's folder. Ctrl-C closes the exercise."""
    _wait_and_show_progress(drill_state, "result", 2 * FINISH_TIMEOUT_S, say)
    return Path(drill_state.read_drill_json()["result"])


def stop_exercise_and_wait(drill_state: DrillState, say: Say) -> Path:
    """Stop the exercise, wait until it has ended, and return the folder with its results.

    It is safe to call this function after the exercise has ended. Raise LabNotRunning if no exercise was
    started.
    """
    if not drill_state.read_drill_json():
        todo = _("Run `lab exercise open`")
        raise LabNotRunning(_("No exercise was opened"), todo=todo)
    _send_stop_signal(drill_state)
    return wait_for_exercise_end(drill_state, say)


def _send_stop_signal(drill_state: DrillState) -> None:
    if drill_state.is_process_active():
        with suppress(ProcessLookupError):
            os.kill(drill_state.read_drill_json()["pid"], signal.SIGTERM)


def _wait_and_show_progress(drill_state: DrillState, awaited_key: str, seconds: float, say: Say) -> None:
    last_progress = drill_state.read_drill_json().get("doing")

    def noted() -> bool:
        nonlocal last_progress
        alive, facts = drill_state.is_process_active(), drill_state.read_drill_json()
        if facts.get("doing") != last_progress:
            say(last_progress := facts["doing"])
        return awaited_key in facts or not alive

    try:
        wait_until(noted, seconds, REPLY, interval=0.5)
    except KeyboardInterrupt:
        _send_stop_signal(drill_state)
        raise
    if awaited_key not in (facts := drill_state.read_drill_json()):
        todo = _("See {}; `lab exercise open` starts anew, with the same cards")
        what = _("The exercise ended unexpectedly")
        raise StepFailed(what, where=facts.get("problem", ""), todo=todo.format(drill_state.log_file))
