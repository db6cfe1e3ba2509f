"""`lab exercise try`: simulated people take every seat, and do what the pages would ask of them."""

import asyncio
import random
import threading
import uuid
from collections.abc import Callable
from dataclasses import dataclass

from lab.core.text import local
from lab.core.wait import deliberate_sleep_async, wait_until_async
from lab.results.analysis.exercise_timeline import REPAIR
from lab.results.timeline import Kind
from lab.training.exercises.coordinator import ExerciseCoordinator
from lab.training.exercises.desk import ParticipantServiceDesk
from lab.training.exercises.programme import CENTRE, ParticipantPosition, ParticipantRole
from lab.training.exercises.state import ExerciseStage, SystemInUse
from lab.training.exercises.words import format_message

THINK_TIME_S = 4.0  # seconds for each thing that a simulated person does, on average
FORMS_PER_DESK = 2  # that each desk writes
TIMEOUT_S = 600.0


@dataclass
class SimulatedParticipants:
    """A simulation of all participants, used to try an exercise without real people.

    Attributes:
        run_recovery_steps: A function that performs the IT department's recovery steps. It blocks until they are done,
            and may raise LabError.
    """

    coordinator: ExerciseCoordinator
    run_recovery_steps: Callable[[], None]

    async def simulate_exercise(self, stop_event: threading.Event) -> None:
        """Run the exercise with simulated participants, until it ends or `stop_event` is set."""
        tasks = [
            asyncio.create_task(coroutine)
            for coroutine in (
                self._simulate_leaders_and_it_staff(),
                *map(self._simulate_desk_staff, self.coordinator.desks.values()),
            )
        ]
        while not stop_event.is_set() and not any(task.done() for task in tasks):
            await deliberate_sleep_async(0.1)
        for task in tasks:
            task.result() if task.done() else task.cancel()

    async def _simulate_leaders_and_it_staff(self) -> None:
        """Simulate the actions of the instructor, the IT staff and the managers during a whole exercise.

        Start the exercise, trigger and handle each fault, and declare the end of the emergency. Then wait
        until normal work has resumed and all paper forms are entered into the system.
        """
        exercise, desks = self.coordinator.exercise, self.coordinator.desks.values()
        exercise.begin()
        await self._wait_until(lambda: all(desk.served for desk in desks), "served")
        while outage := exercise.action_required_for_next_fault:
            exercise.reschedule_next_fault_to_now()
            await self._respond_to_outage(outage)
        await self._declare_emergency_level(3)
        await self._wait_until(
            lambda: exercise.step is ExerciseStage.BACK and self._has_every_desk_served_a_patient(), "back"
        )
        await self._wait_until(lambda: not exercise.timeline.reconcile_paper_forms().missing, "entered")

    async def _respond_to_outage(self, required_response: str) -> None:
        exercise = self.coordinator.exercise
        # Some troubles of level 3 reach no desk.
        noticed = Kind.OUTAGE if required_response == REPAIR else Kind.REPORTED
        await self._wait_until(lambda: exercise.timeline.marks_of_change(noticed, required_response), "reported")
        await self._sleep_for_think_time()
        exercise.record_it_assessment(
            ParticipantPosition(ParticipantRole.CENTRE, CENTRE), local(format_message("trial.said"))
        )
        if required_response != REPAIR:
            await self._declare_emergency_level(int(required_response[-1]))
        if exercise.system is not SystemInUse.PAPER:
            await asyncio.to_thread(self.run_recovery_steps)
        await self._wait_until(self._has_every_desk_served_a_patient, "served")

    async def _declare_emergency_level(self, level: int) -> None:
        await self._sleep_for_think_time()
        reason = local(format_message("trial.said"))
        self.coordinator.exercise.declare_emergency_level(
            ParticipantPosition(ParticipantRole.COMMAND, ParticipantRole.COMMAND),
            level,
            self.coordinator.programme.commander,
            reason,
        )

    def _has_every_desk_served_a_patient(self) -> bool:
        exercise = self.coordinator.exercise
        working = (desk for desk in self.coordinator.desks.values() if desk.system_in_use is not SystemInUse.NONE)
        return all(exercise.has_timeline_mark(Kind.SERVED, desk.seat, exercise.change) for desk in working)

    async def _simulate_desk_staff(self, desk: ParticipantServiceDesk) -> None:
        exercise, forms, key = self.coordinator.exercise, list[str](), ""
        self.coordinator.record_participant_joined(desk.seat)
        while True:
            desk.assign_next_patient_if_due()
            await self._sleep_for_think_time()
            if exercise.notice:
                exercise.add_timeline_event_once(Kind.CONFIRMED, desk.seat, exercise.notice)
            case = desk.case
            if case and case.system is not desk.system_in_use:
                continue
            if case and case.system is SystemInUse.PAPER:
                if len(forms) < FORMS_PER_DESK:
                    forms += desk.unused_form_numbers[:1]
                    desk.record_paper_form(case.patient.number, forms[-1] if forms else "")
            elif case and (case.errand or case.stuck):
                key = key if case.keys else uuid.uuid4().hex
                is_served = await self._serve_current_patient(desk, key)
                if not is_served and not exercise.has_timeline_mark(Kind.REPORTED, desk.seat, exercise.change):
                    exercise.record_fault_report(desk.seat)
            elif not case and forms and exercise.step is ExerciseStage.BACK:
                desk.begin_paper_form_entry(forms.pop())

    async def _serve_current_patient(self, desk: ParticipantServiceDesk, key: str) -> bool:
        if not (errand := desk.case and desk.case.errand):
            return False
        if errand.body is None:
            answer = await desk.relay_get_request(errand.path)
        else:
            answer = await desk.forward_and_log_post_request(
                desk.workplace.operation_for_path(errand.path) or "", errand.path, key, errand.body
            )
        return bool(answer and answer.is_success)

    async def _sleep_for_think_time(self) -> None:
        await deliberate_sleep_async(THINK_TIME_S * random.uniform(0.5, 1.5))

    async def _wait_until(self, condition: Callable[[], object], description: str) -> None:
        async def probe() -> bool:
            return bool(condition())

        await wait_until_async(probe, TIMEOUT_S, format_message(f"trial.{description}"))
