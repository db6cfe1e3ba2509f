"""All that the forms are filled from: the runs, the hospital's details, and the runs before and after."""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property

from lab.core.text import Text, _, local
from lab.plan.catalogue import read_emergency_plan
from lab.plan.procedure import Procedure
from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.records import require
from lab.results.report.trend import key_for_grouping_runs
from lab.results.store import StoredRun, read_stored_runs, start_time
from lab.results.timeline import Kind
from lab.results.verdict import Outcome, worst_outcome
from lab.training.dossier.details import Group, HospitalFormDetails, Participant
from lab.training.dossier.due import ClauseRehearsalStatus
from lab.training.dossier.run_summary import RunSummary, read_trainee_drill_result, run_or_trainee_outcome
from lab.training.dossier.selection import had_its_fault, read_trusted_runs
from lab.training.dossier.words import (
    department_display_name,
    display_name,
    format_datetime,
    format_message,
    join_unique,
)

GROUPS: dict[str, Group] = {"command": "command", "instructor": "supervision", "observer": "evaluation"}  # by seat


@dataclass(frozen=True)
class ExerciseAuditFormData:
    """The data for filling in the forms of a dossier (the audit documents of an exercise).

    Attributes:
        stored_runs: The runs on this machine, oldest first and without verdicts; see `list_unverified_runs`.
        signer: The fingerprint of the key that signs the dossier.
        digest: A hash of the records of the runs in the dossier.
        created_at: When the dossier was created.
    """

    summaries: Sequence[RunSummary]
    details: HospitalFormDetails
    stored_runs: Sequence[StoredRun]
    proofs: Sequence[ClauseRehearsalStatus]
    signer: str
    digest: str
    created_at: datetime

    @property
    def procedures(self) -> list[Procedure]:
        """The emergency plan's procedures that were tested in this exercise, in the order of the plan."""
        plan, names = read_emergency_plan(), {summary.verdict.procedure for summary in self.summaries}
        names |= {
            plan.clauses[name].procedure
            for summary in self.summaries
            for name in summary.clauses
            if name in plan.clauses
        }
        return [procedure for procedure in plan.procedures.values() if procedure.id in names]

    @property
    def title(self) -> Text:
        """The exercise's title."""
        first = read_emergency_plan().title(self.summaries[0].verdict.procedure)
        return (
            format_message("title.whole")
            if self.has_staff_or_many_procedures
            else _("Emergency exercise: {}").format(first)
        )

    @property
    def has_staff_or_many_procedures(self) -> bool:
        """Whether the runs begin with different procedures of the plan, or real hospital staff took part."""
        return len({summary.verdict.procedure for summary in self.summaries}) > 1 or bool(
            self.timelines_of_real_staff_runs
        )

    @property
    def timelines_of_real_staff_runs(self) -> list[ExerciseTimeline]:
        """The event timelines of the runs in which real hospital staff took part. Trial runs are excluded."""
        return [
            summary.exercise_timeline for summary in self.summaries if summary.exercise_timeline and summary.had_people
        ]

    @property
    def time_range_text(self) -> Text:
        """The exercise's start and end as text, with the time zone."""
        begin, end = (
            self.summaries[0].to_server_time(0),
            max(summary.to_server_time(summary.run_data.end) for summary in self.summaries),
        )
        until = f"{end:%H:%M:%S}" if end.date() == begin.date() else format_datetime(end)
        return _("{} to {} ({})").format(format_datetime(begin), until, display_name("zone", f"{begin:%Z}"))

    @property
    def database_engines_text(self) -> Text:
        """The display names of the database engines that the runs used, joined into one text."""
        return join_unique(display_name("engine", summary.verdict.engine) for summary in self.summaries)

    @property
    def drill_run_summaries(self) -> list[RunSummary]:
        """The summaries of the runs that were drills, in which a trainee had to repair a fault."""
        return [summary for summary in self.summaries if summary.trainee_drill_record]

    @property
    def performed_by_text(self) -> Text:
        """A text that says who performed the steps: the lab's automation, hospital staff or trainees."""
        trainees = join_unique(summary.trainee_drill_record["who"] for summary in self.drill_run_summaries)
        simulated = (
            _("The lab performed the rehearsals automatically and simulated the staff and the patients.")
            if len(self.drill_run_summaries) + len(self.timelines_of_real_staff_runs) < len(self.summaries)
            else ""
        )
        staff = (sentence for timeline in self.timelines_of_real_staff_runs for sentence in _describe_staff(timeline))
        return join_unique([simulated, *staff, trainees and format_message("by.trainee", trainees)], Text(" ", ""))

    @property
    def participants(self) -> list[Participant]:
        """All participants: the people listed in details.yml, trainees, instructors, and staff who signed in."""
        records = [summary.trainee_drill_record for summary in self.drill_run_summaries]
        attendees = [Participant(name=record["who"], department=record.get("department", "")) for record in records]
        attendees += [
            Participant(name=record["instructor"], group="supervision")
            for record in records
            if record.get("instructor")
        ]
        attendees += [
            person for afternoon in self.timelines_of_real_staff_runs for person in _signed_in_participants(afternoon)
        ]
        named = {person.name for person in self.details.people}
        return [*self.details.people, *dict.fromkeys(person for person in attendees if person.name not in named)]

    @property
    def result_summary(self) -> Text:
        """A text with the overall (worst) result, the number of runs per result, and the database engines."""
        counts = Counter(summary.outcome for summary in self.summaries)
        each = (counts[outcome] for outcome in (Outcome.PASS, Outcome.FAIL, Outcome.UNKNOWN))
        return _("Overall result: {}. Runs: {}; passed {}, failed {}, unknown {}. Database: {}.").format(
            format_message(f"outcome.{worst_outcome(counts)}"), len(self.summaries), *each, self.database_engines_text
        )

    @cached_property
    def same_day_runs_not_in_dossier(self) -> list[StoredRun]:
        """The runs that started on the days of the exercise but are not included in the audit documents.

        The cover page counts these runs, so that failed runs cannot be hidden from an auditor.
        """
        days, included = (
            {summary.to_server_time(0).date() for summary in self.summaries},
            {summary.stored.path for summary in self.summaries},
        )
        same_day = (run.path for run in self.stored_runs if self.local_start_time(run).date() in days)
        return list(read_stored_runs(path for path in same_day if path.resolve() not in included))

    @property
    def unstarted_rehearsals(self) -> set[str]:
        """The names of the rehearsals that were planned for this exercise but never started."""
        runs = [*(summary.stored for summary in self.summaries), *self.same_day_runs_not_in_dossier]
        begun = {"{}: {}, {}".format(*key_for_grouping_runs(run)).removesuffix(", ") for run in runs}
        return {name for summary in self.summaries for name in summary.stored.run.wanted} - begun

    def local_start_time(self, run: StoredRun) -> datetime:
        """Return a run's start in the servers' time zone."""
        return start_time(run).astimezone(self.summaries[0].zone)

    def previous_run_of_same_scenario(self, summary: RunSummary) -> StoredRun | None:
        """Return the most recent earlier run of the same scenario as `summary`, or None.

        Only runs whose files are unchanged and signed with a trusted key are considered.
        """
        earlier = (run for run in reversed(self.stored_runs) if start_time(run) < start_time(summary.stored))
        return next(filter(had_its_fault, _read_runs_of_same_rehearsal(earlier, summary)), None)

    def find_later_run_proving_fix(self, summary: RunSummary) -> StoredRun | None:
        """Return the first later run which shows that this run's problems were fixed, or None.

        The later run must be of the same rehearsal, have a trusted signature, and pass.
        Its time limits must be at least as strict.
        """
        later = (run for run in self.stored_runs if start_time(run) > start_time(summary.stored))
        repeated = _read_runs_of_same_rehearsal(later, summary)
        return next((run for run in repeated if _run_proves_problems_fixed(run, summary)), None)


def _read_runs_of_same_rehearsal(candidates: Iterable[StoredRun], summary: RunSummary) -> Iterator[StoredRun]:
    """Yield the trusted runs of the same rehearsal by the same trainee."""
    same = (run for run in candidates if key_for_grouping_runs(run) == key_for_grouping_runs(summary.stored))
    trainee = summary.trainee_drill_record.get("who")
    return read_trusted_runs(run for run in same if read_trainee_drill_result(run.path).get("who") == trainee)


def _signed_in_participants(timeline: ExerciseTimeline) -> Iterator[Participant]:
    """A seat whose person gave no name gets a line in which to write it."""
    signed = timeline.marks_of_kind(Kind.SIGNED)
    people = [(mark.detail.department, timeline.corrected_name(mark, mark.detail.who)) for mark in signed]
    named = {mark.name for mark in signed}
    people += [(mark.detail.department, "") for mark in timeline.marks_of_kind(Kind.JOINED) if mark.name not in named]
    for seat, name in people:
        department = "" if seat in GROUPS else local(department_display_name(seat))
        if seat != "screen":
            yield Participant(name=name, department=department, group=GROUPS.get(seat, "execution"))


def _describe_staff(timeline: ExerciseTimeline) -> Iterator[Text]:
    yield _("The hospital's staff worked at the desks, in the command group and in the information department.")
    if timeline.setting.repaired_by_staff:
        yield _("They repaired the fault. The patients were simulated.")
    elif timeline.setting.level == 3:
        yield _("The patients were simulated. The lab removed what remained of the fault.")
    else:
        yield _("The patients, the repair and the merge were simulated.")


def _run_proves_problems_fixed(run: StoredRun, summary: RunSummary) -> bool:
    record, then, now = read_trainee_drill_result(run.path), summary.stored.run, run.run
    flawed = record and (
        record["missed"]
        or record["early"]
        or record["standstill_s"] > (summary.drill.allowed_outage_s if summary.drill else 0)
    )
    limits_then = require(then.limits, "run.json: limits")
    limits_now = require(now.limits, "run.json: limits")
    wider = any(limits_now.get(name, 0) > most for name, most in limits_then.items() if name.endswith("_s"))
    shorter = set(summary.run_data.required_steps.procedure) - set(now.required_steps.procedure)
    return run_or_trainee_outcome(run) is Outcome.PASS and not (flawed or wider or shorter)
