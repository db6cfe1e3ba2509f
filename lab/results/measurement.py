"""What the ledger of `lab measure` shows: outages, lost rows, and clients. docs/how-to/measure.md has the rules.

An attempt is one record, written at its end. `server` is the target, such as `#1`; `operation` is the kind of client;
`key` is the row's number; `request` has the time `sent`; `response` names the database, at a session's first answer.
A target has an open session on each instance. `request` then has the number `session`, and `last` if it logs off.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from functools import cached_property
from itertools import chain, combinations, product
from math import inf

from lab.core.text import _
from lab.results.history import LedgerRecord
from lab.results.metadata import MEASURE, RunMetadata
from lab.results.run_data import Row, RunData

SESSION, LOGON, GET = "session", "logon", "get"
KINDS = {SESSION: _("open session"), LOGON: _("new logon"), GET: "GET"}
PERIODS_S = {SESSION: 0.1, LOGON: 1.0, GET: 0.2}
ALIVE, END, CLIENTS, DROPPED = "(alive)", "(end)", "(clients)", "(dropped)"  # records that are no attempts
MARK, PAUSE = "note", "not_measured"  # kinds in the timeline
PRIMARY = "primary"  # in final.json
STALL_S = 1.0
STABLE_S = 5.0  # a shorter time of service does not end an outage
SLOW_LOGON_FACTOR = 3  # a silent address costs the whole connect time-out, or much less if a router reports it
RECENT_LOGONS = 10
TITLE = _("Measurement of a system outside the lab")
SCOPE = _(
    "The lab only watched; it caused no fault. The figures hold for these connect strings, from this machine, with "
    "python-oracledb in {} mode. Applications can take longer. This run is no rehearsal of a clause of the plan."
)


def is_measurement(run: RunMetadata) -> bool:
    """Return whether `lab measure` made this run."""
    return run.purpose == MEASURE


def describe_scope(run: RunMetadata) -> str:
    """Return the note on what a measurement's figures hold for."""
    return SCOPE.format("thick" if run.as_measurement().oracle_client else "thin")


def is_url(target: str) -> bool:
    """Return whether a target is a URL for GET."""
    return target.lower().startswith(("http://", "https://"))


def overdue_after_s(kind: str, timeout_s: float) -> float:
    """Return the time between two answers that is an outage even without an error."""
    return PERIODS_S[kind] + (timeout_s if kind == LOGON else STALL_S)


@dataclass(frozen=True)
class Outage:
    """A time without stable service for one kind of client.

    Attributes:
        successor: The other target that ended it, if any.
        returns: (start, end) of each time of service in it that was shorter than STABLE_S.
        is_slow_logon: Whether it is only the wait for one logon, without an error, while open sessions were served.
    """

    target: str
    kind: str
    start: float
    end: float
    ended: bool = True
    successor: str = ""
    returns: tuple[tuple[float, float], ...] = ()
    is_slow_logon: bool = False

    @property
    def follows_service(self) -> bool:
        """Whether the client had been served before."""
        return self.start > 0


class Measurement:
    """The figures of one run of `lab measure`. All times are seconds since the run began."""

    def __init__(self, run_data: RunData) -> None:
        self.run_data = run_data
        self.run = run_data.run.as_measurement()
        self.pauses = run_data.timeline_entries(PAUSE)
        self.records = defaultdict[tuple[str, str], list[LedgerRecord]](list)
        for record in run_data.history:
            self.records[record.server, record.operation].append(record)
        self.attempts = [record for record in run_data.history if record.server]
        self.end = next((record.time for record in self.records["", END]), run_data.end)
        self.dropped = {record.request["target"]: record for record in self.records["", DROPPED]}
        self.databases: list[str] = list(self.run.connect_strings)
        self.primary: Row | None = run_data.final[PRIMARY][0] if run_data.final else None
        self.kept = {str(row) for row in self.primary["rows"]} if self.primary else set()

    def name(self, target: str) -> str:
        """Return a target's number and name."""
        return f"{target} {self.run.names[target]}"

    def clock(self, time: float) -> str:
        """Format a time as the measuring machine's time of day, to 0.1 s."""
        return f"{datetime.fromisoformat(self.run.clock) + timedelta(seconds=time):%H:%M:%S.%f}"[:-5]

    def measured_s(self, start: float, end: float) -> float:
        """Return the length of a period without the measuring machine's pauses."""
        return end - start - sum(max(0, min(end, pause.end) - max(start, pause.time)) for pause in self.pauses)

    def end_of(self, target: str) -> float:
        """Return the time until which a target was measured."""
        return self.dropped[target].time if target in self.dropped else self.end

    @cached_property
    def gaps(self) -> dict[tuple[str, str], list[Outage]]:
        """The times without service by target and kind of client, whatever the other targets did."""
        gaps: dict[tuple[str, str], list[Outage]] = {}
        for target in self.run.names:
            if target in self.databases:
                gaps[target, SESSION] = _join_outages(self._find_gaps(target, SESSION), 0)
                gaps[target, LOGON] = list(self._find_logon_gaps(target, gaps[target, SESSION]))
            else:
                gaps[target, GET] = list(self._find_gaps(target, GET))
        return gaps

    def _list_waits(self, target: str, kind: str) -> Iterator[tuple[Outage, bool]]:
        """Yield each wait for an answer that is longer than usual or has an error, and whether it has one.

        The user of a session that failed waits until any new session of the target is served.
        """
        usual_s = PERIODS_S[kind] + STALL_S
        last_answers: dict[int, float] = {}  # by open session
        lost_since = 0.0
        has_failed = False
        for record in self.records[target, kind]:
            session = record.request.get("session", 0)
            if record.error and record.time > self.end:
                continue  # no further attempt was made, so only the wait until the end is known
            if record.error:
                lost_since = min(lost_since, last_answers.pop(session, record.request["sent"]))
                has_failed = has_failed or not self._may_be_caused_by_pause(record)
                continue
            is_new = session not in last_answers
            start = min(last_answers.pop(session, lost_since), record.request["sent"])
            if (is_new and has_failed) or record.time - start > usual_s:
                yield Outage(target, kind, start, record.time), is_new and has_failed
            if is_new:
                lost_since = inf
                has_failed = False
            if not record.request.get("last"):
                last_answers[session] = record.time
        end = self.end_of(target)
        was_never_served = lost_since == 0
        start = min(end, lost_since, *last_answers.values())
        yield Outage(target, kind, start, end, ended=False), has_failed or was_never_served

    def _find_gaps(self, target: str, kind: str) -> Iterator[Outage]:
        for wait, has_failed in self._list_waits(target, kind):
            if has_failed or self.measured_s(wait.start, wait.end) > PERIODS_S[kind] + STALL_S:
                yield wait

    def _find_logon_gaps(self, target: str, session_gaps: list[Outage]) -> Iterator[Outage]:
        """Yield the gaps of new logons. They are a second apart, so one may begin with the open sessions' gap."""
        limit_s = min(overdue_after_s(LOGON, self.run.timeout_s), self.run.rto_s or inf)
        sent_at = {record.time: record.request["sent"] for record in self.records[target, LOGON] if not record.error}
        recent = list(sent_at)[-RECENT_LOGONS:]
        usual_s = max((self.measured_s(sent_at[answered], answered) for answered in recent), default=0.0)
        for wait, has_failed in self._list_waits(target, LOGON):
            seconds = self.measured_s(wait.start, wait.end)
            due = min(wait.start + PERIODS_S[LOGON] + PERIODS_S[SESSION], wait.end)
            shared = [gap.start for gap in session_gaps if gap.start <= due <= gap.end]
            # The last logon is always cut off. That is no outage if others took about as long and succeeded.
            is_usual = not wait.ended and seconds <= SLOW_LOGON_FACTOR * usual_s
            if has_failed or (shared and not is_usual and seconds > PERIODS_S[LOGON] + STALL_S):
                yield replace(wait, start=max([wait.start, *shared])) if wait.follows_service else wait
            elif seconds > limit_s and (wait.ended or is_usual):
                usual_s = max(usual_s, seconds)
                yield replace(wait, start=sent_at.get(wait.end, wait.start), ended=True, is_slow_logon=True)
            elif seconds > limit_s:
                yield wait

    def _may_be_caused_by_pause(self, failure: LedgerRecord) -> bool:
        """Return whether the attempt spans a pause or is the first after it, when its connection may have expired."""
        sent = failure.request["sent"] - PERIODS_S[SESSION] * 1.5
        return any(sent <= pause.end <= failure.time for pause in self.pauses)

    def list_served_periods(self, target: str, kind: str = SESSION) -> list[tuple[float, float]]:
        """Return (start, end) of each period in which a client was served."""
        edges = [0.0]
        for gap in self.gaps[target, kind]:
            if not gap.is_slow_logon:
                edges += [gap.start, gap.end]
        edges.append(self.end_of(target))
        return [(start, end) for start, end in zip(edges[::2], edges[1::2], strict=True) if start < end]

    @cached_property
    def clients_strings(self) -> list[str]:
        """The connect strings that served first. The others count as standbys until they serve."""
        opened_s = dict.fromkeys(self.databases, inf)
        for target in self.databases:
            if sessions := self.records[target, SESSION]:
                opened_s[target] = self.measured_s(0, sessions[0].request["sent"])
        return [target for target in opened_s if opened_s[target] <= min(opened_s.values()) + STALL_S]

    @cached_property
    def outages(self) -> list[Outage]:
        """All outages in order. A standby, and a URL that failed before the run, count from their first answer."""
        outages = []
        for (target, kind), gaps in self.gaps.items():
            other_sites = list(self._list_starts_of_other_sites(target, kind))
            is_due = target not in self.run.unusable_urls if kind == GET else target in self.clients_strings
            for gap in gaps:
                if gap.follows_service or is_due:
                    successors = sorted([*other_sites, *(() if is_due else self._list_switches_back(gap))])
                    ends = ((time, other) for time, other in successors if gap.start < time < gap.end)
                    outages.append(next((replace(gap, end=t, ended=True, successor=key) for t, key in ends), gap))
        return _join_outages(outages, STABLE_S)

    @cached_property
    def total_outage_s(self) -> float:
        """The seconds in which any client was not served. Slow logons and short returns of service do not count."""
        periods: list[tuple[float, float]] = []
        for outage in self.outages:
            if not outage.is_slow_logon:
                edges = [outage.start, *chain(*outage.returns), outage.end]
                periods += zip(edges[::2], edges[1::2], strict=True)
        total_s = counted_until = 0.0
        for start, end in sorted(periods):
            if end > counted_until:
                total_s += self.measured_s(max(start, counted_until), end)
                counted_until = end
        return total_s

    @property
    def longest_possible_outage_s(self) -> float:
        """The longest outage if there was no service in any pause of the measuring machine."""
        outages = list(self.outages)
        for (target, kind), pause in product(self.gaps, self.pauses):
            outages.append(Outage(target, kind, pause.time, pause.end))
        return max((outage.end - outage.start for outage in _join_outages(outages, STABLE_S)), default=0.0)

    def list_stranded_strings(self, limit_s: float) -> list[str]:
        """Return the clients' strings that did not serve again within the limit, whatever another target did."""
        stranded = []
        for target in self.clients_strings:
            gaps = _join_outages([*self.gaps[target, SESSION], *self.gaps[target, LOGON]], STABLE_S)
            if any(not gap.ended or round(gap.end - gap.start, 1) > limit_s for gap in gaps):
                stranded.append(target)
        return stranded

    @cached_property
    def unwatched_instances(self) -> list[str]:
        """The instances that were open at the start, or took a logon, and on which no session was open in time."""
        first_outage = min((outage.start for outage in self.outages if not outage.is_slow_logon), default=inf)
        known = set(self.run.instances or ())
        watched: set[str] = set()
        for record in self.attempts:
            if record.response and not record.error and record.time <= first_outage:
                (watched if record.operation == SESSION else known).add(record.response["instance"].upper())
        return sorted(known - watched)

    def _list_starts_of_other_sites(self, target: str, kind: str) -> Iterator[tuple[float, str]]:
        """Yield (time, other target) for each start of service at a target that never served together with this one."""
        for other in self.databases if kind != GET else ():
            pairs = product(self.list_served_periods(target), self.list_served_periods(other))
            if other != target and not any(max(a[0], b[0]) < min(a[1], b[1]) for a, b in pairs):
                yield from ((start, other) for start, _end in self.list_served_periods(other, kind))

    def _list_switches_back(self, gap: Outage) -> Iterator[tuple[float, str]]:
        """Yield (time, target) for each new session of the clients at another database than this standby's."""
        own = {record.response["database"] for record in self.records[gap.target, SESSION] if record.response}
        for target in self.clients_strings if own else ():
            for record in self.records[target, SESSION]:
                if record.response and not record.error and record.response["database"] not in own:
                    yield record.time, target

    def list_likely_primaries(self) -> list[str]:
        """Sort the databases: first the one that served last, and of two, the one that began to serve later."""
        last = {key: (self.list_served_periods(key) or [(0.0, 0.0)])[-1] for key in self.databases}
        return sorted(last, key=lambda key: last[key][::-1], reverse=True)

    @cached_property
    def acknowledged(self) -> list[LedgerRecord]:
        """The records of the rows whose COMMIT succeeded."""
        return [record for record in self.attempts if record.key and not record.error]

    @cached_property
    def lost(self) -> list[LedgerRecord]:
        """The acknowledged rows that the final primary lacks; empty if it was not read."""
        return [record for record in self.acknowledged if record.key not in self.kept] if self.primary else []

    @cached_property
    def lost_span_s(self) -> float:
        """The longest time from the first to the last row of one loss. Each failover of a run has its own."""
        longest_s = first = last = 0.0
        is_over = True
        for record in self.acknowledged:
            if record.key in self.kept:
                is_over = is_over or record.time - last > STALL_S  # two sessions' answers can overtake each other
                continue
            if is_over:
                first = record.time
            last = record.time
            is_over = False
            longest_s = max(longest_s, last - first)
        return longest_s

    @property
    def paused_beside_loss_s(self) -> float:
        """The length of the pauses just before or after a loss. Rows would have been written then, and perhaps lost."""
        seconds = 0.0
        for pause in self.pauses:
            is_before = any(abs(record.time - pause.end) < STALL_S for record in self.lost)
            is_after = any(abs(record.time - pause.time) < STALL_S for record in self.lost)
            if is_before != is_after:  # one in the middle is part of the span
                seconds += pause.end - pause.time
        return seconds

    @property
    def has_hole(self) -> bool:
        """Whether a session lost a row and kept a later one. A failover loses only the last commits."""
        has_lost: dict[tuple[str, int], bool] = {}
        for record in self.acknowledged:
            session = record.server, record.request.get("session", 0)
            if has_lost.get(session) and record.key in self.kept and not record.response:
                return True
            has_lost[session] = record.key not in self.kept
        return False

    def find_double_writes(self) -> Iterator[tuple[str, str, float, float]]:
        """Yield (target, other target, start, end) for each period in which two databases took writes.

        Databases differ by DB_UNIQUE_NAME, which a RAC's instances share. A clone has the same name, but then one
        session's rows are lost while the other's later rows are kept. One database loses only its last commits.
        """
        spans: dict[tuple[str, float, str, bool], list[float]] = {}  # from the first answer to the last request
        sessions: dict[tuple[str, int], tuple[float, str]] = {}
        for record in self.acknowledged:
            session = record.server, record.request.get("session", 0)
            if record.response:
                sessions[session] = record.time, record.response["database"]
            key = (record.server, *sessions[session], record.key in self.kept)
            spans.setdefault(key, [record.time, 0.0])[1] = record.request["sent"]
        for (first, a), (second, b) in combinations(spans.items(), 2):
            if first[2:] != second[2:] and max(a[0], b[0]) < min(a[1], b[1]):
                yield first[0], second[0], max(a[0], b[0]), min(a[1], b[1])

    def list_clients_before(self) -> set[str] | None:
        """Return the clients of the last reading before each outage, or else of the first. None if there is none."""
        readings, connected, before = self.records["", CLIENTS], set[str](), set[str]()
        starts = [outage.start for outage in self.outages if not outage.is_slow_logon]
        wanted = {sum(reading.time <= start for reading in readings) for start in starts} or {1}
        for number, reading in enumerate(readings, 1):
            connected = connected.union(reading.request["came"]).difference(reading.request["went"])
            before |= connected if number in wanted else set()
        return before if readings and wanted != {0} else None


def _join_outages(outages: Iterable[Outage], stable_s: float) -> list[Outage]:
    """Sort outages, and join those of one client that have less than `stable_s` of service between them."""
    joined: list[Outage] = []
    positions: dict[tuple[str, str], int] = {}  # of the last outage, by the target and the kind that served after it
    for outage in sorted(outages, key=lambda outage: outage.start):
        if outage.is_slow_logon:
            joined.append(outage)
            continue
        position = positions.pop((outage.target, outage.kind), None)
        if position is None or outage.start - joined[position].end >= stable_s:
            position = len(joined)
            joined.append(outage)
        else:
            earlier = joined[position]
            service = [(earlier.end, outage.start)] if outage.start > earlier.end else []
            joined[position] = replace(
                earlier,
                end=max(earlier.end, outage.end),
                ended=earlier.ended and outage.ended,
                successor=outage.successor or earlier.successor,
                returns=(*earlier.returns, *service),
            )
        positions[outage.successor or outage.target, outage.kind] = position
    return joined
