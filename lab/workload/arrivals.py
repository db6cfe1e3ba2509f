"""When simulated patients arrive: seeded, so that the same seed sends the same ones."""

from dataclasses import dataclass
from random import Random
from typing import Any


@dataclass
class PatientArrivalGenerator:
    """A random generator of patient arrivals for one group of simulated clients.

    `lists` holds the values from which the contents of requests are chosen at random.
    """

    lists: dict[str, Any]
    random: Random

    def __post_init__(self) -> None:
        self.reseed(str(self.random.random()))

    def reseed(self, seed: str) -> None:
        """Restart the random number generators, so that the same seed always produces the same patients."""
        self.random.seed(seed)
        self._arriving = Random(f"{seed} arriving")
        self._intervals = Random(f"{seed} intervals")

    def seconds_to_next_arrival(self, per_second: float) -> float:
        """Return a random number of seconds to wait until the next simulated patient arrives.

        `per_second` is the mean arrival rate. The result is between zero and twice the mean interval.
        """
        return self._intervals.uniform(0, 2 / per_second)
