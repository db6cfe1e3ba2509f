"""The model of departures.yml: where a rehearsal does not follow the plan's text."""

from enum import StrEnum
from pathlib import Path

from pydantic import Field

from lab.core.errors import BadInput
from lab.core.suffixes import find_file
from lab.core.text import _
from lab.core.yamlfile import BilingualTextEntry, Seconds, read_and_validate_yaml


class DepartureKind(StrEnum):
    """How a rehearsal departs from the plan. An `omitted` entry applies only if no step was performed."""

    WAIT = "wait"
    ADDED = "added"
    CHANGED = "changed"
    OMITTED = "omitted"


class DepartureEntry(BilingualTextEntry):
    """What a rehearsal does differently in one step or procedure."""

    kind: DepartureKind
    wait_s: Seconds = Field(0, ge=0, description="The seconds that the step takes as written, if the plan gives them.")
    if_recorded: str = Field("", description="It applies only if the run's timeline has an entry of this kind.")
    sample_only: bool = Field(False, description="It applies only to the sample hospital.")


DeparturesFile = dict[str, tuple[DepartureEntry, ...]]


def read_departures(folder: Path, known_ids: set[str]) -> DeparturesFile:
    """Read the departures.yml of a plan's folder, if it has one. Raises BadInput for an invalid entry or id."""
    path = find_file(folder / "departures.yml")
    departures = read_and_validate_yaml(path, DeparturesFile) if path.is_file() else {}
    if unknown := departures.keys() - known_ids:
        what = _("{!r} is neither a clause nor a procedure").format(min(unknown))
        raise BadInput(what, where=str(path), todo=_("`lab plan list` names them"))
    return departures
