"""Choosing a load that leaves this machine room for a failover."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

from lab.rehearsal.run.scenario import Scenario
from lab.replica.docker.pressure import measure_capacity
from lab.replica.workload.config import MIN_LOAD_SHARE
from lab.results.checkers.checker import WITH_PEOPLE

# The least capacity, in reference processors, for each share of the full load. There are only a few steps,
# so that the runs of one machine can be compared.
LOAD_SHARES = ((1.7, 1.0), (1.3, 0.6), (0.6, 0.4))


@cache
def choose_load_share() -> float:
    """Measure this machine, and return the share (0 to 1) of the full rate of patients and probes that suits it.

    It is measured once, so all runs of one command have the same rate.
    """
    capacity = measure_capacity(enough=LOAD_SHARES[0][0])
    return next((share for needed, share in LOAD_SHARES if capacity >= needed), MIN_LOAD_SHARE)


def fit_load_to_machine(scenario: Scenario) -> Scenario:
    """Return the scenario with the rate that suits this machine. Drills and exercises keep their own."""
    if scenario.purpose in WITH_PEOPLE:
        return scenario
    share = scenario.load_share or choose_load_share()
    return replace(scenario, pace=scenario.pace.limit_to_share(share))
