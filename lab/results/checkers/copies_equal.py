"""At the end, the copies of the disk array's data are equal on all disks, and match their checksums."""

from __future__ import annotations

from lab.core.errors import CannotJudge
from lab.core.text import Text
from lab.results.checkers.checker import (
    Checker,
    repairs_the_array,
)
from lab.results.run_data import Evidence
from lab.results.verdict import Finding, Outcome


def check(evidence: Evidence) -> Finding:
    """Fails where a comparison of the disks corrected something or read nothing. Unknown without a comparison."""
    scrubs = [mark.detail for mark in evidence.marks("scrub")]
    if not scrubs:
        raise CannotJudge(Text("The array's disks were not compared", "没有比对阵列的两块磁盘"))
    wrong = [
        Text("{} bytes differed or did not match their checksum", "{} 字节不一致或与校验和不符").format(
            scrub["corrected"]
        )
        for scrub in scrubs
        if scrub["corrected"]
    ]
    wrong += [Text("nothing was read", "没有读到数据") for scrub in scrubs if not scrub["read"]]
    read = sum(scrub["read"] for scrub in scrubs)
    outcome = Outcome.FAIL if wrong else Outcome.PASS
    return Finding(
        "copies-equal",
        outcome,
        Text("{} bytes compared", "比对了 {} 字节").format(read),
        {"compared": read},
        tuple(wrong),
    )


CHECKER = Checker(
    check, Text("Do the mirrored disks hold the same data?", "镜像磁盘的数据是否一致？"), "3.1.1", repairs_the_array
)
