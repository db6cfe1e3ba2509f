"""Whether the fallback systems still work with a change. This needs no statistics: one run, and one control."""

from __future__ import annotations

from lab.core.text import COLON, SEMICOLON, _
from lab.verify.measurement import ABORT, ORACLE_ERROR, FailureKind, Measurement
from lab.verify.series import ALSO_WITHOUT_CHANGE, OVERLOADED, WITHOUT_CHANGE, Series, StepComparison

MAX_RUNS = 2  # a run that an overload or a time-out has spoiled is repeated once


class FallbackComparison(StepComparison):
    """One rehearsal of a fallback system with the change, and without it (`again`) only if that run is broken."""

    @property
    def is_broken_with_change(self) -> bool:
        """Whether the last run with the change failed by more than time. The control has yet to confirm that."""
        return any(map(_list_certain_failures, self.after[-1:]))

    @property
    def breakage(self) -> str:
        """The step and the error, if a complete run without the change does not fail in that way; or else ""."""
        if not (self.after and self.again) or ABORT in self.again[-1].failures:
            return ""
        run = self.after[-1]
        new = [check for check in _list_certain_failures(run) if check not in self.again[-1].failures]
        return self._describe(run, new[0]) if new else ""

    @property
    def missed_limit(self) -> str:
        """Always "", because one run's time is no reason for a NO-GO."""
        return ""

    @property
    def doubt(self) -> str:
        """Why these runs cannot support a GO, or "" if they can."""
        if not (self.after and (run := self.after[-1]).failures):
            return ""
        check = [*_list_certain_failures(run), *run.failures][0]
        reason = self._describe(run, check)
        if not self.again:
            return SEMICOLON.join((OVERLOADED, reason)) if _is_spoiled(run) else reason
        control = self.again[-1]
        if check in control.failures and control.failed_step == run.failed_step:
            return ALSO_WITHOUT_CHANGE.format(reason)
        return SEMICOLON.join((reason, COLON.join((WITHOUT_CHANGE, control.reason))))

    def needs_run(self, series: Series, max_runs: int) -> bool:
        """Tell whether this series needs its first run, or the repetition of a spoiled one."""
        if series == "before" or self.breakage or (series == "again" and not self.is_broken_with_change):
            return False
        runs = self.series[series]
        may_repeat = len(runs) < min(MAX_RUNS, max_runs)
        return not runs or (may_repeat and (_is_spoiled(runs[-1]) or _was_aborted_without_cause(runs[-1])))

    def _describe(self, run: Measurement, check: str) -> str:
        text = self.prefix_with_new_oracle_error(run.failures[check][1])
        return _("step {} fails: {}").format(run.failed_step, text) if run.failed_step else text


def _list_certain_failures(run: Measurement) -> list[str]:
    """List the failed checks that neither chance nor the machine explains. An abort causes others, so it is first."""
    checks = []
    if ABORT in run.failures and (not run.overloaded or ORACLE_ERROR.search(run.failures[ABORT][1])):
        checks.append(ABORT)
    elif ABORT in run.failures:  # work that was not merged yet looks like lost data
        return []
    checks += run.list_failed_checks(FailureKind.DATA)
    return checks if run.overloaded else checks + run.list_failed_checks(FailureKind.STATE)


def _was_aborted_without_cause(run: Measurement) -> bool:
    return ABORT in run.failures and not (run.failed_step or ORACLE_ERROR.search(run.failures[ABORT][1]))


def _is_spoiled(run: Measurement) -> bool:
    return run.overloaded and bool(run.failures) and not _list_certain_failures(run)
