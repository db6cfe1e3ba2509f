"""Rehearses for `checkouts.py`, which runs this file of each of the two commits.

It reads a line of JSON for each rehearsal, and answers with lines of JSON: `say`, `ready`, `run` (a stored run's
folder), `error`, or `cue`, after which it waits for a line. Older commits speak the same, so these words must not
change; one that has no `cue` is rehearsed first, and the other one after it.
"""

from __future__ import annotations

import json
import sys
from contextlib import closing
from dataclasses import replace
from typing import Any

from lab.core.errors import LabError
from lab.core.settings import make_settings
from lab.core.text import Language, local
from lab.rehearsal.runner import rehearse
from lab.rehearsal.suites.session import rehearsal
from lab.rehearsal.workload_session import WorkloadSession
from lab.replica.provision import Lab
from lab.verify.sides import for_a_pair


def answer(**values: Any) -> None:
    """One line, for the caller."""
    print(json.dumps(values), file=ANSWERS, flush=True)


def say(text: str) -> None:
    """What is going on."""
    answer(say=text, zh=local(text, Language.ZH))


def cue() -> None:
    """Wait for the other side."""
    answer(cue=True)
    sys.stdin.readline()


def main() -> None:
    """Bring the replica up, rehearse what is asked for, and remove the replica at the end of the input."""
    wanted = json.loads(sys.stdin.readline())
    settings = make_settings(wanted["name"], engine=wanted["engine"], size=wanted["size"])
    if wanted["variables"]:
        settings = replace(settings, variables=wanted["variables"])
    lab = Lab(settings)
    try:
        lab.up(say, new_data=True)
        answer(ready=True)
        with closing(WorkloadSession(all_day=True)) as hours:
            for line in sys.stdin:
                order = json.loads(line)
                one = rehearsal(order["procedure"], order["trigger"], order["target"]).without_steps()
                one = replace(for_a_pair(one, order["seed"]), cue=cue) if "seed" in order else one
                answer(run=str(rehearse(lab, one, one.story, say, hours).path))
    finally:
        if not wanted["keep"]:
            lab.down()


if __name__ == "__main__":
    ANSWERS, sys.stdout = sys.stdout, sys.stderr
    try:
        main()
    except LabError as error:
        answer(error=error.line(), zh=error.line().zh)
