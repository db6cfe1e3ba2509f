"""The worker process that `checkouts.py` starts in each of the two commits.

It reads a JSON line for each rehearsal, and answers with JSON lines: `say`, `ready`, `run` (a stored run's
folder) or `error`. Every commit since 2.5.0 uses this protocol.
"""

import json
import sys
import threading
from contextlib import closing
from dataclasses import replace
from typing import Any

from lab.core.errors import BadInput, LabError
from lab.core.settings import LabSettings, make_settings
from lab.core.text import Language, _, local
from lab.core.timing import TimingProfile
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital, RehearsalBody
from lab.rehearsal.run.clients import Session
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import rehearse
from lab.verify.comparison.measurement import WITHOUT_FAULT
from lab.verify.replica.trial_replica import (
    make_scenario_without_fault,
    move_database,
    raise_cpu_priority,
    reduce_load,
    wait_for_enough_answers,
)
from lab.verify.selection.impact_table import find_rehearsals
from lab.verify.selection.own_servers import list_offered_rehearsals

_SENDING = threading.Lock()  # several threads report progress while a replica is built


def send_to_parent_process(**values: Any) -> None:
    """Send one JSON line to the parent process."""
    with _SENDING:
        print(json.dumps(values), file=ANSWERS, flush=True)


def send_progress(text: str) -> None:
    """Send a progress message to the parent process, in English and Chinese."""
    send_to_parent_process(say=text, zh=local(text, Language.ZH))


def _read_request(replica: SiteReplica, request: dict[str, Any]) -> tuple[Scenario, RehearsalBody]:
    """Return the settings and the test function of the run that the parent process asks for."""
    if "rate" in request:
        scenario = make_scenario_without_fault(replica.site, WITHOUT_FAULT, request["seed"], request["rate"])
        return scenario, wait_for_enough_answers
    label = [request["procedure"], request["trigger"], request["target"]]
    found = find_rehearsals([label], list_offered_rehearsals(replica.site))
    if not found:
        raise BadInput(_("No rehearsal matches"), where=" ".join(label))
    rehearsal = found[0] if request.get("runbook") else found[0].without_optional_runbook()
    if request.get("timing"):
        rehearsal = replace(rehearsal, timing=TimingProfile(request["timing"]))
    rehearsal = reduce_load(rehearsal, request["seed"])
    return rehearsal, rehearsal.call_test_function


def main() -> None:
    """Start a replica, and run each rehearsal that the parent process requests on standard input.

    When the input ends, remove the replica, unless the parent process has set the option `keep`.
    """
    options = json.loads(sys.stdin.readline())
    settings = make_settings(options["name"], engine=options["engine"], size=options["size"])
    if options["variables"]:
        settings = replace(settings, variables=options["variables"])
    if options.get("standby"):
        settings = replace(settings, standby=True, keep_standby=True)
    if options.get("settings"):
        settings = LabSettings(**options["settings"])
    replicas.down(SiteReplica(settings))  # an earlier comparison may have left a changed replica
    replica = SiteReplica(settings)
    try:
        replicas.up(replica, send_progress, new_data=True)
        raise_cpu_priority(replica)
        send_to_parent_process(ready=True)
        with closing(Session(reuse_clients=True)) as session:
            for line in sys.stdin:
                request = json.loads(line)
                move_database(replica, request.get("active_node", ""), session, send_progress)
                scenario, body = _read_request(replica, request)
                scenario = replace(scenario, load_share=request["load_share"])
                run = rehearse(Hospital(replica), scenario, body, send_progress, session)
                send_to_parent_process(run=str(run.path))
    finally:
        if not options["keep"]:
            replicas.down(replica)


if __name__ == "__main__":
    ANSWERS, sys.stdout = sys.stdout, sys.stderr
    try:
        main()
    except LabError as error:
        send_to_parent_process(error=error.format_one_line(), zh=error.format_one_line().zh)
