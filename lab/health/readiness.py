"""The health checks' results by procedure: as text, as JSON, and as metrics."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any

from prometheus_client import CollectorRegistry, Gauge, generate_latest
from rich.box import SIMPLE_HEAD
from rich.table import Table

from lab.core.problems import Code, Problem, Severity, format_problem_lines
from lab.core.terms import translate_status_word
from lab.core.text import _, labelled, local
from lab.health.check import FAILOVER, ONE_NODE, SWITCHOVER
from lab.health.checks.data_guard import DataGuardStatus, read_data_guard_status
from lab.health.checks.rac import RacStatus, read_rac_status
from lab.health.links import BEYOND_ANY_RIGHT, is_unanswered, leaves_link_open, list_links_without_server
from lab.health.runner import CheckResult, list_applicable_procedures, run_checks
from lab.health.server import HealthCheckTarget
from lab.health.targets import Runs


class ProcedureReadinessState(StrEnum):
    """The result of the health checks for one recovery procedure, such as "ready" or "not ready"."""

    BLOCKED = "not ready"
    WARNING = "warning"
    READY = "ready"
    UNCHECKED = "not checked"


STATES = dict(
    zip(
        Severity,
        (ProcedureReadinessState.BLOCKED, ProcedureReadinessState.WARNING, ProcedureReadinessState.UNCHECKED),
        strict=True,
    )
)
WORST_FIRST = ("not ready", "not checked", "warning", "ready")
COLUMNS = (_("procedure"), _("state"), _("last passed"), _("reason"))


@dataclass(frozen=True)
class RecoveryReadinessReport:
    """The result of `lab ready`, which says whether each recovery procedure could be carried out now.

    Attributes:
        results: The results of all health checks.
        active_node: The node that runs the database, or "" if it is unknown.
        rehearsed: For each procedure id, the `run.json` data of its last passed rehearsal.
        data_guard: The status of the real standby, if the inventory describes one.
        rac: The status of the real RAC, if the inventory describes one.
    """

    results: Sequence[CheckResult]
    active_node: str
    rehearsed: Runs
    data_guard: DataGuardStatus | None = None
    rac: RacStatus | None = None

    @classmethod
    def check_servers(cls, servers: Sequence[HealthCheckTarget]) -> RecoveryReadinessReport:
        """Run all health checks on the servers, and return their report."""
        rac = next(filter(None, map(read_rac_status, servers)), None)
        results = run_checks(servers)
        return cls(
            [*results, *list_links_without_server(results, {server.described.group for server in servers})],
            ", ".join(host.name for host in servers if host.runs_primary_database)
            or max(", ".join(host.active_database_nodes) for host in servers)
            or ", ".join(rac.open_instances.values() if rac else ()),
            servers[0].rehearsed,
            next(filter(None, map(read_data_guard_status, servers)), None),
            rac,
        )

    @property
    def exit_status(self) -> int:
        """1 if something is not ready, 2 if too little was checked to tell, and otherwise 0."""
        if self.problems(ProcedureReadinessState.BLOCKED):
            return 1
        return 2 if self.why_unknown else 0

    @property
    def unanswered(self) -> list[Problem]:
        """The rights and answers that are missing for described parts."""
        return [problem for problem in self.problems(ProcedureReadinessState.UNCHECKED) if is_unanswered(problem)]

    @property
    def why_unknown(self) -> list[str]:
        """The reasons why too little was checked for the exit status 0."""
        is_nothing_checked = not any(
            self._list_results(procedure.id)
            and all(problem.matches(BEYOND_ANY_RIGHT) for problem in self._list_open_links(procedure.id))
            for procedure in list_applicable_procedures()
        )
        nothing = _("no procedure could be checked: complete the description, or grant the rights")
        return [*format_problem_lines(self.unanswered), *([nothing] if is_nothing_checked else [])]

    @property
    def state_by_procedure(self) -> dict[str, ProcedureReadinessState]:
        """The readiness state of each recovery procedure, by procedure id."""
        return {
            procedure.id: self._compute_procedure_readiness(procedure.id) for procedure in list_applicable_procedures()
        }

    def _compute_procedure_readiness(self, procedure: str) -> ProcedureReadinessState:
        if self.problems(ProcedureReadinessState.BLOCKED, procedure):
            return ProcedureReadinessState.BLOCKED
        if self._list_open_links(procedure) or not self._list_results(procedure):
            return ProcedureReadinessState.UNCHECKED
        if self.problems(ProcedureReadinessState.WARNING, procedure):
            return ProcedureReadinessState.WARNING
        return ProcedureReadinessState.READY

    def _list_results(self, procedure: str) -> list[CheckResult]:
        return [result for result in self.results if procedure in ("", *result.procedures)]

    def _list_open_links(self, procedure: str) -> list[Problem]:
        """List why links of a procedure were not shown. A RAC and a Data Guard standby show theirs without SSH."""
        is_shown_by_sql = {ONE_NODE: self.rac, SWITCHOVER: self.data_guard, FAILOVER: self.data_guard}.get(procedure)
        reasons = filter(leaves_link_open, self.problems(ProcedureReadinessState.UNCHECKED, procedure))
        return [problem for problem in reasons if not (is_shown_by_sql and problem.code is Code.NO_SSH)]

    def _judge_links(self, procedure: str) -> dict[str, ProcedureReadinessState]:
        """Return the worst state of each of a procedure's links, on any server."""
        found = defaultdict[str, set[ProcedureReadinessState]](set)
        for result in self._list_results(procedure):
            problems = (
                item for item in result.problems if item.severity is not Severity.NOT_CHECKED or leaves_link_open(item)
            )
            found[result.check] |= {ProcedureReadinessState.READY, *(STATES[item.severity] for item in problems)}
        return {name: min(states, key=WORST_FIRST.index) for name, states in found.items()}

    def problems(self, state: ProcedureReadinessState, procedure: str = "") -> list[Problem]:
        """List the health check problems whose severity matches `state`, such as errors for BLOCKED.

        If `procedure` is given, list only the problems that affect that recovery procedure.
        """
        problems = dict.fromkeys(problem for result in self._list_results(procedure) for problem in result.problems)
        leading = (problem for problem in problems if STATES[problem.severity] is state)
        return sorted(leading, key=lambda problem: (not is_unanswered(problem), not leaves_link_open(problem)))

    def format_report_lines(self) -> Iterator[str | Table]:
        """Yield the text lines and the table that `lab ready` prints.

        The output shows errors, warnings, the state of each recovery procedure, the active database
        node, the standby, the health checks that could not be performed, and the reasons for the exit status 2.
        """
        yield from self._format_problem_lines(ProcedureReadinessState.BLOCKED, ProcedureReadinessState.WARNING)
        table = Table(*map(local, COLUMNS), box=SIMPLE_HEAD, show_edge=False)
        for column in table.columns[:-1]:
            column.no_wrap = True
        for name, state in self.state_by_procedure.items():
            reasons = format_problem_lines(self.problems(state, name))
            first = "".join(map(local, reasons[:1])) + (f" (+{len(reasons) - 1})" if reasons[1:] else "")
            table.add_row(
                name,
                local(translate_status_word(state)),
                self._last_passed_run_date_and_engine(name) or local(_("never")),
                first,
            )
        yield table
        yield local(labelled(_("the database is on"), self.active_node or "?"))
        yield from (local(status.format_summary()) for status in (self.rac, self.data_guard) if status)
        yield from self._format_problem_lines(ProcedureReadinessState.UNCHECKED)
        if self.exit_status == 2:
            yield from (local(labelled(_("readiness is unknown"), reason)) for reason in self.why_unknown)

    def as_dict(self) -> dict[str, Any]:
        """Return the health check results and each recovery procedure's state as a dict for JSON output."""

        def lists(procedure: str = "") -> dict[str, Any]:
            keys = zip(("problems", "warnings", "not_checked"), STATES.values(), strict=True)
            return {key: [problem.as_dict() for problem in self.problems(state, procedure)] for key, state in keys}

        by_procedure = {
            name: {
                "state": state,
                "last_passed": self._last_passed_run_date_and_engine(name),
                "links": self._judge_links(name),
                **lists(name),
            }
            for name, state in self.state_by_procedure.items()
        }
        checks = [vars(result) | {"problems": len(result.problems)} for result in self.results]
        return {
            "ready": self.exit_status == 0,
            **lists(),
            "unanswered": [problem.as_dict() for problem in self.unanswered],
            "holder": self.active_node,
            "data_guard": self.data_guard and self.data_guard.as_dict(),
            "rac": self.rac and self.rac.as_dict(),
            "procedures": by_procedure,
            "checks": checks,
        }

    def format_prometheus_metrics(self) -> str:
        """Return the readiness of each procedure as metrics in Prometheus text format.

        The metric `lab_ready` is omitted for a procedure that was not checked, so alerts need `lab_ready_status`.
        """
        registry = CollectorRegistry()
        Gauge("lab_ready_status", "0: ready, 1: not ready, 2: unknown.", registry=registry).set(self.exit_status)
        ready = Gauge("lab_ready", "Whether the procedure could be carried out now.", ["procedure"], registry=registry)
        reasons = Gauge("lab_ready_reasons", "Reasons for this state.", ["procedure", "state"], registry=registry)
        for name, state in self.state_by_procedure.items():
            if state is not ProcedureReadinessState.UNCHECKED:
                ready.labels(name).set(state is not ProcedureReadinessState.BLOCKED)
            for kind in STATES.values():
                reasons.labels(name, kind).set(len(self.problems(kind, name)))
        return generate_latest(registry).decode().rstrip()

    def _format_problem_lines(self, *states: ProcedureReadinessState) -> list[str]:
        return [
            local(labelled(translate_status_word(state), line))
            for state in states
            for line in format_problem_lines(self.problems(state))
        ]

    def _last_passed_run_date_and_engine(self, procedure: str) -> str:
        run = self.rehearsed.get(procedure)
        return f"{run.started[:10]} {run.engine}" if run else ""
