"""Benchmark of false alarms: a healthy cluster under load on a busy machine must take no action."""

import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from dataclasses import asdict, dataclass
from typing import Any

from lab.core.text import Say
from lab.core.wait import deliberate_sleep
from lab.plan.limits import FailoverExpectation, Limits
from lab.provision.hospital import SiteReplica
from lab.rehearsal.hospital import Hospital
from lab.rehearsal.readings.cluster import parse_cluster_log
from lab.rehearsal.run.scenario import Scenario
from lab.rehearsal.runner import rehearse
from lab.workload.config import RateAndTimeouts

LOOP = "import sys, time; end = time.monotonic() + float(sys.argv[1])\nwhile time.monotonic() < end: pass"
VISITS = RateAndTimeouts(visits_per_second=0.5)  # an hour of them can still be judged


@dataclass(frozen=True)
class Watch:
    """The result of watching for false alarms.

    alarms: lines of the cluster's log that speak of a failure, fencing or a start. outage_s: longest time in which no
    patient was served. problems: of the judge. path: of the run.
    """

    minutes: float
    busy: int
    alarms: tuple[str, ...]
    outage_s: float | None
    problems: tuple[str, ...]
    path: str

    @property
    def quiet(self) -> bool:
        """Whether the run had no alarm and no other problem."""
        return not self.alarms and not self.problems

    def as_dict(self) -> dict[str, Any]:
        """Return the values for --json."""
        return asdict(self) | {"quiet": self.quiet}


def watch(lab: SiteReplica, minutes: float, busy: int, say: Say) -> Watch:
    """Run the workload beside CPU-bound processes and collect the cluster's false alarms."""
    limits = lab.site.limits_with_site_overrides(Limits(takeover=FailoverExpectation.FORBIDDEN))
    alarms: list[str] = []

    def body(hospital: Hospital) -> None:
        since = time.time()
        with hospital.disturbance("nothing"), busy_machine(busy, minutes * 60):
            for minute in range(int(minutes)):
                say(f"minute {minute + 1} of {minutes:g}")
                deliberate_sleep(60)
            deliberate_sleep(minutes % 1 * 60)
        alarms.extend(alarms_since(lab, since))

    done = rehearse(Hospital(lab), Scenario("3.1-one-node", "nothing happens", limits=limits, pace=VISITS), body, say)
    problems = [f"{finding.checker}: {finding.summary}" for finding in done.verdict.findings if finding.prevents_pass]
    return Watch(minutes, busy, tuple(alarms), done.verdict.figures.get("outage_s"), tuple(problems), str(done.path))


def alarms_since(lab: SiteReplica, since: float) -> list[str]:
    """List failures, fencing and starts in the cluster logs since a Unix time, each with its host."""
    command = ["journalctl", "--no-pager", "-o", "short-unix", "-u", "pacemaker", "-u", "corosync"]
    return [
        f"{host.name}: {moment.text}"
        for host in lab.topology.group("dbservers")
        for moment in parse_cluster_log(lab.exec(host.name, [*command, "--since", f"@{since:.0f}"]).stdout.splitlines())
    ]


@contextmanager
def busy_machine(loops: int, seconds: float) -> Iterator[None]:
    """Run CPU-bound processes, which exit after the given time even if this process dies."""
    with ExitStack() as stack:
        for _ in range(loops):
            loop = stack.enter_context(subprocess.Popen([sys.executable, "-c", LOOP, str(seconds)]))
            stack.callback(loop.kill)
        yield


def lines(watched: Watch) -> list[str]:
    """Format the results as lines of text."""
    outage = "unknown" if watched.outage_s is None else f"{watched.outage_s:.1f} s"
    head = (
        f"{watched.minutes:g} min beside {watched.busy} busy programs: "
        f"{len(watched.alarms)} false alarms, longest outage {outage}"
    )
    return [head, *(f"    {line}" for line in (*watched.alarms[:20], *watched.problems))]


def format_section(watched: Watch) -> str:
    """Return the result as Markdown sentences."""
    outage = "not measured" if watched.outage_s is None else f"{watched.outage_s:.1f} s"
    problems = f" **Checks that did not pass: {len(watched.problems)}.**" if watched.problems else ""
    return (
        f"In {watched.minutes:g} minutes beside {watched.busy} busy programs, there were {len(watched.alarms)} "
        f"false alarms. The longest outage was {outage}.{problems}"
    )
