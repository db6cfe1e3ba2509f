"""The types of timeline.json: its entries, and their kinds."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Generic, Self, TypeVar, cast

from lab.core.errors import RunDataIncomplete
from lab.results import details, exercise_details
from lab.results.records import Record, invalid_value_error

Detail_co = TypeVar("Detail_co", bound=Record, covariant=True, default=Record)
NO_DETAIL = Record()


class EntryKind[Detail: Record](str):
    """The `kind` of a timeline entry: a string that also knows the type of the entry's detail."""

    detail_type: type[Detail]

    def __new__(cls, name: str, detail_type: type[Detail]) -> Self:
        """Create a kind with the name that is stored."""
        kind = super().__new__(cls, name)
        kind.detail_type = detail_type
        return kind

    def __reduce__(self) -> tuple[type[Self], tuple[str, type[Detail]]]:
        return type(self), (str(self), self.detail_type)


class Kind:
    """The kinds of timeline entries. Those with a plain `Record` have no detail."""

    # Every rehearsal
    STEADY = EntryKind("steady", details.HealthDetail)
    WORKLOAD = EntryKind("workload", details.WorkloadDetail)
    FAULT = EntryKind("fault", details.FaultDetail)
    LOSS = EntryKind("loss", details.FaultDetail)  # a further fault in an escalation
    CHANGE = EntryKind("change", details.FaultDetail)  # a change to the main system that causes no outage
    HEAL = EntryKind("heal", details.FaultDetail)
    SWEEP = EntryKind("sweep", details.SweepDetail)
    COMPARISON = EntryKind("comparison", details.ComparisonDetail)

    # The cluster's log
    DETECTED = EntryKind("detected", Record)
    FENCED = EntryKind("fenced", details.HostDetail)
    STARTED = EntryKind("started", details.ResourceDetail)
    TAKEOVER = EntryKind("takeover", details.NodeFailoverDetail)

    # Runbooks
    STEP = EntryKind("step", details.StepDetail)  # has a `clause`
    RUNBOOK_END = EntryKind("runbook_end", Record)  # `name` is the playbook's procedure
    PLANNED_STOP = EntryKind("planned_stop", details.PlannedStopDetail)
    ADDRESS_CHANGE = EntryKind("address_change", details.RedirectDetail)
    DECISION = EntryKind("decision", details.DecisionDetail)  # `name` says what was decided
    PHASE = EntryKind("phase", details.PhaseDetail)  # `name`: detect, decide, declare, switch, verify, announce, return
    CLIENTS_STOPPED = EntryKind("clients_stopped", Record)  # before the backup of the full escalation
    RESTORE = EntryKind("restore", details.HostDetail)

    # The diagnosis of a site's application
    DATABASE_OUTAGE = EntryKind("database_outage", Record)
    CONNECTIONS = EntryKind("connections", details.ConnectionsDetail)
    APPLICATION_RESTART = EntryKind("application_restart", Record)

    # The second site
    SITE_FAILOVER = EntryKind("site_failover", details.SiteFailoverDetail)
    OLD_PRIMARY = EntryKind("old_primary", details.OldPrimaryDetail)
    NEW_PRIMARY = EntryKind("new_primary", details.NewPrimaryDetail)  # `name` is the site
    RAISED_SEQUENCES = EntryKind("raised_sequences", details.SequencesDetail)
    SPOILED_INVOICES = EntryKind("spoiled_invoices", details.SpoiledInvoicesDetail)

    # The disk array
    ARRAY = EntryKind("array", details.ArrayDetail)  # `name`: before, failed, rebuilding, after
    REBUILD = EntryKind("rebuild", Record)
    SCRUB = EntryKind("scrub", details.ScrubDetail)

    # The emergency server
    NIGHT = EntryKind("night", details.NightDetail)
    MISSED_NIGHT = EntryKind("missed-night", details.AlarmDetail)
    COPY = EntryKind("copy", details.CopyContentsDetail)
    ATTEMPT = EntryKind("attempt", details.AttemptDetail)

    # An exercise
    JOINED = EntryKind("joined", exercise_details.ParticipantDetail)
    SIGNED = EntryKind("signed", exercise_details.SignInDetail)
    OUTAGE = EntryKind("outage", exercise_details.LevelChangeDetail)
    REPORTED = EntryKind("reported", exercise_details.LevelChangeDetail)
    PROPOSED = EntryKind("proposed", exercise_details.LevelChangeDetail)
    DECLARED = EntryKind("declared", exercise_details.LevelChangeDetail)
    SWITCHED = EntryKind("switched", exercise_details.LevelChangeDetail)
    CONFIRMED = EntryKind("confirmed", exercise_details.LevelChangeDetail)
    SERVED = EntryKind("served", exercise_details.LevelChangeDetail)  # a seat's first patient after the change
    WRITTEN = EntryKind("written", exercise_details.PaperFormDetail)
    ENTERING = EntryKind("entering", exercise_details.FormEntryDetail)  # the operation was sent
    ENTERED = EntryKind("entered", exercise_details.FormEntryDetail)  # it was acknowledged
    TICK = EntryKind("tick", exercise_details.ChecklistDetail)
    NOTED = EntryKind("noted", exercise_details.NoteDetail)
    INJECT = EntryKind("inject", exercise_details.InjectDetail)
    HANDLED = EntryKind("handled", exercise_details.InjectAnswerDetail)
    FEEDBACK = EntryKind("feedback", exercise_details.FeedbackDetail)
    TYPED = EntryKind("typed", details.CommandDetail)


DETAIL_TYPES: Mapping[str, type[Record]] = {
    kind: kind.detail_type for kind in vars(Kind).values() if isinstance(kind, EntryKind)
}


@dataclass(frozen=True)
class TimelineEntry(Generic[Detail_co]):  # noqa: UP046  inferred, a dataclass's parameter is not covariant
    """One recorded event of a run, such as an injected fault or a runbook step.

    `time` is the start and `until` is the end, in seconds since the run began.
    """

    time: float
    kind: str
    name: str = ""
    clause: str = ""
    until: float | None = None
    detail: Detail_co = NO_DETAIL  # type: ignore[assignment]

    @property
    def end(self) -> float:
        """The end time of the event, or its start time if no end was recorded."""
        return self.time if self.until is None else self.until

    @property
    def has_valid_detail(self) -> bool:
        """Whether the detail has the type that belongs to the entry's kind; see `parse_entry`."""
        return isinstance(self.detail, DETAIL_TYPES.get(self.kind, Record))

    def as_kind[Detail: Record](self, kind: EntryKind[Detail]) -> TimelineEntry[Detail]:
        """Return the entry with the type of this kind. Raises RunDataIncomplete if its detail does not have it."""
        if not isinstance(self.detail, kind.detail_type):
            raise invalid_value_error(f"timeline.json: {self.kind}, {self.time} s")
        return cast("TimelineEntry[Detail]", self)

    def to_json(self) -> dict[str, Any]:
        """Return the entry as plain values for JSON."""
        return {**vars(self), "detail": self.detail.to_json()}


def select_entries[Detail: Record](
    entries: Iterable[TimelineEntry], *kinds: EntryKind[Detail]
) -> list[TimelineEntry[Detail]]:
    """Return the entries of these kinds. Raises RunDataIncomplete if one of them has an invalid detail."""
    return [entry.as_kind(kind) for entry in entries for kind in kinds if entry.kind == kind]


def parse_entry(values: Mapping[str, Any]) -> TimelineEntry:
    """Create an entry from parsed JSON. Raises TypeError if the values are not those of an entry.

    An invalid detail becomes a plain `Record`. So the run can be loaded, and only the code that selects
    this kind of entry raises RunDataIncomplete.
    """
    arguments = {**values}
    stored = arguments.pop("detail", {})
    try:
        detail = DETAIL_TYPES.get(arguments.get("kind", ""), Record).from_json(stored)
    except RunDataIncomplete:
        detail = Record(other_keys={**stored})
    return TimelineEntry(**arguments, detail=detail)
