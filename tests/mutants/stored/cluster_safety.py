"""Defects in a stored run for the checkers under "cluster safety"."""

from dataclasses import replace

from lab.plan.limits import FailoverExpectation
from lab.results.run_data import RunData
from lab.results.timeline import Kind
from lab.results.verdict import Outcome
from tests.mutants.mutant import NothingToBreak, mutant
from tests.mutants.mutations import changed_mark, last, middle, with_samples


@mutant("array-redundancy", "3.1.1-array")
def array_noticed_nothing(run: RunData) -> RunData:
    """A part of the disk array failed, and it says that all is well."""
    return changed_mark(
        run, last(mark for mark in run.timeline_entries(Kind.ARRAY) if mark.name == "failed"), concerns=[]
    )


@mutant("one-node-open", says=Outcome.UNKNOWN)
def blind_sampler(run: RunData) -> RunData:
    """The sampler never saw which node has the database open."""
    return with_samples(run, lambda sample: replace(sample, open=()))


@mutant("takeover")
def database_on_the_wrong_node(run: RunData) -> RunData:
    """After the fault the database is where it must not be: it stayed, or it moved."""
    fault = run.faults[0].time
    if run.limits.takeover is FailoverExpectation.ALLOWED:
        raise NothingToBreak
    before = last(sample.open for sample in run.samples if sample.open and sample.time < fault)
    wrong = before if run.limits.takeover is FailoverExpectation.REQUIRED else ("dbserver-z",)
    return with_samples(run, lambda s: replace(s, open=wrong) if s.open and s.time >= fault else s)


@mutant("takeover")
def failover_without_a_fault(run: RunData) -> RunData:
    """Before the fault, the database was on the other node for a moment."""
    # A fault that only prepares the rehearsed one is recorded as a change.
    disturbed = min(mark.time for mark in run.timeline if mark.kind in (Kind.FAULT, Kind.CHANGE, Kind.LOSS, Kind.STEP))
    chosen = middle([sample for sample in run.samples if sample.open and sample.time < disturbed])
    return with_samples(run, lambda sample: replace(sample, open=("dbserver-z",)) if sample is chosen else sample)


@mutant("storage-lock", says=Outcome.UNKNOWN)
def lock_never_tried(run: RunData) -> RunData:
    """The run never tried whether the storage can be taken from the open node."""
    return with_samples(run, lambda sample: replace(sample, lock_refused=None))


@mutant("array-redundancy", "3.1.1-array")
def mirror_not_rebuilt(run: RunData) -> RunData:
    """The disk array ends with one disk in sync."""
    after = last(mark for mark in run.timeline_entries(Kind.ARRAY) if mark.name == "after")
    first, *others = after.detail.to_json()["disks"]
    return changed_mark(run, after, disks=[*others, {**first, "state": "failed"}])


@mutant("storage-lock")
def storage_taken(run: RunData) -> RunData:
    """The other node got the storage of the open database."""
    tried = middle([sample for sample in run.samples if sample.lock_refused])
    return with_samples(run, lambda sample: replace(sample, lock_refused=False) if sample is tried else sample)


@mutant("one-node-open")
def two_nodes_open(run: RunData) -> RunData:
    """Both nodes have the database open, in one sample."""
    chosen = middle([sample for sample in run.samples if sample.open])
    both = replace(chosen, open=("dbserver-a", "dbserver-b"))
    return with_samples(run, lambda sample: both if sample is chosen else sample)
