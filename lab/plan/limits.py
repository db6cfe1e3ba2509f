"""The limits (such as the RTO) that a rehearsal must meet. Each run stores the limits that apply to it."""

from collections.abc import Mapping
from dataclasses import asdict, dataclass, fields, replace
from enum import StrEnum
from typing import Annotated, Any

from pydantic import Field, create_model

from lab.core.capabilities import EngineCapabilities
from lab.core.timing import TimingProfile
from lab.core.yamlfile import Count, Seconds, StrictYamlModel, validate_as_type
from lab.plan.traits import Traits


class FailoverExpectation(StrEnum):
    """Whether a fault must, may or must not cause a database failover."""

    REQUIRED = "required"
    FORBIDDEN = "forbidden"
    ALLOWED = "allowed"


@dataclass(frozen=True)
class Limits:
    """The limits that a rehearsal must meet to pass.

    They do not change how the rehearsal runs. All times are in seconds.

    Attributes:
        rto_s: The maximum unplanned outage of any group of clients.
        rac_rto_s: The maximum unplanned outage under the timing profile `rac`. If `rto_s` is longer, that applies.
        rpo_s: How many seconds of the last operations a failover to the other site may lose. No other loss passes.
        wait_s: The maximum outage for clients that must wait while other clients use a fallback system
            (plan clauses 3.2.1-R and 4.2.10).
        undisturbed_s: The maximum outage after a planned stop, when no fault was injected.
        planned_stop_s: The maximum duration of a planned stop.
        sustained_s: How long responses must continue before the service counts as recovered.
        failed_attempts: How many attempts may fail after a fault. None means no limit.
        takeover: Whether a database failover is `required`, `forbidden` or `allowed`.
        min_operations: The minimum number of acknowledged operations, for each kind and each server.
        operations: The kinds of operation that must have run. A rehearsal gets all those of its site.
        servers: The application servers that must have served requests.
        sample_gap_s: The maximum time between two checks of which node has the database open.
        move_s: The maximum time from redirecting a client (or from an idle one's next request) until it is served.
        added_latency_s: The maximum increase of the 99th percentile of latency after a fault.
        night_s: The maximum duration of the nightly database copy (01:00 to 07:00).
        export_s: The maximum duration of the nightly export. The default is the plan's time for 40 GB of data.
        copy_s: The maximum time for copying the nightly export to the emergency server.
        import_s: The maximum duration of the nightly import on the emergency server.
        opening_s: The maximum time from declaring an emergency to the emergency system's first operation.
        level_changes: The changes of emergency level that must happen, in order, such as `3 to 2`.
        detect_s: In a change of emergency level, the maximum time for noticing the failure.
        decide_s: In a change of emergency level, the maximum time for making the decision.
        declare_s: In a change of emergency level, the maximum time for declaring the new level.
        switch_s: In a change of emergency level, the maximum time for switching to the fallback system.
        verify_s: In a change of emergency level, the maximum time for confirming that patients are served.
        announce_s: In a change of emergency level, the maximum time for informing the departments.
        return_s: In a change of emergency level, the maximum time for returning from the fallback system.
    """

    rto_s: float = 10.0
    rac_rto_s: float = 40.0
    rpo_s: float = 0.0
    wait_s: float = 3_600.0
    undisturbed_s: float = 10.0
    planned_stop_s: float = 60.0
    sustained_s: float = 1.0
    failed_attempts: int | None = None
    takeover: FailoverExpectation = FailoverExpectation.ALLOWED
    min_operations: int = 3
    operations: tuple[str, ...] = ()
    servers: tuple[str, ...] = ("appserver-1", "appserver-2")
    sample_gap_s: float = 2.0
    move_s: float = 15.0
    added_latency_s: float = 1.0
    night_s: float = 21_600.0
    export_s: float = 3_600.0
    copy_s: float = 900.0
    import_s: float = 14_400.0
    opening_s: float = 20.0
    level_changes: tuple[str, ...] = ()
    detect_s: float = 60.0
    decide_s: float = 300.0
    declare_s: float = 60.0
    switch_s: float = 300.0
    verify_s: float = 120.0
    announce_s: float = 300.0
    return_s: float = 3_600.0

    def with_overrides(self, values: Mapping[str, Any], where: str = "") -> Limits:
        """Return a copy of the limits with overrides from YAML or JSON. Raises BadInput for an invalid one."""
        return replace(self, **validate_as_type(LimitValues, values, where).model_dump(exclude_unset=True))

    def list_limits_looser_than(self, plan: Limits) -> list[str]:
        """Return the names of the limits that are less strict than the plan's."""
        special = {
            "rac_rto_s": False,  # it counts only after `for_timing` has made it the RTO
            "sustained_s": self.sustained_s < plan.sustained_s,
            "min_operations": self.min_operations < plan.min_operations,
            "takeover": plan.takeover not in (FailoverExpectation.ALLOWED, self.takeover),
            "failed_attempts": plan.failed_attempts is not None
            and (self.failed_attempts is None or self.failed_attempts > plan.failed_attempts),
            "operations": not set(self.operations) >= set(plan.operations),
            "servers": not set(self.servers) >= set(plan.servers),
            "level_changes": not set(self.level_changes) >= set(plan.level_changes),
        }
        return [
            name
            for name, value in vars(self).items()
            if (special[name] if name in special else value > getattr(plan, name))
        ]

    def for_timing(self, timing: TimingProfile) -> Limits:
        """Return the limits with `rto_s` set to the RTO that applies under this timing profile."""
        return replace(self, rto_s=max(self.rto_s, self.rac_rto_s)) if timing is TimingProfile.RAC else self

    def with_engine_allowance(self, engine: EngineCapabilities, traits: Traits, restart_s: float) -> Limits:
        """Return a copy of the limits with `restart_s` more for each start of the database that clients wait for.

        An outage gets nothing where a failover is forbidden. A limit that allows no data loss stays zero.
        """
        in_outage, in_stop = traits.starts_in_outage, traits.starts_in_planned_stop
        return replace(
            self,
            rto_s=self.rto_s + (0 if self.takeover is FailoverExpectation.FORBIDDEN else in_outage * restart_s),
            planned_stop_s=self.planned_stop_s + in_stop * restart_s,
            rpo_s=self.rpo_s and self.rpo_s + engine.shipping_s,
        )

    def as_dict(self) -> dict[str, Any]:
        """Return plain values for `run.json`."""
        return {name: list(value) if isinstance(value, tuple) else value for name, value in asdict(self).items()}


def limits_from_dict(values: Mapping[str, Any], where: str = "") -> Limits:
    """Create a rehearsal's `Limits`, such as the RTO, from a dictionary.

    A limit that is missing gets its default value. Raises BadInput for an invalid value.
    """
    return Limits().with_overrides(values, where)


_VALIDATED_TYPES: dict[Any, Any] = {
    float: Annotated[Seconds, Field(gt=0, lt=1_000_000)],
    int: Count,
    int | None: Count | None,
}
FIELDS: dict[str, Any] = {
    limit.name: (_VALIDATED_TYPES.get(limit.type, limit.type), limit.default) for limit in fields(Limits)
}
FIELDS["rpo_s"] = (Annotated[Seconds, Field(ge=0, lt=1_000_000)], Limits.rpo_s)
LimitValues: Any = create_model("LimitValues", __base__=StrictYamlModel, **FIELDS)
