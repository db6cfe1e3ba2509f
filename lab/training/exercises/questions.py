"""The ten questions of `lab exercise new`."""

import datetime
import re
from collections.abc import Callable
from typing import Any

from lab.core.errors import BadInput
from lab.core.text import Language, _, local, reader_language
from lab.core.yamlfile import validate_as_type
from lab.plan.letterhead import hospital_name
from lab.site.site import Site
from lab.training.dossier.words import department_display_name, join_unique
from lab.training.exercises.programme import ExerciseConfig
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import load_department_app_interfaces

Prompt = Callable[[str, str, BadInput | None], str]  # question, default, what was wrong with the last answer -> answer
DEFAULT_LEAD_TIME = datetime.timedelta(days=14)
NUMERIC_ANSWERS = ("level", "desks", "observers")


def prompt_for_exercise_settings(site: Site, prompt: Prompt) -> ExerciseConfig:
    """Ask the user for an exercise's settings, and return the resulting configuration.

    Each question is repeated until the answer is valid. Raise BadInput if the site does not support
    exercises.
    """
    departments = list(load_department_app_interfaces(site))
    answers = {
        "hospital": local(hospital_name() or site.title),
        "date": str(datetime.date.today() + DEFAULT_LEAD_TIME),
        "place": local(_("Conference room")),
        "level": "1",
        "departments": local(_("all")),
        "desks": "1",
        "commander": local(_("Vice president")),
        "centre": local(_("Head of IT")),
        "observers": "2",
        "address": "127.0.0.1",
    }
    choices = (
        join_unique(f"{number} " + department_display_name(name) for number, name in enumerate(departments, 1)) + "\n"
    )
    for key, default in answers.items():
        question, wrong = (choices if key == "departments" else "") + format_message(f"ask.{key}"), None
        while True:
            answers[key] = prompt(question, default, wrong).strip()
            try:
                programme = _exercise_config_from_answers(answers, departments).require_departments_known_to_site(site)
                break
            except BadInput as error:
                wrong = error
    return programme


def _exercise_config_from_answers(answers: dict[str, str], departments: list[str]) -> ExerciseConfig:
    values: dict[str, Any] = {**answers, "language": reader_language()}
    values |= {key: int(answers[key]) for key in NUMERIC_ANSWERS if answers[key].isdecimal()}
    names = {str(number): name for number, name in enumerate(departments, 1)}
    names |= {local(department_display_name(name), language): name for name in departments for language in Language}
    chosen = [choice.strip() for choice in re.split("[,，、]", answers["departments"]) if choice.strip()]
    everybody = answers["departments"] in (_("all").en, _("all").zh)
    desks = values.pop("desks")
    values["departments"] = {names.get(choice, choice): desks for choice in (departments if everybody else chosen)}
    return validate_as_type(ExerciseConfig, values)
