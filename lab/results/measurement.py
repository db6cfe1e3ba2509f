"""What the ledger of `lab measure` shows: outages, lost rows, and clients. docs/reference/measure.md has the rules.

An attempt is one record, written at its end. `server` is the target, such as `#1`; `operation` is the kind of client;
`key` is the row's number; `request` has the time `sent`; `response` names the database, at a session's first answer.
A target has an open session on each instance. `request` then has the number `session`, and `last` if it logs off.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cached_property, reduce
from itertools import chain, combinations
from math import inf

from lab.core.text import _
from lab.results.history import LedgerRecord
from lab.results.metadata import MEASURE, RunMetadata
from lab.results.outages import Outage, intersect_outages, join_outages
from lab.results.primaries import PrimaryPeriod, list_primary_periods
from lab.results.run_data import Row, RunData

SESSION, LOGON, GET = "session", "logon", "get"
KINDS = {SESSION: _("open session"), LOGON: _("new logon"), GET: "GET"}
PERIODS_S = {SESSION: 0.1, LOGON: 1.0, GET: 0.2}
ALIVE, END, CLIENTS, DROPPED = "(alive)", "(end)", "(clients)", "(dropped)"  # records that are no attempts
MARK, PAUSE = "note", "not_measured"  # kinds in the timeline
PRIMARY = "primary"  # in final.json, and in the verdict's summary
STALL_S = 1.0
STABLE_S = 5.0  # a shorter time of service does not end an outage
SLOW_LOGON_FACTOR = 3  # a silent address costs the whole connect time-out, or much less if a router reports it
RECENT_LOGONS = 10
SLOWDOWN_ANSWERS = 3  # so many slow answers in a row are a slow service; fewer are a hang
TITLE = _("Measurement of a system outside the lab")
SCOPE = _(
    "The lab only watched; it caused no fault. The figures hold for these connect strings, from this machine, with "
    "python-oracledb in {} mode, no pool, and a call time-out of {:g} s. Applications can take "
    "longer. This run is no rehearsal of a clause of the plan."
)


def is_measurement(run: RunMetadata) -> bool:
    """Return whether `lab measure` made this run."""
    return run.purpose == MEASURE


def describe_scope(run: RunMetadata) -> str:
    """Return the note on what a measurement's figures hold for."""
    measurement = run.as_measurement()
    return SCOPE.format("thick" if measurement.oracle_client else "thin", measurement.timeout_s)


def is_url(target: str) -> bool:
    """Return whether a target is a URL for GET."""
    return target.lower().startswith(("http://", "https://"))


def overdue_after_s(kind: str, timeout_s: float) -> float:
    """Return the time between two answers that is an outage even without an error."""
    return PERIODS_S[kind] + (STALL_S if kind == SESSION else timeout_s)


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
                gaps[target, SESSION] = join_outages(self._find_gaps(target, SESSION), 0)
                gaps[target, LOGON] = list(self._find_logon_gaps(target, gaps[target, SESSION]))
            else:
                gaps[target, GET] = list(self._find_gaps(target, GET))
        return gaps

    def _duration_s(self, record: LedgerRecord) -> float:
        """Return how long an answer took, or 0 for an error."""
        return 0.0 if record.error else self.measured_s(record.request["sent"], record.time)

    def _find_usual_durations(self, target: str, kind: str) -> dict[float, float]:
        """Map the time of each slow answer, and of each session's last, to the seconds that were usual then.

        That is the longest time that SLOWDOWN_ANSWERS answers in a row, with this one among them, have all taken.
        """
        sessions = defaultdict[int, list[LedgerRecord]](list)
        for record in self.records[target, kind]:
            if not record.error or record.time <= self.end:
                sessions[record.request.get("session", 0)].append(record)
        usual: dict[float, float] = {}
        for records in sessions.values():
            durations = [self._duration_s(record) for record in records]
            for first in range(len(records) - SLOWDOWN_ANSWERS + 1):
                shortest_s = min(durations[first : first + SLOWDOWN_ANSWERS])
                for index in range(first, first + SLOWDOWN_ANSWERS):
                    if durations[index] > STALL_S or index == len(records) - 1:
                        time = records[index].time
                        usual[time] = max(usual.get(time, 0.0), shortest_s)
        return usual

    def list_slow_answers(self, target: str, kind: str) -> list[tuple[float, float]]:
        """Return (time, seconds) of each answer that took over STALL_S, and is no part of an outage."""
        slow = []
        for record in self.records[target, kind]:
            seconds = self._duration_s(record)
            if seconds > STALL_S and not any(gap.start < record.time <= gap.end for gap in self.gaps[target, kind]):
                slow.append((record.time, seconds))
        return slow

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
        """Yield the waits with an error, and the hangs. A slow service is no gap, unless it exceeds --rto."""
        usual = self._find_usual_durations(target, kind)
        for wait, has_failed in self._list_waits(target, kind):
            usual_s = usual.get(wait.end if wait.ended else wait.start, 0.0)
            limit_s = min(PERIODS_S[kind] + self._find_allowed_wait_s(wait, usual_s), self.run.rto_s or inf)
            if has_failed and wait.ended and STALL_S < usual_s < limit_s:
                yield replace(wait, end=wait.end - usual_s)  # the service was back when it began this slow answer
            elif has_failed or self.measured_s(wait.start, wait.end) > max(limit_s, PERIODS_S[kind] + STALL_S):
                yield wait

    def _find_allowed_wait_s(self, wait: Outage, usual_s: float) -> float:
        """Return how long a wait without an error may be, and still be no hang."""
        steady_s = usual_s + max(usual_s, STALL_S)
        if wait.kind != GET:
            return steady_s
        if wait.ended:
            return self.run.timeout_s
        records = self.records[wait.target, GET]
        if not records or records[-1].error:
            return steady_s
        # The last request has no result. That is no outage if another took as long and succeeded.
        slowest_s = min(max(map(self._duration_s, records)), self.run.timeout_s)
        return max(steady_s, slowest_s)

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

    def list_served_periods(self, target: str) -> list[tuple[float, float]]:
        """Return (start, end) of each period in which the open sessions were served."""
        edges = [0.0]
        for gap in self.gaps[target, SESSION]:
            edges += [gap.start, gap.end]
        edges.append(self.end_of(target))
        return [(start, end) for start, end in zip(edges[::2], edges[1::2], strict=True) if start < end]

    @cached_property
    def groups(self) -> Sequence[Sequence[str]]:
        """The groups of targets that replace each other. One target of each group must serve."""
        if self.run.groups is not None:
            return self.run.groups
        # Release 2.2 stored no groups. Its guide required each target that served at the start to serve again.
        opened_s = dict.fromkeys(self.databases, inf)
        for target in self.databases:
            if sessions := self.records[target, SESSION]:
                opened_s[target] = self.measured_s(0, sessions[0].request["sent"])
        late = [target for target in opened_s if opened_s[target] > min(opened_s.values()) + STALL_S]
        return [[target] for target in self.run.names if target not in (*late, *self.run.unusable_urls)]

    def list_kinds(self, target: str) -> tuple[str, ...]:
        """Return the kinds of a target's clients, the most frequent first."""
        return (SESSION, LOGON) if target in self.databases else (GET,)

    def _find_group_gaps(self, group: Sequence[str], kind: str) -> list[Outage]:
        """Return the times in which no target of a group served."""
        gaps_of_targets = []
        for target in group:
            own = self.gaps[target, kind]
            if len(group) > 1 and target in self.dropped and all(gap.ended for gap in own):
                own = [*own, Outage(target, kind, self.end_of(target), self.end, ended=False)]
            gaps_of_targets.append(own)
        gaps = list(reduce(intersect_outages, gaps_of_targets))
        # A target that was dropped may have served afterwards. So the time after that cannot fail the run.
        dropped_at = min((self.end_of(target) for target in group if target in self.dropped), default=inf)
        for index, gap in enumerate(gaps):
            would_fail = not gap.ended or gap.end - gap.start > (self.run.rto_s or inf)
            if would_fail and gap.end >= dropped_at:
                gaps[index] = replace(gap, end=max(gap.start, dropped_at), ended=False, successor="")
        return gaps

    def was_measured_to_end(self, target: str) -> bool:
        """Return whether a target, and all that replace it, were measured until a regular end."""
        groups = (group for group in self.groups if target in group)
        return bool(self.records["", END]) and all(self.dropped.keys().isdisjoint(group) for group in groups)

    def _list_outages(self, with_pauses: bool) -> Iterator[Outage]:
        for group in self.groups:
            for kind in self.list_kinds(group[0]):
                pauses = [Outage(group[0], kind, pause.time, pause.end) for pause in self.pauses if with_pauses]
                yield from join_outages([*self._find_group_gaps(group, kind), *pauses], STABLE_S)

    @cached_property
    def outages(self) -> list[Outage]:
        """The outages of all groups, in order."""
        return sorted(self._list_outages(with_pauses=False), key=lambda outage: outage.start)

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
    def longest_outage_s(self) -> float:
        """The measured length of the longest outage, to 0.1 s."""
        return round(max((self.measured_s(outage.start, outage.end) for outage in self.outages), default=0.0), 1)

    @property
    def longest_possible_outage_s(self) -> float:
        """The longest outage if there was no service in any pause of the measuring machine."""
        return max((outage.end - outage.start for outage in self._list_outages(with_pauses=True)), default=0.0)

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

    def list_likely_primaries(self) -> list[str]:
        """Sort the databases: first the one that served last, and of two, the one that began to serve later."""
        last = {key: (self.list_served_periods(key) or [(0.0, 0.0)])[-1] for key in self.databases}
        return sorted(last, key=lambda key: last[key][::-1], reverse=True)

    @cached_property
    def primary_periods(self) -> list[PrimaryPeriod]:
        """The primaries in their order, with the final one if it was read."""
        return list_primary_periods(self.attempts, self.primary.get("database") if self.primary else None)

    @cached_property
    def acknowledged(self) -> list[LedgerRecord]:
        """The records of the rows whose COMMIT succeeded."""
        return [record for record in self.attempts if record.key and not record.error]

    @cached_property
    def lost(self) -> list[LedgerRecord]:
        """The acknowledged rows that the final primary lacks; empty if it was not read."""
        return [record for record in self.acknowledged if record.key not in self.kept] if self.primary else []

    @cached_property
    def _losses(self) -> list[tuple[float, float, float]]:
        """The times of the last kept row before each loss (-inf without one), and of its first and last row."""
        losses: list[tuple[float, float, float]] = []
        kept_at = -inf
        for record in self.acknowledged:
            if record.key in self.kept:
                kept_at = record.time
            elif not losses or kept_at - losses[-1][2] > STALL_S:  # two sessions' answers can overtake each other
                losses.append((kept_at, record.time, record.time))
            else:
                losses[-1] = (*losses[-1][:2], record.time)
        return losses

    @property
    def lost_span_s(self) -> float:
        """The longest time from the first to the last row of one loss. Each failover of a run has its own."""
        return max((last - first for _kept_at, first, last in self._losses), default=0.0)

    @property
    def longest_possible_loss_s(self) -> float:
        """The longest loss if it includes the time without rows before it, and a pause after it.

        Only a kept row shows that the standby still received redo. So this is infinite if the first row is lost.
        """
        longest_s = 0.0
        for kept_at, first, last in self._losses:
            start = kept_at if first - kept_at > STALL_S else first
            starts = [pause.time for pause in self.pauses if abs(first - pause.end) < STALL_S]
            ends = [pause.end for pause in self.pauses if abs(last - pause.time) < STALL_S]
            longest_s = max(longest_s, max([last, *ends]) - min([start, *starts]))
        return longest_s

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
