"""What only the hospital knows, from its `forms/details.yml`. All of it may be left out, and then stays blank."""

from pathlib import Path
from typing import Literal

from lab.core.suffixes import find_file
from lab.core.yamlfile import StrictYamlModel, read_and_validate_yaml

DETAILS = "details.yml"
Group = Literal[
    "management",
    "command",
    "planning",
    "supervision",
    "advisers",
    "execution",
    "support",
    "evaluation",
    "technical",
    "observers",
]


class Participant(StrictYamlModel):
    """A person who takes part, in one of the groups of GB/T 38645-2020, table A.2."""

    name: str
    department: str = ""
    group: Group = "execution"


class CorrectiveAction(StrictYamlModel):
    """An action to fix a problem found in an exercise, with the responsible person and the deadline."""

    action: str = ""
    who: str = ""
    until: str = ""


class HospitalFormDetails(StrictYamlModel):
    """The information that a hospital provides for the audit forms, such as its name and participants.

    `actions` maps the number of each problem found in the exercise to the planned corrective action.
    """

    hospital: str = ""
    department: str = ""
    place: str = ""
    plan_version: str = ""
    people: list[Participant] = []
    actions: dict[str, CorrectiveAction] = {}


def read_hospital_form_details(forms_folder: Path) -> HospitalFormDetails:
    """Read details.yml, or return empty details if it is missing. Raise BadInput if it is invalid."""
    path = find_file(forms_folder / DETAILS)
    return read_and_validate_yaml(path, HospitalFormDetails) if path.exists() else HospitalFormDetails()
