"""The generated lists of lab/standin/docs/fidelity.md. `python -m standin.tests.sql.fidelity` writes them."""

from __future__ import annotations

from standin.sql.built_ins import KNOWN_PACKAGES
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

DOCUMENT = DOCS / "fidelity.md"
UNIMPLEMENTED = 3001  # ORA-03001; Oracle itself refuses the tested statements that get another code
# The words of a message that are unclear without their statement -> the page's words.
WORDING = {
    "BULK COLLECT into what is no": "BULK COLLECT into what is no collection",
    "CREATE PRIVATE": "private temporary tables",
    "ERROR ON ERROR": "JSON_TABLE … ERROR ON ERROR",
    "FLASHBACK": "FLASHBACK TABLE",
    "flashback": "flashback queries",
    "ON COMMIT": "REFRESH … ON COMMIT",
    "ROWNUM in this condition": "ROWNUM in a condition such as `MOD(ROWNUM, 2) = 0`",
    "ROWNUM together with ORDER BY": "ROWNUM with ORDER BY, over a join with USING",
}


def _refused() -> str:
    features = {feature for _sql, code, feature in REFUSED if code == UNIMPLEMENTED}
    features |= {feature for _text, feature in [*DEFINITIONS, *BLOCKS]}
    return "; ".join(sorted({WORDING.get(feature, feature) for feature in features}, key=str.upper)) + "."


def _functions() -> str:
    provided = sorted(
        {*AGGREGATES, *COUNTING, *POSITIONAL, *NATIVE, *OWN, *RENAMED, *SPECIAL_AGGREGATES, *SPECIAL, *CALLS}
    )
    lines = [f"Provided: {', '.join(provided)}.", "", f"Missing: {', '.join(sorted(ABSENT))}.", ""]
    lines += [f"- {package}: {', '.join(sorted(names))}" for package, names in sorted(PACKAGES.items())]
    absent = sorted(KNOWN_PACKAGES - PACKAGES.keys())
    lines += ["", f"Missing packages: {', '.join(absent)}."]
    return "\n".join(lines)


SECTIONS = {"refused": _refused, "functions": _functions}


def updated(text: str) -> str:
    """The document with its generated sections made anew."""
    for name, make in SECTIONS.items():
        begin, end = f"<!-- begin {name} -->\n", f"<!-- end {name} -->"
        head, _, rest = text.partition(begin)
        text = f"{head}{begin}{make()}\n{end}{rest.partition(end)[2]}"
    return text


if __name__ == "__main__":
    DOCUMENT.write_text(updated(DOCUMENT.read_text(encoding="utf-8")), encoding="utf-8")
