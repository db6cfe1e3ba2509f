"""Invoice numbers: printed paper, so each is used once, and none is skipped."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterable
from itertools import pairwise

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
)
from lab.results.run_data import Evidence, Row
from lab.results.verdict import Finding, Outcome

OF_A_RUN = re.compile("[0-9a-f]{8}-")  # what the keys of a rehearsal's operations begin with


def check(evidence: Evidence) -> Finding:
    """Fails where a number occurs twice, or a roll has a gap between its first and last used number that is no spoiled
    form (`spoiled_invoices` of the final reads). A gap before a number of an earlier run was judged with that one.
    Unknown without final reads or for a number that ends in no digits."""
    rows = evidence.rows("invoices")
    own = str((evidence.run.get("parameters") or {}).get("run", ""))
    wrong = [*_repeats(rows), *_gaps(rows, _spoiled(evidence), own)]
    return Finding(
        "invoice-numbers",
        Outcome.FAIL if wrong else Outcome.PASS,
        Text("{} numbers on {} rolls, {} problems", "{1} 卷发票共 {0} 个号码，{2} 处问题").format(
            len(rows), len({row["roll"] for row in rows}), len(wrong)
        ),
        {"numbers": len(rows), "faults": len(wrong)},
        tuple(wrong[:50]),
    )


def _repeats(rows: Iterable[Row]) -> list[str]:
    counts = Counter(str(row["invoice_no"]) for row in rows)
    return [
        Text(f"invoice {number} is used {n} times", f"发票 {number} 使用了 {n} 次")
        for number, n in counts.items()
        if n > 1
    ]


def _spoiled(evidence: Evidence) -> set[int]:
    return {int(row["invoice_no"]) for row in (evidence.final or {}).get("spoiled_invoices", ())}


def _gaps(rows: Iterable[Row], spoiled: set[int], run: str) -> list[str]:
    """run: the prefix of its operations' keys."""
    rolls: dict[str, dict[int, bool]] = defaultdict(dict)
    for row in rows:
        key = str(row.get("op_key", ""))
        rolls[str(row["roll"])][_number(row["invoice_no"])] = key.startswith(run) or not OF_A_RUN.match(key)
    return [
        Text("roll {}: {} is skipped", "发票卷 {}：跳过了 {}").format(roll, number)
        for roll, used in rolls.items()
        for before, after in pairwise(sorted(used))
        if used[after]
        for number in sorted(set(range(before + 1, after)) - spoiled)[:20]
    ]


def _number(invoice_no: object) -> int:
    digits = re.search(r"\d+$", str(invoice_no))
    if not digits:
        raise CannotJudge(
            Text(f"Invoice number {invoice_no!r} does not end in digits", f"发票号 {invoice_no!r} 不以数字结尾")
        )
    return int(digits.group())


CHECKER = Checker(check, Text("Is no invoice number repeated or skipped?", "发票号是否无重号、无跳号？"), drills=True)
