"""A hand-written exercise with people: two departments go down to paper and come back."""

from dataclasses import replace
from functools import cache

from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.metadata import ExerciseSetting
from lab.results.run_data import RunData
from lab.results.timeline import TimelineEntry
from lab.results.verdict import Outcome
from tests.stored_values import make_entry
from tests.unit.results.checkers.escalation_run import Spoil
from tests.unit.results.checkers.sound_run import limits, sound_run

PASS, FAIL, UNKNOWN = Outcome.PASS, Outcome.FAIL, Outcome.UNKNOWN
CHANGES = ("3 to 2", "2 to 1", "1 to 3")
SETTING = ExerciseSetting(departments=["cashier", "inpatient"], inpatient=["inpatient"], trial=False, level=1)
DECIDED = {"who": "王院长", "said": "修不好"}


def mark(time: float, kind: str, department: str = "", change: str = "", **detail: object) -> TimelineEntry:
    named = {name: value for name, value in (("department", department), ("change", change)) if value}
    return make_entry(time, kind, department and f"{department}-1", detail={**named, **detail})


def marks(key: str = "entry", pace: float = 1.0) -> list[TimelineEntry]:
    """Build the exercise's timeline.

    key: of the operation that enters the form. pace: how long a second of the story takes.
    """
    told = [
        *(mark(0, "joined", name) for name in SETTING.departments),
        mark(1, "signed", "cashier", who="李收费"),
        mark(10, "outage", change="3 to 2"),
        mark(13, "reported", "cashier", "3 to 2"),
        mark(17, "proposed", "information-centre", "3 to 2", who="赵主任", said="阵列坏了"),
        mark(22, "declared", "command", "3 to 2", **DECIDED),
        mark(28, "switched", change="3 to 2"),
        mark(29, "confirmed", "cashier", "3 to 2"),
        mark(30, "served", "cashier", "3 to 2"),
        mark(35, "confirmed", "inpatient", "3 to 2"),
        mark(40, "outage", change="2 to 1"),
        mark(44, "declared", "command", "2 to 1", **DECIDED),
        mark(44.1, "switched", change="2 to 1"),
        *(mark(45, kind, name, "2 to 1") for kind in ("confirmed", "served") for name in SETTING.departments),
        mark(45, "written", "cashier", form="H03000001"),
        mark(50, "declared", "command", "1 to 3", **DECIDED),
        mark(55, "switched", change="1 to 3"),
        *(mark(56, kind, name, "1 to 3") for kind in ("confirmed", "served") for name in SETTING.departments),
        *(mark(57, kind, "cashier", form="H03000001", key=key) for kind in ("entering", "entered")),
    ]
    return [replace(notice, time=notice.time * pace) for notice in told]


def phase_marks(told: list[TimelineEntry]) -> list[TimelineEntry]:
    afternoon, detail = ExerciseTimeline(told, SETTING), {"who": "王院长", "evidence": "修不好"}
    spans = ((change, span) for change in CHANGES for span in afternoon.phases(change))
    return [
        make_entry(span.begin, "phase", span.name, "", span.end, {"change": change, **detail}) for change, span in spans
    ]


@cache
def sound_exercise() -> RunData:
    run = sound_run()
    told = marks(run.final_rows("operations")[0]["op_key"])
    return replace(
        run,
        run=replace(run.run, purpose="exercise", exercise=SETTING),
        limits=replace(run.limits, rto_s=60.0, level_changes=CHANGES),
        timeline=tuple(sorted((*run.timeline, *told, *phase_marks(told)), key=lambda entry: entry.time)),
    )


def without(kind: str) -> Spoil:
    return lambda run: replace(run, timeline=tuple(entry for entry in run.timeline if entry.kind != kind))


def also(kind: str, department: str, key: str) -> Spoil:
    """Add a second entry of the paper form."""
    return lambda run: replace(run, timeline=(*run.timeline, mark(58, kind, department, form="H03000001", key=key)))


EXERCISE_CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("departments-served", FAIL, "no patient after the fault", without("served")),
    ("departments-served", FAIL, "too late", limits(rto_s=19)),
    ("departments-served", PASS, "only the inpatients wait longer", limits(rto_s=21)),
    ("departments-served", UNKNOWN, "closed before the fault", without("outage")),
    ("forms-entered", FAIL, "never sent", without("entering")),
    ("forms-entered", FAIL, "entered twice", also("entered", "records", "")),
    ("forms-entered", PASS, "stored, but the answer was lost", without("entered")),
    ("forms-entered", PASS, "a second entry that was refused", also("entering", "cashier", "refused")),
    ("forms-entered", UNKNOWN, "no work on paper", without("served")),
]
