"""Desks that are given another application server's address soon work there."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
    follows,
)
from lab.results.history import Phase
from lab.results.run_data import Evidence, Mark
from lab.results.verdict import Finding, Outcome

HEARD_S = 0.5  # until a notice has reached the desks' process


def check(evidence: Evidence) -> Finding:
    """How long each desk took, the slowest first. Fails where the new server acknowledged nothing to one of the moved
    desks within `move_s` after the notice, though a patient was there. Unknown where no notice was given, or its server
    has no desks, and where a desk that asked the new server in vain was moved again before that time was up."""
    notices = evidence.marks("address_change")
    if not notices:
        raise CannotJudge(Text("No desk was moved to another server", "没有窗口改连其他服务器"))
    limit = evidence.limits.move_s
    moved = {(notice.name, desk): since for notice in notices for desk, since in _moves(evidence, notice).items()}
    late = {move for move, since in moved.items() if since is None or since > limit}
    cut_short = {(notice.name, desk) for notice in notices for desk in _cut_short(evidence, notice)}
    known = [since for since in moved.values() if since is not None]
    last = round(max(known), 2) if known else None
    return Finding(
        "desks-moved",
        Outcome.FAIL if late - cut_short else Outcome.UNKNOWN if late else Outcome.PASS,
        Text(
            "{} desks moved, the last one was served after {}, limit {:g} s",
            "{} 个窗口已改连，最慢的恢复用时：{}，时限 {:g} 秒",
        ).format(len(moved), _words(last), limit),
        {"moves": len(moved), "last_desk_s": last},
        tuple(f"{desk} {name}: {_words(since)}" for (name, desk), since in sorted(moved.items(), key=_last_first)),
    )


def _moves(evidence: Evidence, notice: Mark) -> dict[str, float | None]:
    """Desk -> seconds from the notice to its first acknowledgement by the new server. One with no patient before
    it was moved again does not count, nor one whose last patient the old server was just serving."""
    home, server = f"{notice.detail['desks_of']} ", notice.detail["to"]
    until = _moved_again(evidence, notice)
    latest = {r.desk: r for r in evidence.history if r.desk.startswith(home) and r.time < until}
    desks = sorted(d for d, record in latest.items() if record.time > notice.time or record.phase is Phase.INVOKE)
    if not desks:
        raise CannotJudge(Text("The ledger has no desk of {}", "台账中没有 {} 的窗口").format(home.strip()))
    good = [
        record
        for record in evidence.history
        if record.phase is Phase.OK and record.server == server and record.time > notice.time
    ]
    first = {record.desk: record.time - notice.time for record in reversed(good)}
    asked = {r.desk: r.time for r in evidence.history if r.phase is Phase.INVOKE and r.time < until}
    finished = {d for d in desks if latest[d].phase is Phase.OK and asked.get(d, 0.0) < notice.time + HEARD_S}
    return {desk: first.get(desk) for desk in desks if desk in first or desk not in finished}


def _cut_short(evidence: Evidence, notice: Mark) -> set[str]:
    """The desks that went to the new server, if the next notice called them away within `move_s`."""
    until = _moved_again(evidence, notice)
    if until - notice.time >= evidence.limits.move_s:
        return set()
    return {r.desk for r in evidence.history if r.server == notice.detail["to"] and notice.time < r.time < until}


def _moved_again(evidence: Evidence, notice: Mark) -> float:
    """When the same desks got the next notice; infinity if never."""
    theirs = (one for one in evidence.marks("address_change") if one.detail["desks_of"] == notice.detail["desks_of"])
    return min((one.time for one in theirs if one.time > notice.time), default=float("inf"))


def _last_first(move: tuple[tuple[str, str], float | None]) -> float:
    since = move[1]
    return float("-inf") if since is None else -since


def _words(seconds: float | None) -> str:
    return Text("never", "始终未恢复") if seconds is None else Text(f"{seconds:.2f} s", f"{seconds:.2f} 秒")


CHECKER = Checker(
    check,
    Text("Were the desks soon served at their new address?", "各窗口改用新地址后是否很快恢复业务？"),
    "3.1.2",
    lambda run: follows(run, "3.1.2-B", "3.1.2-C"),
    timed=True,
)
