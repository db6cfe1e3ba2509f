"""A passing run with redirected clients, and failing variants for the checkers of plan 3.1.2."""

from collections.abc import Callable
from dataclasses import replace
from functools import cache

from lab.results.history import ClientRequestState
from lab.results.run_data import RunData
from lab.results.verdict import Outcome
from tests.stored_values import make_entry, with_detail
from tests.unit.results.checkers.sound_run import FAULT_AT, sound_run

Spoil = Callable[[RunData], RunData]
PASS, FAIL, UNKNOWN = Outcome.PASS, Outcome.FAIL, Outcome.UNKNOWN
NOTICE_AT = 20.0


@cache
def told_run() -> RunData:
    """Build the passing run in which appserver-1's clients move to appserver-2 at 20 s."""
    run = sound_run()
    records = [
        replace(
            r, desk=f"{r.server} {r.desk}", server="appserver-2" if r.time > NOTICE_AT else r.server
        )
        for r in run.history
    ]  # fmt: skip
    detail = {"desks_of": "appserver-1", "to": "appserver-2"}
    notice = make_entry(NOTICE_AT, "address_change", "to appserver-2", detail=detail)
    return replace(run, history=tuple(records), timeline=(*run.timeline, notice))


def deaf_desk(run: RunData) -> RunData:
    """Make one client ignore the redirection."""
    stays = "appserver-1 desk-charge"
    return replace(run, history=tuple(replace(r, server="appserver-1") if r.desk == stays else r for r in run.history))


def late_desks(run: RunData) -> RunData:
    """Delay every client's move by 20 s."""
    return replace(run, history=tuple(r for r in run.history if not NOTICE_AT < r.time < NOTICE_AT + 20))


def deserted_desk(run: RunData) -> RunData:
    """Leave one client without further patients."""
    idle_client = "appserver-1 desk-charge"
    return replace(run, history=tuple(r for r in run.history if r.desk != idle_client or r.time < NOTICE_AT))


def rare_patients(run: RunData) -> RunData:
    """Let one client's next patient come 20 s after the redirection."""
    kept = (r for r in run.history if r.desk != "appserver-1 desk-charge" or not NOTICE_AT < r.time < NOTICE_AT + 20)
    return replace(run, history=tuple(kept))


def last_patient(run: RunData) -> RunData:
    """Let the old server answer a client's last request just after the redirection."""
    asked = next(r for r in run.history if r.desk == "appserver-1 desk-charge" and r.phase is ClientRequestState.INVOKE)
    last = replace(asked, time=NOTICE_AT - 0.1), replace(asked, time=NOTICE_AT + 0.1, phase=ClientRequestState.OK)
    return replace(run, history=tuple(sorted((*deserted_desk(run).history, *last), key=lambda r: r.time)))


def moved_back(run: RunData) -> RunData:
    """Redirect the clients back after ten seconds."""
    back = NOTICE_AT + 10
    notice = replace(with_detail(run.timeline[-1], desks_of="appserver-1", to="appserver-1"), time=back, name="back")
    home = [replace(r, server=r.desk.split()[0] if r.time > back else r.server) for r in run.history]
    return replace(run, history=tuple(home), timeline=(*run.timeline, notice))


def moved_back_unseen(run: RunData) -> RunData:
    """Redirect the clients back, with one of them idle in between."""
    idle_client = "appserver-1 desk-charge"
    meanwhile = [r for r in run.history if r.desk != idle_client or not NOTICE_AT < r.time < NOTICE_AT + 10.2]
    return moved_back(replace(run, history=tuple(meanwhile)))


def unserved_until_moved_back(run: RunData) -> RunData:
    """The new server lets every request of one desk time out."""
    back = moved_back(run)
    stuck = [
        r
        for r in back.history
        if (r.desk, r.server, r.phase) == ("appserver-1 desk-charge", "appserver-2", ClientRequestState.OK)
    ]
    in_vain = (
        replace(r, phase=ClientRequestState.INFO, response=None, error="504") if r in stuck else r for r in back.history
    )
    return replace(back, history=tuple(in_vain))


def unserved_for_too_long(run: RunData) -> RunData:
    return replace(unserved_until_moved_back(run), limits=replace(run.limits, move_s=8.0))


def with_loss(spoil: Spoil, host: str, after_s: float) -> Spoil:
    """Also cut a server's power, so many seconds after the redirection."""
    loss = make_entry(NOTICE_AT + after_s, "loss", "power-loss", detail={"host": host})

    def spoil_and_lose(run: RunData) -> RunData:
        spoiled = spoil(run)
        return replace(spoiled, timeline=(*spoiled.timeline, loss))

    return spoil_and_lose


def no_notice(run: RunData) -> RunData:
    return replace(run, timeline=tuple(mark for mark in run.timeline if mark.kind != "address_change"))


def no_desks(run: RunData) -> RunData:
    return replace(run, history=tuple(r for r in run.history if not r.desk.startswith("appserver-1")))


def slow(run: RunData) -> RunData:
    """Every answer of the 10 s after the fault comes 2 s later."""
    late = [
        replace(r, time=r.time + 2) if r.phase is ClientRequestState.OK and FAULT_AT < r.time < FAULT_AT + 10 else r
        for r in run.history
    ]
    return replace(run, history=tuple(sorted(late, key=lambda record: record.time)))


def one_waits(run: RunData) -> RunData:
    """One of few answers after the fault comes 0.9 s later, which is less than may be added."""
    few = [r for r in run.history if r.desk.startswith("appserver-1")]
    late = next(r for r in few if r.phase is ClientRequestState.OK and r.time > FAULT_AT + 1)
    later = [replace(r, time=r.time + 0.9) if r is late else r for r in few]
    return replace(run, history=tuple(sorted(later, key=lambda record: record.time)))


def nothing_before(run: RunData) -> RunData:
    return replace(run, history=tuple(r for r in run.history if r.time > FAULT_AT))


APP_SERVER_CASES: list[tuple[str, Outcome, str, Spoil]] = [
    ("desks-moved", FAIL, "a desk that never heard", deaf_desk),
    ("desks-moved", FAIL, "too late", late_desks),
    ("desks-moved", PASS, "a desk without patients", deserted_desk),
    ("desks-moved", PASS, "a client whose next patient came late", rare_patients),
    ("desks-moved", PASS, "a desk whose last patient was being served", last_patient),
    ("desks-moved", PASS, "and nobody came before it was moved back", moved_back_unseen),
    ("desks-moved", FAIL, "a desk that never heard, though it was moved back", lambda run: moved_back(deaf_desk(run))),
    ("desks-moved", FAIL, "a desk that asked in vain until its time was up", unserved_for_too_long),
    ("desks-moved", UNKNOWN, "one that was moved back before that", unserved_until_moved_back),
    ("desks-moved", UNKNOWN, "its new server was lost before that", with_loss(unserved_for_too_long, "appserver-2", 4)),
    ("desks-moved", FAIL, "its new server was lost after that", with_loss(unserved_for_too_long, "appserver-2", 9)),
    ("desks-moved", FAIL, "it was sent to a lost server", with_loss(unserved_for_too_long, "appserver-2", -1)),
    ("desks-moved", FAIL, "another server was lost", with_loss(unserved_for_too_long, "appserver-3", 4)),
    ("desks-moved", FAIL, "a desk that never heard of a server that was lost", with_loss(deaf_desk, "appserver-2", 4)),
    ("desks-moved", UNKNOWN, "no notice", no_notice),
    ("desks-moved", UNKNOWN, "no desks", no_desks),
    ("added-latency", FAIL, "everybody waits two seconds more", slow),
    ("added-latency", PASS, "nobody waits as long as that", one_waits),
    ("added-latency", UNKNOWN, "nothing to compare with", nothing_before),
]
