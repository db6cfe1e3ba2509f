"""Running the health checks on all servers at once."""

import importlib
import inspect
import pkgutil
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import dataclass, replace
from functools import cache

from lab.core.problems import Code, Problem
from lab.health import checks
from lab.health.check import CHECKS, PACEMAKER, RAC, STANDBY, Check, CheckFunction, HealthCheckAborted
from lab.health.server import HealthCheckTarget
from lab.health.targets import make_replica_health_check_targets
from lab.plan.catalogue import read_emergency_plan
from lab.plan.procedure import Procedure
from lab.provision.hospital import SiteReplica
from lab.replica.docker.backend import LabBackend
from lab.replica.docker.status import EmergencyServerStatus, LabStatus, read_emergency_server_status

PARALLEL_SERVERS = 6

for _module in pkgutil.iter_modules(checks.__path__, f"{checks.__name__}."):
    importlib.import_module(_module.name)


@dataclass(frozen=True)
class CheckResult:
    """The result of running one health check on one server.

    Attributes:
        procedures: The ids of the recovery procedures that need this check to pass.
        problems: The problems found. It is empty if the check passed.
    """

    check: str
    server: str
    procedures: tuple[str, ...]
    problems: tuple[Problem, ...]


@dataclass(frozen=True)
class RunnableHealthCheck:
    """One health check that is ready to be run on one server.

    Attributes:
        procedures: The recovery procedures that need this check to pass.
    """

    function: CheckFunction
    server: HealthCheckTarget
    procedures: tuple[Procedure, ...]

    def __str__(self) -> str:
        return f"{self.check_name}:{self.server.name}:{'+'.join(procedure.id for procedure in self.procedures)}"

    @property
    def check_name(self) -> str:
        """The check's name in the output of `lab ready`."""
        return CHECKS.get(self.function, Check()).name or self.function.__name__

    def run(self) -> CheckResult:
        """Run the health check and return its result. An exception in the check is reported as a problem."""
        name, hosts = self.server.name, {server.name for server in self.server.site}
        problems = (
            problem if problem.host in hosts else replace(problem, host=name) for problem in self._collect_problems()
        )
        dependants = tuple(procedure.id for procedure in self.procedures)
        return CheckResult(self.check_name, name, dependants, tuple(dict.fromkeys(problems)))

    def _collect_problems(self) -> Iterator[Problem]:
        procedure = next(iter(self.procedures), None)
        arguments = {"server": self.server, "replica": self.server.replica, "procedure": procedure}
        try:
            yield from self.function(*(arguments[name] for name in list_parameters(self.function)))
        except HealthCheckAborted as stopped:
            yield stopped.problem
        except Exception as error:
            yield Code.CHECK_FAILED(self.check_name, repr(error))


@cache
def list_parameters(function: CheckFunction) -> tuple[str, ...]:
    """List a check's parameters, which say how it is called; see `Check`."""
    return tuple(inspect.signature(function).parameters)


def list_applicable_procedures() -> list[Procedure]:
    """List the recovery plan's procedures, except those whose clauses are all marked as not applicable."""
    plan = read_emergency_plan().procedures.values()
    return [procedure for procedure in plan if not all(clause.struck for clause in procedure.clauses)]


def list_checks_for_server(server: HealthCheckTarget) -> Iterator[RunnableHealthCheck]:
    """Yield the health checks that apply to this server, without running them.

    The standby's procedures are checked only if the inventory has a standby server.
    """
    has_standby = any(peer.described.group in STANDBY for peer in server.site)
    traits = read_emergency_plan().traits
    plan = [item for item in list_applicable_procedures() if has_standby or not traits(item.id).needs_standby]
    performed_here = [procedure.id for procedure in plan if server.is_needed_by(procedure)]
    for function, check in CHECKS.items():
        parameters = list_parameters(function)
        dependants = tuple(procedure for procedure in plan if procedure.id in (check.needed_by or performed_here))
        if server.described.group not in check.on or ("replica" in parameters and not server.replica):
            continue
        if check.cluster not in ("", PACEMAKER if server.described.has_pacemaker else RAC):
            continue
        if "procedure" in parameters:
            yield from (RunnableHealthCheck(function, server, (procedure,)) for procedure in dependants)
        elif dependants or server.replica:
            yield RunnableHealthCheck(function, server, dependants)


def run_checks(
    servers: Sequence[HealthCheckTarget], check_filter: Callable[[Check], bool] = bool, parallel: int = PARALLEL_SERVERS
) -> list[CheckResult]:
    """Run the health checks on `parallel` servers at a time. `check_filter` selects checks; the default is all."""

    def run_on(server: HealthCheckTarget) -> list[CheckResult]:
        return [case.run() for case in list_checks_for_server(server) if check_filter(CHECKS[case.function])]

    read_emergency_plan()  # or else each thread would read its files
    with ExitStack() as shells, ThreadPoolExecutor(parallel) as pool:
        for server in servers:
            if isinstance(server.host.backend, LabBackend):
                shells.enter_context(server.host.backend.reusing_one_shell())
        return [result for results in pool.map(run_on, servers) for result in results]


def run_replica_health_checks(
    replica: SiteReplica, *, measure: bool = True, parallel: int = PARALLEL_SERVERS, save_times: bool = True
) -> LabStatus:
    """Run the health checks on the replica, and return its status with the problems found.

    Args:
        replica: The replica.
        measure: If true, also run the checks that put load on the servers.
        parallel: How many servers are checked at a time.
        save_times: Whether to save the measured commit times, with which later checks compare theirs.

    Raises:
        LabError: The replica's status cannot be read.
    """
    with ThreadPoolExecutor(1) as pool:
        pool.submit(read_emergency_plan)  # while the servers answer; `run_checks` raises its errors
        status = replica.status(ask_servers=True)
    if not status.has_containers:
        return status
    servers = make_replica_health_check_targets(replica, status)
    for server in servers:
        server.saves_times = save_times
    results = run_checks(servers, lambda check: not check.history and (measure or not check.measures), parallel)
    problems = (problem for result in results for problem in result.problems if problem.code is not Code.NOT_REACHED)
    return replace(status, checked=(*status.checked, *problems))


def check_replica_and_copy(
    replica: SiteReplica, *, verify_copy: bool = True, parallel: int = PARALLEL_SERVERS, save_times: bool = True
) -> tuple[LabStatus, EmergencyServerStatus | None]:
    """Run everything that `lab status` and the console report: the health checks, and that of the nightly copy.

    With `verify_copy`, the emergency server reads its whole copy. See `run_replica_health_checks` for the rest.

    Returns:
        The status with all problems, and the emergency server's status, which is None if it does not answer.
    """
    with ThreadPoolExecutor(1) as pool:
        copy = pool.submit(read_emergency_server_status, replica.topology, verify=verify_copy)
        status = run_replica_health_checks(replica, parallel=parallel, save_times=save_times)
    emergency = copy.result()
    problems = emergency.problems if emergency else ()
    name = replica.topology.group("emergency")[0].name
    # A server that is off has been reported already.
    if not emergency and any(host.name == name and host.is_in_expected_state for host in status.hosts):
        problems = (Code.CHECK_FAILED("lab-emergency", Code.NOT_REACHED.message, host=name),)
    return replace(status, checked=(*status.checked, *problems)), emergency
