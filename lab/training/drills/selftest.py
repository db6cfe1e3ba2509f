"""A drill's self-test: its solution must get the full score, and its wrong actions must not solve it."""

import os
import subprocess
import sys
from collections.abc import Mapping
from functools import partial
from pathlib import Path

from lab.core.errors import LabError, StepFailed
from lab.core.installation import adapt_playbook_command
from lab.core.settings import WORKING_FOLDER
from lab.core.text import VARIABLE, Language, Say, _
from lab.core.wait import deliberate_sleep, wait_until
from lab.plan.catalogue import read_emergency_plan
from lab.provision.hospital import SiteReplica
from lab.training.drills.drill import Drill, TraineeAction
from lab.training.drills.launcher import start_drill_in_background, wait_for_drill_result
from lab.training.drills.score import FULL_SCORE
from lab.training.drills.state import DrillState
from lab.training.drills.steps import (
    build_host_aliases,
    replace_host_aliases,
    resolve_host_names,
    split_and_resolve_aliases,
)
from lab.training.drills.words import describe_remaining_problems

TIMEOUT_S = 600.0
CLUSTER_REACTION_S = 8.0  # seconds: a cluster needs a moment to react to a wrong command


def try_wrong_actions_then_solution(replica: SiteReplica, drill: Drill, say: Say, *more_drills: Drill) -> list[str]:
    """Test a drill by running its wrong actions and then its solution. Return the problems found.

    The wrong actions must not solve the drill, and the solution must get the full score. The drills in
    `more_drills` are tested afterwards in the same session. Each of them must have only one fault.
    """
    drill_state, problems = DrillState.for_lab(replica.settings), list[str]()
    start_drill_in_background(replica, drill, {"who": ""}, Language.EN, say)
    try:
        for current in (drill, *more_drills):
            names = (
                drill_state.read_drill_json()["names"]
                if current is drill
                else build_host_aliases(
                    drill_state.send_request("add", **current.faults_with_targets[0]._asdict()), replica
                )
            )
            if not _try_mistakes_then_solution(
                replica, drill_state, current, names, "done" if current is (drill, *more_drills)[-1] else "check"
            ):
                problems.append(_("the wrong way of {} counts as a solution").format(current.id))
    except BaseException as error:  # also Ctrl-C: the drill's own process would go on, and keep the replica locked
        drill_state.send_request("stop")
        wait_for_drill_result(drill_state)
        if not isinstance(error, LabError):
            raise
        return [*problems, error.format_one_line()]
    result = wait_for_drill_result(drill_state)
    if result["points"] < FULL_SCORE:
        why = result["harm"] or result["missed"] + result["early"] or result["costs"]
        why = why or result["stops"] or f"{result['standstill_s']} s"
        problems.append(_("the solution gets {} points: {}").format(result["points"], why))
    return problems


def _try_mistakes_then_solution(
    replica: SiteReplica, drill_state: DrillState, drill: Drill, host_by_alias: Mapping[str, str], final_request: str
) -> bool:
    """Perform the drill's example wrong actions, then perform its solution and wait until it is solved.

    Return True if the drill was still unsolved after the wrong actions, as it should be.
    """
    for act in drill.wrong:
        perform_trainee_action(replica, drill_state, act, host_by_alias)
    deliberate_sleep(CLUSTER_REACTION_S if read_emergency_plan().traits(drill.procedure).cluster_reacts else 0)
    refused = not drill_state.send_request("check")["solved"]
    for act in drill.solution:
        perform_trainee_action(replica, drill_state, act, host_by_alias)
    what = _("the solution of {} to show").format(drill.id)
    wait_until(
        lambda: drill_state.send_request(final_request)["solved"],
        TIMEOUT_S,
        what,
        interval=1,
        context=lambda: str(describe_remaining_problems(drill_state.send_request("check"))),
    )
    return refused


def perform_trainee_action(
    replica: SiteReplica, drill_state: DrillState, action: TraineeAction, host_by_alias: Mapping[str, str]
) -> None:
    """Simulate one action of a trainee, such as running a command or switching a server on.

    `host_by_alias` maps the server aliases in the drill's file to host names.
    """
    if action.call:
        host, part = split_and_resolve_aliases(action.call, host_by_alias)
        drill_state.send_request("call", host=host, part=part)
        wait_until(lambda: _are_repair_visits_finished(drill_state), TIMEOUT_S, _("the engineer to leave"))
    elif action.power:
        *hosts, state = split_and_resolve_aliases(action.power, host_by_alias)
        drill_state.send_request("power", hosts=hosts, on=state == "on")
    elif action.tell:
        whom, message = split_and_resolve_aliases(action.tell, host_by_alias)
        drill_state.send_request("tell", whom=whom, message=message)
    elif action.run:
        _run_shell_command(replica, replace_host_aliases(action.run, host_by_alias))
    for host in resolve_host_names(action.at, host_by_alias, replica):
        script = replace_host_aliases(action.do or action.until, host_by_alias)
        typed = partial(replica.exec, host, ["bash", "-c", script], timeout=180)
        wait_until(typed, TIMEOUT_S, action.until, interval=1) if action.until else typed(check=False)


def _are_repair_visits_finished(drill_state: DrillState) -> bool:
    kinds = [event.kind for event in drill_state.events()]
    return kinds.count("engineer") == kinds.count("repaired") + kinds.count("wasted")


def _run_shell_command(replica: SiteReplica, command: str) -> None:
    path = f"{Path(sys.executable).parent}:{os.environ['PATH']}"
    environment = {**os.environ, "PATH": path, "LAB_NAME": replica.settings.name, VARIABLE: Language.EN}
    argv = ["bash", "-ec", adapt_playbook_command(command).replace(".lab/hospital", str(replica.settings.state))]
    process = subprocess.run(
        argv, cwd=WORKING_FOLDER, env=environment, input="", capture_output=True, text=True, timeout=TIMEOUT_S
    )
    if process.returncode:
        raise StepFailed(_("`{}` failed").format(command), where=(process.stdout + process.stderr)[-600:])
