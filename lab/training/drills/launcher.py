"""Start a drill's background process, and wait for its result."""

import shutil
import subprocess
import sys
from collections.abc import Mapping
from typing import Any

from lab.core.errors import LabBusy
from lab.core.settings import PROJECT
from lab.core.text import Language, Say, _
from lab.core.wait import wait_until
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.training.drills.drill import Drill
from lab.training.drills.state import MODULE, REPLY, DrillState

# seconds; far beyond what they take, and not waited for when the drill's process has ended
START_TIMEOUT_S = FINISH_TIMEOUT_S = 1800.0


def start_drill_in_background(
    replica: SiteReplica,
    drill: Drill,
    trainee: Mapping[str, str],
    language: Language,
    say: Say,
    *,
    announced: bool = True,
) -> float:
    """Start a drill in a background process, and return the Unix time at which the fault was injected.

    The lab is started first if it is down. `trainee` holds the trainee's name and personal details.
    If `announced` is false, the trainee gets no incident report. Raise LabBusy if a drill is running.
    """
    drill_state = DrillState.for_lab(replica.settings)
    if drill_state.is_process_active():
        todo = _("`lab drill` shows it, and `lab drill stop` ends it")
        raise LabBusy(_("A drill is under way"), where=drill_state.read_drill_json()["who"], todo=todo)
    replica.reload_standby_setting()
    replicas.up(replica, say)
    if drill.needs_second_site and not replica.settings.standby:
        replicas.add_second_site(replica, say)  # here, so that the trainee sees the progress
    shutil.rmtree(drill_state.folder, ignore_errors=True)
    drill_state.update_drill_json(
        drill=drill.id, lang=language, zone=server_utc_offset(replica), announced=announced, **trainee
    )
    say(_("the patients are coming in; the drill begins in a moment"))
    start_detached_process(drill_state, MODULE, replica.settings.name)
    began = float(drill_state.wait_for_drill_json_key("began", START_TIMEOUT_S))
    replica.reload_standby_setting()  # a drill that does not need that site removes it
    return began


def server_utc_offset(replica: SiteReplica) -> str:
    """Return the servers' UTC offset, such as `+0800`."""
    return replica.exec(replica.topology.group("dbservers")[0].name, ["date", "+%z"]).stdout.strip()


def start_detached_process(drill_state: DrillState, module: str, lab_name: str) -> None:
    """Run a module as a detached process, and record its pid in `drill_state`."""
    with drill_state.log_file.open("ab") as log:
        process = subprocess.Popen(
            [sys.executable, "-m", module, lab_name],
            stdin=subprocess.DEVNULL,
            stdout=log,
            stderr=log,
            start_new_session=True,
            cwd=PROJECT,
        )
    drill_state.update_drill_json(pid=process.pid)
    # A process that has just been started has no command line yet, by which it is known.
    wait_until(lambda: drill_state.is_process_active() or process.poll() is not None, START_TIMEOUT_S, REPLY)


def wait_for_drill_result(drill_state: DrillState) -> dict[str, Any]:
    """Wait until the drill is cleaned up and scored, and return its result. Raise TimedOut or StepFailed."""
    return dict(drill_state.wait_for_drill_json_key("result", FINISH_TIMEOUT_S))
