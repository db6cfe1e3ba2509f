"""The training register: the results of finished drills. Each is signed, and kept in the drill's sealed run."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from lab.core.errors import BadInput, RunDataIncomplete
from lab.core.ownership import read_file
from lab.core.settings import runs_root_folder
from lab.core.text import Say, _
from lab.results.records import Record
from lab.results.seal.runs import DRILL, save_signed_drill_result_in_run, verify_run_signature
from lab.training.drills.state import from_bilingual_json, to_bilingual_json
from lab.training.drills.words import unix_time_to_server_datetime

PERSONAL_FIELDS = ("staff_number", "department", "instructor")
OLD_REGISTER = "register.jsonl"  # of version 2.3 and earlier; it was not signed
LEFT_OUT = _("warning: left out of the training record: {} ({})")


@dataclass(frozen=True, kw_only=True)
class RegisterLine(Record):
    """What the training record takes from a line of register.jsonl. The first lines ever written lack `passed`."""

    who: str
    drill: str
    at: float
    points: int
    solved: bool
    passed: bool | None = None
    zone: str = ""
    staff_number: str = ""
    department: str = ""
    instructor: str = ""
    engine: str = "?"


def store_drill_result(drill_result: Mapping[str, Any]) -> bool:
    """Sign a drill's result, and store it in the folder that its key `run` names. Return whether that worked."""
    return save_signed_drill_result_in_run(to_bilingual_json(drill_result))


def read_drill_results(
    trainee_name: str = "", staff_number: str = "", warn: Say = lambda text: None
) -> list[dict[str, Any]]:
    """Return the drill results of the trainee `trainee_name`, or of all trainees, oldest first.

    If `staff_number` is given, skip results that have a different, non-empty staff number.
    A run that was changed, or has no trusted seal, is left out, and `warn` gets the reason.
    """
    folder = runs_root_folder() / "drills"
    entries = {}  # by the seal's hash, so that a copy of a run is no further attempt
    files = [*folder.glob(f"*/2*/{DRILL}"), *folder.glob(f"*/2*/{DRILL}.sig")]  # one of the two may have been deleted
    for run in sorted({file.parent for file in files}):
        seal = verify_run_signature(run, quick=True)
        if not seal.is_trusted():
            warn(LEFT_OUT.format(run, seal.status_line()))
            continue
        entry = dict.fromkeys((*PERSONAL_FIELDS, "zone"), "") | from_bilingual_json(read_file(run / DRILL))
        is_other_person = staff_number and entry["staff_number"] not in ("", staff_number)
        if trainee_name in ("", entry["who"]) and not is_other_person:
            entries[entry["seal"]] = entry
    return sorted(entries.values(), key=lambda entry: entry["at"])


def read_training_record(trainee_name: str, warn: Say) -> list[dict[str, Any]]:
    """Return the results of the sealed runs, then those that only register.jsonl holds, with the key `unconfirmed`.

    `trainee_name` is empty for all trainees. `warn` gets the reason for each run or line that is left out.
    """
    entries = read_drill_results(trainee_name, warn=warn)
    known = {(entry["who"], entry["drill"], entry["at"]) for entry in entries}
    for entry in _read_old_register(warn):
        attempt = (entry["who"], entry["drill"], entry["at"])
        if trainee_name in ("", entry["who"]) and attempt not in known:
            known.add(attempt)
            entries.append(entry)
    return entries


def _read_old_register(warn: Say) -> Iterator[dict[str, Any]]:
    path = runs_root_folder() / "drills" / OLD_REGISTER
    try:
        lines = read_file(path).splitlines() if path.exists() else []
    except (BadInput, OSError) as error:
        warn(LEFT_OUT.format(path, error))
        return
    for number, line in enumerate(lines, 1):
        try:
            if line.strip():
                yield _parse_register_line(line)
        except RunDataIncomplete, ValueError, TypeError, AttributeError, OverflowError, OSError, RecursionError:
            warn(LEFT_OUT.format(f"{path}:{number}", _("the line is damaged")))


def _parse_register_line(text: bytes) -> dict[str, Any]:
    line = RegisterLine.from_json(from_bilingual_json(text))
    unix_time_to_server_datetime(line.at, line.zone)  # raises if the record could not show the date
    passed = line.solved if line.passed is None else line.passed
    return {**line.other_keys, **vars(line), "passed": passed, "unconfirmed": True}


def best_scores_of_passed_drills(trainee_name: str, staff_number: str = "") -> dict[str, int]:
    """Map each drill that the person has passed to the best score."""
    by_score = sorted(read_drill_results(trainee_name, staff_number), key=lambda entry: entry["points"])
    return {entry["drill"]: entry["points"] for entry in by_score if entry["passed"]}


def parse_trainee_name(text: str) -> str:
    """Return a typed name without the spaces around it. Raise BadInput if it has no letter or digit."""
    if not any(map(str.isalnum, text)):
        raise BadInput(_("The trainee's name is empty"), todo=_("Type the name for the training record"))
    return text.strip()


def complete_trainee_details(who: str, **known_details: str) -> dict[str, str]:
    """Return a trainee's name, staff number, department and instructor as a dict.

    A value that is not in `known_details` is copied from the trainee's most recent drill result.
    """
    last = (read_drill_results(who, known_details.get("staff_number", "")) or [{}])[-1]
    return {"who": who, **{name: known_details.get(name) or last.get(name, "") for name in PERSONAL_FIELDS}}
