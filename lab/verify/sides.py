"""The two sides of a comparison, and how they keep in step."""

from __future__ import annotations

import os
import random
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import FIRST_EXCEPTION, ThreadPoolExecutor, wait
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Protocol, TypeVar

from lab.core.interruption import others_broken_off
from lab.core.settings import LabSettings
from lab.core.text import COLON, Say, Text
from lab.core.wait import pace
from lab.plan.limits import Takeover
from lab.rehearsal.hospital import Story
from lab.rehearsal.runner import Rehearsed, rehearse
from lab.rehearsal.scenario import Scenario
from lab.rehearsal.suites.marks import Rehearsal
from lab.rehearsal.workload_session import WorkloadSession
from lab.replica.provision import Lab

T = TypeVar("T")
S = TypeVar("S", bound=Scenario)
SIDES = (Text("before", "变更前"), Text("after", "变更后"))
# Production's cluster probes the database this often (role db_cluster, probe_interval). Without a random delay, faults
# could strike one side just before a probe and the other side just after, pair after pair.
PROBE_S = 1.0
NICENESS = 10
LOAD = 0.4  # of the usual patients: with all of them, two replicas on two cores fall behind and never catch up


class Side(Protocol):
    """One of the two."""

    def rehearse(self, scenario: Rehearsal) -> Rehearsed:
        """One run of a scenario. Raises LabError."""


@dataclass
class BuiltSide:
    """A side that this checkout builds. settings: what it is built with. runs: where its runs are stored."""

    settings: LabSettings
    runs: Path
    say: Say
    lab: Lab = field(init=False)
    hours: WorkloadSession = field(default_factory=partial(WorkloadSession, all_day=True))

    def build(self) -> None:
        """From the images, without whatever an earlier change did to it. Raises LabError."""
        self.remove()
        self.lab = Lab(self.settings)
        self.lab.up(self.say, new_data=True)

    def remove(self) -> None:
        """Whatever state it is in."""
        self.hours.close()
        Lab(self.settings).down()

    def rehearse(self, scenario: Rehearsal) -> Rehearsed:
        """One run of a test. Raises LabBusy."""
        return self.perform(scenario.story, scenario)

    def perform(self, story: Story, scenario: Scenario) -> Rehearsed:
        """One run of any story. Raises LabBusy."""
        return rehearse(self.lab, replace(scenario, runs=self.runs), story, self.say, self.hours)


@contextmanager
def two_replicas(settings: LabSettings, folder: Path, say: Say, *, keep: bool = False) -> Iterator[list[BuiltSide]]:
    """Both sides, still to be built; afterwards they are removed, unless `keep`. folder: the comparison's."""
    sides = [BuiltSide(settings.twin(name.en), folder / name.en, saying(name, say)) for name in SIDES]
    with ExitStack() as stack:
        stack.callback(together, *(side.hours.close if keep else side.remove for side in sides))
        yield sides


def saying(side: str, say: Say) -> Say:
    """Progress that names its side."""
    return lambda text: say(COLON.join((side, text)))


def together(*works: Callable[[], T]) -> list[T]:
    """Their results. The first error, or Ctrl-C, breaks the others off and is raised when they have ended."""
    with ThreadPoolExecutor(len(works)) as pool:
        futures = [pool.submit(work) for work in works]
        try:
            for ended in wait(futures, return_when=FIRST_EXCEPTION).done:
                ended.result()
        except BaseException:
            with others_broken_off():
                wait(futures)
            raise
    return [future.result() for future in futures]


def yielding(work: Callable[[], None]) -> None:
    """Do it at a low priority. Ansible has a machine of its own in production; here it would starve the replica that
    it changes, and the change would be blamed."""
    # On Linux, niceness belongs to one thread and to the programs that it starts.
    with ThreadPoolExecutor(1, initializer=os.nice, initargs=(NICENESS,)) as pool:
        pool.submit(work).result()


def for_a_pair(scenario: S, seed: int) -> S:
    """As each side performs it: over as soon as each operation has been served, and with fewer patients. Where the
    database must stay, all of them come: too few would meet a fault of the application."""
    load = 1 if scenario.limits.takeover is Takeover.FORBIDDEN else LOAD
    fewer = replace(scenario.pace, visits_per_second=load * scenario.pace.visits_per_second)
    return replace(scenario, seed=seed, pace=fewer, served=1, limits=replace(scenario.limits, min_operations=1))


def in_step(scenario: S, *performers: Callable[[S], Rehearsed]) -> list[Rehearsed]:
    """A run of each, waiting for the others at every cue. Once one has ended, the others go on alone."""
    delays = iter([0.0, random.SystemRandom().uniform(0, PROBE_S)])  # the desks open; the first fault
    barrier = threading.Barrier(len(performers), lambda: pace(next(delays, 0.0)))

    def cue() -> None:
        with suppress(threading.BrokenBarrierError):
            barrier.wait()

    def perform(performer: Callable[[S], Rehearsed]) -> Rehearsed:
        try:
            return performer(replace(scenario, cue=cue))
        finally:
            barrier.abort()

    return together(*(partial(perform, performer) for performer in performers))
