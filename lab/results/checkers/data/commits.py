"""Data (RPO): the checker for the rows that one session committed right up to each fault."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from lab.core.text import SEMICOLON, _
from lab.results.analysis.attempts import attempts_from_ledger
from lab.results.checkers.checker import CHANGE, CheckerCategory, checker, has_locustfile_without_keys
from lab.results.checkers.headline import pick_lost_commits
from lab.results.checkers.unchecked import BeyondTheLab, beyond_the_lab, could_not_check, does_not_apply
from lab.results.failovers import list_site_failovers
from lab.results.history import ClientRequestState
from lab.results.records import Record
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from lab.results.verdict import Finding, Outcome

LOST_COMMITS = "lost-commits"
BURSTS = "commit_bursts"  # in final.json
SCHEMA_WITH_BURSTS = 7  # run.json's `schema` since which a run has them
MAX_BURST_S = 3.0  # without a pause
STORAGE_FULL = "storage-full"  # the fault that fills the database's disk
NO_ROOM = ("ORA-00257", "ORA-01653", "ORA-30036")  # in the archive area, the table, the undo


@dataclass(frozen=True, kw_only=True)
class CommitBurst(Record):
    """The numbered rows that one session committed at a fault. Times are in seconds since the run began.

    Attributes:
        fault: The fault's name. It was injected from `fault_began` to `fault_ended`.
        began: When the session began to log on.
        servers: The servers, as the ledger names them, whose clients used the same database.
        acknowledged: When each commit was acknowledged. The index is the row's number.
        failed_at: When the session got an error, if it got one.
        missing: The acknowledged rows that the database lacked at the end; None if the table could not be read.
        error: Why the table could not be read, or else the session's error.
        is_extended: Whether it went on until the injection had ended. In release 2.5, it stopped after MAX_BURST_S.
    """

    fault: str
    began: float
    servers: Sequence[str]
    fault_began: float
    fault_ended: float
    acknowledged: Sequence[float]
    failed_at: float | None = None
    missing: Sequence[int] | None = None
    error: str = ""
    is_extended: bool = False

    @property
    def has_met_fault(self) -> bool:
        """Whether the session was committing when the fault began."""
        has_failed_before = self.failed_at is not None and self.failed_at < self.fault_began
        return not has_failed_before and any(time <= self.fault_began for time in self.acknowledged)

    @property
    def has_ended_early(self) -> bool:
        """Whether its time was over before the injection ended, so that a crash may have come later."""
        return (
            not self.is_extended
            and bool(self.acknowledged)
            and self.acknowledged[0] + MAX_BURST_S - 0.001 <= self.acknowledged[-1] < self.fault_ended
        )


@checker(
    CheckerCategory.DATA,
    _("Is every commit stored that was acknowledged just before a fault?"),
    when=lambda run_data: run_data.run.schema >= SCHEMA_WITH_BURSTS and run_data.run.purpose != CHANGE,
    headline=pick_lost_commits,
)
def check_lost_commits(run_data: RunData) -> Finding:
    """Check the numbered rows that one session committed, without a pause, at each fault of the database.

    Only a failover to the other site may lose rows: the last ones before it, within the limit `rpo_s`.
    Rows from before a restore are not checked. The result is "unknown" if the database was committing and
    the session was not, or if the rows could not be read. The check does not apply to a fault on a disk that the
    run had filled, because no commit is acknowledged there.
    """
    bursts = [CommitBurst.from_json(row) for row in run_data.final_rows(BURSTS)]
    restored = max((entry.time for entry in run_data.timeline_entries(Kind.RESTORE)), default=0.0)
    if bursts and bursts[-1].began < restored:
        summary = _("the commits at the fault were not checked, because the database was restored from a backup")
        return beyond_the_lab(BeyondTheLab.RESTORED_COMMITS, summary)
    bursts = [burst for burst in bursts if burst.began >= restored]
    bursts = [burst for burst in bursts if burst.acknowledged or _was_database_committing(run_data, burst)]
    if not bursts:
        return does_not_apply(LOST_COMMITS, _("no fault happened while the database was committing"))
    finding = _count_losses(run_data, [burst for burst in bursts if burst.missing is not None])
    if finding.verdict is Outcome.FAIL:
        return finding
    for burst in bursts:
        details = (burst.error,) if burst.error else ()
        is_explained = burst.has_met_fault or _was_disk_filled(run_data, burst)
        if not is_explained and _was_database_committing(run_data, burst):
            summary = _("the database was committing, but no checked commit was under way during {}").format(
                burst.fault
            )
            return Finding(LOST_COMMITS, Outcome.UNKNOWN, summary, details=details)
        if burst.missing is None:
            summary = _("the commits at {} could not be read afterwards").format(burst.fault)
            return Finding(LOST_COMMITS, Outcome.UNKNOWN, summary, details=details)
    in_part = _("checked only in part: {}").format(finding.summary)
    if gaps := tuple(_describe_gaps(run_data, bursts)):
        return could_not_check(LOST_COMMITS, in_part, finding.figures, gaps)
    if refused := [burst.fault for burst in bursts if _was_disk_filled(run_data, burst)]:
        reasons = tuple(map(_("the database had no room for the checked commits at {}").format, refused))
        return does_not_apply(LOST_COMMITS, in_part, finding.figures, reasons)
    return finding


def _describe_gaps(run_data: RunData, bursts: Sequence[CommitBurst]) -> Iterator[str]:
    for burst in bursts:
        if burst.has_ended_early:
            yield _("{} lasted longer than the checked commits").format(burst.fault)
        if 0 in (burst.missing or ()) and has_locustfile_without_keys(run_data):
            yield _("the loss began before the first checked commit, so its length is not known. Add `workload: kept`")


def _count_losses(run_data: RunData, bursts: Sequence[CommitBurst]) -> Finding:
    """Count the missing rows: as `discarded` if a failover to the other site may lose them, or else as `lost`."""
    figures = {"acknowledged": 0, "lost": 0, "discarded": 0, "under_way": 0}
    problems = []
    for burst in bursts:
        missing = [burst.acknowledged[number] for number in burst.missing or ()]
        figures["acknowledged"] += len(burst.acknowledged)
        figures["under_way"] += _count_operations_under_way(run_data, burst)
        if missing and _is_allowed_tail(run_data, bursts, missing[0]):
            figures["discarded"] += len(missing)
        elif missing:
            figures["lost"] += len(missing)
            text = _("{}: {} commits are missing, acknowledged from {:.3f} to {:.3f} s")
            problems.append(text.format(burst.fault, len(missing), missing[0], missing[-1]))
    parts = [
        _("{} of {} commits at the fault lost").format(figures["lost"] + figures["discarded"], figures["acknowledged"])
    ]
    if figures["discarded"]:
        parts.append(_("{discarded} are within the loss that a failover to the standby may have").format(**figures))
    parts.append(_("{under_way} of the clients' operations were under way").format(**figures))
    outcome = Outcome.FAIL if problems else Outcome.PASS
    return Finding(LOST_COMMITS, outcome, SEMICOLON.join(parts), figures, tuple(problems))


def _is_allowed_tail(run_data: RunData, bursts: Sequence[CommitBurst], since: float) -> bool:
    """Tell whether the next site failover lost everything that was acknowledged from `since`, and was allowed to."""
    failover = next((failover for failover in list_site_failovers(run_data) if failover.time > since), None)
    if failover is None or not run_data.limits.rpo_s or since < failover.kept_until:
        return False
    lost = [answer.time for answer in failover.lost]
    for burst in bursts:
        tail = {number: time for number, time in enumerate(burst.acknowledged) if since <= time < failover.time}
        if tail.keys() - set(burst.missing or ()):
            return False
        lost += tail.values()
    return max(lost) - min(lost) <= run_data.limits.rpo_s


def _was_disk_filled(run_data: RunData, burst: CommitBurst) -> bool:
    """Tell whether the fault STORAGE_FULL, not healed yet, left no room for the burst's rows.

    Clients may be served all the same: queries need no room, and some of their tables still have a little.
    """
    entries = run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE, Kind.HEAL)
    earlier = [entry for entry in entries if entry.name == STORAGE_FULL and entry.time <= burst.began]
    is_filled = bool(earlier) and earlier[-1].kind != Kind.HEAL
    return is_filled and not burst.has_met_fault and burst.error.startswith(NO_ROOM)


def _was_database_committing(run_data: RunData, burst: CommitBurst) -> bool:
    """Tell whether nothing had disturbed the database yet, or its clients were served just before."""
    if all(
        entry.time > burst.began for entry in run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE, Kind.STEP)
    ):
        return True
    faults = [entry.end for entry in run_data.timeline_entries(Kind.FAULT, Kind.LOSS) if entry.time < burst.began]
    until = min(burst.fault_began, burst.failed_at or burst.fault_began)
    since = max([burst.began - 1, *faults])
    for attempt in attempts_from_ledger([*run_data.history, *run_data.probes]):
        is_served = attempt.phase is ClientRequestState.OK and attempt.server in burst.servers
        if is_served and since < attempt.invoked and attempt.ended < until:
            return True
    return False


def _count_operations_under_way(run_data: RunData, burst: CommitBurst) -> int:
    """Count the unanswered operations at the last commit, or at the end of the injection if that came first."""
    moment = min(max([burst.fault_began, *burst.acknowledged]), burst.fault_ended)
    return sum(attempt.invoked <= moment < attempt.ended for attempt in attempts_from_ledger(run_data.history))
