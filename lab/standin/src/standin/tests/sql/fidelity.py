"""The tables of lab/standin/docs/fidelity.md, from the test tables. `python -m standin.tests.sql.fidelity` writes
them."""

from __future__ import annotations

from standin.sql.functions import (
    ABSENT,
    AGGREGATES,
    COUNTING,
    NATIVE,
    OWN,
    POSITIONAL,
    RENAMED,
    SPECIAL_AGGREGATES,
)
from standin.sql.packages import PACKAGES
from standin.sql.reading.calls import SPECIAL
from standin.sql.writing.calls import CALLS
from standin.tests.paths import DOCS
from standin.tests.sql.test_refused_code import BLOCKS, DEFINITIONS
from standin.tests.sql.test_translation import REFUSED
from standin.tests.wire.plsql.test_cases import CASES

DOCUMENT = DOCS / "fidelity.md"


def _code(text: str) -> str:
    return f"`{' '.join(text.split())}`".replace("|", "\\|")


def _refused() -> str:
    rows = [f"| {_code(sql)} | ORA-{code:05d} … {names} |" for sql, code, names in REFUSED]
    rows += [f"| {_code(text)} | ORA-03001 … {what} |" for text, what in [*DEFINITIONS, *BLOCKS]]
    return "\n".join(["| statement | refused with |", "|---|---|", *rows])


def _plsql() -> str:
    return "\n".join(f"- {case.shows}" for case in CASES)


def _functions() -> str:
    provided = sorted(
        {*AGGREGATES, *COUNTING, *POSITIONAL, *NATIVE, *OWN, *RENAMED, *SPECIAL_AGGREGATES, *SPECIAL, *CALLS}
    )
    lines = [f"Provided: {', '.join(provided)}.", "", f"Refused by name: {', '.join(sorted(ABSENT))}.", ""]
    lines += [f"- {package}: {', '.join(sorted(names))}" for package, names in sorted(PACKAGES.items())]
    return "\n".join(lines)


SECTIONS = {"refused": _refused, "plsql": _plsql, "functions": _functions}


def updated(text: str) -> str:
    """The document with its generated sections made anew."""
    for name, make in SECTIONS.items():
        begin, end = f"<!-- begin {name} -->\n", f"<!-- end {name} -->"
        head, _, rest = text.partition(begin)
        text = f"{head}{begin}{make()}\n{end}{rest.partition(end)[2]}"
    return text


if __name__ == "__main__":
    DOCUMENT.write_text(updated(DOCUMENT.read_text(encoding="utf-8")), encoding="utf-8")
