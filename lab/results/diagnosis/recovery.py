"""The split of an outage between the database and a site's application, and the evidence for the second part.

The diagnosis never changes a verdict. docs/reference/application.md explains its sentences.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from math import inf

from lab.core.text import COMMA, SEMICOLON, _, labelled
from lab.results.analysis.availability import AvailabilityState, TimeInterval, compute_availability
from lab.results.analysis.windows import PeriodAfterFault, list_periods_after_faults
from lab.results.details import ConnectionsDetail
from lab.results.diagnosis.pools import (
    DEFAULTS,
    RECOMMENDED,
    list_recommended_settings,
    read_pool_measurements,
    read_recommended_settings,
)
from lab.results.diagnosis.settings import PoolSetting
from lab.results.metadata import ConnectionPools
from lab.results.run_data import RunData
from lab.results.timeline import Kind, TimelineEntry

LARGE_DELAY_S = 3.0
TIMEOUT_MARGIN_S = 2.0  # from the end of a time-out to the first answer
DRIVER_DEFAULT_TIMEOUTS = (
    PoolSetting("connect", _("the default connect time-out of Oracle's current drivers"), 20),
    PoolSetting("connect", _("the default connect time-out of Oracle's older drivers"), 60),
)
HIKARI_DEFAULT_TIMEOUT = PoolSetting("borrow", _("the default connectionTimeout of HikariCP"), 30)
# The kind of connection -> the purpose of the setting that helps, and the sentence. The strongest evidence is first.
CONNECTION_EVIDENCE = {
    "waiting": ("read", _("connections that still waited for an answer from the failed node {:.0f} s later: {}")),
    "connecting": ("connect", _("new connections that still waited for a silent address {:.0f} s later: {}")),
    "idle": ("validate", _("unused connections that were still open to the failed node {:.0f} s later: {}")),
}
PURPOSES = {
    "read": _("look at the read time-out, which must be longer than your slowest statement"),
    "connect": _("look at the connect time-out"),
    "borrow": _("look at how long a request waits for the pool"),
    "validate": _("look at how the pool tests a connection before it is used"),
    "refill": _("look at the connect string, and at whether the pool tries again after a failed logon"),
}
MEASURED_FAULTS = {
    ("power-loss", "default"): "power-loss",
    ("freeze", "default"): "freeze",
    ("kill-database", "default"): "crash",
    ("power-loss", "rac"): "rac",
}


@dataclass(frozen=True)
class ApplicationPool:
    """The pools and the settings that the lab found in an application."""

    names: Sequence[str]
    settings: Sequence[PoolSetting]

    def format_advice(self, purpose: str) -> str:
        """Name the settings for one purpose, with the values of the table of pools and those of the application."""
        examples = [
            labelled(pool, COMMA.join(settings))
            for pool in self.names or read_recommended_settings()
            if (settings := list_recommended_settings(pool, purpose))
        ]
        unread = _("{}, whose value the lab cannot read")
        texts = [
            unread.format(item.text) if item.is_unread else item.text
            for item in self.settings
            if item.purpose == purpose
        ]
        own = COMMA.join(texts[:5])
        advice = PURPOSES[purpose] + (_(" (measured with {})").format(SEMICOLON.join(examples)) if examples else "")
        missing = _("no such setting was found, but compiled code and images are not read")
        return SEMICOLON.join((advice, _("your application has {}").format(own) if own else missing))

    def find_timeouts_equal_to(self, seconds: float) -> list[PoolSetting]:
        """Return the time-outs that end just before `seconds`. A default counts only if no setting replaces it."""
        defaults = [*DRIVER_DEFAULT_TIMEOUTS, *([HIKARI_DEFAULT_TIMEOUT] if "HikariCP" in self.names else [])]
        replaced = {setting.purpose for setting in self.settings}
        timeouts = [*self.settings, *(default for default in defaults if default.purpose not in replaced)]
        return [timeout for timeout in timeouts if -0.5 <= seconds - timeout.seconds <= TIMEOUT_MARGIN_S]


def diagnose_recovery(run_data: RunData) -> Iterator[str]:
    """Yield the sentences of the diagnosis, for each fault after which the lab saw the database go and return."""
    outages = run_data.timeline_entries(Kind.DATABASE_OUTAGE)
    for period in list_periods_after_faults(run_data) if outages and run_data.timeline_entries(Kind.FAULT) else ():
        if own_outages := [outage for outage in outages if period.start < outage.end < period.end]:
            yield from _diagnose_fault(run_data, period, max(own_outages, key=lambda entry: entry.end - entry.time))


def _diagnose_fault(run_data: RunData, period: PeriodAfterFault, database: TimelineEntry) -> Iterator[str]:
    ends = [
        outage.end
        for group in compute_availability(run_data)
        if group.name != "database"  # these clients send SQL, and do not use the application
        for outage in group.periods[AvailabilityState.OUTAGE]
        if outage.start < database.end + LARGE_DELAY_S and outage.end > database.time
    ]
    if not ends:
        return
    restarts = [entry.time for entry in run_data.timeline_entries(Kind.APPLICATION_RESTART) if entry.time <= period.end]
    end = min([period.end, *(restarts or [max(ends)])])
    is_back, delay_s = not restarts and end < period.end, max(0.0, end - database.end)
    back = _("the database was back after {:.1f} s, your application {:.1f} s later")
    not_back = _("the database was back after {:.1f} s, your application was still not back {:.1f} s later")
    split = (back if is_back else not_back).format(database.end - period.start, delay_s)
    yield SEMICOLON.join((split, _("the lab then restarted it"))) if restarts else split
    runbook_end = _find_end_of_runbook(run_data, period, min(end, database.end + LARGE_DELAY_S))
    if end < runbook_end + LARGE_DELAY_S:
        yield _("the runbook's steps ran meanwhile, so this delay says nothing about the pool")
        return
    if runbook_end > database.end:
        sentence = _("the runbook ran for the first {:.1f} s of this delay; only the rest can be due to the pool")
        yield sentence.format(runbook_end - database.end)
    yield from _diagnose_pool(run_data, period, database, TimeInterval(max(database.end, runbook_end), end), is_back)


def _find_end_of_runbook(run_data: RunData, period: PeriodAfterFault, begun_before: float) -> float:
    """Return when the runbook for this fault ended, or minus infinity if none had begun before that time."""
    steps = [step for step in run_data.performed_steps if period.start < step.end and step.time < period.end]
    if not steps or steps[0].time >= begun_before:
        return -inf
    last_step_end = max(step.end for step in steps)
    ends = [entry.time for entry in run_data.timeline_entries(Kind.RUNBOOK_END) if entry.time >= last_step_end]
    return min(ends, default=last_step_end)


def _diagnose_pool(
    run_data: RunData, period: PeriodAfterFault, database: TimelineEntry, delay: TimeInterval, is_back: bool
) -> Iterator[str]:
    """Yield evidence and advice for the `delay` that neither the database nor a runbook explains."""
    stored = run_data.run.pool or ConnectionPools()
    pool = ApplicationPool(stored.names, [PoolSetting(*values) for values in stored.settings])
    counts = [entry for entry in run_data.timeline_entries(Kind.CONNECTIONS) if delay.start < entry.time < period.end]
    if delay.seconds >= LARGE_DELAY_S:
        evidence = list(_find_connection_evidence([entry for entry in counts if entry.time < delay.end], database.end))
        equal = _("the outage is about as long as a time-out of {:g} s, which may be chance: {}")
        came_back_unaided = is_back and delay.start == database.end
        timeouts = pool.find_timeouts_equal_to(delay.end - period.start) if came_back_unaided else []
        if "read" in dict(evidence):  # no connect time-out ends that wait, but a user's own time-out may
            timeouts = [timeout for timeout in timeouts if timeout.purpose != "connect"]
        evidence += [(timeout.purpose, equal.format(timeout.seconds, timeout.text)) for timeout in timeouts]
        if not evidence:
            yield _("the lab saw no cause for this; read the application's logs in .lab/NAME/private/")
    else:  # users are served, but each call that still hangs keeps a thread and a connection
        late = [entry for entry in counts[-1:] if entry.time > database.end + LARGE_DELAY_S]
        evidence = [item for item in _find_connection_evidence(late, database.end) if item[0] == "read"]
    yield from (sentence for _purpose, sentence in evidence)
    yield from map(pool.format_advice, dict(evidence))
    if evidence and (fault := MEASURED_FAULTS.get((period.fault.name, run_data.run.timing_profile.value))):
        yield from (_quote_measurement(name, fault) for name in pool.names if name in read_recommended_settings())


def _find_connection_evidence(
    counts: Sequence[TimelineEntry[ConnectionsDetail]], database_back_at: float
) -> Iterator[tuple[str, str]]:
    """Yield (the purpose of a setting, a sentence) for what the last count of connections shows on any server."""
    if not counts:
        return
    seconds, servers = counts[-1].time - database_back_at, counts[-1].detail.servers
    for kind, (purpose, sentence) in CONNECTION_EVIDENCE.items():
        if number := sum(server.get(kind, 0) for server in servers.values()):
            yield purpose, sentence.format(seconds, number)
    if empty := [name for name in servers if not servers[name] and not _was_connected(counts, name)]:
        sentence = _("the pool had not refilled {:.0f} s later: no connection to the database from {}")
        yield "refill", sentence.format(seconds, COMMA.join(empty))


def _was_connected(counts: Sequence[TimelineEntry[ConnectionsDetail]], server: str) -> bool:
    return any(entry.detail.servers.get(server, {}).get("working") for entry in counts)


def _quote_measurement(pool: str, fault: str) -> str:
    """Return a sentence with a pool's two cells for this fault in the table of pools."""

    def format_cell(variant: str) -> str:
        cell = read_pool_measurements()[fault]["cells"][f"{pool}, {variant}"]
        outage = _("without end") if cell["outage_s"] is None else _("{:.1f} s").format(cell["outage_s"])
        return _("outage {}, hanging requests {}").format(outage, cell["hanging"])

    sentence = _(
        "{} in the lab's benchmark (docs/measurements.md), with its defaults: {}; with all recommended settings: {}"
    )
    return sentence.format(pool, format_cell(DEFAULTS), format_cell(RECOMMENDED))
