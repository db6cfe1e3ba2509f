"""What a collected file's audit trail says against the file, and what the printed shift reports say against the trail.

The trail binds every record to the last cent; the reports, signed and handed in with the money, bind the trail: who has
a shell on the PC can write file and trail anew, and the paper not.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from lab.sample.cashier.audit import Entry, chain_problems, paper_code, record_digest
from lab.sample.cashier.collection import Collected
from lab.sample.cashier.records import BUSINESS


def trail_problems(collected: Collected) -> Iterator[str]:
    """Breaks of the trail, and what was charged or taken back by it and is not in the file."""
    yield from collected.head["audit_problems"]
    yield from (f"audit trail: {problem}" for problem in chain_problems(collected.trail))
    there = {record_digest(record) for record in collected.records}
    for entry in collected.trail:
        if entry.action in BUSINESS and (details := entry.details)["record"] not in there:
            yield f"invoice {details['invoice_no']}: the audit trail has its {entry.action}, the file has not"


def unproved(collected: Collected, papers: Sequence[str]) -> Iterator[str]:
    """Where file and paper differ. papers: the codes that stand on the PC's shift reports, one of each."""
    codes = {paper_code(entry.seq, entry.hash): entry for entry in collected.trail}
    given = {"".join(paper.split()).lower() for paper in papers}
    for paper in sorted(given - codes.keys()):
        yield f"the shift report {paper} is not this file's: sales were changed or deleted since it was printed"
    open_sales: list[Entry] = []
    for code, entry in codes.items():
        if entry.action == "close-shift":
            open_sales = []
            if code not in given:
                yield f"the shift that {entry.who} closed at {entry.at}: its printed report was not compared"
        elif entry.action in BUSINESS:
            open_sales.append(entry)
    for entry in open_sales:
        yield f"invoice {entry.details['invoice_no']}: no shift was closed, and no report printed, after it"
