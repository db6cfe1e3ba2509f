"""What a rehearsal must stay within: stored with the run, so that a run is always judged by the limits it ran under."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass, fields, replace
from enum import StrEnum
from typing import Annotated, Any

from pydantic import Field, create_model

from lab.core.plugins import load_plugin
from lab.core.yamlfile import Count, Model, Seconds, validated
from lab.plan.areas import OperationsPlugin


class Takeover(StrEnum):
    """Whether the database may change its node because of the fault."""

    REQUIRED = "required"
    FORBIDDEN = "forbidden"
    ALLOWED = "allowed"


@dataclass(frozen=True)
class Limits:
    """The limits of one rehearsal. Only the judge reads them: changing one never changes what is done.

    rto_s: longest unplanned outage of any group of clients, seconds. wait_s: the same for a group that the plan lets
    wait while others use a fallback (3.2.1-R, 4.2.10).
    undisturbed_s: longest outage after a planned stop, where nothing is the matter; planned_stop_s: longest such stop,
    both in seconds.
    sustained_s: how long answers must keep coming for the service to count as back, seconds.
    failed_attempts: most attempts that may fail in any way after a fault; None where failures are expected.
    takeover: what the database must do. min_operations: acknowledged operations needed of each kind, and of each
    server. operations: the kinds of operation that must have run. servers: the application servers that must have
    served.
    sample_gap_s: longest time without a look at who has the database open, seconds.
    move_s: longest time from the notice of another address to a desk's next acknowledged operation, seconds.
    added_latency_s: by how much the 99th percentile of the answers' times may grow after a fault, seconds.
    night_s: longest time that a nightly copy may take, seconds (the plan's 01:00 to 07:00).
    export_s, copy_s, import_s: of that, for the export, for bringing the dump over and for the import, seconds (the
    plan's times for its 40 GB; less data must not take longer).
    opening_s: longest time from the declaration to the first operation of the emergency system, seconds.
    level_changes: the changes of the plan's level that must happen, in order, as `3 to 2`.
    detect_s, decide_s, declare_s, switch_s, verify_s, announce_s, return_s: budget of each phase of such a change,
    seconds.
    """

    rto_s: float = 10.0
    wait_s: float = 3_600.0
    undisturbed_s: float = 10.0
    planned_stop_s: float = 60.0
    sustained_s: float = 1.0
    failed_attempts: int | None = None
    takeover: Takeover = Takeover.ALLOWED
    min_operations: int = 3
    operations: tuple[str, ...] = tuple(load_plugin(OperationsPlugin).paths)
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

    def with_(self, values: Mapping[str, Any], where: str = "") -> Limits:
        """These limits with some of them replaced by plain values (YAML, JSON). Raises BadInput naming a wrong one."""
        return replace(self, **validated(LimitValues, values, where).model_dump(exclude_unset=True))

    def looser_than(self, plan: Limits) -> list[str]:
        """Name the limits by which a run could pass here and fail under the plan's."""
        special = {
            "sustained_s": self.sustained_s < plan.sustained_s,
            "min_operations": self.min_operations < plan.min_operations,
            "takeover": plan.takeover not in (Takeover.ALLOWED, self.takeover),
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

    def slower_by(self, opening_s: float) -> Limits:
        """Add the seconds that a database engine needs to open to the limits of outages."""
        return replace(self, rto_s=self.rto_s + opening_s, undisturbed_s=self.undisturbed_s + opening_s)

    def as_dict(self) -> dict[str, Any]:
        """Plain values for `run.json`."""
        return {name: list(value) if isinstance(value, tuple) else value for name, value in asdict(self).items()}


def read_limits(values: Mapping[str, Any], where: str = "") -> Limits:
    """Limits from plain values, defaults for the rest. Raises BadInput."""
    return Limits().with_(values, where)


_CHECKED = {"float": Annotated[Seconds, Field(gt=0, lt=1_000_000)], "int": Count, "int | None": Count | None}
FIELDS: dict[str, Any] = {one.name: (_CHECKED.get(str(one.type), one.type), one.default) for one in fields(Limits)}
LimitValues: Any = create_model("LimitValues", __base__=Model, **FIELDS)
