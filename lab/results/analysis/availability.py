"""Availability per group of clients: every second of a run is in exactly one class.

Every outage figure of a rehearsal comes from `compute_availability`. docs/verdicts.md explains the rules.
"""

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from itertools import groupby, pairwise
from math import inf
from typing import NamedTuple

from lab.plan.areas import PROBE_INTERVAL_S
from lab.results.analysis.attempts import ClientRequestAttempt, attempts_from_ledger
from lab.results.analysis.locked_out import without_lock_waits
from lab.results.analysis.user_outages import HANGING_S, find_user_outages
from lab.results.analysis.windows import workload_end_time
from lab.results.history import EMERGENCY_SERVER, LOCUST_USER, PROBE, REENTRY_CLIENT, ClientRequestState
from lab.results.metadata import WorkloadParameters
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry

RESOLUTION_S = 0.2  # a shorter stall cannot be told from the usual delays of the probe's answers
# Where no probe runs, a pause without any failure says little: patients arrive at random. These are the longest such
# pauses that still count as service. The emergency server's first users are a few people, before its probe starts.
UNPROBED_PAUSE_S, FALLBACK_PAUSE_S = 2.0, 10.0


class AvailabilityState(StrEnum):
    """The state of the service during a period: served, fallback, planned stop or outage.

    Fallback means that staff work on the emergency server, on offline cashier PCs or on paper.
    """

    SERVED = "served"
    FALLBACK = "fallback"
    PLANNED = "planned stop"
    OUTAGE = "outage"


class TimeInterval(NamedTuple):
    """A period with a start time and an end time, both in seconds since the run began."""

    start: float
    end: float

    @property
    def seconds(self) -> float:
        """The length of the period."""
        return self.end - self.start


@dataclass(frozen=True)
class ClientGroupAvailability:
    """The availability of the service for the clients that normally use one application server.

    Attributes:
        name: `outpatient` or `inpatient`. For a user-defined site, it is the server's name.
        periods: The time intervals spent in each state, such as served or outage, in order of time.
            Together they cover the whole workload without overlap.
        recovered: Whether the main system served these clients at the end of the run, without a restart by the lab.
        left_behind_s: The longest time that one operation waited while other requests were answered.
        left_behind_period: From that operation's first attempt to its last one.
    """

    name: str
    periods: dict[AvailabilityState, list[TimeInterval]]
    recovered: bool
    left_behind_s: float
    left_behind_period: TimeInterval

    def total_seconds_in(self, service: AvailabilityState) -> float:
        """Return the total seconds that these clients spent in one state, such as outage."""
        return sum(period.seconds for period in self.periods[service])

    @property
    def longest_outage(self) -> TimeInterval:
        """The time interval of the longest unplanned outage, or (0, 0) if these clients had no outage."""
        return max(
            self.periods[AvailabilityState.OUTAGE], key=lambda period: period.seconds, default=TimeInterval(0.0, 0.0)
        )

    @property
    def longest_planned_stop_s(self) -> float:
        """The seconds of the longest time that a planned stop left these clients without service."""
        return max((period.seconds for period in self.periods[AvailabilityState.PLANNED]), default=0.0)


def compute_availability(run_data: RunData) -> list[ClientGroupAvailability]:
    """Divide the run into periods of service, fallback, planned stop and outage for each client group."""
    names = (run_data.run.parameters or WorkloadParameters()).groups or {}
    homes = list(dict.fromkeys([*names, *run_data.limits.servers]))
    by_home, fallbacks = (
        defaultdict[str, list[ClientRequestAttempt]](list),
        defaultdict[str, list[ClientRequestAttempt]](list),
    )
    for attempt in attempts_from_ledger((*without_lock_waits(run_data).history, *run_data.probes)):
        if attempt.desk == REENTRY_CLIENT:  # this serves no patient, and is no fallback system
            continue
        home = next((name for name in (attempt.desk.partition(" ")[0], attempt.server) if name in homes), None)
        (by_home[home] if home else fallbacks[attempt.server]).append(attempt)
    groups = []
    for home in homes:
        # A fallback serves the groups whose kind of business it does, unless the plan tells them to wait.
        usable = {
            server: tries
            for server, tries in fallbacks.items()
            if _successful_operation_names(tries) & _successful_operation_names(by_home[home])
            and not _must_wait(run_data, home, server)
        }
        groups.append(_compute_group_availability(names.get(home, home), by_home[home], usable, run_data))
    return groups


def _must_wait(run_data: RunData, home: str, fallback_server: str) -> bool:
    """Return whether the plan keeps the clients of the application server `home` off this fallback."""
    fallback = "emergency" if fallback_server == EMERGENCY_SERVER else "offline"
    return home in run_data.run.must_wait.get(fallback, ())


def has_waited_for_repair(run_data: RunData, group: ClientGroupAvailability) -> bool:
    """Return whether the main system ended the group's longest outage after the test had removed a fault in it."""
    outage = group.longest_outage
    is_served = any(period.start == outage.end for period in group.periods[AvailabilityState.SERVED])
    return is_served and any(outage.start < heal.time < outage.end for heal in run_data.timeline_entries(Kind.HEAL))


def successful_planned_stops(run_data: RunData) -> list[TimeInterval]:
    """Return the periods of planned downtime in which no fault was injected and no runbook step failed."""
    failures = [mark.time for mark in run_data.timeline_entries(Kind.FAULT, Kind.LOSS)]
    failures += [mark.end for mark in run_data.timeline_entries(Kind.STEP) if mark.detail.status == "failed"]
    stops = [TimeInterval(mark.time, mark.end) for mark in run_data.timeline_entries(Kind.PLANNED_STOP)]
    return [stop for stop in stops if not any(stop.start <= time <= stop.end for time in failures)]


def allowed_outage_seconds(
    run_data: RunData, groups: Sequence[ClientGroupAvailability], group: ClientGroupAvailability, outage: TimeInterval
) -> float:
    """Return the maximum seconds allowed for this outage of a client group.

    The limit is `wait_s` if this group must wait while other groups use a fallback system. It is
    `undisturbed_s` if the outage follows a planned stop with no new fault. Otherwise it is `rto_s`.
    """
    fallbacks = (period for other in groups for period in other.periods[AvailabilityState.FALLBACK])
    if not group.periods[AvailabilityState.FALLBACK] and any(
        outage.start < period.start < outage.end for period in fallbacks
    ):
        return run_data.limits.wait_s
    faults = [mark.time for mark in run_data.timeline_entries(Kind.FAULT, Kind.LOSS) if mark.time <= outage.end]
    after_a_stop = any(
        max(faults, default=0.0) < stop.end <= outage.start for stop in successful_planned_stops(run_data)
    )
    return run_data.limits.undisturbed_s if after_a_stop else run_data.limits.rto_s


def _compute_group_availability(
    name: str,
    main_attempts: list[ClientRequestAttempt],
    attempts_by_fallback: dict[str, list[ClientRequestAttempt]],
    run_data: RunData,
) -> ClientGroupAvailability:
    sustained_s = run_data.limits.sustained_s
    run = TimeInterval(
        min((mark.time for mark in run_data.timeline_entries(Kind.WORKLOAD)), default=0.0), workload_end_time(run_data)
    )
    probed = any(attempt.operation == PROBE and attempt.phase is ClientRequestState.OK for attempt in main_attempts)
    faults = [mark for mark in run_data.timeline_entries(Kind.FAULT, Kind.LOSS) if probed and mark.detail.host != ""]
    pause_s = HANGING_S if probed else UNPROBED_PAUSE_S
    down = _find_periods_without_service(main_attempts, run, pause_s, sustained_s, faults, _resolution_s(run_data))
    unanswered = [(sent.invoked, inf) for sent in main_attempts if sent.ended == inf and LOCUST_USER in sent.desk]
    if user_outages := find_user_outages(main_attempts) + unanswered:
        down = _merge_periods([*down, *user_outages], run, sustained_s)
    # A stop does not turn an outage that is already under way into planned time.
    stops = successful_planned_stops(run_data)
    planned = [
        TimeInterval(max(gap.start, stop.start), min(gap.end, stop.end))
        for gap in down
        if any(stop.start - HANGING_S < gap.start < stop.end for stop in stops)
        for stop in stops
    ]
    served = _subtract_gaps_from_interval(down, run)
    by_priority = {
        AvailabilityState.SERVED: served,
        AvailabilityState.FALLBACK: _find_fallback_periods(attempts_by_fallback, served, run, sustained_s),
        AvailabilityState.PLANNED: planned,
        AvailabilityState.OUTAGE: [run],
    }
    recovered = bool(served) and run.end - served[-1].end < UNPROBED_PAUSE_S
    if user_outages and all(end < inf for _start, end in user_outages):
        recovered |= _were_users_answered_since(main_attempts, run.end - UNPROBED_PAUSE_S - sustained_s, run.end)
    return ClientGroupAvailability(
        name,
        _split_run_by_availability(run, by_priority),
        recovered and not _was_unserved_at_restart(run_data, down),
        *_longest_wait_while_service_was_up(main_attempts, served),
    )


def _resolution_s(run_data: RunData) -> float:
    """Return the shortest stall that the run's probes can show.

    A gap always begins PROBE_INTERVAL_S after the last answer, so fewer probes never make an outage look shorter.
    """
    pace = (run_data.run.parameters or WorkloadParameters()).pace
    return RESOLUTION_S + pace.get("probe_interval", PROBE_INTERVAL_S) - PROBE_INTERVAL_S


def _were_users_answered_since(attempts: Sequence[ClientRequestAttempt], start: float, end: float) -> bool:
    """Return whether answers came in this period, and nothing failed after its start. Such users are slow, but back."""
    recent = [attempt for attempt in attempts if attempt.ended > start]
    return any(attempt.ended < end for attempt in recent) and not any(attempt.is_service_failure for attempt in recent)


def _was_unserved_at_restart(run_data: RunData, outages: Sequence[TimeInterval]) -> bool:
    """Return whether the lab restarted the application during one of these outages."""
    restarts = run_data.timeline_entries(Kind.APPLICATION_RESTART)
    return any(outage.start < restart.time <= outage.end for restart in restarts for outage in outages)


def _merge_periods(periods: Iterable[tuple[float, float]], run: TimeInterval, sustained_s: float) -> list[TimeInterval]:
    """Cut the periods to the run, and join those that overlap or are less than `sustained_s` seconds apart."""
    merged: list[TimeInterval] = []
    for start, end in sorted((max(start, run.start), min(end, run.end)) for start, end in periods):
        if start < end and merged and start - merged[-1].end < sustained_s:
            merged[-1] = TimeInterval(merged[-1].start, max(end, merged[-1].end))
        elif start < end:
            merged.append(TimeInterval(start, end))
    return merged


def _longest_wait_while_service_was_up(
    attempts: Sequence[ClientRequestAttempt], served_periods: Sequence[TimeInterval]
) -> tuple[float, TimeInterval]:
    waits = defaultdict[str, float](float)
    since: dict[str, float] = {}  # when the operation's previous attempt failed
    for attempt in (attempt for attempt in attempts if attempt.operation != PROBE):
        start = since.pop(attempt.key, attempt.invoked)
        if not attempt.is_service_failure and attempt.ended - start < HANGING_S:
            continue
        waits[attempt.key] += sum(
            max(0, min(attempt.ended, period.end) - max(start, period.start)) for period in served_periods
        )
        if attempt.is_service_failure:
            since[attempt.key] = attempt.ended
    if not waits or not served_periods:
        return 0.0, TimeInterval(0.0, 0.0)
    key = max(waits, key=waits.__getitem__)
    own = [attempt for attempt in attempts if attempt.key == key]
    return waits[key], TimeInterval(own[0].invoked, min(own[-1].ended, served_periods[-1].end))


def _find_periods_without_service(
    attempts: Sequence[ClientRequestAttempt],
    period: TimeInterval,
    pause_s: float,
    sustained_s: float,
    faults: Sequence[TimelineEntry] = (),
    resolution_s: float = RESOLUTION_S,
) -> list[TimeInterval]:
    """Return the periods within the time range `period` in which the service did not answer requests.

    `attempts` holds the clients' requests and the regular test requests (probes). A gap begins when the next
    probe response was due, and ends with the next response. It counts if a client's request failed in it,
    or if it is longer than `pause_s` seconds. Two such gaps are merged if they are less than `sustained_s` seconds
    apart. A shorter gap is slow service, unless it begins with the injection of one of the `faults`.
    """
    business = [attempt for attempt in attempts if attempt.operation != PROBE]
    failures = sorted(attempt.invoked for attempt in business if attempt.is_service_failure)
    answers = [time for time in _times_clients_were_served(attempts) if period.start < time < period.end]
    periods, last_failed = list[TimeInterval](), None
    for last, following in pairwise([period.start, *answers, period.end]):
        gap = TimeInterval(min(last + PROBE_INTERVAL_S, following), following)
        if bisect_left(failures, following) > bisect_left(failures, last) or gap.seconds > pause_s:
            if last_failed is not None and gap.start - periods[last_failed].end < sustained_s:
                gap = TimeInterval(periods[last_failed].start, following)
                del periods[last_failed:]
            last_failed = len(periods)
            periods.append(gap)
        elif gap.seconds > resolution_s and any(f.time < gap.end and gap.start < f.end + HANGING_S for f in faults):
            periods.append(gap)
    return [period for period in periods if period.seconds > 0]


def _times_clients_were_served(attempts: Sequence[ClientRequestAttempt]) -> Iterator[float]:
    """Yield the time of each response that shows that the service was working, in order.

    After a client's write request fails or hangs, responses to test requests (probes) are ignored until
    a write request is answered.
    """
    business = [attempt for attempt in attempts if attempt.operation != PROBE]
    trouble = sorted(
        attempt.invoked for attempt in business if attempt.is_service_failure or attempt.seconds > HANGING_S
    )
    answered = 0.0
    for attempt in attempts:
        if attempt.operation != PROBE and not attempt.is_service_failure:
            yield (answered := attempt.ended)
        elif attempt.phase is ClientRequestState.OK and bisect_right(trouble, attempt.ended) == bisect_left(
            trouble, answered
        ):
            yield attempt.ended


def _find_fallback_periods(
    attempts_by_fallback: dict[str, list[ClientRequestAttempt]],
    served_periods: list[TimeInterval],
    run_period: TimeInterval,
    sustained_s: float,
) -> list[TimeInterval]:
    """Find the periods in which staff worked on the emergency server, on offline PCs or on paper.

    The emergency server counts while it answers requests. A period on a PC or on paper begins with a
    successful operation. It ends when an operation fails there, or when a server answers again.
    """
    online = []
    if answers := list(_times_clients_were_served(attempts_by_fallback.get(EMERGENCY_SERVER, ()))):
        opened = TimeInterval(answers[0], answers[-1])
        online = _subtract_gaps_from_interval(
            _find_periods_without_service(
                attempts_by_fallback[EMERGENCY_SERVER], opened, FALLBACK_PAUSE_S, sustained_s
            ),
            opened,
        )
    offline = (tries for server, tries in attempts_by_fallback.items() if server != EMERGENCY_SERVER)
    returns = [period.start for period in (*served_periods, *online)]
    periods = list(online)
    for tries in offline:
        ends = [*returns, *(attempt.invoked for attempt in tries if attempt.is_service_failure)]
        periods += [
            TimeInterval(entry, min((end for end in ends if end > entry), default=run_period.end))
            for entry in _times_clients_were_served(tries)
        ]
    return periods


def _subtract_gaps_from_interval(gaps: Iterable[TimeInterval], period: TimeInterval) -> list[TimeInterval]:
    edges = [period.start, *(edge for gap in gaps for edge in gap), period.end]
    return [TimeInterval(start, end) for start, end in zip(edges[::2], edges[1::2], strict=True) if start < end]


def _split_run_by_availability(
    run_period: TimeInterval, periods_by_priority: dict[AvailabilityState, list[TimeInterval]]
) -> dict[AvailabilityState, list[TimeInterval]]:
    """Split the run's time into intervals that each have exactly one availability state.

    Where the given intervals overlap, the state that comes first in `periods_by_priority` is used.
    """
    claims = [(service, period) for service, periods in periods_by_priority.items() for period in periods]
    edges = sorted({edge for _, period in claims for edge in period if run_period.start <= edge <= run_period.end})

    def service_of(piece: tuple[float, float]) -> AvailabilityState:
        return next(service for service, period in claims if period.start <= piece[0] < period.end)

    partition: dict[AvailabilityState, list[TimeInterval]] = {service: [] for service in AvailabilityState}
    for service, adjacent in groupby(pairwise(edges), service_of):
        pieces = list(adjacent)
        partition[service].append(TimeInterval(pieces[0][0], pieces[-1][1]))
    return partition


def _successful_operation_names(attempts: Iterable[ClientRequestAttempt]) -> set[str]:
    return {attempt.operation for attempt in attempts if attempt.phase is ClientRequestState.OK} - {PROBE}
