"""A drill's score: half for the length of the outage, half for the handling."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import TYPE_CHECKING, Any

from lab.results.checkers.overload import OVERLOAD
from lab.results.report.table import failure_reasons
from lab.results.verdict import Outcome, Verdict
from lab.training.drills.drill import Drill
from lab.training.drills.state import DrillTimelineEvent
from lab.training.drills.stops import Stop, StopCause

if TYPE_CHECKING:
    from lab.rehearsal.runner import RunResult  # slow to import

FULL_SCORE, HALF_SCORE, PASS_SCORE = 100, 50, 60
# Points for each: hint; step skipped or out of order; needless visit; the drill's own fault healed by the instructor.
PENALTIES = {"hint": 10, "step": 10, "wasted": 15, "rescued": HALF_SCORE}
NEEDLESS_VISIT_S = 300  # added to the clock for a needless visit
LATE_PENALTY, MAX_LATE_PENALTY = 2, 20  # points for each minute beyond par, and in all
ZERO_SCORE_RATIO = 4  # an outage of this many times the allowed length scores 0


@dataclass
class DrillScoreInputs:
    """The measurements from which a trainee's attempt at a drill is scored.

    Attributes:
        began: The start of the attempt. Both `began` and `ended` are Unix times.
        standstill: The total outage of the worst affected client group, in seconds.
        waited_s: The sum of all patients' waiting times, in seconds.
        skipped_steps: The ids of the runbook steps that the trainee skipped.
        misordered_steps: The ids of the runbook steps that the trainee did in the wrong order.
        stops: The stops of working desks, by the clients' usual server and the stop's start.
    """

    began: float = 0.0
    ended: float = 0.0
    solved: bool = False
    standstill: float = 0.0
    waited_s: float = 0.0
    skipped_steps: list[str] = field(default_factory=list)
    misordered_steps: list[str] = field(default_factory=list)
    stops: dict[tuple[str, float], Stop] = field(default_factory=dict)

    @property
    def overloaded_s(self) -> float:
        """The seconds for which the machine's load stopped the worst affected client group."""
        seconds = defaultdict[str, float](float)
        for (home, _start), stop in self.stops.items():
            if stop.cause is StopCause.OVERLOAD:
                seconds[home] += stop.seconds
        return max(seconds.values(), default=0.0)


def score_drill_attempt(
    drill: Drill, inputs: DrillScoreInputs, events: Sequence[DrillTimelineEvent], run_result: RunResult
) -> dict[str, Any]:
    """Score a trainee's attempt at a drill, and return the points and their details as a dict.

    The attempt gets 0 points if the drill was not solved, if the trainee stopped working desks for too long, or
    if the run did not pass the automatic checks. `void` means that only an overload prevented these checks.
    """
    harm = _list_harm(run_result.verdict)
    is_well_done = inputs.solved and not any(stop.fails_drill for stop in inputs.stops.values())
    counts = Counter(event.kind for event in events) + Counter(step=len(inputs.skipped_steps + inputs.misordered_steps))
    seconds = inputs.ended - inputs.began - inputs.overloaded_s + NEEDLESS_VISIT_S * counts["wasted"]
    costs = {name: cost * counts[name] for name, cost in PENALTIES.items()}
    costs["late"] = min(MAX_LATE_PENALTY, round(LATE_PENALTY * max(0.0, seconds / 60 - drill.par)))
    halves = {
        "waiting": _score_for_outage_duration((inputs.standstill - inputs.overloaded_s) / drill.allowed_outage_s),
        "handling": max(0, HALF_SCORE - sum(costs.values())),
    }
    points = sum(halves.values()) if is_well_done and not harm else 0
    return {
        "solved": inputs.solved and not harm,
        "void": is_well_done and bool(harm) and run_result.verdict.starved,
        "passed": points >= PASS_SCORE,
        "points": points,
        **halves,
        "costs": {name: cost for name, cost in costs.items() if cost},
        "hints": counts["hint"],
        "looked": counts["looked"],
        "seconds": round(seconds),
        "standstill_s": round(inputs.standstill),
        "waited_minutes": round(inputs.waited_s / 60),
        "lost": run_result.verdict.figures.get("lost"),
        "engine": run_result.verdict.engine,
        "harm": harm,
        "stops": [asdict(stop) for stop in inputs.stops.values()],
        "missed": inputs.skipped_steps,
        "early": inputs.misordered_steps,
        "events": list(events),
        "run": str(run_result.path),
        "at": inputs.ended,
    }


def _list_harm(verdict: Verdict) -> list[str]:
    """Return the checkers' objections, without the missed times that the machine's load explains."""
    if verdict.verdict is Outcome.PASS:
        return []
    if verdict.starved:
        findings = [
            finding
            for finding in verdict.findings
            if finding.checker != OVERLOAD and finding.verdict is not Outcome.FAIL
        ]
        verdict = replace(verdict, findings=tuple(findings))
    return failure_reasons(verdict)


def _score_for_outage_duration(ratio_to_limit: float) -> int:
    return round(HALF_SCORE * min(1.0, max(0.0, (ZERO_SCORE_RATIO - ratio_to_limit) / (ZERO_SCORE_RATIO - 1))))
