"""The life cycle of a run: steady state, workload, test body, healing, steady state, final reads.

Healing happens however the run ends. A run that was killed is healed when the next one begins.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress

import pytest

from lab.core.errors import LabError
from lab.core.text import Text
from lab.rehearsal.context import Stage
from lab.rehearsal.hospital import StepsLeftOut
from lab.replica.docker.containers import RUNNING
from lab.replica.docker.pressure import CpuPressure
from lab.replica.faults import registry
from lab.replica.health.versions import versions_by_group


def perform(stage: Stage, story: Callable[[], object]) -> None:
    """Run a test body with all phases around it. Its error is raised after healing and the final reads."""
    __tracebackhide__ = True
    record, scenario = stage.record, stage.scenario
    with stage.afterwards, ExitStack() as stack:
        stack.callback(_clean_up, stage)
        stage.steady("before")
        stage.emergency.hold_nights()
        stack.enter_context(stage.sampler)
        stack.enter_context(stage.hours)
        scenario.cue()
        with _recording_versions(stage):
            warm = stage.open_desks()
            stage.await_service(settle=0 if warm else scenario.warm_up, patience=scenario.opening)
        begin, pressure = record.now(), CpuPressure()
        record.mark("workload", begin, name="desks")
        problem = _run_body(stage, story)
        if problem is not None:
            stack.callback(_raise, problem)  # also where the final reads fail because of it
        stage.repair()
        _switch_spares_off(stage)
        stage.steady("after")
        if not isinstance(problem, LabError):
            stage.await_every_kind()
        record.mark("sweep", record.now(), name="sweep", left=registry.left(stage.lab))
        stage.disturb()
        record.mark("workload", begin, name="desks", until=record.now(), cpu_pressure=pressure.share)
        stage.hours.rest(stage.desks)
        record.say(Text("final reads", "正在读取最终数据"))
        record.folder.final({name: rows for read in stage.reads for name, rows in read().items()})


@contextmanager
def _recording_versions(stage: Stage) -> Iterator[None]:
    """Read the servers' versions and time-outs while the block runs, and store them in run.json."""
    with ThreadPoolExecutor(1) as pool:
        versions = pool.submit(versions_by_group, stage.lab)
        yield
    stage.record.folder.update(facts=versions.result())


def _run_body(stage: Stage, story: Callable[[], object]) -> BaseException | None:
    """Run the test body and return its failure, if any, so that healing and the final reads still happen."""
    __tracebackhide__ = True
    try:
        with suppress(StepsLeftOut):
            story()
        for ending in stage.endings:
            ending()
        if stage.disturbed:
            if stage.struck:
                stage.repair_and_start()
            stage.await_service(meanwhile=True)
    except (LabError, AssertionError, pytest.fail.Exception) as error:
        stage.record.say(str(error).partition("\n")[0])
        return error
    return None


def _raise(problem: BaseException) -> None:
    __tracebackhide__ = True
    if not isinstance(sys.exception(), KeyboardInterrupt):
        raise problem


def _switch_spares_off(stage: Stage) -> None:
    for host in stage.lab.topology.group("spares"):
        if (container := stage.lab.container(host.name)).status == RUNNING:
            container.kill()


def _clean_up(stage: Stage) -> None:
    registry.heal_all(stage.lab)
    registry.switch_on(stage.lab)
    _switch_spares_off(stage)
    stage.emergency.resume_nights()
