"""The settings of a rehearsal, fixed before it begins, with a load that leaves this machine room for a failover."""

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from functools import cache
from pathlib import Path
from typing import Self

from lab.core.problems import Problem
from lab.core.timing import TimingProfile
from lab.plan.catalogue import read_emergency_plan
from lab.plan.limits import Limits
from lab.plan.traits import Traits
from lab.replica.docker.pressure import measure_capacity
from lab.results.checkers.checker import WITH_PEOPLE
from lab.results.control import ControlResult
from lab.workload.config import MIN_LOAD_SHARE, RateAndTimeouts

# The least capacity, in reference processors, for each share of the full load. There are only a few steps,
# so that the runs of one machine can be compared.
LOAD_SHARES = ((1.7, 1.0), (1.3, 0.6), (0.6, 0.4))


@dataclass(frozen=True)
class Scenario:
    """The settings for one run of a rehearsal test.

    Attributes:
        procedure: The id of the plan's procedure. Runs are stored under this id.
        trigger: The name of the failure. Result tables show it together with `target`.
        clauses: The ids of the plan clauses that the test covers. Every listed step must be performed.
        skip_runbook: Whether the test ends before it runs the runbook.
        standby: Whether it needs the second site. That site is added before the run begins.
        idle: Whether its faults are meant for parts that carry no work.
        timing: The timing profile that the cluster has during the test.
        purpose: The kind of run, which selects the checkers; see `lab.results.checkers.checker`.
        home_servers: The application servers whose clients are started. None means all servers.
        through_appservers: The application servers that a site's SQL operations must pass (`site/desks.py`).
        load_share: The share (0 to 1) of the full rate to which `pace` is limited. None lets the machine decide.
        served: How many successful operations of each kind to wait for.
        warm_up_s: Seconds of undisturbed service after the clients start.
        settle_s: Seconds of undisturbed service after a recovery.
        start_timeout_s: Seconds to wait until the clients get their first responses.
        recovery_timeout_s: Seconds to wait for the service to return after a fault.
        healthy_timeout_s: Seconds to wait for the replica to be healthy at the end.
        may_start_unhealthy: Whether the run begins although a health check fails. Its verdict is still "fail".
        quick_final_check: Whether only the quick health checks run at the end, unless it may start unhealthy.
        checks: The testinfra files that must pass before and after the test.
        wanted: The names of all rehearsals in the suite, including rehearsals run on other machines.
        plan_limits: The plan's original limits, without any overrides.
        runs: The folder in which the run is stored. The default is `runs/`.
        is_expected: A function that tells whether a health problem is intended, and does not count.
        control: The result of the control experiment, if the engine needs one. The runner sets it.
    """

    procedure: str
    trigger: str
    target: str = ""
    limits: Limits = field(default_factory=Limits)
    clauses: tuple[str, ...] = ()
    skip_runbook: bool = False
    standby: bool = False
    idle: bool = False
    timing: TimingProfile = TimingProfile.DEFAULT
    purpose: str = ""
    home_servers: tuple[str, ...] | None = None
    through_appservers: tuple[str, ...] = ()
    pace: RateAndTimeouts = field(default_factory=RateAndTimeouts)
    load_share: float | None = None
    seed: int = 1
    served: int = 3
    warm_up_s: float = 1.0
    settle_s: float = 2.0
    start_timeout_s: float = 120.0
    recovery_timeout_s: float = 60.0
    healthy_timeout_s: float = 120.0
    may_start_unhealthy: bool = False
    quick_final_check: bool = False
    checks: Path | None = None
    wanted: tuple[str, ...] = ()
    plan_limits: Limits | None = None
    runs: Path | None = None
    is_expected: Callable[[Problem], bool] = field(default=lambda problem: False)
    control: ControlResult | None = None

    @property
    def trigger_with_timing(self) -> str:
        """The failure's name, followed by any timing profile but the default: `power-loss [timing=rac]`.

        A run is stored under this name, so every table shows the profile, and no trend mixes two profiles.
        """
        return self.trigger if self.timing is TimingProfile.DEFAULT else f"{self.trigger} [timing={self.timing}]"

    @property
    def recovery_with_misscount_s(self) -> float:
        """Seconds to wait for the service to return, including the timing profile's wait for a silent node."""
        return self.recovery_timeout_s + self.timing.misscount_s

    @property
    def label(self) -> str:
        """A display label with the failure's name and the affected server, such as `power-loss, active`."""
        return f"{self.trigger_with_timing}, {self.target}" if self.target else self.trigger_with_timing

    @property
    def name(self) -> str:
        """The procedure and label, such as `3.1-one-node: power-loss, active`."""
        return f"{self.procedure}: {self.label}"

    @property
    def traits(self) -> Traits:
        """How the lab treats this procedure differently from the others."""
        return read_emergency_plan().traits(self.procedure)

    def with_application_start_time(self, seconds: float, traits: Traits) -> Self:
        """Return a copy of this scenario that waits so much longer for a restarted application. No limit changes."""
        recovery_s = self.recovery_timeout_s + (seconds if traits.application_fails else 0)
        return replace(self, recovery_timeout_s=recovery_s, healthy_timeout_s=self.healthy_timeout_s + seconds)

    def with_control_result(self, control: ControlResult) -> Self:
        """Return a copy of this scenario with that result, which waits one restart longer for service and health."""
        seconds = control.restart_allowance_s
        return replace(
            self,
            control=control,
            recovery_timeout_s=self.recovery_timeout_s + seconds,
            healthy_timeout_s=self.healthy_timeout_s + seconds,
        )

    def without_time_limits(self) -> Self:
        """Return a copy of this scenario that does not fail just because the machine is slow.

        The pass/fail time limits are raised to one day, and the time-outs are five times as long.
        """
        times = {name: 86_400.0 for name in self.limits.as_dict() if name.endswith("_s") and name != "sustained_s"}
        times["rpo_s"] = self.limits.rpo_s and times["rpo_s"]  # a slow machine is no excuse for a loss
        limits = self.limits.with_overrides({**times, "failed_attempts": None, "min_operations": 1})
        names = ("start_timeout_s", "recovery_timeout_s", "healthy_timeout_s")
        timeouts = {name: getattr(self, name) * 5 for name in names}
        return replace(self, limits=limits, served=1, settle_s=1.5, **timeouts)


@cache
def choose_load_share() -> float:
    """Measure this machine, and return the share (0 to 1) of the full rate of patients and probes that suits it.

    It is measured once, so all runs of one command have the same rate.
    """
    capacity = measure_capacity()
    return next((share for needed, share in LOAD_SHARES if capacity >= needed), MIN_LOAD_SHARE)


def fit_load_to_machine(scenario: Scenario) -> Scenario:
    """Return the scenario with the rate that suits this machine. Drills and exercises keep their own."""
    if scenario.purpose in WITH_PEOPLE:
        return scenario
    share = scenario.load_share or choose_load_share()
    return replace(scenario, pace=scenario.pace.limit_to_share(share))
