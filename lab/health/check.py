"""How a health check declares where it runs and which procedures depend on it."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

from lab.core.problems import Code, Problem
from lab.core.site_servers import OWN_GROUPS

Problems = Iterator[Problem]
CheckFunction = Callable[..., Problems]
PAIR, STANDBY, APPSERVERS = ("dbservers",), ("standby",), ("appservers", "standby_appservers")
DATABASE_SERVERS = (*PAIR, *STANDBY)
RUNNING = (*DATABASE_SERVERS, *APPSERVERS, "emergency")  # a spare is switched off
APPLIANCES = ("controllers", "disks", "bmcs", *OWN_GROUPS)  # only a replica's are checked
ONE_NODE, BOTH_NODES, ARRAY = "3.1-one-node", "3.1-both-nodes", "3.1.1-array"
NIGHTLY, EMERGENCY, DESKTOP = "3.2.1-nightly-copy", "3.2.1-emergency-server", "3.3.1-desktop"
SWITCHOVER, FAILOVER, REINSTATE = "dr-switchover", "dr-failover", "dr-reinstate"
PACEMAKER, RAC = "Pacemaker", "RAC"


class HealthCheckAborted(Exception):
    """An exception that ends a health check early. Its `problem` is added to the check's results."""

    def __init__(self, problem: Problem) -> None:
        super().__init__(problem.text)
        self.problem = problem


@dataclass(frozen=True)
class Check:
    """A decorator that registers a function as a health check. The first line of its docstring says what it shows.

    The function must have a parameter `server`. If it has a parameter `procedure`, it is called once for
    each recovery procedure. If it has a parameter `replica`, it runs only on a replica, never in production.

    Attributes:
        on: The inventory groups whose servers are checked.
        needed_by: The ids of the procedures that depend on the check. The default is every procedure
            whose runbook has a command for the server.
        history: True if the check is about what builds up over time: nightly jobs, rehearsals or used space.
            A new replica has no such history, so only `lab ready` runs the check.
        measures: True if the check causes load, or if load changes its result. Such a check is skipped
            for the status lights of a drill.
        quick: True if the check is fast enough to repeat every second while the cluster recovers.
        cluster: PACEMAKER or RAC, if the check is only for that kind of pair.
        name: The check's name in the output of `lab ready`. The default is the function's name.
    """

    on: Sequence[str] = RUNNING
    needed_by: Sequence[str] = ()
    history: bool = False
    measures: bool = False
    quick: bool = False
    cluster: str = ""
    name: str = ""

    def __call__(self, function: CheckFunction) -> CheckFunction:
        """Add the decorated function to the registry of health checks, and return the function unchanged."""
        CHECKS[function] = self
        return function


CHECKS: dict[CheckFunction, Check] = {}


def require_inventory_value[T](value: T | None, key: str) -> T:
    """Return `value`, which was read from the inventory variable `key`.

    Raises:
        HealthCheckAborted: The value is missing or empty. The health check is reported as "not checked".
    """
    if not value:
        raise HealthCheckAborted(Code.NOT_DESCRIBED(key))
    return value


def run_part(problems: Problems) -> Problems:
    """Yield the problems of one part of a check. If that part aborts, yield the reason, so that the others run."""
    try:
        yield from problems
    except HealthCheckAborted as stopped:
        yield stopped.problem
