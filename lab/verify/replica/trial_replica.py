"""The replica on which `lab verify` measures, and the workload of its runs."""

import os
from collections import Counter
from collections.abc import Callable, Iterator
from concurrent.futures import FIRST_EXCEPTION, ThreadPoolExecutor, wait
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Protocol

from docker.errors import DockerException

from lab.core.errors import TimedOut
from lab.core.interruption import cancel_other_threads
from lab.core.settings import LabSettings
from lab.core.text import Say, _
from lab.core.wait import deliberate_sleep, wait_until
from lab.health.check import ONE_NODE
from lab.plan.limits import FailoverExpectation, Limits
from lab.provision import replicas
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital, RehearsalBody
from lab.rehearsal.run.clients import MIN_ACKNOWLEDGED, Session
from lab.rehearsal.run.health import STEADY_SECONDS
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import RunResult, rehearse
from lab.rehearsal.suites.marks import Rehearsal
from lab.replica.docker.cleanup import list_lab_containers
from lab.replica.docker.pressure import read_cpu_seconds_of_containers
from lab.replica.faults.catalogue import load_fault_definitions
from lab.replica.images.engines.registry import get_engine
from lab.results.checkers.checker import CHANGE
from lab.results.run_data import load_run_data
from lab.results.timeline import Kind
from lab.site.site import Site
from lab.verify.comparison.latency import MIN_ANSWERS
from lab.verify.comparison.measurement import WITHOUT_FAULT
from lab.verify.replica.warm_up import warm_up
from lab.workload.config import RateAndTimeouts

NICENESS = 10
CPU_SHARES = 4096  # four times Docker's default
LOAD = 0.4  # of the usual patients, during a failover and while the change is made
MIN_MEASURING_S, MAX_MEASURING_S = 10, 45  # of one run without a fault


class ComparedReplica(Protocol):
    """The interface of a replica on which `lab verify` runs rehearsals, with or without the tested change."""

    def rehearse(self, rehearsal: Rehearsal, active_node: str = "") -> RunResult:
        """Run a rehearsal once, with the database on `active_node` if one is named. Raise LabError if it cannot run."""

    def serve_without_fault(self, scenario: Scenario) -> RunResult:
        """Serve the scenario's clients long enough to measure response times. Raise LabError if it cannot run."""


@dataclass
class TrialReplica(SiteReplica):
    """A replica that is built with the code of the current Git checkout.

    Attributes:
        runs: The folder in which the replica's runs are stored.
        is_unchanged: Whether the change is still to be made.
        may_start_unhealthy: Whether its runs begin although a health check fails, because it failed as built.
    """

    runs: Path
    say: Say
    is_unchanged: bool = True
    may_start_unhealthy: bool = False
    session: Session = field(default_factory=partial(Session, reuse_clients=True))

    def __post_init__(self) -> None:
        self._built_with = self.settings

    def build(self) -> None:
        """Delete the replica if it exists, and start a new one with new data. Raise LabError on failure."""
        self.remove()
        self._use_settings(self._built_with)  # a change may have replaced them
        replicas.up(self, self.say, new_data=True)
        raise_cpu_priority(self)

    def remove(self) -> None:
        """Stop the simulated clients and delete the replica, whether or not the replica is running."""
        self.session.close()
        replicas.down(SiteReplica(self._built_with))

    def rehearse(self, rehearsal: Rehearsal, active_node: str = "") -> RunResult:
        """Run a rehearsal once, with the database on `active_node` if one is named. Raise LabError if it cannot run."""
        move_database(self, active_node, self.session, self.say)
        return self.run_body(rehearsal.call_test_function, rehearsal)

    def serve_without_fault(self, scenario: Scenario) -> RunResult:
        """Serve the scenario's clients long enough to measure response times. Raise LabBusy if it is in use."""
        scenario = replace(scenario, quick_final_check=True)
        run = self.run_body(wait_for_enough_answers, scenario)
        start = load_run_data(run.path).timeline_entries(Kind.STEADY)
        if self.is_unchanged and not self.may_start_unhealthy and start and not start[0].detail.healthy:
            self.may_start_unhealthy = True  # the change may be the repair
            return self.serve_without_fault(scenario)
        return run

    def run_body(self, body: RehearsalBody, scenario: Scenario) -> RunResult:
        """Run the test function `body` once on this replica, with the scenario's workload and limits.

        Raise LabBusy if the replica is already in use.
        """
        scenario = replace(scenario, runs=self.runs, may_start_unhealthy=self.may_start_unhealthy)
        return rehearse(Hospital(self), scenario, body, self.say, self.session)


@contextmanager
def temporary_replica(settings: LabSettings, runs: Path, say: Say, *, keep: bool = False) -> Iterator[TrialReplica]:
    """Build a replica whose runs are stored in `runs`, and yield it. Remove it afterwards, unless `keep` is true."""
    replica = TrialReplica(settings, runs, say)
    with ExitStack() as stack:
        stack.callback(replica.session.close if keep else replica.remove)
        replica.build()
        yield replica


def move_database(replica: SiteReplica, node: str, session: Session, say: Say) -> None:
    """Switch the database over to a node, unless it is there or no node is named. Raise LabError.

    A failover leaves it on the other node, where a repetition would miss a harm that only one direction has.
    """
    active = replica.find_active_node() if node else None
    if active is None or active == node:  # without an active node, the run's own health check says what is wrong
        return
    say(_("moving the database back to {}").format(node))
    session.close()  # the next run needs new connections and a new snapshot
    switchover = load_fault_definitions()["switchover"]
    switchover.inject(replica, active)
    try:
        timeout_s = STEADY_SECONDS + get_engine(replica.settings.engine).default_timeouts["start"]
        what = _("the cluster to start the database")
        wait_until(lambda: replica.find_active_node() == node, timeout_s, what, interval=0.5)
    finally:
        switchover.heal(replica, active)


def raise_cpu_priority(replica: SiteReplica) -> None:
    """Let the replica's servers run before other containers, such as an idle lab's, if the machine supports that."""
    with suppress(DockerException):
        for server in list_lab_containers(replica.client, replica.settings, "server"):
            server.update(cpu_shares=CPU_SHARES)


def run_in_parallel[T](*functions: Callable[[], T]) -> list[T]:
    """Run functions in parallel and return their results.

    The first error, or Ctrl-C, cancels the others and is raised when they have ended.
    """
    with ThreadPoolExecutor(len(functions)) as pool:
        futures = [pool.submit(work) for work in functions]
        try:
            for ended in wait(futures, return_when=FIRST_EXCEPTION).done:
                ended.result()
        except BaseException:
            with cancel_other_threads():
                wait(futures)
            raise
    return [future.result() for future in futures]


def run_at_low_priority(action: Callable[[], None]) -> None:
    """Run the function `action` at a low CPU priority, and wait until it finishes.

    In the lab, Ansible shares the CPU with the replica. At normal priority, Ansible would slow the
    replica down, and the tested change would wrongly appear to be the cause.
    """
    # On Linux, niceness belongs to one thread and to the programs that it starts.
    with ThreadPoolExecutor(1, initializer=os.nice, initargs=(NICENESS,)) as pool:
        pool.submit(action).result()


def reduce_load[S: Scenario](scenario: S, seed: int) -> S:
    """Return a copy of the scenario with less load, so that its failover does not overload two cores.

    Each type of operation has to succeed only once. A scenario that forbids failover keeps its full
    load, because otherwise too few requests would be affected by an application fault.
    """
    scenario = replace(scenario, seed=seed, limits=replace(scenario.limits, min_operations=1))
    if scenario.limits.takeover is FailoverExpectation.FORBIDDEN:
        return replace(scenario, served=MIN_ACKNOWLEDGED)
    fewer = replace(scenario.pace, visits_per_second=LOAD * scenario.pace.visits_per_second)
    return replace(scenario, pace=fewer, served=1)


def make_scenario_without_fault(site: Site, name: str, seed: int = 0, rate: float = LOAD) -> Scenario:
    """Return the settings of a run in which the site's clients work, at `rate` visits a second, without a fault."""
    limits = replace(site.limits_with_site_overrides(Limits(), ONE_NODE), min_operations=1)
    pace = RateAndTimeouts(visits_per_second=rate)
    return Scenario(ONE_NODE, name, limits=limits, purpose=CHANGE, seed=seed, pace=pace, served=1)


def wait_for_enough_answers(hospital: Hospital) -> None:
    """Warm up, let the clients work until each operation has MIN_ANSWERS answers, and mark that on the timeline."""
    context = hospital.context

    def has_enough() -> bool:
        counts = Counter(name for _server, name in context.clients.process.count_acknowledged(begin).elements())
        return all(counts[name] >= MIN_ANSWERS for name in (*context.scenario.limits.operations, *counts))

    warm_up(hospital)
    context.record.say(WITHOUT_FAULT)
    with hospital.disturbance(WITHOUT_FAULT):
        begin = context.record.now() + 1  # an earlier answer may belong to a request from before this period
        cores = _measure_cores_in_use(hospital.replica, MIN_MEASURING_S)
        context.record.folder.update_run_json(lambda run: replace(run, replica_cores=cores))
        timeout_s = context.scenario.pace.stretch_wait(MAX_MEASURING_S) - MIN_MEASURING_S
        with suppress(TimedOut):  # the comparison names the operations that lack answers
            wait_until(has_enough, timeout_s, _("every kind of operation"), interval=0.5)
    context.clients.mark_served()


def _measure_cores_in_use(replica: SiteReplica, seconds: float) -> float:
    """Wait so long, and return how many processors the replica's servers used meanwhile."""
    servers = [str(server.id) for server in list_lab_containers(replica.client, replica.settings, "server")]
    first = read_cpu_seconds_of_containers(servers)
    deliberate_sleep(seconds)
    return round((read_cpu_seconds_of_containers(servers) - first) / seconds, 2)
