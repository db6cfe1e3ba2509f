"""The pages of an exercise. Each is rendered whole; its script fetches it again, and replaces the changed sections."""

from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from jinja2 import Environment, FileSystemLoader, StrictUndefined

from lab.core.text import _, local
from lab.rehearsal.runner import RunResult
from lab.results.run_data import load_run_data
from lab.training.dossier import exercise_results
from lab.training.dossier.words import department_display_name, role_card_instruction_text, split_row_into_cells
from lab.training.drills.words import format_minutes_seconds
from lab.training.exercises import role_cards
from lab.training.exercises.coordinator import ALLOWED_ACTIONS, ExerciseCoordinator
from lab.training.exercises.programme import ParticipantPosition
from lab.training.exercises.state import ExerciseStage
from lab.training.exercises.words import format_message
from lab.training.exercises.workplace import load_injects

FOLDER = Path(__file__).with_name("pages")


@dataclass
class PageRenderer:
    """The object that builds the exercise's HTML pages, in the language set in exercise.yml."""

    coordinator: ExerciseCoordinator
    _pages: Environment = field(init=False)
    _stored_keys: set[str] | None = None

    def __post_init__(self) -> None:
        language = self.coordinator.programme.language
        self._pages = Environment(
            loader=FileSystemLoader(FOLDER),
            autoescape=True,
            auto_reload=False,
            undefined=StrictUndefined,
            finalize=lambda value: local(value, language),
        )
        context: dict[str, Any] = {
            "coordinator": self.coordinator,
            "exercise": self.coordinator.exercise,
            "programme": self.coordinator.programme,
        }
        context |= {
            "results": exercise_results.build_result_tables,
            "feedback": exercise_results.build_feedback_table,
        }
        context |= {
            "lines": role_cards,
            "injects": load_injects(),
            "allowed": ALLOWED_ACTIONS,
            "told": exercise_results.describe_exercise_event,
        }
        self._pages.globals |= context | {
            "_": _,
            "w": format_message,
            "cells": split_row_into_cells,
            "state": self.status_text_for_participants,
        }
        self._pages.filters |= {
            "department": department_display_name,
            "line": role_card_instruction_text,
            "duration": format_minutes_seconds,
        }

    def render_participant_page(self, participant: ParticipantPosition) -> str:
        """Return the HTML of a participant's page, after assigning their next simulated patient if one is due.

        The caller must be running in the web server's event loop.
        """
        if desk := self.coordinator.desks.get(participant):
            desk.assign_next_patient_if_due()
        return self._pages.get_template(f"{participant.role}.html.j2").render(seat=participant, desk=desk)

    def render_result_page(self, participant: ParticipantPosition, result: RunResult) -> str:
        """Render the verdict and the losses, with the paper forms as the database holds them."""
        if self._stored_keys is None:
            self._stored_keys = exercise_results.list_stored_keys(load_run_data(result.path))
        page = self._pages.get_template("closed.html.j2")
        return page.render(seat=participant, verdict=result.verdict, stored_keys=self._stored_keys)

    def render_no_response_page(self) -> str:
        """Render the page shown when the hospital's application does not respond."""
        return self._pages.get_template("silent.html.j2").render()

    def status_text_for_participants(self) -> str:
        """Return the status text that all participants see, such as the declared emergency level.

        The text never mentions an injected fault, because participants must notice faults themselves.
        """
        exercise = self.coordinator.exercise
        if exercise.step in (
            ExerciseStage.GATHERING,
            ExerciseStage.DECLARED,
            ExerciseStage.RETURNING,
            ExerciseStage.BACK,
        ):
            return format_message(f"state.{exercise.step}")
        return format_message(f"state.{exercise.system}")
