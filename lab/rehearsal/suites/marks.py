"""The `@rehearses` mark, and the scenario that is built from it."""

import inspect
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any, Literal, Self

import pytest

from lab.core.errors import BadInput, format_valid_choices_hint
from lab.core.settings import RESOURCES
from lab.core.text import SEMICOLON, _
from lab.core.timing import TimingProfile
from lab.plan.catalogue import EmergencyPlan
from lab.plan.clause import ClauseKind
from lab.plan.limits import Limits
from lab.plan.procedure import Procedure
from lab.plan.site_limits import OUTAGE_LIMITS
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.run.targets import Target
from lab.site.site import FEATURES, Site

SUITES = RESOURCES / "tests" / "rehearsals"
OPTIONS = ("rto", "daily", "label", "needs", "recovers", "idle", "purpose", "timing")
STEP_RANGE = re.compile(r"(.+-)([A-Z])\.\.([A-Z])")


def rehearses(
    *clauses: str,
    rto: float | None = None,
    daily: bool | Literal["fallback"] | None = None,
    label: str | None = None,
    needs: str | None = None,
    recovers: bool | None = None,
    idle: bool | None = None,
    timing: str | None = None,
    purpose: str | None = None,
    **limits: Any,
) -> pytest.MarkDecorator:
    """Mark a pytest test as a rehearsal of some clauses of the emergency plan.

    The marks on a file, a function and a parametrised case are combined. If several marks set the same
    option, the most specific mark wins. An option that is None is left to the other marks.

    Args:
        clauses: Clause ids from `lab plan list`, ranges of steps (`3.1-one-A..H`), or procedure ids.
            Omit them if the plan does not cover the tested situation.
        rto: The longest allowed outage in seconds; short for `rto_s`.
        daily: Whether the test is in the default suite. The default is True for a site's own tests.
            With "fallback", it is included only if the site lacks the feature `departments`.
        label: The name in result tables. The default is the fault and target, or the test's name.
        needs: The features that the site must have, separated by spaces: `application` (clients of the application
            servers), `appservers` (two or more of those),
            `paper` (operations that can be written on forms), `departments` (the sample's departments)
            or `standby` (a standby database).
        recovers: Whether the service returns without the runbook. Comparisons can then skip the runbook.
        idle: Whether the faults are meant for parts that carry no work. Otherwise such a run is "unknown".
            The targets `passive`, `array-standby`, `standby` and `emergency-server` already say so.
        timing: The timing profile, `default` or `rac` (docs/design.md). Without it, the site's profile is used.
        purpose: The kind of run, which selects the checkers: `soak` (a long test) or `mishaps` (simulated
            operator mistakes). Omit it for an ordinary rehearsal.
        limits: Further limits, such as `planned_stop_s` (`lab.plan.limits.Limits`).
            A test with looser limits than the plan does not count as proof of any clause.
    """
    values = (rto, daily, label, needs, recovers, idle, purpose, timing)
    options = {name: value for name, value in zip(OPTIONS, values, strict=True) if value is not None}
    return pytest.mark.rehearses(*clauses, **options, **limits)


def case(
    fault: str,
    target: str,
    *clauses: str,
    rto: float | None = None,
    daily: bool | Literal["fallback"] | None = None,
    label: str | None = None,
    needs: str | None = None,
    recovers: bool | None = None,
    idle: bool | None = None,
    timing: str | None = None,
    purpose: str | None = None,
    **limits: Any,
) -> Any:
    """Return one test case for `@pytest.mark.parametrize("fault, target", …)`.

    The other arguments are passed to a `rehearses` mark that applies only to this test case.
    """
    mark = rehearses(
        *clauses,
        rto=rto,
        daily=daily,
        label=label,
        needs=needs,
        recovers=recovers,
        idle=idle,
        timing=timing,
        purpose=purpose,
        **limits,
    )
    return pytest.param(fault, target, marks=mark)


@dataclass(frozen=True, kw_only=True)
class Rehearsal(Scenario):
    """The settings of one rehearsal, together with the pytest function that performs it.

    Attributes:
        test: The pytest node id of the test.
        why_not_offered: Why the test does not apply to the selected hospital; empty if it does.
    """

    test: str
    function: Callable[..., object]
    parameters: Mapping[str, Any] = field(default_factory=dict)
    daily: bool = False
    recovers: bool = False
    why_not_offered: str = ""

    @property
    def file(self) -> Path:
        """The file that has the test function."""
        return Path(inspect.getfile(inspect.unwrap(self.function)))

    def call_test_function(self, hospital: Hospital) -> None:
        """Call the test function without pytest, for comparisons and benchmarks.

        Raises BadInput if the function needs a fixture that only pytest can provide.
        """
        arguments = {"hospital": hospital, **self.parameters}
        servers = {"active": "active", "passive": "passive", "server": self.target}
        parameters = inspect.signature(self.function).parameters
        if fixtures := parameters.keys() - arguments.keys() - servers.keys():
            raise BadInput(_("Only pytest can supply {}").format(", ".join(sorted(fixtures))), where=self.test)
        self.function(
            **{name: arguments[name] if name in arguments else hospital.server(servers[name]) for name in parameters}
        )

    def matches_filters(
        self, procedures: Sequence[str] = (), trigger: str | None = None, target: str | None = None
    ) -> bool:
        """Return whether the rehearsal matches all the filters that are given."""
        procedure_matches = not procedures or self.procedure in procedures
        return procedure_matches and trigger in (None, self.trigger) and target in (None, self.target)

    def without_optional_runbook(self) -> Self:
        """Return a copy of this rehearsal that ends before the runbook (the manual recovery steps).

        If the service cannot recover automatically (`recovers` is false), the copy still runs the runbook.
        """
        return replace(self, skip_runbook=self.recovers)


def build_rehearsal_from_test(item: pytest.Function, plan: EmergencyPlan, site: Site) -> Rehearsal:
    """Build a `Rehearsal` object from a pytest test's `@rehearses` marks and parameters.

    The hospital's settings in `site` adjust the limits and decide whether the test applies.
    Raises BadInput if the test names an unknown plan clause, fault or option.
    """
    marks = sorted(reversed([*item.iter_markers("rehearses")]), key=lambda mark: mark in _get_parametrize_marks(item))
    options = {"rto_s" if name == "rto" else name: value for mark in marks for name, value in mark.kwargs.items()}
    if unknown := options.keys() - {*OPTIONS, *Limits().as_dict().keys() - {"servers"}}:  # no group is left out
        raise BadInput(
            _("Unknown option {!r}").format(min(unknown)),
            todo=_("Use {}, or a limit of lab/plan/limits.py").format(", ".join(OPTIONS)),
        )
    claimed = [plan.clause(clause) for mark in marks for text in mark.args for clause in _expand_clause_ids(text, plan)]
    by_file = {f"test_{re.sub('[.-]', '_', name)}": name for name in plan.procedures}.get(item.path.stem)
    name = by_file or (claimed[0].procedure if claimed else item.path.stem.removeprefix("test_").replace("_", "-"))
    parameters = item.callspec.params if hasattr(item, "callspec") else {}
    trigger, target = _name_failure(item, parameters, options.pop("label", ""))
    target = target if target in site.topology.all_hosts else site.topology.aliases.get(target, target)
    needs = set(options.pop("needs", "").split())
    if unknown := needs - set(FEATURES):
        raise BadInput(
            _("A hospital cannot have {!r}").format(min(unknown)), todo=_("Use {}").format(", ".join(FEATURES))
        )
    daily = options.pop("daily", SUITES not in item.path.parents)
    if (fault := str(parameters.get("fault", ""))).endswith("-ce00") and not site.supports_fault("kill-ce01"):
        daily = daily and SUITES not in item.path.parents  # there is no second program that could go on serving
    clauses = tuple(clause.id for clause in plan.clauses.values() if clause in claimed and not clause.struck)
    options.pop("operations", None)  # all of the site's must run
    limits = plan.limits(name, clauses)
    outages = [
        limit.seconds for limit in site.choose_limits(limits, name, clauses).values() if limit.name in OUTAGE_LIMITS
    ]
    return Rehearsal(
        name,
        trigger,
        target,
        clauses=clauses,
        test=item.nodeid,
        function=item.obj,
        parameters=parameters,
        daily="departments" not in site.features if daily == "fallback" else bool(daily),
        recovers=options.pop("recovers", False),
        idle=options.pop("idle", False),
        standby="standby" in needs,
        purpose=options.pop("purpose", ""),
        why_not_offered=_explain_why_not_offered(site, plan.procedures.get(name), needs, fault, target),
        recovery_timeout_s=max(
            Rehearsal.recovery_timeout_s, site.limits.get("rto_s", 0), site.limits.get("rac_rto_s", 0), *outages
        ),
        plan_limits=limits,
        timing=_resolve_timing_options(options, limits, site),
        limits=site.limits_with_site_overrides(limits, name, clauses, trigger).with_overrides(options),
    ).with_application_start_time(site.application.get("start_timeout_s", 0), plan.traits(name))


def _explain_why_not_offered(site: Site, procedure: Procedure | None, needs: set[str], fault: str, target: str) -> str:
    if fault and not site.supports_fault(fault):
        return _("its fault needs the sample application, or two programs on a server")
    if procedure and procedure.is_excluded_by_site and "standby" not in needs - site.features:
        return _("your plan does not have this procedure")
    needs = needs | ({"appservers"} if target == Target.INPATIENT else set())
    missing = [FEATURES[name] for name in sorted(needs - site.features)]
    return _("it needs {}").format(SEMICOLON.join(missing)) if missing else ""


def _resolve_timing_options(options: dict[str, Any], plan_limits: Limits, site: Site) -> TimingProfile:
    """Remove `timing` from a test's options, and return its profile. Raises BadInput for an unknown one.

    The test's own RTO also becomes its `rac_rto_s` if the test is written for `rac`, or is stricter than the plan.
    """
    is_written_for_rac, name = options.get("timing") == TimingProfile.RAC, options.pop("timing", site.timing)
    if name not in list(TimingProfile):
        raise BadInput(_("Unknown timing profile {!r}").format(name), todo=format_valid_choices_hint(TimingProfile))
    if "rto_s" in options and (is_written_for_rac or plan_limits.with_overrides(options).rto_s < plan_limits.rto_s):
        options.setdefault("rac_rto_s", options["rto_s"])
    return TimingProfile(name)


def _get_parametrize_marks(item: pytest.Function) -> list[pytest.Mark]:
    return item.callspec.marks if hasattr(item, "callspec") else []


def _expand_clause_ids(text: str, plan: EmergencyPlan) -> Iterator[str]:
    if text in plan.procedures:
        yield from (clause.id for clause in plan.procedures[text].clauses)
    elif match := STEP_RANGE.fullmatch(text):
        first, last = plan.clause(match[1] + match[2]), plan.clause(match[1] + match[3])
        clauses = plan.procedures[first.procedure].clauses
        yield from (
            step.id for step in clauses if step.kind is ClauseKind.STEP and first.letter <= step.letter <= last.letter
        )
    else:
        yield text


def _name_failure(item: pytest.Function, parameters: Mapping[str, Any], explicit_label: str) -> tuple[str, str]:
    """Return the failure name and the target server that result tables show for a test.

    They come from `explicit_label`, from the test's parameters, or from the test's name.
    """
    if not explicit_label and parameters.keys() == {"fault", "target"}:
        return parameters["fault"], parameters["target"]
    if explicit_label and not parameters and ", " in explicit_label:
        trigger, _, target = explicit_label.rpartition(", ")
        return trigger, target
    label = explicit_label or item.originalname.removeprefix("test_").replace("_", " ")
    others = parameters.keys() - {"fault" if explicit_label else "", "target"}
    return (f"{label} [{item.callspec.id}]" if others else label), str(parameters.get("target", ""))
