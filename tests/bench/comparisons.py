"""How far `lab verify` can be trusted here: equal builds must not differ, and a slower failover must show."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from math import nan
from statistics import median
from typing import Any

from lab.core.settings import LabSettings
from lab.core.text import Say
from lab.rehearsal.suites.marks import Rehearsal
from lab.replica.docker.lock import lab_lock
from lab.replica.provision import Lab
from lab.verify.change.deployment import apply_change_to_replica, roll_back
from lab.verify.change.planned import PlannedProductionChange
from lab.verify.comparison import MIN_RUNS, DurationComparison, SpeedComparisonOutcome
from lab.verify.decision import BeforeAfterRehearsalPlan, ChangeVerificationReport
from lab.verify.replica import temporary_replica
from lab.verify.verification import create_comparison_folder, measure_rehearsals

SLOWER = 1.2  # times as long as usual, which must be found
UNDECIDED = 0.1  # the share of comparisons of equal builds that may stay open


@dataclass(frozen=True)
class Trust:
    """Comparisons of failovers. alike: of equal builds. slower: of one that is made to last SLOWER times as long."""

    alike: tuple[DurationComparison, ...]
    slower: DurationComparison

    @property
    def false_alarms(self) -> int:
        """Equal builds that were taken for different ones."""
        return sum(
            comparison.conclusion in (SpeedComparisonOutcome.SLOWER, SpeedComparisonOutcome.FASTER)
            for comparison in self.alike
        )

    @property
    def sound(self) -> bool:
        """No false alarm, few undecided, and the slower failover was found."""
        undecided = sum(comparison.conclusion is SpeedComparisonOutcome.OPEN for comparison in self.alike)
        return (
            not self.false_alarms
            and undecided <= UNDECIDED * len(self.alike)
            and self.slower.conclusion is SpeedComparisonOutcome.SLOWER
        )

    def as_dict(self) -> dict[str, Any]:
        """Return the values for --json."""
        return {
            "sound": self.sound,
            "alike": [comparison.as_dict() for comparison in self.alike],
            "slower": self.slower.as_dict(),
        }


def measure(settings: LabSettings, takeover: Rehearsal, comparisons: int, say: Say) -> Trust:
    """Compare an unchanged replica with itself repeatedly, then with a failover SLOWER times as long."""
    plan, own = BeforeAfterRehearsalPlan([takeover], 2 * MIN_RUNS), settings.settings_for_second_lab("after")
    with (
        lab_lock(settings.settings_for_second_lab("verify")),
        temporary_replica(own, create_comparison_folder(), say) as replica,
    ):

        def compared(change: PlannedProductionChange) -> DurationComparison:
            report = ChangeVerificationReport(change, settings, plan, replica.runs)
            measure_rehearsals(report, replica, "before", say)
            apply_change_to_replica(replica.lab, change)
            replica.workload.close()
            measure_rehearsals(report, replica, "after", say)
            roll_back(replica.lab, change, settings.variables)
            replica.workload.close()
            measure_rehearsals(report, replica, "again", say)
            say(f"{change.title}: {report.compared[0].outages.as_dict()}")
            return report.compared[0].outages

        alike = tuple(compared(PlannedProductionChange("no change")) for _number in range(comparisons))
        usual_s = median([seconds for comparison in alike for seconds in comparison.baseline_s] or [0.0])
        return Trust(alike, compared(_later(replica.lab, (SLOWER - 1) * usual_s)))


def _later(lab: Lab, seconds: float) -> PlannedProductionChange:
    """Delay the cluster's detection of an unresponsive node."""
    command = ["corosync-cmapctl", "-g", "runtime.config.totem.consensus"]
    now = int(lab.exec(lab.topology.group("dbservers")[0].name, command).stdout.split()[-1])
    timings = {"consensus": now + round(seconds * 1000)}
    return PlannedProductionChange("a slower takeover", {"dbservers": {"db_cluster_timing_overrides": timings}})


def lines(trust: Trust) -> list[str]:
    """Format the results as lines of text."""
    answers = Counter(str(comparison.conclusion) for comparison in trust.alike)
    summary = ", ".join(f"{count} {answer}" for answer, count in answers.most_common())
    comparison = trust.slower
    return [
        f"{len(trust.alike)} comparisons of equal builds: {trust.false_alarms} false alarms ({summary})",
        f"{median(comparison.after_s or [nan]):.1f} s instead of {median(comparison.baseline_s or [nan]):.1f} s: "
        f"{comparison.conclusion}, {len(comparison.after_s)} runs",
    ]
