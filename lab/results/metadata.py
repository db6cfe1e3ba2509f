"""The types of run.json: what was rehearsed or measured, and under which conditions."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

from lab.core.errors import RunDataIncomplete
from lab.core.plugins import DEFAULT_SITE
from lab.core.text import Text, _
from lab.core.timing import TimingProfile
from lab.plan.departures import DepartureKind
from lab.results.control import ControlResult
from lab.results.records import ALWAYS_WRITTEN, Record, invalid_value_error

MEASURE = "measure"  # the purpose, and the procedure, of a run of `lab measure`
SCHEMA_WITH_PACKAGE = 9  # run.json's `schema` since which it has `package` and `real_data`
NOT_COMPARED = "not compared"
KIND_NAMES: dict[str, Text] = {
    DepartureKind.WAIT: _("wait shortened"),
    DepartureKind.ADDED: _("added by the lab"),
    DepartureKind.CHANGED: _("done differently"),
    DepartureKind.OMITTED: _("not performed"),
    NOT_COMPARED: _("not compared"),
}


@dataclass(frozen=True)
class Departure(Record):
    """One difference between a run and the plan's text, as stored in run.json.

    Attributes:
        subject: The id of a clause or of a procedure.
        kind: A key of KIND_NAMES.
        wait_s: The seconds that the step takes as written; 0 if the plan gives none.
    """

    subject: str
    kind: str
    english: str
    chinese: str
    wait_s: float = field(default=0, metadata=ALWAYS_WRITTEN)

    @property
    def text(self) -> Text:
        """What the run did, in both languages."""
        return Text(self.english, self.chinese)

    @property
    def kind_name(self) -> str:
        """The kind in the reader's words."""
        return KIND_NAMES.get(self.kind, self.kind)


@dataclass(frozen=True)
class RequiredSteps(Record):
    """The runbook steps that a run must perform, as clause ids in the order of the emergency plan.

    Attributes:
        procedure: The steps of the procedure that is rehearsed.
        inside: The steps of further procedures that are needed when the first procedure fails.
        backup: The step that must show that a backup can be restored. Empty if there is no such step.
    """

    procedure: Sequence[str] = ()
    inside: Sequence[str] = ()
    backup: str = field(default="", metadata=ALWAYS_WRITTEN)


@dataclass(frozen=True, kw_only=True)
class GitState(Record):
    """The commit of the lab's code, and whether it had uncommitted changes. An installed lab has neither."""

    commit: str = ""
    changed: bool | None = None


@dataclass(frozen=True, kw_only=True)
class WorkloadParameters(Record):
    """The settings of the simulated clients.

    Attributes:
        run: The run's random id, with which the key of each operation begins.
        pace: The values of `lab.workload.config.RateAndTimeouts`.
        groups: The hospital area that each application server serves.
    """

    run: str | None = None
    pace: Mapping[str, float] = field(default_factory=dict)
    groups: Mapping[str, str] | None = None


@dataclass(frozen=True, kw_only=True)
class Locustfile(Record):
    """A site's own workload: its number of users, and whether keys let the lab find its requests in the database."""

    users: int | None = None
    has_keys: bool


@dataclass(frozen=True, kw_only=True)
class ConnectionPools(Record):
    """The connection pools that the lab found in a site's application.

    Attributes:
        names: The products, such as `HikariCP`.
        settings: The purpose, text and seconds of each `lab.results.diagnosis.settings.PoolSetting`.
    """

    names: Sequence[str] = ()
    settings: Sequence[tuple[str, str, float]] = ()


@dataclass(frozen=True, kw_only=True)
class DatabaseClient(Record):
    """A database client through which the workload ran.

    Attributes:
        is_site_application: True for a site's own driver, whose settings are in `pool`; False for the lab's client.
        timeouts_s: The time-outs of the lab's client, by name; empty if they could not be read.
    """

    is_site_application: bool
    timeouts_s: Mapping[str, float] = field(default_factory=dict)


@dataclass(frozen=True, kw_only=True)
class ExerciseSetting(Record):
    """The part of an exercise's programme that its run needs.

    Attributes:
        level: The emergency level to which the exercise goes down.
        departments: The departments that take part.
        inpatient: The departments that wait at level 2.
        trial: Whether the participants were simulated.
        repaired_by_staff: Whether the staff had repaired the fault of level 3 before the lab tidied up.
    """

    hospital: str = field(default="", metadata=ALWAYS_WRITTEN)
    place: str = field(default="", metadata=ALWAYS_WRITTEN)
    level: int | None = None
    departments: Sequence[str]
    inpatient: Sequence[str]
    trial: bool
    repaired_by_staff: bool = False


@dataclass(frozen=True, kw_only=True)
class RunMetadata(Record):
    """The content of run.json. Any key may be missing, because the file grows during a run and with each version.

    Attributes:
        schema: The version of the format; see `lab.results.store.SCHEMA`.
        state: `running`, then `finished`. A killed run stays `running`, and is shown as unfinished.
        procedure: The id of the plan's procedure. With `trigger` and `target`, it is the rehearsal's name.
        trigger: The failure. Under the timing profile `rac`, it ends with `[timing=rac]`.
        target: What failed, such as `active`.
        engine: The database engine.
        started: ISO time in UTC.
        limits: The limits that applied, as values of `lab.plan.limits.Limits`. Checkers use `RunData.limits`.
        timing: The name of the timing profile; see `timing_profile`.
        lab: The replica's name.
        plan_limits: The plan's own limits. The verdict's `caveats` name the differences.
        clauses: The ids of the clauses that the test claims.
        owed: The steps among them; see `required_steps`.
        versions: The version of Python and of the main packages, by name.
        image: The digest of Oracle's image; empty for the stand-in.
        git: The lab's code.
        machine: The processors and the memory, in words. For a measurement, the host name.
        plan_hash: The hash of the emergency plan.
        configuration: A hash for each part of the configuration; see `lab.provision.configuration`.
        roles: For each server, a hash of each role as the server had it, from its image or from `lab converge`.
        not_tried: What the site's playbook sets in production, and a container cannot have.
        seed: The seed of the clients' random choices.
        site: The site's folder; empty for the default site.
        package: The package with the site's plug-ins; see `plugin_package`.
        real_data: Whether its records can hold data of real patients; see `may_hold_real_data`.
        purpose: `drill`, `exercise`, `soak`, `mishaps`, `change` or `measure`; empty for a rehearsal.
        wanted: The names of all rehearsals in the run's suite, on every machine.
        hospital: The site's title.
        locustfile: The site's own workload, if it has one.
        site_limits: The plan's limits with the site's overrides.
        standby: Whether the replica had a second site.
        must_wait: For the fallbacks `emergency` and `offline`, the application servers whose clients may not use them.
        control: The result of the control experiment, on Oracle's engines.
        zh: The Chinese of each English text in run.json and in the timeline.
        parameters: The clients' settings; None if the run ended before they started.
        reads: Whether the ledger must have lookups.
        left_out: What the engine rejected in a site's schema, such as `TABLE OLD_SCANS`.
        schema_notes: What the verdict says about its load, such as how many tables were loaded.
        facts: The software versions and time-outs of each server group, for `lab ready`.
        exercise: The setting of an exercise.
        replica_cores: The number of processor cores that the replica kept busy, for `lab verify`.
        pool: The connection pools of a site's application.
        database_clients: The clients that ran; empty in older runs.
        failed_queries: The errors of the lab's own queries, by checker. That checker cannot pass.
        accept_unchecked: The checkers of which the site accepts that they could not check.
        assertion: The test's failed assertion. A run with this, a `problem` or a `crash` never passes.
        problem: Why the run stopped early.
        timed_out_s: If that was a time-out, when it came, in seconds since the run began.
        crash: The exception from a defect of the lab, or the error of a failed write.
        has_gaps: Whether such a write has left the records incomplete. No checker judges them then.
        departures: Where the run left the plan; None in older runs.
        reworded: The clauses whose text the site has changed.
        excluded: The clauses that the site has left out.
        limit_sources: Who chose each limit that the lab did not, `plan` or `site`; None in older runs.
        unproved: Pairs of a reason and the claimed clauses that the run therefore does not prove.
        finished: ISO time in UTC.
        signer: The fingerprint of the key that signed the run.
        unsealed: Why the run could not be signed.
        digests: A hash of each evidence file and each other value, once the run is finished.
    """

    schema: int = 0
    state: str = ""
    procedure: str = ""
    trigger: str = field(default="", metadata=ALWAYS_WRITTEN)
    target: str = field(default="", metadata=ALWAYS_WRITTEN)
    engine: str = ""
    started: str = ""
    limits: Mapping[str, Any] | None = None
    timing: str = ""
    lab: str = ""
    plan_limits: Mapping[str, Any] | None = None
    clauses: Sequence[str] = ()
    owed: RequiredSteps | None = None
    versions: Mapping[str, str] = field(default_factory=dict)
    image: str | None = None
    git: GitState | None = None
    machine: str = ""
    plan_hash: str = ""
    configuration: Mapping[str, str] | None = None
    roles: Mapping[str, Mapping[str, str]] | None = None
    not_tried: Sequence[str] = ()
    seed: int | None = None
    site: str = ""
    package: str = ""
    real_data: bool | None = None
    purpose: str = ""
    wanted: Sequence[str] = ()
    hospital: str = ""
    locustfile: Locustfile | None = None
    site_limits: Mapping[str, Any] | None = None
    standby: bool = False
    must_wait: Mapping[str, Sequence[str]] = field(default_factory=dict)
    control: ControlResult | None = None
    zh: Mapping[str, str] = field(default_factory=dict)
    parameters: WorkloadParameters | None = None
    reads: bool | None = None
    left_out: Sequence[str] = ()
    schema_notes: Sequence[str] = ()
    facts: Mapping[str, Mapping[str, str]] | None = None
    exercise: ExerciseSetting | None = None
    replica_cores: float | None = None
    pool: ConnectionPools | None = None
    database_clients: Sequence[DatabaseClient] = ()
    failed_queries: Mapping[str, Sequence[str]] = field(default_factory=dict)
    accept_unchecked: Sequence[str] = ()
    assertion: str = ""
    problem: str = ""
    timed_out_s: float | None = None
    crash: str = ""
    has_gaps: bool = False
    departures: Sequence[Departure] | None = None
    reworded: Sequence[str] = ()
    excluded: Sequence[str] = ()
    limit_sources: Mapping[str, str] | None = None
    unproved: Sequence[tuple[str, Sequence[str]]] = ()
    finished: str = ""
    signer: str = ""
    unsealed: str = ""
    digests: Mapping[str, str] | None = None

    @property
    def timing_profile(self) -> TimingProfile:
        """The timing profile. Runs of earlier versions have the default one."""
        return TimingProfile.RAC if self.timing == TimingProfile.RAC else TimingProfile.DEFAULT

    @property
    def plugin_package(self) -> str:
        """The package whose plug-ins judge the run. Before schema 9, only a run of the default site had one."""
        return DEFAULT_SITE if self.is_older_without_site else self.package

    @property
    def may_hold_real_data(self) -> bool:
        """Whether the run's data must be masked: always, unless it is known to hold none of real patients."""
        if self.real_data is None:
            return not (self.schema and self.is_older_without_site)
        return self.real_data

    @property
    def is_older_without_site(self) -> bool:
        """Whether the run stores too little about its site, and so has the values that the default site had then."""
        return self.schema < SCHEMA_WITH_PACKAGE and not self.site

    @property
    def required_steps(self) -> RequiredSteps:
        """The steps that the run had to perform."""
        return self.owed or RequiredSteps()

    @property
    def restart_allowance_s(self) -> int:
        """The seconds that are allowed for each restart; 0 if the engine has no control experiment."""
        return self.control.restart_allowance_s if self.control else 0

    @property
    def key_prefix(self) -> str | None:
        """The run's id, with which the key of each operation begins; None if the clients never started."""
        return self.parameters.run if self.parameters else None

    def as_measurement(self) -> MeasurementMetadata:
        """Return the run with the fields of a measurement. Raises RunDataIncomplete if it lacks them."""
        if not isinstance(self, MeasurementMetadata):
            raise invalid_value_error("run.json")
        return self


@dataclass(frozen=True, kw_only=True)
class MeasurementMetadata(RunMetadata):
    """The content of run.json for a run of `lab measure`.

    Attributes:
        limits: `rto_s` and `rpo_s`, if the user gave them. `rto_s` may be that of the site.
        names: The display name of each target, by its key such as `#1`.
        connect_strings: The connect string of each target that is a database, by its key.
        groups: The keys of all targets, in groups that replace each other; None in runs of release 2.2.
        user: The database account.
        table: The table that the clients write to, as `OWNER.NAME`; None if they only read.
        key: The random value that marks this run's rows in that table.
        timeout_s: The time-out of each call.
        planned_s: The planned duration; None if the user ends the measurement.
        oracle_client: Whether the driver used Oracle Client (thick mode).
        instances: The instances that were open at the start; None if they could not be read.
        unusable_urls: Only in runs without `groups`: the keys of the URLs that did not serve at the start.
        warnings: The warnings about the connect strings.
        clock: The local ISO time, with its zone, at second 0 of the ledger.
    """

    limits: Mapping[str, float] = field()  # required, unlike the inherited field
    names: Mapping[str, str]
    connect_strings: Mapping[str, str]
    groups: Sequence[Sequence[str]] | None = None
    user: str
    table: str | None
    key: str
    timeout_s: float
    planned_s: float | None = field(default=None, metadata=ALWAYS_WRITTEN)
    oracle_client: bool | None = None
    instances: Sequence[str] | None = field(default=None, metadata=ALWAYS_WRITTEN)
    unusable_urls: Sequence[str] = ()
    warnings: Sequence[str] = ()
    clock: str = ""

    def describe_targets(self) -> list[str]:
        """Return a line for each group of targets, with their keys and names."""
        groups = self.groups or [[key] for key in self.names]
        return [" or ".join(f"{key} {self.names[key]}" for key in group) for group in groups]

    @property
    def rto_s(self) -> float | None:
        """The longest outage that is allowed; None if the user gave no limit."""
        return self.limits.get("rto_s")

    @property
    def rpo_s(self) -> float:
        """The seconds of work that may be lost."""
        return self.limits.get("rpo_s", 0)


def parse_metadata(values: Mapping[str, Any], where: str = "run.json") -> RunMetadata:
    """Create the metadata from the values of a run.json. Raises RunDataIncomplete if one of them is invalid."""
    metadata_type = MeasurementMetadata if values.get("purpose") == MEASURE else RunMetadata
    return metadata_type.from_json(values, where)


def parse_valid_metadata(values: Mapping[str, Any]) -> RunMetadata:
    """Create the metadata without its invalid values, so that a damaged run can be shown. That run must not pass."""
    with suppress(RunDataIncomplete):
        return parse_metadata(values)
    invalid = list_invalid_keys(values)
    return RunMetadata.from_json(
        {key: value for key, value in values.items() if key not in invalid} | {"real_data": True}
    )


def list_invalid_keys(values: Mapping[str, Any]) -> list[str]:
    """List the keys of a run.json whose values do not fit their fields in `RunMetadata`."""
    invalid = []
    for key, value in values.items():
        try:
            RunMetadata.from_json({key: value})
        except RunDataIncomplete:
            invalid.append(key)
    return invalid
