"""All that the forms are filled from: the runs, the hospital's details, and the runs before and after."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime

from lab.core.text import Text, local
from lab.plan.catalogue import read_catalogue
from lab.plan.procedure import Procedure
from lab.results.checkers.exercise_timeline import Afternoon
from lab.results.report.trend import rehearsal_of
from lab.results.seal.runs import inspect
from lab.results.store import StoredRun
from lab.results.verdict import Outcome, worst
from lab.training.dossier.details import Details, Group, Participant
from lab.training.dossier.due import Proof
from lab.training.dossier.run_summary import Scene, drill_record, outcome_of
from lab.training.dossier.selection import started
from lab.training.dossier.words import dated, department_of, listed, name_of, words

GROUPS: dict[str, Group] = {"command": "command", "instructor": "supervision", "observer": "evaluation"}  # by seat


@dataclass(frozen=True)
class Exercise:
    """The data from which a dossier's forms are filled.

    Attributes:
        stored: Every run on this machine, oldest first.
        signer: The fingerprint of the dossier's key.
        digest: See `manifest.records_digest`.
        made: When the dossier was created.
    """

    scenes: Sequence[Scene]
    details: Details
    stored: Sequence[StoredRun]
    proofs: Sequence[Proof]
    signer: str
    digest: str
    made: datetime

    @property
    def procedures(self) -> list[Procedure]:
        """The procedures that the runs cover, in plan order."""
        plan, names = read_catalogue(), {scene.verdict.procedure for scene in self.scenes}
        names |= {
            plan.clauses[name].procedure for scene in self.scenes for name in scene.clauses if name in plan.clauses
        }
        return [procedure for procedure in plan.procedures.values() if procedure.id in names]

    @property
    def title(self) -> Text:
        """The exercise's title."""
        first = read_catalogue().title(self.scenes[0].verdict.procedure)
        return (
            words("title.whole")
            if self.comprehensive
            else Text("Emergency exercise: {}", "医院信息系统专项应急演练：{}").format(first)
        )

    @property
    def comprehensive(self) -> bool:
        """Whether it covers several procedures, or the departments take part."""
        return len(self.procedures) > 1 or bool(self.afternoons)

    @property
    def afternoons(self) -> list[Afternoon]:
        """The exercises in which the departments' own staff took part."""
        return [scene.afternoon for scene in self.scenes if scene.afternoon and not scene.afternoon.setting["trial"]]

    @property
    def period(self) -> Text:
        """The exercise's start and end as text, with the time zone."""
        begin, end = self.scenes[0].at(0), max(scene.at(scene.evidence.end) for scene in self.scenes)
        until = f"{end:%H:%M:%S}" if end.date() == begin.date() else dated(end)
        return Text("{} to {} ({})", "{} 至 {}（{}）").format(dated(begin), until, name_of("zone", f"{begin:%Z}"))

    @property
    def engines(self) -> Text:
        """The database engines in words."""
        return listed(name_of("engine", scene.verdict.engine) for scene in self.scenes)

    @property
    def drills(self) -> list[Scene]:
        """The runs that a trainee handled."""
        return [scene for scene in self.scenes if scene.record]

    @property
    def performers(self) -> Text:
        """Who really did the steps: the forms must not pass simulated people off as staff."""
        trainees = listed(scene.record["who"] for scene in self.drills)
        simulated = (
            Text(
                "The lab performed the rehearsals automatically and simulated the staff and the patients.",
                "自动演练由演练软件执行，各岗位人员和患者均由软件模拟。",
            )
            if len(self.drills) + len(self.afternoons) < len(self.scenes)
            else ""
        )
        staff = (
            Text(
                "The hospital's staff worked at the desks, in the command group and in the information department. "
                "The patients, the repair and the merge were simulated.",
                "各窗口、指挥组和信息中心由本院人员实际操作；患者、主系统修复和数据回并由软件模拟。",
            )
            if self.afternoons
            else ""
        )
        return listed([simulated, staff, trainees and words("by.trainee", trainees)], Text(" ", ""))

    @property
    def people(self) -> list[Participant]:
        """Trainees, their instructors, the staff who signed in, and those whom the hospital names."""
        records = [scene.record for scene in self.drills]
        attendees = [Participant(name=record["who"], department=record.get("department", "")) for record in records]
        attendees += [
            Participant(name=record["instructor"], group="supervision")
            for record in records
            if record.get("instructor")
        ]
        attendees += [person for afternoon in self.afternoons for person in _signed_in(afternoon)]
        named = {person.name for person in self.details.people}
        return [*self.details.people, *dict.fromkeys(person for person in attendees if person.name not in named)]

    @property
    def result(self) -> Text:
        """The worst outcome, how many of each, and the engine."""
        counts = Counter(scene.outcome for scene in self.scenes)
        each = (counts[outcome] for outcome in (Outcome.PASS, Outcome.FAIL, Outcome.UNKNOWN))
        return Text(
            "Overall result: {}. Runs: {}; passed {}, failed {}, unknown {}. Database: {}.",
            "总体结论：{}。共 {} 场，通过 {} 场，未通过 {} 场，无法判定 {} 场。所用数据库：{}。",
        ).format(words(f"outcome.{worst(counts)}"), len(self.scenes), *each, self.engines)

    @property
    def left_out(self) -> list[StoredRun]:
        """The runs of the same days that are not in the dossier, reported to expose selective evidence."""
        days, included = {scene.at(0).date() for scene in self.scenes}, {scene.stored.path for scene in self.scenes}
        return [run for run in self.stored if self.began(run).date() in days and run.path.resolve() not in included]

    @property
    def missing(self) -> set[str]:
        """The rehearsals that were planned together with these, and never began."""
        runs = [*(scene.stored for scene in self.scenes), *self.left_out]
        begun = {"{}: {}, {}".format(*rehearsal_of(run)).removesuffix(", ") for run in runs}
        return {name for scene in self.scenes for name in scene.stored.run.get("wanted", ())} - begun

    def began(self, run: StoredRun) -> datetime:
        """Return a run's start in the servers' time zone."""
        return started(run).astimezone(self.scenes[0].zone)

    def last_time(self, scene: Scene) -> StoredRun | None:
        """Return the previous sealed run of the same rehearsal, or None."""
        earlier = (run for run in reversed(self._same_rehearsal(scene)) if started(run) < started(scene.stored))
        return next(self.sealed(earlier), None)

    def mended_by(self, scene: Scene) -> StoredRun | None:
        """Return the first later sealed run of the same rehearsal with no finding and no looser limits."""
        later = (run for run in self._same_rehearsal(scene) if started(run) > started(scene.stored))
        return next((run for run in self.sealed(later) if _resolves_findings(run, scene)), None)

    def sealed(self, runs: Iterable[StoredRun]) -> Iterator[StoredRun]:
        """Yield the runs that have a trusted seal."""
        return (run for run in runs if inspect(run.path).trusted())

    def _same_rehearsal(self, scene: Scene) -> list[StoredRun]:
        same = (run for run in self.stored if rehearsal_of(run) == rehearsal_of(scene.stored))
        return [run for run in same if drill_record(run.path).get("who") == scene.record.get("who")]


def _signed_in(afternoon: Afternoon) -> Iterator[Participant]:
    for mark in afternoon.of("signed"):
        seat = mark.detail["department"]
        department = "" if seat in GROUPS else local(department_of(seat))
        yield Participant(name=mark.detail["who"], department=department, group=GROUPS.get(seat, "execution"))


def _resolves_findings(run: StoredRun, scene: Scene) -> bool:
    record, then, now = drill_record(run.path), scene.stored.run, run.run
    flawed = record and (record["missed"] or record["early"] or record["standstill_s"] > (scene.limit or 0))
    wider = any(now["limits"].get(name, 0) > most for name, most in then["limits"].items() if name.endswith("_s"))
    shorter = set(scene.evidence.owed.procedure) - set(now.get("owed", {}).get("procedure", ()))
    return outcome_of(run) is Outcome.PASS and not (flawed or wider or shorter)
