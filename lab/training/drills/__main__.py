"""A drill's background process: `python -m lab.training.drills LAB`. Its arguments must not reveal the fault."""

import os
import sys

from lab.core.errors import LabError
from lab.core.settings import load_lab_settings
from lab.provision.hospital import SiteReplica
from lab.results.store import ensure_private_runs_folder
from lab.training.drills import register
from lab.training.drills.drill import get_drill_by_name
from lab.training.drills.session import DrillSession
from lab.training.drills.state import DrillState

REGISTER_FIELDS = ("who", *register.PERSONAL_FIELDS, "drill", "began", "zone", "names")


def main() -> int:
    """Run the drill and store its result. Return the exit status: 0 finished, 2 error."""
    settings = load_lab_settings(sys.argv[1])
    drill_state = DrillState.for_lab(settings)
    # apart from rehearsals, whose times are compared
    os.environ["LAB_RUNS"] = str(ensure_private_runs_folder() / "drills")
    try:
        drill = get_drill_by_name(drill_state.read_drill_json()["drill"])
        session = DrillSession(SiteReplica(settings), drill, drill_state)
        result = session.run(lambda text: print(text, flush=True))
    except LabError as error:
        drill_state.update_drill_json(problem=error.format_one_line())
        return error.exit_status
    facts = drill_state.read_drill_json()
    if facts["who"] and not result["void"]:  # a selftest has no trainee
        result["recorded"] = register.store_drill_result({**{name: facts[name] for name in REGISTER_FIELDS}, **result})
    drill_state.update_drill_json(result=result)
    return 0


if __name__ == "__main__":
    sys.exit(main())
