"""Defects in a stored run for the checkers under "clean-up"."""

from dataclasses import replace

from lab.results.history import ClientRequestState
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from tests.mutants.mutant import mutant
from tests.mutants.mutations import changed_mark, last, with_records, with_state


@mutant("as-before")
def agent_gone(run: RunData) -> RunData:
    """The repaired server lacks the database's resource agent: it is up, and could not take over."""
    return with_state(run, ("servers", "after", "dbserver-a", "/usr/lib/ocf/resource.d/lab/database"), "deleted")


@mutant("forgotten-faults")
def fault_left_behind(run: RunData) -> RunData:
    """A fault is still there when the rehearsal ends."""
    return changed_mark(run, last(run.timeline_entries(Kind.SWEEP)), left=["cut-lan on dbserver-a"])


@mutant("steady-state")
def sick_afterwards(run: RunData) -> RunData:
    """After the last step a node is still out of service."""
    after = last(mark for mark in run.timeline_entries(Kind.STEADY) if mark.detail.when == "after")
    return changed_mark(run, after, healthy=False, reasons=["dbserver-a is not in the cluster"])


@mutant("speed-restored")
def slower_for_good(run: RunData) -> RunData:
    """After the fault every answer is much slower, and stays so."""
    fault, more = run.faults[0].time, run.limits.added_latency_s * 2 + 1
    return with_records(
        run,
        (
            replace(r, time=r.time + more) if r.phase is ClientRequestState.OK and r.time > fault else r
            for r in run.history
        ),
    )
