"""The training register: one JSON line per finished drill, stored with the runs."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.ownership import open_folder, without_links
from lab.core.settings import runs_root_folder
from lab.core.text import _
from lab.results.seal.runs import save_signed_drill_result_in_run
from lab.training.drills.state import from_bilingual_json, to_bilingual_json

PERSONAL_FIELDS = ("staff_number", "department", "instructor")


def drill_results_file_path() -> Path:
    """Return the path of the training register, the file that stores the result of each finished drill."""
    return runs_root_folder() / "drills" / "register.jsonl"


def store_drill_result(drill_result: Mapping[str, Any], file: Path) -> None:
    """Append a drill's result to the training register `file`, and store a signed copy with the run."""
    with open_folder(file.parent, create=True) as folder:
        folder.chmod(0o700)
    with open(file, "a", encoding="utf-8", opener=without_links) as lines:
        lines.write(to_bilingual_json(drill_result) + "\n")
    save_signed_drill_result_in_run(to_bilingual_json(drill_result))


def read_drill_results(trainee_name: str = "", staff_number: str = "") -> list[dict[str, Any]]:
    """Return the stored drill results of the trainee `trainee_name`, or of all trainees, oldest first.

    If `staff_number` is given, skip results that have a different, non-empty staff number. Raise
    BadInput if a line of the results file is invalid.
    """
    lines = drill_results_file_path().read_bytes().splitlines() if drill_results_file_path().exists() else []
    named = [
        entry
        for number, line in enumerate(lines, 1)
        if line and trainee_name in ("", (entry := _parse_entry(line, number))["who"])
    ]
    return [entry for entry in named if not staff_number or entry["staff_number"] in ("", staff_number)]


def best_scores_of_passed_drills(trainee_name: str, staff_number: str = "") -> dict[str, int]:
    """Map each drill that the person has passed to the best score."""
    by_score = sorted(read_drill_results(trainee_name, staff_number), key=lambda entry: entry["points"])
    return {entry["drill"]: entry["points"] for entry in by_score if entry["passed"]}


def complete_trainee_details(who: str, **known_details: str) -> dict[str, str]:
    """Return a trainee's name, staff number, department and instructor as a dict.

    A value that is not in `known_details` is copied from the trainee's most recent drill result.
    """
    last = (read_drill_results(who, known_details.get("staff_number", "")) or [{}])[-1]
    return {"who": who, **{name: known_details.get(name) or last.get(name, "") for name in PERSONAL_FIELDS}}


def _parse_entry(line: bytes, line_number: int) -> dict[str, Any]:
    try:
        entry = from_bilingual_json(line)
        return {**dict.fromkeys((*PERSONAL_FIELDS, "zone"), ""), **entry, "passed": entry["passed"]}
    except (ValueError, KeyError, TypeError):
        todo = _("Correct or delete that line")
        raise BadInput(
            _("The register is damaged"), where=f"{drill_results_file_path()}:{line_number}", todo=todo
        ) from None
