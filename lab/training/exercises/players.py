"""`lab exercise try`: simulated people take every seat, and do what the pages would ask of them."""

from __future__ import annotations

import asyncio
import random
import threading
import uuid
from collections.abc import Callable
from dataclasses import dataclass

from lab.core.text import local
from lab.core.wait import pace_async, wait_until_async
from lab.results.checkers.exercise_timeline import REPAIR
from lab.training.exercises.coordinator import Coordinator
from lab.training.exercises.desk import StaffedDesk
from lab.training.exercises.programme import CENTRE, Role, Seat
from lab.training.exercises.state import Step, System
from lab.training.exercises.words import words

THINK_TIME_S = 4.0  # seconds for each thing that a simulated person does, on average
FORMS_PER_DESK = 2  # that each desk writes
TIMEOUT_S = 600.0


@dataclass
class SimulatedParticipants:
    """Simulated participants. `mend` runs the IT department's repair; it blocks, and may raise LabError."""

    coordinator: Coordinator
    mend: Callable[[], None]

    async def play(self, over: threading.Event) -> None:
        """Run the exercise with simulated participants, until it ends or `over` is set."""
        tasks = [
            asyncio.create_task(coroutine)
            for coroutine in (self._lead(), *map(self._work, self.coordinator.desks.values()))
        ]
        while not over.is_set() and not any(task.done() for task in tasks):
            await pace_async(0.1)
        for task in tasks:
            task.result() if task.done() else task.cancel()

    async def _lead(self) -> None:
        """Play the instructor, the IT department and the command group."""
        exercise, desks = self.coordinator.exercise, self.coordinator.desks.values()
        exercise.begin()
        await self._until(lambda: all(desk.served for desk in desks), "served")
        while outage := exercise.next_outage:
            exercise.hurry()
            await self._handle(outage)
        await self._declare(3)
        await self._until(lambda: exercise.step is Step.BACK and self._all_served(), "back")
        await self._until(lambda: not exercise.afternoon.forms().missing, "entered")

    async def _handle(self, outage: str) -> None:
        exercise = self.coordinator.exercise
        noticed = "outage" if outage == REPAIR else "reported"  # some troubles of level 3 reach no desk
        await self._until(lambda: exercise.afternoon.of(noticed, outage), "reported")
        await self._think()
        exercise.assess(Seat(Role.CENTRE, CENTRE), local(words("trial.said")))
        if outage != REPAIR:
            await self._declare(int(outage[-1]))
        if exercise.system is not System.PAPER:
            await asyncio.to_thread(self.mend)
        await self._until(self._all_served, "served")

    async def _declare(self, level: int) -> None:
        await self._think()
        reason = local(words("trial.said"))
        self.coordinator.exercise.declare(
            Seat(Role.COMMAND, Role.COMMAND), level, self.coordinator.programme.commander, reason
        )

    def _all_served(self) -> bool:
        exercise = self.coordinator.exercise
        working = (desk for desk in self.coordinator.desks.values() if desk.system is not System.NONE)
        return all(exercise.has("served", desk.seat, exercise.change) for desk in working)

    async def _work(self, desk: StaffedDesk) -> None:
        exercise, forms, key = self.coordinator.exercise, list[str](), ""
        self.coordinator.join(desk.seat)
        while True:
            desk.admit_next_patient()
            await self._think()
            if exercise.notice:
                exercise.once("confirmed", desk.seat, exercise.notice)
            case = desk.case
            if case and case.system is not desk.system:
                continue
            if case and case.system is System.PAPER:
                if len(forms) < FORMS_PER_DESK:
                    forms += desk.blank[:1]
                    desk.write(case.patient.number, forms[-1] if forms else "")
            elif case and (case.errand or case.stuck):
                key = key if case.keys else uuid.uuid4().hex
                if not await self._serve(desk, key):
                    exercise.report(desk.seat)
            elif not case and forms and exercise.step is Step.BACK:
                desk.enter(forms.pop())

    async def _serve(self, desk: StaffedDesk, key: str) -> bool:
        if not (errand := desk.case and desk.case.errand):
            return False
        if errand.body is None:
            answer = await desk.read(errand.path)
        else:
            answer = await desk.send(desk.workplace.operation(errand.path) or "", errand.path, key, errand.body)
        return bool(answer and answer.is_success)

    async def _think(self) -> None:
        await pace_async(THINK_TIME_S * random.uniform(0.5, 1.5))

    async def _until(self, condition: Callable[[], object], what: str) -> None:
        async def probe() -> bool:
            return bool(condition())

        await wait_until_async(probe, TIMEOUT_S, words(f"trial.{what}"))
