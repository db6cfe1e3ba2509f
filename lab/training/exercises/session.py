"""A running exercise: a drill that the instructor starts and the participants end."""

from __future__ import annotations

import os
import shutil
import threading
import time
from collections.abc import Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace
from typing import Any

from lab.core.privacy import without_passwords
from lab.core.settings import DEFAULT_NAME
from lab.core.text import Say, Text
from lab.core.wait import wait_until
from lab.plan.areas import Area
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.offline import OfflineDay
from lab.rehearsal.people import People
from lab.rehearsal.runner import Rehearsed, rehearse
from lab.rehearsal.targets import Strike, Target
from lab.replica.workload.ledger import Ledger
from lab.results.checkers.exercise_timeline import TO_PAPER
from lab.results.report.follower import Follower
from lab.results.run_data import Mark
from lab.results.store import private_runs
from lab.training.dossier.exercise_results import afternoon_of
from lab.training.dossier.selection import exercise_before
from lab.training.drills import steps
from lab.training.drills.engineer import Engineer
from lab.training.drills.fallback import elsewhere
from lab.training.drills.launcher import zone_of
from lab.training.drills.selftest import perform
from lab.training.drills.session import DrillSession
from lab.training.drills.state import Room, packed
from lab.training.exercises.coordinator import ExerciseHall
from lab.training.exercises.folder import Folder
from lab.training.exercises.players import Players
from lab.training.exercises.relay import Relay
from lab.training.exercises.server import running, serving
from lab.training.exercises.state import Course, Step, System
from lab.training.exercises.words import words
from lab.training.exercises.workplace import workplaces

PATIENCE = 12 * 3600.0  # seconds after which a forgotten exercise closes by itself
BACKBONE = Strike("cut-lan", Target.EVERYTHING)
REFUSED_REQUESTS = ("hint", "done", "stop")  # of a drill's commands


@dataclass(kw_only=True)
class ExerciseSession(DrillSession):
    """A running exercise.

    Attributes:
        room: The drill's state, which lets the IT department use `lab drill`.
        own: The exercise's state.
        trial: Simulate the participants, and serve no pages.
    """

    folder: Folder
    own: Room
    trial: bool = False
    patience: float = PATIENCE
    course: Course = field(init=False)
    _stored: int = 0
    _switching: threading.Lock = field(default_factory=threading.Lock)

    def hold(self, say: Say) -> Rehearsed:
        """Run the whole exercise, and return the sealed run."""
        programme = self.folder.programme
        scenario = replace(programme.scenario(self.lab.hospital.site), runs=private_runs() / "drills")
        shutil.rmtree(self.room.folder, ignore_errors=True)
        self.room.note(drill=self.drill.id, who=programme.centre, lang=programme.language, announced=False)
        self.room.note(zone=zone_of(self.lab), names={}, pid=os.getpid())
        try:
            return rehearse(self.lab, scenario, self._story, say)
        finally:
            shutil.rmtree(self.room.folder, ignore_errors=True)

    def _story(self, hospital: Hospital) -> None:
        self.stage = stage = hospital.stage
        setting = self.folder.programme.setting(self.lab.hospital.site, trial=self.trial)
        stage.record.folder.update(exercise=setting)
        self.course = Course(self.folder.programme, setting, stage.record.now)
        self.engineer = Engineer(stage, self.drill, self.room, self.over)
        with elsewhere(self.drill.procedure, stage) as self.elsewhere:
            try:
                with People(self.room.desk, self.answer), self._opened(self._hall()):
                    self.work.began = time.time()
                    self.room.note(began=self.work.began)
                    self.own.note(began=self.work.began, run=str(stage.record.folder.path))
                    stage.record.say(Text("the desks are open", "各窗口已开放"))
                    self._listen(stage.sampler.active)
            finally:
                self.own.note(ended=time.time())
                self._keep_record()
            if self.course.step is not Step.BACK:
                self._restore_main_system()
        stage.disturbed = False

    def _hall(self) -> ExerciseHall:
        stage, site, name = self.stage, self.lab.hospital.site, self.lab.settings.name
        places, run = workplaces(site), stage.record.folder.run
        first, url = next(iter(places.values())), stage.url_of(Target.OUTPATIENT)
        lists = wait_until(lambda: first.lists(url), 60, Text("the desks' lists", "窗口所需的数据"), interval=1)
        relay = Relay(Ledger(str(stage.record.folder.history), stage.record.epoch), stage.further_keys(), self._server)
        hall = ExerciseHall(self.course, relay, site.forms, self._ask_to_tell, self.over.set)
        hall.last, hall.lab = afternoon_of(exercise_before(run)), f" --lab {name}" * (name != DEFAULT_NAME)
        hall.furnish(places, lists)
        return hall

    def _opened(self, hall: ExerciseHall) -> AbstractContextManager[None]:
        return running(hall, Players(hall, self._play_solution).play) if self.trial else serving(hall, self.folder)

    def _server(self, system: System, area: Area) -> tuple[str, str]:
        """Return the name and URL of the server that the area's simulated clients use."""
        desks = self.stage.desks
        home = next(name for name in desks.used if desks.orders.area(name) is area)
        name = self.stage.emergency.name if system is System.EMERGENCY else desks.used[home]
        return name, self.stage.url_of(name)

    # ---- every few seconds

    def watch(self, ledger: Follower) -> None:
        """Poll as in a drill, inject a due fault, restore the main system if declared, and store new marks."""
        super().watch(ledger)
        course = self.course
        if course.due is not None and course.due <= course.now() and not self.over.is_set():
            self._next_fault()
        if course.step is Step.RETURNING:
            self._store_marks()
            self._restore_main_system()
            course.switched(System.MAIN)
        self._store_marks()

    def _next_fault(self) -> None:
        course, stage = self.course, self.stage
        course.fault_comes()
        if course.change == TO_PAPER:
            reached = [
                host.name for host in self.lab.topology.manned if host.server_class in ("appserver", "emergency")
            ]
            stage.strike(*BACKBONE, reached, kind="loss")
        else:
            self.begin(stage)
            self.room.note(names=steps.aliases(self.trouble, self.lab))
        course.fault_shows()

    def _restore_main_system(self) -> None:
        """Repair the main system and merge the emergency data, with simulated staff."""
        stage = self.stage
        stage.record.say(Text("restoring the main system", "正在恢复主系统"))
        with self._switching:
            if self.elsewhere and self.course.system is not System.MAIN:
                stage.repair(BACKBONE.fault)
                wait_until(stage.emergency.answers, 60, Text("the emergency server to answer", "应急服务器应答"))
                self.elsewhere.finish()
            elif self.trouble:
                self._tidy_up()
                OfflineDay(stage).repair()
            self.elsewhere = None
        stage.await_service(settle=0)

    def _store_marks(self) -> None:
        if new := self.course.marks[self._stored :]:
            self._stored += len(new)
            self.stage.record.add(*new)

    def _keep_record(self) -> None:
        """Store the remaining marks, the phases and the shell history in the run's timeline."""
        self._store_marks()
        afternoon, record = self.course.afternoon, self.stage.record
        for change in self.stage.scenario.limits.level_changes:
            declared = next((entry.detail for entry in afternoon.of("declared", change)), {})
            detail = {"change": change, "who": declared.get("who", ""), "evidence": declared.get("said", "")}
            record.add(*(Mark(at, "phase", name, "", end, detail) for name, at, end in afternoon.phases(change)))
        for number, entry in enumerate(event for event in self.room.events() if event.kind == "typed"):
            command = without_passwords(entry.what)
            record.mark("typed", record.from_unix(entry.at), name=str(number), host=entry.where, said=command)

    # ---- for the information department

    def answer(self, asked: Mapping[str, Any]) -> str:
        """Handle a drill request, but refuse `hint`, `done` and `stop`."""
        return packed({"error": words("refused.drill")}) if asked["what"] in REFUSED_REQUESTS else super().answer(asked)

    def _ask_to_tell(self) -> None:
        self.room.ask("tell", whom=Target.OUTPATIENT, message=self.stage.emergency.name)

    def _tell(self, whom: str, message: str) -> Text:
        if message != self.stage.emergency.name:
            return super()._tell(whom, message)
        with self._switching:
            self.course.require_emergency()
            reply = super()._tell(whom, message)
            self.course.switched(System.EMERGENCY)
        return reply

    def _play_solution(self) -> None:
        """Perform the drill's model solution."""
        names = wait_until(lambda: self.room.facts()["names"], 120, Text("the fault to show", "故障显现"))
        for act in self.drill.solution:
            perform(self.lab, self.room, act, names)
