"""The evidence belongs to this run, and is what the run stored."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime
from itertools import pairwise

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import WITH_PEOPLE, Checker, has_states, purpose
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome

APART_SECONDS = 30.0  # between the wall clock and the run's own
QUIET_SHARE = 0.5  # of the workload's time, at most, after the ledger's last record


def check(evidence: Evidence) -> Finding:
    """Fails where a file or a value of run.json was changed after the run, the data are those of another run, the
    timeline has two runs, or ledger and samples do not fit the run's time. Unknown where the wall clock disagrees with
    the run's own, as after the machine slept; in a drill, whose times are not judged, it may."""
    states, run = evidence.states, evidence.run
    wrong = [Text("{} was changed after the run", "{} 在演练结束后被改动").format(name) for name in evidence.altered]
    wrong += (
        []
        if states["run"] == run["parameters"]["run"]
        else [Text("state.json is of the run {}", "state.json 属于另一次演练 {}").format(states["run"])]
    )
    wrong += [*_times(evidence, states["time"]), *_samples(evidence)]
    lasted = states["unix"] - datetime.fromisoformat(run["started"]).timestamp()
    if not wrong and purpose(evidence) not in WITH_PEOPLE and abs(lasted - states["time"]) > APART_SECONDS:
        raise CannotJudge(
            Text(
                "The run took {:.0f} s by the wall clock and {:.0f} s by its own",
                "按系统时间演练用时 {:.0f} 秒，按其自身记录为 {:.0f} 秒",
            ).format(lasted, states["time"])
        )
    return Finding(
        "own-evidence",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text(
            f"a run of {lasted:.0f} s, {len(wrong)} pieces of evidence do not belong to it",
            f"演练历时 {lasted:.0f} 秒，{len(wrong)} 项证据不属于本次演练",
        ),
        {},
        tuple(wrong),
    )


def _times(evidence: Evidence, end: float) -> Iterator[Text]:
    workloads = evidence.marks("workload")
    if len(workloads) != 1:
        yield Text(f"the timeline has {len(workloads)} workloads", f"时间线上有 {len(workloads)} 段业务负载")
    last = max((record.time for record in evidence.history), default=0.0)
    idle = any(mark.end - last > QUIET_SHARE * mark.end for mark in workloads)
    if last > end or (idle and not evidence.run.get("problem")):
        yield Text(
            f"the ledger ends at {last:.0f} s, the run at {end:.0f} s",
            f"台账止于第 {last:.0f} 秒，演练止于第 {end:.0f} 秒",
        )


def _samples(evidence: Evidence) -> Iterator[Text]:
    """One thread looks at the nodes, and another one tries the lock."""
    looks = [sample.time for sample in evidence.samples if sample.lock_refused is None]
    if any(later <= earlier for earlier, later in pairwise(looks)):
        yield Text("the samples do not follow each other in time", "采样的时间顺序不对")
    servers = evidence.states["servers"]["before"]
    if servers and (strange := {host for sample in evidence.samples for host in sample.open} - servers.keys()):
        yield Text("the samples are of other servers: {}", "采样来自其他服务器：{}").format(", ".join(sorted(strange)))


CHECKER = Checker(
    check,
    Text("Does all evidence belong to this run?", "所有记录是否都属于本次演练且未被改动？"),
    when=has_states,
    drills=True,
)
