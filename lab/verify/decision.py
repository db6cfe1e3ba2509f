"""Go or no-go, with the reason first."""

from __future__ import annotations

import logging
import re
from collections.abc import Iterator, Sequence, Set
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from lab.core.privacy import mask_secrets
from lab.core.settings import LabSettings
from lab.core.text import COMMA, SEMICOLON, _
from lab.rehearsal.suites.marks import Rehearsal
from lab.replica.site.left_out import SchemaLoad, list_titles
from lab.results.checkers.cleanup import join_first
from lab.results.checkers.judge import LEFT_OUT
from lab.results.checkers.overload import MIN_ADDED_CORES
from lab.verify.caveat import Caveat
from lab.verify.change.planned import NO_WAY_BACK, PlannedProductionChange
from lab.verify.checks.foreign_keys import GENERATED_NAME, ForeignKey, find_lost_indexes, find_new_keys
from lab.verify.checks.schema_versions import COLUMN_TOO_NARROW_ERRORS
from lab.verify.comparison import (
    CAUSE_AND_PLACE,
    FAILED_RUNS,
    MAX_RUNS,
    WITH_CHANGE,
    Series,
    StepComparison,
    select_reliable,
)
from lab.verify.latency import LatencyComparison
from lab.verify.measurement import ABORT, OUTAGE, WAIT, WITHOUT_FAULT, FailureKind, Measurement

logger = logging.getLogger(__name__)
GO, NO_GO, UNDECIDED = _("GO"), _("NO-GO"), _("CANNOT TELL")
APPLYING, ROLLING_BACK = _("applying it"), _("rolling it back")
VIOLATED_KEY = re.compile(r"ORA-0229[12]: [^(]*\([^.]*\.([^)]+)\)")
RUN_S, OVERHEAD_S = 40, 180  # on two cores: one run; building, changing and removing the replica
MAX_LEFTOVERS_SHOWN = 10
LATENCY_SKIPPED = _("the response times with the change, because the playbook left the database untouched")


@dataclass(frozen=True)
class RehearsalPlan:
    """The rehearsals to run without the change and with it.

    Attributes:
        scenarios: The rehearsals that the change can affect. Only the first one also runs before the change.
        once: One rehearsal of each further procedure, which takes longer.
        fallbacks: The rehearsals of the fallback systems, which come first.
    """

    scenarios: Sequence[Rehearsal]
    once: Sequence[Rehearsal] = ()
    fallbacks: Sequence[Rehearsal] = ()

    @property
    def rehearsals(self) -> list[Rehearsal]:
        """The rehearsals other than those of the fallback systems, in order."""
        return [*self.scenarios, *self.once]

    @property
    def estimated_minutes(self) -> int:
        """The estimated minutes for a GO, with two CPU cores."""
        runs = 1 + len(self.scenarios) + 4 * (len(self.once) + len(self.fallbacks))
        return round((OVERHEAD_S + runs * RUN_S) / 60)


@dataclass
class ChangeVerificationReport:
    """The results of `lab verify`, and the decision that follows from them.

    Attributes:
        folder: The folder in which the runs are stored.
        refused: The error message if the change could not be applied.
        rollback_error: The error message if the rollback failed.
        applied: The run during which the change was applied. `rollback_run` is that of the rollback.
        compared: The runs of each rehearsal of `programme`. `latency` has those without a fault.
        fallbacks: The runs of each rehearsal of a fallback system.
        objections: Problems found outside the runs, such as a foreign key that loses its index.
        new_keys: The foreign keys that the change adds.
        removed_for_good: The names of the rows and columns that a change without a way back removes.
        empty_tables: The tables that the change alters, and that have no rows on the replica.
        doubts: Problems found outside the runs that may not be the change's fault.
        engine_differences: Messages about differences between the stand-in and Oracle that the change touches.
        not_offered: Messages about the fallback systems that the site lacks.
        schema_notes: Messages about missing tables and guessed encodings.
        left_out: The titles of what the engine rejected in the site's schema.
        leftovers: What the rollback did not restore: its name, and how it differs.
        compared_count: The number of settings and database objects compared after the rollback.
        servers_left_down: Messages about servers that the change switched off, or rebooted without their units.
        rebooted: For applying and for rolling back, the servers that the lab rebooted afterwards.
        seconds_without_redundancy: For the same two steps, the seconds by group of servers.
    """

    change: PlannedProductionChange
    settings: LabSettings
    programme: RehearsalPlan
    folder: Path
    refused: str = ""
    rollback_error: str = ""
    applied: Measurement | None = None
    rollback_run: Measurement | None = None
    compared: list[StepComparison] = field(init=False)
    fallbacks: list[StepComparison] = field(init=False)
    latency: LatencyComparison = field(default_factory=lambda: LatencyComparison(WITHOUT_FAULT))
    objections: list[str] = field(default_factory=list)
    new_keys: list[ForeignKey] = field(default_factory=list)
    removed_for_good: list[str] = field(default_factory=list)
    empty_tables: list[str] = field(default_factory=list)
    doubts: list[str] = field(default_factory=list)
    unexercised: list[str] = field(default_factory=list)
    engine_differences: list[str] = field(default_factory=list)
    not_offered: list[str] = field(default_factory=list)
    schema_notes: list[str] = field(default_factory=list)
    left_out: list[str] = field(default_factory=list)
    leftovers: dict[str, str] = field(default_factory=dict)
    compared_count: int = 0
    servers_left_down: list[str] = field(default_factory=list)
    rebooted: dict[str, list[str]] = field(default_factory=dict)
    seconds_without_redundancy: dict[str, dict[str, float]] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self.compared = [StepComparison(rehearsal.name) for rehearsal in self.programme.rehearsals]
        self.fallbacks = [StepComparison(rehearsal.name, is_fallback=True) for rehearsal in self.programme.fallbacks]
        if self.programme.scenarios:
            self.compared[0].is_first = True

    @property
    def measured_steps(self) -> list[StepComparison]:
        """The steps whose runs can be repeated, in the order in which they run."""
        return [*self.fallbacks, self.latency, *self.compared]

    def add_run(self, step: StepComparison, series: Series, run: Measurement) -> None:
        """Add a run to a step. An overload that the change itself causes is no excuse for it."""
        step.series[series].append(run)
        if series == "after" and self.added_load:
            logger.debug("an overload does not excuse this run: %s", self.added_load)
            step.after[-1] = replace(run, overloaded=False)
        for each in (self.latency, *self.compared):
            each.times_decide = not self.outage_without_fault

    def note_schema_gaps(self, load: SchemaLoad) -> None:
        """Note what the replica's schema lacks."""
        self.left_out = list_titles(load.left_out)
        self.schema_notes = load.describe()

    def compare_foreign_keys(self, before: Set[ForeignKey], after: Set[ForeignKey]) -> None:
        """Object to each key that loses its index, and note the new keys."""
        self.new_keys = find_new_keys(before, after)
        lost = map(str, find_lost_indexes(before, after))
        self.objections += map(_("the foreign key {} loses its index: Oracle locks the whole table").format, lost)

    @property
    def advice(self) -> list[str]:
        """Messages about what the change board should know, whatever the decision is."""
        one_sided = _("`{}` was not compared, because the workload has it on only one side")
        messages = [*self._list_caveats(), *map(one_sided.format, self.latency.added_or_removed_operations)]
        for step in self.compared:
            if len(step.late_runs) == 1 and not (step.late_runs[0].failures or step.doubt):
                messages.append(CAUSE_AND_PLACE.format(_("one run was late, but its repetition was not"), step.name))
        return [*map(mask_secrets, messages)]

    @property
    def added_load(self) -> str:
        """A message if the machine had time to spare without the change, and the change uses much more, or else ""."""
        before = [run.replica_cores for run in self.latency.before[:1] if run.replica_cores and not run.overloaded]
        after = [run.replica_cores for run in self.latency.after if run.replica_cores]
        message = _("the change loads the servers: {:.1f} processors before, {:.1f} after")
        is_more = before and after and min(after) - before[0] >= MIN_ADDED_CORES
        return message.format(before[0], min(after)) if is_more else ""

    @property
    def decision(self) -> str:
        """The decision on the change: GO (accept), NO_GO (reject) or UNDECIDED (results are inconclusive)."""
        return NO_GO if self.reasons_to_reject_change else UNDECIDED if self.inconclusive_reasons else GO

    @property
    def reasons(self) -> list[str]:
        """Why the change is rejected or undecided, the most serious reason first. A GO has one short line."""
        no_way_back = [NO_WAY_BACK] if self.change.is_irreversible else []
        if problems := self.reasons_to_reject_change or self.inconclusive_reasons:
            first: str = SEMICOLON.join([problems[0], *self._name_keys_behind(problems[0]), *no_way_back])
            return [*map(mask_secrets, (first, *problems[1:]))]
        caveats = (text for text in (*self.unexercised, *self._list_caveats()) if isinstance(text, Caveat))
        briefs = [*no_way_back, *dict.fromkeys(caveat.brief for caveat in caveats)]
        fine = _("no problems found, but some parts were not tried") if self.unexercised else _("no problems found")
        return [mask_secrets(SEMICOLON.join(briefs) or fine)]

    @property
    def untested_parts(self) -> list[str]:
        """Messages about the parts of the change that were not applied, not used, or not tried as on Oracle."""
        left_out = [LEFT_OUT.format(COMMA.join(self.left_out))] if self.left_out else []
        parts = [*self.unexercised, *self.engine_differences, *self.not_offered, *left_out, *self.schema_notes]
        if self.latency.is_skipped:
            parts.append(LATENCY_SKIPPED)
        return [*map(mask_secrets, parts)]

    @property
    def modifications(self) -> list[StepComparison]:
        """Applying and rolling back, as far as they were run, each compared with serving without a fault."""
        return [
            StepComparison(name, self.latency.before, [run], can_repeat=False, times_decide=self.latency.times_decide)
            for name, run in ((APPLYING, self.applied), (ROLLING_BACK, self.rollback_run))
            if run
        ]

    @property
    def is_machine_too_busy(self) -> bool:
        """Whether overload has spoiled the runs without a fault and without the change, so that no GO is possible."""
        runs = self.latency.before
        is_spoiled = len(runs) >= MAX_RUNS and not select_reliable(runs)
        return is_spoiled or any(run.overloaded and _has_outage(run) for run in runs)

    @property
    def must_stop(self) -> bool:
        """Whether further steps with the change are useless. A control may still be needed."""
        if self.is_machine_too_busy:
            return True
        broke_off = any(run and ABORT in run.failures for run in (self.applied, self.rollback_run))
        has_ended = any(step.ends_trial for step in (self.latency, *self.compared))
        problems = (self.refused, self.rollback_error, self.servers_left_down, self.doubts, broke_off, has_ended)
        return any((*problems, *self._list_objections(), *(step.reason_to_reject for step in self._steps)))

    @property
    def needs_control(self) -> bool:
        """Whether the answer depends on a run on a new replica without the change."""
        return not self.reasons_to_reject_change and any(step.needs_run("control") for step in self.measured_steps)

    @property
    def skipped_steps(self) -> list[str]:
        """The names of the planned steps and rehearsals that were not run. A GO has none."""
        has_steps = bool(self.applied or (self.change.description_lines and not self.change.is_site_version))
        has_rollback = has_steps and not self.change.is_irreversible
        was_run = {
            **{step.name: step.after for step in self.fallbacks},
            APPLYING: not has_steps or (self.applied and self.applied.has_begun),
            self.latency.name: self.latency.before and (self.latency.after or self.latency.is_skipped),
            **{step.name: step.after and (step.before or not step.is_first) for step in self.compared},
            ROLLING_BACK: not has_rollback or (self.rollback_run and self.rollback_run.has_begun),
        }
        return [name for name, done in was_run.items() if not done]

    @property
    def reasons_to_reject_change(self) -> list[str]:
        """The problems for which the tested change must be rejected.

        A change that could not be applied has none, unless it lost data, left a server down, or failed because
        the data do not fit into a column.
        """
        if self.servers_left_down:  # also if the playbook then failed while it waited for them
            return [CAUSE_AND_PLACE.format(text, APPLYING) for text in (*self.servers_left_down, self.refused) if text]
        if any(code in self.refused for code in COLUMN_TOO_NARROW_ERRORS):
            return [_("a column is too narrow for the data: {}").format(self.refused)]
        if self.applied and not self.applied.has_begun:
            return []
        failed_actions: dict[str, str] = {APPLYING: self.refused, ROLLING_BACK: self.rollback_error}
        places = [(s.lost_data if failed_actions.get(s.name) else s.reason_to_reject, s.name) for s in self._steps]
        places.append(("" if self.doubts else self.rollback_error, ROLLING_BACK))
        reasons: list[str] = [CAUSE_AND_PLACE.format(text, place) for text, place in places if text]
        return reasons and [*reasons, self.refused] if self.refused else [*reasons, *self._list_objections()]

    @property
    def inconclusive_reasons(self) -> list[str]:
        """The reasons why the verification is inconclusive."""
        if self.refused:
            return [_("{}: the change cannot be made").format(self.refused)]
        places = [(self.outage_without_fault, self.latency.name)]
        for step in self._steps:
            is_modification = step.name in (APPLYING, ROLLING_BACK)  # these run partly without a repair
            if not (is_modification and self.latency.repaired_failure and _fails_only_as_before(step)):
                places.append((step.doubt if step.after or step is self.latency else "", step.name))
        reasons = [*self.doubts, *(CAUSE_AND_PLACE.format(text, place) for text, place in places if text)]
        if self.is_machine_too_busy:
            reasons.append(_("stop other work on this machine, and run the command again"))
        return reasons or [_("a measurement is missing: {}").format(name) for name in self.skipped_steps]

    def as_dict(self) -> dict[str, Any]:
        """Return the decision, its reasons and the measurements as a dict that can be written as JSON."""
        return {
            "change": self.change.title,
            "engine": self.settings.engine,
            "decision": self.decision,
            "reasons": self.reasons,
            "remarks": self.advice,
            "unexercised": self.untested_parts,
            "variables": {group: dict(values) for group, values in self.settings.variables.items()},
            "compared": [
                {name: getattr(rehearsal, name) for name in ("procedure", "trigger", "target")} | step.as_dict()
                for rehearsal, step in zip(self.programme.rehearsals, self.compared, strict=True)
                if step.after
            ],
            "fallbacks": {step.name: step.as_dict() for step in self.fallbacks if step.after},
            "latency": {operation.name: operation.as_dict() for operation in self.latency.operations},
            "not_tried": self.skipped_steps,
            "applied_s": self.applied and self.applied.outage_s,
            "taken_back_s": self.rollback_run and self.rollback_run.outage_s,
            "rebooted": self.rebooted.get(APPLYING, []),
            "without_redundancy_s": self.seconds_without_redundancy,
            "left": list(self.leftovers),
            "folder": str(self.folder),
        }

    @property
    def _steps(self) -> list[StepComparison]:
        return [*self.fallbacks, *self.modifications[:1], self.latency, *self.compared, *self.modifications[1:]]

    def _list_caveats(self) -> Iterator[Caveat]:
        """Yield what a GO must name, the most important first."""
        if self.removed_for_good:
            message = _("the change removes or renames data: {}").format(COMMA.join(self.removed_for_good))
            yield Caveat.of(_("it removes {}").format(join_first(self.removed_for_good)), message)
        if self.empty_tables:
            message = _("{} has no rows here, so it takes any ALTER; get some with `rows:` in site.yml")
            brief = _("{} has no rows (see `rows:`)").format(join_first(self.empty_tables))
            yield Caveat.of(brief, message.format(COMMA.join(self.empty_tables)))
        if self.added_load:
            yield Caveat.of(_("it loads the servers"), self.added_load)
        slower = [operation for operation in self.latency.operations if operation.slowdown]
        for operation in slower:
            yield Caveat.of(_("`{}` is slower").format(slower[0].name), operation.slowdown)
        if unindexed := [str(key) for key in self.new_keys if not key.has_index]:
            message = _("a new foreign key has no index, so Oracle locks its table when a parent row is deleted: {}")
            yield Caveat.of(_("a new foreign key has no index"), message.format(COMMA.join(unindexed)))
        for step in self.measured_steps:
            failed = [run for run in step.after if run.failures]
            if step.repaired_failure:
                message = _("this failure occurred only before the change: {}").format(step.repaired_failure)
                yield Caveat.of(_("it may repair a failure"), CAUSE_AND_PLACE.format(message, step.name))
            elif failed and not (step.reason_to_reject or step.doubt):
                message = FAILED_RUNS.format(WITH_CHANGE, len(failed), len(step.after), failed[0].reason)
                yield Caveat.of(_("a run passed only when repeated"), CAUSE_AND_PLACE.format(message, step.name))

    @property
    def outage_without_fault(self) -> str:
        """A message if the unchanged replica had an outage without a fault that the change does not repair."""
        late = [run for run in self.latency.before if _has_outage(run)]
        message = _("the replica has an outage without a fault and without the change, so no time decides: {}")
        return message.format(late[0].reason) if late and not self.latency.repaired_failure else ""

    def _name_keys_behind(self, problem: str) -> Iterator[str]:
        """Name the table and columns of a violated new key. A copy has other generated names than its source."""
        if violated := VIOLATED_KEY.search(problem):
            keys = [key for key in self.new_keys if key.name == violated[1]]
            if not keys and violated[1].startswith(GENERATED_NAME):
                keys = [key for key in self.new_keys if key.name.startswith(GENERATED_NAME)]
            if keys:
                yield _("the change adds the foreign key {}").format(COMMA.join(map(str, keys)))

    def _list_objections(self) -> Iterator[str]:
        yield from self.objections
        for name, how in list(self.leftovers.items())[:MAX_LEFTOVERS_SHOWN]:
            yield _("rolling it back leaves {} ({})").format(name, how)
        if len(self.leftovers) > MAX_LEFTOVERS_SHOWN:
            yield _("and {} more").format(len(self.leftovers) - MAX_LEFTOVERS_SHOWN)


def _has_outage(run: Measurement) -> bool:
    return not {OUTAGE, WAIT}.isdisjoint(run.list_failed_checks(FailureKind.TIME))


def _fails_only_as_before(step: StepComparison) -> bool:
    usual = {check for run in step.before for check in run.failures}
    return not step.after[0].overloaded and step.after[0].failures.keys() <= usual
