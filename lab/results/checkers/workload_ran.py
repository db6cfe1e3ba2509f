"""The desks really worked: every kind of operation ran, and every server served, also before the fault."""

from __future__ import annotations

from collections import Counter

from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.history import Phase
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a kind of operation was acknowledged fewer than `min_operations` times, or so few by a server of
    `limits.servers`, or where a server acknowledged nothing before the first fault, or nothing at all ran."""
    limits = evidence.limits
    done = [record for record in evidence.history if record.phase is Phase.OK]
    counts = Counter((record.server, record.operation) for record in done)
    kinds, servers = Counter(r.operation for r in done), Counter(r.server for r in done)
    wrong = [
        Text("{} {}, at least {} wanted", "{1} 只有 {0} 笔，至少需要 {2} 笔").format(
            seen[name], name, limits.min_operations
        )
        for seen, names in ((kinds, limits.operations), (servers, limits.servers))
        for name in names
        if seen[name] < limits.min_operations
    ]
    first = evidence.faults[0].time
    before = {record.server for record in done if record.time < first}
    wrong += [
        Text(f"{server} served nothing before the fault", f"{server} 在故障前没有办理业务")
        for server in limits.servers
        if server not in before
    ]
    return Finding(
        "workload-ran",
        Outcome.FAIL if wrong or not done else Outcome.PASS,
        Text("{} answers from {} servers, {} too few", "{1} 台服务器共应答 {0} 次，{2} 项业务量不足").format(
            len(done), len({record.server for record in done}), len(wrong)
        ),
        {f"{server} {operation}": n for (server, operation), n in sorted(counts.items())},
        tuple(wrong),
    )


CHECKER = Checker(check, Text("Did the desks really work?", "各窗口是否确实办理了业务？"), drills=True, timed=True)
