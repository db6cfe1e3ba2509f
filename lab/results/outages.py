"""An outage that `lab measure` has seen, and how several combine. Times are seconds since the run began."""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from itertools import product


@dataclass(frozen=True)
class Outage:
    """A time without stable service for one kind of client.

    Attributes:
        successor: The other target that ended it, if any.
        returns: (start, end) of each time of service in it that was shorter than STABLE_S.
        is_slow_logon: Whether it is only the wait for one logon, without an error, while open sessions were served.
    """

    target: str
    kind: str
    start: float
    end: float
    ended: bool = True
    successor: str = ""
    returns: tuple[tuple[float, float], ...] = ()
    is_slow_logon: bool = False

    @property
    def follows_service(self) -> bool:
        """Whether the client had been served before."""
        return self.start > 0


def intersect_outages(first: Iterable[Outage], second: Iterable[Outage]) -> list[Outage]:
    """Return the times in which neither of two targets served. Each belongs to the target that served last."""
    shared = []
    for pair in product(first, second):
        begun_last = max(pair, key=lambda outage: outage.start)
        ended_first = min(pair, key=lambda outage: (not outage.ended, outage.end))
        if ended_first.ended and ended_first.end <= begun_last.start:
            continue
        successor = ended_first.successor or ended_first.target
        shared.append(
            replace(
                begun_last,
                end=ended_first.end,
                ended=ended_first.ended,
                successor=successor if ended_first.ended and successor != begun_last.target else "",
                is_slow_logon=any(outage.is_slow_logon for outage in pair),
            )
        )
    return shared


def join_outages(outages: Iterable[Outage], stable_s: float) -> list[Outage]:
    """Join those outages of one client that have less than `stable_s` of service between them. Sort the result."""
    joined: list[Outage] = []
    slow_logons = []
    for outage in sorted(outages, key=lambda outage: outage.start):
        if outage.is_slow_logon:
            slow_logons.append(outage)
        elif not joined or outage.start - joined[-1].end >= stable_s:
            joined.append(outage)
        else:
            earlier = joined[-1]
            service = [(earlier.end, outage.start)] if outage.start > earlier.end else []
            successor = outage.successor or earlier.successor
            joined[-1] = replace(
                earlier,
                end=max(earlier.end, outage.end),
                ended=earlier.ended and outage.ended,
                successor="" if successor == earlier.target else successor,
                returns=(*earlier.returns, *service),
            )
    return sorted([*joined, *slow_logons], key=lambda outage: outage.start)
