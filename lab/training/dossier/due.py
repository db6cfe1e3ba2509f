"""Find overdue clauses: those without a recent, sealed, passed rehearsal of this plan and configuration."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import UTC, date, datetime, timedelta
from functools import cached_property
from itertools import groupby

from prometheus_client import CollectorRegistry, Gauge, generate_latest

from lab.core.installation import require_papers_extra
from lab.core.settings import LabSettings, runs_root_folder
from lab.core.text import local
from lab.plan.catalogue import read_emergency_plan
from lab.plan.clause import Clause
from lab.plan.limits import limits_from_dict
from lab.provision.configuration import hash_configuration_parts
from lab.rehearsal.suites.coverage import ClauseProver, list_claimed_clauses
from lab.replica.images.engines.registry import get_engine
from lab.results.records import require
from lab.results.report.trend import RehearsalKey, key_for_grouping_runs
from lab.results.store import FINISHED, StoredRun, list_unverified_runs, read_stored_runs, start_time
from lab.results.verdict import Outcome
from lab.site.loader import read_site
from lab.site.site import Site
from lab.training.dossier.selection import list_runs_usable_as_evidence
from lab.training.dossier.words import LINES, format_clause_id, format_message

YEAR_DAYS = 365  # days
REMINDER_LEAD = timedelta(days=30)
PRODUCT = "-//hospital-lab//due//EN"
VALID_ELSEWHERE = ("plan", "configuration", "engine", "key")


@dataclass(frozen=True)
class ClauseRehearsalStatus:
    """Whether one clause of the emergency plan is overdue for a rehearsal.

    Attributes:
        why: A code for why the clause is overdue, such as `never` or `old`; empty if it is not overdue.
        run: The name of the rehearsal run on which this status is based.
        until: The date by which the clause must be rehearsed again; None if it is already overdue.
    """

    clause: Clause
    why: str = "never"
    run: str = ""
    until: date | None = None


@dataclass
class ValidRunCriteria:
    """The conditions under which a past rehearsal is still valid evidence.

    The run must match the lab's current `settings`, and must be at most `days` days old.
    """

    settings: LabSettings
    days: int = YEAR_DAYS
    now: datetime = field(default_factory=lambda: datetime.now(UTC))

    def overdue_status_per_clause(self) -> list[ClauseRehearsalStatus]:
        """Return, for each active clause of the emergency plan, whether it is overdue for a rehearsal.

        The newest valid run sets the status. If that run failed, an earlier successful run does not count.
        """
        clauses = {clause.id: clause for clause in read_emergency_plan().clauses.values() if not clause.struck}
        decided, stale = dict[str, ClauseRehearsalStatus](), dict[str, ClauseRehearsalStatus]()
        prover = ClauseProver(read_emergency_plan())

        def list_open_clauses(run: StoredRun) -> set[str]:
            claimed = list_claimed_clauses(run) & clauses.keys() - decided.keys()
            return claimed - stale.keys() if claimed and self._reason_run_is_outdated(run) else claimed

        newest_first = reversed(list_runs_usable_as_evidence())
        for run in read_stored_runs(run.path for run in newest_first if list_open_clauses(run)):
            if run.finished_or_unfinished == FINISHED:
                claimed = list_open_clauses(run)
                why, name = self._reason_run_is_not_valid_evidence(run), _name_run(run)
                until = None if why else start_time(run).date() + timedelta(self.days)
                for clause_id in claimed if why else claimed & dict(prover.find_proved_clauses(run)).keys():
                    (decided if why in ("", "fail") else stale).setdefault(
                        clause_id, ClauseRehearsalStatus(clauses[clause_id], why, name, until)
                    )
        return [
            decided.get(name) or stale.get(name) or ClauseRehearsalStatus(clause) for name, clause in clauses.items()
        ]

    def select_runs_not_counted(self, runs: Sequence[StoredRun]) -> list[StoredRun]:
        """Return those of `runs` on which no clause's status depends.

        A recent run of another plan, configuration, engine or key is not among them: it counts where those apply.
        """
        counted = {status.run for status in self.overdue_status_per_clause() if status.why != "old"}
        return [
            run
            for run in runs
            if _name_run(run) not in counted and self._reason_run_is_not_valid_evidence(run) not in VALID_ELSEWHERE
        ]

    @cached_property
    def _current_configuration_hashes(self) -> dict[str, str]:
        return hash_configuration_parts(self.settings)

    @cached_property
    def _site(self) -> Site:
        return read_site(self.settings.site)

    @cached_property
    def _plan_hash(self) -> str:
        return read_emergency_plan().hash

    def _reason_run_is_outdated(self, run: StoredRun) -> str:
        if not -1 <= (self.now.date() - start_time(run).date()).days <= self.days:
            return "old"
        if run.run.plan_hash != self._plan_hash:
            return "plan"
        if run.run.configuration is not None and run.run.configuration != self._current_configuration_hashes:
            return "configuration" if run.run.engine == self.settings.engine else "engine"
        return ""

    def _reason_run_is_not_valid_evidence(self, run: StoredRun) -> str:
        if outdated := self._reason_run_is_outdated(run):
            return outdated
        if not (seal := run.seal).is_trusted():
            return "changed" if seal.changes else "key" if seal.signer else "unsealed"
        if run.verdict and run.verdict.verdict is not Outcome.PASS:
            return str(run.verdict.verdict)
        return "limits" if self._has_looser_limits(run) else ""

    def _has_looser_limits(self, run: StoredRun) -> bool:
        """Return whether the run was judged with limits, such as the RTO, that were less strict than allowed.

        The allowed limits depend on the emergency plan, the hospital's settings and the database engine.
        """
        plan = self._site.limits_with_site_overrides(
            limits_from_dict(run.run.plan_limits or {}), run.run.procedure, run.run.clauses, run.run.trigger
        ).for_timing(run.run.timing_profile)
        engine = get_engine(self.settings.engine).capabilities
        traits = read_emergency_plan().traits(run.run.procedure)
        allowed = plan.with_engine_allowance(engine, traits, run.run.restart_allowance_s)
        return bool(limits_from_dict(require(run.run.limits, "run.json: limits")).list_limits_looser_than(allowed))


def group_by_procedure(statuses: Sequence[ClauseRehearsalStatus]) -> dict[str, list[ClauseRehearsalStatus]]:
    """Group the rehearsal statuses of the emergency plan's clauses by the id of their procedure.

    The caller must pass the statuses in the order of the plan.
    """
    return {name: list(group) for name, group in groupby(statuses, lambda proof: proof.clause.procedure)}


def next_rehearsal_due_date(statuses: Sequence[ClauseRehearsalStatus], today: date) -> date:
    """Return the earliest date by which one of these emergency plan clauses must be rehearsed again.

    Return `today` if a clause is already overdue.
    """
    return min(proof.until or today for proof in statuses)


def format_prometheus_metrics(statuses: Sequence[ClauseRehearsalStatus], engine_name: str, today: date) -> str:
    """Return Prometheus metrics about rehearsals of the emergency plan, as text.

    They show when each clause must be rehearsed again, and the downtime in each rehearsal's last run.
    """
    registry, labels = CollectorRegistry(), ("procedure", "clause", "engine")
    due = Gauge("lab_clause_due", "Whether the clause is overdue for a rehearsal.", labels, registry=registry)
    remaining = Gauge("lab_clause_proof_remaining_seconds", "Time until the clause is due.", labels, registry=registry)
    for proof in statuses:
        key = (proof.clause.procedure, proof.clause.id, engine_name)
        due.labels(*key).set(bool(proof.why))
        remaining.labels(*key).set(((proof.until or today) - today).total_seconds())
    _add_outage_metrics(registry)
    return generate_latest(registry).decode().rstrip()


def _add_outage_metrics(registry: CollectorRegistry) -> None:
    """Add Prometheus gauges for the unplanned and planned downtime in each rehearsal's last run.

    Skip runs without a trusted signature, and values that were not measured.
    """
    last: dict[RehearsalKey, StoredRun] = {}
    newest_first = reversed(list_unverified_runs(runs_root_folder()))
    for run in read_stored_runs(run.path for run in newest_first if key_for_grouping_runs(run) not in last):
        if run.finished_or_unfinished == FINISHED:
            last[key_for_grouping_runs(run)] = run
    verdicts = {key: run.verdict for key, run in sorted(last.items()) if run.verdict and run.seal.is_trusted()}
    labels = ("procedure", "trigger", "target", "engine")
    for figure, meaning in {"outage": "Longest unplanned outage", "planned": "Sum of the planned stops"}.items():
        description = f"{meaning} in the last run; people's steps are simulated."
        gauge = Gauge(f"lab_rehearsal_{figure}_seconds", description, labels, registry=registry)
        for key, verdict in verdicts.items():
            if (seconds := verdict.figures.get(f"{figure}_s")) is not None:
                gauge.labels(*key).set(seconds)


def build_due_date_calendar(statuses: Sequence[ClauseRehearsalStatus], lab_name: str, now: datetime) -> bytes:
    """Build an iCalendar file with the date on which each emergency procedure must next be rehearsed.

    The event ids are stable, so importing a newer file updates the events instead of duplicating them.
    """
    require_papers_extra()
    from icalendar import Alarm, Calendar, Event

    document = Calendar(prodid=PRODUCT, version="2.0")
    for name, group in group_by_procedure(statuses).items():
        title = local(format_message("due.event", read_emergency_plan().title(name)))
        reasons = LINES.join(
            format_clause_id(proof.clause.id) + " " + format_message(f"due.{proof.why}") for proof in group if proof.why
        )
        event = Event(uid=f"{name}@{lab_name}.hospital-lab", summary=title, description=local(reasons))
        event.add("dtstamp", now)
        event.add("dtstart", next_rehearsal_due_date(group, now.date()))
        event.add_component(alarm := Alarm(action="DISPLAY", description=title))
        alarm.add("trigger", -REMINDER_LEAD)
        document.add_component(event)
    return bytes(document.to_ical())


def _name_run(run: StoredRun) -> str:
    return f"{run.path.parent.name}/{run.path.name}"
