"""Plan 3.2.1, A to E: the nightly copy. A night that is disturbed must leave yesterday's copy and an alarm."""

from collections.abc import Iterator
from contextlib import contextmanager

from lab import Hospital, rehearses
from lab.rehearsal.emergency.server import TIMER, EmergencyServer
from lab.replica.docker.servers import COPIES
from lab.services.emergency.watchdog import STAGE

pytestmark = rehearses("3.2.1-nightly-copy", needs="copy")
HERE, NOTICE = "emergency-server", f"{COPIES}/notice.txt"


@rehearses(label="cut-lan, emergency-server", daily=True)
def test_a_night_without_the_network_keeps_yesterdays_copy_and_raises_the_alarm(hospital: Hospital):
    with between_good_nights(hospital):
        bad_night(hospital, "cut-lan", HERE)


@rehearses(label="bad nights, emergency-server")
def test_something_else_goes_wrong_night_after_night(hospital: Hospital):
    with between_good_nights(hospital) as copies:
        bad_night(hospital, "dumps-full", HERE)
        bad_night(hospital, "export-fails", "active")
        bad_night(hospital, "cut-in-copy", HERE)
        bad_night(hospital, "dump-truncated", "active")
        bad_night(hospital, "dump-damaged", "active")
        bad_night(hospital, "import-fails", HERE)
        bad_night(hospital, "import-hangs", HERE)
        if hospital.can_have("text-too-long"):
            bad_night(hospital, "text-too-long", "active")
        copies.compare_stored()
        night_that_never_begins(hospital, copies)
        with struck(hospital, "stale-copy", HERE):
            copies.note_missed_night("stale-copy")
        if hospital.can_have("schema-changed"):
            with struck(hospital, "schema-changed", "active", kind="change"):
                assert not copies.night("disturbed by schema-changed")["failed"]


@contextmanager
def between_good_nights(hospital: Hospital) -> Iterator[EmergencyServer]:
    """One by the playbook before; afterwards one by the unit, and one straight onto the server."""
    copies, server = hospital.stage.emergency, hospital.server(HERE)
    copies.abandon()
    before, begin = copies.before_night(), hospital.stage.record.now()
    try:
        hospital.follow("3.2.1-nightly-copy")
    finally:
        copies.ended("ordinary", before, begin)
    yield copies
    copies.compare_stored()
    assert not copies.night("after the repair")["failed"]
    assert not copies.night_straight("straight onto the server")["failed"]
    copies.compare_stored()
    assert not server.file(NOTICE).exists
    assert server.service(TIMER).is_enabled


@contextmanager
def struck(hospital: Hospital, fault: str, target: str, kind: str = "fault") -> Iterator[None]:
    """The judge compares what the copy in use holds before and after."""
    hospital.stage.emergency.note_copy()
    hospital.strike(fault, target, kind=kind)
    yield
    hospital.stage.repair()
    hospital.stage.emergency.note_copy()


def bad_night(hospital: Hospital, fault: str, target: str) -> None:
    with struck(hospital, fault, target):
        assert hospital.stage.emergency.night(f"disturbed by {fault}")["failed"]
        assert hospital.server(HERE).file(NOTICE).exists


def night_that_never_begins(hospital: Hospital, copies: EmergencyServer) -> None:
    """Its hour comes and goes, and the morning's watch raises the alarm. After the repair, the timer starts it."""
    last = copies.began()
    copies.note_copy()
    with copies.soon():
        hospital.strike("timer-off", HERE)
        copies.let_the_hours_come(watched=True)
        copies.await_alarm(STAGE)
        assert copies.began() == last
        copies.note_missed_night("timer-off")
        copies.hold_nights()
    with copies.soon():
        before = copies.before_night()
        hospital.stage.repair()
        begin = hospital.stage.record.now()
        copies.let_the_hours_come(watched=False)
        copies.await_night(last)
        copies.ended("by its timer", before, begin)
        copies.hold_nights()
    copies.note_copy()
