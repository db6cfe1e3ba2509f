"""The rate of the clients follows the machine's capacity."""

from collections.abc import Iterator
from dataclasses import replace
from unittest.mock import Mock

import pytest

from lab.rehearsal.run import scenario
from lab.rehearsal.run.scenario import Scenario
from lab.replica.workload.config import RateAndTimeouts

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
    monkeypatch.setattr(scenario, "measure_capacity", lambda enough: 0.1)
    chosen = replace(SCENARIO, pace=RateAndTimeouts(3), load_share=3)
    assert scenario.fit_load_to_machine(chosen) == chosen
