"""lab/standin/docs/driver-suite.md: how many of the driver's own tests pass."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection

from standin.tests.paths import DOCS

from .running import LEFT_OUT, Outcome

PAGE = DOCS / "driver-suite.md"
STATES = ("passed", "failed", "skipped")
_HEAD = """# The Oracle driver's own tests on the stand-in

Made by `python -m standin.tests.wire.driver_suite --update`; do not edit. python-oracledb {version} (thin)
ships these tests in its source distribution. They are downloaded, never copied.
A test counts when it needs a server, that is, when it does not pass without one.
Left out: {left_out}.

{0:,} passed, {1:,} failed, {2:,} skipped by the suite.

**They run with two empty accounts.** The source distribution lacks the driver's test schema,
so every test that needs one of its tables, types or packages fails. Others fail because the stand-in lacks a feature
([fidelity.md](fidelity.md)). The figures do not tell these two causes apart.

| folder | passed | failed | skipped |
|---|---|---|---|
"""


def page(version: str, outcomes: Collection[Outcome], serverless: Collection[str]) -> str:
    """Return the whole page."""
    by_folder: dict[str, Counter[str]] = {}
    for outcome in outcomes:
        if outcome.test not in serverless:
            by_folder.setdefault(outcome.test.partition("/")[0], Counter())[outcome.state] += 1
    total = sum(by_folder.values(), Counter())
    left_out = ", ".join(name.removesuffix(".py").replace("connection/test_", "") for name in LEFT_OUT)
    text = _HEAD.format(*(total[state] for state in STATES), version=version, left_out=left_out)
    for folder, counts in sorted(by_folder.items()):
        text += f"| {folder} | {' | '.join(str(counts[state]) for state in STATES)} |\n"
    return text
