"""The summary of one run for the dossier's forms."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime, timedelta, tzinfo
from functools import cached_property
from math import inf
from pathlib import Path
from typing import Any

from lab.core.errors import BadInput
from lab.core.ownership import read_file
from lab.core.text import COLON, SEMICOLON, Text, _, labelled
from lab.core.timing import TimingProfile
from lab.plan.catalogue import read_emergency_plan
from lab.replica.faults.catalogue import fault_title
from lab.results.analysis.exercise_timeline import ExerciseTimeline
from lab.results.departures import PlanComparison, compare_run_with_plan
from lab.results.details import FaultDetail, StepDetail
from lab.results.run_data import RunData
from lab.results.seal.outline import parse_json_object
from lab.results.seal.runs import DRILL
from lab.results.store import StoredRun, start_time
from lab.results.summary import PLACES, GroupOutage, describe_fault, list_group_outages
from lab.results.timeline import Kind, TimelineEntry
from lab.results.verdict import Finding, Outcome, Verdict
from lab.training.dossier.words import (
    LINES,
    NONE,
    department_display_name,
    format_clause_id,
    format_clause_id_or_dash,
    format_message,
    format_seconds,
    join_server_names,
    join_unique,
    question_answered_by_checker,
    role_card_instruction_text,
    translate_host_names,
)
from lab.training.drills.drill import Drill, get_drill_by_name
from lab.training.drills.state import DrillTimelineEvent, from_bilingual_json


@dataclass(frozen=True)
class RunSummary:
    """The data about one rehearsal, drill or exercise run that is needed to fill in the audit forms.

    Attributes:
        number: The run's position in the forms, starting at 1.
        copy: The folder that holds the run's records with personal data replaced by pseudonyms.
            `run_data` and `verdict` come from this folder.
    """

    number: int
    stored: StoredRun
    copy: Path
    run_data: RunData
    verdict: Verdict
    zone: tzinfo

    @cached_property
    def trainee_drill_record(self) -> dict[str, Any]:
        """The drill's training record, with the trainee's name and score; empty if the run is not a drill."""
        return read_trainee_drill_result(self.copy)

    @cached_property
    def drill(self) -> Drill | None:
        """The definition of the drill (training scenario) that the trainee worked on in this run.

        It is None if the run was not a drill, or if the definition no longer exists.
        """
        with suppress(BadInput):
            return get_drill_by_name(self.trainee_drill_record["drill"]) if self.trainee_drill_record else None
        return None

    @cached_property
    def exercise_timeline(self) -> ExerciseTimeline | None:
        """The timeline of the hospital staff's actions; None if the run was not a staff exercise."""
        setting = self.run_data.run.exercise
        return ExerciseTimeline(self.run_data.timeline, setting) if setting else None

    @property
    def events(self) -> list[DrillTimelineEvent]:
        """The events recorded in a trainee's drill, such as commands and hints; empty for other runs."""
        return [DrillTimelineEvent(*values) for values in self.trainee_drill_record.get("events", ())]

    @property
    def outcome(self) -> Outcome:
        """The run's result: pass, fail or unknown. For a drill, it says whether the trainee passed."""
        return run_or_trainee_outcome(self.stored)

    @property
    def faults(self) -> list[TimelineEntry[FaultDetail]]:
        """The run's timeline entries that record an injected fault, in time order."""
        return self.run_data.timeline_entries(Kind.FAULT, Kind.LOSS)

    @property
    def staged(self) -> list[TimelineEntry[FaultDetail]]:
        """The faults, and the changes with which the test prepared them, in time order."""
        return self.run_data.timeline_entries(Kind.FAULT, Kind.LOSS, Kind.CHANGE)

    @property
    def had_people(self) -> bool:
        """Whether a trainee or real staff took part. Otherwise the lab simulated all people."""
        return bool(self.trainee_drill_record or (self.exercise_timeline and not self.exercise_timeline.setting.trial))

    @property
    def steps(self) -> list[TimelineEntry[StepDetail]]:
        """The run's timeline entries that record a runbook step. Skipped steps are excluded."""
        return self.run_data.performed_steps

    @property
    def required_steps(self) -> list[str]:
        """The ids of the steps in the emergency plan that had to be performed in this run."""
        drill_steps = [step.clause for step in self.drill.steps] if self.drill else []
        return [*self.run_data.required_steps.procedure, *self.run_data.required_steps.inside, *drill_steps]

    @property
    def clauses(self) -> list[str]:
        """The ids of all clauses of the emergency plan that the run was meant to test."""
        return list(dict.fromkeys([*self.run_data.run.clauses, *self.required_steps]))

    @cached_property
    def title(self) -> Text:
        """The run's display title, made from the emergency procedure's title and the first injected fault."""
        title = read_emergency_plan().title(self.verdict.procedure)
        cause = describe_fault_and_servers(self.faults[0]) if self.faults else ""
        if self.faults[1:]:
            cause = _("{}; further faults: {}").format(cause, len(self.faults) - 1)
        if self.verdict.timing != TimingProfile.DEFAULT:
            cause = _("{} (timing profile {})").format(cause, self.verdict.timing)
        return join_unique([title, cause], COLON)

    @property
    def heading(self) -> Text:
        """The run's number and title."""
        return _("Run {}. {}").format(self.number, self.title)

    @cached_property
    def outages(self) -> list[GroupOutage]:
        """Each group's outage and limit; empty if they were not judged. A drill has one figure for all clients."""
        if record := self.trainee_drill_record:
            seconds = record.get("standstill_s") if record.get("solved") else None
            return [GroupOutage(_("all clients"), seconds, self.drill.allowed_outage_s, 0, None)] if self.drill else []
        if self.exercise_timeline:
            return list(_list_department_outages(self.exercise_timeline, self.run_data.limits.rto_s))
        finding = self.verdict.finding_of_checker("outage")
        groups = list_group_outages(self.run_data) if finding and finding.figures else []
        return [group._replace(name=translate_host_names(group.name)) for group in groups]

    @property
    def outages_text(self) -> str:
        """One line for each group of clients, with its longest unplanned outage and the limit."""
        words = {None: _("without end"), 0.0: _("none")}
        return (
            LINES.join(
                _("{}: {} (limit {})").format(
                    name, words.get(seconds) or format_seconds(seconds), format_seconds(limit)
                )
                for name, seconds, limit, *_rest in self.outages
            )
            or NONE
        )

    @property
    def was_back_in_time(self) -> bool:
        """Whether the outage was judged, and every group of clients was served again within its limits."""
        finding = None if self.trainee_drill_record else self.verdict.finding_of_checker("outage")
        in_time = {group.outage_s is not None and group.outage_s <= group.limit_s for group in self.outages}
        return in_time == {True} and not (finding and finding.prevents_pass)

    @property
    def had_planned_stop(self) -> bool:
        """Whether a planned stop left any clients without service."""
        return any(group.planned_s for group in self.outages)

    @cached_property
    def plan_comparison(self) -> PlanComparison:
        """Where the run left the plan, who chose its limits, and the findings about the plan that apply."""
        return compare_run_with_plan(self.run_data, self.verdict)

    @cached_property
    def plan_clauses_at_run_time(self) -> dict[str, Any]:
        """The clauses of the emergency plan by id, with the text that they had when the run started."""
        return read_plan_clauses_saved_with_run(self.copy)

    def to_server_time(self, time: float) -> datetime:
        """Convert seconds since the run's start to the servers' local time."""
        return (start_time(self.stored) + timedelta(seconds=time)).astimezone(self.zone)

    def clause_text(self, clause_id: str) -> str:
        """Return a clause's text as it was at the time of the run."""
        return (
            Text(self.plan_clauses_at_run_time[clause_id]["en"], self.plan_clauses_at_run_time[clause_id]["zh"])
            if clause_id in self.plan_clauses_at_run_time
            else clause_id
        )

    def responsible_role(self, clause_id: str) -> str:
        """Return the name of the staff role that must perform the given clause of the emergency plan."""
        role = self.plan_clauses_at_run_time.get(clause_id, {}).get("who", "")
        return read_emergency_plan().roles.get(role, role)

    @property
    def findings(self) -> list[tuple[str, str]]:
        """The problems found in the run, as pairs of (description, ids of the related plan clauses)."""
        red = [item for item in self.verdict.findings if item.prevents_pass]
        problems = [
            (
                _("{} Result: {} ({})").format(
                    question_answered_by_checker(item.checker),
                    format_message(f"outcome.{item.verdict}"),
                    self._describe_finding(item),
                ),
                self._format_clause_ids_for_checker(item.checker),
            )
            for item in red
        ]
        problems += [
            (format_message(kind, self.clause_text(item)), format_clause_id(item))
            for kind in ("missed", "early")
            for item in self.trainee_drill_record.get(kind, ())
        ]
        problems += [
            (
                _("Observed as not done, {}: {}").format(
                    department_display_name(item.detail.of), role_card_instruction_text(item.clause)
                ),
                format_clause_id_or_dash(item.clause),
            )
            for item in (self.exercise_timeline.latest_checklist_ticks() if self.exercise_timeline else ())
            if not item.detail.kept
        ]
        if self.trainee_drill_record and self.outcome is not Outcome.PASS:
            problems.append(
                (
                    _("{} did not pass ({} points)").format(
                        self.trainee_drill_record["who"], self.trainee_drill_record["points"]
                    ),
                    self._format_clause_ids_for_checker(""),
                )
            )
        elif self.trainee_drill_record and self.outages and not self.was_back_in_time:
            problems.append(
                (labelled(_("Outage too long"), self.outages_text), self._format_clause_ids_for_checker(""))
            )
        return [*problems]

    def _describe_finding(self, finding: Finding) -> str:
        """Return the text that describes the result of an automatic check.

        The text includes details only for checks of the hospital staff's work in an exercise.
        """
        named = self.exercise_timeline and finding.checker in ("departments-served", "forms-entered", "level-changes")
        return SEMICOLON.join([finding.summary, *(finding.details if named else ())])

    def _format_clause_ids_for_checker(self, checker: str) -> str:
        checks = {
            clause: names
            for procedure in read_emergency_plan().procedures.values()
            for clause, names in procedure.checks.items()
        }
        concerned = join_unique(
            format_clause_id(clause) for clause in self.clauses if checker in checks.get(clause, ())
        )
        return concerned or self.verdict.procedure.partition("-")[0]


def _list_department_outages(timeline: ExerciseTimeline, limit_s: float) -> Iterator[GroupOutage]:
    """Yield each department's longest time from a fault to its next patient, on whichever system."""
    waits = [wait for wait in timeline.department_wait_times() if not wait.excused]
    for name in dict.fromkeys(wait.department for wait in waits):
        longest = max(inf if wait.seconds is None else wait.seconds for wait in waits if wait.department == name)
        yield GroupOutage(
            read_emergency_plan().roles.get(name, Text(name, name)),
            None if longest == inf else round(longest, 1),
            limit_s,
            0,
            None,
        )


def describe_fault_and_servers(entry: TimelineEntry[FaultDetail]) -> Text:
    """Describe a fault and its servers, or what a test did in `Hospital.disturbance`."""
    if not (hosts := (entry.detail.host or "").replace(",", " ").split()):
        return describe_fault(entry)
    servers = [host for host in hosts if not host.startswith("bmc-")]
    switches = _("remote power switches: {}").format(len(hosts) - len(servers))
    names = [*servers, switches] if 0 < len(servers) < len(hosts) else hosts
    place = PLACES.get(entry.detail.role or "") or join_server_names(names)
    return _("{} ({})").format(entry.detail.title or fault_title(entry.name), place)


def read_trainee_drill_result(run_folder: Path) -> dict[str, Any]:
    """Read the trainee's result from a run folder. Return {} if the run has no readable drill record."""
    with suppress(FileNotFoundError, ValueError):
        return from_bilingual_json(read_file(run_folder / DRILL))
    return {}


def run_or_trainee_outcome(run: StoredRun) -> Outcome:
    """Return a run's verdict, or for a drill whether the trainee passed."""
    if record := read_trainee_drill_result(run.path):
        return Outcome.PASS if record.get("passed") else Outcome.FAIL
    return run.verdict.verdict if run.verdict else Outcome.UNKNOWN


def read_plan_clauses_saved_with_run(run_folder: Path) -> dict[str, Any]:
    """Read the emergency plan's clauses, by id, that were saved in a run's folder when the run started.

    Return an empty dictionary if the folder has no plan.json.
    """
    return parse_json_object(read_file(run_folder / "plan.json")) if (run_folder / "plan.json").exists() else {}
