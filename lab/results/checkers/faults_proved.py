"""Every fault was observed on every server that it was injected into."""

from __future__ import annotations

from lab.core.text import Text, labelled
from lab.results.checkers.checker import Checker
from lab.results.run_data import Evidence, Mark
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Unknown without a fault, and where a struck server has no proof. It never fails: a fault that did not strike says
    nothing about the hospital."""
    marks = [*evidence.faults, *evidence.marks("loss"), *evidence.marks("change")]
    proofs = [
        (Text("{} on {}", "{1} 上的 {0}").format(mark.name, host), _proof(mark, host))
        for mark in marks
        for host in _hosts(mark)
    ]
    missing = [
        Text("{}: no proof that it struck", "{}：没有故障生效的证据").format(struck)
        for struck, proof in proofs
        if not proof
    ]
    return Finding(
        "faults-proved",
        Outcome.UNKNOWN if missing else Outcome.PASS if proofs else Outcome.NOT_CHECKED,
        Text(
            "{} of {} injected faults were observed on their servers", "注入 {1} 个故障，其中 {0} 个已在服务器上观察到"
        ).format(len(proofs) - len(missing), len(proofs)),
        {"injected": len(proofs), "unproved": len(missing)},
        tuple(missing or (labelled(struck, proof) for struck, proof in proofs)),
    )


def _hosts(mark: Mark) -> list[str]:
    """None if it has neither host nor role: `lab verify` and the benches mark work that takes a fault's place so."""
    if mark.detail.get("host") == mark.detail.get("role") == "":
        return []
    return str(mark.detail.get("host") or Text("an unnamed server", "未注明的服务器")).split(", ")


def _proof(mark: Mark, host: str) -> str:
    return str((mark.detail.get("proof") or {}).get(host) or "").strip()


CHECKER = Checker(check, Text("Did every fault really strike?", "每个故障是否都确实发生了？"))
