"""The sample's departments in drills in which the main system is lost for today (`lab.training.drills.fallback`)."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput, LabError
from lab.core.text import Text
from lab.core.wait import wait_until
from lab.plan.paper.pack import numbers_in
from lab.rehearsal.context import Stage, Steps
from lab.rehearsal.emergency import day as emergency
from lab.rehearsal.emergency.server import PROGRAMS
from lab.rehearsal.offline import ANNOUNCER
from lab.rehearsal.targets import Target
from lab.results.report.follower import QUIET
from lab.sample.desktop_day import DesktopDay
from lab.sample.emergency_day import OutpatientsDay
from lab.sample.forms import FORMS
from lab.training.drills.fallback import ON_PAPER, Elsewhere

ANSWER_SECONDS = 15.0  # for which the desks try it
PRICES = "prices"  # what a cashier is told who has to load the newest price list
HOURS = 6  # for which the paper must last


@contextmanager
def departments(procedure: str, stage: Stage) -> Iterator[Elsewhere]:
    """What a drill of this procedure needs, made ready while the main system is up. Raises LabError."""
    if procedure == emergency.PROCEDURE:
        with OutpatientsDay(stage) as day:
            try:
                yield OnEmergencyServer(stage, day)
            finally:  # a trainee who gives up may have stopped them
                _switch_programs(stage, "start")
    else:
        on_paper = DesktopDay(stage)
        on_paper.prepare()
        yield WithPaper(on_paper) if procedure == ON_PAPER else WithCashiersPcs(on_paper)


@dataclass
class OnEmergencyServer:
    """Plan 3.2.1: the outpatients' desks work with the emergency server."""

    stage: Stage
    day: OutpatientsDay

    def lacking(self) -> dict[str, Any]:
        desks = self.day.desks
        served = desks is not None and desks.acknowledged(self.stage.record.now() - QUIET)
        return {"desks": [] if served else ["outpatient"]}

    def tell(self, whom: str, what: str) -> Any:
        server = self.day.server
        if what != server.name:
            return None
        if whom != Target.OUTPATIENT:
            raise BadInput(
                Text(
                    "The desks of {} serve inpatients: {} is for outpatients only", "{} 的窗口属于住院，{} 只供门诊使用"
                ).format(whom, server.name)
            )
        wait_until(
            server.answers,
            ANSWER_SECONDS,
            Text("the desks to get an answer at {}", "窗口从 {} 得到应答").format(server.url),
        )
        if self.day.desks is None:
            steps = self.day.steps()
            for clause in ("3.2.1-K", "3.2.1-L", "3.2.1-M"):
                self.stage.record.say(steps[clause]())
        return Text("the desks of {} now use {}", "{} 的窗口已改连 {}").format(whom, what)

    def finish(self) -> None:
        steps = self.day.steps()
        for clause in ("3.2.1-N", "3.2.1-O"):
            self.stage.record.say(steps[clause]())
        _switch_programs(self.stage, "stop")  # no cashier works with both systems
        self.stage.play(emergency.PROCEDURE, steps, tags=("repair", "P", "main", "takings", "Q"))


@dataclass
class WithCashiersPcs:
    """Plan 3.3.1: the newest price list is approved on every cashier's PC."""

    day: DesktopDay

    def lacking(self) -> dict[str, Any]:
        missing = []
        for pc in self.day.centre.pcs:
            approved = pc.versions.get("approved", 0)
            if approved != self.day.centre.newest:
                version = approved or pc.versions["on the screen"]
                missing.append({"what": "newest" if approved else "approval", "name": pc.name, "version": version})
        return {"missing": missing}

    def tell(self, whom: str, what: str) -> Any:
        pcs = {pc.name: pc for pc in self.day.centre.pcs}
        if whom not in pcs:
            return None
        if what == PRICES:
            pcs[whom].begin_again()
        else:
            pcs[whom].approve(what, ANNOUNCER)
        versions = pcs[whom].versions
        shown = versions["on the screen"]
        return {"name": whom, "version": shown, "approved": versions.get("approved") == shown}

    def finish(self) -> None:
        _work(self.day, {clause: step for clause, step in self.day.steps().items() if clause != "3.3.1-A"})


@dataclass
class WithPaper:
    """Plan 4.2: every department has its pack, with enough unused forms for the whole outage."""

    day: DesktopDay

    def lacking(self) -> dict[str, Any]:
        wanted = {"what": "pack", "folder": str(self.folder), "hours": HOURS, "used": self.day.paper.first - 1}
        return {"missing": [{**wanted, "name": name} for name in FORMS if not self._is_right(name)]}

    def tell(self, whom: str, what: str) -> Any:
        return None

    def finish(self) -> None:
        for department in FORMS:
            given = self._given(department).items()
            self.day.paper.packs |= {f"{prefix} {department}": iter(numbers) for prefix, numbers in given}
        _work(self.day, self.day.steps())

    @property
    def folder(self) -> Path:
        """Where the departments fetch their packs."""
        return self.day.centre.directory / "paper"

    def _is_right(self, department: str) -> bool:
        given, used = self._given(department), self.day.paper.first - 1
        return (self.folder / f"{department}.pdf").exists() and all(
            len(numbers := given.get(form.prefix, [])) >= form.per_hour * HOURS and int(numbers[0][3:]) > used
            for form in FORMS[department]
        )

    def _given(self, department: str) -> dict[str, list[str]]:
        path = self.folder / f"{department}.pdf"
        return numbers_in(path.read_bytes()) if path.exists() else {}


def _switch_programs(stage: Stage, to: str) -> None:
    """On the main system's application servers; one that is off is passed over."""
    for host in stage.lab.topology.group("appservers"):
        with suppress(LabError):
            stage.lab.exec(host.name, ["systemctl", to, *PROGRAMS], timeout=60)


def _work(day: DesktopDay, steps: Steps) -> None:
    """What the people do, one after the other; the cashiers log on anew, for they may have waited long."""
    for pc in day.centre.pcs:
        pc.log_on()
    for step in steps.values():
        day.stage.record.say(step())
