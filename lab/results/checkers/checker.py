"""The definition of a checker, and the predicates that decide which runs it applies to."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any

from lab.core.text import Text, _
from lab.results.run_data import SCHEMA_WITH_STATES, RunData
from lab.results.verdict import Finding

Check = Callable[[RunData], Finding]
Headline = Callable[[Finding], Mapping[str, Any]]
# `purpose` in run.json; an ordinary rehearsal has none. CHANGE: `lab verify` changes the replica on purpose.
DRILL, EXERCISE, SOAK, MISHAPS, CHANGE = "drill", "exercise", "soak", "mishaps", "change"
WITH_PEOPLE = (DRILL, EXERCISE)


class CheckerCategory(Enum):
    """The six groups of checkers, in the report's order. Each value is the group's title."""

    DATA = _("Data (RPO)")
    OUTAGE = _("Outage (RTO)")
    CLUSTER_SAFETY = _("Cluster safety")
    PROCEDURE = _("Procedure")
    CLEANUP = _("Clean-up")
    VALIDITY = _("Validity of the run")


class Scope(Enum):
    """How much of a run a checker needs. If a run stops before its fault, findings that need more are left out."""

    START = auto()  # not even the clients
    CLIENTS = auto()
    WHOLE_RUN = auto()


@dataclass(frozen=True)
class Checker:
    """One check of a stored run, with its metadata.

    Define a checker with the decorator `@checker`.

    Attributes:
        asks: The question that the check answers, as shown in the report.
        clause: The section or clause of the emergency plan that is checked. Empty means the whole plan.
        when: A function that tells whether the check applies to a run. It should use only `run.json`,
            so that missing measurements give the result "unknown" instead of skipping the check.
        drills: Whether the check also applies to drills and exercises, which people control.
        timed: Whether the check can fail just because the machine is slow.
        name: The checker's id, if it differs from the function's name.
        scope: How much of a run the check needs.
        headline: A function that picks from a finding what it adds to the run's own figures.
    """

    check: Check
    heading: CheckerCategory
    asks: Text
    clause: str
    when: Callable[[RunData], bool]
    drills: bool
    timed: bool
    name: str = ""
    scope: Scope = Scope.CLIENTS
    headline: Headline | None = None

    def __call__(self, run_data: RunData) -> Finding:
        """Run the check on a stored run."""
        return self.check(run_data)

    def applies(self, run_data: RunData) -> bool:
        """Return whether this checker applies to the run."""
        return (self.drills or get_run_purpose(run_data) not in WITH_PEOPLE) and self.when(run_data)


def checker(
    heading: CheckerCategory,
    asks: Text,
    clause: str = "",
    when: Callable[[RunData], bool] = lambda run_data: True,
    *,
    drills: bool = False,
    timed: bool = False,
    name: str = "",
    scope: Scope = Scope.CLIENTS,
    headline: Headline | None = None,
) -> Callable[[Check], Checker]:
    """Return a decorator that turns a function into a `Checker`, an automatic check of a stored run.

    `Checker` describes the arguments. The id comes from the function's name: `check_lost_operations`
    gets the id `lost-operations`, unless `name` gives another id.
    """
    return lambda check: Checker(check, heading, asks, clause, when, drills, timed, name, scope, headline)


def get_run_purpose(run_data: RunData) -> str:
    """Return the type of the run, or an empty string for an ordinary rehearsal.

    The types are "drill" and "exercise" (people take part), "soak" (a long test), "mishaps" (simulated
    operator mistakes) and "change" (a test of a change with `lab verify`).
    """
    return run_data.run.purpose


def should_have_before_after_snapshots(run_data: RunData) -> bool:
    """Return whether the run should contain snapshots of the data and servers from its start and end.

    Runs that were stored in an older file format have no such snapshots.
    """
    return run_data.run.schema >= SCHEMA_WITH_STATES or run_data.state is not None or bool(run_data.altered)


def has_procedure_or_step_with_prefix(run_data: RunData, *prefixes: str) -> bool:
    """Return whether the run rehearses a procedure or step whose id starts with one of `prefixes`.

    The ids begin with a section number of the emergency plan, such as "3.2.1-".
    """
    ids = (run_data.run.procedure, *run_data.required_steps.procedure, *run_data.required_steps.inside)
    return any(name.startswith(prefixes) for name in ids)


def is_escalation_run(run_data: RunData) -> bool:
    """Return whether the run tests a case in which one recovery procedure fails and another is needed."""
    return bool(run_data.required_steps.inside)


def is_disk_array_repair_run(run_data: RunData) -> bool:
    """Return whether the run rehearses the failure and repair of a disk array component."""
    return has_procedure_or_step_with_prefix(run_data, "3.1.1-") and not is_escalation_run(run_data)


def uses_the_emergency_system(run_data: RunData) -> bool:
    """Return whether outpatient work moves to the emergency server in this run.

    The result is False for a run that only tests the nightly data copy to that server.
    """
    return has_procedure_or_step_with_prefix(run_data, "3.2.1-") and not has_procedure_or_step_with_prefix(
        run_data, "3.2.1-nightly-copy"
    )


def run_uses_offline_pcs_and_paper(run_data: RunData) -> bool:
    """Return whether the run rehearses work without servers, on offline cashier PCs and paper forms."""
    return has_procedure_or_step_with_prefix(run_data, "3.3.1-")


def has_second_site(run_data: RunData) -> bool:
    """Return whether the replica had a standby database in this run."""
    return run_data.run.standby


def has_locustfile_without_keys(run_data: RunData) -> bool:
    """Return whether the run had a locustfile whose requests cannot be looked up in the database."""
    return run_data.run.locustfile is not None and not run_data.run.locustfile.has_keys
