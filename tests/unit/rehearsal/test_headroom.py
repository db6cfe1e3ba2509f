"""The rate of the clients follows the machine's capacity."""

from collections.abc import Iterator
from dataclasses import replace
from unittest.mock import Mock

import pytest

from lab.rehearsal.run import scenario
from lab.rehearsal.run.scenario import Scenario
from lab.replica.docker import pressure
from lab.workload.config import RateAndTimeouts

SCENARIO = Scenario("3.1-one-node", "freeze")


@pytest.fixture(autouse=True)
def unmeasured() -> Iterator[None]:
    scenario.choose_load_share.cache_clear()
    yield
    scenario.choose_load_share.cache_clear()


@pytest.mark.parametrize(("capacity", "visits", "interval"), [(4, 1, 0.08), (0.9, 0.4, 0.2), (0.1, 0.25, 0.32)])
def test_only_the_rate_changes_and_it_is_chosen_once(capacity, visits, interval, monkeypatch) -> None:
    monkeypatch.setattr(scenario, "measure_capacity", Mock(side_effect=[capacity, 1.5]))
    expected = replace(SCENARIO, pace=RateAndTimeouts(visits, probe_interval=interval))
    assert scenario.fit_load_to_machine(SCENARIO) == scenario.fit_load_to_machine(SCENARIO) == expected


def test_a_rate_that_the_user_chose_stays(monkeypatch) -> None:
    monkeypatch.setattr(scenario, "measure_capacity", lambda: 0.1)
    chosen = replace(SCENARIO, pace=RateAndTimeouts(3), load_share=3)
    assert scenario.fit_load_to_machine(chosen) == chosen


def trial(processors, slowness):
    """Return a trial of one second, in which other work left so many processors."""
    return pressure.CapacityTrial(round(processors / slowness / pressure.REFERENCE_LOOP_S), processors, 1)


@pytest.mark.parametrize(
    ("first", "others", "share"),
    [
        pytest.param(trial(2, 1), trial(2, 1), 1, id="the reference machine"),
        pytest.param(trial(2, 1), trial(2, 1.4), 0.6, id="a slow machine has a fast moment"),
        pytest.param(trial(2, 1), trial(1, 1), 1, id="other work pauses"),
        pytest.param(trial(1, 1), trial(1, 1), 0.4, id="other work lasts"),
    ],
)
def test_the_rate_follows_the_usual_speed_and_the_processors_that_are_free(first, others, share, monkeypatch) -> None:
    trials = [first] + [others] * (pressure.CAPACITY_TRIALS - 1)
    monkeypatch.setattr(pressure, "_try_capacity", Mock(side_effect=trials))
    assert scenario.choose_load_share() == share
