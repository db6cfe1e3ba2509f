"""A passing run with array checks and a disk comparison, and its failing variants."""

from collections.abc import Callable
from dataclasses import replace
from functools import cache
from typing import Any

from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.stored_values import make_entry, with_detail
from tests.unit.results.checkers.sound_run import END, FAULT_AT, compared, sound_run

Spoil = Callable[[RunData], RunData]
FAIL, UNKNOWN = Outcome.FAIL, Outcome.UNKNOWN
PATHS = {"one": "active", "two": "ready", "three": "standby", "four": "standby"}
WHOLE: dict[str, Any] = {
    "controllers": {"array-controller-1": "owner", "array-controller-2": "standby"},
    "disks": [{"slot": 0, "state": "in sync"}, {"slot": 1, "state": "in sync"}],
    "reserved_by": "dbserver-a",
    "paths": {"dbserver-a": PATHS},
    "concerns": [],
}
NOTICED = {**WHOLE, "concerns": ["array: disk 1 is failed"]}


@cache
def sound_array_run() -> RunData:
    """Return the passing run with a disk that failed, was replaced and rebuilt."""
    run = sound_run()
    looks = (
        make_entry(FAULT_AT - 1, "array", "before", detail=WHOLE),
        make_entry(FAULT_AT + 3, "array", "failed", detail=NOTICED),
        make_entry(END - 9, "rebuild", "rebuild", until=END - 4),
        make_entry(END - 3, "scrub", "scrub", detail={"read": 4096, "corrected": 0}),
        make_entry(END - 2, "array", "after", detail=WHOLE),
    )
    return replace(run, timeline=(*run.timeline, *looks))


def look(when: str, **changed: Any) -> Spoil:
    """Change one timeline mark."""
    return lambda run: replace(
        run,
        timeline=tuple(with_detail(m, **changed) if m.name == when else m for m in run.timeline),
    )


def second_fault(health: str) -> Spoil:
    """Add a second failed part, with the array's state at that time."""
    mark = make_entry(FAULT_AT + 4, "array", "rebuilding", detail={**NOTICED, "health": health})
    return lambda run: replace(run, timeline=(*run.timeline, mark))


def without(name: str) -> Spoil:
    """Remove a timeline mark."""
    return lambda run: replace(run, timeline=tuple(mark for mark in run.timeline if mark.name != name))


BLOCK = [{"part": "array-disk-2", "problem": "blocks", "count": 1}]
ONE_DISK = [{"slot": 0, "state": "in sync"}, {"slot": 1, "state": "failed"}]
ARRAY_CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("array-redundancy", FAIL, "the mirror was off from the start", look("before", disks=ONE_DISK)),
    ("array-redundancy", FAIL, "one path only", look("before", paths={"dbserver-a": {**PATHS, "two": "failed"}})),
    ("array-redundancy", FAIL, "no path at all", look("before", paths={})),
    ("array-redundancy", FAIL, "a silent controller", look("before", controllers={"array-controller-1": "owner"})),
    ("array-redundancy", FAIL, "nothing noticed", look("failed", concerns=[])),
    ("array-redundancy", FAIL, "not rebuilt", look("after", disks=ONE_DISK)),
    ("copies-equal", FAIL, "a stale copy", look("scrub", corrected=4096)),
    ("copies-equal", FAIL, "nothing compared", look("scrub", read=0)),
    ("array-redundancy", FAIL, "the rebuild was over already", second_fault("healthy")),
    ("array-redundancy", UNKNOWN, "nobody looked afterwards", without("after")),
    (
        "array-redundancy",
        FAIL,
        "no path, and the story broke off",
        lambda run: without("after")(look("before", paths={})(run)),
    ),
    ("copies-equal", UNKNOWN, "no scrub", without("scrub")),
    ("copy-contents", UNKNOWN, "the backup was not compared", lambda run: compared(run, "mirror")),
    ("copy-contents", FAIL, "a block differs", lambda run: look("mirror", differences=BLOCK)(compared(run, "mirror"))),
]
